import { DrctlError, isDrctlError } from '../model/errors.ts';
import { contextsOf, inPlace } from '../model/in-context.ts';
import { commandLine } from '../model/quote.ts';
import { retainAllLine } from '../model/retain-line.ts';
import type { Target } from '../model/target.ts';
import type { Host } from '../ports/host.ts';
import { CANNOT_SEE } from '../ports/read-world.ts';

/** What a target may have beside its cluster, and what `protect-data` still does without it. */
const WITHOUT = {
  aws: { suffix: 'aws', does: 'keep the volumes and stop the deployers without AWS' },
  argocd: { suffix: 'hub', does: 'protect the data without the cluster of Argo CD, which is not stopped then' },
} as const;

/**
 * No run begins while the pinned AWS account or the cluster of Argo CD cannot be read (promise 6). Volumes can be kept without them, so
 * the error gets the commands for that. Any other error is returned as it is.
 */
export function withWayToProtect(error: unknown, target: Target, namespace: unknown): unknown {
  if (!isDrctlError(error, CANNOT_SEE) || !('endpoint' in error)) return error;
  const failed = error.endpoint;
  if (failed !== 'aws' && failed !== 'argocd') return error;
  const { [failed]: _, ...rest } = target;
  const left: Target = { ...rest, name: `${target.name}-without-${WITHOUT[failed].suffix}` };
  const run = [
    ...['drctl', 'run', 'protect-data', '--target', left.name],
    ...['--param', `namespace=${typeof namespace === 'string' ? namespace : 'NAMESPACE'}`],
    ...(failed === 'argocd' ? ['--param', 'argocd=false'] : []),
    ...(left.aws
      ? []
      : ['--skip', 'hold', '--because', target.aws ? 'AWS cannot be reached' : 'the target has no region']),
  ];
  const nextSteps = [
    ...error.nextSteps,
    `if that takes long, ${WITHOUT[failed].does}: ${addLine(left)}`,
    `if it prints the same cluster, ${target.pinned?.cluster.kubeSystemUid ?? 'the one that you mean'}: ${commandLine(run)}`,
  ];
  return new DrctlError(error.code, error.blame, `${error.message}. No run was begun`, { nextSteps, cause: error });
}

/** The command would go to another cluster, or the person has stopped the run. */
const NO_COMMAND: ReadonlySet<string> = new Set(['WrongCluster', 'Interrupted']);

/** A deletion does not wait. So a run that was to keep volumes, and is turned away for any reason, gives the command for that. */
export function withWayToKeep(error: unknown, target: Target, namespace: string): unknown {
  if (!isDrctlError(error) || NO_COMMAND.has(error.code) || !/^[a-z\d-]+$/.test(namespace)) return error;
  const keep = inPlace(retainAllLine(namespace), 'cluster', contextsOf(target));
  const nextSteps = [
    ...error.nextSteps,
    `nothing was protected by this command. If ${namespace} is being deleted, keep its volumes now: ${keep}`,
  ];
  return new DrctlError(error.code, error.blame, error.message, { exit: error.exit, nextSteps, cause: error });
}

/** In ms. */
const SLOW_START = 20_000;

/**
 * A hub, an account or the Lease may hang for minutes before that error comes. So a start that is slow for any reason prints the command that keeps
 * the volumes. Call the result once the run is opened, or cannot be.
 */
export function warnOfSlowStart(target: Target, namespace: string, host: Pick<Host, 'tell'>): () => void {
  const keep = inPlace(retainAllLine(namespace), 'cluster', contextsOf(target));
  const because = `The start is slow, and this run has protected nothing yet. If a deletion is under way, keep the volumes from another terminal: ${keep}`;
  const timer = setTimeout(() => host.tell({ code: 'warning', level: 'warning', data: { because } }), SLOW_START);
  return () => clearTimeout(timer);
}

function addLine({ name, class: kind, cluster, argocd, aws, namespaces = [] }: Target): string {
  const flags = [
    ['--class', kind],
    ['--kubeconfig', cluster.kubeconfig],
    ['--context', cluster.context],
    ['--argocd-kubeconfig', argocd?.kubeconfig],
    ['--argocd-context', argocd?.context],
    ['--region', aws?.region],
    ['--profile', aws?.profile],
    ['--aws-endpoint', aws?.endpoint],
    ...namespaces.map((one) => ['--namespace', one]),
  ];
  const given = flags.flatMap(([flag = '', value]) => (value === undefined ? [] : [flag, value]));
  return commandLine(['drctl', 'target', 'add', name, ...given]);
}

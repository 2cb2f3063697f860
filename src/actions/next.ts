import type { Situation } from '../model/action.ts';
import { snapshotsCommand } from '../model/owner-tags.ts';
import { commandLine, quoted } from '../model/quote.ts';
import { shortRun } from '../model/short-run.ts';

/** What a person types first when a step is blocked by an object: the line that shows it. */
export function showLine(kind: string, name?: string, namespace?: string): string {
  const which = name === undefined ? ['-o', 'wide'] : [name, '-o', 'yaml'];
  return `look: ${commandLine(['kubectl', ...(namespace === undefined ? [] : ['-n', namespace]), 'get', kind, ...which])}`;
}

export const SEE_APPLICATIONS = 'look: kubectl get applications.argoproj.io -A';

export const IF_ARGOCD_IS_GONE = 'if Argo CD is gone, leave this step out: --skip STEP --because "…"';

export function showKindOf({
  kind,
  namespace,
}: {
  readonly kind: string;
  readonly namespace?: string | undefined;
}): string {
  return showLine(kind.toLowerCase(), undefined, namespace);
}

export function snapshotsLine(volumes: readonly string[]): string {
  return `look for snapshots: aws ec2 describe-snapshots --owner-ids self --filters ${quoted(`Name=volume-id,Values=${volumes.join(',')}`)}`;
}

export function snapshotsOf(namespace: string): string {
  return `look for snapshots of its volumes: ${snapshotsCommand(namespace)}`;
}

/** Where a step needs to know when the disaster began. `run`, `resume` and `plan` take it. */
export const SAY_IMPACT =
  'say when it began, not when somebody noticed; TIME in UTC, as in 2026-11-21T02:50:00Z, or 40m for 40 minutes ago: --incident-start TIME';

/** For a person who has said no to the disks that drctl has found. */
export function otherDisks(namespace: string): string {
  return `See all disks of each claim: drctl volumes --namespace ${namespace}\nTo take another one: drctl resume --choose ${namespace}/CLAIM=VOLUME`;
}

/** Advice to add a step, whole, so that it can be pasted into the runbook. `input` is YAML between braces. */
export function addStepLine(uses: string, input: string, gate: 'asks' | 'none' = 'none'): string {
  const id = uses.replace('/', '-');
  return `add a step before this one: {id: ${id}, uses: ${uses}, ${gate === 'asks' ? 'gate: {confirm: true}, ' : ''}with: {${input}}}`;
}

/** Advice to take new, empty claims out of the way of a restore. */
export function setAsideLine(namespace: string, claims: readonly string[]): string {
  return addStepLine('pv/set-aside', `namespace: ${namespace}, claims: [${claims.join(', ')}]`, 'asks');
}

/** An old dump may have a claim that was renamed since, or a member that was replaced. */
export function unusedClaimLine(claim: string): string {
  return `if ${claim} was no longer in use, take it and its volume out of the manifests, and resume with --accept-definition --because "…"`;
}

/** The disks of that cluster then count as the target's own. */
export function onlyIfLost(cluster: string): string {
  return `only if ${cluster} is the cluster that was lost: --lost-cluster ${cluster}`;
}

/** The way from a runbook that restores backups to the one that gives claims their old volumes. */
export function backOnOldVolumes(
  namespace: string,
  { run, target, impactAt = 'TIME' }: Pick<Situation, 'run' | 'target' | 'impactAt'>,
): string[] {
  const params = ['--target', target, '--param', `namespace=${namespace}`, '--param', 'manifests=FOLDER'];
  return [
    ...(run === undefined
      ? []
      : [
          `to use the old volumes, end this run; what it has protected stays so: drctl abort ${shortRun(run)} --because REASON`,
        ]),
    `put the claims back on their old volumes: ${commandLine(['drctl', 'run', 'namespace-deleted', ...params, '--incident-start', impactAt])}`,
  ];
}

import { snapshotsOf } from '../next.ts';
import { holdsKind } from './backup-scope.ts';
import type { BackupFacts } from './survey.ts';

interface Candidates {
  /** Those of the namespace and the Schedule, the newest first. */
  readonly asked: readonly BackupFacts[];
  /** The newest complete one among them. */
  readonly newest: BackupFacts | undefined;
  /** The best one that the Schedule has not made. */
  readonly other: BackupFacts | undefined;
}

interface Asked {
  readonly namespace: string;
  readonly schedule?: string | undefined;
  readonly kinds?: readonly string[];
}

/** Why no backup can be taken, and what to type. */
export function noBackup(
  { asked: [first], newest, other }: Candidates,
  { namespace, schedule, kinds = [] }: Asked,
): { readonly because: string; readonly next: readonly string[] } {
  const by = schedule === undefined ? '' : ` by Schedule ${schedule}`;
  if (other)
    return {
      because: `Schedule ${schedule ?? ''} has no backup of ${namespace} that can be used. ${other.name} of ${other.startedAt ?? ''} is not of that Schedule, and may have what is wanted`,
      next: [
        `see what it holds: velero backup describe ${other.name} --details`,
        `to take that one: --backup ${other.name}`,
      ],
    };
  const next = ['look: velero backup get', snapshotsOf(namespace)];
  if (newest)
    return {
      because: `the only complete backups${by} were begun after the incident start (${newest.name}, ${newest.startedAt ?? ''})`,
      next,
    };
  const lacking = kinds.filter((kind) => first && !holdsKind(first.scope, kind));
  const because =
    first && lacking.length > 0
      ? `no backup of ${namespace} takes in ${lacking.join(' and ')}: ${first.name} has ${first.scope.included.join(', ') || 'all others'}`
      : `no complete backup of ${namespace}${by} is known here`;
  const elsewhere = 'if another Velero has it, give this step that veleroNamespace: kubectl get backups.velero.io -A';
  return { because, next: first ? next : [...next, elsewhere] };
}

import { veleroLabel } from '../model/velero-label.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { textAt } from './fields.ts';

/** Velero has read this backup from its storage, and has not made it here: its object is younger than its end (velero docs: backup sync). */
export function isFound(backup: KubeObject): boolean {
  return (
    Date.parse(backup.metadata.creationTimestamp ?? '') >
    Date.parse(textAt(backup, 'status', 'completionTimestamp') ?? '')
  );
}

interface Origin {
  readonly isFound?: boolean;
  readonly location: string;
  /** RFC 3339. */
  readonly startedAt?: string | undefined;
}

/**
 * Whether another cluster that lives beside this one has most likely made the backup. Velero has found it, and this cluster had written its
 * own into that storage before. That other cluster may also be the one from which this one has taken over: so a backup that drctl takes is still compared with it.
 */
export function isOfNeighbour(backup: Origin, all: readonly Origin[]): boolean {
  const isEarlierOwn = (one: Origin): boolean =>
    one.isFound !== true &&
    one.location === backup.location &&
    Date.parse(one.startedAt ?? '') < Date.parse(backup.startedAt ?? '');
  return backup.isFound === true && all.some(isEarlierOwn);
}

/** The `veleroLabel` of each such backup. */
export async function neighboursBackups(kube: KubeReader): Promise<ReadonlySet<string>> {
  if ((await kube.resource('velero.io/v1', 'Backup')) === undefined) return new Set();
  const all = await kube.facts('velero.io/v1', 'Backup', {}, (one) => ({
    label: veleroLabel(one.metadata.name),
    isFound: isFound(one),
    location: textAt(one, 'spec', 'storageLocation') ?? 'default',
    startedAt: textAt(one, 'status', 'startTimestamp'),
  }));
  return new Set(all.flatMap((one) => (isOfNeighbour(one, all) ? one.label : [])));
}

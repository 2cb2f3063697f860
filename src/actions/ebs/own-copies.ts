import { clustersOfData } from '../../inventory/cluster-note.ts';
import { isRestored } from '../../inventory/new-volumes.ts';
import type { Situation } from '../../model/action.ts';
import type { CloudVolume, Noted } from '../../ports/disks.ts';
import { STEP_TAG } from '../../model/owner-tags.ts';

/**
 * Whether `ebs/restore` has made this disk for this target. One incident can hit two clusters of one account: the disk that was made for the other
 * one has the tags of the same claim. One from before the incident counts under any target: a new cluster has a new one.
 */
export function isOwnCopy(disk: CloudVolume, situation: Pick<Situation, 'target' | 'impactAt'>): boolean {
  const step = disk.tags[STEP_TAG];
  return step !== undefined && (step.startsWith(`${situation.target}/`) || !isRestored(disk, situation));
}

/** A warning, where a run on another target has made one of these disks. */
export function rehearsedText(
  disks: readonly CloudVolume[],
  { target }: Pick<Situation, 'target'>,
): string | undefined {
  const targetOf = ({ tags }: CloudVolume): string => tags[STEP_TAG]?.split('/')[0] ?? target;
  const disk = disks.find((one) => targetOf(one) !== target);
  return disk
    ? `a run on target ${targetOf(disk)} has made ${disk.id} from a snapshot, at ${disk.createTime.slice(0, 16)}Z. If that was a rehearsal, say no: the disk lacks what was written since`
    : undefined;
}

/** Whether a person has named the lost clusters, and the tags name only others. */
export function isOfOtherCluster(
  { clusters }: Pick<Noted, 'clusters'>,
  { cluster }: Pick<Situation, 'cluster'>,
): boolean {
  const lost = cluster?.lost ?? [];
  return lost.length > 0 && clusters.length > 0 && !clusters.some((name) => lost.includes(name));
}

/** The same for a disk or snapshot that names no cluster itself, and whose data drctl has once copied. */
export function isCopyOfOtherCluster(one: Noted, situation: Pick<Situation, 'cluster'>): boolean {
  return one.clusters.length === 0 && isOfOtherCluster({ clusters: clustersOfData(one) }, situation);
}

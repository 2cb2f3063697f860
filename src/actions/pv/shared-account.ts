import { hasCopiedTags } from '../../inventory/disk-owner.ts';
import type { Survey } from '../../inventory/survey.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import { isOwnCopy } from '../ebs/own-copies.ts';
import type { Bare } from './bare-disks.ts';
import type { Found } from './rebuild-table.ts';

/** The question is about writing to them. It shows this as a note, which a small screen never leaves out. */
export function unclearText(
  found: readonly { readonly bare: Bare }[],
  { cloud }: Survey,
  situation: Situation,
): string | undefined {
  const unclear = found.flatMap(({ bare: { disk, dump } }) =>
    disk && cloud?.unclear?.includes(disk.id) && (disk.clusters.length > 0 || (!dump && !isOwnCopy(disk, situation)))
      ? [disk]
      : [],
  );
  const [first] = unclear.toSorted((a, b) => b.clusters.length - a.clusters.length);
  if (!first) return undefined;
  const more = unclear.length === 1 ? '' : ` and ${unclear.length - 1} more`;
  if (first.clusters.length > 0)
    return `By its tags ${first.id} is of cluster ${first.clusters.join(' and ')}: if that one lives, its data is written over`;
  return `No tag names the cluster of ${first.id}${more}. If another cluster of this account uses ${unclear.length === 1 ? 'it' : 'one of them'}, say no: its data would be written over. Ask each other cluster: kubectl --context OTHER-CLUSTER get pv -o yaml | grep ${patternOf(unclear)}`;
}

/**
 * Stops at a disk that only the tags of its claim lead to, while its neighbours have a cluster tag too. A driver tags all its disks alike, so another
 * cluster may have made this one.
 */
export function blockedByUntagged(
  found: readonly Found[],
  { cloud }: Survey,
  situation: Situation,
): Planned | undefined {
  const unclear = new Set(cloud?.unclear);
  const neighbour = cloud?.volumes.find(({ id, clusters }) => clusters.length > 0 && !unclear.has(id));
  const [first, ...more] = found.flatMap(({ match: { claim }, bare: { disk, dump } }) =>
    disk?.clusters.length === 0 &&
    unclear.has(disk.id) &&
    !dump &&
    claim.chosen === undefined &&
    !isOwnCopy(disk, situation)
      ? { claim, disk }
      : [],
  );
  if (!neighbour || !first) return undefined;
  const disks = [first, ...more].map(({ disk }) => disk);
  const { namespace } = first.claim;
  const untagged = cloud?.volumes.filter(({ clusters }) => clusters.length === 0).map(({ id }) => id) ?? [];
  const guard = noClusterTag(namespace, untagged, 'If no other cluster uses these disks');
  if (isOverridden(guard, situation)) return undefined;
  return {
    effect: 'blocked',
    because: `${first.disk.id}${more.length > 0 ? ` (and ${more.length} more)` : ''} has the tags of claim ${namespace}/${first.claim.name}, but no cluster tag. Other disks of ${namespace} have one. If it is of another cluster, pods here would write over its data`,
    next: [`ask each other cluster: kubectl --context OTHER-CLUSTER get pv -o yaml | grep ${patternOf(disks)}`],
    guards: [guard],
  };
}

/** `ids` are all disks without the tag, also those that the step has finished. An override holds until another such disk appears. */
export function noClusterTag(namespace: string, ids: readonly string[], means: string): Guard {
  return { name: 'no-cluster-tag', object: namespace, evidence: digestOf(ids.toSorted()), overridable: true, means };
}

/** Staging is often restored from the backups of production, and its disks then have the tags of production. */
export function copiedTagsText(disks: readonly CloudVolume[]): string | undefined {
  const copies = disks.filter(hasCopiedTags);
  const [first, ...more] = copies;
  if (!first) return undefined;
  const which = more.length === 0 ? first.id : `${first.id} and ${more.length} more`;
  return `Velero has restored ${which}, with the tags of the original. If it did that for another cluster, say no: that one may write to the disk, or delete it. Ask each other cluster: kubectl --context OTHER-CLUSTER get pv -o yaml | grep ${patternOf(copies)}`;
}

/** More than two ids make the command too long. It then prints all ids, and a person compares them with the table. */
function patternOf(disks: readonly CloudVolume[]): string {
  return disks.length > 2 ? `-o 'vol-[0-9a-f]*'` : disks.map(({ id }) => `-e ${id}`).join(' ');
}

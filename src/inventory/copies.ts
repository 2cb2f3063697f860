import { BOUND_TAG } from '../model/owner-tags.ts';
import type { CloudReader, CloudSnapshot, CloudVolume } from '../ports/disks.ts';
import { isMadeAfter, LATELY } from './lately.ts';
import { ownerOf } from './match.ts';

/**
 * Ids of volumes that are copies of empty ones: made since the disaster from a snapshot that was taken since, too, of a volume that was
 * itself made empty since, or is such a copy, or that nobody can ask about any more. Any other snapshot holds data of before. A nightly job takes snapshots of
 * empty volumes as of others.
 */
export async function emptyCopies(
  volumes: readonly CloudVolume[],
  cloud: Pick<CloudReader, 'snapshots' | 'volumes'>,
  impactAt: string | undefined,
): Promise<ReadonlySet<string>> {
  if (impactAt === undefined) return new Set();
  const isSince = (time: string): boolean => Date.parse(time) > Date.parse(impactAt);
  const copies = volumes.filter(({ snapshotId, createTime }) => snapshotId !== undefined && isSince(createTime));
  if (copies.length === 0) return new Set();
  const ids = [...new Set(copies.flatMap(({ snapshotId }) => snapshotId ?? []))];
  const young = (await cloud.snapshots({ ids })).filter((one) => !one.isCopied && isSince(one.startTime));
  const sources = [...new Set(young.map(({ volumeId }) => volumeId))];
  const found = sources.length === 0 ? [] : await cloud.volumes({ ids: sources });
  const there = new Map(found.map((one) => [one.id, one]));
  const emptySources = await emptyCopies(found, cloud, impactAt);
  const gone = sources.filter((id) => !there.has(id));
  const taken = gone.length === 0 ? [] : await cloud.snapshots({ from: gone });
  const empty = new Set(
    young
      .filter((one) => {
        const source = there.get(one.volumeId);
        if (!source) return !isOfOldVolume(one, taken, impactAt);
        return isSince(source.createTime) && (source.snapshotId === undefined || emptySources.has(source.id));
      })
      .map(({ id }) => id),
  );
  return new Set(copies.filter(({ snapshotId }) => empty.has(snapshotId ?? '')).map(({ id }) => id));
}

/** On a snapshot of drctl's: when the volume that it was taken of was made. */
export const DISK_MADE_TAG = 'drctl/disk-made';

/**
 * Whether a snapshot holds data of before the disaster, although its volume is gone. One that was taken since may be of a new, empty
 * volume, unless `others` has an earlier one of the same volume, or its tag tells that the volume was older.
 */
export function isOfOldVolume(
  one: CloudSnapshot,
  others: readonly CloudSnapshot[],
  impactAt: string | undefined,
): boolean {
  const isBefore = (time: string): boolean => impactAt === undefined || Date.parse(time) <= Date.parse(impactAt);
  const isSame = ({ volumeId, isCopied }: CloudSnapshot): boolean => volumeId === one.volumeId && !isCopied;
  return (
    isBefore(one.startTime) ||
    isBefore(one.tags[DISK_MADE_TAG] ?? 'not said') ||
    others.some((other) => isSame(other) && isBefore(other.startTime))
  );
}

/** The snapshot that a disk was made from. */
export interface Source {
  /** Whose volume it was taken of, where its tags, or those of that volume, say so. The tags of the disk itself may have been typed by the person who made it. */
  readonly claim?: string;
  /** The claim that was on that volume, where a snapshot of drctl's notes another one than the tags name. */
  readonly usedBy?: string;
  /** RFC 3339: what was written later is not on the disk. */
  readonly taken: string;
  /** Those that its tags name. */
  readonly clusters: readonly string[];
  /** The id of the disk that it was taken of; of a copied snapshot that is not known. */
  readonly disk?: string;
  /** Another disk and its snapshot lie between the two. */
  readonly isIndirect?: true;
}

/** By the id of a disk that was made from a snapshot. `named` are snapshots whose claim is known without a tag. */
export async function sourcesOf(
  volumes: readonly CloudVolume[],
  cloud: Pick<CloudReader, 'snapshots' | 'volumes'>,
  named: readonly CloudSnapshot[] = [],
): Promise<ReadonlyMap<string, Source>> {
  const copies = volumes.flatMap(({ id, snapshotId }) => (snapshotId === undefined ? [] : [{ id, snapshotId }]));
  if (copies.length === 0) return new Map();
  const ids = [...new Set(copies.map(({ snapshotId }) => snapshotId))];
  const known = new Map(named.map((one) => [one.id, one]));
  const found = (await cloud.snapshots({ ids })).map((one) => known.get(one.id) ?? one);
  // a snapshot that somebody took by hand has no tags: its volume may still be there
  const untagged = found.flatMap((one) => (ownerOf(one) === undefined && !one.isCopied ? one.volumeId : []));
  const disks = untagged.length === 0 ? [] : await cloud.volumes({ ids: [...new Set(untagged)] });
  const owners = new Map(disks.map((disk) => [disk.id, ownerOf(disk)]));
  const sources = new Map(
    found.map((snapshot): [string, Source] => {
      const claim = ownerOf(snapshot) ?? owners.get(snapshot.volumeId);
      // anybody may write a tag, and this one comes to screens
      const usedBy = snapshot.tags[BOUND_TAG]?.replaceAll(/[^\w./-]/g, '_');
      return [
        snapshot.id,
        {
          taken: snapshot.startTime,
          clusters: snapshot.clusters,
          ...(claim !== undefined && { claim }),
          ...(usedBy !== undefined && { usedBy }),
          ...(!snapshot.isCopied && { disk: snapshot.volumeId }),
        },
      ];
    }),
  );
  return new Map(
    copies.flatMap(({ id, snapshotId }) => {
      const source = sources.get(snapshotId);
      return source === undefined ? [] : [[id, source] as const];
    }),
  );
}

/** A disk may be a copy of one that was itself restored since the incident start. Its old data is then that of the first snapshot. */
export async function firstSources(
  sources: ReadonlyMap<string, Source>,
  cloud: Pick<CloudReader, 'snapshots' | 'volumes'>,
  impactAt: string | undefined,
): Promise<ReadonlyMap<string, Source>> {
  const ids = [...sources.values()].flatMap(({ taken, disk }) => (isMadeAfter(taken, impactAt) && disk) || []);
  if (ids.length === 0) return sources;
  const disks = await cloud.volumes({ ids: [...new Set(ids)] });
  const young = disks.filter(({ createTime }) => isMadeAfter(createTime, impactAt));
  const earlier = await firstSources(await sourcesOf(young, cloud), cloud, impactAt);
  const restored = new Set(young.flatMap(({ id, snapshotId }) => (snapshotId === undefined ? [] : id)));
  return new Map(
    [...sources].map(([id, source]) => {
      const { disk = '', ...undated } = source;
      // where the first snapshot is deleted, the data may be of any earlier time, as that of a copied snapshot
      return [id, restored.has(disk) ? { ...(earlier.get(disk) ?? undated), isIndirect: true } : source];
    }),
  );
}

/**
 * `source` is a snapshot of one disk of a claim. This finds a snapshot of the disk before that one. If the disaster deleted the earlier disk, the later one began empty.
 * Only the week before counts. `snapshots` are those of the claim.
 */
export function ofDiskBefore({ taken, disk }: Source, snapshots: readonly CloudSnapshot[]): CloudSnapshot | undefined {
  const usable = snapshots
    .filter(({ state, isCopied }) => state === 'completed' && !isCopied)
    .toSorted((a, b) => b.startTime.localeCompare(a.startTime));
  const first = Date.parse(usable.findLast(({ volumeId }) => volumeId === disk)?.startTime ?? taken);
  const before = usable.find(({ startTime, volumeId }) => volumeId !== disk && Date.parse(startTime) < first);
  return disk !== undefined && Date.parse(before?.startTime ?? '') > Date.parse(taken) - LATELY ? before : undefined;
}

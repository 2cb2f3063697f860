import type { OwnedSnapshot } from '../../inventory/disks.ts';
import { unlessNoCloud } from '../../inventory/unless-no-cloud.ts';
import { BACKUP_TAG } from '../../model/owner-tags.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import type { BackupFacts } from './survey.ts';

/** By backup: the EC2 volume that it has a copy of, by the claim that it was made for. */
export type CopiedDisks = ReadonlyMap<string, ReadonlyMap<string, string>>;

/** So many of the newest are enough to compare the chosen one with the one before it. */
const NEWEST = 50;
/** The snapshots of so many are counted. */
const COUNTED = 5;

/**
 * Those of these snapshots that the backups have taken. The tag alone does not tell: a disk that Velero has restored bears it too, and other
 * programs copy the tags of a disk to their snapshots. So beside the first snapshot of a claim, only those count that began before the backup ended.
 */
export function takenBy(backups: readonly BackupFacts[], snapshots: readonly CloudSnapshot[]): CloudSnapshot[] {
  const names = new Set(backups.map(({ name }) => name));
  const tagged = snapshots
    .filter(({ tags }) => names.has(tags[BACKUP_TAG] ?? ''))
    .toSorted((a, b) => a.startTime.localeCompare(b.startTime));
  const byClaim = Map.groupBy(
    tagged,
    ({ tags, madeFor, volumeId }) => `${tags[BACKUP_TAG]} ${madeFor.name ?? volumeId}`,
  );
  return [...byClaim.values()].flatMap((all) => all.filter((one, at) => at === 0 || isDuring(one, backups)));
}

/** The same for backups that Velero can restore. One that has failed, or hangs, may have left good snapshots, and nothing else leads to these. */
export function restorableAmong(
  backups: readonly BackupFacts[],
  snapshots: readonly CloudSnapshot[],
): Set<CloudSnapshot> {
  return new Set(
    takenBy(
      backups.filter(({ phase }) => phase === 'Completed' || phase === 'PartiallyFailed'),
      snapshots,
    ),
  );
}

/** A disk that Velero has restored into another namespace keeps the tags of the first claim, and gets a PersistentVolume of another name. */
export function isOfClone({ tags, madeFor }: CloudSnapshot): boolean {
  return tags['velero.io/pv'] !== madeFor.pv;
}

function isDuring({ tags, startTime }: CloudSnapshot, backups: readonly BackupFacts[]): boolean {
  const ended = backups.find(({ name }) => name === tags[BACKUP_TAG])?.endedAt;
  return !(Date.parse(startTime) > Date.parse(ended ?? ''));
}

/** Clusters with the same Schedule make backups of the same name. This leaves out the snapshots of the other clusters. */
export function withoutNamesakes(
  snapshots: readonly CloudSnapshot[],
  owned: readonly OwnedSnapshot[],
): CloudSnapshot[] {
  const others = new Set(owned.flatMap(({ snapshot, owner }) => (owner.is === 'other' ? snapshot.id : [])));
  const byClaim = Map.groupBy(snapshots, ({ tags, madeFor }) => `${tags[BACKUP_TAG]} ${madeFor.name}`);
  // a disk keeps its tags when it moves here, so a claim's only snapshot counts
  return [...byClaim.values()].flatMap((all) =>
    all.every(({ id }) => others.has(id)) ? all : all.filter(({ id }) => !others.has(id)),
  );
}

/** Empty where the target names no AWS endpoint, and for backups by other means. */
export async function copiedDisks(
  namespace: string,
  backups: readonly BackupFacts[],
  { cloud }: Pick<ReadWorld, 'cloud'>,
  owned: readonly OwnedSnapshot[],
): Promise<CopiedDisks> {
  const names = backups
    .filter(({ copies }) => copies > 0)
    .toSorted((a, b) => (b.startedAt ?? '').localeCompare(a.startedAt ?? ''))
    .slice(0, NEWEST)
    .map(({ name }) => name);
  if (names.length === 0) return new Map();
  const tagged = await unlessNoCloud(cloud.snapshots({ madeFor: { namespace }, tags: { [BACKUP_TAG]: names } }), []);
  // of two with the tags of one claim, the last one counts
  const snapshots = takenBy(backups, withoutNamesakes(tagged, owned)).toSorted(
    (a, b) => Number(isOfClone(b)) - Number(isOfClone(a)),
  );
  return new Map(
    [...Map.groupBy(snapshots, ({ tags }) => tags[BACKUP_TAG] ?? '')].map(([backup, found]) => [
      backup,
      new Map(found.map(({ madeFor, volumeId }) => [madeFor.name ?? '', volumeId])),
    ]),
  );
}

/** By backup: how many of its snapshots the cloud still has, of whatever namespace. */
export type SnapshotsLeft = ReadonlyMap<string, number>;

/** By backup: those snapshots themselves. */
export type BackupSnapshots = ReadonlyMap<string, readonly CloudSnapshot[]>;

/** Several snapshots of one disk count once. */
export function snapshotsLeft(taken: BackupSnapshots): SnapshotsLeft {
  return new Map([...taken].map(([name, all]) => [name, new Set(all.map(({ volumeId }) => volumeId)).size]));
}

/**
 * Asked for the newest backups before `impactAt`, and for the one that is `named`: a backup of a whole cluster has many snapshots. Empty where the
 * target names no AWS endpoint.
 */
export async function backupSnapshots(
  backups: readonly BackupFacts[],
  { impactAt, named }: { readonly impactAt: string | undefined; readonly named: string | undefined },
  world: Pick<ReadWorld, 'cloud'>,
): Promise<BackupSnapshots> {
  const names = backups
    .filter(({ snapshots = 0, startedAt = '' }) => snapshots > 0 && Date.parse(startedAt) < Date.parse(impactAt ?? ''))
    .toSorted((a, b) => (b.startedAt ?? '').localeCompare(a.startedAt ?? ''))
    .flatMap(({ name }, at) => (at < COUNTED || name === named ? name : []));
  return snapshotsOfBackups(names, world);
}

/** The same for the backups of these names. */
export async function snapshotsOfBackups(
  names: readonly string[],
  { cloud }: Pick<ReadWorld, 'cloud'>,
): Promise<BackupSnapshots> {
  if (names.length === 0) return new Map();
  const found = await unlessNoCloud(cloud.snapshots({ tags: { [BACKUP_TAG]: names } }), undefined);
  if (!found) return new Map();
  const byBackup = Map.groupBy(found, ({ tags }) => tags[BACKUP_TAG]);
  return new Map(names.map((name) => [name, byBackup.get(name) ?? []]));
}

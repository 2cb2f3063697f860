import { ancestorsOf } from '../inventory/ancestors.ts';
import type { ClaimFacts } from '../inventory/claim.ts';
import { emptyCopies, type Source, sourcesOf } from '../inventory/copies.ts';
import { isThere } from '../inventory/disks.ts';
import { type FileRestore, fileRestoresIn, isFilled } from '../inventory/file-restores.ts';
import { isLabelOf } from '../inventory/backup-label.ts';
import { HOUR, RECENT } from '../inventory/lately.ts';
import { ownerOf } from '../inventory/match.ts';
import { isFromSource } from '../inventory/new-volumes.ts';
import { isProvisioned } from '../inventory/provisioned.ts';
import { notedClaimOf } from '../inventory/noted-disks.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import { isMadeForWorkClaim } from '../inventory/work-disks.ts';
import { isMadeByStep } from '../inventory/made-by-step.ts';
import { BACKUP_TAG } from '../model/owner-tags.ts';
import type { CloudSnapshot, CloudVolume } from '../ports/disks.ts';
import type { ReadWorld } from '../ports/read-world.ts';
import { ifConfigured } from './cloud-disks.ts';
import { type Left, type Place, UNREAD } from './left-data.ts';

/** A Bound claim of which something else is left too. */
interface Doubted {
  readonly claim: ClaimFacts;
  /** `namespace/name`. */
  readonly label: string;
  readonly pv: PvFacts;
  /** Of an EC2 volume. */
  readonly id: string | undefined;
  readonly left: readonly Left[];
}

interface Seen {
  /** By id. Undefined without a cloud. */
  readonly disks: ReadonlyMap<string | undefined, CloudVolume> | undefined;
  /** Ids of disks from snapshots of disks that began empty. */
  readonly emptyCopies: ReadonlySet<string>;
  readonly sources: ReadonlyMap<string, Source>;
  /** By the id of a disk: its snapshots. */
  readonly snapshots: ReadonlyMap<string, readonly CloudSnapshot[]>;
  /** As `ancestorsOf` gives them. */
  readonly ancestors: ReadonlyMap<string, readonly string[]>;
  /** Undefined where they may not be listed. */
  readonly restores: readonly FileRestore[] | undefined;
  /** As in `Place`. */
  readonly began: number;
  /** Whether that time is after the incident start, or shortly before it. */
  readonly isRecent: (time: string | undefined) => boolean;
}

/** Claims that are Bound, but not to their data, while something of that data is left. One sentence for each. */
export async function onOtherData(
  claims: readonly ClaimFacts[],
  left: readonly Left[],
  { volumes, began }: Pick<Place, 'volumes' | 'began'>,
  world: ReadWorld,
): Promise<string[]> {
  const byClaim = Map.groupBy(left, ({ claim }) => claim);
  const byName = new Map(volumes.map((pv) => [pv.name, pv]));
  const doubted = claims.flatMap((claim): Doubted | [] => {
    const [pv, own] = [byName.get(claim.volumeName ?? ''), byClaim.get(claim.name)];
    const label = `${claim.namespace}/${claim.name}`;
    return pv && own ? { claim, label, pv, id: ec2VolumeIdOf(pv.handle), left: own } : [];
  });
  if (doubted.length === 0) return [];
  const seen = await lookAt(doubted, began, world);
  return doubted.flatMap((one) => onWrongDisk(one, seen) ?? onNewVolume(one, seen) ?? onUnrelatedDisk(one, seen) ?? []);
}

async function lookAt(doubted: readonly Doubted[], began: number, world: ReadWorld): Promise<Seen> {
  const isRecent = (time = ''): boolean => Date.parse(time) > began - RECENT;
  const [disks, restores] = await Promise.all([
    ifConfigured(world, { ids: doubted.flatMap(({ id }) => id ?? []) }),
    unlessForbidden(fileRestoresIn(world.kube('cluster')), undefined),
  ]);
  const young = (disks ?? []).filter(({ createTime }) => isRecent(createTime));
  // a step makes a disk from the snapshot of another claim only after a person has chosen it
  const ofOthers = young.filter((disk) => !isMadeByStep(disk));
  const snapshots = disks?.length ? await world.cloud.snapshots({ from: disks.map(({ id }) => id) }) : [];
  return {
    disks: disks && new Map(disks.filter(isThere).map((disk) => [disk.id, disk])),
    emptyCopies: await emptyCopies(young, world.cloud, new Date(began).toISOString()),
    sources: await sourcesOf(ofOthers, world.cloud),
    ancestors: await ancestorsOf(disks ?? [], world.cloud),
    snapshots: Map.groupBy(snapshots, ({ volumeId }) => volumeId),
    restores,
    began,
    isRecent,
  };
}

function reason({ label }: Doubted, volume: string, data: Left | undefined): string | undefined {
  return data && `claim ${label} is on ${volume}, and ${data.what} has its earlier data`;
}

/** The disk is gone, or is that of another claim. */
function onWrongDisk(one: Doubted, { disks, isRecent }: Seen): string | undefined {
  const { claim, id, left } = one;
  if (!disks || id === undefined) return undefined;
  const disk = disks.get(id);
  if (!disk) return reason(one, `${id}, which EC2 does not have`, left[0]);
  const owner = isMadeForWorkClaim(disk) ? undefined : ownerOf(disk);
  return isRecent(claim.createdAt) && isAnother(owner, one) && !isRenamed(disk, one)
    ? reason(one, `the disk of claim ${owner ?? ''}`, left[0])
    : undefined;
}

/**
 * The tags of the disk may name the claim as it was called before: `ebs/mark` has seen this claim on it, or Velero has restored both from one
 * backup. Either may follow a mistake, so they count only where no disk or snapshot has the claim's present name.
 */
function isRenamed(disk: CloudVolume, { claim: { restoredFrom }, label, left }: Doubted): boolean {
  const [noted, backup] = [notedClaimOf(disk), disk.tags[BACKUP_TAG]];
  const isSeen = noted !== undefined && `${noted.namespace}/${noted.name}` === label;
  const isOfVelero = backup !== undefined && restoredFrom !== undefined && isLabelOf(backup, restoredFrom);
  return (isSeen || isOfVelero) && left.every(({ is }) => is === undefined);
}

/**
 * The other checks look for known mistakes. This one asks for evidence. If only a snapshot is left of a disk, and the claim has got its volume
 * lately, something must show where the data on that volume is from. The same holds for a claim on a new clone.
 */
function onUnrelatedDisk(one: Doubted, seen: Seen): string | undefined {
  const { label, id = '', left } = one;
  const disk = seen.disks?.get(id);
  if (!disk || hasKnownData(disk, one, seen)) return undefined;
  // a copy that was made later may be of this very disk
  const isEarlierCopy = ({ is, time }: Left): boolean => is === 'copied snapshot' && time < Date.parse(disk.createTime);
  const data = seen.isRecent(disk.createTime)
    ? left.find((each) => each.is === 'snapshot of a lost disk' || isEarlierCopy(each) || disk.clonedFrom !== undefined)
    : left.find((each) => each.is === 'snapshot of a lost disk' && mayBeLater(each, disk, one, seen));
  return data && `claim ${label} is on ${id}, and nothing shows that this disk has the data of ${data.what}`;
}

function hasKnownData(disk: CloudVolume, one: Doubted, { ancestors, restores = [], began, isRecent }: Seen): boolean {
  const { claim, label, pv, left } = one;
  const isOwn = ownerOf(disk) === label;
  const hasStayed = !isRecent(pv.createdAt) && (isOwn || !isRecent(claim.createdAt));
  // a disk that was made since the incident start may be empty
  const known = left.flatMap(({ is, time, ids = [] }) => (is === 'disk' && time > began ? [] : ids));
  return (
    hasStayed ||
    (isOwn && isMadeByStep(disk)) ||
    isFilled(claim, restores, disk.createTime) ||
    isFromKnownSource(one) ||
    known.some((id) => ancestors.get(disk.id)?.includes(id))
  );
}

/** Whether the lost disk may have followed this old one. Not if one backup has both: Velero copies only volumes that claims use. */
function mayBeLater({ time, backup }: Left, disk: CloudVolume, { label }: Doubted, { snapshots }: Seen): boolean {
  const isBeside = ({ tags, startTime }: CloudSnapshot): boolean =>
    backup !== undefined && tags[BACKUP_TAG] === backup && Math.abs(Date.parse(startTime) - time) < HOUR;
  return time > Date.parse(disk.createTime) && !(ownerOf(disk) === label && snapshots.get(disk.id)?.some(isBeside));
}

/** Its source is one of its own VolumeSnapshots, or a program that fills claims, such as VolSync. */
function isFromKnownSource({ claim: { dataSource }, left }: Doubted): boolean {
  const isCopy = /^(?:VolumeSnapshot|PersistentVolumeClaim) /.test(dataSource ?? '');
  return isCopy ? left.some(({ what }) => what === dataSource) : dataSource !== undefined;
}

/** The volume was made lately, and its data is not that of the claim. */
function onNewVolume(one: Doubted, seen: Seen): string | undefined {
  const { claim, label, pv, id = '', left } = one;
  const disk = seen.disks?.get(id);
  const { createTime = pv.createdAt ?? '', snapshotId, clonedFrom } = disk ?? {};
  // the snapshot that the disk was made from has no other data than the disk
  const earlier = left.find(
    ({ time, what }) => time < Date.parse(createTime) && what !== `snapshot ${snapshotId ?? ''}`,
  );
  if (!earlier || !seen.isRecent(createTime) || isFilled(claim, seen.restores ?? [], createTime)) return undefined;
  if (seen.emptyCopies.has(id))
    return reason(one, `a disk from ${snapshotId ?? ''}, which may be of an empty disk`, earlier);
  const source = seen.sources.get(id)?.claim;
  const isTied = (disk !== undefined && isRenamed(disk, one)) || isFromKnownSource(one);
  if (isAnother(source, one) && !isTied) return reason(one, `a disk from a snapshot of claim ${source ?? ''}`, earlier);
  // without a cloud, a new PersistentVolume that a person has written may be over an old disk
  const isNew = disk !== undefined || isProvisioned(pv);
  if (!isNew || isFromSource(claim, pv) || (snapshotId ?? clonedFrom) !== undefined) return undefined;
  return !seen.restores && claim.restoredBy !== undefined
    ? `${UNREAD} the file restores of Velero, which show whether claim ${label} was filled`
    : reason(one, 'a volume that began empty', earlier);
}

function isAnother(owner: string | undefined, { label, pv }: Doubted): boolean {
  return owner !== undefined && owner !== label && owner !== pv.movedFrom;
}

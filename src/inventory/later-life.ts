import type { CloudSnapshot, CloudVolume } from '../ports/disks.ts';
import type { Candidate, ExpectedClaim } from './candidate.ts';
import { isOfOldVolume } from './copies.ts';
import { isMadeAfter, LATELY, RECENT, SECOND } from './lately.ts';
import { ownerOf } from './match.ts';
import { isNewer, isRestored } from './new-volumes.ts';
import { claimIn } from './strays.ts';
import type { Survey } from './survey.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';

interface Known {
  /** All that were taken of volumes of the namespace's claims. */
  readonly snapshots: readonly CloudSnapshot[];
  /** RFC 3339: when the disaster began. */
  readonly impactAt?: string | undefined;
  /** Nothing but its tags ties it to the claim, and they do not say of which cluster it is. */
  readonly isUnclear?: boolean;
  /** Somebody has bound a claim to it since the disaster: that it is in use says nothing of the time before. */
  readonly isByHand?: boolean;
  /** It was made since the disaster, empty or from a snapshot that may be of an empty one. */
  readonly mayBeEmpty?: boolean;
}

/**
 * Snapshots that were taken of another volume of the claim while this one was in no use any more. An earlier life of the application may
 * have left this one: what is newer is only in those.
 */
export function laterCopies(
  one: Candidate,
  { namespace, name }: ExpectedClaim,
  { snapshots: all, impactAt, isUnclear = false, isByHand = false, mayBeEmpty = false }: Known,
): CloudSnapshot[] {
  // a recovery made it, from the snapshot that was right
  if (!mayBeEmpty && one.cloud && isRestored(one.cloud, impactAt === undefined ? {} : { impactAt })) return [];
  const isInUse = one.pv?.phase === 'Bound' && !isByHand;
  const isDoubted = isUnclear || mayBeEmpty;
  if (isInUse && !isDoubted) return [];
  const snapshots = snapshotsAbout(all, name, one.cloud?.id);
  const known = isDoubted ? 0 : lastUse(one, snapshots, impactAt);
  return snapshots.filter((snapshot) => {
    const of = claimIn(snapshot);
    const isOther = snapshot.volumeId !== one.cloud?.id && snapshot.id !== one.cloud?.snapshotId && !snapshot.isCopied;
    const isIts = of?.namespace === namespace && of.name === name && ['completed', 'pending'].includes(snapshot.state);
    return isIts && isOther && Date.parse(snapshot.startTime) > known && isOfOldVolume(snapshot, snapshots, impactAt);
  });
}

type ByKey = ReadonlyMap<string | undefined, readonly CloudSnapshot[]>;

/** By the list: each of ten thousand claims asks. */
const INDEXES = new WeakMap<readonly CloudSnapshot[], { readonly byClaim: ByKey; readonly byDisk: ByKey }>();

/** Those of a claim, then the others of their disks and of one more disk. */
function snapshotsAbout(all: readonly CloudSnapshot[], claim: string, disk: string | undefined): CloudSnapshot[] {
  const index = INDEXES.get(all) ?? {
    byClaim: Map.groupBy(all, ({ madeFor }) => madeFor.name),
    // EC2 gives all copies of snapshots one volume
    byDisk: Map.groupBy(all, ({ volumeId, isCopied }) => (isCopied ? undefined : volumeId)),
  };
  INDEXES.set(all, index);
  const own = index.byClaim.get(claim) ?? [];
  const disks = new Set([...own.map(({ volumeId }) => volumeId), ...(disk === undefined ? [] : [disk])]);
  return [...new Set([...own, ...[...disks].flatMap((id) => index.byDisk.get(id) ?? [])])];
}

/** In milliseconds since the epoch, as far as anything tells; 0 of one that no claim had any more when the disaster began. */
function lastUse({ pv, cloud }: Candidate, snapshots: readonly CloudSnapshot[], impactAt = ''): number {
  const since = Date.parse(pv?.phaseSince ?? '') + SECOND;
  if (pv?.phase !== 'Bound' && since < Date.parse(impactAt)) return 0;
  // who frees or reserves a volume changes its phase, and with that the time
  if (since > 0 && (pv?.phase === 'Released' || pv?.phase === 'Failed')) return since;
  const before = snapshots.filter(
    ({ volumeId, startTime }) => volumeId === cloud?.id && !isMadeAfter(startTime, impactAt),
  );
  // A job copies a disk whether it is used or not. Its snapshots only tell that this disk has outlived one whose snapshots ended days earlier.
  return Math.max(
    Date.parse(cloud?.createTime ?? '') || 0,
    ...before.map(({ startTime }) => Date.parse(startTime) - RECENT),
  );
}

/** Of disks that no claim uses, or that may be empty: the newest of those snapshots, by the id of the disk. `emptyCopies` gives `copies`. */
export function laterThanDisks(
  { volumes, cloud }: Pick<Survey, 'volumes' | 'cloud'>,
  snapshots: readonly CloudSnapshot[],
  { impactAt, copies }: { readonly impactAt: string | undefined; readonly copies: ReadonlySet<string> },
): ReadonlyMap<string, CloudSnapshot> {
  const standing = new Map(volumes.map((pv) => [ec2VolumeIdOf(pv.handle), pv]));
  const unclear = new Set(cloud?.unclear);
  const found = (cloud?.volumes ?? []).flatMap((disk) => {
    const pv = standing.get(disk.id);
    const { namespace, name } = pv?.claim ?? claimIn(disk) ?? {};
    if (namespace === undefined || name === undefined) return [];
    const one = { cloud: disk, attachments: [], ...(pv && { pv }) };
    const mayBeEmpty = copies.has(disk.id) || isNewer(one, impactAt === undefined ? {} : { impactAt });
    const isByHand = isMadeAfter(pv?.createdAt, impactAt);
    const known = { snapshots, impactAt, mayBeEmpty, isByHand, isUnclear: !pv && unclear.has(disk.id) };
    // staging has claims of the same names, and its snapshots say nothing against a disk that is in use
    const isOthers = ({ clusters }: CloudSnapshot): boolean =>
      pv?.phase === 'Bound' &&
      !mayBeEmpty &&
      clusters.length > 0 &&
      !clusters.some((each) => disk.clusters.includes(each));
    const [newest] = laterCopies(one, { namespace, name }, known)
      .filter((snapshot) => !isOthers(snapshot))
      .toSorted((a, b) => b.startTime.localeCompare(a.startTime));
    return newest ? [[disk.id, newest] as const] : [];
  });
  return new Map(found);
}

/**
 * By the id of a disk that began empty in the week before the incident start: the newest snapshot of another disk that its claim had before. If that
 * time is too late, the data is in the snapshot. The last look doubts the same.
 */
export function earlierThanDisks(
  disks: readonly CloudVolume[],
  snapshots: readonly CloudSnapshot[],
  impactAt = '',
): ReadonlyMap<string, CloudSnapshot> {
  const usable = snapshots
    .filter(({ state, isCopied }) => state === 'completed' && !isCopied)
    .toSorted((a, b) => b.startTime.localeCompare(a.startTime));
  const byClaim = Map.groupBy(usable, ownerOf);
  return new Map(
    disks.flatMap((disk) => {
      const { id, createTime, snapshotId, clonedFrom, clusters } = disk;
      const claim = ownerOf(disk);
      const isRecent = Date.parse(impactAt) - Date.parse(createTime) < LATELY;
      if (claim === undefined || !isRecent || (snapshotId ?? clonedFrom) !== undefined) return [];
      const earlier = byClaim
        .get(claim)
        ?.filter((one) => one.clusters.length === 0 || one.clusters.some((name) => clusters.includes(name)))
        .find(({ volumeId, startTime }) => volumeId !== id && Date.parse(startTime) <= Date.parse(createTime));
      return earlier ? [[id, earlier] as const] : [];
    }),
  );
}

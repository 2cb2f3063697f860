import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { clusterNote, clusterOfData } from '../../inventory/cluster-note.ts';
import { DISK_MADE_TAG, isOfOldVolume } from '../../inventory/copies.ts';
import { isThere, type OwnedSnapshot } from '../../inventory/disks.ts';
import { RECENT } from '../../inventory/lately.ts';
import { otherClaimText } from '../../inventory/other-claim.ts';
import { claimIn } from '../../inventory/strays.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { Evidence } from '../../model/question.ts';
import type { CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { isOfClone } from '../velero/copied-disks.ts';

export interface Choice {
  readonly claim: ExpectedClaim;
  /** From this one its new volume is made. */
  readonly only?: CloudSnapshot;
  /** Any of these may have the data: a person has to say which. */
  readonly several?: readonly CloudSnapshot[];
  /** Where none is known to be from before: those taken since, of a volume whose age nothing tells. */
  readonly unsure?: readonly CloudSnapshot[];
  /** It is the right one, and EC2 has not completed it yet, or has archived it. `several` then has the newest whole one, if there is any. */
  readonly pending?: CloudSnapshot;
  /** The one volume that is left, where those were taken of another one. */
  readonly disk?: CloudVolume;
  /** The disks of which those snapshots were taken, where they are still there. Other claims have them now. */
  readonly taken?: readonly CloudVolume[];
  /** That disk was made since the disaster: from no snapshot, or from one that may be of an empty disk. */
  readonly mayBeEmpty?: boolean;
}

/**
 * The newest snapshot of the volume that the claim had. Where some are of this cluster, those that name another one do not count, but for
 * those of `perhapsMoved`. Where
 * snapshots of two volumes answer to one claim, or its only one names another cluster, or was copied here since the disaster, nothing but a
 * person can tell.
 */
export function choiceFor(claim: ExpectedClaim, all: readonly OwnedSnapshot[], situation: Situation): Choice {
  const own = all.filter(
    ({ snapshot }) => claimIn(snapshot)?.name === claim.name && ['completed', 'pending'].includes(snapshot.state),
  );
  const isReady = ({ state, isArchived }: CloudSnapshot): boolean => state === 'completed' && !isArchived;
  const choice = choiceAmong(claim, own, situation);
  if (!choice.only || isReady(choice.only)) return choice;
  const { only: whole } = choiceAmong(
    claim,
    own.filter(({ snapshot }) => isReady(snapshot)),
    situation,
  );
  return { claim, pending: choice.only, ...(whole && { several: [whole] }) };
}

function choiceAmong(claim: ExpectedClaim, own: readonly OwnedSnapshot[], { impactAt }: Situation): Choice {
  const named = own.find(({ snapshot }) => snapshot.id === claim.chosen)?.snapshot;
  if (named) return { claim, only: named };
  // no other one takes the place of what a person has chosen: pv/rebind says that it is not found
  if (claim.chosen !== undefined) return { claim };
  const snapshots = own.map(({ snapshot }) => snapshot);
  const usable = own.filter(({ snapshot }) => isOfOldVolume(snapshot, snapshots, impactAt));
  const isSure = usable.some(({ owner }) => owner.is === 'target');
  const near = usable.filter(({ owner, snapshot }) => owner.is !== 'unclear' || snapshot.clusters.length === 0);
  const newest = newestOfEach((isSure ? near : usable).map(({ snapshot }) => snapshot));
  const [only] = newest;
  if (!only) {
    const late = newestOfEach(snapshots.filter(({ isCopied }) => isCopied));
    if (late.length > 0) return { claim, several: late };
    const unsure = newestOfEach(snapshots.filter(({ tags }) => tags[DISK_MADE_TAG] === undefined));
    return { claim, ...(unsure.length > 0 && { unsure }) };
  }
  const isStrange = !isSure && only.clusters.length > 0;
  const several = [...new Set([...newest, ...copiesBeside(only, snapshots)])].toSorted((a, b) =>
    b.startTime.localeCompare(a.startTime),
  );
  return several.length > 1 || isStrange ? { claim, several } : { claim, only };
}

/** No schedule copies more often (Amazon Data Lifecycle Manager and AWS Backup: once an hour). */
const ONE_BATCH = 30 * 60_000;

/** Copies that may have newer data. The time of a copy is that of the copying: it gives an order only among those that a schedule makes. */
function copiesBeside(best: CloudSnapshot, all: readonly CloudSnapshot[]): CloudSnapshot[] {
  const since = Date.parse(best.startTime) - (best.isCopied ? ONE_BATCH : 0);
  return all
    .filter(({ isCopied, startTime }) => isCopied && Date.parse(startTime) > since)
    .filter(({ copiedFrom }) => !all.some(({ id }) => id === copiedFrom));
}

/** As a person compares it: `of 2026-11-20T03:00:00Z`, or `copied at …`. */
export function dateOf({ isCopied, startTime }: CloudSnapshot): string {
  return `${isCopied ? 'copied at' : 'of'} ${startTime}`;
}

/**
 * A cluster tag says where a disk was made, and a disk may have moved to this cluster since. So a snapshot with the name of another cluster
 * counts where its disk is gone, and was still there shortly before the disaster. A person who names the lost cluster has said whose count.
 */
export async function perhapsMoved(
  all: readonly OwnedSnapshot[],
  { cloud }: ReadWorld,
  { impactAt = '', cluster }: Situation,
): Promise<OwnedSnapshot[]> {
  const theirs = all.filter(({ owner, snapshot }) => owner.is === 'other' && !snapshot.isCopied);
  const recent = theirs.filter(({ snapshot }) => Date.parse(snapshot.startTime) > Date.parse(impactAt) - RECENT);
  if (recent.length === 0 || (cluster?.lost ?? []).length > 0) return [];
  const ids = new Set(recent.map(({ snapshot }) => snapshot.volumeId));
  for (const disk of await cloud.volumes({ ids: [...ids] })) if (isThere(disk)) ids.delete(disk.id);
  return theirs.filter(({ snapshot }) => ids.has(snapshot.volumeId));
}

export function newestOfEach(usable: readonly CloudSnapshot[]): CloudSnapshot[] {
  const newestFirst = usable.toSorted((a, b) => b.startTime.localeCompare(a.startTime));
  // EC2 gives all copies of snapshots one volume: only the tags may still say which it was
  const sourceOf = (one: CloudSnapshot): string => (one.isCopied ? (one.madeFor.pv ?? one.id) : one.volumeId);
  return [...Map.groupBy(newestFirst, sourceOf).values()].flatMap(([newest]) => newest ?? []);
}

/** What a person compares: claim, snapshot, when it was taken, of which volume, and the cluster that its tags name. */
export function snapshotTable(title: string, rows: readonly (readonly [ExpectedClaim, CloudSnapshot])[]): Evidence {
  return {
    title,
    columns: ['claim', 'snapshot', 'taken', 'of volume', 'cluster'],
    rows: rows.map(([{ name }, one]) => [
      name,
      one.id,
      one.isCopied ? `before ${one.startTime}` : one.startTime,
      one.isCopied ? 'not known' : one.volumeId,
      clusterOfData(one) ?? 'not said',
    ]),
  };
}

/** Nobody may find a stranger's data in their service because it was the newest. */
export function askWhichSnapshot(unclear: readonly Choice[], { cluster }: Situation): Planned {
  const [first] = unclear;
  const several = first?.several ?? [];
  const of = `${first?.claim.namespace ?? ''}/${first?.claim.name ?? ''}`;
  if (first?.pending) return waitFor(first.pending, of, several);
  const [only, ...others] = several;
  const disk = first?.disk;
  const strange = only && others.length === 0 && !disk ? only.clusters : [];
  const why = disk
    ? leftText(disk, of, only, first.mayBeEmpty)
    : strange.length > 0
      ? `the newest snapshot of ${of} is of cluster ${strange.join(' and ')}, and nothing tells that this one takes its place`
      : others.length > 0
        ? severalText(several, of)
        : `the newest snapshot of ${of} was copied here after the disaster began, so nobody can tell how old its data is`;
  return {
    effect: 'blocked',
    because: `${why}${unclear.length > 1 ? ` (and ${unclear.length - 1} more claims)` : ''}`,
    next: [
      ...strange.slice(0, 1).map((name) => `only if ${name} is the cluster that was lost: --lost-cluster ${name}`),
      ...(cluster?.lost?.length === 1 ? [] : lostClusterLine(disk, several)),
      ...twinsLine(several),
      ...(first?.taken ?? []).map(
        ({ id }) =>
          `the disk of that snapshot is still there, and another claim has it now. If it is right: --choose ${of}=${id}`,
      ),
      ...several.map((one) => `if the snapshot ${dateOf(one)}${clusterNote(one)} is right: --choose ${of}=${one.id}`),
      ...(disk
        ? [
            `if the volume is right, made at ${disk.createTime}${otherClaimText(disk, first.claim)}${disk.clusters.map((name) => ` for cluster ${name}`).join(' and')}${attachedText(disk)}: --choose ${of}=${disk.id}`,
          ]
        : []),
    ],
    lasting: true,
    evidence: [
      snapshotTable(
        'Snapshots that could be right',
        unclear.flatMap(({ claim, several: all = [] }) => all.map((one) => [claim, one] as const)),
      ),
    ],
  };
}

/** Staging may run on a disk with the same tags. */
function attachedText({ attachments: [first] }: CloudVolume): string {
  return first ? `, and ATTACHED to ${first.instance}, which may be of another cluster` : '';
}

/** Velero gives a copy the tags of its original, also in another namespace. Its snapshots name the PersistentVolume that each was taken of. */
function twinsLine(several: readonly CloudSnapshot[]): string[] {
  const copies = several.filter(
    (one) => one.tags['velero.io/pv'] !== undefined && one.madeFor.pv !== undefined && isOfClone(one),
  );
  return copies.length === 0 || copies.length === several.length
    ? []
    : [
        `${copies.map(({ id }) => id).join(' and ')} may be of a copy that Velero had restored into another namespace: the tags name two PersistentVolumes`,
      ];
}

/** The disk and the snapshots are of different clusters, so one flag answers for all claims. */
function lostClusterLine(disk: CloudVolume | undefined, several: readonly CloudSnapshot[]): string[] {
  const names = new Set([disk, ...several].flatMap((one) => one?.clusters.slice(0, 1) ?? []));
  if (!disk || names.size < 2) return [];
  return [`they are of clusters ${[...names].join(' and ')}. Name the one that was lost: --lost-cluster NAME`];
}

function severalText(several: readonly CloudSnapshot[], of: string): string {
  return several.some(({ isCopied }) => isCopied)
    ? `${several.length} snapshots could have the newest data of ${of}. The time of a copy does not tell the age of its data`
    : `snapshots of ${several.length} volumes could be those of ${of}. Their times do not tell which volume was in use`;
}

function leftText(
  { id, snapshotId }: CloudVolume,
  of: string,
  rival: CloudSnapshot | undefined,
  mayBeEmpty = false,
): string {
  if (mayBeEmpty && snapshotId !== undefined)
    return `volume ${id} of ${of} MAY BE EMPTY: it is from ${snapshotId}, which was taken after the incident start. ${rival?.id ?? ''} was taken of an earlier volume`;
  if (mayBeEmpty)
    return `volume ${id} of ${of} was made EMPTY after the incident start, and a restore may have put no data on it. ${rival?.id ?? ''} was taken of an earlier volume`;
  return `volume ${id} is left of ${of}, but ${rival?.id ?? ''} was taken of another one${rival ? ` at ${rival.startTime.slice(0, 16)}Z` : ''}: the claim may have been on that one last`;
}

/** A snapshot has the data of the moment at which it began, and can take hours to complete (EC2 docs, "Create Amazon EBS snapshots"). */
function waitFor(
  { id, startTime, progress, isArchived }: CloudSnapshot,
  of: string,
  older: readonly CloudSnapshot[],
): Planned {
  const state = isArchived ? 'is in the archive' : `is not complete yet${progress ? ` (${progress})` : ''}`;
  return {
    effect: 'blocked',
    because: `the newest snapshot of ${of}, ${id} of ${startTime.slice(0, 16)}Z, ${state}`,
    next: [
      isArchived
        ? `bring it back, which can take 72 hours: aws ec2 restore-snapshot-tier --snapshot-id ${id} --temporary-restore-days 7`
        : `wait for it, then go on: aws ec2 wait snapshot-completed --snapshot-ids ${id}`,
      ...older.map((one) => `or give up what was written after ${one.startTime}: --choose ${of}=${one.id}`),
    ],
    lasting: true,
  };
}

/** Somebody may have saved the disk in its last minute, or a nightly job a new, empty one. `isGone` tells the volumes that are not there. */
export function askAboutLate(
  choices: readonly Choice[],
  isGone: (volumeId: string) => boolean,
  situation: Situation,
): Planned | undefined {
  for (const { claim, unsure = [] } of choices) {
    const late = unsure.filter(({ volumeId }) => isGone(volumeId));
    const of = `${claim.namespace}/${claim.name}`;
    const guard: Guard = {
      name: 'late-snapshot',
      object: of,
      evidence: digestOf(late.map(({ id }) => id)),
      overridable: true,
      means: 'To go on without such a snapshot',
    };
    if (late.length === 0 || isOverridden(guard, situation)) continue;
    return {
      effect: 'blocked',
      because: `${of} has no volume, and only a snapshot from after the incident start. It may be of the old disk, or of a new, empty one`,
      next: late.map(
        ({ id, startTime }) =>
          `to try the one of ${startTime.slice(0, 16)}Z; only you can tell that it has the data: --choose ${of}=${id}`,
      ),
      guards: [guard],
    };
  }
  return undefined;
}

import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { clustersOfData } from '../../inventory/cluster-note.ts';
import { DISK_MADE_TAG, isOfOldVolume } from '../../inventory/copies.ts';
import type { OwnedSnapshot } from '../../inventory/disks.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { BOUND_TAG } from '../../model/owner-tags.ts';
import { commandLine } from '../../model/quote.ts';
import type { CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import { noClusterTag } from '../pv/shared-account.ts';
import { type Choice, newestOfEach } from './choose-snapshot.ts';
import { dumpedDiskOf, isOutdated, seenAt } from './moved-snapshots.ts';
import { oldDisksIn, withoutOldVolume } from './old-disks.ts';
import { isCopyOfOtherCluster, isOfOtherCluster } from './own-copies.ts';

interface Seen {
  readonly snapshots: readonly OwnedSnapshot[];
  readonly survey: Survey;
  readonly expected: readonly ExpectedClaim[];
  /** As `notedBindings` gives them. */
  readonly bindings: readonly CloudSnapshot[];
}

/**
 * Tags or a dump lead a claim to a disk or a snapshot, and a note of drctl says that this has the data of another claim or cluster.
 * Or a late snapshot tells of another disk. Blocked until a person chooses.
 */
export function askAboutStrangers(seen: Seen, choices: readonly Choice[], situation: Situation): Planned | undefined {
  const { survey, expected, bindings } = seen;
  const late = lateSnapshots(seen, situation);
  const disks = oldDisksIn(survey, situation);
  const snapshots = new Map(choices.map(({ claim, only }) => [claim.name, only]));
  // a wrong binding during this recovery does not change whose disk it was
  const before = bindings.filter(({ isCopied, startTime }) => !isCopied && !isMadeAfter(startTime, situation.impactAt));
  const byDisk = Map.groupBy(before, ({ volumeId }) => volumeId);
  for (const claim of withoutOldVolume(expected, survey, situation)) {
    if (claim.chosen !== undefined) continue;
    const of = `${claim.namespace}/${claim.name}`;
    const [snapshot, disk, dumped] = [snapshots.get(claim.name), disks.get(claim.name), dumpedDiskOf(claim)];
    const id = snapshot?.volumeId ?? dumped ?? disk?.id ?? '';
    const [last] = (byDisk.get(id) ?? []).toSorted((a, b) => b.startTime.localeCompare(a.startTime));
    if (last && last.tags[BOUND_TAG] !== of && !isOutdated(last, claim, situation))
      return ofOtherClaim(of, snapshot?.id ?? id, last);
    const source = snapshot ?? disk;
    const isForeign = snapshot !== undefined && isOfOtherCluster(snapshot, situation);
    if (source && id !== dumped && (isForeign || isCopyOfOtherCluster(source, situation)))
      return ofOtherCluster(of, source, situation);
    const other = snapshot && otherVolumeOf(claim, snapshot, survey);
    if (snapshot && other !== undefined) return ofOtherVolume(of, snapshot.id, other, claim);
    const rivals = (late.get(claim.name) ?? []).filter(({ volumeId }) => volumeId !== id);
    if (!source || rivals.length === 0) continue;
    // a choice ends all questions about the claim, so this one has the offers of the next one too
    const others = choices.flatMap((one) => (one.claim.name === claim.name ? (one.several ?? []) : []));
    return besideLate(of, snapshot?.id ?? id, [...rivals, ...others]);
  }
  return undefined;
}

/**
 * Stops at a snapshot that only the tags of its claim lead to, while other disks or snapshots of the namespace have the tag of this cluster too.
 * A driver tags all its disks alike, so it may be of another cluster. `pv/rebuild` does the same for disks.
 */
export function blockedByUntagged(
  { survey, snapshots }: Seen,
  choices: readonly Choice[],
  situation: Situation,
): Planned | undefined {
  const { volumes = [], unclear = [] } = survey.cloud ?? {};
  const doubted = new Set(unclear);
  const ours = [
    ...volumes.filter(({ id }) => !doubted.has(id)),
    ...snapshots.flatMap(({ snapshot, owner }) => (owner.is === 'target' ? snapshot : [])),
  ];
  if (!ours.some(({ clusters }) => clusters.length > 0)) return undefined;
  const untagged = snapshots.flatMap(({ snapshot, owner }) =>
    owner.is === 'unclear' && clustersOfData(snapshot).length === 0 ? snapshot : [],
  );
  const ids = new Set(untagged.map(({ id }) => id));
  const known = new Set(survey.volumes.map(({ handle }) => ec2VolumeIdOf(handle)));
  const [first, ...more] = choices.flatMap(({ claim, only }) => {
    if (!only || !ids.has(only.id) || claim.chosen !== undefined) return [];
    return known.has(only.volumeId) || dumpedDiskOf(claim) === only.volumeId ? [] : { claim, only };
  });
  if (!first) return undefined;
  const { namespace, name } = first.claim;
  // by their disks: a newer snapshot of the same disk is no new doubt
  const sources = [...new Set(untagged.map(({ volumeId }) => volumeId))];
  const guard = noClusterTag(namespace, sources, 'If these snapshots are of your cluster');
  if (isOverridden(guard, situation)) return undefined;
  const all = [first, ...more].slice(0, 10).map(({ only }) => only.id);
  return {
    effect: 'blocked',
    because: `${first.only.id}${more.length > 0 ? ` (and ${more.length} more)` : ''} has the tags of claim ${namespace}/${name}, but no cluster tag. Other disks or snapshots of ${namespace} have one. It may have the data of another cluster`,
    next: [
      `see who took it, and of which disk: ${commandLine(['aws', 'ec2', 'describe-snapshots', '--snapshot-ids', ...all])}`,
      `if you know another disk or snapshot of this claim: --choose ${namespace}/${name}=ID`,
    ],
    guards: [guard],
    lasting: true,
  };
}

/** By claim: snapshots from after the incident start, of disks that are gone and whose age nothing tells. A cleanup job often takes such a last one. */
function lateSnapshots({ survey, snapshots }: Seen, { impactAt }: Situation): Map<string | undefined, CloudSnapshot[]> {
  const there = new Set(survey.cloud?.volumes.map(({ id }) => id));
  const gone = snapshots.flatMap(({ snapshot }) => (snapshot.isCopied || there.has(snapshot.volumeId) ? [] : snapshot));
  const unsure = [...Map.groupBy(gone, ({ volumeId }) => volumeId).values()].filter((all) =>
    all.every((one) => one.tags[DISK_MADE_TAG] === undefined && !isOfOldVolume(one, all, impactAt)),
  );
  return Map.groupBy(
    newestOfEach(unsure.flat().filter(({ state }) => state !== 'error')),
    ({ madeFor }) => madeFor.name,
  );
}

function besideLate(of: string, id: string, rivals: readonly CloudSnapshot[]): Planned {
  const why =
    'another disk of that claim was copied after the incident start, and is gone. It may have been the last one in use, or a new, empty one';
  const offers = rivals.map(
    (one) =>
      `to try ${one.id} of ${one.startTime.slice(0, 16)}Z; only you can tell that it has the data: --choose ${of}=${one.id}`,
  );
  return asked(of, id, why, offers);
}

/** The PersistentVolume that the manifests give to the claim, where the snapshot is of another one. */
function otherVolumeOf(claim: ExpectedClaim, snapshot: CloudSnapshot, { volumes }: Survey): string | undefined {
  const name = claim.dumpedOn ?? claim.wasOn;
  if (!name || name === snapshot.madeFor.pv || name === snapshot.volumeId) return undefined;
  const pv = volumes.find((one) => one.name === name) ?? claim.dumps?.get(name);
  if (!pv) return snapshot.madeFor.pv === undefined ? undefined : name;
  // `holdersOf` follows the disks of EBS
  return ec2VolumeIdOf(pv.handle) === undefined ? name : undefined;
}

function ofOtherVolume(of: string, id: string, volume: string, { dumps }: ExpectedClaim): Planned {
  const why = `the manifests give the claim PersistentVolume ${volume}, and the snapshot is of another volume`;
  return asked(of, id, why, [
    dumps?.has(volume)
      ? `if ${volume} is right: --choose ${of}=${volume}`
      : `if ${volume} is right, add its manifest, and resume with --accept-definition --because "…"`,
  ]);
}

function ofOtherClaim(of: string, id: string, noted: CloudSnapshot): Planned {
  // anybody who may tag can write a command here
  const other = (noted.tags[BOUND_TAG] ?? '').replaceAll(/[^\w./-]/g, '_');
  return asked(of, id, `drctl has seen claim ${other} on ${noted.volumeId} ${seenAt(noted)}`, [
    'if it belongs to that claim, recover that one first, in a run without this claim. drctl then notes whose disk it is',
  ]);
}

function ofOtherCluster(of: string, source: CloudVolume | CloudSnapshot, { cluster }: Situation): Planned {
  const names = clustersOfData(source);
  const flags = [...(cluster?.lost ?? []), ...names].map((name) => `--lost-cluster ${name}`).join(' ');
  return asked(of, source.id, `its data was copied from cluster ${names.join(' and ')}`, [
    `only if your cluster had taken over the data of ${names.join(' and ')}, and that is gone too: ${flags}`,
  ]);
}

function asked(of: string, id: string, why: string, more: readonly string[]): Planned {
  return {
    effect: 'blocked',
    because: `${id} may not have the data of claim ${of}: ${why}`,
    next: [
      `if you know another disk or snapshot of this claim: --choose ${of}=ID`,
      `if ${id} is right: --choose ${of}=${id}`,
      ...more,
    ],
    lasting: true,
  };
}

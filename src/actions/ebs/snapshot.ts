import { z } from 'zod';
import { sourceTagOf } from '../../inventory/cluster-note.ts';
import { choicesIn } from '../../inventory/choices.ts';
import { DISK_MADE_TAG } from '../../inventory/copies.ts';
import { isThere, snapshotsOfNamespace, type Disk, type NamespaceDisks } from '../../inventory/disks.ts';
import { dumpedObjects, dumpedVolumesOf, volumesByClaim } from '../../inventory/dumped-claims.ts';
import { SECOND } from '../../inventory/lately.ts';
import { isRestored } from '../../inventory/new-volumes.ts';
import { isProvisioned } from '../../inventory/provisioned.ts';
import { notedClaimOf } from '../../inventory/noted-disks.ts';
import { claimIn } from '../../inventory/strays.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Change, Item } from '../../model/change.ts';
import { digestOf, shortDigest } from '../../model/digest.ts';
import { counted } from '../../model/counted.ts';
import { DURATION_PATTERN, formatDuration, parseDuration } from '../../model/duration.ts';
import {
  CLUSTER_TAG,
  LAST_CLAIM_TAG,
  MOVED_TAGS,
  OWNER_TAGS,
  RAW,
  CHANGE_TAG,
  STEP_TAG,
  BOUND_TAG,
  USED_AS_TAG,
} from '../../model/owner-tags.ts';
import type { Evidence } from '../../model/question.ts';
import type { CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import { type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { snapshotVolume } from '../../changes/index.ts';
import { unlessNoCloud } from '../../inventory/unless-no-cloud.ts';
import { snapshotSourcesIn, snapshotsOfContents } from '../../inventory/volume-snapshots.ts';
import {
  diskReads,
  disksToProtect,
  doubtsEvidence,
  doubtsOf,
  hasNoVolume,
  onlySnapshots,
  uncopiedText,
  withoutDisks,
} from './disks.ts';
import { snapshotsLine } from '../next.ts';

const input = z
  .strictObject({
    namespace: z
      .string()
      .min(1)
      .optional()
      .describe(
        'The volumes of all PVs whose claimRef is in this namespace, and those made for its claims whose PV is gone',
      ),
    volumes: z.array(z.string().regex(/^vol-/)).min(1).optional().describe('These EC2 volumes, by id'),
    manifests: z
      .string()
      .min(1)
      .optional()
      .describe(
        'With namespace: a file or directory whose PersistentVolumes name further volumes of it, which may have no tags',
      ),
    maxAge: z
      .string()
      .regex(DURATION_PATTERN)
      .default('24h')
      .describe('Without an incident start: how old a snapshot of this step may be to count'),
  })
  .refine(({ namespace, volumes }) => (namespace === undefined) !== (volumes === undefined), {
    message: 'give either namespace or volumes',
  });

type Input = z.infer<typeof input>;

interface Seen extends NamespaceDisks {
  /** Snapshots of these volumes that carry this step's address. */
  readonly snapshots: readonly CloudSnapshot[];
  /** Where the namespace has no volume any more: how many snapshots of its volumes are left. */
  readonly left: number;
  readonly now: number;
}

/** A snapshot contains what was on the disk at the moment of the call, also while it is still pending (fact 51). */
export const ebsSnapshot = defineAction<ReadWorld, Input, Seen>({
  name: 'ebs/snapshot',
  summary: 'Take a snapshot of each volume before anything else touches it',
  kind: 'converge',
  input,
  establishes: 'snapshot',
  touches: ({ namespace }) => [
    // a snapshot that is tagged as it is made needs the right to tag (EC2 API, CreateSnapshot)
    { endpoint: 'aws', verbs: ['CreateSnapshot', 'CreateTags'], kinds: ['Volume', 'Snapshot'], worst: 'safe' },
    ...(namespace === undefined ? [] : diskReads(namespace)),
  ],
  observe,
  plan,
});

async function observe(given: Input, world: ReadWorld, situation: Situation, only?: readonly string[]): Promise<Seen> {
  const named = await namedDisks(given, world, situation);
  const found = await (given.volumes
    ? disksById(given.volumes, world, only)
    : withNamed(given, named, world, situation, only));
  const ids = found.disks.flatMap(({ volume, owner }) => (owner.is === 'other' ? [] : volume.id));
  // in the address of a step anything may stand, and EC2 takes `*` and `?` in the value of a filter for wildcards
  const ours = ids.length === 0 ? [] : await world.cloud.snapshots({ from: ids, tagged: STEP_TAG });
  const snapshots = ours.filter(({ tags }) => tags[STEP_TAG] === stepOf(situation));
  const left = hasNoVolume(found) && !only ? await snapshotsLeft(given, named, world, situation) : 0;
  return { ...found, snapshots, left, now: targetTime(world) };
}

/** Ids of disks that may have no tags: a person has chosen them for a claim, or a PersistentVolume or a snapshot in the manifests names them. */
async function namedDisks({ namespace, manifests }: Input, world: ReadWorld, situation: Situation): Promise<string[]> {
  if (namespace === undefined) return [];
  const objects = await dumpedObjects(manifests, world, situation);
  const dumped = [
    ...dumpedVolumesOf(namespace, objects, situation, { unpaired: true }),
    ...snapshotSourcesIn(objects, namespace).filter((one) => one.namespace === namespace),
  ];
  const named = [...Object.values(choicesIn(namespace, situation.choices)), ...dumped.map(({ handle }) => handle)];
  return [...new Set(named.flatMap((one) => ec2VolumeIdOf(one) ?? []))];
}

async function snapshotsLeft(
  { namespace = '' }: Input,
  named: readonly string[],
  world: ReadWorld,
  situation: Situation,
): Promise<number> {
  const tagged = await snapshotsOfNamespace(namespace, [], world, situation);
  const others = named.length === 0 ? [] : await world.cloud.snapshots({ from: named });
  const ids = Object.values(choicesIn(namespace, situation.choices)).filter((one) => one.startsWith('snap-'));
  const chosen = ids.length === 0 ? [] : await world.cloud.snapshots({ ids });
  const byCsi = await snapshotsOfContents(namespace, world.kube(situation.endpoint), world.cloud);
  return new Set([...tagged.map(({ snapshot }) => snapshot), ...byCsi, ...others, ...chosen].map(({ id }) => id)).size;
}

async function withNamed(
  given: Input,
  named: readonly string[],
  world: ReadWorld,
  situation: Situation,
  only?: readonly string[],
): Promise<NamespaceDisks> {
  const found = await disksToProtect(given.namespace ?? '', world, situation, only);
  const known = new Set(found.disks.flatMap(({ volume, owner }) => (owner.is === 'other' ? [] : volume.id)));
  const byName = await madeAsDumped(given, found.disks, world, situation);
  const ids = [...new Set([...named, ...byName])].filter((id) => !known.has(id));
  if (!ids.some((id) => only?.includes(id) ?? true)) return found;
  const own = found.disks.flatMap(({ volume, owner }) => (owner.is === 'target' ? volume.clusters : []));
  const ours = new Set([...own, ...(situation.cluster?.lost ?? [])]);
  // manifests may be those of another cluster. A snapshot takes nothing from it, and the step says so
  const more = (await disksById(ids, world, only)).disks.map((disk): Disk => {
    const other = disk.volume.clusters.find((name) => !ours.has(name));
    const because = `the manifests or --choose name it, and its tags name cluster ${other ?? ''}`;
    return other === undefined ? disk : { ...disk, owner: { is: 'unclear', because } };
  });
  const added = new Set(more.map(({ volume }) => volume.id));
  return { ...found, disks: [...found.disks.filter(({ volume }) => !added.has(volume.id)), ...more] };
}

/** A driver may write on a disk only the name of its PersistentVolume. A dump of the claim still has that name. */
async function madeAsDumped(
  { namespace = '', manifests }: Input,
  known: readonly Disk[],
  world: ReadWorld,
  situation: Situation,
): Promise<string[]> {
  const pairs = [...volumesByClaim(await dumpedObjects(manifests, world, situation), namespace)];
  const names = new Set(
    pairs.flatMap(([claim, pv]) => (claim.startsWith(`${namespace}/`) && pv.startsWith('pvc-') ? pv : [])),
  );
  for (const { pv, volume } of known) names.delete(pv?.name ?? volume.madeFor.pv ?? '');
  const all = names.size === 0 ? [] : await unlessNoCloud(world.cloud.volumes({}), []);
  return all.flatMap((disk) => (isThere(disk) && names.has(disk.madeFor.pv ?? '') ? disk.id : []));
}

/** A person who names a volume knows whose it is. */
async function disksById(all: readonly string[], world: ReadWorld, only?: readonly string[]): Promise<NamespaceDisks> {
  const ids = only ? all.filter((id) => only.includes(id)) : all;
  const volumes = (await world.cloud.volumes({ ids })).filter(isThere);
  const there = new Set(volumes.map(({ id }) => id));
  return {
    disks: volumes.map((volume) => ({ volume, owner: { is: 'target' } })),
    gone: ids.filter((id) => !there.has(id)),
    drivers: [],
  };
}

function plan(given: Input, seen: Seen, situation: Situation): Planned {
  const { disks, gone, drivers, snapshots } = seen;
  // what a restore made meanwhile came out of a snapshot
  const isWanted = ({ volume }: Disk): boolean => given.volumes !== undefined || !isRestored(volume, situation);
  const doubts = doubtsOf(
    disks.filter((one) => one.owner.is === 'other' || isWanted(one)),
    'cluster unknown, snapshotted all the same',
  );
  const near = disks.filter(({ owner }) => owner.is !== 'other');
  if (seen.left > 0) return onlySnapshots(given.namespace ?? '', seen.left);
  if (near.length + gone.length === 0) return withoutDisks(given.namespace ?? '', drivers, doubts, disks);
  const evidence = [evidenceOf({ ...seen, disks: near }), ...doubtsEvidence(disks)];
  const wanted = near.filter(isWanted);
  const taken = new Set(snapshots.flatMap((one) => (counts(one, given, seen, situation) ? one.volumeId : [])));
  const missing = wanted.filter(({ volume }) => !taken.has(volume.id));
  const lost = gone.length === 0 ? '' : `EC2 volume ${gone.join(', ')} does not exist`;
  // first the others are safe
  if (missing.length > 0)
    return {
      effect: 'changes',
      items: missing.map((one) => itemOf(one, seen, situation)),
      ...(lost + doubts !== '' && {
        because: `this step has no snapshot of ${counted(missing.length, 'volume')}${lost && `; ${lost}`}${doubts}`,
      }),
      evidence,
    };
  if (gone.length > 0 && given.volumes !== undefined)
    return { effect: 'blocked', because: `${lost}${doubts}`, next: [snapshotsLine(gone)], evidence };
  const because = `${takenText(wanted.length, near.length - wanted.length)}${doubts}`;
  // a step that would use the missing one is stopped by it
  const minds = [...(drivers.length > 0 ? [uncopiedText(drivers)] : []), ...(lost === '' ? [] : [lost])];
  return { effect: 'satisfied', because, ...(minds.length > 0 && { mind: minds.join('. ') }) };
}

function takenText(taken: number, restored: number): string {
  const parts = [
    ...(taken > 0 ? [`this step has a snapshot of ${counted(taken, 'volume')} on EC2`] : []),
    ...(restored > 0
      ? [`no snapshot is taken of ${counted(restored, 'volume')} that a restore has made since the incident start`]
      : []),
  ];
  return parts.join('; ') || 'no volume is left on EC2';
}

/** Another runbook may have a step of the same name, for another purpose and at another time. */
function stepOf({ address, runbook }: Situation): string {
  return runbook === undefined ? address : `${address} of ${runbook}`;
}

/**
 * Pending counts: what it will hold was fixed when it began. Without a time of the disaster, one of before its volume was released is
 * too old: until then something may have written to it.
 */
function counts(one: CloudSnapshot, { maxAge }: Input, { now, disks }: Seen, { impactAt }: Situation): boolean {
  if (one.state !== 'pending' && one.state !== 'completed') return false;
  const begun = Date.parse(one.startTime);
  if (impactAt !== undefined) return begun >= Date.parse(impactAt);
  const pv = disks.find(({ volume }) => volume.id === one.volumeId)?.pv;
  const released = pv?.phase === 'Bound' ? undefined : pv?.phaseSince;
  const isOfNow = released === undefined || begun + SECOND >= Date.parse(released);
  return isOfNow && now - begun <= (parseDuration(maxAge) ?? 0);
}

function itemOf(disk: Disk, seen: Seen, situation: Situation): Item {
  const { volume, pv, owner } = disk;
  const of = pv === undefined ? `snapshot of ${volume.id}` : `snapshot of ${volume.id} (${pv.name})`;
  const because = owner.is === 'target' ? of : `${of}; cluster unknown: ${owner.because}`;
  return { key: volume.id, changes: [changeOf(disk, seen, situation)], ready: 1, because };
}

/** Snapshots of this step that count no more make the next one another Change: its id is never used twice. */
function changeOf(disk: Disk, { snapshots }: Seen, situation: Situation): Change {
  const { id } = disk.volume;
  const address = stepOf(situation);
  const earlier = snapshots.filter(({ volumeId }) => volumeId === id).length;
  const changeId = shortDigest(digestOf([address, id, earlier]));
  return snapshotVolume({
    volumeId: id,
    description: `drctl ${address}`,
    tags: { ...originOf(disk, situation), [STEP_TAG]: address, [CHANGE_TAG]: changeId },
  });
}

/** Once the volume is gone, nothing else says whose data it was. */
function originOf({ volume, pv, isRaw }: Disk, { impactAt }: Situation): Record<string, string> {
  const claim = claimIn(volume) ?? pv?.claim;
  const noted = pv ? undefined : notedClaimOf(volume);
  const [tagged, bound] = [claim, pv?.claim].map((one) => one && `${one.namespace}/${one.name}`);
  const [cluster, ...others] = volume.clusters;
  // the disk was moved by hand, or its claim is on a wrong disk: only a person can tell
  const isDoubted = bound !== undefined && bound !== tagged;
  // a PersistentVolume that somebody has made again since the incident start may name a wrong filesystem
  const isOriginal = pv && (isProvisioned(pv) || Date.parse(pv.createdAt ?? '') < Date.parse(impactAt ?? ''));
  const known = isRaw ? RAW : isOriginal ? pv.fsType : undefined;
  const usedAs = known ?? volume.tags[USED_AS_TAG];
  return {
    ...(isDoubted && { [BOUND_TAG]: bound }),
    // the note may be out of date, so it stays a note: a snapshot with the tags of a claim is restored for it
    ...(noted && { [LAST_CLAIM_TAG]: `${noted.namespace}/${noted.name}` }),
    ...(claim && claimTags(volume, claim, isDoubted)),
    ...(cluster !== undefined && others.length === 0 && { [CLUSTER_TAG]: cluster }),
    ...(cluster === undefined && sourceTagOf(volume)),
    ...(usedAs !== undefined && { [USED_AS_TAG]: usedAs }),
    [DISK_MADE_TAG]: volume.createTime,
  };
}

/**
 * The note of `ebs/note-claim` is copied as a note, so that a later choice can take it off.
 * A snapshot with `BOUND_TAG` gets no note: `ebs/restore` would take that for a person's answer to the doubt.
 */
function claimTags(
  { tags }: CloudVolume,
  claim: { readonly namespace: string; readonly name: string },
  isDoubted: boolean,
): Record<string, string> {
  if (isDoubted || tags[MOVED_TAGS.name] !== claim.name || tags[MOVED_TAGS.namespace] !== claim.namespace)
    return { [OWNER_TAGS.namespace]: claim.namespace, [OWNER_TAGS.name]: claim.name };
  const keys = [OWNER_TAGS, MOVED_TAGS].flatMap(({ namespace, name }): string[] => [namespace, name]);
  return Object.fromEntries(Object.entries(tags).filter(([key]) => keys.includes(key)));
}

function evidenceOf({ disks, gone, snapshots, now }: Seen): Evidence {
  const rows = disks.map(({ volume: { id, sizeGiB, zone, state }, pv }) => {
    const latest = snapshots
      .filter((one) => one.volumeId === id)
      .toSorted((a, b) => b.startTime.localeCompare(a.startTime))[0];
    const last = latest
      ? `${latest.id}, ${latest.state}, ${formatDuration(now - Date.parse(latest.startTime))} old`
      : 'none';
    return [id, pv?.name ?? '-', `${sizeGiB}Gi`, zone, state, last];
  });
  return {
    title: 'Volumes and their snapshots',
    columns: ['volume', 'PV', 'size', 'zone', 'state', 'last of this step'],
    rows: [...rows, ...gone.map((id) => [id, '-', '?', '?', 'gone', 'none'])],
  };
}

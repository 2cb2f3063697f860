import { claimFactsOf } from '../inventory/claim.ts';
import { isThere, snapshotsOfNamespace } from '../inventory/disks.ts';
import { textAt } from '../inventory/fields.ts';
import { lastFileBackups } from '../inventory/file-backups.ts';
import { isReleasedSince, recentSnapshots } from '../inventory/lately.ts';
import { isNewer } from '../inventory/new-volumes.ts';
import { notedClaimOf, protectorNote } from '../inventory/noted-disks.ts';
import { pvFactsOf, type PvFacts } from '../inventory/persistent-volume.ts';
import { claimIn, lentAmong, straysIn, taggedDisks, withOwners } from '../inventory/strays.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import { csiObjects } from '../inventory/volume-snapshots.ts';
import { setFactsOf, type SetFacts } from '../inventory/workloads.ts';
import type { Guard, Situation } from '../model/action.ts';
import { counted } from '../model/counted.ts';
import { digestOf } from '../model/digest.ts';
import { isDrctlError } from '../model/errors.ts';
import { HOLD_TAG, isHeldBy } from '../model/owner-tags.ts';
import type { CloudFilter, CloudVolume } from '../ports/disks.ts';
import { type ReadWorld, targetTime } from '../ports/read-world.ts';
import type { Stake } from './holding.ts';
import { notedReplicas } from './members.ts';

/** What is not ready for an Argo CD that acts by itself, in words, by namespace. */
export type Unfinished = Readonly<Record<string, readonly string[]>>;

type Asking = Pick<Situation, 'cluster' | 'target'> & Stake;

/** So many reasons stand in a sentence. */
const NAMED = 3;

const STOPPED = 'is stopped until its turn';

interface TooEarly {
  readonly guard: Guard;
  readonly because: string;
  readonly next: readonly string[];
  readonly waiting: readonly string[];
}

/** Why something that deploys to these namespaces may not go on yet; undefined where it may. */
export function tooEarlyFor(name: string, waiting: readonly string[]): TooEarly | undefined {
  if (waiting.length === 0) return undefined;
  // one override passes them all
  const more = waiting.length > NAMED ? ` (and ${counted(waiting.length - NAMED, 'more reason')})` : '';
  const evidence = digestOf({ name: 'unfinished', found: [...waiting] });
  // as it can be typed
  const guard: Guard = { name: 'unfinished', object: name.replace(' ', '/'), evidence, overridable: true };
  // to start a workload is right only once no claim waits
  const next = waiting.every((one) => one.endsWith(STOPPED))
    ? ['finish the recovery first. If it was aborted, start these workloads by the commands of: drctl status']
    : [
        'finish the recovery first, and start nothing by hand. Only one run works at a time. So if the recovery is another run, pause this one and end it with drctl abort. See what is not on its volume: drctl volumes',
      ];
  return { guard, because: `too early for ${name}: ${waiting.slice(0, NAMED).join('; ')}${more}`, next, waiting };
}

/** What waits in the namespaces for which a deployer was stopped. It counts whatever the deployer lists now: the next commit can bring a namespace back. */
export async function waitingAtStake(world: ReadWorld, asking: Asking): Promise<string[]> {
  return Object.values(await unfinishedIn(world, asking.atStake, asking)).flat();
}

/**
 * For what deploys nobody knows where, or makes another deployer again. First all that waits in the namespaces at stake. Then the claims of any
 * namespace that have lost their volumes lately, and those of disks that this target has protected.
 */
export async function waitingAnywhere(world: ReadWorld, asking: Asking): Promise<string[]> {
  const { impactAt, target } = asking;
  const kube = world.kube('cluster');
  const [volumes, claims, own] = await Promise.all([
    kube.facts('v1', 'PersistentVolume', {}, pvFactsOf),
    kube.facts('v1', 'PersistentVolumeClaim', {}, claimFactsOf),
    waitingAtStake(world, asking),
  ]);
  const when = { now: latestStart(world, asking), ...(impactAt !== undefined && { since: impactAt }) };
  const loose = volumes.filter((pv) => pv.phase !== 'Bound' && isReleasedSince(pv, when));
  // where somebody has taken the claimRef off, the tags of the disk still name the claim
  const freed = loose.flatMap(({ claim, handle }) => (claim ? [] : (ec2VolumeIdOf(handle) ?? [])));
  const used = new Set(volumes.flatMap(({ phase, handle }) => (phase === 'Bound' ? ec2VolumeIdOf(handle) : [])));
  const [free, marked] = await Promise.all([
    freed.length === 0 ? [] : cloudOf(world, { ids: freed }),
    cloudOf(world, { tagged: HOLD_TAG }),
  ]);
  const disks = [...free, ...marked.filter(({ tags }) => isHeldBy(target, tags))];
  const claimOn = new Map(volumes.map(({ handle, claim }) => [ec2VolumeIdOf(handle), claim]));
  const owners = [
    ...loose.map(({ claim }) => claim),
    ...disks
      .filter((disk) => isThere(disk) && !used.has(disk.id))
      .flatMap((disk) => [claimOn.get(disk.id) ?? claimIn(disk), notedClaimOf(disk)]),
  ];
  const standing = new Set(claims.flatMap((one) => (one.phase === 'Bound' ? `${one.namespace}/${one.name}` : [])));
  const labels = owners.flatMap((one) => (one ? `${one.namespace}/${one.name}` : []));
  return [...new Set([...own, ...labels.filter((label) => !standing.has(label)).map(notBack)])];
}

/** Where nobody has said the incident start, it was before the deployer was stopped. In ms since 1970. */
function latestStart(world: ReadWorld, { stoppedAt = Infinity }: Asking): number {
  return Math.min(stoppedAt, targetTime(world));
}

/** The volume is not named: it may be a new one, and a person could take it for the right one. */
function notBack(claim: string): string {
  return `claim ${claim} is not recovered yet`;
}

/**
 * Volumes and disks that wait for their claim, and sets that are stopped until later steps. If Argo CD or Flux synced now, it would create
 * or start the sets with new, empty volumes (fact 21). All this is on the cluster that is recovered, even if Argo CD runs
 * on another.
 */
export async function unfinishedIn(
  world: ReadWorld,
  namespaces: readonly string[],
  situation: Asking,
): Promise<Unfinished> {
  if (namespaces.length === 0) return {};
  const kube = world.kube('cluster');
  const volumes = await kube.facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const strays = await straysIn(namespaces, volumes, world, { ...situation, endpoint: 'cluster' });
  const loose = withOwners(volumes, strays).filter(
    ({ claim, phase }) => phase !== 'Bound' && claim !== undefined && namespaces.includes(claim.namespace),
  );
  const old = await inUseBefore(loose, world, situation);
  const found = namespaces.map(async (namespace): Promise<[string, string[]]> => {
    const [claims, sets, deployments] = await Promise.all([
      kube.facts('v1', 'PersistentVolumeClaim', { namespace }, claimFactsOf),
      kube.facts('apps/v1', 'StatefulSet', { namespace }, setFactsOf),
      kube.facts('apps/v1', 'Deployment', { namespace }, setFactsOf),
    ]);
    const bound = new Set(claims.filter((one) => one.phase === 'Bound' && !one.terminating).map(({ name }) => name));
    const waiting = loose.flatMap((pv) => {
      if (pv.claim?.namespace !== namespace) return [];
      const claim = `${namespace}/${pv.claim.name}`;
      if (!bound.has(pv.claim.name)) return [notBack(claim)];
      return old.has(pv.name) ? [`claim ${claim} is on another volume, and its own ${pv.name} waits for it`] : [];
    });
    // in a neighbour that still has claims, one that is gone was most likely deleted on purpose
    const isAtStake = situation.atStake.includes(namespace);
    const place = { namespace, bound, isBare: isAtStake && bound.size === 0 };
    const away = isAtStake || bound.size === 0 ? await dataAway(place, volumes, world, situation) : [];
    const bare = strays.filter(({ pv, claim }) => !pv && claim.namespace === namespace && !bound.has(claim.name));
    waiting.push(...bare.map(({ claim, disk }) => notBack(`${namespace}/${claim.name}`) + othersNote(disk, situation)));
    waiting.push(...away.flatMap((name) => (bound.has(name) ? [] : notBack(`${namespace}/${name}`))));
    if (place.isBare && waiting.length === 0) waiting.push(...(await namelessCopies(namespace, world)));
    const stopped = (kind: string, found: readonly SetFacts[]): string[] =>
      found.flatMap((set) =>
        notedReplicas(set) === undefined || set.replicas > 0 ? [] : [`${kind} ${namespace}/${set.name} ${STOPPED}`],
      );
    return [namespace, [...new Set(waiting), ...stopped('StatefulSet', sets), ...stopped('Deployment', deployments)]];
  });
  return Object.fromEntries(await Promise.all(found));
}

/** A disk that only the note of another target ties to the claim may be of another cluster. */
function othersNote(disk: CloudVolume, { target }: Asking): string {
  return notedClaimOf(disk) && !isHeldBy(target, disk.tags) ? `, if ${disk.id}${protectorNote(disk)} is its disk` : '';
}

/** Claims whose data no volume of theirs leads to: another claim has the disk, or only a snapshot or a backup of its files is left. An old snapshot counts only with `isBare`: the namespace is at stake, and has no claim. */
async function dataAway(
  {
    namespace,
    bound,
    isBare,
  }: { readonly namespace: string; readonly bound: ReadonlySet<string>; readonly isBare: boolean },
  volumes: readonly PvFacts[],
  world: ReadWorld,
  asking: Asking,
): Promise<string[]> {
  const { impactAt, cluster } = asking;
  const where = { endpoint: 'cluster', cluster } as const;
  const now = targetTime(world);
  const began = impactAt === undefined ? latestStart(world, asking) : Date.parse(impactAt);
  const [disks, snapshots, files] = await Promise.all([
    taggedDisks([namespace], volumes, world, where),
    snapshotsOfNamespace(namespace, volumes, world, where),
    unlessForbidden(lastFileBackups(namespace, began, world.kube('cluster')), new Map<string, string>()),
  ]);
  const there = new Set([
    ...disks.map(({ volume }) => volume.id),
    ...volumes.map(({ handle }) => ec2VolumeIdOf(handle)),
  ]);
  const all = snapshots.map(({ snapshot }) => snapshot);
  const left = (isBare ? all : recentSnapshots(all, began, bound)).filter(({ volumeId }) => !there.has(volumeId));
  return [
    ...lentAmong(disks, { impactAt, now }).map(({ claim }) => claim.name),
    ...left.flatMap((snapshot) => claimIn(snapshot)?.name ?? []),
    ...[...files.keys()].filter((name) => !volumes.some(({ movedFrom }) => movedFrom === `${namespace}/${name}`)),
  ];
}

/** A VolumeSnapshot goes with its namespace, and was all that named the claim. Its content still names the namespace. */
async function namelessCopies(namespace: string, world: ReadWorld): Promise<string[]> {
  const objects = (await csiObjects(namespace, world.kube('cluster'))) ?? [];
  const content = objects.find((one) => textAt(one, 'spec', 'volumeSnapshotRef', 'namespace') === namespace);
  return content
    ? [`namespace ${namespace} has no claim, and VolumeSnapshotContent ${content.metadata.name} is left of one`]
    : [];
}

/** Released by the disaster, and made before it: not what was made too early and set aside since, nor what an earlier deletion left. */
async function inUseBefore(
  loose: readonly PvFacts[],
  world: ReadWorld,
  { impactAt }: Pick<Situation, 'impactAt'>,
): Promise<ReadonlySet<string>> {
  const since = impactAt === undefined ? undefined : Date.parse(impactAt);
  const ids = [...new Set(loose.flatMap(({ handle }) => ec2VolumeIdOf(handle) ?? []))];
  if (since === undefined || ids.length === 0) return new Set();
  const clouds = await cloudOf(world, { ids });
  const own = loose.filter((pv) => {
    const cloud = clouds.find(({ id }) => id === ec2VolumeIdOf(pv.handle));
    const released = pv.phaseSince === undefined ? since : Date.parse(pv.phaseSince);
    return cloud && !isNewer({ pv, cloud, attachments: [] }, { impactAt: impactAt ?? '' }) && released + 1_000 >= since;
  });
  return new Set(own.map(({ name }) => name));
}

async function cloudOf({ cloud }: ReadWorld, filter: CloudFilter) {
  try {
    return await cloud.volumes(filter);
  } catch (error) {
    if (isDrctlError(error, 'NotConfigured')) return [];
    throw error;
  }
}

import { type ClaimFacts, claimFactsOf } from '../inventory/claim.ts';
import { isThere } from '../inventory/disks.ts';
import { isMadeAfter, isReleasedSince } from '../inventory/lately.ts';
import { isNewer } from '../inventory/new-volumes.ts';
import { notedClaimOf, protectorNote } from '../inventory/noted-disks.ts';
import { pvFactsOf, type PvFacts } from '../inventory/persistent-volume.ts';
import { claimIn, type Stray, straysIn, withOwners } from '../inventory/strays.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import { isOfOnePod } from '../inventory/work-claims.ts';
import { setFactsOf, type SetFacts } from '../inventory/workloads.ts';
import type { Guard, Situation } from '../model/action.ts';
import { RIGHTS_COMMAND } from '../model/errors.ts';
import { counted } from '../model/counted.ts';
import { digestOf } from '../model/digest.ts';
import { HOLD_TAG, isHeldBy } from '../model/owner-tags.ts';
import type { CloudVolume } from '../ports/disks.ts';
import { type ReadWorld, targetTime } from '../ports/read-world.ts';
import { cloudOf, goneDisks } from './cloud-disks.ts';
import type { Stake } from './holding.ts';
import { diskLeft, type Left, leftData, namelessCopies, type Place, UNREAD } from './left-data.ts';
import { lostClusterDisks } from './lost-cluster-disks.ts';
import { notedReplicas } from './members.ts';
import { leaving, notBack, wouldBeginEmpty } from './not-back.ts';
import { onOtherData } from './other-data.ts';

/** What is not ready for an Argo CD that acts by itself, in words, by namespace. */
export type Unfinished = Readonly<Record<string, readonly string[]>>;

interface Asking extends Pick<Situation, 'cluster' | 'target'>, Stake {
  /** What the deployers would make or change, as `StatefulSet shop/db`. */
  readonly deployed?: readonly string[];
}

/** So many reasons stand in a sentence. */
const NAMED = 3;

/** So many more stand in a line of their own. */
const LISTED = 50;

const STOPPED = 'is stopped until its turn';

/** Whether a reason is about a claim, and not about a workload that waits for a later step. */
export function isOfData(reason: string): boolean {
  return !reason.endsWith(STOPPED);
}

interface TooEarly {
  readonly guard: Guard;
  readonly because: string;
  readonly next: readonly string[];
  readonly waiting: readonly string[];
}

/** Why something that deploys to these namespaces may not go on yet; undefined where it may. */
export function tooEarlyFor(name: string, waiting: readonly string[]): TooEarly | undefined {
  if (waiting.length === 0) return undefined;
  const rest = waiting.slice(NAMED);
  const more = rest.length > 0 ? ` (and ${counted(rest.length, 'more reason')})` : '';
  const unlisted = rest.length > LISTED ? `; and ${rest.length - LISTED} more` : '';
  const others =
    rest.length > 0 ? [`one override passes these too: ${rest.slice(0, LISTED).join('; ')}${unlisted}`] : [];
  const evidence = digestOf({ name: 'unfinished', found: [...waiting] });
  // as it can be typed
  const guard: Guard = { name: 'unfinished', object: name.replace(' ', '/'), evidence, overridable: true };
  const because = `too early for ${name}: ${waiting.slice(0, NAMED).join('; ')}${more}`;
  return { guard, because, next: [...adviceFor(waiting), ...others], waiting };
}

function adviceFor(waiting: readonly string[]): string[] {
  const seen = waiting.filter((one) => !one.startsWith(UNREAD));
  const toRead = `renew your credentials, give the target a region if it lacks one, or get the missing rights. Then resume. This prints the rights: ${RIGHTS_COMMAND}`;
  // to start a workload is right only once no claim waits
  const toFinish = seen.some(isOfData)
    ? 'finish the recovery first, and start nothing by hand. Override only if nobody needs the old data. Only one run works at a time. So if the recovery is another run, end this one first (drctl abort RUN --because REASON). See what is not on its volume: drctl volumes'
    : 'finish the recovery first. If it was aborted, start these workloads by the commands of: drctl status';
  return [...(seen.length > 0 ? [toFinish] : []), ...(seen.length < waiting.length ? [toRead] : [])];
}

/** What waits in the namespaces for which a deployer was stopped. It counts whatever the deployer lists now: the next commit can bring a namespace back. */
export async function waitingAtStake(world: ReadWorld, asking: Asking): Promise<string[]> {
  return Object.values(await unfinishedIn(world, asking.atStake, asking)).flat();
}

/**
 * For what deploys nobody knows where, or makes another deployer again. First all that waits in the namespaces at stake. Then the claims of any
 * namespace that have lost their volumes lately, and those of disks that this target has protected, or that a lost cluster has left.
 */
export async function waitingAnywhere(world: ReadWorld, asking: Asking): Promise<string[]> {
  const { target } = asking;
  const kube = world.kube('cluster');
  const [volumes, claims, own] = await Promise.all([
    kube.facts('v1', 'PersistentVolume', {}, pvFactsOf),
    kube.facts('v1', 'PersistentVolumeClaim', {}, claimFactsOf),
    waitingAtStake(world, asking),
  ]);
  const times = forEachIncident(asking).map(({ impactAt, ...one }) => ({
    now: latestStart(world, one),
    ...(impactAt !== undefined && { since: impactAt }),
  }));
  const loose = volumes.filter((pv) => pv.phase !== 'Bound' && times.some((when) => isReleasedSince(pv, when)));
  // where somebody has taken the claimRef off, the tags of the disk still name the claim
  const freed = loose.flatMap(({ claim, handle }) => (claim ? [] : (ec2VolumeIdOf(handle) ?? [])));
  const used = new Set(volumes.flatMap(({ phase, handle }) => (phase === 'Bound' ? ec2VolumeIdOf(handle) : [])));
  const [free, marked] = await Promise.all([cloudOf(world, { ids: freed }), cloudOf(world, { tagged: HOLD_TAG })]);
  const ofLost = await lostClusterDisks(volumes, new Date(beganOf(world, asking)).toISOString(), world);
  const disks = [...free, ...ofLost, ...marked.filter(({ tags }) => isHeldBy(target, tags))];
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

/** One copy of `asking` for each incident in the marks. A wrong incident start can hide a loss, so each one is checked. */
export function forEachIncident({ otherIncidents = [], ...first }: Asking): Asking[] {
  const { stoppedAt: _stopped, impactAt: _start, ...timeless } = first;
  return [first, ...otherIncidents.map((one) => ({ ...timeless, ...one }))];
}

/** The incident start, or the latest time at which it can have been. In ms since 1970. */
export function beganOf(world: ReadWorld, asking: Asking): number {
  return asking.impactAt === undefined ? latestStart(world, asking) : Date.parse(asking.impactAt);
}

/**
 * Volumes and disks that wait for their claim, and sets that are stopped until later steps. If Argo CD or Flux synced now, it would create
 * or start the sets with new, empty volumes (fact 21). All this is on the cluster that is recovered, even if Argo CD runs
 * on another.
 */
export async function unfinishedIn(
  world: ReadWorld,
  namespaces: readonly string[],
  asking: Asking,
): Promise<Unfinished> {
  const found = (await lookAt(namespaces, world, asking)).map(async (seen) => ({
    namespace: seen.namespace,
    waiting: await waitingIn(seen, world),
  }));
  const groups = Map.groupBy(await Promise.all(found), ({ namespace }) => namespace);
  return Object.fromEntries(
    [...groups].map(([name, all]) => [name, [...new Set(all.flatMap(({ waiting }) => waiting))]]),
  );
}

/** The claims of the namespaces at stake whose last data is only in a snapshot or a backup. */
export async function waitingForCopies(world: ReadWorld, asking: Asking): Promise<string[]> {
  const found = (await lookAt(asking.atStake, world, asking)).map(async (seen) => {
    const { left, unread } = await leftData(seen, world);
    const volumes = Map.groupBy(await keptVolumes(seen, world), ({ claim }) => claim);
    // a volume that was made after a copy does not have the data of that copy
    const isKept = ({ claim, time }: Left) => volumes.get(claim)?.some((one) => one.time <= time) === true;
    const needed = left.filter((one) => one.is === 'snapshot of a lost disk' || !isKept(one));
    const names = new Set(needed.map(({ claim }) => claim));
    // a claim may be on a clone of one of these
    const disks = unusedDisks(seen, new Set()).filter(({ claim }) => names.has(claim));
    return [
      ...(await onOtherData(seen.claims, [...needed, ...disks], seen, world)),
      ...goneAmong(needed, seen),
      ...unread,
    ];
  });
  return [...new Set((await Promise.all(found)).flat())];
}

/** Volumes that the disaster has released, and whose disks are there. An earlier volume, or a disk with the claim's tags, may be of an earlier life. */
async function keptVolumes(seen: Seen, world: ReadWorld): Promise<Left[]> {
  const gone = await goneDisks(seen.loose, world);
  const when = { now: seen.began, ...(seen.impactAt !== undefined && { since: seen.impactAt }) };
  const loose = seen.loose.filter((pv) => !gone.has(pv.name) && isReleasedSince(pv, when));
  return unusedDisks({ ...seen, loose, bare: [] }, new Set());
}

/** What is in one namespace, or is left of it. */
interface Seen extends Place {
  readonly asking: Asking;
  /** Without those of ephemeral volumes, which come and go with their pods. */
  readonly claims: readonly ClaimFacts[];
  /** Volumes that have lost their claims. */
  readonly loose: readonly PvFacts[];
  /** Disks that have lost their volumes too. */
  readonly bare: readonly Stray[];
}

async function lookAt(namespaces: readonly string[], world: ReadWorld, asking: Asking): Promise<Seen[]> {
  return (await Promise.all(forEachIncident(asking).map((one) => lookOnce(namespaces, world, one)))).flat();
}

async function lookOnce(namespaces: readonly string[], world: ReadWorld, asking: Asking): Promise<Seen[]> {
  if (namespaces.length === 0) return [];
  const kube = world.kube('cluster');
  const volumes = await kube.facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const strays = await straysIn(namespaces, volumes, world, { ...asking, endpoint: 'cluster' });
  const loose = withOwners(volumes, strays).filter(({ phase }) => phase !== 'Bound');
  const began = beganOf(world, asking);
  const found = namespaces.map(async (namespace): Promise<Seen> => {
    const listed = await kube.facts('v1', 'PersistentVolumeClaim', { namespace }, (one) => ({
      ...claimFactsOf(one),
      isScratch: isOfOnePod(one),
    }));
    const bound = new Set(listed.filter((one) => one.phase === 'Bound' && !one.terminating).map(({ name }) => name));
    return {
      ...asking,
      asking,
      namespace,
      began,
      volumes,
      bound,
      isBare: asking.atStake.includes(namespace) && bound.size === 0,
      claims: listed.filter(({ isScratch }) => !isScratch),
      loose: loose.filter(({ claim }) => claim?.namespace === namespace),
      bare: strays.filter(({ pv, claim }) => !pv && claim.namespace === namespace),
    };
  });
  return Promise.all(found);
}

/** Each claim of which anything tells must be back: Bound, not being deleted, and not begun anew. */
async function waitingIn(seen: Seen, world: ReadWorld): Promise<string[]> {
  const { namespace, claims, bound, loose, bare, asking } = seen;
  const kube = world.kube('cluster');
  const isAtStake = asking.atStake.includes(namespace);
  const [sets, deployments, old, { left, unread }] = await Promise.all([
    kube.facts('apps/v1', 'StatefulSet', { namespace }, setFactsOf),
    kube.facts('apps/v1', 'Deployment', { namespace }, setFactsOf),
    inUseBefore(loose, world, asking),
    // in a neighbour that still has claims, one that is gone was most likely deleted on purpose
    isAtStake || bound.size === 0 ? leftData(seen, world) : { left: [], unread: [] },
  ]);
  const waiting = [
    ...(isAtStake ? await leaving(namespace, claims, world) : []),
    ...(isAtStake ? await onOtherData(claims, [...unusedDisks(seen, old), ...left], seen, world) : []),
    ...goneAmong(left, seen),
    ...loose.flatMap(({ name: pv, claim: { name = '' } = {} }) => {
      if (!bound.has(name)) return notBack(`${namespace}/${name}`);
      return old.has(pv) ? `claim ${namespace}/${name} is on another volume, and its own ${pv} waits for it` : [];
    }),
    ...bare.flatMap(({ claim: { name }, disk }) =>
      bound.has(name) ? [] : notBack(`${namespace}/${name}`) + othersNote(disk, asking),
    ),
  ];
  if (seen.isBare && waiting.length === 0) waiting.push(...(await namelessCopies(namespace, world)));
  if (isAtStake) waiting.push(...(await wouldBeginEmpty(asking.deployed ?? [], seen, sets, kube)), ...unread);
  const stopped = (kind: string, found: readonly SetFacts[]): string[] =>
    found.flatMap((set) =>
      notedReplicas(set) === undefined || set.replicas > 0 ? [] : [`${kind} ${namespace}/${set.name} ${STOPPED}`],
    );
  return [...new Set(waiting), ...stopped('StatefulSet', sets), ...stopped('Deployment', deployments)];
}

function goneAmong(left: readonly Left[], { namespace, bound }: Seen): string[] {
  return left.flatMap(({ claim }) => (bound.has(claim) ? [] : notBack(`${namespace}/${claim}`)));
}

/** Disks without a volume, and volumes from before the incident start. `except` are names of PersistentVolumes. */
function unusedDisks({ loose, bare, impactAt }: Seen, except: ReadonlySet<string>): Left[] {
  return [
    ...bare.map(diskLeft),
    ...loose.flatMap(({ name, claim, handle, createdAt = '' }) =>
      claim && !except.has(name) && !isMadeAfter(createdAt, impactAt)
        ? { claim: claim.name, what: name, time: Date.parse(createdAt), ids: [ec2VolumeIdOf(handle) ?? []].flat() }
        : [],
    ),
  ];
}

/** A disk that only the note of another target ties to the claim may be of another cluster. */
function othersNote(disk: CloudVolume, { target }: Asking): string {
  return notedClaimOf(disk) && !isHeldBy(target, disk.tags) ? `, if ${disk.id}${protectorNote(disk)} is its disk` : '';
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

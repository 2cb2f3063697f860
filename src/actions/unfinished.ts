import { claimFactsOf } from '../inventory/claim.ts';
import { isThere, snapshotsOfNamespace } from '../inventory/disks.ts';
import { LATELY, recentFrom } from '../inventory/lately.ts';
import { isNewer } from '../inventory/new-volumes.ts';
import { notedClaimOf, protectorNote } from '../inventory/noted-disks.ts';
import { pvFactsOf, type PvFacts } from '../inventory/persistent-volume.ts';
import { claimIn, lentAmong, straysIn, taggedDisks, withOwners } from '../inventory/strays.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import { setFactsOf, type SetFacts } from '../inventory/workloads.ts';
import type { Guard, Situation } from '../model/action.ts';
import { counted } from '../model/counted.ts';
import { digestOf } from '../model/digest.ts';
import { isDrctlError } from '../model/errors.ts';
import { HOLD_TAG, isHeldBy, STEP_TAG } from '../model/owner-tags.ts';
import type { CloudFilter, CloudVolume } from '../ports/disks.ts';
import { type ReadWorld, targetTime } from '../ports/read-world.ts';
import { notedReplicas } from './members.ts';

/** What is not ready for an Argo CD that acts by itself, in words, by namespace. */
export type Unfinished = Readonly<Record<string, readonly string[]>>;

interface Asking extends Pick<Situation, 'impactAt' | 'cluster' | 'target'> {
  /** The namespaces for which the deployers were stopped, as `namespacesAtStake` gives them. They are looked at more closely. */
  readonly atStake: readonly string[];
}

const STOPPED = 'is stopped until its turn';

/** Why something that deploys to these namespaces may not go on yet; undefined where it may. */
export function tooEarlyFor(
  name: string,
  waiting: readonly string[],
): { readonly guard: Guard; readonly because: string; readonly next: readonly string[] } | undefined {
  if (waiting.length === 0) return undefined;
  const more = waiting.length > 1 ? ` (and ${counted(waiting.length - 1, 'more reason')})` : '';
  const evidence = digestOf({ name: 'unfinished', found: [...waiting] });
  // as it can be typed
  const guard: Guard = { name: 'unfinished', object: name.replace(' ', '/'), evidence, overridable: true };
  // to start a workload is right only once no claim waits
  const next = waiting.every((one) => one.endsWith(STOPPED))
    ? ['finish the recovery first. If it was aborted, start these workloads by the commands of: drctl status']
    : [
        'finish the recovery first, and start nothing by hand. Only one run works at a time. So if the recovery is another run, pause this one and end it with drctl abort. See what is not on its volume: drctl volumes',
      ];
  return { guard, because: `too early for ${name}: ${waiting[0] ?? ''}${more}`, next };
}

/**
 * Claims of any namespace whose volumes were released lately and wait for them: for what deploys nobody knows where, or makes
 * another deployer again. Claims of disks that this target has protected count too, and all that waits in the namespaces at stake.
 */
export async function waitingAnywhere(world: ReadWorld, situation: Asking): Promise<string[]> {
  const { impactAt, atStake, target } = situation;
  const kube = world.kube('cluster');
  const since = impactAt === undefined ? targetTime(world) - LATELY : Date.parse(impactAt);
  const [volumes, bound] = await Promise.all([
    kube.facts('v1', 'PersistentVolume', {}, pvFactsOf),
    kube.facts('v1', 'PersistentVolumeClaim', {}, claimFactsOf),
  ]);
  const standing = new Set(bound.filter(({ phase }) => phase === 'Bound').map((one) => `${one.namespace}/${one.name}`));
  const waiting = volumes.flatMap(({ claim, phase, phaseSince }) => {
    const label = `${claim?.namespace ?? ''}/${claim?.name ?? ''}`;
    const isLate = phaseSince === undefined || Date.parse(phaseSince) + 1_000 >= since;
    return phase !== 'Bound' && claim && isLate && !standing.has(label) ? [notBack(label)] : [];
  });
  const used = new Set(
    volumes.flatMap(({ phase, handle }) => (phase === 'Bound' ? (ec2VolumeIdOf(handle) ?? []) : [])),
  );
  const bare = (await cloudOf(world, { tagged: HOLD_TAG })).flatMap((disk) => {
    if (!isHeldBy(target, disk.tags) || !isThere(disk) || used.has(disk.id)) return [];
    const labels = [claimIn(disk), notedClaimOf(disk)].flatMap((one) => (one ? `${one.namespace}/${one.name}` : []));
    return labels.filter((label) => !standing.has(label)).map(notBack);
  });
  const own = await unfinishedIn(world, atStake, situation);
  return [...new Set([...waiting, ...bare, ...Object.values(own).flat()])];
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
    const place = { namespace, isAnyAge: isAtStake && bound.size === 0 };
    const away = isAtStake || bound.size === 0 ? await dataAway(place, volumes, world, situation) : [];
    const bare = strays.filter(({ pv, claim }) => !pv && claim.namespace === namespace && !bound.has(claim.name));
    waiting.push(...bare.map(({ claim, disk }) => notBack(`${namespace}/${claim.name}`) + othersNote(disk, situation)));
    waiting.push(...away.flatMap((name) => (bound.has(name) ? [] : notBack(`${namespace}/${name}`))));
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

/** Claims whose data no volume of theirs leads to: another claim has the disk, or only a snapshot is left. An old snapshot counts only with `isAnyAge`. */
async function dataAway(
  { namespace, isAnyAge }: { readonly namespace: string; readonly isAnyAge: boolean },
  volumes: readonly PvFacts[],
  world: ReadWorld,
  { impactAt, cluster }: Pick<Situation, 'impactAt' | 'cluster'>,
): Promise<string[]> {
  const where = { endpoint: 'cluster', cluster } as const;
  const now = targetTime(world);
  const [disks, snapshots] = await Promise.all([
    taggedDisks([namespace], volumes, world, where),
    snapshotsOfNamespace(namespace, volumes, world, where),
  ]);
  const there = new Set([
    ...disks.map(({ volume }) => volume.id),
    ...volumes.map(({ handle }) => ec2VolumeIdOf(handle)),
  ]);
  // the snapshots of drctl do not tell when the backups ran
  const times = snapshots.flatMap(({ snapshot }) => (STEP_TAG in snapshot.tags ? [] : Date.parse(snapshot.startTime)));
  const from = isAnyAge ? 0 : recentFrom(impactAt === undefined ? now : Date.parse(impactAt), times);
  const left = snapshots.filter(
    ({ snapshot }) => !there.has(snapshot.volumeId) && Date.parse(snapshot.startTime) > from,
  );
  return [
    ...lentAmong(disks, { impactAt, now }).map(({ claim }) => claim.name),
    ...left.flatMap(({ snapshot }) => claimIn(snapshot)?.name ?? []),
  ];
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

import type { Situation } from '../model/action.ts';
import { isHeldBy } from '../model/owner-tags.ts';
import type { CloudVolume } from '../ports/disks.ts';
import type { ReadWorld } from '../ports/read-world.ts';
import { disksIn, isTaken, isThere, type Disk, type DiskScope } from './disks.ts';
import { notedDisksIn } from './noted-disks.ts';
import { isMadeAfter } from './lately.ts';
import { isNewer, isRestored } from './new-volumes.ts';
import type { ClaimRefFacts, PvFacts } from './persistent-volume.ts';
import { nodeFactsOf } from './survey.ts';
import { unlessForbidden } from './unless-forbidden.ts';
import { unlessNoCloud } from './unless-no-cloud.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';

/** A disk with data that no PersistentVolume ties to its claim any more: only its tags still say whose it is. */
export interface Stray {
  /** Of its PersistentVolume, or the disk's id where none is on it. */
  readonly name: string;
  readonly claim: Pick<ClaimRefFacts, 'namespace' | 'name'>;
  readonly disk: CloudVolume;
  /** One whose `claimRef` somebody has taken off, to make it available again. Or one that another claim has used, and has left for its own. */
  readonly pv?: PvFacts;
  /** Its tags name another cluster. Only with `withOthers`. */
  readonly isOther?: true;
}

/**
 * Of these namespaces. People take a `claimRef` off, or delete the objects of volumes, and their data is as good as before: what
 * would pass it by has to know. Not what was made since the disaster, or is another cluster's. A disk that this
 * target has protected counts even then: the target may name a new cluster by now. Without a cloud: none.
 */
export async function straysIn(
  namespaces: readonly string[],
  pvs: readonly PvFacts[],
  world: Pick<ReadWorld, 'cloud' | 'kube'>,
  {
    endpoint,
    cluster,
    impactAt,
    target,
    withOthers = false,
  }: Pick<Situation, 'endpoint' | 'cluster' | 'impactAt'> & { readonly target?: string; readonly withOthers?: boolean },
): Promise<Stray[]> {
  const [tagged, noted] = await Promise.all([
    taggedDisks(namespaces, pvs, world, { endpoint, cluster }),
    notedDisks(namespaces, pvs, world, { endpoint, cluster }),
  ]);
  // a disk whose tags and note name two claims counts for both
  const disks = [...tagged, ...noted];
  const standing = Map.groupBy(pvs, ({ handle }) => ec2VolumeIdOf(handle));
  const when = impactAt === undefined ? {} : { impactAt };
  const busy = await usedByOthers(disks, world, endpoint);
  const empty = new Set(
    tagged.flatMap(({ volume }) => (isNewer({ cloud: volume, attachments: [] }, when) ? volume.id : [])),
  );
  const home = new Set(
    pvs.flatMap(({ phase, claim, handle }) =>
      phase === 'Bound' && claim && !empty.has(ec2VolumeIdOf(handle) ?? '') ? labelOf(claim) : [],
    ),
  );
  // After a corrected choice, the PersistentVolume of the wrong disk still names the claim that was on it. That claim has left it since the
  // incident start, and is on other old data.
  const isLeft = ({ phase, phaseSince, claim }: PvFacts, owner: Stray['claim']): boolean =>
    !claim ||
    (phase === 'Released' &&
      isMadeAfter(phaseSince, impactAt) &&
      labelOf(claim) !== labelOf(owner) &&
      home.has(labelOf(claim)));
  return disks.flatMap(({ volume, owner }): Stray[] => {
    const over = standing.get(volume.id) ?? [];
    const claim = claimIn(volume);
    const isNew = isRestored(volume, when) || isNewer({ cloud: volume, attachments: [] }, when);
    const isOther = owner.is === 'other' && (target === undefined || !isHeldBy(target, volume.tags));
    if (!claim || isNew || (isOther && (!withOthers || over.length > 0)) || !over.every((pv) => isLeft(pv, claim)))
      return [];
    const [pv] = over;
    if (pv) return [{ name: pv.name, claim, disk: volume, pv }];
    return isThere(volume) && !busy.has(volume.id)
      ? [{ name: volume.id, claim, disk: volume, ...(isOther && { isOther }) }]
      : [];
  });
}

function labelOf({ namespace, name }: Stray['claim']): string {
  return `${namespace}/${name}`;
}

/**
 * Ids of disks that another cluster seems to use: no tag says that they are ours, and they are on a running machine that is not our node.
 * An attachment alone does not show that. A disk stays on its last node when that stops, or when its PersistentVolume is removed by force.
 */
async function usedByOthers(
  disks: readonly Disk[],
  world: Pick<ReadWorld, 'cloud' | 'kube'>,
  endpoint: Situation['endpoint'],
): Promise<Set<string>> {
  const held = disks
    .filter(({ owner, pv }) => !pv && owner.is !== 'target')
    .flatMap(({ volume: { id, attachments } }) => attachments.map(({ instance }) => ({ id, instance })));
  if (held.length === 0) return new Set();
  const [machines, nodes] = await Promise.all([
    world.cloud.instances([...new Set(held.map(({ instance }) => instance))]),
    unlessForbidden(world.kube(endpoint).facts('v1', 'Node', {}, nodeFactsOf), []),
  ]);
  const running = new Set(machines.flatMap(({ id, state }) => (state === 'running' ? id : [])));
  const ours = new Set(nodes.map(({ instance }) => instance));
  return new Set(held.flatMap(({ id, instance }) => (running.has(instance) && !ours.has(instance) ? id : [])));
}

/** Those that were made for claims of these namespaces, whatever their cluster. Without a cloud: none. */
export async function taggedDisks(
  namespaces: readonly string[],
  pvs: readonly PvFacts[],
  world: Pick<ReadWorld, 'cloud'>,
  { endpoint, cluster }: Pick<DiskScope, 'endpoint' | 'cluster'>,
): Promise<Disk[]> {
  const found = namespaces.map((namespace) =>
    disksIn(world.cloud, pvs, { endpoint, cluster, namespace, ids: [], asked: [] }),
  );
  const disks = await unlessNoCloud(Promise.all(found), []);
  return disks.flat();
}

/** Disks on which `ebs/mark` has noted a claim of these namespaces. They come back as if they had been made for it. */
async function notedDisks(
  namespaces: readonly string[],
  pvs: readonly PvFacts[],
  { cloud }: Pick<ReadWorld, 'cloud'>,
  where: Pick<DiskScope, 'endpoint' | 'cluster'>,
): Promise<Disk[]> {
  const noted = (await notedDisksIn(cloud)).filter(({ madeFor }) => namespaces.includes(madeFor.namespace ?? ''));
  const claims = new Map(noted.map(({ id, madeFor }) => [id, madeFor]));
  const disks = claims.size === 0 ? [] : await disksIn(cloud, pvs, { ...where, ids: [...claims.keys()], asked: [] });
  return disks.map((disk) => ({ ...disk, volume: { ...disk.volume, madeFor: { ...claims.get(disk.volume.id) } } }));
}

/** Old disks that a claim of another name has got since the disaster: somebody wants to look at what is on them. `now` is in milliseconds. */
export function lentAmong(
  disks: readonly Disk[],
  when: { readonly impactAt?: string | undefined; readonly now: number },
): Stray[] {
  return disks.flatMap(({ volume, pv }) => {
    const claim = claimIn(volume);
    if (!claim || !pv?.claim || pv.movedFrom !== undefined || isMadeAfter(volume.createTime, when.impactAt)) return [];
    const isOwn = pv.claim.namespace === claim.namespace && pv.claim.name === claim.name;
    return !isOwn && isTaken(pv, when) ? [{ name: pv.name, claim, disk: volume, pv }] : [];
  });
}

/** The claim that a disk was made for, by its tags, or by those of a snapshot of it. */
export function claimIn({ madeFor: { namespace, name } }: Pick<CloudVolume, 'madeFor'>): Stray['claim'] | undefined {
  return namespace === undefined || name === undefined ? undefined : { namespace, name };
}

/** PersistentVolumes with the claim that each was of, also where that was taken off. */
export function withOwners(pvs: readonly PvFacts[], strays: readonly Stray[]): PvFacts[] {
  const claims = new Map(strays.flatMap(({ pv, claim }) => (pv ? [[pv.name, claim] as const] : [])));
  return pvs.map((pv) => {
    const claim = claims.get(pv.name);
    return claim ? { ...pv, claim, isFreed: true } : pv;
  });
}

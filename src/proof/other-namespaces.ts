import { type ClaimFacts, claimFactsOf } from '../inventory/claim.ts';
import { fileRestoresIn, isFilled } from '../inventory/file-restores.ts';
import { disksWithoutVolume, isOfLost } from '../inventory/free-disks.ts';
import { isMadeAfter, isReleasedSince } from '../inventory/lately.ts';
import { type PvFacts, pvFactsOf } from '../inventory/persistent-volume.ts';
import { isProvisioned } from '../inventory/provisioned.ts';
import { claimIn } from '../inventory/strays.ts';
import { unlessNoCloud } from '../inventory/unless-no-cloud.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import { counted } from '../model/counted.ts';
import type { Finding, RecoveredPlace } from '../model/proof.ts';
import type { Recovered } from '../ports/prover.ts';
import { type ReadWorld, targetTime } from '../ports/read-world.ts';
import { diskOf } from './ground.ts';
import type { FromManifests } from './manifests.ts';

/** Old data of a claim that nothing uses. */
interface Unused {
  readonly namespace: string;
  readonly name: string;
  /** A disk or a PersistentVolume. */
  readonly where: string;
  /** It is of the lost cluster, or the manifests have it. Otherwise it may be long forgotten, or of another cluster. */
  readonly isMeant: boolean;
}

const NAMED = 3;

/**
 * Finds old data outside the `named` places. Other findings judge the claims of the places that are `looked` at.
 * A deployer may deploy to any namespace. If the manifests have one, unused data of the lost cluster is in doubt, and a claim that
 * began empty beside its old data is wrong. Without a deployer, that data is only named.
 */
export async function otherNamespaceFindings(
  { named, looked }: Readonly<Record<'named' | 'looked', readonly RecoveredPlace[]>>,
  { since, cluster }: Pick<Recovered, 'since' | 'cluster'>,
  said: Pick<FromManifests, 'dumped' | 'hasDeployers'>,
  world: ReadWorld,
): Promise<Finding[]> {
  const lost = cluster?.lost ?? [];
  if (since === undefined || (lost.length === 0 && !said.hasDeployers)) return [];
  const volumes = await world.kube('cluster').facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const bound = new Map(
    volumes.flatMap((pv) => (pv.phase === 'Bound' && pv.claim ? [[`${pv.claim.namespace}/${pv.claim.name}`, pv]] : [])),
  );
  const unused = (await unusedIn(volumes, said, { since, lost }, world)).filter((one) => !isIn(named, one));
  const isNew = (pv?: PvFacts): boolean => pv !== undefined && isProvisioned(pv) && isMadeAfter(pv.createdAt, since);
  const emptied = said.hasDeployers ? unused.filter((one) => !isIn(looked, one) && isNew(bound.get(labelOf(one)))) : [];
  const waiting = unused.filter((one) => one.isMeant && !bound.has(labelOf(one)));
  return [...emptiedFindings(await unfilled(emptied, bound, world)), ...waitingFindings(waiting, said.hasDeployers)];
}

function isIn(places: readonly RecoveredPlace[], { namespace }: Unused): boolean {
  return places.some((place) => place.namespace === namespace);
}

/** Without those whose new volume comes from a snapshot or a backup. `bound` has the volume of each claim. */
async function unfilled(
  all: readonly Unused[],
  bound: ReadonlyMap<string, PvFacts>,
  world: ReadWorld,
): Promise<Unused[]> {
  if (all.length === 0) return [];
  const idOf = (one: Unused): string | undefined => ec2VolumeIdOf(bound.get(labelOf(one))?.handle);
  const lists = [...new Set(all.map(({ namespace }) => namespace))].map((namespace) =>
    world.kube('cluster').facts('v1', 'PersistentVolumeClaim', { namespace }, claimFactsOf),
  );
  const claims = (await Promise.all(lists)).flat();
  const disks = await unlessNoCloud(world.cloud.volumes({ ids: all.flatMap((one) => idOf(one) ?? []) }), []);
  // Velero also labels a claim that it has made without its data
  const files = claims.some(({ restoredBy }) => restoredBy) ? await fileRestoresIn(world.kube('cluster')) : [];
  const hasData = (claim: ClaimFacts): boolean =>
    claim.dataSource !== undefined || isFilled(claim, files, bound.get(labelOf(claim))?.createdAt ?? '');
  const filled = new Set<string | undefined>([
    ...claims.filter(hasData).map(labelOf),
    ...disks.flatMap(({ id, snapshotId }) => (snapshotId === undefined ? [] : id)),
  ]);
  return all.filter((one) => !filled.has(labelOf(one)) && !filled.has(idOf(one)));
}

async function unusedIn(
  volumes: readonly PvFacts[],
  { dumped }: Pick<FromManifests, 'dumped'>,
  { since, lost }: { readonly since: string; readonly lost: readonly string[] },
  world: ReadWorld,
): Promise<Unused[]> {
  const disks = (await disksWithoutVolume(volumes, world.cloud)).flatMap((disk): Unused | [] => {
    const [claim, isMeant] = [claimIn(disk), isOfLost(disk, lost)];
    const mayBeOurs = isMeant || (disk.clusters.length === 0 && disk.attachments.length === 0);
    return claim && mayBeOurs && !isMadeAfter(disk.createTime, since) ? { ...claim, where: disk.id, isMeant } : [];
  });
  const when = { since, now: targetTime(world) };
  const released = volumes.flatMap((pv): Unused | [] =>
    pv.claim && pv.phase === 'Released' && !isMadeAfter(pv.createdAt, since) && isReleasedSince(pv, when)
      ? { namespace: pv.claim.namespace, name: pv.claim.name, where: pv.name, isMeant: false }
      : [],
  );
  const there = new Set(volumes.flatMap((pv) => [pv.name, diskOf(pv)]));
  const ofDumps = dumped
    .filter(({ volume, disk = volume }) => !there.has(volume) && !there.has(disk))
    .map(({ namespace, name, volume, disk = volume }) => ({ namespace, name, where: disk, isMeant: true }));
  const all = [...released, ...disks, ...ofDumps].toSorted((a, b) => Number(a.isMeant) - Number(b.isMeant));
  return [...new Map(all.map((one) => [labelOf(one), one])).values()];
}

function labelOf({ namespace, name }: Pick<Unused, 'namespace' | 'name'>): string {
  return `${namespace}/${name}`;
}

function emptiedFindings([first, ...more]: readonly Unused[]): Finding[] {
  if (!first) return [];
  const others = more.length > 0 ? ` (and ${more.length} more like it)` : '';
  const text = `Claim ${labelOf(first)} got a new volume after the incident start, and its old ${first.where} is unused${others}. A deployer of the manifests may have started it EMPTY. This run does not recover namespace ${first.namespace}: that needs a run of its own`;
  return [{ state: 'bad', text, look: `drctl volumes --namespace ${first.namespace}` }];
}

function waitingFindings(waiting: readonly Unused[], hasDeployers: boolean): Finding[] {
  const places = [...new Set(waiting.map(({ namespace }) => namespace))].toSorted();
  const [first] = places;
  if (first === undefined) return [];
  const which = `${places.slice(0, NAMED).join(', ')}${places.length > NAMED ? ` and ${places.length - NAMED} more` : ''}`;
  const text = `NOT recovered by this run: ${counted(waiting.length, 'claim')} of namespace ${which}, with old data that nothing uses`;
  if (!hasDeployers) return [{ state: 'ok', isWarning: true, text }];
  const danger = `${text}. A deployer of the manifests may start them EMPTY. If none deploys there, answer "accept"`;
  return [{ state: 'unseen', text: danger, look: `drctl volumes --namespace ${first}` }];
}

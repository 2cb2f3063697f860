import { isMadeByStep } from './made-by-step.ts';
import type { CloudReader, CloudSnapshot } from '../ports/disks.ts';
import type { ReadWorld } from '../ports/read-world.ts';
import { ofDiskBefore, sourcesOf } from './copies.ts';
import { isMadeAfter, mayBeGivenUp } from './lately.ts';
import { ownerOf } from './match.ts';
import { type PvFacts, pvFactsOf } from './persistent-volume.ts';
import { successorsOf } from './successors.ts';
import type { Survey } from './survey.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';

/**
 * By the id of a disk: the copies that may have replaced it. A disk is left out if its claim had it until the disaster.
 * `known` are the PersistentVolumes of the cluster, and `dumped` those of the manifests.
 */
export function replacementsIn(
  { cloud: seen, claims }: Survey,
  { known, dumped }: Readonly<Record<'known' | 'dumped', readonly PvFacts[]>>,
  cloud: CloudReader,
  impactAt: string | undefined,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const disksOf = (pvs: readonly PvFacts[]) => new Set(pvs.map(({ handle }) => ec2VolumeIdOf(handle)));
  // what somebody has made or bound since shows nothing of the time before
  const rebound = new Set(claims.filter((one) => isMadeAfter(one.createdAt, impactAt)).map((one) => one.volumeName));
  const isLate = ({ name, createdAt }: PvFacts): boolean => isMadeAfter(createdAt, impactAt) || rebound.has(name);
  const inUse = disksOf(known.filter((pv) => !mayBeGivenUp(pv, impactAt) && !isLate(pv)));
  const doubted = (seen?.volumes ?? []).filter(({ id }) => !inUse.has(id));
  return successorsOf(doubted, [...known, ...dumped], cloud, impactAt);
}

/**
 * By the id of a disk: why another disk or a snapshot may have the data of its claim instead. It reads no manifests, so a run may know more.
 * `since` is the incident start, or the earliest time that it may have been.
 */
export async function rivalsOf(
  seen: Survey,
  snapshots: readonly CloudSnapshot[],
  world: ReadWorld,
  { since, impactAt }: { readonly since: string; readonly impactAt: string | undefined },
): Promise<ReadonlyMap<string, string>> {
  if (!seen.cloud) return new Map();
  const known = await world.kube('cluster').facts('v1', 'PersistentVolume', {}, pvFactsOf);
  // a restore into another namespace leaves a copy that is reserved for the claim, which was never on it
  const idle = new Set(known.flatMap(({ phase, handle }) => (phase === 'Available' ? ec2VolumeIdOf(handle) : [])));
  const unproven = seen.cloud.volumes.filter(({ id, createTime }) => isMadeAfter(createTime, since) || idle.has(id));
  const [replaced, sources] = await Promise.all([
    replacementsIn(seen, { known, dumped: [] }, world.cloud, impactAt),
    sourcesOf(unproven, world.cloud, snapshots),
  ]);
  const usable = snapshots.filter((one) => one.state === 'completed' && !isMadeAfter(one.startTime, impactAt));
  const byDisk = Map.groupBy(usable, ({ volumeId }) => volumeId);
  const byClaim = Map.groupBy(usable, ownerOf);
  const restored = unproven.flatMap((disk): (readonly [string, string])[] => {
    const isUnknown = disk.snapshotId !== undefined && !sources.has(disk.id) && !isMadeByStep(disk);
    if (isUnknown && isMadeAfter(disk.createTime, since))
      return [[disk.id, `its snapshot ${disk.snapshotId} is gone, or of another account`]];
    const { claim, taken = '', disk: original = '' } = sources.get(disk.id) ?? {};
    if (claim !== undefined && claim !== (ownerOf(disk) ?? claim)) return [[disk.id, `a copy of data of ${claim}`]];
    const isNewer = (one: CloudSnapshot): boolean => Date.parse(one.startTime) > Date.parse(taken);
    const newer = byDisk.get(original)?.find(isNewer);
    if (newer) return [[disk.id, `${newer.id} is newer than its snapshot`]];
    const source = isMadeByStep(disk) ? undefined : sources.get(disk.id);
    const before = source && claim !== undefined ? ofDiskBefore(source, byClaim.get(claim) ?? []) : undefined;
    return before ? [[disk.id, `may be a copy of an empty disk; ${before.id} is of the one before`]] : [];
  });
  return new Map([...[...replaced].map(([id, [copy = '']]) => [id, `it was copied to ${copy}`] as const), ...restored]);
}

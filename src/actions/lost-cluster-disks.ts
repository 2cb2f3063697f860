import { isThere } from '../inventory/disks.ts';
import { isMadeAfter } from '../inventory/lately.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import type { CloudVolume } from '../ports/disks.ts';
import type { ReadWorld } from '../ports/read-world.ts';
import { cloudOf } from './cloud-disks.ts';

/**
 * Free disks of a cluster whose place this one takes. That is a cluster whose older disks are here, and only under PersistentVolumes
 * that were made after `since` (RFC 3339). `volumes` are all of this cluster.
 */
export async function lostClusterDisks(
  volumes: readonly PvFacts[],
  since: string,
  world: ReadWorld,
): Promise<CloudVolume[]> {
  const isNew = new Map(volumes.map((pv) => [ec2VolumeIdOf(pv.handle), isMadeAfter(pv.createdAt, since)]));
  if (![...isNew].some(([id, one]) => id !== undefined && one)) return [];
  const old = (await cloudOf(world, { madeFor: 'any' })).filter(({ createTime }) => !isMadeAfter(createTime, since));
  const namesWhere = (wanted: boolean) =>
    new Set(old.flatMap(({ id, clusters }) => (isNew.get(id) === wanted ? clusters : [])));
  const own = namesWhere(false);
  const lost = new Set([...namesWhere(true)].filter((name) => !own.has(name)));
  return old.filter(
    (disk) =>
      isThere(disk) &&
      !isNew.has(disk.id) &&
      disk.attachments.length === 0 &&
      disk.clusters.some((one) => lost.has(one)),
  );
}

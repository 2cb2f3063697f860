import type { CloudReader, CloudVolume } from '../ports/disks.ts';
import { isThere } from './disks.ts';
import type { PvFacts } from './persistent-volume.ts';
import { unlessNoCloud } from './unless-no-cloud.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';

/** Disks of any namespace that were made for a claim, and that none of these PersistentVolumes is on. None without a cloud. */
export async function disksWithoutVolume(
  volumes: readonly Pick<PvFacts, 'handle'>[],
  cloud: CloudReader,
): Promise<CloudVolume[]> {
  const taken = new Set(volumes.map(({ handle }) => ec2VolumeIdOf(handle)));
  const all = await unlessNoCloud(cloud.volumes({ madeFor: 'any' }), []);
  return all.filter((disk) => isThere(disk) && !taken.has(disk.id));
}

export function isOfLost({ clusters }: CloudVolume, lost: readonly string[]): boolean {
  return clusters.some((one) => lost.includes(one));
}

import { HOUR, isMadeAfter } from './lately.ts';
import type { PvFacts } from './persistent-volume.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';

/**
 * Ids of the disks that one of these PersistentVolumes uses raw. A disk may have a second volume: one that lacks `volumeMode` by mistake,
 * or a raw one with which somebody looks into the disk. In doubt, the disk counts as raw.
 * `impactAt` is the incident start. Give it where the answer goes into a tag: a raw volume that was made after that time then does not count against an older filesystem.
 */
export function rawDisksOf(pvs: readonly PvFacts[], impactAt?: string): ReadonlySet<string> {
  const raw = pvs.filter(({ volumeMode }) => volumeMode === 'Block');
  if (raw.length === 0) return new Set();
  const byDisk = Map.groupBy(pvs, ({ handle }) => ec2VolumeIdOf(handle));
  return new Set(
    raw.flatMap((pv) => {
      const id = ec2VolumeIdOf(pv.handle);
      return id === undefined || byDisk.get(id)?.some((one) => showsFilesystem(one, pv, impactAt)) ? [] : id;
    }),
  );
}

/** Whether an older volume had a filesystem on the disk, and the raw one has not taken its place. */
function showsFilesystem(other: PvFacts, raw: PvFacts, impactAt?: string): boolean {
  const { volumeMode, phase, phaseSince = '', createdAt = '' } = other;
  const wasGivenUp = Date.parse(phaseSince) + HOUR < Date.parse(impactAt ?? '');
  const isForLooking = isMadeAfter(raw.createdAt, impactAt) || (raw.phase !== 'Bound' && !wasGivenUp);
  const wasUsed = phase === 'Bound' || (phase === 'Released' && isForLooking);
  return volumeMode !== 'Block' && wasUsed && Date.parse(createdAt) < Date.parse(raw.createdAt ?? '');
}

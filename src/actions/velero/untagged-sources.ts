import { isThere } from '../../inventory/disks.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { claimIn } from '../../inventory/strays.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { CloudReader, CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import { type BackupSnapshots, restorableAmong } from './copied-disks.ts';
import { type BackupFacts, concerns } from './survey.ts';

/** What is left of disks that a backup has copied, and that neither tags nor a PersistentVolume tie to the namespace. */
export interface Untagged {
  readonly disks: readonly CloudVolume[];
  /** Taken of these disks by others than Velero. */
  readonly snapshots: readonly CloudSnapshot[];
}

interface Around {
  readonly namespace: string;
  /** All of the cluster. */
  readonly pvs: readonly PvFacts[];
  readonly backups: readonly BackupFacts[];
  readonly taken: BackupSnapshots;
}

/**
 * By the name of a backup. A disk of a static PersistentVolume has no tags of a claim, and a moved one has those of its first claim. Once the
 * PersistentVolume is gone, only the snapshot of the backup leads to it.
 */
export async function untaggedSources(
  { namespace, pvs, backups, taken }: Around,
  cloud: CloudReader,
): Promise<ReadonlyMap<string, Untagged>> {
  const standing = new Set(pvs.flatMap(({ claim, handle }) => (claim ? (ec2VolumeIdOf(handle) ?? []) : [])));
  const sourcesOf = (backup: BackupFacts): Set<string> => {
    const untied = (taken.get(backup.name) ?? []).filter((one) => {
      const of = claimIn(one)?.namespace;
      return !standing.has(one.volumeId) && (of === undefined || (of !== namespace && !concerns(backup, of)));
    });
    return new Set(untied.map(({ volumeId }) => volumeId));
  };
  const sources = new Map(backups.map((one) => [one.name, sourcesOf(one)]));
  const ids = [...new Set([...sources.values()].flatMap((some) => [...some]))];
  if (ids.length === 0) return new Map();
  const [disks, all] = await Promise.all([cloud.volumes({ ids }), cloud.snapshots({ from: ids })]);
  const ofBackups = restorableAmong(backups, all);
  const others = all.filter((one) => one.state === 'completed' && !one.isCopied && !ofBackups.has(one));
  return new Map(
    [...sources].map(([name, own]) => [
      name,
      {
        disks: disks.filter((one) => own.has(one.id) && isThere(one)),
        snapshots: others.filter(({ volumeId }) => own.has(volumeId)),
      },
    ]),
  );
}

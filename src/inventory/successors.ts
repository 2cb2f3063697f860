import type { CloudReader } from '../ports/disks.ts';
import { isLooseCopy } from './copies.ts';

/** By the id of a disk: a copy of it that may have taken its place before the disaster. */
export async function successorsOf(
  ids: readonly string[],
  cloud: CloudReader,
  since: string | undefined,
): Promise<ReadonlyMap<string, string>> {
  const snapshots = ids.length === 0 ? [] : await cloud.snapshots({ from: ids });
  const diskOf = new Map(snapshots.map(({ id, volumeId }) => [id, volumeId]));
  const copies = diskOf.size === 0 ? [] : await cloud.volumes({ from: [...diskOf.keys()] });
  return new Map(
    copies
      .filter((one) => isLooseCopy(one, since))
      .map(({ id, snapshotId = '' }) => [diskOf.get(snapshotId) ?? '', id]),
  );
}

import { textAt } from '../../inventory/fields.ts';
import { CONTENT, csiObjects } from '../../inventory/volume-snapshots.ts';
import { RAW, USED_AS_TAG } from '../../model/owner-tags.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';

/**
 * The ids of those `disks` that a VolumeSnapshotContent shows to have no filesystem: the disk of which it was taken, and each one made from it
 * (kubernetes.io, Volume Snapshots, `sourceVolumeMode`). Mounted as a filesystem, they would be formatted (fact 9). The contents are those of
 * the manifests, and of the cluster where they may be listed. A disk from drctl's own snapshot says so by a tag.
 */
export async function rawDisksAmong(
  disks: readonly CloudVolume[],
  { namespace, manifests }: { readonly namespace: string; readonly manifests: readonly KubeObject[] },
  kube: KubeReader,
): Promise<ReadonlySet<string>> {
  const live = disks.length === 0 ? [] : ((await csiObjects(namespace, kube)) ?? []);
  const handles = [...manifests, ...live]
    .filter((one) => one.kind === CONTENT.kind && textAt(one, 'spec', 'sourceVolumeMode') === 'Block')
    .flatMap((one) => [
      textAt(one, 'status', 'snapshotHandle'),
      ...['snapshotHandle', 'volumeHandle'].map((field) => textAt(one, 'spec', 'source', field)),
    ]);
  const raw = new Set(handles);
  return new Set(
    disks.flatMap(({ id, snapshotId = '', tags }) =>
      raw.has(id) || raw.has(snapshotId) || tags[USED_AS_TAG] === RAW ? id : [],
    ),
  );
}

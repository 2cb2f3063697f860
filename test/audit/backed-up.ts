import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { make } from '../consequences/objects.ts';

export const NOW = '2026-11-20T12:00:00Z';
export const TODAY = '2026-11-20T02:00:00Z';
export const EBS = 'ebs.csi.aws.com';
export const location = make('velero.io/v1 BackupStorageLocation velero/default', { status: { phase: 'Available' } });
export const places = ['shop', 'wiki', 'minio'].map((name) => make(`v1 Namespace ${name}`));

const PROVISIONED = { 'pv.kubernetes.io/provisioned-by': 'nfs-provisioner' };

/** A claim `shop/db` and its volume, which goes with it. `source` is a CSI driver, or the name of another kind of volume. */
export function disk(path: string, source = EBS, more: Parameters<typeof make>[1] = {}): KubeObject[] {
  const volumeName = `pv-${path.replace('/', '-')}`;
  const from: JsonObject = source.includes('.')
    ? { csi: { driver: source, volumeHandle: volumeName } }
    : { [source]: {} };
  return [
    make(`v1 PersistentVolumeClaim ${path}`, { ...more, spec: { volumeName } }),
    make(`v1 PersistentVolume ${volumeName}`, {
      annotations: PROVISIONED,
      spec: { persistentVolumeReclaimPolicy: 'Delete', ...from },
    }),
  ];
}

export const backup = (
  name: string,
  includedNamespaces: string[],
  status: JsonObject,
  spec: JsonObject = {},
): KubeObject =>
  make(`velero.io/v1 Backup velero/${name}`, {
    spec: { includedNamespaces, ...spec },
    status: { phase: 'Completed', startTimestamp: TODAY, ...status },
  });
export const csi = (count: number, tried = count) => ({
  csiVolumeSnapshotsAttempted: tried,
  csiVolumeSnapshotsCompleted: count,
});

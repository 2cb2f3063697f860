import { expect, it } from 'vitest';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { ec2Volume, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { changesIn, planIn } from '../planning.ts';

const CLAIM =
  '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: files}, spec: {accessModes: [ReadWriteOnce], storageClassName: gp3}}';
const DUMP =
  '{apiVersion: v1, kind: PersistentVolume, metadata: {name: pv-5}, spec: {claimRef: {namespace: shop, name: was}, csi: {driver: ebs.csi.aws.com, volumeHandle: vol-5, fsType: btrfs}}}';
const CLASS = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'gp3' },
  provisioner: 'ebs.csi.aws.com',
};

it.each([
  ['is there', { volumeId: 'vol-0' }, [ec2Volume('vol-0')], 'xfs'],
  ['is gone', { volumeId: 'vol-0' }, [], 'xfs'],
  ['is not named by the copied snapshot', { volumeId: 'vol-ffffffff', isCopied: true as const }, [], 'xfs'],
  ['is not that of the snapshot', { volumeId: 'vol-7' }, [], 'ext4'],
  ['is gone, and only a dump for another claim names it', { volumeId: 'vol-5' }, [], 'btrfs'],
])(
  'the filesystem of a disk from a snapshot, where the disk of the old volume %s',
  async (_, source, disks, fsType) => {
    const pv = pvObject({ claim: 'shop/files' });
    const spec = {
      ...(pv['spec'] as object),
      csi: { driver: CLASS.provisioner, volumeHandle: 'vol-0', fsType: 'xfs' },
    };
    const planned = await planIn(
      pvRebuild,
      { namespace: 'shop', manifests: '/m' },
      {
        objects: [namespaceObject(), nodeObject(), CLASS, { ...pv, spec }],
        files: [
          { path: '/m/claim.yaml', text: CLAIM },
          { path: '/m/pv.yaml', text: DUMP },
        ],
        volumes: [...disks, ec2VolumeFor('vol-1', 'files', { snapshotId: 'snap-0' })],
        snapshots: [{ id: 'snap-0', state: 'completed', startTime: '2026-11-20T03:00:00Z', tags: {}, ...source }],
      },
      { choices: { 'shop/files': 'vol-1' } },
    );
    expect(changesIn(planned)).toMatchObject([{ after: { spec: { csi: { volumeHandle: 'vol-1', fsType } } } }]);
  },
);

it('a dump tells the filesystem of a later choice, also once its own PersistentVolume is made', async () => {
  const made = pvObject({ name: 'pv-5', handle: 'vol-5', claim: 'shop/files', phase: 'Available', uid: undefined });
  const planned = await planIn(
    pvRebuild,
    { namespace: 'shop', manifests: '/m' },
    {
      objects: [namespaceObject(), nodeObject(), CLASS, made],
      files: [{ path: '/m/all.yaml', text: `${CLAIM}\n---\n${DUMP.replace('name: was', 'name: files')}` }],
      volumes: [ec2Volume('vol-5'), ec2VolumeFor('vol-1', 'files', { snapshotId: 'snap-0' })],
      snapshots: [{ id: 'snap-0', volumeId: 'vol-7', state: 'completed', startTime: '2026-11-20T03:00:00Z', tags: {} }],
    },
    { choices: { 'shop/files': 'vol-1' } },
  );
  expect(changesIn(planned)).toMatchObject([{ after: { spec: { csi: { volumeHandle: 'vol-1', fsType: 'btrfs' } } } }]);
});

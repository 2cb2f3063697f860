import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { volumeForDisk } from '../../../src/actions/pv/volume-for-disk.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2Volume, nodeObject, pvObject, claimObject } from '../../inventory/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';
import { planIn } from '../planning.ts';

it.each([
  ['is there', [ec2Volume('vol-0', { tags: {} })], 'satisfied'],
  ['is gone', [], 'changes'],
])('a snapshot is used for a disk without tags that a dump names, and that %s', async (_, volumes, effect) => {
  const files = [{ path: '/m/pv.json', text: JSON.stringify(pvObject({ claim: 'shop/files', phase: 'Bound' })) }];
  const snapshot = {
    id: 'snap-1',
    volumeId: 'vol-0',
    state: 'completed',
    startTime: '2026-11-20T09:00:00Z',
    tags: {},
  } as const;
  const given = { namespace: 'shop', manifests: '/m', claims: ['files'] };
  const world = { objects: [nodeObject()], files, volumes, snapshots: [snapshot] };
  expect(await planIn(ebsRestore, given, world, { impactAt: '2026-11-20T10:00:00Z' })).toMatchObject({ effect });
});

it.each([
  { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0', volumeAttributes: { partition: '1' } } },
  { awsElasticBlockStore: { volumeID: 'vol-0', partition: 1 } },
])('a copy of a disk is used by the partition that its dump names', async (source) => {
  const dump: KubeObject = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'old' },
    spec: { storageClassName: '', ...source },
  };
  const copies = await stillWorld({ volumes: [ec2Volume('vol-1', { snapshotId: 'snap-1' })] }).cloud.volumes({
    ids: ['vol-1'],
  });
  const claim = { namespace: 'shop', name: 'files', storageClass: '', accessModes: ['ReadWriteOnce'] };
  expect(
    copies.map((copy) =>
      volumeForDisk(copy, claim, [], { taken: new Set(), asked: undefined }, { earlier: dump, use: undefined }),
    ),
  ).toMatchObject([{ spec: { csi: { volumeHandle: 'vol-1', volumeAttributes: { partition: '1' } } } }]);
});

it.each([
  ['no claim', 'changes', []],
  ['a claim of another namespace', 'blocked', [{ namespace: 'blog', name: 'files' }]],
])('the snapshot of a disk without tags, whose manifest is tied to %s: %s', async (_, effect, claims) => {
  const objects = [
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: 'static' },
      spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0' } },
    },
    ...claims.map((metadata) => ({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata,
      spec: { volumeName: 'static' },
    })),
  ];
  const files = objects.map((one) => ({ path: `/m/${one.kind}.json`, text: JSON.stringify(one) }));
  const world = { objects: [nodeObject()], files, volumes: [ec2Volume('vol-0', { tags: {} })] };
  expect(await planIn(ebsSnapshot, { namespace: 'shop', manifests: '/m' }, world)).toMatchObject({ effect });
});

it.each([
  ['shop', 'changes'],
  ['blog', 'blocked'],
])('a disk has only the name of its volume, and a dumped claim of %s names that', async (namespace, effect) => {
  const claim = claimObject({ volumeName: 'pvc-1' });
  const files = [
    { path: '/m/claim.json', text: JSON.stringify({ ...claim, metadata: { ...claim.metadata, namespace } }) },
  ];
  const volumes = [
    ec2Volume('vol-0', { tags: { CSIVolumeName: 'pvc-1' } }),
    ec2Volume('vol-1', { tags: { CSIVolumeName: 'pvc-2' } }),
  ];
  const planned = await planIn(ebsSnapshot, { namespace: 'shop', manifests: '/m' }, { files, volumes });
  expect(planned).toMatchObject({ effect, ...(effect === 'changes' && { items: [{ key: 'vol-0' }] }) });
});

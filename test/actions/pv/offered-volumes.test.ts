import { expect, test } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, ec2Snapshot, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const TOLD = { impactAt: '2026-11-20T10:00:00Z' };
const filesOf = (...objects: KubeObject[]) =>
  objects.map((one, at) => ({ path: `/m/${at}.yaml`, text: JSON.stringify(one) }));
const diskOf = (id: string, tags: Record<string, string>) => {
  const disk = ec2VolumeFor(id, 'data');
  return { ...disk, tags: { ...disk.tags, ...tags } };
};

test('a claim on the volume of another one is offered the volume that its dump has', async () => {
  const on = (name: string, claim: string) =>
    pvObject({ name, handle: name, driver: 'driver.longhorn.io', claim: `shop/${claim}`, phase: 'Bound' });
  const still = {
    objects: [
      nodeObject(),
      ...[on('pv-b', 'a'), claimObject({ name: 'a', volumeName: 'pv-b' })],
      ...[on('pv-a', 'b'), claimObject({ name: 'b', volumeName: 'pv-a' })],
    ],
    files: filesOf(on('pv-a', 'a'), on('pv-b', 'b')),
    noCloud: true,
  };
  const text = blockedBecause(
    await planIn(pvRebind, { namespace: 'shop', claims: ['a', 'b'], manifests: '/m' }, still, TOLD),
  );
  expect(text).toContain('--choose shop/a=pv-a');
  expect(text).toContain('--choose shop/b=pv-b');
});

test.each([
  [{ KubernetesCluster: 'staging' }, 'tagged for cluster staging'],
  [{ 'drctl/source-cluster': 'staging' }, 'copied from cluster staging'],
])('an offered disk is shown with its cluster, also under a PersistentVolume (%#)', async (tags, text) => {
  const objects = ['0', '1'].map((at) => pvObject({ name: `pv-${at}`, handle: `vol-${at}`, claim: 'shop/data' }));
  const still = { objects, volumes: [diskOf('vol-0', tags), diskOf('vol-1', {})] };
  expect(blockedBecause(await planIn(pvRebind, { namespace: 'shop', claims: ['data'] }, still, TOLD))).toContain(text);
});

test.each([
  ['gone', [], 'is lost'],
  ['still there', [diskOf('vol-0', {})], 'is not restored'],
])('a person chooses the snapshot of a disk that is %s', async (_, volumes, text) => {
  const { tags } = diskOf('vol-0', { KubernetesCluster: 'prod' });
  const still = { objects: [nodeObject()], volumes, snapshots: [ec2Snapshot('snap-0', 'vol-0', { tags })] };
  const given = { namespace: 'shop', claims: ['data'], choose: { data: 'snap-0' } };
  const planned = await planIn(ebsRestore, given, still, TOLD);
  expect(JSON.stringify(planned)).toContain(`after its snapshot ${text}`);
  expect(JSON.stringify(changesIn(planned))).toContain('"drctl/source-cluster":"prod"');
});

test.each([
  ['prod', 'blocked'],
  ['staging', 'satisfied'],
])('two clusters are lost, and an older snapshot of %s is beside the disk of staging', async (name, effect) => {
  const { tags } = diskOf('vol-0', { KubernetesCluster: name });
  const still = {
    volumes: [{ ...diskOf('vol-1', { KubernetesCluster: 'staging' }), createTime: '2026-11-20T05:00:00Z' }],
    snapshots: [ec2Snapshot('snap-0', 'vol-0', { tags, startTime: '2026-11-10T03:00:00Z' })],
  };
  const told = { ...TOLD, cluster: { uid: 'new', servers: [], hasArgocd: false, lost: ['prod', 'staging'] } };
  expect((await planIn(ebsRestore, { namespace: 'shop', claims: ['data'] }, still, told)).effect).toBe(effect);
});

test('an earlier PersistentVolume on the disk of the dumped one is kept before it is removed', async () => {
  const still = {
    objects: [nodeObject(), pvObject({ name: 'old', claim: 'shop/data', policy: 'Delete' })],
    volumes: [diskOf('vol-0', {})],
    files: filesOf(pvObject({ name: 'new', claim: 'shop/data', phase: 'Bound' })),
  };
  const given = { namespace: 'shop', claims: ['data'], manifests: '/m', choose: { data: 'new' } };
  expect(blockedBecause(await planIn(pvRebind, given, still, TOLD))).toMatch(/first keep the disk.*delete pv old/s);
});

test.each([
  ['shop', 'satisfied'],
  ['blog', 'blocked'],
])('only a VolumeSnapshotContent of %s is left, and protection of shop is %s', async (namespace, effect) => {
  const content = {
    apiVersion: 'snapshot.storage.k8s.io/v1',
    kind: 'VolumeSnapshotContent',
    metadata: { name: 'night' },
    spec: { volumeSnapshotRef: { namespace, name: 'night' } },
    status: { snapshotHandle: 'snap-0' },
  };
  const still = { objects: [content], snapshots: [ec2Snapshot('snap-0', 'vol-0')] };
  expect((await planIn(pvRetain, { namespace: 'shop' }, still, TOLD)).effect).toBe(effect);
  expect((await planIn(ebsSnapshot, { namespace: 'shop' }, still, TOLD)).effect).toBe(effect);
});

test('once a volume is made, pv/rebuild still says that its manifest has policy Delete', async () => {
  const written = { ...pvObject({ claim: 'shop/data', policy: 'Delete' }), metadata: { name: 'pv-0' }, status: {} };
  const still = {
    objects: [pvObject({ claim: 'shop/data' })],
    volumes: [diskOf('vol-0', {})],
    files: filesOf(written),
  };
  const planned = await planIn(pvRebuild, { namespace: 'shop', claims: ['data'], manifests: '/m' }, still, TOLD);
  expect(planned).toMatchObject({ effect: 'satisfied', mind: expect.stringContaining('sets policy Delete') as string });
});

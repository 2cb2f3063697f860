import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import {
  ec2Snapshot,
  ec2Volume,
  ec2VolumeFor,
  namespaceObject,
  nodeObject,
  pvObject,
  type PvOptions,
} from '../../inventory/objects.ts';
import { AFTER, BEFORE, claim, look, readyPod, SINCE, workload, wrongIn } from '../../proof/shop.ts';
import { blockedBecause, planIn } from '../planning.ts';

const INPUT = { namespace: 'shop', claims: ['data-db-0'] };
const CEPH = { driver: 'rbd.csi.ceph.com', handle: 'image-0' };
const { tags } = ec2VolumeFor('vol-0', 'data-db-0');
const told = { impactAt: SINCE };

function volume(creationTimestamp: string, options: PvOptions = {}): KubeObject {
  const pv = pvObject({ claim: 'shop/data-db-0', uid: claim.metadata.uid, phase: 'Bound', ...options });
  return { ...pv, metadata: { ...pv.metadata, creationTimestamp } };
}

const around = [namespaceObject(), nodeObject(), claim, workload('StatefulSet', 1), readyPod('db-0')];
const withDump = (options: PvOptions) => ({
  objects: [...around, volume(AFTER, CEPH)],
  files: [{ path: '/m/pv.json', text: JSON.stringify(volume(BEFORE, { ...CEPH, ...options })) }],
  noCloud: true,
});

it.each([
  ['pv-0', 'shop/other'],
  ['pv-0', 'blog/data-db-0'],
  ['earlier', 'blog/files'],
])('a dump has the disk of a Bound claim as %s of %s', async (name, other) => {
  const world = withDump({ name, claim: other });
  expect(blockedBecause(await planIn(pvRebind, { ...INPUT, manifests: '/m' }, world, told))).toContain(
    `claim ${other} had it`,
  );
  expect(JSON.stringify(wrongIn(await look(world, ['/m'])))).toContain(`claim ${other} had it`);
});

it('one disk is not two volumes because its dump has another name', async () => {
  for (const step of [pvRebuild, pvRebind])
    expect((await planIn(step, { ...INPUT, manifests: '/m' }, withDump({ name: 'earlier' }), told)).effect).toBe(
      'satisfied',
    );
});

it.each([
  ['snap-1', 'blocked'],
  ['snap-2', 'satisfied'],
  ['snap-unknown', 'blocked'],
])('a claim has two snapshots, and a colleague has restored %s', async (snapshotId, effect) => {
  const world = {
    objects: [...around, volume(AFTER)],
    volumes: [ec2Volume('vol-0', { snapshotId, createTime: AFTER })],
    snapshots: [1, 2].map((day) =>
      ec2Snapshot(`snap-${day}`, 'vol-gone', { tags, startTime: `2026-11-1${day}T03:00:00Z` }),
    ),
  };
  expect((await planIn(ebsRestore, INPUT, world, told)).effect).toBe(effect);
  const chosen = await planIn(ebsRestore, { ...INPUT, choose: { 'data-db-0': 'vol-0' } }, world, told);
  expect(JSON.stringify(chosen).includes('snap-2 may have newer data')).toBe(effect === 'blocked');
});

it.each([
  ['old', true],
  ['staging', false],
])('the last look sees a newer disk with the tags of the claim, of cluster %s', async (name, doubts) => {
  const volumes = [
    ec2Volume('vol-0', { createTime: BEFORE, tags: { ...tags, KubernetesCluster: 'old' } }),
    ec2Volume('vol-1', { createTime: '2026-11-10T00:00:00Z', tags: { ...tags, KubernetesCluster: name } }),
  ];
  const cluster = { uid: 'uid', servers: [], hasArgocd: false, lost: ['old'] };
  const found = await look({ objects: [...around, volume(AFTER)], volumes }, [], { cluster });
  expect(JSON.stringify(found).includes('vol-1')).toBe(doubts);
});

it.each(['shop/data-db-0', undefined])(
  'a chosen raw disk, dumped with claim %s, is not taken for a filesystem',
  async (owner) => {
    const world = withDump({ name: 'earlier', volumeMode: 'Block', claim: owner });
    const planned = await planIn(pvRebind, { ...INPUT, manifests: '/m', choose: { 'data-db-0': 'pv-0' } }, world, told);
    expect(blockedBecause(planned)).toContain('would FORMAT it');
  },
);

it('the manifest of a volume names another server', async () => {
  const on = (server: string): KubeObject => {
    const pv = volume(BEFORE);
    return {
      ...pv,
      spec: {
        ...(pv['spec'] as object),
        csi: { driver: 'nfs.csi.k8s.io', volumeHandle: 'a', volumeAttributes: { server } },
      },
    };
  };
  const world = { objects: [...around, on('old')], files: [{ path: '/m/pv.json', text: JSON.stringify(on('new')) }] };
  const planned = await planIn(pvRebind, { ...INPUT, manifests: '/m' }, world, told);
  expect(blockedBecause(planned)).toContain('is on server=old, and its manifest says server=new');
});

it('a chosen disk from the snapshot of another claim is told as a possible loss', async () => {
  const world = {
    objects: [namespaceObject(), nodeObject()],
    volumes: [ec2Volume('vol-1', { snapshotId: 'snap-1', createTime: AFTER })],
    snapshots: [ec2Snapshot('snap-1', 'vol-moved', { tags: ec2VolumeFor('', 'earlier').tags, startTime: AFTER })],
  };
  const planned = await planIn(ebsRestore, { ...INPUT, choose: { 'data-db-0': 'vol-1' } }, world, told);
  expect(planned.lost).toContain('has the tags of claim shop/earlier');
});

it('a claim has a data source, and EC2 has made its disk from none', async () => {
  const filled = {
    ...claim,
    spec: { ...(claim['spec'] as object), dataSource: { kind: 'VolumeSnapshot', name: 'one' } },
  };
  const world = {
    objects: [namespaceObject(), nodeObject(), filled, volume(AFTER)],
    volumes: [ec2Volume('vol-0', { createTime: AFTER, tags })],
    snapshots: [ec2Snapshot('snap-1', 'vol-gone', { tags, startTime: BEFORE })],
  };
  expect(blockedBecause(await planIn(ebsRestore, INPUT, world, told))).toContain('--choose shop/data-db-0=snap-1');
});

it.each([
  ['2026-11-19T00:00:00Z', {}, 'blocked'],
  ['2026-11-19T00:00:00Z', ec2VolumeFor('', 'earlier').tags, 'blocked'],
  ['2026-01-01T00:00:00Z', {}, 'satisfied'],
])('only a dump names the disk, and the claim has a snapshot of another one, of %s', async (startTime, own, effect) => {
  const world = {
    objects: [namespaceObject(), nodeObject()],
    volumes: [ec2Volume('vol-0', { createTime: BEFORE, tags: own })],
    snapshots: [ec2Snapshot('snap-1', 'vol-gone', { tags, startTime })],
    files: [{ path: '/m/pv.json', text: JSON.stringify(volume(BEFORE)) }],
  };
  expect((await planIn(ebsRestore, { ...INPUT, manifests: '/m' }, world, told)).effect).toBe(effect);
});

import { expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { quorumCheck } from '../../../src/actions/quorum/check.ts';
import { claimObject, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { changesIn, planIn } from '../planning.ts';

const START = '2026-11-20T10:00:00Z';

function setOf(name: string, replicas: number) {
  const volumeClaimTemplates = [{ metadata: { name: 'data' } }];
  const set = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: { replicas, volumeClaimTemplates },
  };
  return { path: `/runbooks/m/${name}.yaml`, text: JSON.stringify(set) };
}

const around = [namespaceObject(), nodeObject()];
const released = (set: string) => pvObject({ name: `pv-${set}`, handle: `vol-${set}`, claim: `shop/data-${set}-0` });
const volumes = ['db', 'zk'].map((set) => ec2VolumeFor(`vol-${set}`, `data-${set}-0`));
const files = [setOf('db', 1), setOf('zk', 3)];
const given = { namespace: 'shop', manifests: 'm', except: ['zk'] };

it('pv/rebind leaves the claims of an excepted set alone, and does not offer their volumes', async () => {
  const still = { objects: [...around, released('db'), released('zk')], volumes, files };
  const planned = await planIn(pvRebind, given, still, { impactAt: START });
  expect(changesIn(planned).map(({ object }) => object.name)).toEqual(['pv-db', 'data-db-0']);
  expect(JSON.stringify(planned)).not.toContain('--choose shop/data-zk');
});

it('pv/rebind says that it does not follow a choice for a claim that it does not have', async () => {
  const bound = [
    claimObject({ name: 'data-db-0', uid: 'u', volumeName: 'pv-db' }),
    pvObject({ name: 'pv-db', handle: 'vol-db', claim: 'shop/data-db-0', uid: 'u', phase: 'Bound' }),
  ];
  const still = { objects: [...around, ...bound, released('zk')], volumes, files };
  const planned = await planIn(pvRebind, given, still, { impactAt: START, choices: { 'shop/data-zk-0': 'pv-zk' } });
  expect(planned).toMatchObject({ news: [expect.stringContaining('does not follow --choose shop/data-zk-0')] });
});

it.each([
  ['2026-11-20T09:55:00Z', true],
  ['2026-10-01T00:00:00Z', false],
])('pv/rebind offers an earlier incident start for a second volume of %s: %s', async (createTime, isOffered) => {
  const second = [
    claimObject({ name: 'data-db-0', uid: 'u', volumeName: 'pv-2', createdAt: createTime }),
    pvObject({ name: 'pv-2', handle: 'vol-2', claim: 'shop/data-db-0', uid: 'u', phase: 'Bound' }),
  ];
  const disks = [
    ec2VolumeFor('vol-db', 'data-db-0', { createTime: '2026-01-01T00:00:00Z' }),
    ec2VolumeFor('vol-2', 'data-db-0', { createTime }),
  ];
  const still = { objects: [...around, ...second, released('db')], volumes: disks, files };
  const planned = await planIn(pvRebind, given, still, { impactAt: START });
  expect(planned.effect).toBe('blocked');
  expect(JSON.stringify(planned).includes('with an earlier --incident-start')).toBe(isOffered);
});

it.each([
  [3, 'changes'],
  [5, 'blocked'],
])('quorum/check of 3 members, whose set is gone and has %i in its manifest', async (replicas, effect) => {
  const check = { namespace: 'shop', service: 'zookeeper', statefulSet: 'zk', members: 3, stage: 'volumes' };
  const still = { objects: around, files: [setOf('zk', replicas)] };
  expect((await planIn(quorumCheck, { ...check, manifests: 'm' }, still, { impactAt: START })).effect).toBe(effect);
});

it.each([
  [['blog'], true],
  [['blog', 'shop'], false],
])('kube/apply warns of old data in a namespace that a run about %j forgets: %s', async (named, warns) => {
  const still = { objects: [...around, released('db')], volumes, files: [setOf('db', 1)] };
  const planned = await planIn(kubeApply, { path: 'm', namespace: 'shop' }, still, { impactAt: START, named });
  expect(planned.effect).toBe('blocked');
  expect(JSON.stringify(planned).includes('also have workloads of shop')).toBe(warns);
});

import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { ownersOf } from '../../../src/actions/set-owners.ts';
import { belongsTo, setFactsOf } from '../../../src/inventory/workloads.ts';
import { make } from '../../consequences/objects.ts';
import { ec2Snapshot, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';
import { planIn } from '../planning.ts';

it.each([
  ['a member without a volume has the only snapshot', { 'orders-4': '03:00' }, 'blocked'],
  ['its snapshot is much newer', { 'orders-1': '01:00', 'orders-4': '03:00' }, 'blocked'],
  ['both are of one round', { 'orders-1': '03:00', 'orders-4': '03:01' }, 'blocked'],
  ['the other one had a disk hours ago', { 'orders-1': '03:00', 'orders-4': '01:00' }, 'blocked'],
  ['its snapshot is from after the incident start', { 'orders-4': '11:00' }, 'blocked'],
  ['it is of another database', { 'users-4': '03:00' }, 'changes'],
])('one member of CloudNativePG has a volume, and %s', async (_, times, effect) => {
  const snapshots = Object.entries(times).map(([claim, time]) =>
    ec2Snapshot(`snap-${claim}`, `vol-${claim}`, {
      startTime: `2026-11-20T${time}:00Z`,
      tags: ec2VolumeFor('vol', claim).tags,
    }),
  );
  const still = {
    objects: [namespaceObject(), nodeObject(), pvObject({ claim: 'shop/orders-1', handle: 'vol-orders-1' })],
    volumes: [ec2VolumeFor('vol-orders-1', 'orders-1')],
    snapshots,
    files: [
      {
        path: '/runbooks/m/all.yaml',
        text: 'apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: orders}\n',
      },
    ],
  };
  const planned = await planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still, {
    impactAt: '2026-11-20T10:00:00Z',
  });
  expect(planned.effect).toBe(effect);
});

it.each([
  [{ application: 'spilo', 'cluster-name': 'orders' }, 1],
  [{ application: 'spilo', 'cluster-name': 'gone' }, 0],
  [{ application: 'shop', 'cluster-name': 'orders' }, 0],
])('a StatefulSet without an ownerReference, with the labels %j, has %i owner to pause', async (labels, count) => {
  const made = make('apps/v1 StatefulSet shop/orders');
  const set = setFactsOf({ ...made, metadata: { ...made.metadata, labels } });
  const kube = stillWorld({ objects: [make('acid.zalan.do/v1 postgresql shop/orders')] }).kube('cluster');
  const owners = await ownersOf([set], 'shop', kube);
  expect(owners.filter((owner) => belongsTo(set, owner))).toHaveLength(count);
});

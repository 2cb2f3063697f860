import { expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, namespaceObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, planIn } from '../planning.ts';

const CLUSTER = 'apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: orders}\nspec: {instances: 3}\n';
const KAFKA = 'apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: events}\n';

function plan(manifest: string, objects: readonly KubeObject[], impactAt?: string) {
  const files = [{ path: '/runbooks/m/all.yaml', text: manifest }];
  const situation = impactAt === undefined ? {} : { impactAt };
  return planIn(
    kubeApply,
    { path: 'm', namespace: 'shop' },
    { objects: [namespaceObject(), ...objects], files },
    situation,
  );
}

function claim(member: number, role?: string, phase = 'Bound'): KubeObject {
  const name = `orders-${member}`;
  const made = claimObject({ name, phase, annotations: { 'cnpg.io/nodeSerial': String(member) } });
  const labels = { 'cnpg.io/cluster': 'orders', 'cnpg.io/instanceName': name, 'cnpg.io/pvcRole': 'PG_DATA' };
  return {
    ...made,
    metadata: { ...made.metadata, labels: { ...labels, ...(role !== undefined && { 'cnpg.io/instanceRole': role }) } },
  };
}

it('makes a database whose claims its operator will find, and one that never had any', async () => {
  const ready = [claim(1, 'primary'), claim(2, 'replica')];
  expect(await plan(CLUSTER, ready)).toMatchObject({ effect: 'changes' });
  expect(await plan(CLUSTER, [])).toMatchObject({ effect: 'changes' });
  expect(await plan(CLUSTER, [claim(3)])).toMatchObject({ effect: 'changes' });
});

it('makes no database while a volume waits for one of its claims: the operator would make an empty one', async () => {
  const waiting = pvObject({ name: 'old', claim: 'shop/orders-2', phaseSince: '2026-11-20T10:00:00Z' });
  const text = blockedBecause(await plan(CLUSTER, [claim(1, 'primary'), waiting]));
  expect(text).toContain('shop/orders-2 is not there, but old waits for it; pv/rebind comes first');
  expect(text).toContain('add a step before this one: {id: pv-rebind, uses: pv/rebind');
  // of a member that was replaced long before the disaster
  const inUse = pvObject({ name: 'new', claim: 'shop/orders-1', phase: 'Bound' });
  expect(await plan(CLUSTER, [claim(1, 'primary'), waiting, inUse], '2026-12-01T00:00:00Z')).toMatchObject({
    effect: 'changes',
  });
  expect(blockedBecause(await plan(KAFKA, [pvObject({ claim: 'shop/data-0-events-kafka-0' })]))).toContain(
    'pv/rebind comes first',
  );
});

it('makes no database while its claims are not Bound, or lack what the operator looks for, and says what to type', async () => {
  expect(blockedBecause(await plan(CLUSTER, [claim(1, 'primary', 'Pending')]))).toContain(
    'shop/orders-1 is Pending, not Bound',
  );
  const text = blockedBecause(await plan(CLUSTER, [claimObject({ name: 'orders-1' }), claim(2, 'primary')]));
  expect(text).toContain(
    'CloudNativePG finds its claims by labels, and shop/orders-1 lacks them: it would begin an empty database',
  );
  expect(text).toContain(
    `kubectl -n shop patch pvc orders-1 -p '{"metadata":{"labels":{"cnpg.io/cluster":"orders","cnpg.io/instanceName":"orders-1","cnpg.io/pvcRole":"PG_DATA"},"annotations":{"cnpg.io/nodeSerial":"1"}}}'`,
  );
});

it('makes no database of several members while not exactly one of them is the primary', async () => {
  const none = blockedBecause(await plan(CLUSTER, [claim(1), claim(2)]));
  expect(none).toContain('none of its claims says that it was the primary');
  expect(none).toContain(
    'if orders-1 was the primary: kubectl -n shop label pvc orders-1 role=primary cnpg.io/instanceRole=primary --overwrite',
  );
  const two = blockedBecause(await plan(CLUSTER, [claim(1, 'primary'), claim(2, 'primary')]));
  expect(two).toContain('if orders-2 was not: kubectl -n shop label pvc orders-2 role=replica');
});

it('says of a database with whose operator drctl was not tried that it was not', async () => {
  expect(await plan(KAFKA, [])).toMatchObject({
    mind: 'Strimzi: not tried with the operator. drctl knows its objects from the documentation',
  });
  expect(await plan(CLUSTER, [])).not.toHaveProperty('mind');
});

const bound = (...names: string[]) => names.map((name) => claimObject({ name, phase: 'Bound' }));

it('tells the node ids of the pools of a Kafka from the names of its claims', async () => {
  const claims = bound(
    'data-0-events-control-0',
    'data-0-events-big-brokers-10',
    'data-1-events-big-brokers-10',
    'data-0-events-big-brokers-2',
  );
  const said = blockedBecause(await plan(KAFKA, claims));
  expect(said).toContain("annotate kafkanodepool control --overwrite 'strimzi.io/next-node-ids=[0]'");
  expect(said).toContain("annotate kafkanodepool big-brokers --overwrite 'strimzi.io/next-node-ids=[2,10]'");
  expect(blockedBecause(await plan(KAFKA, bound('data-events-all-0', 'data-events-all-1')))).not.toContain('node ids');
});

it('stops for a Kafka with ZooKeeper only where its nodes would get other ids', async () => {
  const kafka = `${KAFKA}spec: {zookeeper: {replicas: 1}}\n`;
  expect(await plan(kafka, bound('data-events-zookeeper-0', 'data-events-kafka-0'))).toMatchObject({
    effect: 'changes',
  });
  expect(blockedBecause(await plan(kafka, bound('data-events-zookeeper-0', 'data-events-pool-3')))).toContain(
    'next-node-ids=[3]',
  );
});

const SINCE = '2026-11-20T10:00:00Z';

/** Provisioned after the disaster, for a claim that is gone again. */
function secondLife(name: string): KubeObject {
  const pv = pvObject({
    name: 'pvc-abcdef12',
    uid: 'abcdef12',
    claim: `shop/${name}`,
    phaseSince: '2026-11-20T10:30:00Z',
  });
  return { ...pv, metadata: { ...pv.metadata, creationTimestamp: '2026-11-20T10:10:00Z' } };
}

it('makes a database on its old claims, though the volume of a member that began empty waits', async () => {
  const old = pvObject({ name: 'old', claim: 'shop/orders-2', phase: 'Bound' });
  expect(await plan(CLUSTER, [claim(2), old, secondLife('orders-1')], SINCE)).toMatchObject({ effect: 'changes' });
});

it('lets a person decide where only a new volume waits', async () => {
  expect(await plan(CLUSTER, [secondLife('orders-1')], SINCE)).toMatchObject({
    effect: 'blocked',
    guards: [{ name: 'new-volume', object: 'shop/orders-1', overridable: true }],
  });
});

it.each([
  ['a driver has made', { name: 'pvc-1' }, CLUSTER, 'blocked'],
  ['Kubernetes has bound before', { name: 'by-hand', boundByController: true }, CLUSTER, 'blocked'],
  ['a driver has made, for another operator', { name: 'pvc-1' }, KAFKA, 'blocked'],
  ['nobody has used', { name: 'local-1' }, CLUSTER, 'changes'],
  [
    'is of another class',
    { name: 'pvc-1' },
    CLUSTER.replace('instances: 3', 'storage: {storageClass: fast}'),
    'changes',
  ],
])('a database beside a free volume that %s', async (_, like, manifest, effect) => {
  const free = pvObject({ ...like, claim: undefined, phase: 'Available', driver: 'driver.longhorn.io' });
  expect(await plan(manifest, [free])).toMatchObject({ effect });
});

it('leaves a Restore of Velero out, and says so: it would write an old backup over the data', async () => {
  const restore = 'apiVersion: velero.io/v1\nkind: Restore\nmetadata: {name: first}\nspec: {backupName: old}\n';
  const planned = await plan(`${CLUSTER}---\n${restore}`, []);
  expect(planned).toMatchObject({
    items: [{ key: 'Cluster/shop/orders' }],
    mind: expect.stringContaining('does not make Restore/first') as string,
  });
});

it('leaves a Backup of Velero out, and says so: it could hide the old backup of that name', async () => {
  const backup = 'apiVersion: velero.io/v1\nkind: Backup\nmetadata: {name: before-upgrade}\nspec: {}\n';
  expect(await plan(`${CLUSTER}---\n${backup}`, [])).toMatchObject({
    items: [{ key: 'Cluster/shop/orders' }],
    mind: expect.stringContaining('does not make Backup/before-upgrade') as string,
  });
});

it('makes no database over a volume that a person has written, unless a claim is on it', async () => {
  const naming = CLUSTER.replace('instances: 3', 'storage: {pvcTemplate: {volumeName: by-hand}}');
  const free = pvObject({ name: 'by-hand', claim: undefined, phase: 'Available' });
  for (const objects of [[], [free]])
    expect(blockedBecause(await plan(naming, objects))).toContain('--choose shop/CLAIM=by-hand');
  const bound = pvObject({ name: 'by-hand', claim: 'shop/orders-1', phase: 'Bound' });
  expect(await plan(naming, [bound, claim(1, 'primary')])).toMatchObject({ effect: 'changes' });
  // it was applied again after the disaster, and the database would find it by a selector or by its class
  expect(await plan(CLUSTER, [free], '2026-10-01T00:00:00Z')).toMatchObject({ effect: 'blocked' });
});

it.each([
  ['CustomResource', ['Cluster/shop/orders']],
  ['Restore', ['Restore/shop/first']],
])('only its own kind asks for a Restore of Velero: %s', async (word, keys) => {
  const text = `${CLUSTER}---\napiVersion: velero.io/v1\nkind: Restore\nmetadata: {name: first}\nspec: {backupName: old}\n`;
  const world = { objects: [namespaceObject()], files: [{ path: '/runbooks/m/all.yaml', text }] };
  const planned = await planIn(kubeApply, { path: 'm', namespace: 'shop', only: [word] }, world);
  expect(planned).toMatchObject({ items: keys.map((key) => ({ key })) });
});

it('lets a person leave out a member whose PersistentVolume somebody wrote after the incident start', async () => {
  const old = pvObject({ name: 'old', claim: 'shop/orders-2', phase: 'Bound' });
  const late = secondLife('orders-1');
  const byHand = { ...late, metadata: { ...late.metadata, name: 'by-hand' } };
  expect(await plan(CLUSTER, [claim(2), old, byHand], SINCE)).toMatchObject({
    guards: [{ name: 'member', object: 'shop/orders-1', overridable: true }],
  });
});

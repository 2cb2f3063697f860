import { describe, expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { unreadyDatabases } from '../../../src/actions/kube/databases.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { prove } from '../../../src/proof/index.ts';
import { make } from '../../consequences/objects.ts';
import { claimObject, ec2VolumeFor, nodeObject, podObject, pvObject } from '../../inventory/objects.ts';
import { stillWorld, type Ec2Snapshot } from '../../inventory/still-world.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const WHOLE = { namespace: 'shop', manifests: 'm' };
const IMPACT = { impactAt: '2026-11-20T10:00:00Z' };
const filesOf = (...objects: readonly KubeObject[]) => [
  { path: '/runbooks/m/a.yaml', text: objects.map((one) => JSON.stringify(one)).join('\n---\n') },
];
const claim = (name: string, more: JsonObject = {}) =>
  make(`v1 PersistentVolumeClaim shop/${name}`, { spec: { accessModes: ['ReadWriteOnce'], ...more } });
const ceph = (name: string, of: string | undefined, phase = 'Bound') =>
  pvObject({ name, claim: of && `shop/${of}`, driver: 'rbd.csi.ceph.com', handle: name, phase, zone: undefined });
const database = (spec: JsonObject = {}) => make('postgresql.cnpg.io/v1 Cluster shop/orders', { spec });

describe('pv/rebuild from a dump, without a cloud', () => {
  const planWith = (manifests: KubeObject[], objects: KubeObject[] = []) =>
    planIn(pvRebuild, WHOLE, { objects: [nodeObject(), ...objects], files: filesOf(...manifests), noCloud: true });

  it('makes every volume that was Bound, also of claims that an operator or a program makes', async () => {
    const dump = [ceph('pv-ada', 'claim-ada'), ceph('pv-2', 'orders-2'), ceph('pv-1', 'orders-1', 'Released')];
    const made = changesIn(await planWith([database(), ...dump])).map(({ object }) => object.name);
    expect(made.toSorted()).toEqual(['pv-2', 'pv-ada']);
  });

  it('makes a static volume that only its claim names, and reserves it', async () => {
    const [made] = changesIn(await planWith([claim('files', { volumeName: 'share' }), ceph('share', undefined)]));
    expect(made?.after).toMatchObject({ spec: { claimRef: { namespace: 'shop', name: 'files' } } });
  });

  it('asks where the claim is on another volume by now, also without an incident start', async () => {
    const live = [claimObject({ name: 'files', uid: 'old-uid', volumeName: 'pv-new' }), ceph('pv-new', 'files')];
    const asked = blockedBecause(await planWith([claim('files'), ceph('pv-old', 'files')], live));
    expect(asked).toContain('--choose shop/files=pv-old');
  });

  it('is not proven while a volume of the dump has no claim', async () => {
    const world = stillWorld({ files: filesOf(ceph('pv-ada', 'claim-ada')), noCloud: true });
    const places = [{ endpoint: 'cluster', namespace: 'shop' }] as const;
    const found = await prove({ places, manifests: ['/runbooks/m'], since: IMPACT.impactAt }, world);
    expect(found).toContainEqual(
      expect.objectContaining({ state: 'unseen', text: expect.stringContaining('pv-ada') as string }),
    );
  });
});

it('pv/rebuild takes the class of each disk of a database from its Cluster', async () => {
  const classes = ['fast', 'log'].map((name) => ({
    ...make(`storage.k8s.io/v1 StorageClass ${name}`),
    provisioner: 'ebs.csi.aws.com',
  }));
  const spec = { storage: { storageClass: 'fast' }, walStorage: { pvcTemplate: { storageClassName: 'log' } } };
  const volumes = [ec2VolumeFor('vol-1', 'orders-1'), ec2VolumeFor('vol-2', 'orders-1-wal')];
  const still = { objects: [nodeObject(), ...classes], volumes, files: filesOf(database(spec)) };
  expect(changesIn(await planIn(pvRebuild, WHOLE, still)).map(({ after }) => after)).toMatchObject([
    { spec: { storageClassName: 'fast' } },
    { spec: { storageClassName: 'log' } },
  ]);
});

it.each([
  [{ walStorage: {} }, 'orders-1-wal'],
  [{ tablespaces: [{ name: 'Cold_Rows' }] }, 'orders-1-tbs-cold-rows'],
])('pv/rebind misses a volume that a member of a database needs beside its data: %j', async (spec, name) => {
  const objects = [nodeObject(), pvObject({ claim: 'shop/orders-1' })];
  const still = { objects, volumes: [ec2VolumeFor('vol-0', 'orders-1')], files: filesOf(database(spec)) };
  expect(blockedBecause(await planIn(pvRebind, WHOLE, still))).toContain(`names claim shop/${name}`);
});

it.each([
  ['Delete', true],
  ['Retain', false],
])('advice to delete a claim whose volume has policy %s keeps the disk first: %s', async (policy, isKeptFirst) => {
  const live = claimObject({ name: 'data', uid: 'old-uid', volumeName: 'pv-0' });
  const objects = [nodeObject(), live, pvObject({ claim: 'shop/data', phase: 'Bound', policy, terminating: true })];
  const still = { objects, volumes: [ec2VolumeFor('vol-0', 'data')] };
  const said = blockedBecause(await planIn(pvRebind, { namespace: 'shop', claims: ['data'] }, still));
  expect(said).toContain('delete its claim');
  expect(/first keep.*patch pv pv-0 .*Retain[^]*delete its claim/.test(said)).toBe(isKeptFirst);
});

it('advice to delete a claim whose volume is being deleted stops its pod first: else the claim stays', async () => {
  const live = claimObject({ name: 'data', uid: 'old-uid', volumeName: 'pv-0' });
  const pv = pvObject({ claim: 'shop/data', phase: 'Bound', terminating: true });
  const still = {
    objects: [nodeObject(), live, pv, podObject({ claim: 'data' })],
    volumes: [ec2VolumeFor('vol-0', 'data')],
  };
  const said = blockedBecause(await planIn(pvRebind, { namespace: 'shop', claims: ['data'] }, still));
  expect(said).toMatch(/keep its object[^]*--replicas=0[^]*then delete its claim/);
});

it.each([
  [{ noCloud: true }, 'a saved copy of its PersistentVolume', 'aws ec2'],
  [{}, 'aws ec2 describe-snapshots', 'saved copy'],
])('advice for a claim of which nothing is found, with %j', async (cloud, says, omits) => {
  const still = { objects: [nodeObject()], ...cloud };
  const said = blockedBecause(await planIn(pvRebind, { namespace: 'shop', claims: ['data'] }, still));
  expect(said).toContain(says);
  expect(said).not.toContain(omits);
});

it('a claim that has only a new, empty volume is told where copies may be', async () => {
  const live = claimObject({ name: 'data', uid: 'old-uid', volumeName: 'pv-0' });
  const objects = [nodeObject(), live, pvObject({ claim: 'shop/data', phase: 'Bound' })];
  const still = { objects, volumes: [ec2VolumeFor('vol-0', 'data', { createTime: '2026-11-20T11:00:00Z' })] };
  const planned = await planIn(pvRebind, { namespace: 'shop', claims: ['data'], newClaims: 'replace' }, still, IMPACT);
  expect(blockedBecause(planned)).toMatch(/velero backup get[^]*--choose shop\/data=ID/);
});

describe('ebs/restore', () => {
  const nodes = ['a', 'b', 'c'].map((zone) => nodeObject(`node-${zone}`, `eu-west-1${zone}`));
  const snapshot = (name: string): Ec2Snapshot => ({
    id: `snap-${name}`,
    volumeId: `vol-gone-${name}`,
    state: 'completed',
    startTime: '2026-11-20T03:00:00Z',
    tags: { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': name },
  });
  const planWith = (manifests: KubeObject[], copied: string[], left: Record<string, string> = {}) => {
    const volumes = Object.entries(left).map(([name, zone], at) => ec2VolumeFor(`vol-${at}`, name, { zone }));
    const still = { objects: nodes, files: filesOf(...manifests), snapshots: copied.map(snapshot), volumes };
    return planIn(ebsRestore, WHOLE, still, IMPACT);
  };
  const zonesOf = async (...given: Parameters<typeof planWith>) =>
    changesIn(await planWith(...given)).map(({ body }) => body['zone']);
  const forge = (more: JsonObject = {}) => {
    const volumes = ['repos', 'db-1'].map((claimName) => ({ persistentVolumeClaim: { claimName } }));
    const pod = make('apps/v1 Deployment shop/forge', { spec: { template: { spec: { volumes, ...more } } } });
    return [pod, claim('repos'), claim('db-1')];
  };

  it('makes the disks of one pod in one zone: that of its other disk, else one where it may run', async () => {
    expect(await zonesOf(forge(), ['repos', 'db-1'])).toEqual(['eu-west-1a', 'eu-west-1a']);
    expect(await zonesOf(forge(), ['db-1'], { repos: 'eu-west-1c' })).toEqual(['eu-west-1c']);
    const nodeSelector = { 'topology.kubernetes.io/zone': 'eu-west-1b' };
    expect(await zonesOf(forge({ nodeSelector }), ['repos', 'db-1'])).toEqual(['eu-west-1b', 'eu-west-1b']);
    expect(await zonesOf([database()], ['orders-1', 'orders-1-wal'])).toEqual(['eu-west-1b', 'eu-west-1b']);
  });

  it('leaves out a member that the operator had replaced, while another one has its disk', async () => {
    expect(await planWith([database()], ['orders-1'], { 'orders-2': 'eu-west-1a' })).toMatchObject({
      effect: 'satisfied',
    });
  });
});

it.each([
  ['KRaft', {}, 1],
  ['ZooKeeper', { zookeeper: {} }, 0],
])('a Kafka with %s over old volumes is left to a person: %i', async (_, spec, count) => {
  const object = make('kafka.strimzi.io/v1beta2 Kafka shop/events', { spec });
  const world = stillWorld({ objects: [claimObject({ name: 'data-0-events-main-0' })] });
  expect(await unreadyDatabases([{ key: 'Kafka events', object }], world.kube('cluster'))).toHaveLength(count);
});

it('offers --lost-cluster where the disks of one claim are of two clusters', async () => {
  const volumes = ['prod', 'staging'].map((cluster) => {
    const disk = ec2VolumeFor(`vol-${cluster}`, 'data');
    return { ...disk, tags: { ...disk.tags, KubernetesCluster: cluster } };
  });
  const still = { objects: [nodeObject()], files: filesOf(claim('data')), volumes };
  expect(blockedBecause(await planIn(pvRebind, WHOLE, still, IMPACT))).toContain(
    'if prod is the cluster that was lost: --lost-cluster prod',
  );
});

it('offers --choose where each member of a database has several disks', async () => {
  const volumes = ['vol-0', 'vol-1'].map((id) => ec2VolumeFor(id, 'orders-1'));
  const still = { objects: [nodeObject()], volumes, files: filesOf(database()) };
  expect(blockedBecause(await planIn(pvRebind, WHOLE, still))).toContain('which disks the database had last');
});

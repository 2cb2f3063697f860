import { describe, expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { Situation } from '../../../src/model/action.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

function resource(type: string, name: string, spec: JsonObject = {}): JsonObject {
  const [apiVersion = '', kind = ''] = type.split(' ');
  return { apiVersion, kind, metadata: { name, namespace: 'shop' }, spec };
}

const CNPG = 'postgresql.cnpg.io/v1 Cluster';
const CRUNCHY = 'postgres-operator.crunchydata.com/v1 PostgresCluster';
const ZALANDO = 'acid.zalan.do/v1 postgresql';
const INPUT = { namespace: 'shop', manifests: 'm' };

/** The volumes of the claims `left` wait for them. Of those in `copied`, only a snapshot is there. */
function world(manifests: readonly JsonObject[], left: readonly string[], copied: readonly string[] = []) {
  const volumes = left.map((name) => pvObject({ name: `pv-${name}`, handle: `vol-${name}`, claim: `shop/${name}` }));
  return {
    objects: [namespaceObject(), nodeObject(), ...volumes],
    volumes: left.map((name) => ec2VolumeFor(`vol-${name}`, name)),
    files: manifests.map((one, at) => ({ path: `/runbooks/m/${at}.yaml`, text: JSON.stringify(one) })),
    snapshots: copied.map((name) => ({
      id: `snap-${name}`,
      volumeId: 'vol-gone',
      state: 'completed' as const,
      startTime: '2026-11-20T03:00:00Z',
      tags: { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': name },
    })),
  };
}

describe('Cluster db has a member db-2, and another Cluster has that name', () => {
  const both = world([resource(CNPG, 'db'), resource(CNPG, 'db-2')], ['db-1', 'db-2', 'db-2-1', 'db-2-2']);
  const choosing = (choices: Situation['choices'] & object) => planIn(pvRebind, INPUT, both, { choices });

  it('the primary of the one is no volume for the other', async () => {
    const planned = await choosing({ 'shop/db-2': 'db-2-1', 'shop/db': 'db-1' });
    const made = changesIn(planned).filter(({ object }) => object.kind === 'PersistentVolumeClaim');
    expect(made.map(({ object }) => object.name).toSorted()).toEqual(['db-1', 'db-2', 'db-2-1', 'db-2-2']);
  });

  it('the primary of the other is still asked for', async () => {
    expect(JSON.stringify(await choosing({ 'shop/db-2': 'db-2-1' }))).toContain('--choose shop/db=');
  });
});

describe('beside a claim that has its volume', () => {
  const other = resource('v1 PersistentVolumeClaim', 'files');

  it.each([CNPG, CRUNCHY, ZALANDO])('a %s without any volume stops the step', async (type) => {
    const planned = await planIn(pvRebind, INPUT, world([other, resource(type, 'db')], ['files']));
    expect(planned).toMatchObject({ effect: 'blocked', guards: [{ object: 'shop/db', overridable: true }] });
  });

  it('a Kafka without any does not', async () => {
    const kafka = resource('kafka.strimzi.io/v1 Kafka', 'bus');
    expect(await planIn(pvRebind, INPUT, world([other, kafka], ['files']))).toMatchObject({ effect: 'changes' });
  });
});

it('a member of Crunchy needs the volume of its log', async () => {
  const database = resource(CRUNCHY, 'db', { instances: [{ name: 'a', walVolumeClaimSpec: {} }] });
  const planned = await planIn(pvRebind, INPUT, world([database], ['db-a-wxyz-pgdata']));
  expect(blockedBecause(planned)).toContain('db-a-wxyz-pgwal');
});

describe('one member has its disk, and another one only a snapshot', () => {
  const zalando = resource(ZALANDO, 'db', { numberOfInstances: 2 });
  const crunchy = resource(CRUNCHY, 'db', { instances: [{ name: 'a' }] });

  it.each([
    [zalando, 'pgdata-db-1', 'pgdata-db-0', {}, 'blocked'],
    [zalando, 'pgdata-db-1', 'pgdata-db-0', { 'shop/pgdata-db-0': 'snap-pgdata-db-0' }, 'changes'],
    [zalando, 'pgdata-db-0', 'pgdata-db-1', {}, 'changes'],
    [crunchy, 'db-a-aaaa-pgdata', 'db-a-zzzz-pgdata', {}, 'blocked'],
    [crunchy, 'db-a-aaaa-pgdata', 'db-repo1', {}, 'changes'],
  ])(
    '%#: the older data must not start first, unless a person says so',
    async (database, left, copied, choices, effect) => {
      const situation = { impactAt: '2026-11-20T10:00:00Z', choices };
      expect(await planIn(ebsRestore, INPUT, world([database], [left], [copied]), situation)).toMatchObject({ effect });
    },
  );
});

describe('a snapshot beside a newer disk', () => {
  const impactAt = '2026-11-20T10:00:00Z';
  const storage = { type: 'persistent-claim' };
  const KAFKA = 'kafka.strimzi.io/v1 Kafka';
  const pool = (name: string): JsonObject => ({
    ...resource(`${KAFKA}NodePool`, name, { roles: [name], storage }),
    metadata: { name, labels: { 'strimzi.io/cluster': 'db' } },
  });
  const kraft = [resource(KAFKA, 'db'), pool('controller'), pool('broker')];
  const zooKeeper = [resource(KAFKA, 'db', { zookeeper: { replicas: 1, storage } })];
  const crunchy = [
    resource(CRUNCHY, 'db', {
      instances: [{ name: 'a', walVolumeClaimSpec: {}, tablespaceVolumes: [{ name: 'big' }] }],
    }),
  ];
  const elastic = [
    resource('elasticsearch.k8s.elastic.co/v1 Elasticsearch', 'db', { nodeSets: [{ name: 'a', count: 2 }] }),
  ];

  it.each([
    ['db-a-aaaa-big-tablespace', 'db-a-aaaa-pgdata', crunchy],
    ['db-a-aaaa-pgdata', 'db-a-aaaa-pgwal', crunchy],
    ['data-db-controller-0', 'data-db-broker-1', kraft],
    ['data-db-zookeeper-0', 'data-db-kafka-0', zooKeeper],
    ['elasticsearch-data-db-es-a-0', 'elasticsearch-data-db-es-a-1', elastic],
  ])('%s beside %s waits for a person', async (copied, left, manifests) => {
    const plan = (choices = {}) => planIn(ebsRestore, INPUT, world(manifests, [left], [copied]), { impactAt, choices });
    expect(blockedBecause(await plan())).toContain(`${left} still has its disk`);
    expect(await plan({ [`shop/${copied}`]: `snap-${copied}` })).toMatchObject({
      effect: 'changes',
      because: expect.stringContaining(`${left} still has its disk`) as string,
    });
  });

  it('counts a volume of another driver', async () => {
    const still = world(elastic, [], ['elasticsearch-data-db-es-a-0']);
    still.objects.push(pvObject({ name: 'efs', handle: 'fs-1', claim: 'shop/elasticsearch-data-db-es-a-1' }));
    expect(blockedBecause(await planIn(ebsRestore, INPUT, still, { impactAt }))).toContain('lose data silently');
  });

  it.each([
    ['pgdata-db-0', 'pgdata-db-1'],
    ['pgdata-db-1', 'pgdata-db-0'],
  ])('does not call %s newer if it was Released before the snapshot', async (left, copied) => {
    const still = world([resource(ZALANDO, 'db', { numberOfInstances: 2 })], [left], [copied]);
    const status = { phase: 'Released', lastPhaseTransitionTime: '2026-11-19T00:00:00Z' };
    const objects = still.objects.map((one) => (one.kind === 'PersistentVolume' ? { ...one, status } : one));
    expect(blockedBecause(await planIn(ebsRestore, INPUT, { ...still, objects }, { impactAt }))).toContain(
      'BEFORE the snapshot',
    );
  });

  it.each([
    [{ backup: { barmanObjectStore: {} } }, true],
    [{ plugins: [{ isWALArchiver: true }] }, true],
    [{}, false],
  ])('tells of the WAL archive of a Cluster with %j: %s', async (spec, tells) => {
    const planned = await planIn(ebsRestore, INPUT, world([resource(CNPG, 'db', spec)], [], ['db-1']), { impactAt });
    expect('lost' in planned && planned.lost?.includes('WAL archive')).toBe(tells);
  });

  const volumeClaimTemplates = ['data', 'log'].map((name) => ({ metadata: { name } }));
  const set = [resource('apps/v1 StatefulSet', 'db', { replicas: 2, volumeClaimTemplates })];

  it.each([
    ['log-db-0', 'data-db-0', true, set],
    ['log-db-1', 'data-db-0', false, set],
    ['data-db-broker-1', 'data-db-controller-0', false, kraft],
  ])('%s beside %s is restored, with a warning: %s', async (copied, left, warns, manifests) => {
    const planned = await planIn(ebsRestore, INPUT, world(manifests, [left], [copied]), { impactAt });
    expect(planned.effect).toBe('changes');
    expect(JSON.stringify(planned).includes('different moments')).toBe(warns);
  });
});

import { describe, expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { guardLabel, type Planned, type Situation } from '../../../src/model/action.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import {
  claimObject,
  ec2Snapshot,
  ec2Volume,
  ec2VolumeFor,
  namespaceObject,
  nodeObject,
  pvObject,
} from '../../inventory/objects.ts';
import { AFTER, BEFORE, SINCE } from '../../proof/shop.ts';
import { blockedBecause, planIn } from '../planning.ts';

const ANY = [0, 1, 2, 3];

/** Ways in which a claim got its volume. `days` is the truth: how many of three days of data it may have. */
const WAYS = {
  disk: { days: [3] },
  'fresh copy': { days: [3], taken: AFTER, diskMade: BEFORE },
  'old snapshot': { days: [1], taken: '2026-11-19T03:00:00Z' },
  snapshot: { days: [2], taken: '2026-11-20T03:00:00Z' },
  'same schedule': { days: [2], taken: '2026-11-20T03:01:00Z' },
  'deleted snapshot': { days: ANY, isNew: true, isFilled: true },
  'released early': { days: ANY, released: '2026-11-19T12:00:00Z' },
  'unused copy': { days: ANY, isFilled: true, isRebuilt: true },
  'copy of an earlier run': { days: ANY, isFilled: true, restored: '2026-11-20T09:50:00Z' },
  'used copy': { days: [3], isFilled: true },
  'replaced disk': { days: ANY, followed: '2026-11-20T03:00:00Z' },
  empty: { days: [0], isNew: true },
  'other driver': { days: [3], driver: 'rbd.csi.ceph.com' },
  'other driver, made by hand': { days: ANY, driver: 'rbd.csi.ceph.com', isNew: true },
} satisfies Record<string, Way>;

interface Way {
  readonly days: readonly number[];
  readonly taken?: string;
  readonly diskMade?: string;
  readonly released?: string;
  /** When somebody restored its disk, before the incident start. */
  readonly restored?: string;
  /** When a snapshot was taken of a later disk of the claim, which is gone. */
  readonly followed?: string;
  readonly driver?: string;
  readonly isNew?: boolean;
  readonly isFilled?: boolean;
  /** Its PersistentVolume is new. */
  readonly isRebuilt?: boolean;
  /** The claim of whose disk its snapshot is. */
  readonly of?: string;
}

function memberOf(name: string, way: Way, isByHand: boolean) {
  const { taken, diskMade, released, driver, isNew = taken !== undefined, isFilled = taken !== undefined } = way;
  const isBound = isByHand && released === undefined;
  const createTime = isNew ? AFTER : (way.restored ?? BEFORE);
  const id = `${driver ? 'image' : 'vol'}-${name}${isNew ? '-new' : ''}`;
  const pv = pvObject({ name, handle: id, claim: `shop/${name}`, uid: `uid-${name}`, ...(driver && { driver }) });
  const status = { phase: isBound ? 'Bound' : 'Released', lastPhaseTransitionTime: released ?? SINCE };
  const tags = way.followed ? ec2VolumeFor(id, name).tags : {};
  return {
    objects: [
      { ...pv, metadata: { ...pv.metadata, creationTimestamp: way.isRebuilt ? AFTER : createTime }, status },
      ...(isBound ? [claimObject({ name, volumeName: name, uid: `uid-${name}`, createdAt: AFTER })] : []),
    ],
    volumes: [
      ...(driver ? [] : [ec2Volume(id, { createTime, tags: {}, ...(isFilled && { snapshotId: `snap-${name}` }) })]),
      ...(diskMade ? [ec2Volume(`vol-${name}`, { createTime: diskMade })] : []),
    ],
    snapshots: [
      ...(taken ? [ec2Snapshot(`snap-${name}`, `vol-${way.of ?? name}`, { startTime: taken, tags })] : []),
      ...(way.followed
        ? [ec2Snapshot(`snap-${name}-later`, `vol-${name}-later`, { startTime: way.followed, tags })]
        : []),
    ],
  };
}

/** A person has chosen each volume, so no other rule asks. */
function plan(
  manifests: readonly JsonObject[],
  ways: Record<string, Way>,
  told: Partial<Situation> = {},
  isByHand = false,
) {
  const members = Object.entries(ways).map(([name, way]) => memberOf(name, way, isByHand));
  const world = {
    objects: [namespaceObject(), nodeObject(), ...members.flatMap(({ objects }) => objects)],
    volumes: members.flatMap(({ volumes }) => volumes),
    snapshots: members.flatMap(({ snapshots }) => snapshots),
    files: [{ path: '/m/all.json', text: JSON.stringify({ kind: 'List', items: manifests }) }],
  };
  const chosen = Object.fromEntries(Object.keys(ways).map((name) => [`shop/${name}`, name]));
  const situation = { impactAt: SINCE, ...told, choices: { ...chosen, ...told.choices } };
  return planIn(pvRebind, { namespace: 'shop', manifests: '/m' }, world, situation);
}

function resource(type: string, spec: JsonObject = {}, name = 'db'): JsonObject {
  const [apiVersion = '', kind = ''] = type.split(' ');
  return { apiVersion, kind, metadata: { name, namespace: 'shop', labels: { 'strimzi.io/cluster': 'db' } }, spec };
}

function stopsOf(planned: Planned) {
  const guards = planned.effect === 'blocked' ? (planned.guards ?? []) : [];
  return guards.flatMap((one) => (one.name === 'older-data' ? { guard: guardLabel(one), evidence: one.evidence } : []));
}

const storage = { type: 'persistent-claim' };
const KAFKA = 'kafka.strimzi.io/v1 Kafka';
const zalando = [resource('acid.zalan.do/v1 postgresql', { numberOfInstances: 2 })];
const cnpg = (spec = {}) => [resource('postgresql.cnpg.io/v1 Cluster', spec)];
const crunchy = (set = {}) => [
  resource('postgres-operator.crunchydata.com/v1 PostgresCluster', { instances: [{ name: 'a', ...set }] }),
];
const kraft = [
  resource(KAFKA),
  ...['controller', 'broker'].map((role) =>
    resource(`${KAFKA}NodePool`, { roles: [role], replicas: 1, storage }, role),
  ),
];
const elastic = [resource('elasticsearch.k8s.elastic.co/v1 Elasticsearch', { nodeSets: [{ name: 'a', count: 2 }] })];

describe.each([
  ['pgdata-db-0', 'pgdata-db-1', 'the first', zalando, {}],
  ['db-2', 'db-1', 'the first', cnpg(), { 'shop/db': 'db-2' }],
  ['db-1', 'db-1-wal', 'either', cnpg({ walStorage: {} }), {}],
  ['db-a-aaaa-pgdata', 'db-a-zzzz-pgdata', 'either', crunchy({ replicas: 2 }), {}],
  ['db-a-aaaa-pgdata', 'db-a-aaaa-pgwal', 'either', crunchy({ walVolumeClaimSpec: {} }), {}],
  ['db-a-aaaa-pgdata', 'db-a-aaaa-big-tablespace', 'either', crunchy({ tablespaceVolumes: [{ name: 'big' }] }), {}],
  ['db-a-aaaa-pgdata', 'db-repo1', 'neither', crunchy(), {}],
  ['data-db-controller-0', 'data-db-broker-1', 'the first', kraft, {}],
  [
    'data-db-zookeeper-0',
    'data-db-kafka-0',
    'the first',
    [resource(KAFKA, { zookeeper: { replicas: 1, storage } })],
    {},
  ],
  ['elasticsearch-data-db-es-a-0', 'elasticsearch-data-db-es-a-1', 'either', elastic, {}],
])('of %s and %s, older data on %s does harm', (first, second, harmful, manifests, choices) => {
  const mayLack = (one: Way, other: Way): boolean => Math.min(...one.days) < Math.max(...other.days);

  it.each([false, true])('the step stops exactly then (bound by hand: %s)', async (isByHand) => {
    const wrong: string[] = [];
    for (const [a, one] of Object.entries(WAYS))
      for (const [b, other] of Object.entries(WAYS)) {
        const planned = await plan(manifests, { [first]: one, [second]: other }, { choices }, isByHand);
        const mustStop =
          harmful !== 'neither' && (mayLack(one, other) || (harmful === 'either' && mayLack(other, one)));
        if (stopsOf(planned).length > 0 !== mustStop) wrong.push(`${a} and ${b}: ${planned.because ?? ''}`);
      }
    expect(wrong).toEqual([]);
  });
});

it('an override holds for the same volumes only, and the loss is told', async () => {
  const ways = { 'pgdata-db-0': WAYS['old snapshot'], 'pgdata-db-1': WAYS.snapshot };
  const stopped = await plan(zalando, ways);
  expect(blockedBecause(stopped)).toContain('create-volume --snapshot-id snap-pgdata-db-1');
  const overrides = stopsOf(stopped);
  const accepted = await plan(zalando, ways, { overrides });
  expect(accepted.effect).toBe('changes');
  expect(accepted.lost).toContain('can become the leader');
  expect(stopsOf(await plan(zalando, { ...ways, 'pgdata-db-1': WAYS.disk }, { overrides }))).toHaveLength(1);
});

it('a fresh snapshot of a restored disk has no fresh data', async () => {
  const ways = { 'pgdata-db-0': { ...WAYS['fresh copy'], diskMade: AFTER }, 'pgdata-db-1': WAYS.snapshot };
  expect(stopsOf(await plan(zalando, ways))).toHaveLength(1);
});

it.each([
  [2, WAYS.disk, false],
  [1, WAYS.disk, true],
  [2, { ...WAYS.disk, isRebuilt: true }, true],
  [2, WAYS['deleted snapshot'], true],
])('%#: the stop says where the other member may be the older one', async (numberOfInstances, way, isUnsure) => {
  const text = blockedBecause(
    await plan([{ ...zalando[0], spec: { numberOfInstances } }], { 'pgdata-db-0': WAYS.snapshot, 'pgdata-db-1': way }),
  );
  expect(text.includes('cannot tell which is newer')).toBe(isUnsure);
});

it('the data of one member does not fit the log of another', async () => {
  const ways = {
    'db-a-aaaa-pgdata': { days: [3], taken: AFTER, of: 'db-a-bbbb-pgdata' },
    'db-a-aaaa-pgwal': WAYS.disk,
    'db-a-bbbb-pgdata': WAYS.disk,
    'db-a-bbbb-pgwal': WAYS.disk,
  };
  expect(blockedBecause(await plan(crunchy({ replicas: 2, walVolumeClaimSpec: {} }), ways))).toContain(
    'would not fit together',
  );
});

it.each([[elastic], [kraft]])('%#: a database that asks for claims does not start without any', async (manifests) => {
  const planned = await plan([...manifests, resource('v1 PersistentVolumeClaim', {}, 'old')], { old: WAYS.disk });
  expect(blockedBecause(planned)).toContain('would make new, empty ones');
});

it.each([
  [[0], 1],
  [[0, 1], 0],
])('a person has written the manifests of the volumes of members %j', async (written, stops) => {
  const wayOf = (at: number) => WAYS[written.includes(at) ? 'other driver, made by hand' : 'other driver'];
  const manifests = written.map((at) => {
    const name = `pgdata-db-${at}`;
    return resource('v1 PersistentVolume', memberOf(name, wayOf(at), false).objects[0]?.['spec'] as JsonObject, name);
  });
  expect(
    stopsOf(await plan([...zalando, ...manifests], { 'pgdata-db-0': wayOf(0), 'pgdata-db-1': wayOf(1) })),
  ).toHaveLength(stops);
});

const set = (replicas: number, ...names: string[]) => [
  resource('apps/v1 StatefulSet', { replicas, volumeClaimTemplates: names.map((name) => ({ metadata: { name } })) }),
];

it.each([
  [set(1, 'data', 'log'), { 'data-db-0': WAYS.disk, 'log-db-0': WAYS.snapshot }, 'different moments'],
  [set(2, 'data'), { 'data-db-0': WAYS.snapshot, 'data-db-1': WAYS.disk }, 'they lose what is newer'],
  [kraft, { 'data-db-controller-0': WAYS.disk, 'data-db-broker-1': WAYS.snapshot }, 'they lose what is newer'],
  [cnpg({ walStorage: {} }), { 'db-1': WAYS.snapshot, 'db-1-wal': WAYS['same schedule'] }, 'different moments'],
])('%#: the question warns where the harm is not known', async (manifests, ways, text) => {
  expect(await plan(manifests, ways)).toMatchObject({
    effect: 'changes',
    mind: expect.stringContaining(text) as string,
  });
});

it.each<[string, Way]>([
  ['a disk that may be empty', { days: ANY, taken: AFTER }],
  ['a disk that was replaced', { ...WAYS['fresh copy'], ...WAYS['replaced disk'] }],
])('a late snapshot of %s does not lead unasked', async (_, way) => {
  expect(stopsOf(await plan(zalando, { 'pgdata-db-0': way, 'pgdata-db-1': WAYS.snapshot }))).toHaveLength(1);
});

it.each([
  ['2026-11-20T02:59:58Z', 1],
  ['2026-11-20T03:00:02Z', 1],
  ['2026-11-19T03:00:00Z', 0],
])('beside a snapshot of 03:00, another disk of that claim has one of %s', async (followed, stops) => {
  const ways = { 'pgdata-db-0': { ...WAYS.snapshot, followed }, 'pgdata-db-1': WAYS.snapshot };
  expect(stopsOf(await plan(zalando, ways))).toHaveLength(stops);
});

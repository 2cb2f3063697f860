import { expect, it } from 'vitest';
import { misfitOf } from '../../../src/actions/kube/database-members.ts';
import { unreadyDatabases } from '../../../src/actions/kube/databases.ts';
import { tierOf } from '../../../src/actions/kube/order.ts';
import { expectedClaimsOf } from '../../../src/actions/pv/expected-claims.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { operatorOf } from '../../../src/inventory/operators/index.ts';
import { emptyMembersText, lostBackupsText, madeEarlyText } from '../../../src/inventory/operators/members.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';
import { planIn } from '../planning.ts';

function resource(type: string, spec: JsonObject, name = 'db', labels = {}): KubeObject {
  const [apiVersion = '', kind = ''] = type.split(' ');
  return { apiVersion, kind, metadata: { name, namespace: 'shop', labels }, spec };
}

const crunchy = (...instances: JsonObject[]) =>
  resource('postgres-operator.crunchydata.com/v1 PostgresCluster', { instances });
const zalando = (numberOfInstances: number) => resource('acid.zalan.do/v1 postgresql', { numberOfInstances });
const elastic = (name: string, count: number) =>
  resource('elasticsearch.k8s.elastic.co/v1 Elasticsearch', { nodeSets: [{ name, count }] });
const ES = 'elasticsearch-data-db-es';

/** Each claim is Bound and has the labels of the operator, unless `labels` says others. */
async function unready(
  database: KubeObject,
  claims: readonly string[],
  labels: Record<string, object> = {},
  beside: KubeObject[] = [],
) {
  const objects = claims.map((name) => ({
    ...resource(
      'v1 PersistentVolumeClaim',
      {},
      name,
      labels[name] ?? operatorOf(database)?.marksOf(database, name)?.labels,
    ),
    status: { phase: 'Bound' },
  }));
  const [found] = await unreadyDatabases(
    [{ key: 'db', object: database }],
    stillWorld({ objects }).kube('cluster'),
    beside,
  );
  return found;
}

it.each([
  ['Crunchy with a disk of an earlier life', crunchy({ name: 'a' }), ['db-a-aaaa-pgdata', 'db-a-bbbb-pgdata']],
  ['Crunchy with fewer tablespaces', crunchy({ name: 'a' }), ['db-a-aaaa-pgdata', 'db-a-aaaa-big-tablespace']],
  ['Zalando with fewer members', zalando(1), ['pgdata-db-0', 'pgdata-db-1']],
  ['Elastic with fewer members', elastic('hot', 1), [`${ES}-hot-0`, `${ES}-hot-1`]],
  ['Elastic with another nodeSet', elastic('hot', 1), [`${ES}-hot-0`, `${ES}-default-0`]],
])('%s is not made, until a person leaves a claim out', async (_, database, claims) => {
  const [, last = ''] = claims;
  expect((await unready(database, claims))?.next.join()).toContain(`label pvc ${last} drctl/left-out=true`);
  expect(await unready(database, claims, { [last]: { 'drctl/left-out': 'true' } })).toBeUndefined();
});

it('no label leaves out a claim that a member mounts by its name', async () => {
  const found = await unready(zalando(2), ['pgdata-db-1'], { 'pgdata-db-1': { 'drctl/left-out': 'true' } });
  expect(found?.because).toContain('its first member has no claim pgdata-db-0');
});

it('a claim that still has the labels of its operator is not left out', async () => {
  const [database, old] = [crunchy({ name: 'a' }), 'db-a-aaaa-pgdata'];
  const labels = { ...operatorOf(database)?.marksOf(database, old)?.labels, 'drctl/left-out': 'true' };
  const found = await unready(database, [old, 'db-a-bbbb-pgdata'], { [old]: labels });
  expect(found?.next.join()).toContain('postgres-operator.crunchydata.com/cluster-');
});

it.each([
  ['Crunchy with a log and backups', crunchy({ name: 'a' }), ['db-a-aaaa-pgdata', 'db-a-aaaa-pgwal', 'db-repo1']],
  ['Crunchy with two sets', crunchy({ name: 'a' }, { name: 'b' }), ['db-a-aaaa-pgdata', 'db-b-bbbb-pgdata']],
  ['Crunchy with two replicas', crunchy({ name: 'a', replicas: 2 }), ['db-a-aaaa-pgdata', 'db-a-bbbb-pgdata']],
  ['Zalando without its last member', zalando(2), ['pgdata-db-0']],
  ['Zalando without any claim', zalando(2), []],
  ['Elastic without its first member', elastic('hot', 3), [`${ES}-hot-2`, `${ES}-hot-1`]],
])('%s is made', async (_, database, claims) => {
  expect(await unready(database, claims)).toBeUndefined();
});

it('Zalando is not made while only a later member has data', async () => {
  expect((await unready(zalando(2), ['pgdata-db-1']))?.next.join()).toContain('--choose shop/pgdata-db-0=SNAPSHOT');
});

it('the rebind names the volumes of a nodeSet that had another name', async () => {
  const old = `${ES}-default-0`;
  expect(await rebindOver(elastic('hot', 1), [old])).toMatchObject({
    effect: 'blocked',
    because: expect.stringContaining(`One is left of ${old}`) as string,
  });
});

const volumes = [0, 2].map((id) => ({ id, type: 'persistent-claim' }));
const storage = { type: 'jbod', volumes: [...volumes, { id: 3, type: 'ephemeral' }] };
const KAFKA = 'kafka.strimzi.io/v1 Kafka';

it.each([
  ['a pool', [resource(KAFKA, {}), resource(`${KAFKA}NodePool`, { storage }, 'kafka', { 'strimzi.io/cluster': 'db' })]],
  ['a Kafka without pools', [resource(KAFKA, { kafka: { storage } })]],
])('a node of %s that has one of its jbod claims needs all', (_, manifests) => {
  const claims = expectedClaimsOf({ namespace: 'shop', awaited: ['data-0-db-kafka-4'] }, manifests);
  expect(claims.map(({ name }) => name)).toEqual(['data-0-db-kafka-4', 'data-2-db-kafka-4']);
});

it('brokers need the volumes of their ZooKeeper', () => {
  const kafka = resource(KAFKA, { zookeeper: { replicas: 2, storage: { type: 'persistent-claim' } } });
  const claims = expectedClaimsOf({ namespace: 'shop', awaited: ['data-db-kafka-0'] }, [kafka]);
  expect(claims.map(({ name }) => name)).toEqual(['data-db-kafka-0', 'data-db-zookeeper-0', 'data-db-zookeeper-1']);
});

it('a Kafka with fewer brokers than claims is not made', async () => {
  const kafka = resource(KAFKA, { kafka: { replicas: 1 }, zookeeper: {} });
  expect((await unready(kafka, ['data-db-kafka-0', 'data-db-kafka-1']))?.because).toContain('claims data-db-kafka-1');
  expect(await unready(kafka, ['data-db-kafka-0', 'data-db-zookeeper-2'])).toBeUndefined();
});

function rebindOver(database: KubeObject, claims: readonly string[]) {
  const pvs = claims.map((claim, at) => pvObject({ name: `pv-${at}`, claim: `shop/${claim}`, handle: `vol-${at}` }));
  const still = {
    objects: [namespaceObject(), nodeObject(), ...pvs],
    volumes: claims.map((claim, at) => ec2VolumeFor(`vol-${at}`, claim)),
    files: [{ path: '/runbooks/m/all.yaml', text: JSON.stringify(database) }],
  };
  return planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still);
}

it.each([[['db-repo1']], [['db-repo1', 'db-old-aaaa-pgdata']], [['db-a-aaaa-pgwal']]])(
  'Crunchy has no data on %j',
  async (claims) => {
    expect(await rebindOver(crunchy({ name: 'a' }), claims)).toMatchObject({
      effect: 'blocked',
      because: expect.stringContaining('no volume of PostgresCluster shop/db with its data') as string,
    });
  },
);

it.each([
  [3, true],
  [1, false],
])('Crunchy with %i members and one disk gets a warning: %s', async (replicas, warns) => {
  const planned = await rebindOver(crunchy({ name: 'a', replicas }), ['db-a-aaaa-pgdata']);
  expect(planned.effect).toBe('changes');
  expect(JSON.stringify(planned).includes('may begin an empty database')).toBe(warns);
});

it('a member of Crunchy needs its tablespaces, with their labels', () => {
  const database = crunchy({ name: 'a', tablespaceVolumes: [{ name: 'big' }] });
  const [tablespace] = expectedClaimsOf({ namespace: 'shop', awaited: ['db-a-aaaa-pgdata'] }, [database]);
  expect(tablespace).toMatchObject({
    name: 'db-a-aaaa-big-tablespace',
    labels: {
      'postgres-operator.crunchydata.com/instance': 'db-a-aaaa',
      'postgres-operator.crunchydata.com/role': 'tablespace',
      'postgres-operator.crunchydata.com/data': 'big',
    },
  });
});

it.each([
  [{ type: 'jbod', volumes: volumes.slice(0, 1) }, 'data-db-kafka-1', 'data-0-db-kafka-1'],
  [{ type: 'persistent-claim' }, 'data-0-db-kafka-1', 'data-db-kafka-1'],
])('a broker with storage %j would not use %s', async (now, old, wanted) => {
  expect(await rebindOver(resource(KAFKA, { kafka: { storage: now } }), [old])).toMatchObject({
    effect: 'blocked',
    because: expect.stringContaining(wanted) as string,
  });
});

it('nobody is told to start a Kafka whose controllers have no claim', () => {
  const kafka = resource(KAFKA, {});
  const pool = (name: string, role: string) =>
    resource(`${KAFKA}NodePool`, { roles: [role] }, name, { 'strimzi.io/cluster': 'db' });
  const told = (...claims: string[]) =>
    operatorOf(kafka)?.byHand?.(kafka, claims, [pool('main', 'broker'), pool('ctl', 'controller')]);
  expect(told('data-db-main-0')?.because).toContain('pool ctl, have no claim');
  expect(told('data-db-main-0', 'data-db-ctl-1')?.because).toContain('a new cluster id');
});

it.each([
  [crunchy({ name: 'a', replicas: 2 }), '1 of 2 members of instance set a'],
  [crunchy({ name: 'a' }, { name: 'b' }), '0 of 1 members of instance set b'],
])('Crunchy is not made while a member without data would start (%#)', async (database, text) => {
  expect((await unready(database, ['db-a-aaaa-pgdata']))?.because).toContain(text);
  expect(await unready(database, [])).toBeUndefined();
});

const ONE = { type: 'persistent-claim', class: 'fast' };
const mainPool = (spec: JsonObject) =>
  resource(`${KAFKA}NodePool`, { replicas: 1, storage: ONE, ...spec }, 'main', { 'strimzi.io/cluster': 'db' });

it.each([
  ['fewer nodes', {}, ['data-db-main-0', 'data-db-main-7'], 'claims data-db-main-0, data-db-main-7'],
  ['another name', {}, ['data-db-old-0'], 'claims data-db-old-0'],
  ['no storage any more', { storage: { type: 'ephemeral' } }, ['data-db-main-0'], 'claims data-db-main-0'],
  ['most controllers empty', { replicas: 3, roles: ['controller'] }, ['data-db-main-0'], '2 of its 3 controllers'],
  ['one controller empty', { replicas: 3, roles: ['controller'] }, ['data-db-main-0', 'data-db-main-2'], 'cluster id'],
  ['fewer volumes', { storage }, ['data-0-db-main-7', 'data-1-db-main-7'], 'claims data-1-db-main-7.'],
  ['two volumes of one node', { storage }, ['data-0-db-main-7', 'data-2-db-main-7'], 'cluster id'],
  ['a neighbour of a longer name', {}, ['data-db-main-0', 'data-db-eu-main-0', 'data-db-ui-0'], 'cluster id'],
])('a pool with %s', async (_, spec, claims, text) => {
  const beside = [mainPool(spec), resource(KAFKA, {}, 'db-eu'), resource('apps/v1 StatefulSet', {}, 'db-ui')];
  expect((await unready(resource(KAFKA, {}), claims, {}, beside))?.because).toContain(text);
});

it('whoever is to make a Kafka by hand hears first which nodes start empty', async () => {
  const found = await unready(resource(KAFKA, {}), ['data-db-main-0'], {}, [mainPool({ replicas: 3 })]);
  expect(found?.next[0]).toContain('has data for 1 of 3 members of pool main');
});

it('nodes of a pool without a volume are counted', () => {
  const told = (replicas: number) =>
    emptyMembersText(resource(KAFKA, {}), ['data-db-main-4'], [mainPool({ replicas })]);
  expect(told(3)).toBe('Kafka db has data for 1 of 3 members of pool main. The others start EMPTY');
  expect(told(1)).toBeUndefined();
});

it('a repository of Crunchy without a volume is named, unless it is in a bucket', () => {
  const repos = [
    { name: 'repo1', volume: {} },
    { name: 'repo2', s3: {} },
  ];
  const spec = { instances: [{ name: 'a' }], backups: { pgbackrest: { repos } } };
  const database = resource('postgres-operator.crunchydata.com/v1 PostgresCluster', spec);
  expect(lostBackupsText(database, ['db-a-abcd-pgdata'])).toContain('no volume of claim db-repo1, which');
  expect(lostBackupsText(database, ['db-a-abcd-pgdata', 'db-repo1'])).toBeUndefined();
  expect(lostBackupsText(database, ['uploads'])).toBeUndefined();
});

const ofClass = (storageClassName: string) => ({ storageClassName });
const WITH_CLASSES = resource('postgres-operator.crunchydata.com/v1 PostgresCluster', {
  instances: [
    {
      name: 'a',
      dataVolumeClaimSpec: ofClass('data'),
      walVolumeClaimSpec: ofClass('log'),
      tablespaceVolumes: [{ name: 'big', dataVolumeClaimSpec: ofClass('cold') }],
    },
  ],
  backups: { pgbackrest: { repos: [{ name: 'repo1', volume: { volumeClaimSpec: ofClass('cheap') } }] } },
});

it.each([
  ['db-a-aaaa-pgdata', 'data', WITH_CLASSES],
  ['db-a-aaaa-pgwal', 'log', WITH_CLASSES],
  ['db-a-aaaa-big-tablespace', 'cold', WITH_CLASSES],
  ['db-repo1', 'cheap', WITH_CLASSES],
  ['uploads', undefined, WITH_CLASSES],
  ['data-db-main-11', 'fast', resource(KAFKA, {})],
  ['data-db-main-1', 'zone-b', resource(KAFKA, {})],
  ['data-0-db-main-1', undefined, resource(KAFKA, {})],
])('the manifest of its database says that %s is of class %s', (claim, expected, database) => {
  const pool = mainPool({ storage: { ...ONE, overrides: [{ broker: 1, class: 'zone-b' }] } });
  expect(operatorOf(database)?.storageOf?.(database, claim, [pool])?.storageClass).toBe(expected);
});

it('a member of Crunchy does not start without its tablespace', async () => {
  const found = await unready(WITH_CLASSES, ['db-a-aaaa-pgdata', 'db-a-aaaa-pgwal']);
  expect(found?.because).toContain('lacks db-a-aaaa-big-tablespace');
});

it('a claim that Crunchy has taken over is a member', async () => {
  const database = resource('postgres-operator.crunchydata.com/v1 PostgresCluster', {
    instances: [{ name: 'a', replicas: 2 }],
    dataSource: { volumes: { pgDataVolume: { pvcName: 'legacy' } } },
  });
  const claims = ['db-a-aaaa-pgdata', 'legacy'];
  expect(await rebindOver(database, claims)).toMatchObject({ items: claims.map((key) => ({ key })) });
  expect((await unready(database, ['db-a-aaaa-pgdata']))?.because).toContain('first member has no claim legacy');
  expect(await unready(database, claims)).toBeUndefined();
});

it('a Kafka comes after its topics, and one on new volumes needs its old id', () => {
  expect(tierOf('Kafka')).toBeGreaterThan(tierOf('KafkaTopic'));
  expect(madeEarlyText(resource(KAFKA, {}), ['data-db-main-0'])).toContain('status.clusterId');
  expect(madeEarlyText(resource(KAFKA, {}), ['uploads'])).toBeUndefined();
});

it('a member of CloudNativePG does not start without its log', () => {
  const database = resource('postgresql.cnpg.io/v1 Cluster', { walStorage: {} });
  expect(misfitOf(database, ['db-1'], [])?.because).toContain('lacks db-1-wal');
  expect(misfitOf(database, ['db-1', 'db-1-wal'], [])).toBeUndefined();
});

it.each([
  ['db-1-wal', { walStorage: {} }],
  ['db-1-tbs-very-cold', { tablespaces: [{ name: 'very_cold' }] }],
])('CloudNativePG is not made until its manifest has a place for %s', (claim, spec) => {
  const misfit = (given: JsonObject) => misfitOf(resource('postgresql.cnpg.io/v1 Cluster', given), ['db-1', claim], []);
  expect(misfit({})?.because).toContain(`claims ${claim}.`);
  expect(misfit(spec)).toBeUndefined();
});

it('each claim template of a nodeSet gives claims', () => {
  const volumeClaimTemplates = ['elasticsearch-data', 'more'].map((name) => ({
    metadata: { name },
    spec: ofClass(name),
  }));
  const database = { ...elastic('a', 1), spec: { nodeSets: [{ name: 'a', count: 1, volumeClaimTemplates }] } };
  const claims = expectedClaimsOf({ namespace: 'shop', awaited: [`${ES}-a-0`] }, [database]);
  expect(claims.map(({ name }) => name)).toEqual([`${ES}-a-0`, 'more-db-es-a-0']);
  expect(operatorOf(database)?.storageOf?.(database, 'more-db-es-a-0', [])?.storageClass).toBe('more');
});

it.each([
  [['staging'], true],
  [['staging', 'prod'], false],
])('disks of a database in %j block the run before any PersistentVolume is made: %s', async (clusters, isLasting) => {
  const volumes = clusters.map((name) => {
    const disk = ec2VolumeFor(`vol-${name}`, 'pgdata-db-0');
    return { ...disk, tags: { ...disk.tags, [`kubernetes.io/cluster/${name}`]: 'owned' } };
  });
  const files = [{ path: '/m/db.yaml', text: JSON.stringify(zalando(1)) }];
  const cluster = { uid: 'new', servers: [], hasArgocd: true, lost: ['prod'] };
  const planned = await planIn(pvRebind, { namespace: 'shop', manifests: '/m' }, { volumes, files }, { cluster });
  expect('lasting' in planned).toBe(isLasting);
});

it('a Kafka with ZooKeeper and a Topic Operator is not made on its old volumes', async () => {
  const kafka = resource(KAFKA, { kafka: { replicas: 1 }, zookeeper: {}, entityOperator: { topicOperator: {} } });
  expect((await unready(kafka, ['data-db-kafka-0', 'data-db-zookeeper-0']))?.because).toContain('DELETE each topic');
  expect(await unready(kafka, [])).toBeUndefined();
});

it.each([{ 'node.roles': ['data'] }, { node: { roles: [] } }, { 'node.master': false }])(
  'an Elasticsearch needs the claim of its master, and not those of nodes with %j',
  async (config) => {
    const nodeSets = [
      { name: 'master', count: 1 },
      { name: 'hot', count: 2, config },
    ];
    const database = { ...elastic('', 0), spec: { nodeSets } };
    expect((await unready(database, [`${ES}-hot-0`, `${ES}-hot-1`]))?.because).toContain('1 of its 1 master nodes');
    expect(await unready(database, [`${ES}-master-0`])).toBeUndefined();
  },
);

it.each([
  ['data', { type: 'persistent-claim' }],
  ['data-4', { type: 'jbod', volumes: [{ id: 4, type: 'persistent-claim' }] }],
])('a Kafka without pools awaits claim %s of each broker, and needs no ids', async (start, storage) => {
  const database = resource('kafka.strimzi.io/v1beta2 Kafka', { kafka: { replicas: 3, storage }, zookeeper: {} });
  const all = [0, 1, 2].map((id) => `${start}-db-kafka-${id}`);
  const awaited = all.slice(1, 2);
  expect(expectedClaimsOf({ namespace: 'shop', awaited }, [database]).map(({ name }) => name)).toEqual(all);
  expect(await unready(database, awaited)).toBeUndefined();
});

it('CloudNativePG is not made over more members than it has instances; a member is left out with its log', () => {
  const cluster = (instances: number) => resource('postgresql.cnpg.io/v1 Cluster', { instances, walStorage: {} });
  const claims = ['db-1', 'db-1-wal', 'db-4', 'db-4-wal'];
  expect(misfitOf(cluster(2), claims, [])).toBeUndefined();
  expect(misfitOf(cluster(1), claims, [])?.next.at(-1)).toContain('label pvc db-4 db-4-wal drctl/left-out=true');
});

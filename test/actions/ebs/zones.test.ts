import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { placeFor } from '../../../src/actions/ebs/zones.ts';
import { nodeFactsOf } from '../../../src/inventory/survey.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import type { Still } from '../../inventory/still-world.ts';
import { changesIn, planIn } from '../planning.ts';

const ZONE = 'topology.kubernetes.io/zone';
const nodeSelector = { [ZONE]: 'eu-west-1c' };
const nodeAffinity = {
  requiredDuringSchedulingIgnoredDuringExecution: {
    nodeSelectorTerms: [{ matchExpressions: [{ key: ZONE, operator: 'In', values: ['eu-west-1c'] }] }],
  },
};
const affinity = { nodeAffinity };

function object(type: string, spec: JsonObject, name = 'db', labels = {}): KubeObject {
  const [apiVersion = '', kind = ''] = type.split(' ');
  return { apiVersion, kind, metadata: { name, namespace: 'shop', labels }, spec };
}

/** Only a snapshot is left of the claim, and there are nodes in three zones. */
async function planFor(claim: string, manifests: readonly KubeObject[], { objects = [], ...still }: Still = {}) {
  const tags = { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': claim };
  const planned = await planIn(
    ebsRestore,
    { namespace: 'shop', claims: [claim], ...(manifests.length > 0 && { manifests: 'm' }) },
    {
      ...still,
      objects: [...['a', 'b', 'c'].map((zone) => nodeObject(`node-${zone}`, `eu-west-1${zone}`)), ...objects],
      files: manifests.map((one, at) => ({ path: `/runbooks/m/${at}.yaml`, text: JSON.stringify(one) })),
      snapshots: [{ id: 'snap-0', volumeId: 'vol-gone', state: 'completed', startTime: '2026-11-20T03:00:00Z', tags }],
    },
    { impactAt: '2026-11-20T10:00:00Z' },
  );
  return {
    zone: changesIn(planned)[0]?.body['zone'],
    isGuess: JSON.stringify(planned).includes('drctl has picked one'),
  };
}

const KAFKA = 'kafka.strimzi.io/v1 Kafka';
const pool = object(`${KAFKA}NodePool`, { template: { pod: { affinity } } }, 'east', { 'strimzi.io/cluster': 'db' });

it.each([
  ['db-3', [object('postgresql.cnpg.io/v1 Cluster', { affinity: { nodeSelector } })]],
  ['db-3', [object('postgresql.cnpg.io/v1 Cluster', { affinity })]],
  ['pgdata-db-0', [object('acid.zalan.do/v1 postgresql', { nodeAffinity })]],
  [
    'db-two-abcd-pgdata',
    [
      object('postgres-operator.crunchydata.com/v1 PostgresCluster', {
        instances: [{ name: 'one' }, { name: 'two', affinity }],
      }),
    ],
  ],
  [
    'db-repo1',
    [
      object('postgres-operator.crunchydata.com/v1 PostgresCluster', {
        backups: { pgbackrest: { repoHost: { affinity } } },
      }),
    ],
  ],
  [
    'elasticsearch-data-db-es-hot-0',
    [
      object('elasticsearch.k8s.elastic.co/v1 Elasticsearch', {
        nodeSets: [{ name: 'hot', count: 1, podTemplate: { spec: { nodeSelector } } }],
      }),
    ],
  ],
  ['data-0-db-east-0', [object(KAFKA, {}), pool]],
  ['data-db-zookeeper-0', [object(KAFKA, { zookeeper: { template: { pod: { affinity } } } })]],
])('the disk of %s is made where its operator lets the pod run', async (claim, manifests) => {
  expect(await planFor(claim, manifests)).toEqual({ zone: 'eu-west-1c', isGuess: false });
});

it('reads a StatefulSet that an unknown operator has made', async () => {
  const spec = { template: { spec: { nodeSelector } }, volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
  const objects = [object('apps/v1 StatefulSet', spec, 'rack')];
  expect(await planFor('data-rack-0', [], { objects })).toEqual({ zone: 'eu-west-1c', isGuess: false });
});

it.each([
  ['eu-west-1b', { zone: 'eu-west-1b', isGuess: false }],
  ['eu-west-1d', { zone: 'eu-west-1a', isGuess: true }],
])('follows the new, empty disk of the claim in %s, if a node is there', async (zone, place) => {
  const objects = [pvObject({ claim: 'shop/data-rack-0', zone, phase: 'Bound' })];
  const volumes = [ec2VolumeFor('vol-0', 'data-rack-0', { zone, createTime: '2026-11-20T11:00:00Z' })];
  expect(await planFor('data-rack-0', [], { objects, volumes })).toEqual(place);
});

function classIn(...terms: readonly (readonly [string, string])[]): KubeObject {
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  const allowedTopologies = terms.map(([key, value]) => ({ matchLabelExpressions: [{ key, values: [value] }] }));
  const metadata = { name: 'gp3', annotations };
  return { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata, allowedTopologies };
}

it.each([ZONE, 'topology.ebs.csi.aws.com/zone'])(
  'makes the disk in the zone that its class allows by %s',
  async (key) => {
    const only = classIn([key, 'eu-west-1b']);
    const place = { zone: 'eu-west-1b', isGuess: false };
    expect(await planFor('data-rack-0', [], { objects: [only] })).toEqual(place);
    expect(await planFor('data-rack-0', [only])).toEqual(place);
  },
);

it('takes no zone from a class that has a term without one', async () => {
  const objects = [classIn([ZONE, 'eu-west-1b'], ['rack', 'r1'])];
  expect(await planFor('data-rack-0', [], { objects })).toEqual({ zone: 'eu-west-1a', isGuess: true });
});

it('puts the pod before its class where the two share no zone', async () => {
  const manifests = [object('postgresql.cnpg.io/v1 Cluster', { affinity }), classIn([ZONE, 'eu-west-1b'])];
  expect(await planFor('db-3', manifests)).toMatchObject({ zone: 'eu-west-1c' });
});

it('all pods that mount the claim count, whichever file comes first', async () => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-db-0' } }];
  const backup = object('apps/v1 Deployment', { template: { spec: { volumes } } }, 'backup');
  const set = object('apps/v1 StatefulSet', {
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    template: { spec: { nodeSelector } },
  });
  for (const manifests of [
    [backup, set],
    [set, backup],
  ])
    expect((await planFor('data-db-0', manifests)).zone).toBe('eu-west-1c');
});

const templates = { volumeClaimTemplates: ['data', 'log'].map((name) => ({ metadata: { name } })) };
const SET = object('apps/v1 StatefulSet', { replicas: 3, ...templates });

it.each([
  [{ 'data-db-1': 'a' }, { 'data-db-0': 'b', 'data-db-2': 'c' }, SET],
  [{ 'data-db-0': 'b', 'log-db-0': 'b', 'data-db-2': 'c' }, { 'data-db-1': 'a' }, SET],
  [{ 'db-2': 'b' }, { 'db-1': 'a', 'db-3-wal': 'c' }, object('postgresql.cnpg.io/v1 Cluster', {})],
  [{ 'data-db-1': 'b' }, { 'data-other-0': 'b' }, SET],
])('%o, where the others are in %o', async (wanted, others, manifest) => {
  const volumes = Object.entries(others).map(([claim, zone], at) => ({
    ...ec2VolumeFor(`vol-${at}`, claim),
    zone: `eu-west-1${zone}`,
  }));
  for (const [claim, zone] of Object.entries(wanted))
    expect((await planFor(claim, [manifest], { volumes })).zone).toBe(`eu-west-1${zone}`);
});

it.each([
  ['db-a-xyzw-pgwal', 'db-a-xyzw-pgdata', 'postgres-operator.crunchydata.com/v1 PostgresCluster'],
  ['db-repo2', 'db-repo1', 'postgres-operator.crunchydata.com/v1 PostgresCluster'],
  ['logs-db-es-a-0', 'elasticsearch-data-db-es-a-0', 'elasticsearch.k8s.elastic.co/v1 Elasticsearch'],
])('the new disk of %s goes beside that of %s', async (claim, other, type) => {
  const volumeClaimTemplates = ['elasticsearch-data', 'logs'].map((name) => ({ metadata: { name } }));
  const spec = { instances: [{ name: 'a' }], nodeSets: [{ name: 'a', count: 1, volumeClaimTemplates }] };
  const volumes = [ec2VolumeFor('vol-1', other, { zone: 'eu-west-1c' })];
  expect(await planFor(claim, [object(type, spec)], { volumes })).toMatchObject({ zone: 'eu-west-1c' });
});

it.each([
  ['leaves it, if the other one is copied too', { data: 'dead', logs: 'dead' }, {}, ['logs'], 'a'],
  ['leaves it also where its own old disk is gone', { logs: 'dead' }, {}, ['logs'], 'a'],
  ['follows the other one, once that has left', { data: 'dead', logs: 'dead' }, { logs: 'b' }, [], 'b'],
  ['goes there, if the other one stays: a node may still start', { data: 'dead', logs: 'dead' }, {}, [], 'dead'],
])('the other disk of a pod is in a zone without nodes. A new disk %s', (_, old, made, copied, zone) => {
  const volumes = ['data', 'logs'].map((claimName) => ({ persistentVolumeClaim: { claimName } }));
  const place = placeFor(
    { namespace: 'shop', name: 'data' },
    {
      objects: [object('apps/v1 Deployment', { template: { spec: { volumes } } })],
      nodes: ['a', 'b'].map((one) => nodeFactsOf(nodeObject(one, one))),
      classes: [],
      volumes: [],
      renewed: new Set(['data', ...copied]),
      oldZones: new Map(Object.entries(old)),
      zones: new Map(Object.entries({ ...old, ...made })),
    },
  );
  expect(place.zone).toBe(zone);
});

it.each([
  [{}, ['a', 'b', 'c']],
  [{ 'db-i1-mmmm-pgdata': 'a' }, ['b', 'c']],
])('members of Crunchy take turns on the zones, beside the old disks %j', (old, wanted) => {
  const oldZones = new Map(Object.entries(old));
  const renewed = ['db-i1-abcd-pgdata', 'db-i1-mmmm-pgdata', 'db-i1-x7z9-pgdata'].filter((one) => !oldZones.has(one));
  const nodes = ['a', 'b', 'c'].map((zone) => nodeFactsOf(nodeObject(`node-${zone}`, zone)));
  const placing = {
    objects: [],
    nodes,
    classes: [],
    zones: oldZones,
    oldZones,
    renewed: new Set(renewed),
    volumes: [],
  };
  expect(renewed.map((name) => placeFor({ namespace: 'shop', name }, placing).zone)).toEqual(wanted);
});

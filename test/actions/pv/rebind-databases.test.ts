import { describe, expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { Situation } from '../../../src/model/action.ts';
import type { Json } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import {
  claimObject,
  ec2Snapshot,
  ec2VolumeFor,
  namespaceObject,
  nodeObject,
  pvObject,
} from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const CLUSTER = 'apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: orders}\nspec: {instances: 3}\n';
const SINGLE = CLUSTER.replace('instances: 3', 'instances: 1');

/** Volumes that wait for claims of these names, each with its disk. */
function waiting(
  names: readonly string[],
  phaseSince?: string,
): { objects: KubeObject[]; volumes: ReturnType<typeof ec2VolumeFor>[] } {
  return {
    objects: names.map((name) =>
      pvObject({
        name: `pv-${name}`,
        handle: `vol-${name}`,
        claim: `shop/${name}`,
        ...(phaseSince !== undefined && { phaseSince }),
      }),
    ),
    volumes: names.map((name) => ec2VolumeFor(`vol-${name}`, name)),
  };
}

function plan(
  manifests: string,
  names: readonly string[],
  more: { situation?: Partial<Situation>; objects?: KubeObject[]; input?: Record<string, Json> } = {},
) {
  const { objects, volumes } = waiting(names);
  const files = [{ path: '/runbooks/m/all.yaml', text: manifests }];
  const still = { objects: [namespaceObject(), nodeObject(), ...objects, ...(more.objects ?? [])], volumes, files };
  return planIn(pvRebind, { namespace: 'shop', manifests: 'm', ...more.input }, still, more.situation);
}

const MEMBERS = ['orders-1', 'orders-2', 'orders-3'];

/** What `kubectl get pvc -o yaml` said of a claim before. */
const dumped = (name: string, role: string): string =>
  `apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: ${name}, labels: {cnpg.io/cluster: orders, cnpg.io/instanceRole: ${role}}}\n`;

async function claimsIn(planned: ReturnType<typeof plan>) {
  const made = changesIn(await planned).filter(({ object }) => object.kind === 'PersistentVolumeClaim');
  return Object.fromEntries(made.map(({ object, after }) => [object.name, (after as unknown as KubeObject).metadata]));
}

describe('pv/rebind makes the claims of a CloudNativePG database that its manifest names', () => {
  it('fact 78: with what the operator looks for, and the primary that the old claims say', async () => {
    const dump = [CLUSTER, dumped('orders-1', 'replica'), dumped('orders-2', 'primary')].join('---\n');
    const claims = await claimsIn(plan(dump, [...MEMBERS, 'orders-2-wal', 'orders-backup']));
    expect(Object.keys(claims)).toEqual(['orders-1', 'orders-2', 'orders-2-wal', 'orders-3']);
    expect(claims).toMatchObject({
      'orders-1': { labels: { 'cnpg.io/instanceRole': 'replica', 'cnpg.io/pvcRole': 'PG_DATA' } },
      'orders-2': {
        labels: { 'cnpg.io/instanceRole': 'primary', role: 'primary' },
        annotations: { 'cnpg.io/nodeSerial': '2' },
      },
      'orders-2-wal': {
        labels: {
          'cnpg.io/cluster': 'orders',
          'cnpg.io/instanceName': 'orders-2',
          'cnpg.io/pvcRole': 'PG_WAL',
          'cnpg.io/instanceRole': 'primary',
        },
      },
      'orders-3': {
        labels: { 'cnpg.io/cluster': 'orders', 'cnpg.io/instanceRole': 'replica' },
        annotations: { 'cnpg.io/nodeSerial': '3' },
      },
    });
  });

  it('with the primary that an exported Cluster had', async () => {
    const planned = plan(`${CLUSTER}status: {currentPrimary: orders-1}\n`, MEMBERS);
    const says = 'orders-1 was the primary of database shop/orders when the manifests were exported';
    expect(await planned).toMatchObject({ mind: expect.stringContaining(says) as string });
    const claims = await claimsIn(planned);
    expect(claims['orders-1']?.labels).toMatchObject({ 'cnpg.io/instanceRole': 'primary' });
    expect(claims['orders-3']?.labels).toMatchObject({ 'cnpg.io/instanceRole': 'replica' });
  });

  it.each([[['orders-2']], [['orders-2', 'orders-3']]])(
    'not over %j in silence, where the primary has no volume',
    async (left) => {
      const exported = `${CLUSTER}status: {currentPrimary: orders-1}\n`;
      const text = blockedBecause(await plan(exported, left));
      expect(text).toContain(
        'the manifests say that orders-1 was the primary of database shop/orders, and drctl has found no volume',
      );
      expect(text).toContain('--choose shop/orders-1=VOLUME');
      const situation = { choices: { 'shop/orders': 'orders-2' } };
      expect(await plan(exported, left, { situation })).toMatchObject({ effect: 'changes' });
    },
  );

  it('only after a person has said which member was the primary, where nobody else does', async () => {
    const text = blockedBecause(await plan(CLUSTER, MEMBERS));
    expect(text).toContain('which member of database shop/orders was its primary?');
    expect(text).toContain('if orders-1 was the primary: --choose shop/orders=orders-1');
    for (const more of [
      { situation: { choices: { 'shop/orders': 'orders-1' } } },
      { input: { choose: { orders: 'orders-1' } } },
    ])
      expect((await claimsIn(plan(CLUSTER, MEMBERS, more)))['orders-1']?.labels).toMatchObject({ role: 'primary' });
    const slip = { situation: { choices: { 'shop/orders': 'orders-7' } } };
    expect(blockedBecause(await plan(CLUSTER, MEMBERS, slip))).toContain('to go on with orders-3');
    const both = [CLUSTER, dumped('orders-1', 'primary'), dumped('orders-2', 'primary')].join('---\n');
    expect(blockedBecause(await plan(both, MEMBERS))).toContain(
      'which member of database shop/orders was its primary?',
    );
  });

  it('without a question for one member', async () => {
    const claims = await claimsIn(plan(SINGLE, ['orders-1', 'orders-1-tbs-old']));
    expect(claims['orders-1']?.labels).toEqual({
      'cnpg.io/cluster': 'orders',
      'cnpg.io/instanceName': 'orders-1',
      'cnpg.io/pvcRole': 'PG_DATA',
    });
  });

  it('and not those of members that were replaced before the disaster', async () => {
    const left = waiting(['orders-1'], '2026-06-01T00:00:00Z');
    const inUse = waiting(['orders-4'], '2026-11-20T10:00:00Z');
    const files = [{ path: '/runbooks/m/all.yaml', text: SINGLE }];
    const objects = [namespaceObject(), nodeObject(), ...left.objects, ...inUse.objects];
    const still = { objects, volumes: [...left.volumes, ...inUse.volumes], files };
    const planned = await planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still, {
      impactAt: '2026-11-20T10:00:00Z',
    });
    expect(changesIn(planned).map(({ object }) => object.name)).toEqual(['pv-orders-4', 'orders-4']);
  });

  it('fact 79: and none while the Cluster is there: its operator would begin an empty database on the old volumes', async () => {
    const cluster = {
      apiVersion: 'postgresql.cnpg.io/v1',
      kind: 'Cluster',
      metadata: { name: 'orders', namespace: 'shop' },
    };
    const text = blockedBecause(await plan(SINGLE, ['orders-1'], { objects: [cluster] }));
    expect(text).toContain('Cluster shop/orders is there already');
    expect(text).toContain('kubectl -n shop delete clusters.postgresql.cnpg.io orders');
    const leaving = { ...cluster, metadata: { ...cluster.metadata, deletionTimestamp: '2026-11-20T10:00:00Z' } };
    expect(await plan(SINGLE, ['orders-1'], { objects: [leaving] })).toMatchObject({ effect: 'changes' });
  });

  it('and none that the operator has, or has had: it replaces members itself', async () => {
    const owner = { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', name: 'orders', uid: 'c', controller: true };
    const claim = claimObject({ name: 'orders-4', volumeName: 'pv-orders-4' });
    const live = { ...claim, metadata: { ...claim.metadata, ownerReferences: [owner] } };
    const bound = pvObject({
      name: 'pv-orders-4',
      handle: 'vol-4',
      claim: 'shop/orders-4',
      uid: 'new-uid',
      phase: 'Bound',
    });
    const { objects, volumes } = waiting(['orders-1']);
    const files = [{ path: '/runbooks/m/all.yaml', text: SINGLE }];
    const still = {
      objects: [namespaceObject(), nodeObject(), live, bound, ...objects],
      volumes: [...volumes, ec2VolumeFor('vol-4', 'orders-4')],
      files,
    };
    expect(await planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still)).toMatchObject({ effect: 'satisfied' });
  });
});

describe('pv/rebind knows the claims of other operators, and says that it was not tried with them', () => {
  it.each([
    ['acid.zalan.do/v1', 'postgresql', '', 'pgdata-orders-0', 'Postgres Operator of Zalando'],
    ['kafka.strimzi.io/v1beta2', 'Kafka', '', 'data-0-orders-kafka-0', 'Strimzi'],
    [
      'elasticsearch.k8s.elastic.co/v1',
      'Elasticsearch',
      '',
      'elasticsearch-data-orders-es-default-0',
      'Elastic Cloud on Kubernetes',
    ],
    [
      'postgres-operator.crunchydata.com/v1beta1',
      'PostgresCluster',
      'spec: {instances: [{name: a}]}',
      'orders-a-x7zq-pgdata',
      'Crunchy Postgres for Kubernetes',
    ],
  ])('%s %s', async (apiVersion, kind, spec, claim, name) => {
    const planned = await plan(`apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: orders}\n${spec}\n`, [
      claim,
      'else-0',
    ]);
    expect(changesIn(planned).map(({ object }) => object.name)).toEqual([`pv-${claim}`, claim]);
    expect(planned).toMatchObject({ mind: expect.stringMatching(`${name}: not tried with the operator`) as string });
  });

  it('and Crunchy finds them by labels', async () => {
    const cluster =
      'apiVersion: postgres-operator.crunchydata.com/v1beta1\nkind: PostgresCluster\nmetadata: {name: hippo}\nspec: {instances: [{}]}\n';
    const claims = await claimsIn(plan(cluster, ['hippo-00-x7zq-pgdata']));
    expect(claims['hippo-00-x7zq-pgdata']?.labels).toEqual({
      'postgres-operator.crunchydata.com/cluster': 'hippo',
      'postgres-operator.crunchydata.com/instance-set': '00',
      'postgres-operator.crunchydata.com/instance': 'hippo-00-x7zq',
      'postgres-operator.crunchydata.com/role': 'pgdata',
    });
  });
});

describe('what stands beside the members of a database', () => {
  it('its disks may be those of a cluster that is gone, and nobody said so', async () => {
    const disk = ec2VolumeFor('vol-1', 'orders-1', {}, { KubernetesCluster: 'old-prod' });
    const still = {
      objects: [namespaceObject(), nodeObject()],
      files: [{ path: '/runbooks/m/all.yaml', text: CLUSTER }],
      volumes: [disk],
    };
    const cluster = { uid: 'u', servers: [], hasArgocd: false, eksArn: 'arn:aws:eks:eu-west-1:1:cluster/prod' };
    const planned = await planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still, { cluster });
    expect(blockedBecause(planned)).toContain('of cluster old-prod');
    expect(planned).toMatchObject({ next: [expect.stringContaining('--lost-cluster old-prod')] });
  });

  it('the backups of a database of Crunchy have a volume as well', async () => {
    const crunchy = [
      'apiVersion: postgres-operator.crunchydata.com/v1beta1',
      'kind: PostgresCluster',
      'metadata: {name: hippo}',
      'spec: {instances: [{name: a}]}',
    ].join('\n');
    const claims = await claimsIn(plan(crunchy, ['hippo-a-abcd-pgdata', 'hippo-repo1']));
    expect(claims['hippo-repo1']?.labels).toMatchObject({
      'postgres-operator.crunchydata.com/cluster': 'hippo',
      'postgres-operator.crunchydata.com/pgbackrest-repo': 'repo1',
    });
  });

  it('members whose volumes were released together belong together, also where the time given is late', async () => {
    const search =
      'apiVersion: elasticsearch.k8s.elastic.co/v1\nkind: Elasticsearch\nmetadata: {name: search}\nspec: {nodeSets: [{name: d, count: 2}]}\n';
    const names = [0, 1].map((member) => `elasticsearch-data-search-es-d-${member}`);
    const [first, second] = [
      waiting(names.slice(0, 1), '2026-11-20T08:59:00Z'),
      waiting(names.slice(1), '2026-11-20T09:02:00Z'),
    ];
    const still = {
      objects: [namespaceObject(), nodeObject(), ...first.objects, ...second.objects],
      files: [{ path: '/runbooks/m/all.yaml', text: search }],
      volumes: [...first.volumes, ...second.volumes],
    };
    const planned = await planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still, {
      impactAt: '2026-11-20T10:00:00Z',
    });
    expect(JSON.stringify(planned)).toContain(names[0]);
  });
});

it('names the old claim of a database that runs again with members of other names, and how to get onto it', async () => {
  const hippo =
    'apiVersion: postgres-operator.crunchydata.com/v1\nkind: PostgresCluster\nmetadata: {name: hippo}\nspec: {instances: [{name: one}]}\n';
  const name = 'hippo-one-b2zn-pgdata';
  const { objects, volumes } = waiting(['hippo-one-x7kq-pgdata']);
  const still = {
    objects: [
      namespaceObject(),
      nodeObject(),
      ...objects,
      pvObject({ name: 'pv-new', handle: 'vol-new', claim: `shop/${name}`, uid: 'u', phase: 'Bound' }),
      claimObject({ name, uid: 'u', volumeName: 'pv-new' }),
    ],
    volumes: [...volumes, ec2VolumeFor('vol-new', name, { createTime: '2026-11-20T10:30:00Z' })],
    files: [{ path: '/runbooks/m/all.yaml', text: hippo }],
  };
  const input = { namespace: 'shop', manifests: 'm', newClaims: 'replace' };
  const text = blockedBecause(await planIn(pvRebind, input, still, { impactAt: '2026-11-20T10:00:00Z' }));
  expect(text).toContain('Its old claim was hippo-one-x7kq-pgdata');
  expect(text).toContain('kubectl -n shop delete postgresclusters.postgres-operator.crunchydata.com hippo');
  const released = pvObject({
    name: 'pv-new',
    handle: 'vol-new',
    claim: `shop/${name}`,
    phaseSince: '2026-11-20T11:00:00Z',
  });
  const deleted = { ...still, objects: [namespaceObject(), nodeObject(), ...objects, released] };
  expect(blockedBecause(await planIn(pvRebind, input, deleted, { impactAt: '2026-11-20T10:00:00Z' }))).toContain(
    `such as hippo-one-x7kq-pgdata: --override no-volume:shop/${name}`,
  );
});

it('offers volumes whose claimRef is gone by the tags of their disks, and takes that choice', async () => {
  const still = {
    objects: [
      namespaceObject(),
      nodeObject(),
      pvObject({ name: 'free', handle: 'vol-2', claim: undefined, phase: 'Available' }),
    ],
    volumes: [ec2VolumeFor('vol-2', 'orders-2')],
    files: [{ path: '/runbooks/m/all.yaml', text: SINGLE }],
  };
  const input = { namespace: 'shop', manifests: 'm' };
  expect(blockedBecause(await planIn(pvRebind, input, still))).toContain('--choose shop/orders-2=free');
  expect(await claimsIn(planIn(pvRebind, input, still, { choices: { 'shop/orders-2': 'free' } }))).toMatchObject({
    'orders-2': { labels: { 'cnpg.io/cluster': 'orders' } },
  });
});

it('names a member of a Zalando database of which no volume is left', async () => {
  const database =
    'apiVersion: acid.zalan.do/v1\nkind: postgresql\nmetadata: {name: orders}\nspec: {numberOfInstances: 2}\n';
  expect(blockedBecause(await plan(database, ['pgdata-orders-1']))).toContain('shop/pgdata-orders-0');
  expect((await plan(database, ['pgdata-orders-0', 'pgdata-orders-1'])).effect).toBe('changes');
});

it.each([
  ['2026-11-20T03:00:00Z', 'blocked'],
  ['2026-10-20T03:00:00Z', 'satisfied'],
])('an unknown operator, of whose claim only a snapshot of %s is left: %s', async (startTime, effect) => {
  const text = 'apiVersion: example.com/v1\nkind: Queue\nmetadata: {name: bus, namespace: shop}\n';
  const snapshots = [ec2Snapshot('snap-1', 'vol-gone', { startTime, tags: ec2VolumeFor('vol-gone', 'bus-0').tags })];
  const still = {
    objects: [namespaceObject(), nodeObject()],
    snapshots,
    files: [{ path: '/runbooks/m/all.yaml', text }],
  };
  const planned = await planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still, {
    impactAt: '2026-11-20T10:00:00Z',
  });
  expect(planned.effect).toBe(effect);
});

it('does not offer claims under the old name of a database, which its operator would not use', async () => {
  const text = blockedBecause(await plan(CLUSTER, ['earlier-1']));
  expect(text).toContain('Cluster orders uses no claims of such names');
  expect(text).not.toContain('--choose shop/earlier-1');
});

it('a namespace without claims needs no cloud', async () => {
  const files = [{ path: '/runbooks/m/all.yaml', text: 'apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n' }];
  const planned = await planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, { files, noCloud: true });
  expect(planned.effect).toBe('satisfied');
});

it('a member of which only the log is left is not offered as the primary, and not taken', async () => {
  const names = ['orders-1-wal', 'orders-2', 'orders-4'];
  const first = await plan(CLUSTER, names);
  const guards = first.effect === 'blocked' ? (first.guards ?? []) : [];
  const overrides = guards.map(({ name, object, evidence }) => ({ guard: `${name}:${object}`, evidence }));
  const situation = { overrides, choices: { 'shop/orders': 'orders-1' } };
  const asked = blockedBecause(await plan(CLUSTER, names, { situation }));
  expect(asked).toContain('--choose shop/orders=orders-2');
  expect(asked).not.toContain('--choose shop/orders=orders-1');
});

it('a primary that is named after the claims were made is not passed by', async () => {
  const names = ['orders-1', 'orders-2'];
  const objects = names.flatMap((name, at) => {
    const claim = claimObject({ name, uid: name, volumeName: `pv-${name}` });
    const labels = { 'cnpg.io/instanceRole': at === 0 ? 'primary' : 'replica' };
    const pv = pvObject({
      name: `pv-${name}`,
      handle: `vol-${name}`,
      claim: `shop/${name}`,
      uid: name,
      phase: 'Bound',
    });
    return [pv, { ...claim, metadata: { ...claim.metadata, labels } }];
  });
  const files = [{ path: '/runbooks/m/all.yaml', text: CLUSTER }];
  const still = { objects: [namespaceObject(), nodeObject(), ...objects], volumes: waiting(names).volumes, files };
  const choosing = (member: string) =>
    planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still, { choices: { 'shop/orders': member } });
  expect((await choosing('orders-1')).effect).toBe('satisfied');
  expect(blockedBecause(await choosing('orders-2'))).toMatch(/orders-1 role=replica.*orders-2 role=primary/);
  expect(blockedBecause(await choosing('orders-7'))).toContain('no volume of that member');
});

describe.each([[['orders-2']], [['orders-2', 'orders-3']]])('of three members only %j have a volume', (found) => {
  it('pv/rebind says so, and asks for the primary', async () => {
    expect(blockedBecause(await plan(CLUSTER, found))).toContain(`only ${found.length} of the 3 members`);
  });

  it.each([
    ['a person', CLUSTER, { 'shop/orders': 'orders-2' }],
    ['a dump', `${CLUSTER}---\n${dumped('orders-2', 'primary')}`, {}],
  ])('%s names the primary, and its claim says so', async (_, manifests, choices) => {
    const claims = await claimsIn(plan(manifests, found, { situation: { choices } }));
    expect(claims['orders-2']?.labels).toMatchObject({ 'cnpg.io/instanceRole': 'primary' });
  });
});

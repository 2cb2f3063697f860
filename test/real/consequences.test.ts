import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { CONSEQUENCE_RULES, foresightOf } from '../../src/consequences/index.ts';
import type { Change } from '../../src/model/change.ts';
import { labelOf } from '../../src/model/object-ref.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { openWorld, systemClock, type World } from '../../src/world/index.ts';
import { clientOf, type Client } from '../cluster/client.ts';
import { deleting, make, patching, scaling } from '../consequences/objects.ts';

/** What each consequence rule foresees, held to the controllers of a real control plane: the raw request is sent, and looked at. */
const place = `consequences-${process.pid}`;
const PATHS: Readonly<Record<string, string>> = {
  Namespace: '/api/v1/namespaces',
  ClusterRole: '/apis/rbac.authorization.k8s.io/v1/clusterroles',
  ConfigMap: `/api/v1/namespaces/${place}/configmaps`,
  PersistentVolumeClaim: `/api/v1/namespaces/${place}/persistentvolumeclaims`,
  Pod: `/api/v1/namespaces/${place}/pods`,
  HorizontalPodAutoscaler: `/apis/autoscaling/v2/namespaces/${place}/horizontalpodautoscalers`,
  PersistentVolume: '/api/v1/persistentvolumes',
  Deployment: `/apis/apps/v1/namespaces/${place}/deployments`,
  ReplicaSet: `/apis/apps/v1/namespaces/${place}/replicasets`,
  StatefulSet: `/apis/apps/v1/namespaces/${place}/statefulsets`,
};
let client: Client;
let outside: World;

beforeAll(async () => {
  const cluster = inject('cluster');
  client = clientOf(cluster, 'admin');
  const access = { kubeconfig: cluster.users.admin.kubeconfig, context: 'admin' };
  outside = await openWorld({ target: { name: 'real', cluster: access }, version: 'test', clock: systemClock });
  await create(make(`v1 Namespace ${place}`));
});

afterAll(async () => {
  await client.request('DELETE', `${PATHS['Namespace'] ?? ''}/${place}`);
  await client.close();
  await outside.close();
});

async function create(object: KubeObject): Promise<KubeObject> {
  const { uid: _, ...metadata } = object.metadata;
  const made = await client.expect<KubeObject>('POST', PATHS[object.kind] ?? '', { ...object, metadata });
  return { ...made, apiVersion: object.apiVersion, kind: object.kind };
}

const claim = (name: string, ...owners: KubeObject[]): Promise<KubeObject> =>
  create({
    ...make(`v1 PersistentVolumeClaim ${place}/${name}`, { owners }),
    spec: { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage: '1Gi' } } },
  });

const map = (name: string): Promise<KubeObject> => create(make(`v1 ConfigMap ${place}/${name}`));

/** Its pods stay Pending for lack of a volume, and its claims are there all the same. */
async function statefulSet(name: string, policy: object, owners: KubeObject[] = []): Promise<KubeObject> {
  const labels = { app: name };
  const set = await create({
    ...make(`apps/v1 StatefulSet ${place}/${name}`, { owners }),
    spec: {
      serviceName: name,
      replicas: 3,
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name, image: 'example/any' }] } },
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage: '1Gi' } } },
        },
      ],
      persistentVolumeClaimRetentionPolicy: policy,
    },
  });
  await until(async () => (await claims()).filter((one) => one.startsWith(`data-${name}-`)).length === 3);
  return set;
}

async function claims(): Promise<string[]> {
  const { items } = await client.expect<{ items: KubeObject[] }>('GET', PATHS['PersistentVolumeClaim'] ?? '');
  return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined).map(({ metadata }) => metadata.name);
}

async function until(isSo: () => Promise<boolean>): Promise<void> {
  for (let attempt = 0; attempt < 300; attempt += 1) {
    if (await isSo()) return;
    await sleep(100);
  }
  throw new Error('it did not happen within 30 s');
}

/** The claims that drctl says will go, and those that went after the same request was sent raw. */
async function foreseenAndGone(change: Change): Promise<{ foreseen: string[]; gone: string[] }> {
  const before = await claims();
  const [found = []] = await foresightOf(CONSEQUENCE_RULES)([change], outside.world);
  const foreseen = found
    .filter(({ object }) => object.kind === 'PersistentVolumeClaim')
    .map(({ object }) => object.name);
  await send(change);
  await until(async () => {
    const left = await claims();
    // an autoscaler looks every fifteen seconds
    return foreseen.every((name) => !left.includes(name));
  }).catch(() => undefined);
  // whatever else would go has had its time
  await sleep(2_000);
  const left = await claims();
  return { foreseen: foreseen.toSorted(), gone: before.filter((name) => !left.includes(name)).toSorted() };
}

async function send({ kind, object, body }: Change): Promise<void> {
  const path = `${PATHS[object.kind] ?? ''}/${object.name}`;
  if (kind === 'kube/delete') {
    const propagationPolicy = body['propagation'] ?? 'Background';
    await client.expect('DELETE', path, { kind: 'DeleteOptions', apiVersion: 'v1', propagationPolicy });
    return;
  }
  const patch = kind === 'kube/scale' ? { spec: { replicas: body['to'] } } : body['patch'];
  const answer = await client.request('PATCH', path, patch, 'application/merge-patch+json');
  if (answer.status >= 300) throw new Error(`${labelOf(object)}: ${JSON.stringify(answer.body)}`);
}

describe('claims that go because of a StatefulSet', () => {
  const deletes = { whenScaled: 'Delete', whenDeleted: 'Delete' };
  test('those of members that are scaled away, with whenScaled: Delete', async () => {
    const { foreseen, gone } = await foreseenAndGone(scaling(await statefulSet('scaled', deletes), 3, 1));
    expect(foreseen).toEqual(['data-scaled-1', 'data-scaled-2']);
    expect(gone).toEqual(foreseen);
  });

  test('those of members above the maximum of an autoscaler', async () => {
    const set = await statefulSet('ranged', deletes);
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: set.metadata.name };
    const metrics = [
      { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 90 } } },
    ];
    const range = (maxReplicas: number) => ({ minReplicas: maxReplicas, maxReplicas, scaleTargetRef, metrics });
    const autoscaler = await create({
      ...make(`autoscaling/v2 HorizontalPodAutoscaler ${place}/ranged`),
      spec: range(3),
    });
    const { foreseen, gone } = await foreseenAndGone(patching(autoscaler, { spec: range(2) }));
    expect(foreseen).toEqual(['data-ranged-2']);
    expect(gone).toEqual(foreseen);
  });

  test('none of them by the default policy', async () => {
    const { foreseen, gone } = await foreseenAndGone(scaling(await statefulSet('kept', {}), 3, 0));
    expect([foreseen, gone]).toEqual([[], []]);
  });

  test('all of them with an owner of the set, with whenDeleted: Delete', async () => {
    const owner = await map('operator');
    await statefulSet('owned', deletes, [owner]);
    const { foreseen, gone } = await foreseenAndGone(deleting(owner));
    expect(foreseen).toEqual(['data-owned-0', 'data-owned-1', 'data-owned-2']);
    expect(gone).toEqual(foreseen);
  });
});

describe('claims that the garbage collector takes', () => {
  test('with an owner that lives in no namespace', async () => {
    const tenant = await create(make(`rbac.authorization.k8s.io/v1 ClusterRole ${place}`));
    await claim('of-tenant', tenant);
    const { foreseen, gone } = await foreseenAndGone(deleting(tenant));
    expect(foreseen).toEqual(['of-tenant']);
    expect(gone).toEqual(foreseen);
  });

  test('not while another owner lives', async () => {
    const [first, second] = [await map('first'), await map('second')];
    await claim('of-both', first, second);
    expect(await foreseenAndGone(deleting(first))).toEqual({ foreseen: [], gone: [] });
    expect(await foreseenAndGone(deleting(second))).toEqual({ foreseen: ['of-both'], gone: ['of-both'] });
  });

  test('not where they are orphaned on purpose', async () => {
    const owner = await map('orphaning');
    await claim('orphan', owner);
    expect(await foreseenAndGone(deleting(owner, 'Orphan'))).toEqual({ foreseen: [], gone: [] });
  });

  test('once an object is given an owner that does not exist', async () => {
    const holder = await map('holder');
    await claim('of-holder', holder);
    const nobody = { apiVersion: 'v1', kind: 'ConfigMap', name: 'nobody', uid: '00000000-0000-4000-8000-000000000000' };
    const change = patching(holder, { metadata: { ownerReferences: [nobody] } });
    expect(await foreseenAndGone(change)).toEqual({ foreseen: ['of-holder'], gone: ['of-holder'] });
  });
});

test('a volume that is pointed at a claim which is not there is released', async () => {
  const csi = { driver: 'example.org', volumeHandle: 'none' };
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: place, name: 'of-volume' };
  const volume = await create({
    ...make(`v1 PersistentVolume ${place}`),
    spec: {
      capacity: { storage: '1Gi' },
      accessModes: ['ReadWriteOnce'],
      storageClassName: '',
      persistentVolumeReclaimPolicy: 'Delete',
      csi,
      claimRef,
    },
  });
  await claim('of-volume');
  const path = `${PATHS['PersistentVolume'] ?? ''}/${place}`;
  const phase = async () => (await client.expect<{ status?: { phase?: string } }>('GET', path)).status?.phase;
  await until(async () => (await phase()) === 'Bound');
  const change = patching(volume, { spec: { claimRef: { uid: '00000000-0000-4000-8000-000000000000' } } });
  const [found = []] = await foresightOf(CONSEQUENCE_RULES)([change], outside.world);
  expect(found).toMatchObject([{ object: { kind: 'PersistentVolume' }, data: 'lost' }]);
  await send(change);
  // who provisioned it deletes the disk of a Released one, and nobody did
  await until(async () => ['Released', 'Failed'].includes((await phase()) ?? ''));
  await client.expect('DELETE', path);
});

test('what lives in a namespace goes with it, and that with its owner', async () => {
  const tenant = await create(make(`rbac.authorization.k8s.io/v1 ClusterRole ${place}-space`));
  const space = await create(make(`v1 Namespace ${place}-space`, { owners: [tenant] }));
  const path = `/api/v1/namespaces/${space.metadata.name}/persistentvolumeclaims`;
  const spec = { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage: '1Gi' } } };
  await client.expect('POST', path, { metadata: { name: 'uploads' }, spec });
  const [found = []] = await foresightOf(CONSEQUENCE_RULES)([deleting(tenant)], outside.world);
  expect(found.map(({ object }) => object.kind)).toEqual(['Namespace', 'PersistentVolumeClaim']);
  await send(deleting(tenant));
  await until(async () => (await client.request('GET', `${path}/uploads`)).status === 404);
});

test('a claim that is being deleted goes when its pod is stopped', async () => {
  const leaving = await claim('leaving');
  const spec = {
    // only a pod that has a node keeps its claims
    nodeName: 'any',
    terminationGracePeriodSeconds: 0,
    containers: [{ name: 'web', image: 'example/any' }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'leaving' } }],
  };
  const pod = await create({ ...make(`v1 Pod ${place}/web`), spec });
  await send(deleting(leaving));
  const path = `${PATHS['PersistentVolumeClaim'] ?? ''}/leaving`;
  await sleep(2_000);
  expect((await client.request('GET', path)).status).toBe(200);
  const [found = []] = await foresightOf(CONSEQUENCE_RULES)([deleting(pod)], outside.world);
  expect(found.map(({ object }) => labelOf(object))).toEqual([`PersistentVolumeClaim ${place}/leaving`]);
  await send(deleting(pod));
  await until(async () => (await client.request('GET', path)).status === 404);
});

test('a claim of a namespace that is being deleted goes with the pod that the namespace waits for', async () => {
  const space = await create(make(`v1 Namespace ${place}-ending`));
  const path = `/api/v1/namespaces/${space.metadata.name}`;
  const spec = { accessModes: ['ReadWriteOnce'], storageClassName: '', resources: { requests: { storage: '1Gi' } } };
  await client.expect('POST', `${path}/persistentvolumeclaims`, { metadata: { name: 'uploads' }, spec });
  await until(async () => (await client.request('GET', `${path}/serviceaccounts/default`)).status === 200);
  // no kubelet ends the pods of this node
  const node = await client.expect<KubeObject>('POST', '/api/v1/nodes', { metadata: { name: space.metadata.name } });
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'uploads' } }];
  const running = { nodeName: node.metadata.name, containers: [{ name: 'web', image: 'example/any' }], volumes };
  const pod = await client.expect<KubeObject>('POST', `${path}/pods`, { metadata: { name: 'web' }, spec: running });
  await send(deleting(space));
  const isThere = async () => (await client.request('GET', `${path}/persistentvolumeclaims/uploads`)).status === 200;
  await until(async () => 'deletionTimestamp' in (await client.expect<KubeObject>('GET', `${path}/pods/web`)).metadata);
  await sleep(2_000);
  expect(await isThere()).toBe(true);
  const [found = []] = await foresightOf(CONSEQUENCE_RULES)([deleting(pod)], outside.world);
  expect(found.map(({ object }) => labelOf(object))).toEqual([`PersistentVolumeClaim ${space.metadata.name}/uploads`]);
  await client.expect('DELETE', `${path}/pods/web?gracePeriodSeconds=0`);
  await client.expect('DELETE', `/api/v1/nodes/${node.metadata.name}`);
  await until(async () => !(await isThere()));
});

test('a claim goes with an old ReplicaSet, when its Deployment keeps fewer of them', async () => {
  const labels = { app: 'history' };
  const podOf = (image: string) => ({ metadata: { labels }, spec: { containers: [{ name: 'web', image }] } });
  const spec = { replicas: 0, selector: { matchLabels: labels }, template: podOf('example/any:1') };
  const web = await create({ ...make(`apps/v1 Deployment ${place}/history`), spec });
  const sets = async () => (await client.expect<{ items: KubeObject[] }>('GET', PATHS['ReplicaSet'] ?? '')).items;
  await until(async () => (await sets()).length === 1);
  await claim('of-history', ...(await sets()).map((one) => ({ ...one, apiVersion: 'apps/v1', kind: 'ReplicaSet' })));
  await send(patching(web, { spec: { template: podOf('example/any:2') } }));
  await until(async () => (await sets()).length === 2);
  const change = patching(web, { spec: { revisionHistoryLimit: 0 } });
  expect(await foreseenAndGone(change)).toEqual({ foreseen: ['of-history'], gone: ['of-history'] });
});

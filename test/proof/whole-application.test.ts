import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { prove } from '../../src/proof/index.ts';
import { make } from '../consequences/objects.ts';
import { pvObject } from '../inventory/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { AFTER, BEFORE, claim, disk, look, readyPod, SINCE, volume, WELL, workload, wrongIn } from './shop.ts';

const SET = workload('StatefulSet', 1);

async function wrongWith(objects: readonly KubeObject[], ...manifests: KubeObject[]): Promise<string[]> {
  const files = [SET, ...manifests].map((one, at) => ({ path: `/m/${at}.yaml`, text: JSON.stringify(one) }));
  return wrongIn(await look({ ...WELL, objects: [claim, volume, ...objects], files }, ['/m']));
}

describe('the last look, where all pods are ready,', () => {
  const running = [SET, readyPod('db-0')];

  it.each<[string, JsonObject]>([
    ['Secret', { volumes: [{ secret: { secretName: 'x' } }] }],
    ['Secret', { initContainers: [{ env: [{ valueFrom: { secretKeyRef: { name: 'x' } } }] }] }],
    [
      'ConfigMap',
      { containers: [{ envFrom: [{ configMapRef: { name: 'x' } }, { secretRef: { name: 'y', optional: true } }] }] },
    ],
    ['ConfigMap', { volumes: [{ projected: { sources: [{ configMap: { name: 'x' } }] } }] }],
  ])('misses a %s without which the next pod would not start: %j', async (kind, spec) => {
    const objects = [{ ...SET, spec: { replicas: 1, template: { spec } } }, readyPod('db-0')];
    expect(await wrongWith(objects)).toEqual([`bad: ${kind} shop/x is not there, and StatefulSet db names it`]);
    expect(await wrongWith([...objects, make(`v1 ${kind} shop/x`)])).toEqual([]);
  });

  it.each<[string, JsonObject]>([
    ['a volume', { template: { spec: { volumes: [{ name: 'x', persistentVolumeClaim: { claimName: 'x-db-0' } }] } } }],
    ['a claim template', { volumeClaimTemplates: [{ metadata: { name: 'x' } }] }],
  ])('finds a pod of an older template that lacks the claim of %s', async (_what, spec) => {
    const set = { ...SET, spec: { replicas: 1, ...spec } };
    const volumes = ['data-db-0', 'x-db-0'].map((claimName) => ({ persistentVolumeClaim: { claimName } }));
    const stale = expect.stringContaining('Pod shop/db-0 does not mount claim x-db-0') as string;
    expect(await wrongWith([set, readyPod('db-0')])).toContainEqual(stale);
    expect(await wrongWith([set, { ...readyPod('db-0'), spec: { volumes } }])).not.toContainEqual(stale);
  });

  it('misses a Service of the manifests', async () => {
    const service = make('v1 Service shop/db');
    expect(await wrongWith(running, service)).toEqual([expect.stringContaining('Service shop/db is not there')]);
    expect(await wrongWith([...running, service], service)).toEqual([]);
  });

  it.each([
    [{ app: 'maintenance' }, 1],
    [{ app: 'db' }, 0],
    [{ app: 'db', role: 'leader' }, 0],
    [{}, 0],
  ])('has doubts about a Service that selects %j: %i', async (selector, doubts) => {
    const service = make('v1 Service shop/db', { spec: { selector } });
    const set = { ...SET, spec: { replicas: 1, template: { metadata: { labels: { app: 'db' } } } } };
    expect(await wrongWith([set, readyPod('db-0'), service], service)).toHaveLength(doubts);
  });

  it('doubts one application on an emptyDir, though another one mounts its claim', async () => {
    const bare = { ...readyPod('db-0'), spec: { volumes: [{ emptyDir: {} }] } };
    expect(await wrongWith([SET, bare, readyPod('cache-0')])).toEqual([
      'unseen: StatefulSet shop/db mounts no claim, and no pod mounts data-db-0. It may run without its data',
    ]);
  });

  it('finds the pods of a Rollout that has the name of its Deployment', async () => {
    const template = make('apps/v1 Deployment shop/web', { spec: { replicas: 0 } });
    const rollout = make('argoproj.io/v1alpha1 Rollout shop/web', { spec: { replicas: 1, workloadRef: {} } });
    const pod = readyPod('web-5d9f-x');
    const ownerReferences = [
      { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web-5d9f', uid: 'r', controller: true },
    ];
    const owned = { ...pod, metadata: { ...pod.metadata, ownerReferences } };
    expect(await wrongWith([...running, template, owned], template, rollout)).toEqual([]);
  });

  it('finds a workload that was rolled back to a template without the claim of its manifest', async () => {
    const template = { spec: { volumes: [{ name: 'u', persistentVolumeClaim: { claimName: 'uploads' } }] } };
    const files = [{ path: '/m/db.yaml', text: JSON.stringify({ ...SET, spec: { replicas: 1, template } }) }];
    expect(wrongIn(await look({ ...WELL, objects: [claim, volume, ...running], files }, ['/m']))).toEqual([
      expect.stringContaining('does not mount claim uploads: the manifest of StatefulSet shop/db names it'),
    ]);
  });

  it('does not take the pod of a neighbour or of a Job for that of a resource with a like name', async () => {
    const spec = { replicas: 1, template: { spec: { containers: [] } } };
    const rollout = (name: string) => make(`argoproj.io/v1alpha1 Rollout shop/${name}`, { spec });
    const missed = (what: string) => [expect.stringContaining(`No pod runs for ${what}.`) as string];
    expect(await wrongWith(running, rollout('0'))).toEqual(missed('Rollout shop/0'));
    const api = [...running, readyPod('web-api-5d9f-x')];
    expect(await wrongWith(api, rollout('web'), rollout('web-api'))).toEqual(missed('Rollout shop/web'));
    const done = { ...readyPod('orders-migrate-x'), status: { phase: 'Succeeded' } };
    const database = make('postgresql.cnpg.io/v1 Cluster shop/orders', { spec: { instances: 1 } });
    expect(await wrongWith([...running, done], database)).toEqual(missed('Cluster shop/orders'));
    const bare = make('apps/v1 ReplicaSet shop/web', { spec });
    expect(await wrongWith(running, bare)).toEqual(missed('ReplicaSet shop/web'));
  });

  it('misses the pods of a resource with a template for claims, where claims of other names are back and unused', async () => {
    const spec = { storage: { sets: [{ volumeClaimTemplates: [{}] }] } };
    const store = make('ceph.rook.io/v1 CephCluster shop/store', { spec });
    const isMissed = async (objects: readonly KubeObject[], resource: KubeObject) =>
      (await wrongWith(objects, resource)).join().includes('No pod runs for');
    expect(await isMissed([], store)).toBe(true);
    const volumes = [{ name: 'd', persistentVolumeClaim: { claimName: claim.metadata.name } }];
    expect(await isMissed([{ ...readyPod('osd-0'), spec: { volumes } }], store)).toBe(false);
    expect(await isMissed([], make('argoproj.io/v1alpha1 WorkflowTemplate shop/store', { spec }))).toBe(false);
  });

  it('misses the pods of a custom resource that asks for some', async () => {
    const rollout = make('argoproj.io/v1alpha1 Rollout shop/web', {
      spec: { replicas: 2, template: { spec: { containers: [] } } },
    });
    expect(await wrongWith(running, rollout)).toEqual([expect.stringContaining('No pod runs for Rollout shop/web')]);
    expect(await wrongWith([...running, readyPod('web-5d9f-x')], rollout)).toEqual([]);
  });

  it.each([
    ['postgresql.cnpg.io/v1 Cluster', {}, 1],
    ['k8s.mariadb.com/v1alpha1 MariaDB', { replicas: 1, storage: { size: '1Gi' } }, 1],
    ['mongodbcommunity.mongodb.com/v1 MongoDBCommunity', { members: 3 }, 1],
    ['kafka.strimzi.io/v1 KafkaTopic', { replicas: 3 }, 0],
    ['k8s.mariadb.com/v1alpha1 Backup', { storage: { s3: {} } }, 0],
  ])('misses a %s %j of which neither a claim nor a pod is there: %i', async (what, spec, count) => {
    const resource = make(`${what} shop/orders`, { spec });
    expect(await wrongWith(running, resource)).toHaveLength(count);
    expect(await wrongWith([...running, readyPod('orders-1')], resource)).toEqual([]);
  });

  it('doubts an application that mounts none of its claims, unless a job of it will', async () => {
    const bare = [SET, { ...readyPod('db-0'), spec: { volumes: [{ emptyDir: {} }] } }];
    expect(await wrongWith(bare)).toEqual([expect.stringContaining('unseen: No pod of shop mounts a claim')]);
    const volumes = [{ persistentVolumeClaim: { claimName: 'data-db-0' } }];
    const job = make('batch/v1 Job shop/export', { spec: { template: { spec: { volumes } } } });
    expect(await wrongWith(bare, job)).toEqual([]);
  });

  it.each([
    ['is wrong where somebody put it there after the disaster', AFTER, [], [], 1],
    ['is right where it moved here long before', BEFORE, [], [], 0],
    ['is right where that cluster is the lost one', AFTER, ['staging'], [], 0],
    ['is right where a person chose it', AFTER, [], ['shop/data-db-0'], 0],
  ])('says that the disk of another cluster %s', async (_what, creationTimestamp, lost, chosen, wrong) => {
    const objects = [claim, { ...volume, metadata: { ...volume.metadata, creationTimestamp } }, ...running];
    const volumes = [disk('vol-0', { tags: { KubernetesCluster: 'staging' } })];
    const cluster = { uid: 'u', servers: [], hasArgocd: true, eksArn: 'arn:aws:eks:eu-west-1:1:cluster/prod', lost };
    const places = [{ endpoint: 'cluster' as const, namespace: 'shop' }];
    const found = await prove(
      { places, manifests: [], since: SINCE, cluster, chosen },
      stillWorld({ objects, volumes }),
    );
    expect(wrongIn(found)).toHaveLength(wrong);
  });
});

describe('a PersistentVolume that was made after the incident start', () => {
  const entered = { ...volume, metadata: { ...volume.metadata, creationTimestamp: AFTER } };
  const objects = [
    { ...claim, metadata: { ...claim.metadata, creationTimestamp: AFTER } },
    entered,
    SET,
    readyPod('db-0'),
  ];
  const snapshot = { id: 'snap-1', volumeId: 'vol-0', state: 'completed', startTime: BEFORE, tags: {} };

  it('is in doubt where a copy of its disk may have taken its place', async () => {
    const found = async (state: string, ...more: typeof objects) =>
      wrongIn(
        await look({
          objects: [...objects, ...more],
          snapshots: [snapshot],
          volumes: [disk('vol-0'), disk('vol-1', { state, snapshotId: 'snap-1' })],
        }),
      );
    expect(await found('available')).toEqual([expect.stringContaining('Somebody copied its data to vol-1')]);
    expect(await found('in-use')).toEqual(await found('available'));
    expect(
      await found('in-use', pvObject({ name: 'copy', handle: 'vol-1', claim: 'reports/a', phase: 'Bound' })),
    ).toEqual([]);
  });

  it('is in doubt where no cloud can be asked, unless the manifests have it', async () => {
    const world = { objects, noCloud: true, files: [{ path: '/m/pv.yaml', text: JSON.stringify(volume) }] };
    const run = {
      places: [{ endpoint: 'cluster' as const, namespace: 'shop' }],
      since: SINCE,
      began: '2026-11-20T11:00:00Z',
    };
    const found = async (...manifests: string[]) => wrongIn(await prove({ ...run, manifests }, stillWorld(world)));
    expect(await found()).toEqual([expect.stringContaining('may be new and empty')]);
    expect(await found('/m')).toEqual([]);
  });
});

it.each([
  ['is proven on its old disk', BEFORE, 0],
  ['is wrong on a new one', AFTER, 1],
])('a set of the manifests in a namespace that the run does not name %s', async (_what, createTime, wrong) => {
  const files = [{ path: '/m/db.yaml', text: JSON.stringify(SET) }];
  const world = stillWorld({ ...WELL, files, volumes: [disk('vol-0', { createTime })] });
  const found = await prove(
    { places: [{ endpoint: 'cluster', namespace: 'blog' }], manifests: ['/m'], since: SINCE },
    world,
  );
  expect(wrongIn(found).filter((text) => text.includes('shop'))).toHaveLength(wrong);
});

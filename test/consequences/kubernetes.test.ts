import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { after, applying, claimed, deleting, follows, make, patching, scaling } from './objects.ts';

const retention = (whenScaled: string, whenDeleted = 'Retain') => ({
  persistentVolumeClaimRetentionPolicy: { whenScaled, whenDeleted },
});

function set(policy: JsonObject, more: Parameters<typeof make>[1] = {}): KubeObject {
  const spec = { replicas: 3, volumeClaimTemplates: [{ metadata: { name: 'data' } }], ...policy };
  return make('apps/v1 StatefulSet shop/db', { ...more, spec });
}

const volumes = (policy: 'Delete' | 'Retain', owners: readonly KubeObject[] = []) =>
  ['data-db-0', 'data-db-1', 'data-db-2', 'data-other-2'].flatMap((name) => claimed(name, policy, { owners }));

const WITH_SCRATCH = { spec: { volumes: [{ name: 'scratch', ephemeral: {} }] } };

describe('a StatefulSet that deletes claims with its members (fact 12)', () => {
  const db = set(retention('Delete'));
  const lost = ['PersistentVolumeClaim shop/data-db-1: lost', 'PersistentVolumeClaim shop/data-db-2: lost'];

  test.each([
    ['scaled', scaling(db, 3, 1)],
    ['patched', patching(db, { spec: { replicas: 1 } })],
    ['patched by JSON patch', patching(db, [{ op: 'replace', path: '/spec/replicas', value: 1 }], 'json')],
    ['applied with fewer members', applying({ ...db, spec: { replicas: 1 } })],
    ['patched to no number, which is one', patching(db, { spec: { replicas: null } })],
  ])('loses the disks of members that go when it is %s', (_, change) => {
    expect(after([db, ...volumes('Delete')], change)).toEqual(lost);
  });

  test('keeps disks whose volumes have policy Retain, also when only an earlier Change of the plan gives it to them', () => {
    const kept = lost.map((one) => one.replace('lost', 'kept'));
    expect(after([db, ...volumes('Retain')], scaling(db, 3, 1))).toEqual(kept);
    const world = [db, ...volumes('Delete')];
    const retains = world
      .filter(({ kind }) => kind === 'PersistentVolume')
      .map((pv) => patching(pv, { spec: { persistentVolumeReclaimPolicy: 'Retain' } }));
    expect(
      follows(world, ...retains, scaling(db, 3, 1))
        .at(-1)
        ?.toSorted(),
    ).toEqual(kept);
    // kept too late
    expect(follows(world, scaling(db, 3, 1), ...retains)[0]?.toSorted()).toEqual(lost);
  });

  test('takes along, with whenDeleted, what its members use and what it owns, and no other claim', () => {
    const own = set({ ...retention('Retain', 'Delete'), replicas: 2 });
    const lostWith = (owners: readonly KubeObject[]) => after([own, ...volumes('Delete', owners)], deleting(own));
    expect(lostWith([])).toEqual(['data-db-0', 'data-db-1'].map((name) => `PersistentVolumeClaim shop/${name}: lost`));
    expect(lostWith([own])).toHaveLength(4);
  });

  test('loses the claims below its first ordinal when that moves up', () => {
    expect(after([db, ...volumes('Delete')], patching(db, { spec: { ordinals: { start: 1 } } }))).toEqual([
      'PersistentVolumeClaim shop/data-db-0: lost',
    ]);
  });

  test.each([
    ['has more members afterwards', scaling(db, 3, 5)],
    ['says Retain in the same patch', patching(db, { spec: { replicas: 0, ...retention('Retain') } })],
    ['is only labelled', patching(db, { metadata: { labels: { seen: 'yes' } } })],
  ])('loses nothing when it %s', (_, change) => {
    expect(after([db, ...volumes('Delete')], change)).toEqual([]);
  });

  test.each(['StatefulSet', 'statefulset'])(
    'loses the disks of members that an autoscaler of a %s takes away, surely or perhaps',
    (kind) => {
      const scaleTargetRef = { kind, name: 'db' };
      const range = (minReplicas: number, maxReplicas: number) => ({
        spec: { scaleTargetRef, minReplicas, maxReplicas },
      });
      const three = make('autoscaling/v2 HorizontalPodAutoscaler shop/db', range(3, 9));
      const world = [db, three, ...volumes('Delete')];
      expect(after(world, patching(three, range(1, 2)))).toEqual([
        'PersistentVolumeClaim shop/data-db-1: lost, maybe',
        'PersistentVolumeClaim shop/data-db-2: lost',
      ]);
      expect(after(world, patching(three, range(3, 5)))).toEqual([]);
      expect(
        after(
          [db, ...volumes('Delete')],
          applying(make('autoscaling/v2 HorizontalPodAutoscaler shop/db', range(2, 9)), true),
        ),
      ).toEqual(['PersistentVolumeClaim shop/data-db-2: lost, maybe']);
    },
  );

  test('loses the disks of members that KEDA takes away, which may leave none', () => {
    const keda = (spec: JsonObject, annotations = {}) =>
      make('keda.sh/v1alpha1 ScaledObject shop/db', {
        annotations,
        spec: { scaleTargetRef: { kind: 'StatefulSet', name: 'db' }, ...spec },
      });
    const three = keda({ minReplicaCount: 3 });
    const world = [db, three, ...volumes('Delete')];
    const all = [0, 1, 2].map((ordinal) => `PersistentVolumeClaim shop/data-db-${ordinal}: lost`);
    expect(after(world, patching(three, { spec: { minReplicaCount: null } }))).toEqual(
      all.map((one) => `${one}, maybe`),
    );
    const paused = { 'autoscaling.keda.sh/paused-replicas': '0' };
    expect(after(world, patching(three, { metadata: { annotations: paused } }))).toEqual(all);
    expect(after(world, patching(three, { spec: { pollingInterval: 60 } }))).toEqual([]);
  });

  test('loses nothing with the default policy', () => {
    const plain = set({});
    expect(after([plain, ...volumes('Delete')], scaling(plain, 3, 0))).toEqual([]);
  });
});

describe('a volume that is pointed at another claim', () => {
  const [claim, volume] = claimed('uploads', 'Delete') as [KubeObject, KubeObject];
  const held = { ...volume, spec: { ...(volume['spec'] as object), claimRef: { uid: claim.metadata.uid } } };
  const at = (uid: string | null) => patching(held, { spec: { claimRef: { uid } } });

  test('is released and goes, unless its policy is Retain', () => {
    expect(after([claim, held], at('nobody'))).toEqual(['PersistentVolume pv-uploads: lost']);
    const kept = patching(held, { spec: { persistentVolumeReclaimPolicy: 'Retain' } });
    expect(follows([claim, held], kept, at('nobody'))).toEqual([[], []]);
  });

  test('stays with a claim that waits for it, and with none', () => {
    const waiting = make('v1 PersistentVolumeClaim shop/waiting');
    expect(after([claim, held, waiting], at(waiting.metadata.uid ?? ''))).toEqual([]);
    expect(after([claim, held], at(null))).toEqual([]);
    const other = make('v1 PersistentVolumeClaim shop/other', { spec: { volumeName: 'pv-other' } });
    expect(after([claim, held, other], at(other.metadata.uid ?? ''))).toEqual(['PersistentVolume pv-uploads: lost']);
  });
});

describe('the garbage collector', () => {
  // stands for a custom resource, of which the operators rule would have a word to say as well
  const orders = make('v1 ConfigMap shop/orders');
  const db = set(retention('Retain', 'Delete'), { owners: [orders] });
  const world = [orders, db, ...claimed('data-db-0', 'Delete', { owners: [db] })];
  const all = ['PersistentVolumeClaim shop/data-db-0: lost', 'StatefulSet shop/db: none'];

  test('takes claims along over a chain of owners, in the background and in the foreground', () => {
    expect(after(world, deleting(orders))).toEqual(all);
    expect(after(world, deleting(orders, 'Foreground'))).toEqual(all);
  });

  test('leaves what is orphaned on purpose', () => {
    expect(after(world, deleting(orders, 'Orphan'))).toEqual([]);
    expect(after(world, deleting(db, 'Orphan'))).toEqual([]);
  });

  test('follows owners without a namespace', () => {
    const tenant = make('example.org/v1 Tenant blue');
    const namespace = make('v1 Namespace shop', { owners: [tenant] });
    expect(after([tenant, namespace, ...claimed('uploads', 'Delete')], deleting(tenant))).toEqual([
      'Namespace shop: none',
      'PersistentVolumeClaim shop/uploads: lost',
    ]);
  });

  test('goes through the definition of a kind, and leaves what names an owner that cannot be one', () => {
    const tenant = make('v1 ConfigMap shop/tenant');
    const definition = make('apiextensions.k8s.io/v1 CustomResourceDefinition databases.example.org', {
      owners: [make('v1 Namespace blue')],
    });
    const database = make('example.org/v1 Database shop/orders');
    const world = [definition, database, tenant, ...claimed('uploads', 'Delete', { owners: [database] })];
    expect(after(world, deleting(make('v1 Namespace blue')))).toContain('PersistentVolumeClaim shop/uploads: lost');
    const invalid = make('v1 Namespace green', { owners: [tenant] });
    expect(after([tenant, invalid], deleting(tenant))).toEqual([]);
  });

  test('leaves what has another owner that lives, and takes it when both go', () => {
    const other = make('v1 ConfigMap shop/other');
    const both = [orders, other, ...claimed('uploads', 'Delete', { owners: [orders, other] })];
    expect(follows(both, deleting(orders), deleting(other))).toEqual([
      [],
      ['PersistentVolumeClaim shop/uploads: lost'],
    ]);
  });

  test('collects what is given only an owner that does not exist', () => {
    const owner = { apiVersion: 'v1', kind: 'ConfigMap', name: 'gone', uid: 'nobody' };
    const free = set(retention('Retain', 'Delete'));
    expect(
      after([free, ...claimed('data-db-0', 'Delete')], patching(free, { metadata: { ownerReferences: [owner] } })),
    ).toEqual(['PersistentVolumeClaim shop/data-db-0: lost', 'StatefulSet shop/db: none']);
  });

  test('does not call the scratch volume of a pod data', () => {
    const pod = make('v1 Pod shop/job-1', WITH_SCRATCH);
    const afterPod = (claim: string) => after([pod, ...claimed(claim, 'Delete', { owners: [pod] })], deleting(pod));
    expect(afterPod('job-1-scratch')).toEqual(['PersistentVolumeClaim shop/job-1-scratch: none']);
    // its name alone does not make it one
    expect(afterPod('job-1-results')).toEqual(['PersistentVolumeClaim shop/job-1-results: lost']);
  });

  test('takes snapshots and their content, unless the content is retained', () => {
    const snapshot = (name: string, deletionPolicy: string) => [
      make(`snapshot.storage.k8s.io/v1 VolumeSnapshot shop/${name}`, {
        owners: [orders],
        status: { boundVolumeSnapshotContentName: `content-${name}` },
      }),
      make(`snapshot.storage.k8s.io/v1 VolumeSnapshotContent content-${name}`, { spec: { deletionPolicy } }),
    ];
    expect(after([orders, ...snapshot('one', 'Delete'), ...snapshot('two', 'Retain')], deleting(orders))).toEqual([
      'VolumeSnapshot shop/one: lost',
      'VolumeSnapshot shop/two: kept',
    ]);
  });

  test('a circle of owners ends', () => {
    const a = make('v1 ConfigMap shop/a');
    const b = make('v1 ConfigMap shop/b', { owners: [a] });
    const circle = make('v1 ConfigMap shop/a', { owners: [b] });
    expect(after([circle, b], deleting(circle))).toEqual(['ConfigMap shop/b: none']);
  });
});

describe('claims that only pods keep', () => {
  const labels = { app: 'web' };
  const uses = { volumes: [{ persistentVolumeClaim: { claimName: 'uploads' } }] };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: uses } };
  const web = make('apps/v1 Deployment shop/web', { spec });
  const leaving = claimed('uploads', 'Delete').map((one) => ({
    ...one,
    metadata: {
      ...one.metadata,
      ...(one.kind !== 'PersistentVolume' && { deletionTimestamp: '2026-12-17T11:00:00Z' }),
    },
  }));
  const may = ['PersistentVolumeClaim shop/uploads: lost, maybe'];

  test.each([
    ['stopped', scaling(web, 2, 0), may],
    ['restarted', patching(web, { spec: { template: { metadata: { annotations: { at: 'now' } } } } }), may],
    ['told to keep fewer old templates', patching(web, { spec: { revisionHistoryLimit: 3 } }), []],
    ['deleted', deleting(web), may],
    ['given fewer pods', scaling(web, 2, 1), []],
    ['given more pods', scaling(web, 2, 3), ['PersistentVolumeClaim shop/uploads: unknown, maybe']],
    ['labelled', patching(web, { metadata: { labels: { seen: 'yes' } } }), []],
  ])('and that are being deleted: what follows when the Deployment is %s', (_, change, expected) => {
    expect(after([web, ...leaving], change)).toEqual(expected);
    expect(after([web, ...claimed('uploads', 'Delete')], change)).toEqual([]);
  });

  test('and that belong to a pod go with it', () => {
    const set = make('apps/v1 ReplicaSet shop/web-1', { owners: [web] });
    const pod = make('v1 Pod shop/web-1-a', { owners: [set], ...WITH_SCRATCH });
    const named = (name: string) => [web, set, pod, ...claimed(name, 'Delete', { owners: [pod] })];
    expect(after(named('uploads'), scaling(web, 2, 0))).toEqual([...may, 'Pod shop/web-1-a: none, maybe']);
    // made for one pod, as its author wanted
    expect(after(named('web-1-a-scratch'), scaling(web, 2, 0))).toEqual([
      'PersistentVolumeClaim shop/web-1-a-scratch: none, maybe',
      'Pod shop/web-1-a: none, maybe',
    ]);
  });
});

describe('a Released volume with policy Delete whose driver does not know it', () => {
  const driver = { 'pv.kubernetes.io/provisioned-by': 'old.example.com' };
  const volume = (policy: string, phase = 'Released') =>
    make('v1 PersistentVolume pv-a', {
      annotations: driver,
      spec: { persistentVolumeReclaimPolicy: policy },
      status: { phase },
    });
  const corrected = (key: string) => ({ metadata: { annotations: { [key]: 'ebs.csi.aws.com' } } });

  test.each(['provisioned-by', 'migrated-to'])('goes once %s names it', (key) => {
    const released = volume('Delete');
    const patch = corrected(`pv.kubernetes.io/${key}`);
    expect(after([released], patching(released, patch))).toEqual(['PersistentVolume pv-a: lost']);
    for (const safe of [volume('Retain'), volume('Delete', 'Bound')])
      expect(after([safe], patching(safe, patch))).toEqual([]);
    expect(after([released], patching(released, corrected('example.com/seen')))).toEqual([]);
  });
});

describe('a claim that belongs to a pod', () => {
  const node = make('v1 Node one', { labels: { buffer: 'yes' } });
  const deployment = make('apps/v1 Deployment shop/web', { spec: { replicas: 3 } });
  const replicas = make('apps/v1 ReplicaSet shop/web-1', { owners: [deployment] });
  const pod = make('v1 Pod shop/web-1-x', { owners: [replicas], spec: { nodeName: 'one' } });
  const world = [node, deployment, replicas, pod, ...claimed('uploads', 'Delete', { owners: [pod] })];
  const lost = expect.arrayContaining(['PersistentVolumeClaim shop/uploads: lost, maybe']) as string[];

  test('goes when a taint evicts the pod, and not when its node takes no new ones', () => {
    const taints = [{ key: 'maintenance', effect: 'NoExecute' }];
    expect(after(world, patching(node, { spec: { taints } }))).toEqual(lost);
    expect(after(world, patching(node, { spec: { unschedulable: true } }))).toEqual([]);
    const other = make('v1 Node two');
    expect(after([...world, other], patching(other, { spec: { taints } }))).toEqual([]);
  });

  test('goes when the node or the pod loses a label by which a controller chose it', () => {
    const labelled = { metadata: { labels: { buffer: 'no' } } };
    expect(after(world, patching(node, labelled))).toEqual(lost);
    expect(after(world, patching(node, { metadata: { annotations: { a: 'b' } } }))).toEqual([]);
  });

  test('is only asked about when the node gets a new label, unless a taint comes with it', () => {
    const metadata = { labels: { team: 'storage' } };
    const asked = after(world, patching(node, { metadata }));
    expect(asked).toContain('PersistentVolumeClaim shop/uploads: unknown, maybe');
    expect(asked).not.toEqual(lost);
    const taints = [{ key: 'maintenance', effect: 'NoExecute' }];
    expect(after(world, patching(node, { metadata, spec: { taints } }))).toEqual(lost);
  });

  test('goes when an autoscaler takes the pod away', () => {
    const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
    const autoscaler = make('autoscaling/v2 HorizontalPodAutoscaler shop/web', {
      spec: { scaleTargetRef, maxReplicas: 3 },
    });
    expect(after([...world, autoscaler], patching(autoscaler, { spec: { maxReplicas: 1 } }))).toEqual(lost);
    expect(after([...world, autoscaler], patching(autoscaler, { metadata: { labels: { a: 'b' } } }))).toEqual([]);
  });
});

describe('a volume that is a folder, without policy Retain,', () => {
  const claim = make('v1 PersistentVolumeClaim shop/data', { spec: { volumeName: 'pv' } });
  const volume = (source: string, annotations = {}, policy = 'Delete'): KubeObject =>
    make('v1 PersistentVolume pv', { annotations, spec: { persistentVolumeReclaimPolicy: policy, [source]: {} } });
  const PROVISIONED = { 'pv.kubernetes.io/provisioned-by': 'nfs-provisioner' };

  test.each([
    ['is kept where a person entered it: nothing can delete it', volume('nfs'), 'kept'],
    ['is kept on a disk of a node, too', volume('local'), 'kept'],
    ['is lost where Kubernetes empties it', volume('nfs', {}, 'Recycle'), 'lost'],
    ['is lost where a program made it', volume('nfs', PROVISIONED), 'lost'],
    ['is lost where Kubernetes itself deletes such', volume('azureFile'), 'lost'],
  ])('%s', (_, pv, data) => {
    const namespace = make('v1 Namespace shop');
    expect(after([namespace, claim, pv], deleting(namespace))).toEqual([`PersistentVolumeClaim shop/data: ${data}`]);
  });
});

test('an apply whose dry run is refused is judged with the fields that it takes away', () => {
  const spec = {
    persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
  };
  const manifest = make('apps/v1 StatefulSet shop/db', { spec });
  const world = [{ ...manifest, spec: { ...spec, replicas: 2 } }, ...claimed('data-db-1', 'Delete')];
  const change = { ...applying(manifest), after: { spec: { ...spec, replicas: 1 } } };
  expect(after(world, change)).toEqual(['PersistentVolumeClaim shop/data-db-1: lost']);
});

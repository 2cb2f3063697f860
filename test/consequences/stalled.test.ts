import { describe, expect, test } from 'vitest';
import { detachVolume } from '../../src/changes/index.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, make, patching, scaling } from './objects.ts';

const asks = (claim: string) => [`PersistentVolumeClaim shop/${claim}: unknown, maybe`];

function terminating(policy: 'Delete' | 'Retain'): KubeObject[] {
  const deletionTimestamp = '2026-12-17T11:00:00Z';
  return claimed('uploads', policy).map((one) =>
    one.kind === 'PersistentVolume' ? one : { ...one, metadata: { ...one.metadata, deletionTimestamp } },
  );
}

/** It wants one member, and has two. */
function shrinking(policy: 'Delete' | 'Retain', whenScaled = 'Delete', replicas = 1): KubeObject[] {
  const spec = {
    replicas,
    persistentVolumeClaimRetentionPolicy: { whenScaled },
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
  };
  const set = make('apps/v1 StatefulSet shop/db', { spec, status: { replicas: 2, updatedReplicas: 2 } });
  return [set, ...claimed('data-db-0', policy), ...claimed('data-db-1', policy)];
}

describe.each([
  'v1 ConfigMap',
  'v1 Secret',
  'v1 ServiceAccount',
  'v1 PersistentVolumeClaim',
  'apps/v1 StatefulSet',
  'apps/v1 Deployment',
  'v1 Service',
  'rbac.authorization.k8s.io/v1 Role',
  'external-secrets.io/v1 ExternalSecret',
])('a new %s', (kind) => {
  const making = (namespace = 'shop') => applying(make(`${kind} ${namespace}/new`), true);

  test('is asked about where only a pod still keeps a claim', () => {
    expect(after(terminating('Delete'), making())).toEqual(asks('uploads'));
    expect(after(shrinking('Delete'), making())).toEqual(asks('data-db-1'));
  });

  test('is not asked about where the disk stays, or in another namespace', () => {
    expect(after([...terminating('Retain'), ...shrinking('Retain')], making())).toEqual([]);
    expect(after(shrinking('Delete', 'Retain'), making())).toEqual([]);
    expect(after([...terminating('Delete'), ...shrinking('Delete')], making('blog'))).toEqual([]);
  });
});

test('a setting that is mended may let a rollout go on, and a label on it does not', () => {
  const settings = make('v1 ConfigMap shop/settings');
  const objects = [settings, ...terminating('Delete')];
  expect(after(objects, patching(settings, { data: { url: 'db' } }))).toEqual(asks('uploads'));
  expect(after(objects, patching(settings, { metadata: { labels: { team: 'a' } } }))).toEqual([]);
});

test.each([
  ['gets another image', { template: { spec: { containers: [{ image: 'web:2' }] } } }, 2, asks('uploads')],
  ['gets more pods', { replicas: 3 }, 2, asks('uploads')],
  ['is stopped', { replicas: 0 }, 2, []],
  ['is stopped in a rollout', { replicas: 0 }, 1, asks('uploads')],
])('a Deployment whose template has no claim %s', (_, spec, updatedReplicas, found) => {
  const web = make('apps/v1 Deployment shop/web', { spec: { replicas: 2 }, status: { replicas: 2, updatedReplicas } });
  expect(after([web, ...terminating('Delete')], patching(web, { spec }))).toEqual(found);
});

test('a sync that brings a ConfigMap back may let a scale-down go on', () => {
  const off = application({
    spec: { syncPolicy: {} },
    resources: [listed('ConfigMap', 'settings', { status: 'OutOfSync' })],
  });
  expect(after([off, ...shrinking('Delete')], patching(off, { spec: { syncPolicy: prune } }))).toEqual([
    ...asks('data-db-0'),
    ...asks('data-db-1'),
  ]);
});

test('an Application that no longer ignores the replicas may make a set smaller; one that ignores more does not', () => {
  const replicas = { kind: 'StatefulSet', jsonPointers: ['/spec/replicas'] };
  const resources = [listed('StatefulSet', 'db', { group: 'apps', status: 'Synced' })];
  const shop = application({ spec: { ignoreDifferences: [replicas] }, resources });
  const objects = [shop, ...shrinking('Delete', 'Delete', 2)];
  expect(after(objects, patching(shop, { spec: { ignoreDifferences: null } }))).toEqual([
    ...asks('data-db-0'),
    ...asks('data-db-1'),
  ]);
  expect(after(objects, patching(shop, { spec: { ignoreDifferences: [replicas, { kind: 'Job' }] } }))).toEqual([]);
});

test('a sync of a set that differs may write fewer members and whenScaled: Delete together', () => {
  const resources = [listed('StatefulSet', 'db', { group: 'apps', status: 'OutOfSync' })];
  const off = application({ spec: { syncPolicy: {} }, resources });
  const starting = patching(off, { spec: { syncPolicy: prune } });
  expect(after([off, ...shrinking('Delete', 'Retain', 2)], starting)).toEqual([
    ...asks('data-db-0'),
    ...asks('data-db-1'),
  ]);
  expect(after([off, ...shrinking('Retain', 'Retain', 2)], starting)).toEqual([]);
});

test.each([
  [true, ['ConfigMap shop/anchor: none', 'PersistentVolumeClaim shop/data: lost']],
  [false, []],
])('an owner loses Prune=false; it has left its source: %s', (requiresPruning, found) => {
  const options = 'argocd.argoproj.io/sync-options';
  const annotations = { [options]: 'Prune=false', 'argocd.argoproj.io/tracking-id': 'shop:/ConfigMap:shop/anchor' };
  const anchor = make('v1 ConfigMap shop/anchor', { annotations });
  const shop = application({ resources: [listed('ConfigMap', 'anchor', { requiresPruning })] });
  const objects = [shop, anchor, ...claimed('data', 'Delete', { owners: [anchor] })];
  expect(after(objects, patching(anchor, { metadata: { annotations: { [options]: 'Validate=false' } } }))).toEqual(
    found,
  );
});

test('a backup that is pointed at another storage location may be deleted there', () => {
  const backup = make('velero.io/v1 Backup velero/old', { spec: { storageLocation: 'default' } });
  expect(after([backup], patching(backup, { spec: { storageLocation: 'primary' } }))).toEqual([
    'Backup velero/old: lost',
  ]);
});

test.each([
  'storage.k8s.io/v1 StorageClass',
  'v1 PersistentVolume',
  'scheduling.k8s.io/v1 PriorityClass',
  'apiextensions.k8s.io/v1 CustomResourceDefinition',
])('a new %s may be what a pod of any namespace waits for', (kind) => {
  const making = applying(make(`${kind} new`), true);
  expect(after(terminating('Delete'), making)).toEqual(asks('uploads'));
  expect(after(terminating('Retain'), making)).toEqual([]);
});

test('a quota that is raised may let a rollout go on; what protects does not ask', () => {
  const quota = make('v1 ResourceQuota shop/all', { spec: { hard: { pods: '1' } } });
  const objects = [quota, ...terminating('Delete')];
  expect(after(objects, patching(quota, { spec: { hard: { pods: '9' } } }))).toContain(asks('uploads')[0]);
  expect(after(objects, applying(make('snapshot.storage.k8s.io/v1 VolumeSnapshot shop/now'), true))).toEqual([]);
});

test.each([
  ['Delete', 'uploads', 1],
  ['Retain', 'uploads', 0],
  ['Delete', 'other', 0],
])(
  'a stop ends the last user of a volume with policy %s, whose claim %s was removed by force',
  (policy, name, count) => {
    const volume = make('v1 PersistentVolume left', {
      spec: { persistentVolumeReclaimPolicy: policy, claimRef: { namespace: 'shop', name } },
      status: { phase: 'Released' },
    });
    const volumes = [{ name: 'files', persistentVolumeClaim: { claimName: 'uploads' } }];
    const web = make('apps/v1 Deployment shop/web', { spec: { replicas: 1, template: { spec: { volumes } } } });
    expect(after([make('v1 Namespace shop'), volume, web], patching(web, { spec: { replicas: 0 } }))).toEqual(
      ['PersistentVolume left: lost, maybe'].slice(0, count),
    );
  },
);

test.each([
  [prune, 'Delete', asks('uploads')],
  [prune, 'Retain', []],
  [{}, 'Delete', []],
] as const)('a definition may let a failing sync prune: %o, policy %s', (syncPolicy, policy, found) => {
  const resources = [listed('PersistentVolumeClaim', 'uploads', { requiresPruning: true })];
  const objects = [application({ spec: { syncPolicy }, resources }), ...claimed('uploads', policy)];
  const definition = make('apiextensions.k8s.io/v1 CustomResourceDefinition widgets.example.com');
  expect(after(objects, applying(definition, true))).toEqual(found);
});

test('a sync may replace a claim that differs from its source', () => {
  const resources = [listed('PersistentVolumeClaim', 'uploads', { status: 'OutOfSync' })];
  const off = application({ spec: { syncPolicy: {} }, resources });
  const starting = patching(off, { spec: { syncPolicy: prune } });
  expect(after([off, ...claimed('uploads', 'Delete')], starting)).toEqual(asks('uploads'));
  expect(after([off, ...claimed('uploads', 'Retain')], starting)).toEqual([]);
});

test('a backup that is given another phase may be made anew', () => {
  const backup = make('velero.io/v1 Backup velero/old', { status: { phase: 'Completed' } });
  expect(after([backup], patching(backup, { status: { phase: 'New' } }))).toEqual(['Backup velero/old: lost']);
});

describe('a sync waits until a StatefulSet is healthy, and then prunes a claim', () => {
  const resources = [listed('PersistentVolumeClaim', 'uploads', { requiresPruning: true })];
  const setIn = (namespace: string) =>
    make(`apps/v1 StatefulSet ${namespace}/db`, { spec: { replicas: 2 }, status: { replicas: 2, updatedReplicas: 2 } });

  test.each([
    ['shop', 'Delete', asks('uploads')],
    ['shop', 'Retain', []],
    ['blog', 'Delete', []],
  ] as const)('a set of %s loses its broken member, policy %s', (namespace, policy, found) => {
    const objects = [
      application({ spec: { syncPolicy: prune }, resources }),
      setIn(namespace),
      ...claimed('uploads', policy),
    ];
    expect(after(objects, scaling(setIn(namespace), 2, 1))).toEqual(found);
  });

  test.each([
    ['RollingSync', asks('uploads')],
    ['AllAtOnce', []],
  ])('the set is of an earlier Application of an ApplicationSet with %s', (type, found) => {
    const spec = { strategy: { type }, template: { spec: { syncPolicy: prune } } };
    const set = make('argoproj.io/v1alpha1 ApplicationSet argocd/all', { spec });
    const status = { resources: [{ kind: 'StatefulSet', namespace: 'blog', name: 'db' }] };
    const blog = make('argoproj.io/v1alpha1 Application argocd/blog', { owners: [set], status });
    const shop = application({ spec: { syncPolicy: {} }, resources });
    const owned = { ...shop, metadata: { ...shop.metadata, ownerReferences: blog.metadata.ownerReferences ?? [] } };
    expect(
      after([set, blog, owned, setIn('blog'), ...claimed('uploads', 'Delete')], scaling(setIn('blog'), 2, 1)),
    ).toEqual(found);
  });
});

test('fact 42: a CronJob that keeps fewer finished Jobs lets their claim go', () => {
  const template = { spec: { volumes: [{ persistentVolumeClaim: { claimName: 'uploads' } }] } };
  const job = make('batch/v1 CronJob shop/backup', { spec: { jobTemplate: { spec: { template } } } });
  const fewer = patching(job, { spec: { successfulJobsHistoryLimit: 0 } });
  expect(after([job, ...terminating('Delete')], fewer)).toEqual(['PersistentVolumeClaim shop/uploads: lost, maybe']);
});

/** An Application of another namespace that lists one object, and the Change that syncs it. */
function syncing(resource: Record<string, string>) {
  const destination = { server: 'https://kubernetes.default.svc', namespace: 'platform' };
  const other = application({
    spec: { syncPolicy: {}, destination },
    resources: [{ version: 'v1', name: 'one', status: 'OutOfSync', ...resource }],
  });
  return [other, patching(other, { operation: { sync: {} } })] as const;
}

test.each([
  [{ kind: 'CustomResourceDefinition' }, asks('data-db-1')],
  [{ kind: 'StorageClass' }, asks('data-db-1')],
  [{ kind: 'StorageClass', status: 'Synced' }, []],
  [{ kind: 'ConfigMap', namespace: 'platform' }, []],
])('a sync of %o beside a scale-down that waits', (resource, found) => {
  const [other, sync] = syncing(resource);
  expect(after([other, ...shrinking('Delete')], sync)).toEqual(found);
});

test('a release of Flux that is resumed may bring what a scale-down waits for', () => {
  const release = make('helm.toolkit.fluxcd.io/v2 HelmRelease platform/driver', { spec: { suspend: true } });
  expect(after([release, ...shrinking('Delete')], patching(release, { spec: { suspend: false } }))).toEqual(
    asks('data-db-1'),
  );
});

describe('a deployer of another namespace runs, and may bring what a scale-down waits for', () => {
  const source = make('source.toolkit.fluxcd.io/v1 GitRepository platform/git', { spec: { ref: { tag: 'v1' } } });
  const values = make('v1 ConfigMap platform/values');
  const release = make('helm.toolkit.fluxcd.io/v2 HelmRelease platform/driver', {
    spec: {
      chart: { spec: { sourceRef: { kind: 'GitRepository', name: 'git' } } },
      valuesFrom: [{ kind: 'ConfigMap', name: 'values' }],
    },
  });
  const other = make('argoproj.io/v1alpha1 Application argocd/platform', {
    spec: { source: { path: 'v1' }, destination: { namespace: 'platform' }, syncPolicy: { automated: {} } },
    status: {
      resources: [listed('ConfigMap', 'one', { namespace: 'platform', status: 'Synced' })],
      sync: { status: 'Synced', comparedTo: { source: { path: 'v1' } } },
    },
  });

  test.each([
    ['an Application gets another path', patching(other, { spec: { source: { path: 'v2' } } }), 1],
    ['a release gets other values', patching(release, { spec: { values: { installCRDs: true } } }), 1],
    ['its source gets another tag', patching(source, { spec: { ref: { tag: 'v2' } } }), 1],
    ['the ConfigMap of its values changes', patching(values, { data: { installCRDs: 'true' } }), 1],
    ['an Application keeps a longer history', patching(other, { spec: { revisionHistoryLimit: 20 } }), 0],
    ['a release is suspended', patching(release, { spec: { suspend: true } }), 0],
  ])('%s', (_, change, count) => {
    const objects = [source, values, release, other];
    expect(after([...objects, ...shrinking('Delete')], change)).toEqual(asks('data-db-1').slice(0, count));
    expect(after([...objects, ...shrinking('Retain')], change)).toEqual([]);
  });
});

test.each([
  ['2020', 'OutOfSync', 1],
  ['2020', 'Synced', 1],
  ['2999', 'OutOfSync', 0],
])('a backup expires in %s, and a sync finds Velero %s', (year, status, count) => {
  const backup = make('velero.io/v1 Backup velero/old', {
    status: { phase: 'Completed', expiration: `${year}-01-01T00:00:00Z` },
  });
  const [other, sync] = syncing({ group: 'apps', kind: 'Deployment', namespace: 'velero', status });
  expect(after([other, backup], sync)).toEqual(['Backup velero/old: unknown, maybe'].slice(0, count));
});

test.each([{ 'argocd.argoproj.io/sync-options': 'Delete=false' }, { 'helm.sh/resource-policy': 'keep' }])(
  '%o on a Terminating claim lets the deletion of its Application go on',
  (annotations) => {
    const shop = application({ resources: ['uploads', 'data'].map((name) => listed('PersistentVolumeClaim', name)) });
    const deleted = {
      deletionTimestamp: '2026-12-17T11:00:00Z',
      finalizers: ['resources-finalizer.argocd.argoproj.io'],
    };
    const objects = [
      { ...shop, metadata: { ...shop.metadata, ...deleted } },
      ...terminating('Retain'),
      ...claimed('data', 'Delete'),
    ];
    const claims = objects.filter(({ kind }) => kind === 'PersistentVolumeClaim');
    expect(claims.map((one) => after(objects, patching(one, { metadata: { annotations } })))).toEqual([
      asks('data'),
      [],
    ]);
  },
);

test('a new member may take a free volume, and delete it at the next scale-down', () => {
  const free = make('v1 PersistentVolume free', {
    spec: { persistentVolumeReclaimPolicy: 'Delete' },
    status: { phase: 'Available' },
  });
  const objects = shrinking('Retain', 'Delete', 2);
  expect(after([...objects, free], scaling(objects[0] as KubeObject, 2, 3))).toEqual([
    'PersistentVolume free: unknown, maybe',
  ]);
});

test.each([
  ['shop', asks('data-db-1')],
  ['blog', []],
])('a disk of %s is detached beside a scale-down that waits', (namespace, found) => {
  const spec = { claimRef: { namespace, name: 'logs' }, csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0a' } };
  const held = make('v1 PersistentVolume held', { spec, status: { phase: 'Bound' } });
  expect(after([held, ...shrinking('Delete')], detachVolume('vol-0a', 'i-0'))).toEqual(found);
});

test.each([
  [{ finalizers: [] }, asks('uploads')],
  [{ ownerReferences: [] }, asks('uploads')],
  [{ annotations: { note: 'stuck' } }, []],
])('a rollout may wait for a pod that gets %j', (metadata, said) => {
  const pod = make('v1 Pod shop/web-1', {
    finalizers: ['example.com/hold'],
    owners: [make('apps/v1 StatefulSet shop/web')],
  });
  expect(after([pod, ...terminating('Delete')], patching(pod, { metadata }))).toEqual(said);
});

test.each([
  [1, asks('cache')],
  [2, []],
])('a claim belongs to a pod of a set that has %i of 2 pods up to date', (updatedReplicas, said) => {
  const set = make('apps/v1 StatefulSet shop/db', { spec: { replicas: 2 }, status: { replicas: 2, updatedReplicas } });
  const pod = make('v1 Pod shop/db-0', { owners: [set] });
  const objects = [set, pod, ...claimed('cache', 'Delete', { owners: [pod] })];
  expect(after(objects, applying(make('v1 Secret shop/missing'), true))).toEqual(said);
});

test('a deletion of Argo CD may wait for any object whose finalizer is taken off', () => {
  const leaving = (one: KubeObject) => ({
    ...one,
    metadata: { ...one.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' },
  });
  const settings = leaving(make('v1 ConfigMap shop/settings', { finalizers: ['example.com/hold'] }));
  const resources = [listed('ConfigMap', 'settings'), listed('PersistentVolumeClaim', 'uploads')];
  const deployer = leaving(application({ resources, finalizers: ['resources-finalizer.argocd.argoproj.io'] }));
  const objects = [deployer, settings, ...claimed('uploads', 'Delete')];
  expect(after(objects, patching(settings, { metadata: { finalizers: [] } }))).toEqual(asks('uploads'));
});

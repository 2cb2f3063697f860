import { describe, expect, test } from 'vitest';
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
  [1, asks('uploads')],
  [2, []],
])(
  'another image for a Deployment with %i of 2 pods updated, whose template has no claim',
  (updatedReplicas, found) => {
    const web = make('apps/v1 Deployment shop/web', {
      spec: { replicas: 2 },
      status: { replicas: 2, updatedReplicas },
    });
    const mended = patching(web, { spec: { template: { spec: { containers: [{ image: 'web:2' }] } } } });
    expect(after([web, ...terminating('Delete')], mended)).toEqual(found);
  },
);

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

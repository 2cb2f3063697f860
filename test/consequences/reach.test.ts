import { describe, expect, test } from 'vitest';
import { ClusterView } from '../../src/consequences/cluster-view.ts';
import { consequencesIn } from '../../src/consequences/foresee.ts';
import { CONSEQUENCE_RULES } from '../../src/consequences/index.ts';
import type { Change } from '../../src/model/change.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, make, NOW, patching } from './objects.ts';

const ASKS = ['PersistentVolumeClaim shop/uploads: unknown, maybe'];
const UPLOADS = claimed('uploads', 'Delete');
const kustomization = (spec: JsonObject, status: JsonObject = {}) =>
  make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/apps', { spec, status });
const release = (spec: JsonObject) =>
  make('helm.toolkit.fluxcd.io/v2 HelmRelease flux-system/db', { spec: { targetNamespace: 'shop', ...spec } });

describe('one deployer reaches what another one below it reaches', () => {
  const started = (entry: JsonObject, below: ReturnType<typeof make>): string[] => {
    const resources = [{ namespace: 'flux-system', status: 'OutOfSync', ...entry }];
    const fleet = application({ spec: { destination: { namespace: 'flux-system' }, syncPolicy: {} }, resources, sync: 'OutOfSync' }); // prettier-ignore
    return after([fleet, below, ...UPLOADS], patching(fleet, { spec: { syncPolicy: prune } }));
  };

  test('Argo CD, by a HelmRelease, also a suspended one', () => {
    const entry = { group: 'helm.toolkit.fluxcd.io', version: 'v2', kind: 'HelmRelease', name: 'db' };
    for (const suspend of [true, false]) expect(started(entry, release({ suspend }))).toEqual(ASKS);
    expect(started(entry, release({ targetNamespace: 'wiki' }))).toEqual([]);
  });

  test('Argo CD, by the values or the source of a deployer of Flux', () => {
    const values = { kind: 'ConfigMap', name: 'values' };
    expect(started({ version: 'v1', ...values }, release({ valuesFrom: [values] }))).toEqual(ASKS);
    const sourceRef = { kind: 'GitRepository', name: 'git' };
    const reader = kustomization({ sourceRef, targetNamespace: 'shop' });
    expect(started({ group: 'source.toolkit.fluxcd.io', version: 'v1', ...sourceRef }, reader)).toEqual(ASKS);
  });

  test('Flux, by an Application', () => {
    const parent = kustomization({ suspend: true }, { inventory: { entries: [{ id: 'argocd_shop_argoproj.io_Application' }] } }); // prettier-ignore
    const objects = [parent, application({ resources: [] }), ...UPLOADS];
    expect(after(objects, patching(parent, { spec: { suspend: false } }))).toEqual(ASKS);
  });
});

describe('a deployer reaches the namespace that drctl gives it', () => {
  test('a Kustomization that is made, unless it is suspended', () => {
    expect(after(UPLOADS, applying(kustomization({ targetNamespace: 'shop' }), true))).toEqual(ASKS);
    expect(after(UPLOADS, applying(kustomization({ targetNamespace: 'shop', suspend: true }), true))).toEqual([]);
  });

  test.each([kustomization({ targetNamespace: 'tmp' }), release({ targetNamespace: 'tmp' })])('a $kind', (one) => {
    expect(after([one, ...UPLOADS], patching(one, { spec: { targetNamespace: 'shop' } }))).toEqual(ASKS);
  });

  const elsewhere = (spec: JsonObject = {}) =>
    application({
      spec: { destination: { namespace: 'tmp' }, syncPolicy: { automated: {} }, ...spec },
      resources: [listed('ConfigMap', 'settings', { namespace: 'tmp', status: 'Synced' })],
    });

  test.each<JsonObject>([{ destination: { namespace: 'shop' } }, { source: { kustomize: { namespace: 'shop' } } }])(
    'an Application, by %j',
    (spec) => {
      expect(after([elsewhere(), ...UPLOADS], patching(elsewhere(), { spec }))).toEqual(ASKS);
    },
  );

  test('no key of the values of a chart is harmless', () => {
    const app = elsewhere({ destination: { namespace: 'shop' } });
    const spec = { source: { helm: { valuesObject: { name: 'other' } } } };
    expect(after([app, ...UPLOADS], patching(app, { spec }))).toEqual(ASKS);
  });
});

describe('where nothing tells where a deployer will write, it reaches all namespaces', () => {
  const resumed = (one: ReturnType<typeof make>, ...others: ReturnType<typeof make>[]): string[] =>
    after([one, ...others, ...UPLOADS], patching(one, { spec: { suspend: false } }));

  test('a Kustomization whose HelmRelease is gone', () => {
    const entries = [{ id: 'flux-system_db_helm.toolkit.fluxcd.io_HelmRelease' }];
    const parent = kustomization({ suspend: true }, { inventory: { entries } });
    expect(resumed(parent)).toEqual(ASKS);
    expect(resumed(parent, release({ targetNamespace: 'wiki' }))).toEqual([]);
  });

  test('a new Kustomization without a target namespace', () => {
    expect(after(UPLOADS, applying(kustomization({}), true))).toEqual(ASKS);
    expect(after(UPLOADS, applying(kustomization({ targetNamespace: 'wiki' }), true))).toEqual([]);
  });

  test('an Application whose child is gone', () => {
    const child = { group: 'argoproj.io', version: 'v1alpha1', kind: 'Application', namespace: 'argocd', name: 'gone' };
    const spec = { destination: { namespace: 'argocd' }, syncPolicy: {} };
    const root = application({ spec, resources: [child], sync: 'OutOfSync' });
    expect(after([root, ...UPLOADS], patching(root, { spec: { syncPolicy: prune } }))).toEqual(ASKS);
  });
});

test('an Application may know this cluster by any name', () => {
  const named = { ...application({ spec: { destination: { name: 'prod', namespace: 'shop' } } }), status: {} };
  expect(after(UPLOADS, applying(named, true))).toEqual([expect.stringContaining('* of Application shop'), ...ASKS]);
});

test.each<JsonObject>([{ spec: { source: { targetRevision: 'v1' } } }, { operation: { sync: { revision: 'v1' } } }])(
  'an older revision may say policy Delete of a kept volume that is Synced: %j',
  (change) => {
    const volume = make('v1 PersistentVolume static', { spec: { persistentVolumeReclaimPolicy: 'Retain' } });
    const resources = [{ version: 'v1', kind: 'PersistentVolume', name: 'static', status: 'Synced' }];
    const app = application({ spec: { syncPolicy: { automated: {} } }, resources });
    expect(after([app, volume], patching(app, change))).toEqual(['PersistentVolume static: unknown, maybe']);
    // that it may also be pruned, and would be kept then, does not hide this
    const pruning = application({ resources });
    expect(after([pruning, volume], patching(pruning, change))).toContain('PersistentVolume static: unknown, maybe');
  },
);

test('a set with whenScaled: Delete that is made over its old claims takes them up', () => {
  const set = make('apps/v1 StatefulSet shop/db', {
    spec: {
      replicas: 1,
      persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    },
  });
  expect(after(claimed('data-db-0', 'Delete'), applying(set, true))).toEqual([
    'PersistentVolumeClaim shop/data-db-0: unknown, maybe',
  ]);
  expect(after(claimed('data-db-0', 'Retain'), applying(set, true))).toEqual([]);
});

describe('what may not be read is not taken for absent', () => {
  const dataAfter = (objects: ReturnType<typeof make>[], unread: string[], change: Change): string[] => {
    const things = objects.map((object) => ({ endpoint: 'cluster' as const, object }));
    const view = new ClusterView({ now: NOW, things, unread: new Set(unread) });
    return consequencesIn(view, [change], CONSEQUENCE_RULES)
      .flat()
      .map(({ object, data }) => `${object.name}: ${data}`);
  };

  test('a deployer of Flux that may take values from a ConfigMap', () => {
    const values = { ...make('v1 ConfigMap flux-system/values'), data: { replicas: '3' } };
    const objects = [values, ...claimed('uploads', 'Delete', { labels: { 'helm.toolkit.fluxcd.io/name': 'db' } })];
    const change = patching(values, { data: { replicas: '1' } });
    for (const unread of ['HelmRelease', 'Kustomization flux-system'])
      expect(dataAfter(objects, [unread], change)).toEqual(['uploads: unknown']);
    expect(dataAfter(objects, ['HelmRelease wiki'], change)).toEqual([]);
  });

  test('the StatefulSet of a new autoscaler', () => {
    const things = claimed('uploads', 'Delete').map((object) => ({ endpoint: 'cluster' as const, object }));
    const view = new ClusterView({ now: NOW, things, closed: new Set(['shop']) });
    const made = applying(make('autoscaling/v2 HorizontalPodAutoscaler shop/db'), true);
    expect(consequencesIn(view, [made], CONSEQUENCE_RULES).flat()).toMatchObject([{ data: 'unknown' }]);
  });

  test('the content of a snapshot', () => {
    const status = { boundVolumeSnapshotContentName: 'content' };
    const parent = kustomization({ suspend: true, targetNamespace: 'shop' });
    const objects = [parent, make('snapshot.storage.k8s.io/v1 VolumeSnapshot shop/nightly', { status })];
    const change = patching(parent, { spec: { suspend: false } });
    expect(dataAfter(objects, ['VolumeSnapshotContent'], change)).toEqual(['nightly: unknown']);
    expect(dataAfter(objects, [], change)).toEqual([]);
  });
});

describe('a deployer that writes settings reaches all that they govern', () => {
  const synced = (entry: JsonObject): string[] => {
    const resources = [{ namespace: 'argocd', status: 'OutOfSync', ...entry }];
    const spec = { destination: { namespace: 'tools' }, project: 'system', syncPolicy: {} };
    const made = application({ spec, resources, sync: 'OutOfSync' });
    const own = { ...made, metadata: { ...made.metadata, name: 'argocd', uid: 'own' } };
    return after([own, application(), ...UPLOADS], patching(own, { spec: { syncPolicy: prune } }));
  };
  const project = { group: 'argoproj.io', version: 'v1alpha1', kind: 'AppProject' };

  test.each([
    ['the settings of Argo CD', { kind: 'ConfigMap', name: 'argocd-cm' }, ASKS],
    ['the project of an Application', { ...project, name: 'default' }, ASKS],
    ['another project', { ...project, name: 'other' }, []],
    ['settings that are as in Git', { kind: 'ConfigMap', name: 'argocd-cm', status: 'Synced' }, []],
    ['another ConfigMap', { kind: 'ConfigMap', name: 'argocd-ui' }, []],
  ])('Argo CD writes %s', (_, entry, found) => {
    expect(synced(entry)).toEqual(found);
  });

  test('Flux writes the settings of Argo CD', () => {
    const flux = kustomization({ suspend: true }, { inventory: { entries: [{ id: 'argocd_argocd-cm__ConfigMap' }] } });
    expect(after([flux, application(), ...UPLOADS], patching(flux, { spec: { suspend: false } }))).toEqual(ASKS);
  });

  test('a FluxInstance gets another path', () => {
    const instance = make('fluxcd.controlplane.io/v1 FluxInstance flux-system/flux', { spec: { sync: { path: 'a' } } });
    const objects = [instance, kustomization({ prune: true, targetNamespace: 'shop' }), ...UPLOADS];
    expect(after(objects, patching(instance, { spec: { sync: { path: 'b' } } }))).toEqual(ASKS);
  });
});

test.each([
  ['OutOfSync', ['Backup velero/nightly: unknown, maybe']],
  ['Synced', []],
])('an Application is switched on whose writable storage location is %s', (status, expected) => {
  const entry = {
    group: 'velero.io',
    version: 'v1',
    kind: 'BackupStorageLocation',
    namespace: 'velero',
    name: 'default',
    status,
  };
  const spec = { destination: { namespace: 'velero' }, syncPolicy: {} };
  const velero = application({ spec, resources: [entry], sync: status });
  const stored = [
    make('velero.io/v1 BackupStorageLocation velero/default'),
    make('velero.io/v1 Backup velero/nightly', { status: { phase: 'Completed' } }),
    make('velero.io/v1 Backup velero/far', { spec: { storageLocation: 'other' }, status: { phase: 'Completed' } }),
  ];
  expect(after([velero, ...stored], patching(velero, { spec: { syncPolicy: prune } }))).toEqual(expected);
});

test.each([
  ['argocd-controller', ['PersistentVolume kept: unknown, maybe']],
  ['Terraform', ['PersistentVolume kept: unknown, maybe']],
  ['kube-controller-manager', []],
])('a parent makes a child again, beside a kept volume that has only a label and the writer %s', (manager, found) => {
  const plain = make('v1 PersistentVolume kept', {
    labels: { 'example.com/application': 'storage' },
    spec: { persistentVolumeReclaimPolicy: 'Retain' },
    status: { phase: 'Released' },
  });
  const pv = { ...plain, metadata: { ...plain.metadata, managedFields: [{ manager }] } };
  const child = { group: 'argoproj.io', kind: 'Application', namespace: 'argocd', name: 'storage' };
  const resources = [{ ...child, version: 'v1alpha1', status: 'OutOfSync' }];
  const root = application({ spec: { destination: { namespace: 'argocd' }, syncPolicy: {} }, resources, sync: 'OutOfSync' }); // prettier-ignore
  const all = after([root, pv], patching(root, { spec: { syncPolicy: prune } }));
  expect(all.filter((one) => one.startsWith('PersistentVolume '))).toEqual(found);
});

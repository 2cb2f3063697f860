import { describe, expect, test } from 'vitest';
import { LAST_APPLIED } from '../../src/inventory/deployed.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, make, patching } from './objects.ts';

const asks = (claim: string) => [`PersistentVolumeClaim shop/${claim}: unknown, maybe`];
const volumeClaimTemplates = [{ metadata: { name: 'data' } }];
const leaving = (one: KubeObject): KubeObject => ({
  ...one,
  metadata: { ...one.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' },
});

test.each([
  ['Delete', 'Delete', asks('data-db-1')],
  ['Delete', 'Retain', []],
  ['Retain', 'Delete', []],
] as const)(
  'a new member takes up the claim of an earlier one: whenScaled %s, policy %s',
  (whenScaled, policy, found) => {
    const spec = { replicas: 1, volumeClaimTemplates, persistentVolumeClaimRetentionPolicy: { whenScaled } };
    const set = make('apps/v1 StatefulSet shop/db', { spec });
    const objects = [set, ...claimed('data-db-0', policy), ...claimed('data-db-1', policy)];
    expect(after(objects, patching(set, { spec: { replicas: 2 } }))).toEqual(found);
  },
);

test.each([
  ['Delete', asks('data-db-0')],
  ['Retain', []],
])('a set from a dump bears the mark of an Application that prunes it: whenDeleted %s', (whenDeleted, found) => {
  const set = make('apps/v1 StatefulSet shop/db', {
    annotations: { 'argocd.argoproj.io/tracking-id': 'shop:apps/StatefulSet:shop/db' },
    spec: { volumeClaimTemplates, persistentVolumeClaimRetentionPolicy: { whenDeleted } },
  });
  const shop = application({ resources: [listed('ConfigMap', 'settings')] });
  expect(after([shop, ...claimed('data-db-0', 'Delete')], applying(set, true))).toEqual([
    ...found,
    'StatefulSet shop/db: none, maybe',
  ]);
});

const marked = (what: string) => ({ annotations: { 'argocd.argoproj.io/tracking-id': `shop:${what}` } });

test('an Application from a dump is pruned by its parent, and takes along what it had deployed', () => {
  const parent = application({ resources: [listed('ConfigMap', 'settings')] });
  const child = make('argoproj.io/v1alpha1 Application argocd/wiki', {
    ...marked('argoproj.io/Application:argocd/wiki'),
    finalizers: ['resources-finalizer.argocd.argoproj.io'],
    spec: { destination: { namespace: 'shop' } },
  });
  const pages = claimed('pages', 'Delete', {
    annotations: { 'argocd.argoproj.io/tracking-id': 'wiki:/PersistentVolumeClaim:shop/pages' },
  });
  expect(after([parent, ...pages], applying(child, true))).toEqual(expect.arrayContaining(asks('pages')));
  expect(after(pages, applying(child, true))).toEqual([]);
});

test.each([
  ['Delete', 'unknown'],
  ['Retain', 'kept'],
])('a VolumeSnapshot from a dump is pruned, and its content has policy %s', (deletionPolicy, data) => {
  const content = make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent of-monday', { spec: { deletionPolicy } });
  const snapshot = make('snapshot.storage.k8s.io/v1 VolumeSnapshot shop/monday', {
    ...marked('snapshot.storage.k8s.io/VolumeSnapshot:shop/monday'),
    spec: { source: { volumeSnapshotContentName: 'of-monday' } },
  });
  expect(after([application(), content], applying(snapshot, true))).toEqual([
    `VolumeSnapshot shop/monday: ${data}, maybe`,
  ]);
});

test('an Application that loses Prune=false is pruned by its parent, with what it had deployed', () => {
  const left = { group: 'argoproj.io', version: 'v1alpha1', namespace: 'argocd', requiresPruning: true };
  const parent = application({ resources: [listed('Application', 'wiki', left)] });
  const { annotations } = marked('argoproj.io/Application:argocd/wiki');
  const child = make('argoproj.io/v1alpha1 Application argocd/wiki', {
    annotations: { ...annotations, 'argocd.argoproj.io/sync-options': 'Prune=false' },
    finalizers: ['resources-finalizer.argocd.argoproj.io'],
    status: { resources: [listed('PersistentVolumeClaim', 'pages')] },
  });
  const unkeep = patching(child, { metadata: { annotations: { 'argocd.argoproj.io/sync-options': null } } });
  expect(after([parent, child, ...claimed('pages', 'Delete')], unkeep)).toContain(
    'PersistentVolumeClaim shop/pages: lost',
  );
});

test.each([
  ['Delete', asks('orders')],
  ['Retain', []],
] as const)('a stop may let the deletion of an Application go on: policy %s', (policy, found) => {
  const resources = [listed('PersistentVolumeClaim', 'orders')];
  const shop = leaving(application({ resources, finalizers: ['resources-finalizer.argocd.argoproj.io'] }));
  const web = make('apps/v1 Deployment shop/web', { spec: { replicas: 1 } });
  expect(after([shop, web, ...claimed('orders', policy)], patching(web, { spec: { replicas: 0 } }))).toEqual(found);
});

test('a writable storage location may bring expired backups that the cluster does not list', () => {
  const unknown = ['Backup velero/*: unknown, maybe'];
  const location = (accessMode: string, status = {}) =>
    make('velero.io/v1 BackupStorageLocation velero/old', {
      spec: { accessMode, objectStorage: { bucket: 'a' } },
      status,
    });
  expect(after([], applying(location('ReadWrite'), true))).toEqual(unknown);
  expect(after([], applying(location('ReadOnly'), true))).toEqual([]);
  const [open, closed, read] = [
    location('ReadWrite'),
    location('ReadOnly'),
    location('ReadOnly', { lastSyncedTime: 'x' }),
  ];
  expect(after([open], patching(open, { spec: { objectStorage: { bucket: 'b' } } }))).toEqual(unknown);
  expect(after([closed], patching(closed, { spec: { accessMode: 'ReadWrite' } }))).toEqual(unknown);
  const opening = patching(read, { spec: { accessMode: 'ReadWrite' } });
  const backup = (phase: string) =>
    make('velero.io/v1 Backup velero/a', { spec: { storageLocation: 'old' }, status: { phase } });
  expect(after([read], opening)).toEqual(unknown);
  expect(after([read, backup('New')], opening)).toEqual(unknown);
  expect(after([read, backup('Completed')], opening)).toEqual([]);
  const held = { ...closed, metadata: { ...closed.metadata, annotations: { 'drctl/held': '{}' } } };
  expect(after([held], patching(held, { spec: { objectStorage: { bucket: 'b' } } }))).toEqual(unknown);
});

test.each([
  ['in the same change', 'Delete', {}],
  [
    'before, against its manifest',
    'Retain',
    { [LAST_APPLIED]: '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Delete"}}}' },
  ],
])('a new member is asked about also where the policy is set to Retain %s', (_when, whenScaled, annotations) => {
  const spec = { replicas: 1, volumeClaimTemplates, persistentVolumeClaimRetentionPolicy: { whenScaled } };
  const set = make('apps/v1 StatefulSet shop/db', { spec, annotations });
  const change = patching(set, {
    spec: { replicas: 2, persistentVolumeClaimRetentionPolicy: { whenScaled: 'Retain' } },
  });
  expect(after([set, ...claimed('data-db-1', 'Delete')], change)).toEqual(asks('data-db-1'));
});

test('an Application with an empty source prunes what is made with its mark, where it may', () => {
  const claim = make('v1 PersistentVolumeClaim shop/data', marked('/PersistentVolumeClaim:shop/data'));
  const empty = (allowEmpty: boolean) =>
    application({ resources: [], spec: { syncPolicy: { automated: { prune: true, allowEmpty } } } });
  expect(after([empty(true)], applying(claim, true))).toEqual(asks('data'));
  expect(after([empty(false)], applying(claim, true))).toEqual([]);
});

describe('a stop may let a deletion go on that waits further up', () => {
  const finalizers = ['resources-finalizer.argocd.argoproj.io'];
  const inBank = (one: KubeObject): KubeObject =>
    one.metadata.namespace === undefined ? one : { ...one, metadata: { ...one.metadata, namespace: 'bank' } };
  const app = (name: string, resources: JsonObject[], spec: JsonObject = {}) =>
    make(`argoproj.io/v1alpha1 Application argocd/${name}`, { finalizers, spec, status: { resources } });
  const child = (name: string, more: JsonObject = {}) =>
    listed('Application', name, { group: 'argoproj.io', namespace: 'argocd', ...more });
  const web = make('apps/v1 Deployment shop/web', { spec: { replicas: 1 } });
  const stuck = leaving(app('a', [listed('Deployment', 'web', { group: 'apps' })]));
  const owner = make('example.com/v1 Ledger bank/main');
  const ofOwner = listed('Ledger', 'main', { group: 'example.com', namespace: 'bank' });
  const pruned = { requiresPruning: true };

  test.each([
    ['the deletion of the parent', leaving(app('root', [child('a'), child('b')]))],
    [
      'a sync of the parent that prunes both',
      app('root', [child('a', pruned), child('b', pruned)], { syncPolicy: prune }),
    ],
  ])('%s reaches a claim of another Application, over its owner', (_what, root) => {
    const objects = [
      root,
      stuck,
      app('b', [ofOwner]),
      owner,
      web,
      ...claimed('orders', 'Delete', { owners: [owner] }).map(inBank),
    ];
    expect(after(objects, patching(web, { spec: { replicas: 0 } }))).toEqual([
      'PersistentVolumeClaim bank/orders: unknown, maybe',
    ]);
  });
});

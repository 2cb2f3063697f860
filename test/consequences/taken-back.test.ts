import { expect, test } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed } from './application.ts';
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
  expect(after([shop, ...claimed('data-db-0', 'Delete')], applying(set, true))).toEqual(found);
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
  expect(after([read], patching(read, { spec: { accessMode: 'ReadWrite' } }))).toEqual([]);
});

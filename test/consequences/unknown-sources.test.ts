import { describe, expect, test } from 'vitest';
import { LAST_APPLIED } from '../../src/inventory/deployed.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { application, listed } from './application.ts';
import { after, applying, claimed, make, patching, scaling } from './objects.ts';

const ASKED = ['Backup velero/old: unknown, maybe'];
const backup = (year: string) =>
  make('velero.io/v1 Backup velero/old', { status: { phase: 'Completed', expiration: `${year}-01-01T00:00:00Z` } });
const applied = (spec: JsonObject) => ({ [LAST_APPLIED]: JSON.stringify({ spec }) });

describe.each<[string, (namespace: string) => JsonObject]>([
  ['argoproj.io/v1alpha1 Application', (namespace) => ({ destination: { namespace }, syncPolicy: { automated: {} } })],
  ['kustomize.toolkit.fluxcd.io/v1 Kustomization', (targetNamespace) => ({ targetNamespace })],
  ['helm.toolkit.fluxcd.io/v2 HelmRelease', (targetNamespace) => ({ targetNamespace })],
])('a new %s', (kind, specFor) => {
  const making = (namespace: string) => applying(make(`${kind} gitops/new`, { spec: specFor(namespace) }), true);

  test('may let Velero delete an expired backup', () => {
    expect(after([backup('2020')], making('velero'))).toEqual(ASKED);
    expect(after([backup('2020')], making('blog'))).toEqual([]);
    expect(after([backup('2999')], making('velero'))).toEqual([]);
  });

  test.each([
    ['Delete', 2],
    ['Retain', 0],
  ])('may hold the manifests of a kept volume and a kept snapshot that say %s', (policy, count) => {
    const annotations = applied({ persistentVolumeReclaimPolicy: policy });
    const volume = claimed('uploads', 'Retain')
      .filter((one) => one.kind === 'PersistentVolume')
      .map((one) => ({
        ...one,
        metadata: { ...one.metadata, annotations: { ...one.metadata.annotations, ...annotations } },
      }));
    const content = make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent nightly', {
      annotations: applied({ deletionPolicy: policy }),
      spec: { deletionPolicy: 'Retain' },
    });
    expect(after([...volume, content], making('blog'))).toHaveLength(count);
  });
});

const LOCATION = listed('BackupStorageLocation', 'default', { group: 'velero.io', namespace: 'velero' });
const deploying = (resource: JsonObject) =>
  application({ spec: { destination: { namespace: 'platform' } }, resources: [resource] });
const UNLISTED = ['Backup velero/* of location default: unknown, maybe'];

test('a sync makes a storage location again', () => {
  const platform = deploying({ ...LOCATION, status: 'OutOfSync' });
  const sync = patching(platform, { operation: { sync: {} } });
  expect(after([platform], sync)).toEqual(UNLISTED);
  expect(after([platform, make('velero.io/v1 BackupStorageLocation velero/default')], sync)).toEqual([]);
});

const leaving = claimed('uploads', 'Delete').map((one) =>
  one.kind === 'PersistentVolume'
    ? one
    : { ...one, metadata: { ...one.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } },
);

test.each([
  [
    { version: 'v1', kind: 'StorageClass', name: 'fast' },
    leaving,
    ['PersistentVolumeClaim shop/uploads: unknown, maybe'],
  ],
  [listed('Deployment', 'velero', { namespace: 'velero' }), [backup('2020')], ASKED],
  [LOCATION, [], UNLISTED],
])('Argo CD starts, and had called %o Synced before it stopped', (resource, objects, found) => {
  const containers = [{ name: 'controller', args: ['argocd-application-controller'] }];
  const controller = make('apps/v1 StatefulSet argocd/argocd-application-controller', {
    spec: { replicas: 0, template: { spec: { containers } } },
  });
  const world = [controller, deploying({ ...resource, status: 'Synced' }), ...objects];
  expect(after(world, scaling(controller, 0, 1))).toEqual(found);
});

describe('a kept volume is Released', () => {
  const volume = (annotations: Record<string, string>) =>
    claimed('uploads', 'Retain')
      .filter((one) => one.kind === 'PersistentVolume')
      .map((one) => ({
        ...one,
        metadata: { ...one.metadata, annotations: { ...one.metadata.annotations, ...annotations } },
        status: { phase: 'Released' },
      }));
  const sync = { operation: { sync: {} } };

  test('another source may hold an export of it', () => {
    const platform = deploying(listed('ConfigMap', 'one', { namespace: 'platform' }));
    const world = [platform, ...volume({})];
    expect(after(volume({}), applying(platform, true))).toHaveLength(1);
    expect(after(world, patching(platform, { spec: { source: { path: 'export' } } }))).toHaveLength(1);
    expect(after(world, patching(platform, sync))).toEqual([]);
  });

  test.each([
    ['OutOfSync', 1],
    ['Synced', 0],
  ])('a parent whose child is %s may point that at its manifest', (status, count) => {
    const child = make('argoproj.io/v1alpha1 Application argocd/child', { status: { sync: { status: 'Synced' } } });
    const parent = deploying(listed('Application', 'child', { group: 'argoproj.io', namespace: 'argocd', status }));
    const world = [parent, child, ...volume(applied({ persistentVolumeReclaimPolicy: 'Delete' }))];
    expect(after(world, patching(parent, sync))).toHaveLength(count);
  });
});

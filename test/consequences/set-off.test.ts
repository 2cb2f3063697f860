import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, make, patching } from './objects.ts';

describe('a definition lets Kubernetes collect what has lost an owner of that kind', () => {
  const owner = make('example.com/v1 Database shop/orders');
  const defining = (group: string, kind = 'apiextensions.k8s.io/v1 CustomResourceDefinition') =>
    applying(make(`${kind} databases.${group}`, { spec: { group } }), true);
  const claim = (policy: 'Delete' | 'Retain') => claimed('data', policy, { owners: [owner] });

  test.each([defining('example.com'), defining('example.com', 'apiregistration.k8s.io/v1 APIService')])(
    '%#',
    (change) => {
      expect(after(claim('Delete'), change)).toEqual(['PersistentVolumeClaim shop/data: lost, maybe']);
      expect(after(claim('Retain'), change)).toContain('PersistentVolumeClaim shop/data: kept, maybe');
    },
  );

  test('not one of another group, and not while the owner is there', () => {
    expect(after(claim('Delete'), defining('example.org'))).toEqual([]);
    expect(after([owner, ...claim('Delete')], defining('example.com'))).toEqual([]);
  });
});

describe('a sync that goes on', () => {
  const unfreezing = (...resources: JsonObject[]) => {
    const frozen = application({ spec: { syncPolicy: {} }, sync: 'OutOfSync', resources });
    return { frozen, change: patching(frozen, { spec: { syncPolicy: prune } }) };
  };

  test.each([
    ['Delete', ['PersistentVolume old: unknown, maybe']],
    ['Retain', []],
  ])('may start the driver of a Released volume with policy %s, of any namespace', (policy, found) => {
    const { frozen, change } = unfreezing(listed('Deployment', 'driver', { group: 'apps' }));
    const spec = { persistentVolumeReclaimPolicy: policy, claimRef: { namespace: 'blog', name: 'x' } };
    expect(after([frozen, make('v1 PersistentVolume old', { spec, status: { phase: 'Released' } })], change)).toEqual(
      found,
    );
  });

  test('may start it with a first sync, but not with a ConfigMap alone', () => {
    const spec = { persistentVolumeReclaimPolicy: 'Delete', claimRef: { namespace: 'blog', name: 'x' } };
    const released = make('v1 PersistentVolume old', { spec, status: { phase: 'Released' } });
    const [first, plain] = [unfreezing(), unfreezing(listed('ConfigMap', 'settings'))];
    expect(after([first.frozen, released], first.change)).toEqual(['PersistentVolume old: unknown, maybe']);
    expect(after([plain.frozen, released], plain.change)).toEqual([]);
  });

  test('writes the policy of a kept snapshot back from Git', () => {
    const content = make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent imported', {
      spec: { deletionPolicy: 'Retain' },
    });
    const { frozen, change } = unfreezing({
      group: 'snapshot.storage.k8s.io',
      version: 'v1',
      kind: 'VolumeSnapshotContent',
      name: 'imported',
    });
    expect(after([frozen, content], change)).toEqual(['VolumeSnapshotContent imported: unknown, maybe']);
  });
});

test.each([
  ['Delete', ['PersistentVolume free: unknown, maybe']],
  ['Retain', []],
])('a pod with scratch space may take a free volume with policy %s', (policy, found) => {
  const free = make('v1 PersistentVolume free', {
    spec: { persistentVolumeReclaimPolicy: policy },
    status: { phase: 'Available' },
  });
  const spec = { template: { spec: { volumes: [{ name: 'work', ephemeral: { volumeClaimTemplate: {} } }] } } };
  expect(after([free], applying(make('batch/v1 Job shop/import', { spec }), true))).toEqual(found);
});

test.each([
  ['Delete', ['PersistentVolumeClaim shop/orders-2: unknown, maybe']],
  ['Retain', []],
] as const)('an autoscaler may make a database smaller whose volumes have policy %s', (policy, found) => {
  const database = make('postgresql.cnpg.io/v1 Cluster shop/orders');
  const spec = { maxReplicas: 1, scaleTargetRef: { apiVersion: database.apiVersion, kind: 'Cluster', name: 'orders' } };
  const scaling = applying(make('autoscaling/v2 HorizontalPodAutoscaler shop/orders', { spec }), true);
  expect(after([database, ...claimed('orders-2', policy, { owners: [database] })], scaling)).toEqual(found);
});

test('an autoscaler of a custom workload may take a pod away, and the claim that it owns', () => {
  const rollout = make('argoproj.io/v1alpha1 Rollout shop/web');
  const pod = make('v1 Pod shop/web-1', { owners: [rollout] });
  const spec = { maxReplicas: 1, scaleTargetRef: { apiVersion: rollout.apiVersion, kind: 'Rollout', name: 'web' } };
  const scaling = applying(make('autoscaling/v2 HorizontalPodAutoscaler shop/web', { spec }), true);
  expect(after([rollout, pod, ...claimed('work', 'Delete', { owners: [pod] })], scaling)).toContain(
    'PersistentVolumeClaim shop/work: lost, maybe',
  );
});

test.each([
  ['k8up.io/v1 Prune', 1],
  ['actions.kio.kasten.io/v1alpha1 RetireAction', 1],
  ['longhorn.io/v1beta2 RecurringJob', 1],
  ['k8up.io/v1 Check', 0],
])('a new %s may delete backups: %i', (kind, count) => {
  expect(after([], applying(make(`${kind} shop/x`), true))).toHaveLength(count);
});

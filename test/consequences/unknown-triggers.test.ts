import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { after, applying, claimed, deleting, follows, make, patching, scaling } from './objects.ts';

const making = (what: string, spec: JsonObject = {}) => applying(make(what, { spec }), true);
const marked = (key: string, field = 'annotations') => ({ metadata: { [field]: { [key]: 'x' } } });

describe('beside a set that deletes the claims of members that go', () => {
  const ASKS = ['PersistentVolumeClaim shop/data-db-0: unknown, maybe'];
  const namespace = make('v1 Namespace shop');
  const owner = make('example.com/v1 Database shop/orders');
  const set = make('apps/v1 StatefulSet shop/db', {
    owners: [owner],
    spec: {
      replicas: 1,
      persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    },
  });
  const world = (policy: 'Delete' | 'Retain') => [namespace, owner, set, ...claimed('data-db-0', policy)];
  const scaler = (apiVersion: string, kind: string, name: string) =>
    making('autoscaling/v2 HorizontalPodAutoscaler shop/h', { scaleTargetRef: { apiVersion, kind, name } });

  test.each([
    ['a custom resource', making('kube-green.com/v1alpha1 SleepInfo shop/nights')],
    ['one without a namespace', making('example.org/v1 Curfew nights')],
    ['one that names the namespace', making('example.org/v1 Curfew ops/nights', { namespaces: ['shop'] })],
    ['a policy that rewrites', making('kyverno.io/v1 ClusterPolicy small')],
    ['a webhook that rewrites', making('admissionregistration.k8s.io/v1 MutatingWebhookConfiguration small')],
    ['an autoscaler of its owner', scaler('example.com/v1', 'Database', 'orders')],
    ['an autoscaler with a kind that drctl cannot follow', scaler('apps/v1', 'statefulsets', 'db')],
    ['an annotation of the set', patching(set, marked('downscaler/uptime'))],
    ['a label of the namespace', patching(namespace, marked('costs.example.org/sleep', 'labels'))],
  ])('%s is asked about, unless the disk is kept', (_what, change) => {
    expect(after(world('Delete'), change)).toEqual(ASKS);
    expect(after(world('Retain'), change).filter((one) => ASKS.includes(one))).toHaveLength(0);
  });

  test.each([
    ['a setting', making('v1 ConfigMap shop/settings')],
    ['another workload', making('apps/v1 Deployment shop/web')],
    ['a certificate', making('cert-manager.io/v1 Certificate shop/web')],
    ['a custom resource of another namespace', making('example.org/v1 Curfew blog/nights')],
    ['an autoscaler of another workload', scaler('apps/v1', 'Deployment', 'web')],
    ['a private label', patching(set, marked('team', 'labels'))],
    ['a mark against pruning', patching(set, marked('argocd.argoproj.io/sync-options'))],
    ['one more member', scaling(set, 1, 2)],
  ])('%s is not', (_what, change) => {
    expect(after(world('Delete'), change)).toEqual([]);
  });
});

test('an annotation of a Job that owns a claim is asked about', () => {
  const job = make('batch/v1 Job shop/import');
  const world = [job, ...claimed('work', 'Delete', { owners: [job] })];
  expect(after(world, patching(job, marked('janitor/ttl')))).toEqual([
    'PersistentVolumeClaim shop/work: unknown, maybe',
  ]);
});

describe('beside a backup that Velero should have deleted', () => {
  const location = make('velero.io/v1 BackupStorageLocation velero/default');
  const world = (expiration = '2026-12-01T00:00:00Z') => [
    location,
    make('velero.io/v1 Backup velero/nightly', { status: { phase: 'Completed', expiration } }),
  ];
  const close = patching(location, { spec: { accessMode: 'ReadOnly' } });
  const store = make('apps/v1 Deployment velero/minio', { spec: { replicas: 1 } });

  test.each([
    ['its login', making('v1 Secret velero/cloud-credentials')],
    ['its role in the cloud', patching(make('v1 ServiceAccount velero/velero'), marked('eks.amazonaws.com/role-arn'))],
    ['its right', making('rbac.authorization.k8s.io/v1 ClusterRoleBinding backups')],
    ['its network', deleting(make('networking.k8s.io/v1 NetworkPolicy velero/closed'))],
    ['its storage', making('apps/v1 Deployment velero/minio')],
    ['the login of its location', patching(location, { spec: { credential: { name: 'new' } } })],
  ])('%s is asked about, unless the location is read-only or Velero is only about to look', (_what, change) => {
    expect(after(world(), change)).toEqual(['Backup velero/nightly: unknown, maybe']);
    expect(follows(world(), close, change)).toEqual([[], []]);
    expect(after(world('2026-12-17T11:30:00Z'), change)).toEqual([]);
  });

  test.each([
    ['a Secret of another namespace', making('v1 Secret shop/db')],
    ['a namespace', making('v1 Namespace shop')],
    ['a restore', applying(make('velero.io/v1 Restore velero/back', { spec: { includedNamespaces: ['shop'] } }), true)],
    ['fewer pods', scaling(store, 1, 0)],
  ])('%s is not', (_what, change) => {
    expect(after([...world(), store], change)).toEqual([]);
  });
});

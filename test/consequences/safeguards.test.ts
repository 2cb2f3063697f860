import { expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { after, claimed, deleting, make, patching, scaling } from './objects.ts';

test.each<[string, JsonObject, JsonObject]>([
  ['policy/v1 PodDisruptionBudget shop/db', { spec: { minAvailable: 2 } }, { spec: { minAvailable: 0 } }],
  [
    'admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding keep-claims',
    { spec: { validationActions: ['Deny'] } },
    { spec: { validationActions: ['Audit'] } },
  ],
  [
    'admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration keep-claims',
    { webhooks: [{ name: 'claims' }] },
    { webhooks: [] },
  ],
  [
    'admissionregistration.k8s.io/v1 MutatingWebhookConfiguration dead',
    { webhooks: [{ name: 'claims' }] },
    { webhooks: [] },
  ],
  [
    'kyverno.io/v1 ClusterPolicy keep-claims',
    { spec: { validationFailureAction: 'Enforce', rules: [{ name: 'claims' }] } },
    { spec: { rules: [{ name: 'claims', exclude: { any: [{ resources: { namespaces: ['shop'] } }] } }] } },
  ],
])('nobody knows what a guard has kept from being deleted, once it refuses less: %s', (what, fields, weaker) => {
  const guard = make(what, fields);
  expect(after([guard], patching(guard, weaker))).toHaveLength(1);
  expect(after([guard], patching(guard, { metadata: { labels: { team: 'blue' } } }))).toEqual([]);
  expect(after([guard], deleting(guard))).toHaveLength(1);
});

test('a Schedule whose backups hold less, or are kept for less long, is asked about; to pause it is not', () => {
  const schedule = make('velero.io/v1 Schedule velero/nightly', { spec: { template: { ttl: '720h' } } });
  for (const template of [
    { ttl: '1m' },
    { excludedNamespaces: ['shop'] },
    { labelSelector: { matchLabels: { a: 'b' } } },
  ])
    expect(after([schedule], patching(schedule, { spec: { template } }))).toHaveLength(1);
  expect(after([schedule], patching(schedule, { spec: { paused: true } }))).toEqual([]);
});

test('a namespace loses a label that a guard goes by, and its claims may lose their guard', () => {
  const namespace = make('v1 Namespace shop', { labels: { claims: 'kept', team: 'blue' } });
  const guard = make('admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding keep-claims', {
    spec: { matchResources: { namespaceSelector: { matchLabels: { claims: 'kept' } } } },
  });
  const without = (label: string) => patching(namespace, { metadata: { labels: { [label]: null } } });
  expect(after([namespace, guard], without('claims'))).toHaveLength(1);
  expect(after([namespace, guard], without('team'))).toEqual([]);
  expect(after([namespace], without('claims'))).toEqual([]);
});

test('the value of a Secret may be the only copy: it is asked before it is overwritten, not before one is added', () => {
  const secret = make('v1 Secret velero/repo', { data: { password: 'sealed:1' } } as object);
  expect(after([secret], patching(secret, { data: { password: 'sealed:2' } }))).toEqual([
    'Secret velero/repo: unknown, maybe',
  ]);
  expect(after([secret], patching(secret, { data: { other: 'sealed:2' } }))).toEqual([]);
});

test('a program that starts may carry out the deletions that have waited for it', () => {
  const driver = make('apps/v1 Deployment kube-system/disk-driver', { spec: { replicas: 0 } });
  const released = (policy: string) =>
    make('v1 PersistentVolume pv-old', {
      spec: { persistentVolumeReclaimPolicy: policy },
      status: { phase: 'Released' },
    });
  expect(after([driver, released('Delete')], scaling(driver, 0, 1))).toEqual([
    'PersistentVolume pv-old: unknown, maybe',
  ]);
  expect(after([driver, released('Retain')], scaling(driver, 0, 1))).toEqual([]);
  const database = make('example.com/v1 Database shop/orders');
  const leaving = { ...database, metadata: { ...database.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } };
  const world = [driver, leaving, ...claimed('orders-0', 'Delete', { owners: [database] })];
  expect(after(world, scaling(driver, 0, 1))).toEqual(['PersistentVolumeClaim shop/orders-0: unknown, maybe']);
  const app = make('apps/v1 Deployment shop/web', {
    spec: { replicas: 0, template: { spec: { volumes: [{ persistentVolumeClaim: { claimName: 'orders-0' } }] } } },
  });
  expect(after([...world, app], scaling(app, 0, 1))).toEqual([]);
});

test('what belongs to a finished Job goes when Jobs are cleaned up', () => {
  const cron = make('batch/v1 CronJob shop/report', { spec: { successfulJobsHistoryLimit: 3 } });
  const job = make('batch/v1 Job shop/report-1', { owners: [cron] });
  const world = [cron, job, ...claimed('report', 'Delete', { owners: [job] })];
  const gone = ['Job shop/report-1: none, maybe', 'PersistentVolumeClaim shop/report: lost, maybe'];
  expect(after(world, patching(job, { spec: { ttlSecondsAfterFinished: 0 } }))).toEqual(gone);
  expect(after(world, patching(job, { spec: { activeDeadlineSeconds: 1 } }))).toEqual(gone);
  expect(after(world, patching(cron, { spec: { successfulJobsHistoryLimit: 0 } }))).toEqual(gone);
  expect(after(world, patching(cron, { spec: { successfulJobsHistoryLimit: 9 } }))).toEqual([]);
});

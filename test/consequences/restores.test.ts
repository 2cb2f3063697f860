import { expect, test } from 'vitest';
import { after, applying, claimed, make } from './objects.ts';

const restore = (namespace: string, ...includedResources: string[]) =>
  applying(
    make('velero.io/v1 Restore velero/again', { spec: { includedNamespaces: [namespace], includedResources } }),
    true,
  );

test.each([
  ['argocd', 'Delete', 2],
  ['argocd', 'Retain', 1],
  ['blog', 'Delete', 0],
] as const)(
  'a restore of %s may bring a deployer that reaches other clusters, and a claim without a mark under %s',
  (place, policy, doubts) => {
    expect(after(claimed('data', policy), restore(place))).toHaveLength(doubts);
  },
);

test.each([
  [restore('velero'), 1],
  [restore('velero', 'backupstoragelocations.velero.io'), 1],
  [restore('velero', 'secrets'), 0],
  [restore('shop'), 0],
])('a restore that may bring a writable storage location back is asked about', (change, doubts) => {
  expect(after([], change).filter((one) => one.startsWith('Backup velero/*'))).toHaveLength(doubts);
});

test.each([
  [['statefulsets'], 2],
  [['secrets', 'cm'], 2],
  [['pvc', 'persistentvolumes'], 0],
])('a restore of %j beside Argo CD may be what it waits for', (resources, doubts) => {
  expect(after(claimed('data', 'Delete'), restore('argocd', ...resources))).toHaveLength(doubts);
});

test.each([
  [{ annotations: { 'argocd.argoproj.io/tracking-id': 'team_db:apps/StatefulSet:shop/db' } }, 1],
  [{ labels: { 'app.kubernetes.io/instance': 'team_db' } }, 1],
  [{ labels: { 'kustomize.toolkit.fluxcd.io/namespace': 'team' } }, 1],
  [{ labels: { 'app.kubernetes.io/instance': 'other_db' } }, 0],
])('a restore of a team may bring the deployer that has left the mark %j', (marks, doubts) => {
  const set = make('apps/v1 StatefulSet shop/db');
  const world = [{ ...set, metadata: { ...set.metadata, ...marks } }, ...claimed('data', 'Delete')];
  expect(after(world, restore('team')).filter((one) => one.startsWith('PersistentVolumeClaim'))).toHaveLength(doubts);
});

test.each([
  [restore('csi'), 'Delete', 1],
  [restore('csi'), 'Retain', 0],
  [restore('csi', 'pvc'), 'Delete', 0],
])('a restore may bring the driver back that a Released volume waits for', (change, policy, doubts) => {
  const spec = { csi: { driver: 'efs.csi.aws.com', volumeHandle: 'fs-1' }, persistentVolumeReclaimPolicy: policy };
  expect(after([make('v1 PersistentVolume old', { spec, status: { phase: 'Released' } })], change)).toHaveLength(
    doubts,
  );
});

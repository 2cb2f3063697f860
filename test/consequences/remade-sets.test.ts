import { expect, test } from 'vitest';
import { application, listed } from './application.ts';
import { after, applying, claimed, deleting, make } from './objects.ts';

test.each([
  [0, true],
  [5, false],
])('a set of one member is deleted while claim %i is Terminating; it starts empty: %s', (ordinal, isEmpty) => {
  const spec = { replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
  const set = make('apps/v1 StatefulSet shop/db', { labels: { 'app.kubernetes.io/instance': 'shop' }, spec });
  const leaving = { deletionTimestamp: '2026-12-17T11:00:00Z', finalizers: ['kubernetes.io/pvc-protection'] };
  const claims = [0, 5]
    .flatMap((one) => claimed(`data-db-${one}`, 'Retain'))
    .map((one) =>
      one.metadata.name === `data-db-${ordinal}` ? { ...one, metadata: { ...one.metadata, ...leaving } } : one,
    );
  const deployer = application({ resources: [listed('StatefulSet', 'db', { group: 'apps' })] });
  expect(after([deployer, set, ...claims], deleting(set)).includes('Application argocd/shop: empties')).toBe(isEmpty);
});

test.each(['statefulsets.apps', 'statefulsets.apps.kruise.io'])('a restore of %s may pass an old disk by', (kind) => {
  const claimRef = { namespace: 'shop', name: 'data-db-0', uid: 'gone' };
  const disk = make('ec2/v1 Volume vol-1', { spec: { claimRef }, status: { phase: 'Released' } });
  const spec = { includedNamespaces: ['shop'], includedResources: [kind] };
  const restore = make('velero.io/v1 Restore velero/again', { spec });
  expect(after([disk], applying(restore, true))).toEqual(['Restore velero/again: empties']);
});

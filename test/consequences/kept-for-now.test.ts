import { expect, test } from 'vitest';
import { detachVolume } from '../../src/changes/index.ts';
import { LAST_APPLIED } from '../../src/inventory/deployed.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { after, deleting, follows, make, patching, scaling } from './objects.ts';

const detach = detachVolume('vol-0a', 'i-0');
const csi = { csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0a' } };
const volume = (phase: string, policy: string, source: JsonObject = csi, name = 'old') =>
  make(`v1 PersistentVolume ${name}`, {
    spec: { persistentVolumeReclaimPolicy: policy, ...source },
    status: { phase },
  });
const LOST = ['PersistentVolume old: lost'];

test.each([
  ['is Released under Delete', volume('Released', 'Delete'), LOST],
  ['has failed to be deleted', volume('Failed', 'Delete'), LOST],
  [
    'is of the in-tree driver',
    volume('Released', 'Delete', { awsElasticBlockStore: { volumeID: 'aws://eu-west-1a/vol-0a' } }),
    LOST,
  ],
  ['is kept', volume('Released', 'Retain'), []],
  ['is Bound', volume('Bound', 'Delete'), []],
  ['is on another disk', volume('Released', 'Delete', { csi: { ...csi.csi, volumeHandle: 'vol-0b' } }), []],
])('a disk is detached whose PersistentVolume %s', (_, one, found) => {
  expect(after([one, volume('Bound', 'Retain', csi, 'copy')], detach)).toEqual(found);
});

test('a disk may be detached once an earlier Change has kept it', () => {
  const old = volume('Released', 'Delete');
  const keep = patching(old, { spec: { persistentVolumeReclaimPolicy: 'Retain' } });
  expect(follows([old], keep, detach)).toEqual([[], []]);
});

const saying = (policy: string) => ({
  [LAST_APPLIED]: JSON.stringify({ spec: { persistentVolumeReclaimPolicy: policy } }),
});
const tracked = { 'argocd.argoproj.io/tracking-id': 'storage:/PersistentVolume:shop/pv' };
const ofFlux = { 'kustomize.toolkit.fluxcd.io/name': 'storage' };

test.each([
  ['Argo CD, with Delete', { annotations: { ...tracked, ...saying('Delete') } }, 'unknown'],
  ['Argo CD, with Retain', { annotations: { ...tracked, ...saying('Retain') } }, 'kept'],
  ['Flux', { labels: ofFlux }, 'unknown'],
  ['a person, with Delete', { annotations: saying('Delete') }, 'kept'],
])('a claim goes whose kept volume was deployed by %s', (_, marks, data) => {
  const pv = make('v1 PersistentVolume pv', { ...marks, spec: { persistentVolumeReclaimPolicy: 'Retain' } });
  const claim = make('v1 PersistentVolumeClaim shop/data-db-0', { spec: { volumeName: 'pv' } });
  const set = make('apps/v1 StatefulSet shop/db', {
    spec: {
      replicas: 1,
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
      persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
    },
  });
  expect(after([pv, claim, set], scaling(set, 1, 0))).toEqual([`PersistentVolumeClaim shop/data-db-0: ${data}`]);
  const asked = data === 'kept' ? [] : ['PersistentVolumeClaim shop/data-db-0: unknown, maybe'];
  expect(after([pv, claim], deleting(claim))).toEqual(asked);
});

test('an Application that Argo CD cannot compare may prune anything, also where it has no data', () => {
  const status = { sync: { status: 'Unknown' }, resources: [{ kind: 'ConfigMap', name: 'x', namespace: 'shop' }] };
  const spec = { destination: { server: 'https://kubernetes.default.svc', namespace: 'shop' } };
  const shop = make('argoproj.io/v1alpha1 Application argocd/shop', { spec, status });
  const on = patching(shop, { spec: { syncPolicy: { automated: { prune: true } } } });
  expect(after([shop], on)).toEqual(['Object * of Application shop: none, maybe']);
});

test('a claim goes whose kept volume has no mark, and an Application lists it', () => {
  const pv = make('v1 PersistentVolume pv', { spec: { persistentVolumeReclaimPolicy: 'Retain' } });
  const claim = make('v1 PersistentVolumeClaim shop/data', { spec: { volumeName: 'pv' } });
  const status = { resources: [{ version: 'v1', kind: 'PersistentVolume', name: 'pv' }] };
  const storage = make('argoproj.io/v1alpha1 Application argocd/storage', { status });
  expect(after([pv, claim, storage], deleting(claim))).toEqual(['PersistentVolumeClaim shop/data: unknown, maybe']);
});

test.each([
  ['has never written it', [true], [], []],
  ['has written it', [true], [{ manager: 'argocd-controller' }], ['PersistentVolumeClaim shop/data: unknown, maybe']],
  ['has it in the source of another', [false, true], [], ['PersistentVolumeClaim shop/data: unknown, maybe']],
])('a claim goes whose kept volume an Application would prune, and Argo CD %s', (_, pruned, managedFields, found) => {
  const kept = make('v1 PersistentVolume pv', { spec: { persistentVolumeReclaimPolicy: 'Retain' } });
  const pv = { ...kept, metadata: { ...kept.metadata, managedFields } };
  const claim = make('v1 PersistentVolumeClaim shop/data', { spec: { volumeName: 'pv' } });
  const applications = pruned.map((requiresPruning, at) =>
    make(`argoproj.io/v1alpha1 Application argocd/app-${at}`, {
      status: { resources: [{ version: 'v1', kind: 'PersistentVolume', name: 'pv', requiresPruning }] },
    }),
  );
  expect(after([pv, claim, ...applications], deleting(claim))).toEqual(found);
});

import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application } from './application.ts';
import { after, applying, make, patching } from './objects.ts';

const SKIP = 'argocd.argoproj.io/skip-reconcile';
const syncPolicy = { automated: { selfHeal: true } };
const ASKED = ['PersistentVolume static: unknown, maybe'];

const kept = (persistentVolumeReclaimPolicy: string): KubeObject =>
  make('v1 PersistentVolume static', {
    annotations: {
      'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ spec: { persistentVolumeReclaimPolicy } }),
    },
    spec: { persistentVolumeReclaimPolicy: 'Retain', claimRef: { uid: 'old' } },
    status: { phase: 'Released' },
  });

describe('a kept volume has lost its claim, and Git gives it policy Delete', () => {
  const ofVolume = { version: 'v1', kind: 'PersistentVolume', name: 'static', status: 'Synced' };

  test('its Application no longer ignores the policy', () => {
    const ignoreDifferences = [{ kind: 'PersistentVolume' }];
    const app = application({ spec: { syncPolicy, ignoreDifferences }, resources: [ofVolume], sync: 'Synced' });
    expect(after([app, kept('Delete')], patching(app, { spec: { ignoreDifferences: null } }))).toEqual(ASKED);
  });

  test.each(['true', '1'])('its Application was skipped with "%s"', (value) => {
    const plain = application({ spec: { syncPolicy }, resources: [ofVolume], sync: 'Synced' });
    const app = { ...plain, metadata: { ...plain.metadata, annotations: { [SKIP]: value } } };
    expect(after([app, kept('Delete')], patching(app, { metadata: { annotations: { [SKIP]: null } } }))).toEqual(ASKED);
  });

  test.each(['v1 Namespace blog', 'v1 Secret blog/login'])('a sync may wait for %s', (what) => {
    const missing = { version: 'v1', kind: 'ConfigMap', namespace: 'blog', name: 'settings', status: 'OutOfSync' };
    const app = application({ spec: { syncPolicy }, resources: [ofVolume, missing], sync: 'OutOfSync' });
    expect(after([app, kept('Delete')], applying(make(what), true))).toEqual(ASKED);
    expect(after([app, kept('Retain')], applying(make(what), true))).toEqual([]);
    const annotations = { 'argocd.argoproj.io/tracking-id': 'app:/PersistentVolume:blog/static' };
    const serverSide = { ...kept('Delete'), metadata: { ...kept('Delete').metadata, annotations } };
    expect(after([app, serverSide], applying(make(what), true))).toEqual(ASKED);
  });
});

test.each([
  ['New', ['Backup velero/good: unknown, maybe']],
  ['Processed', []],
])('a sync may start Velero, and a request to delete a backup is %s', (phase, found) => {
  const server = { group: 'apps', version: 'v1', kind: 'Deployment', namespace: 'velero', name: 'velero' };
  const app = application({
    spec: { syncPolicy: {} },
    resources: [{ ...server, status: 'OutOfSync' }],
    sync: 'OutOfSync',
  });
  const request = make('velero.io/v1 DeleteBackupRequest velero/one', {
    spec: { backupName: 'good' },
    status: { phase },
  });
  expect(
    after([app, request, make('velero.io/v1 Backup velero/good')], patching(app, { spec: { syncPolicy } })),
  ).toEqual(found);
});

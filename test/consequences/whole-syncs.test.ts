import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed, prune } from './application.ts';
import { after, claimed, make, patching } from './objects.ts';

const SYNCED = { status: 'Synced' };
const settings = listed('ConfigMap', 'settings', { status: 'OutOfSync' });
const MEMBER = ['PersistentVolumeClaim shop/data-db-0: unknown, maybe'];
const set = make('apps/v1 StatefulSet shop/db', {
  spec: {
    replicas: 1,
    persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
  },
});
const ofSet = listed('StatefulSet', 'db', { group: 'apps', ...SYNCED });

function startedWith(
  spec: JsonObject,
  resources: JsonObject[],
  objects: KubeObject[],
  syncOptions: string[] = [],
): string[] {
  const sync = resources.every(({ status }) => status === 'Synced') ? 'Synced' : 'OutOfSync';
  const frozen = application({ spec: { ...spec, syncPolicy: { syncOptions } }, resources, sync });
  return after([frozen, ...objects], patching(frozen, { spec: { syncPolicy: prune } }));
}

describe('a sync applies the objects that are Synced too', () => {
  const ignoring = { ignoreDifferences: [{ group: 'apps', kind: 'StatefulSet', jsonPointers: ['/spec/replicas'] }] };
  const members = [set, ...claimed('data-db-0', 'Delete')];

  test('and writes a number of members whose difference it ignores', () => {
    expect(startedWith(ignoring, [ofSet, settings], members)).toEqual(MEMBER);
    expect(startedWith({}, [ofSet, settings], members)).toEqual([]);
    expect(startedWith(ignoring, [ofSet], members)).toEqual([]);
    for (const option of ['RespectIgnoreDifferences=true', 'ApplyOutOfSyncOnly=true'])
      expect(startedWith(ignoring, [ofSet, settings], members, [option])).toEqual([]);
  });

  test('and replaces a claim that says Force and Replace', () => {
    const annotations = { 'argocd.argoproj.io/sync-options': 'Force=true,Replace=true' };
    const uploads = claimed('uploads', 'Delete', { annotations });
    const claim = listed('PersistentVolumeClaim', 'uploads', SYNCED);
    expect(startedWith({}, [claim, settings], uploads)).toEqual(['PersistentVolumeClaim shop/uploads: lost, maybe']);
    expect(startedWith({}, [claim], uploads)).toEqual([]);
  });

  test('an autoscaler that differs may make a set smaller', () => {
    const autoscaler = listed('HorizontalPodAutoscaler', 'db', { group: 'autoscaling', status: 'OutOfSync' });
    expect(startedWith({}, [ofSet, autoscaler], members)).toEqual(MEMBER);
  });
});

test('to switch auto-sync off deletes nothing, also while a sync of an older commit hangs', () => {
  const hanging = { ...application({ sync: 'OutOfSync' }), operation: { sync: { prune: true, revision: 'older' } } };
  const off = patching(hanging, { spec: { syncPolicy: { automated: null } } });
  expect(after([hanging, ...claimed('uploads', 'Delete')], off)).toEqual([]);
});

test.each([
  ['forceAt', ['PersistentVolumeClaim shop/uploads: lost, maybe']],
  ['requestedAt', []],
])('a HelmRelease that gets the annotation %s', (word, follows) => {
  const release = make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/db');
  const uploads = claimed('uploads', 'Delete', { labels: { 'helm.toolkit.fluxcd.io/name': 'db' } });
  const change = patching(release, { metadata: { annotations: { [`reconcile.fluxcd.io/${word}`]: 'now' } } });
  expect(after([release, ...uploads], change)).toEqual(follows);
});

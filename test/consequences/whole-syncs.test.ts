import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed, prune } from './application.ts';
import { after, claimed, make, patching } from './objects.ts';

const SYNCED = { status: 'Synced' };
const settings = listed('ConfigMap', 'settings', { status: 'OutOfSync' });
const MEMBER = ['PersistentVolumeClaim shop/data-db-0: unknown, maybe'];
const setWith = (whenScaled: string): KubeObject[] => [
  make('apps/v1 StatefulSet shop/db', {
    spec: {
      replicas: 1,
      persistentVolumeClaimRetentionPolicy: { whenScaled },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    },
  }),
  ...claimed('data-db-0', 'Delete'),
];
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
  const members = setWith('Retain');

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
});

describe('a deployer can make any set smaller in a namespace in which it writes', () => {
  const KINDS: [kind: string, group: string][] = [
    ['HorizontalPodAutoscaler', 'autoscaling'],
    ['ScaledObject', 'keda.sh'],
    ['CronJob', 'batch'],
  ];

  test.each(KINDS)('Argo CD, by a %s', (kind, group) => {
    const scaler = listed(kind, 'db', { group, status: 'OutOfSync' });
    expect(startedWith({}, [scaler], setWith('Delete'))).toEqual(MEMBER);
    expect(startedWith({}, [scaler], setWith('Retain'))).toEqual([]);
    expect(startedWith({}, [{ ...scaler, namespace: 'wiki' }], setWith('Delete'))).toEqual([]);
  });

  test.each(KINDS)('Flux, by a %s', (kind, group) => {
    const resumed = (namespace: string, whenScaled: string): string[] => {
      const suspended = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/apps', {
        spec: { suspend: true },
        status: { inventory: { entries: [{ id: `${namespace}_db_${group}_${kind}` }] } },
      });
      return after([suspended, ...setWith(whenScaled)], patching(suspended, { spec: { suspend: false } }));
    };
    expect(resumed('shop', 'Delete')).toEqual(MEMBER);
    expect(resumed('shop', 'Retain')).toEqual([]);
    expect(resumed('wiki', 'Delete')).toEqual([]);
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

import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed, prune } from './application.ts';
import { after, claimed, make, patching } from './objects.ts';

const SYNCED = { status: 'Synced' };
const settings = listed('ConfigMap', 'settings', { status: 'OutOfSync' });
const MEMBER = ['PersistentVolumeClaim shop/data-db-0: unknown, maybe'];
const setWith = (whenScaled: string, policy: 'Delete' | 'Retain' = 'Delete'): KubeObject[] => [
  make('apps/v1 StatefulSet shop/db', {
    spec: {
      replicas: 1,
      persistentVolumeClaimRetentionPolicy: { whenScaled },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    },
  }),
  ...claimed('data-db-0', policy),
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

  test('so one ConfigMap that differs is enough for a question, whatever the options say', () => {
    for (const spec of [ignoring, {}])
      for (const options of [[], ['RespectIgnoreDifferences=true'], ['ApplyOutOfSyncOnly=true']])
        expect(startedWith(spec, [ofSet, settings], members, options)).toEqual(MEMBER);
  });

  test('but no sync begins where all is Synced', () => {
    expect(startedWith(ignoring, [ofSet], members)).toEqual([]);
  });

  test('and writes policy Delete back on a volume, where the settings of Argo CD hide that difference', () => {
    const applied = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: 'Delete' } });
    const volume = make('v1 PersistentVolume static', {
      annotations: { 'kubectl.kubernetes.io/last-applied-configuration': applied },
      spec: { persistentVolumeReclaimPolicy: 'Retain' },
    });
    const ofVolume = { version: 'v1', kind: 'PersistentVolume', name: 'static', ...SYNCED };
    expect(startedWith({}, [ofVolume, settings], [volume])).toEqual(['PersistentVolume static: unknown, maybe']);
    expect(startedWith({}, [ofVolume], [volume])).toEqual([]);
  });

  test('and replaces a claim that says Force and Replace', () => {
    const annotations = { 'argocd.argoproj.io/sync-options': 'Force=true,Replace=true' };
    const uploads = claimed('uploads', 'Delete', { annotations });
    const claim = listed('PersistentVolumeClaim', 'uploads', SYNCED);
    expect(startedWith({}, [claim, settings], uploads)).toEqual(['PersistentVolumeClaim shop/uploads: lost, maybe']);
    expect(startedWith({}, [claim], uploads)).toEqual([]);
  });
});

describe('a deployer can delete any claim in a namespace in which it writes', () => {
  const KINDS: [kind: string, group: string][] = [
    ['HorizontalPodAutoscaler', 'autoscaling'],
    ['ScaledObject', 'keda.sh'],
    ['CronJob', 'batch'],
  ];

  test.each(KINDS)('Argo CD, by a %s', (kind, group) => {
    const scaler = listed(kind, 'db', { group, status: 'OutOfSync' });
    // a commit can take the set over, and change what it does with its claims
    for (const whenScaled of ['Delete', 'Retain'])
      expect(startedWith({}, [scaler], setWith(whenScaled))).toEqual(MEMBER);
    expect(startedWith({}, [scaler], setWith('Delete', 'Retain'))).toEqual([]);
    const elsewhere = { destination: { namespace: 'wiki' } };
    expect(startedWith(elsewhere, [{ ...scaler, namespace: 'wiki' }], setWith('Delete'))).toEqual([]);
    expect(startedWith(elsewhere, [scaler], setWith('Delete'))).toEqual(MEMBER);
  });

  test.each(KINDS)('Flux, by a %s', (kind, group) => {
    const resumed = (namespace: string, whenScaled: string, policy?: 'Retain'): string[] => {
      const suspended = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/apps', {
        spec: { suspend: true },
        status: { inventory: { entries: [{ id: `${namespace}_db_${group}_${kind}` }] } },
      });
      return after([suspended, ...setWith(whenScaled, policy)], patching(suspended, { spec: { suspend: false } }));
    };
    expect(resumed('shop', 'Delete')).toEqual(MEMBER);
    expect(resumed('shop', 'Retain')).toEqual(MEMBER);
    expect(resumed('shop', 'Delete', 'Retain')).toEqual([]);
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

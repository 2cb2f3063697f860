import { expect, test } from 'vitest';
import { REBOUND } from '../../src/model/hold-mark.ts';
import { ClusterView } from '../../src/consequences/cluster-view.ts';
import { emptyVolumes } from '../../src/consequences/rules/empty-volumes.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { after, applying, claimed, deleting, make, NOW, patching, scaling } from './objects.ts';

const released = (claim: string) =>
  make(`v1 PersistentVolume old-${claim}`, {
    spec: {
      persistentVolumeReclaimPolicy: 'Retain',
      claimRef: { namespace: 'shop', name: claim, uid: 'gone' },
    },
    status: { phase: 'Released' },
  });
const set = (replicas: number, template = 'data') =>
  make('apps/v1 StatefulSet shop/db', {
    spec: { replicas, volumeClaimTemplates: [{ metadata: { name: template } }] },
  });
const EMPTY = ['StatefulSet shop/db: empties'];

test('a set that starts while the volumes of its members wait for them starts without its data', () => {
  expect(after([released('data-db-0')], applying(set(1), true))).toEqual(EMPTY);
  expect(after([set(0), released('data-db-0')], scaling(set(0), 0, 1))).toEqual(EMPTY);
  expect(after([set(1), released('data-db-1')], scaling(set(1), 1, 2))).toEqual(EMPTY);
  expect(after([set(1), released('data-db-1')], patching(set(1), { spec: { ordinals: { start: 1 } } }))).toEqual(EMPTY);
  expect(after([set(0), released('data-db-1')], scaling(set(0), 0, 1))).toEqual([]);
  expect(after([set(0), ...claimed('data-db-0', 'Retain')], scaling(set(0), 0, 1))).toEqual([]);
});

test('a set whose claims were restored has its data, also where a volume that was set aside is left', () => {
  const at = (object: ReturnType<typeof make>, creationTimestamp: string) => ({
    ...object,
    metadata: { ...object.metadata, creationTimestamp },
  });
  const aside = at(released('data-db-0'), '2026-12-17T10:00:00Z');
  const live = (labels = {}, annotations = {}) =>
    claimed('data-db-0', 'Retain', { labels, annotations }).map((one) =>
      one.kind === 'PersistentVolume' ? at(one, '2026-12-17T11:00:00Z') : one,
    );
  expect(after([set(0), aside, ...live()], scaling(set(0), 0, 1))).toEqual(EMPTY);
  expect(after([set(0), aside, ...live({ 'velero.io/restore-name': 'x' })], scaling(set(0), 0, 1))).toEqual([]);
  // its PersistentVolume was made again, later than the one that was set aside
  expect(after([set(0), aside, ...live({}, { 'drctl/rebind': 'x' })], scaling(set(0), 0, 1))).toEqual([]);
  for (const name of ['pvc-1', 'disk-1']) {
    const copied = live({}, { 'drctl/rebind': 'x' }).map((one) =>
      one.kind === 'PersistentVolume'
        ? { ...one, metadata: { ...one.metadata, name } }
        : { ...one, metadata: { ...one.metadata, uid: '1' }, spec: { volumeName: name } },
    );
    expect(after([set(0), aside, ...copied], scaling(set(0), 0, 1))).toEqual(EMPTY);
  }
});

test('a set whose claim is being deleted gets an empty one once its pod ends, though the old disk is kept', () => {
  const leaving = claimed('data-db-0', 'Retain').map((one) =>
    one.kind === 'PersistentVolume'
      ? one
      : { ...one, metadata: { ...one.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } },
  );
  const pod = make('v1 Pod shop/db-0', {
    owners: [set(1)],
    spec: { volumes: [{ persistentVolumeClaim: { claimName: 'data-db-0' } }] },
  });
  const kept = 'PersistentVolumeClaim shop/data-db-0: kept, maybe';
  const restart = patching(set(1), { spec: { template: { metadata: { annotations: { at: 'now' } } } } });
  const empty = 'StatefulSet shop/db: empties, maybe';
  expect(after([set(1), pod, ...leaving], deleting(pod))).toEqual([kept, empty]);
  expect(after([set(1), ...leaving], restart)).toEqual([kept, empty]);
  // it does not come back, or is no member any more
  expect(after([set(1), ...leaving], scaling(set(1), 1, 0))).toEqual([kept]);
  expect(after([set(0), pod, ...leaving], deleting(pod))).toEqual([kept]);
  expect(after([set(1), pod, ...claimed('data-db-0', 'Retain')], deleting(pod))).toEqual([]);
});

test('a claim that goes with its owner is made anew, empty, by its set or by whoever has it in a source', () => {
  const owner = make('v1 ConfigMap shop/owner');
  const kept = (name: string, tracked = false) => {
    const annotations = { 'argocd.argoproj.io/tracking-id': `shop:/PersistentVolumeClaim:shop/${name}` };
    return claimed(name, 'Retain', { owners: [owner], ...(tracked && { annotations }) });
  };
  const member = 'PersistentVolumeClaim shop/data-db-0: kept';
  expect(after([owner, set(1), ...kept('data-db-0')], deleting(owner))).toEqual([member, ...EMPTY]);
  expect(after([owner, set(0), ...kept('data-db-0')], deleting(owner))).toEqual([member]);
  expect(after([owner, set(1), ...kept('data-db-0')], deleting(owner, 'Orphan'))).toEqual([]);
  // the set goes as well
  const owned = {
    ...set(1),
    metadata: { ...set(1).metadata, ownerReferences: kept('any')[0]?.metadata.ownerReferences ?? [] },
  };
  expect(after([owner, ...kept('data-db-0'), owned], deleting(owner))).toEqual([member, 'StatefulSet shop/db: none']);

  const files = 'PersistentVolumeClaim shop/files: kept';
  const app = (automated: JsonObject | null, status: JsonObject = {}) =>
    make('argoproj.io/v1alpha1 Application argocd/shop', { spec: { syncPolicy: { automated } }, status });
  const byApp = [files, 'Application argocd/shop: empties'].toSorted();
  expect(after([owner, app({}), ...kept('files', true)], deleting(owner))).toEqual(byApp);
  expect(after([owner, app(null), ...kept('files', true)], deleting(owner))).toEqual([files]);
  const lists = (requiresPruning: boolean) => ({
    resources: [{ kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'files', version: 'v1', requiresPruning }],
  });
  expect(after([owner, app({}, lists(false)), ...kept('files')], deleting(owner))).toEqual(byApp);
  expect(after([owner, app({}, lists(true)), ...kept('files')], deleting(owner))).toEqual([files]);

  const flux = (suspend: boolean) =>
    make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/apps', {
      spec: { suspend },
      status: { inventory: { entries: [{ id: 'shop_files__PersistentVolumeClaim', v: 'v1' }] } },
    });
  const byFlux = ['Kustomization flux-system/apps: empties', files];
  expect(after([owner, flux(false), ...kept('files')], deleting(owner))).toEqual(byFlux);
  expect(after([owner, flux(true), ...kept('files')], deleting(owner))).toEqual([files]);
});

test('a set that lets the claims go of members that are scaled away does not make them anew', () => {
  const policy = { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } };
  const scaled = { ...set(2), spec: { ...(set(2)['spec'] as JsonObject), ...policy } };
  const claims = [...claimed('data-db-0', 'Retain'), ...claimed('data-db-1', 'Retain')];
  expect(after([scaled, ...claims], scaling(scaled, 2, 1))).toEqual(['PersistentVolumeClaim shop/data-db-1: kept']);
});

test('a deployer brings a member back that was scaled away, on an empty volume where its claim has gone', () => {
  const policy = { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } };
  const scaled = { ...set(2), spec: { ...(set(2)['spec'] as JsonObject), ...policy } };
  const world = [scaled, ...claimed('data-db-0', 'Retain'), ...claimed('data-db-1', 'Retain')];
  const kept = 'PersistentVolumeClaim shop/data-db-1: kept';
  const app = (automated: JsonObject | null, name = 'db') =>
    make('argoproj.io/v1alpha1 Application argocd/shop', {
      spec: { syncPolicy: { automated } },
      status: { resources: [{ group: 'apps', kind: 'StatefulSet', namespace: 'shop', name, version: 'v1' }] },
    });
  const down = scaling(scaled, 2, 1);
  expect(after([...world, app({})], down)).toEqual(['Application argocd/shop: empties', kept]);
  expect(after([...world, app(null)], down)).toEqual([kept]);
  expect(after([...world, app({}, 'other')], down)).toEqual([kept]);
  // other ways to take a member away
  const smaller = { ...scaled, spec: { ...scaled.spec, replicas: 1 } };
  expect(after([...world, app({})], applying(smaller, false))).toContain('Application argocd/shop: empties');
  const later = patching(scaled, { spec: { ordinals: { start: 1 } } });
  expect(after([...world, app({})], later)).toContain('Application argocd/shop: empties');
  // a set that keeps the member makes the claim itself
  const owner = make('v1 ConfigMap shop/owner');
  const owned = claimed('data-db-0', 'Retain', { owners: [owner] });
  expect(after([owner, set(1), ...owned, app({})], deleting(owner))).toEqual([
    'PersistentVolumeClaim shop/data-db-0: kept',
    ...EMPTY,
  ]);
  const flux = (suspend: boolean) =>
    make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/apps', {
      spec: { suspend },
      status: { inventory: { entries: [{ id: 'shop_db_apps_StatefulSet', v: 'v1' }] } },
    });
  expect(after([...world, flux(false)], down)).toEqual(['Kustomization flux-system/apps: empties', kept]);
  expect(after([...world, flux(true)], down)).toEqual([kept]);
});

test('a set whose claims have another name by now does not find its data', () => {
  const old = claimed('data-db-0', 'Retain');
  expect(after(old, applying(set(1, 'pgdata'), true))).toEqual(EMPTY);
  expect(after(old, applying(set(1), true))).toEqual([]);
});

test('so does a claim that is made anew, a sync that makes it, and a restore that leaves volumes out', () => {
  const claim = (spec: JsonObject) => applying(make('v1 PersistentVolumeClaim shop/uploads', { spec }), true);
  expect(after([released('uploads')], claim({}))).toEqual(['PersistentVolumeClaim shop/uploads: empties']);
  expect(after([released('uploads')], claim({ volumeName: 'old-uploads' }))).toEqual([]);
  const restore = (spec: JsonObject) => applying(make('velero.io/v1 Restore velero/again', { spec }), true);
  expect(after([released('uploads')], restore({ includedNamespaces: ['shop'] }))).toEqual([
    'Restore velero/again: empties',
  ]);
  expect(after([released('uploads')], restore({ includedNamespaces: ['wiki'] }))).toEqual([]);
  const app = make('argoproj.io/v1alpha1 Application argocd/shop', { spec: { destination: { namespace: 'shop' } } });
  const sync = patching(app, { operation: { sync: { revision: 'HEAD' } } });
  expect(after([make('v1 Namespace shop'), app, released('uploads')], sync)).toEqual([
    'Application argocd/shop: empties',
  ]);
});

/** A new source may also hold an export of the Released volume. */
const EXPORTED = 'PersistentVolume old-data-db-0: unknown, maybe';

test('so does whatever deploys by itself from now on: it was let go, taken back from a hold, or made', () => {
  const app = (automated: JsonObject | null) =>
    make('argoproj.io/v1alpha1 Application argocd/shop', {
      spec: { destination: { namespace: 'shop' }, syncPolicy: { automated } },
    });
  const goesOn = { spec: { syncPolicy: { automated: { prune: true } } } };
  const APP = ['Application argocd/shop: empties'];
  const shop = [make('v1 Namespace shop'), released('data-db-0')];
  expect(after([...shop, app(null)], patching(app(null), goesOn))).toEqual(APP);
  const skip = (value: string | null) => ({ annotations: { 'argocd.argoproj.io/skip-reconcile': value } });
  const skipped = {
    ...app({}),
    metadata: { ...app({}).metadata, annotations: { 'argocd.argoproj.io/skip-reconcile': 'true' } },
  };
  for (const [one, patch] of [
    [app({ enabled: false }), { spec: { syncPolicy: { automated: { enabled: true } } } }],
    [app({}), { spec: { syncPolicy: { automated: { selfHeal: true } } } }],
    [app({}), { operation: { sync: {} } }],
    [app({}), { spec: { source: { path: 'other' } } }],
    [skipped, { metadata: skip(null) }],
    [skipped, { metadata: skip('false') }],
  ] as const)
    expect(after([...shop, one], patching(one, patch))).toContain(APP[0]);
  expect(after(shop, applying(app({}), true))).toEqual([...APP, EXPORTED]);
  expect(after(shop, applying(app(null), true))).toEqual([]);
  expect(after([make('v1 Namespace shop'), app(null)], patching(app(null), goesOn))).toEqual([]);

  const flux = (suspend: boolean, targetNamespace = 'shop') =>
    make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/apps', { spec: { suspend, targetNamespace } });
  const FLUX = ['Kustomization flux-system/apps: empties'];
  expect(after([...shop, flux(true)], patching(flux(true), { spec: { suspend: false } }))).toEqual(FLUX);
  expect(after([...shop, flux(true)], patching(flux(true), { spec: { suspend: null } }))).toEqual(FLUX);
  for (const [one, spec] of [
    [flux(false), { path: './other' }],
    [flux(false, 'wiki'), { targetNamespace: 'shop' }],
  ] as const)
    expect(after([...shop, one], patching(one, { spec }))).toContain(FLUX[0]);
  expect(after([...shop, flux(true, 'wiki')], patching(flux(true, 'wiki'), { spec: { suspend: false } }))).toEqual([]);
});

test('and a database of an operator, which makes its claims itself', () => {
  const cluster = make('postgresql.cnpg.io/v1 Cluster shop/pg', { spec: { instances: 2 } });
  expect(after([released('pg-1')], applying(cluster, true))).toEqual(['Cluster shop/pg: empties']);
  const certificate = make('cert-manager.io/v1 Certificate shop/web', { spec: {} });
  expect(after([released('pg-1')], applying(certificate, true))).toEqual([]);
});

test('a disk without a PersistentVolume counts for the very claim that it was made for, and for nothing wider', () => {
  const loose = make('ec2/v1 Volume vol-1', {
    spec: { claimRef: { namespace: 'shop', name: 'data-db-0', uid: 'gone' } },
    status: { phase: 'Released' },
  });
  expect(after([loose], applying(set(1), true))).toEqual(EMPTY);
  const cluster = make('postgresql.cnpg.io/v1 Cluster shop/pg', { spec: {} });
  expect(after([loose], applying(cluster, true))).toEqual([]);
});

test('a free volume with the data of another claim may go to whoever asks for its class', () => {
  const free = (storageClassName: string) =>
    make('v1 PersistentVolume pv-shop', {
      spec: { storageClassName, claimRef: { namespace: 'wiki', name: 'pages', uid: 'free' } },
      status: { phase: 'Available' },
    });
  const claim = (spec: JsonObject) => applying(make('v1 PersistentVolumeClaim shop/uploads', { spec }), true);
  const TAKES = ['PersistentVolumeClaim shop/uploads: empties'];
  expect(after([free('gp3')], claim({ storageClassName: 'gp3' }))).toEqual(TAKES);
  expect(after([free('gp3')], claim({}))).toEqual(TAKES);
  expect(after([free('gp3')], claim({ storageClassName: 'fast' }))).toEqual([]);
  expect(after([free('gp3')], claim({ storageClassName: 'gp3', volumeName: 'its-own' }))).toEqual([]);
});

test('so does a deployer that is started, and a set of Applications that deploy by themselves', () => {
  const automated = { destination: { namespace: 'shop' }, syncPolicy: { automated: {} } };
  const app = make('argoproj.io/v1alpha1 Application argocd/shop', { spec: automated });
  const containers = [{ name: 'c', image: 'quay.io/argoproj/argocd:v3' }];
  const controller = make('apps/v1 StatefulSet argocd/controller', {
    spec: { replicas: 0, template: { spec: { containers } } },
  });
  const shop = [make('v1 Namespace shop'), released('data-db-0'), app, controller];
  expect(after(shop, scaling(controller, 0, 1))).toEqual(['StatefulSet argocd/controller: empties']);
  const teams = (namespace: string) =>
    make('argoproj.io/v1alpha1 ApplicationSet argocd/teams', {
      spec: {
        generators: [{ list: { elements: [{ team: 'shop' }] } }],
        template: { spec: { ...automated, destination: { namespace } } },
      },
    });
  const MAKES = ['ApplicationSet argocd/teams: empties'];
  expect(after([released('data-db-0')], applying(teams('shop'), true))).toEqual([
    'Application argocd/* of teams: empties',
    ...MAKES,
    EXPORTED,
  ]);
  expect(after([released('data-db-0')], applying(teams('{{team}}'), true))).toEqual([...MAKES, EXPORTED]);
  expect(after([released('data-db-0')], applying(teams('wiki'), true))).toEqual([EXPORTED]);
});

test.each([
  ['monitoring.coreos.com/v1 Prometheus shop/owl', { storage: { volumeClaimTemplate: {} } }, true],
  ['monitoring.coreos.com/v1 Prometheus shop/renamed', { storage: { volumeClaimTemplate: {} } }, true],
  ['monitoring.coreos.com/v1 Prometheus shop/owl', {}, false],
  ['example.com/v1 Queue shop/owl', {}, true],
  ['example.com/v1 Queue shop/ow', {}, false],
])(
  'a disk of which only tags are left counts for an operator that names claims after %s %j: %s',
  (what, spec, isAsked) => {
    const claimRef = { namespace: 'shop', name: 'data-prometheus-owl-0', uid: 'gone' };
    const disk = make('ec2/v1 Volume vol-1', { spec: { claimRef }, status: { phase: 'Released' } });
    expect(
      after([disk], applying(make(what, { spec }), true))
        .join()
        .includes('empties'),
    ).toBe(isAsked);
  },
);

const disk = (name: string) =>
  make('ec2/v1 Volume vol-1', {
    spec: { claimRef: { namespace: 'shop', name, uid: 'gone' } },
    status: { phase: 'Released' },
  });
const toShop = (server: string, kind: string, name: string) =>
  make('argoproj.io/v1alpha1 Application argocd/store', {
    spec: { destination: { server, namespace: 'shop' } },
    status: { resources: [{ group: kind === 'StatefulSet' ? 'apps' : '', kind, name, namespace: 'shop' }] },
  });
const SYNC = { operation: { sync: {} } };

test.each([
  ['StatefulSet', 'db', true],
  ['PersistentVolumeClaim', 'data-db-0', true],
  ['StatefulSet', 'cache', false],
  ['Service', 'db', false],
])('a sync of %s %s beside a disk without a PersistentVolume', (kind, name, isAsked) => {
  const app = toShop('https://kubernetes.default.svc', kind, name);
  expect(
    after([app, disk('data-db-0')], patching(app, SYNC))
      .join()
      .includes('empties'),
  ).toBe(isAsked);
});

test('Flux too would make that claim: by its inventory, or by the name of the release', () => {
  const inventory = { entries: [{ id: 'shop_db_apps_StatefulSet' }] };
  const suspended = [
    make('kustomize.toolkit.fluxcd.io/v1 Kustomization shop/store', { spec: { suspend: true }, status: { inventory } }),
    make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/db', { spec: { suspend: true } }),
  ];
  for (const one of suspended) {
    const resumed = (claim: string) => after([one, disk(claim)], patching(one, { spec: { suspend: false } })).join();
    expect(resumed('data-db-0')).toContain('empties');
    expect(resumed('data-cache-0')).not.toContain('empties');
  }
});

test.each([
  ['https://spoke.example', 1],
  ['https://kubernetes.default.svc', 0],
])('an Application of a hub that deploys to %s, beside volumes that wait on the target', (server, count) => {
  const is = { endpoint: 'argocd', object: { ...toShop(server, 'StatefulSet', 'db'), ...SYNC } } as const;
  const view = new ClusterView({
    now: NOW,
    apart: true,
    things: [is, { endpoint: 'cluster', object: released('data-db-0') }],
  });
  expect(emptyVolumes.react({ is }, view)).toHaveLength(count);
});

test.each([
  ['owl', '--choose shop/data-owl-0='],
  ['renamed', '--choose shop/NEW-CLAIM='],
])('the advice for a resource called %s names a claim that its operator would use', (name, advice) => {
  const view = new ClusterView({ now: NOW, things: [{ endpoint: 'cluster', object: released('data-owl-0') }] });
  const object = make(`example.com/v1 Queue shop/${name}`, { spec: {} });
  expect(emptyVolumes.react({ is: { endpoint: 'cluster', object } }, view)[0]?.through).toContain(advice);
});

test('a restore of StatefulSets passes by the disk of a member that has no PersistentVolume', () => {
  const claimRef = { namespace: 'shop', name: 'data-db-0', uid: 'gone' };
  const disk = make('ec2/v1 Volume vol-1', { spec: { claimRef }, status: { phase: 'Released' } });
  const restore = (...includedResources: string[]) =>
    applying(
      make('velero.io/v1 Restore velero/again', { spec: { includedNamespaces: ['shop'], includedResources } }),
      true,
    );
  expect(after([disk], restore('statefulsets'))).toEqual(['Restore velero/again: empties']);
  expect(after([disk], restore('configmaps'))).toEqual([]);
});

test.each([
  ['owl', false],
  ['renamed', true],
])('Prometheus %s is made beside a claim of owl that has come back: asked %s', (name, isAsked) => {
  const claim = make('v1 PersistentVolumeClaim shop/data-prometheus-owl-0', { annotations: { [REBOUND]: 'run' } });
  const made = make(`monitoring.coreos.com/v1 Prometheus shop/${name}`, {
    spec: { storage: { volumeClaimTemplate: {} } },
  });
  expect(after([claim], applying(made, true)).join().includes('empties')).toBe(isAsked);
});

import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, deleting, make, patching } from './objects.ts';

const UNKNOWN = ['PersistentVolumeClaim shop/uploads: unknown, maybe'];
const ANYWHERE = ['PersistentVolumeClaim * of another cluster: unknown, maybe', ...UNKNOWN];
const MARK = { 'argocd.argoproj.io/tracking-id': 'shop:/PersistentVolumeClaim:shop/uploads' };
const deployed = (policy: 'Delete' | 'Retain' = 'Delete') => claimed('uploads', policy, { annotations: MARK });

/** An Application that deploys Applications; `status` is what its last comparison says of the child. */
const parent = (status: string, spec: JsonObject = { syncPolicy: {} }) =>
  make('argoproj.io/v1alpha1 Application argocd/root', {
    spec: { destination: { namespace: 'argocd' }, ...spec },
    status: {
      sync: { status },
      resources: [
        { group: 'argoproj.io', version: 'v1alpha1', kind: 'Application', namespace: 'argocd', name: 'shop', status },
      ],
    },
  });

describe('an Application that deploys Applications', () => {
  const sync = { operation: { sync: { revision: 'HEAD' } } };

  test('writes those again that differ from its source, and they may then prune', () => {
    const paused = application({ spec: { syncPolicy: {} } });
    const heal = { spec: { syncPolicy: { automated: { selfHeal: true } } } };
    // an empty object switches automatic sync on as well
    for (const change of [heal, { spec: { syncPolicy: { automated: {} } } }, sync]) {
      const root = parent('OutOfSync');
      expect(after([root, paused, ...deployed()], patching(root, change))).toEqual(UNKNOWN);
      expect(after([root, paused, ...deployed('Retain')], patching(root, change))).toEqual([]);
      const same = parent('Synced');
      expect(after([same, paused, ...deployed()], patching(same, change))).toEqual(change === sync ? UNKNOWN : []);
    }
  });

  test('reaches claims through an ApplicationSet that differs, its Applications, and their Namespaces', () => {
    const set = make('argoproj.io/v1alpha1 ApplicationSet argocd/teams');
    const child = application({ owners: [set], resources: [{ version: 'v1', kind: 'Namespace', name: 'shop' }] });
    const synced = (status: string) => {
      const resources = [
        listed('Application', 'tools', { status: 'Synced' }),
        listed('ApplicationSet', 'teams', { status }),
      ];
      const root = { ...parent(status), status: { sync: { status }, resources } };
      return after(
        [root, set, child, make('v1 Namespace shop'), ...claimed('uploads', 'Delete')],
        patching(root, { spec: { syncPolicy: prune } }),
      );
    };
    expect(synced('OutOfSync')).toEqual(UNKNOWN);
    expect(synced('Synced')).toEqual([]);
  });

  test('makes one anew that is gone, and whose claims are still there', () => {
    const root = parent('OutOfSync');
    expect(after([root, ...deployed()], patching(root, sync))).toEqual(UNKNOWN);
  });

  test('may say anything of its Applications when it is made', () => {
    const root = parent('', { syncPolicy: { automated: {} } });
    expect(after([application(), ...deployed()], applying({ ...root, status: {} }, true))).toEqual(ANYWHERE);
  });
});

test('an ApplicationSet that is made writes the Applications over that bear its names', () => {
  const set = (name: string) =>
    make('argoproj.io/v1alpha1 ApplicationSet argocd/tenants', {
      spec: {
        generators: [{ list: { elements: [{ name }] } }],
        template: { metadata: { name: '{{name}}' }, spec: { source: { path: 'new' }, syncPolicy: prune } },
      },
    });
  const world = [application(), ...deployed()];
  expect(after(world, applying(set('shop'), true))).toEqual(UNKNOWN);
  expect(after(world, applying(set('wiki'), true))).toEqual([]);
});

test.each<[string, JsonObject, JsonObject, JsonObject]>([
  ['v1 ConfigMap argocd/argocd-cm', { data: { 'resource.exclusions': 'all' } }, { data: { 'resource.exclusions': null } }, { data: { url: 'new' } }], // prettier-ignore
  ['v1 ConfigMap argocd/argocd-cm', { data: { 'helm.enable': 'true' } }, { data: { 'helm.enable': 'false' } }, { data: { 'ui.bannercontent': 'DR' } }], // prettier-ignore
  ['v1 ConfigMap argocd/argocd-cmd-params-cm', { data: {} }, { data: { 'reposerver.enable.git.submodule': 'false' } }, { data: { 'controller.log.level': 'debug' } }], // prettier-ignore
  ['v1 ConfigMap argocd/render', { data: { 'plugin.yaml': 'generate: a' } }, { data: { 'plugin.yaml': 'generate: b' } }, { metadata: { labels: { a: 'b' } } }], // prettier-ignore
  ['apiextensions.k8s.io/v1 CustomResourceDefinition applications.argoproj.io', { spec: { versions: [1] } }, { spec: { versions: [2] } }, { metadata: { labels: { a: 'b' } } }], // prettier-ignore
  ['apps/v1 StatefulSet argocd/controller', { spec: { template: { spec: { image: 'argocd:3' } } } }, { spec: { template: { spec: { image: 'argocd:2' } } } }, { spec: { replicas: 2 } }], // prettier-ignore
])('a deployer may treat what it deployed otherwise after a change to %s', (what, fields, change, harmless) => {
  const object = make(what, fields);
  const world = [object, application(), ...deployed()];
  expect(after(world, patching(object, change))).toEqual(UNKNOWN);
  expect(after(world, patching(object, harmless))).toEqual([]);
  expect(after([object, application(), ...deployed('Retain')], patching(object, change))).toEqual([]);
});

test('a restore brings deployers back as they were, unless it is of volumes alone', () => {
  const restore = (includedResources: string[]) =>
    applying(make('velero.io/v1 Restore velero/again', { spec: { includedNamespaces: ['argocd'], includedResources } }), true); // prettier-ignore
  expect(after(deployed(), restore(['applications.argoproj.io']))).toEqual(ANYWHERE);
  expect(after(deployed(), restore(['persistentvolumeclaims', 'persistentvolumes']))).toEqual([]);
  expect(after(deployed(), restore(['configmaps']))).toEqual(ANYWHERE);
});

test('a sync writes back how many members a set has, and whether a backup location may be written to', () => {
  const set = make('apps/v1 StatefulSet shop/db', {
    spec: {
      replicas: 2,
      persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    },
  });
  const location = make('velero.io/v1 BackupStorageLocation velero/default', { spec: { accessMode: 'ReadOnly' } });
  const backup = make('velero.io/v1 Backup velero/monthly');
  const managing = (group: string, kind: string, namespace: string, name: string, status: string) =>
    application({
      spec: { syncPolicy: {} },
      resources: [{ group, version: 'v1', kind, namespace, name, status }],
    });
  const sync = { operation: { sync: { revision: 'HEAD' } } };
  const claims = claimed('data-db-1', 'Delete');
  const scaling = managing('apps', 'StatefulSet', 'shop', 'db', 'OutOfSync');
  expect(after([scaling, set, ...claims], patching(scaling, sync))).toEqual([
    'PersistentVolumeClaim shop/data-db-1: unknown, maybe',
  ]);
  expect(after([scaling, set, ...claimed('data-db-1', 'Retain')], patching(scaling, sync))).toEqual([
    'PersistentVolumeClaim shop/data-db-1: kept, maybe',
  ]);
  const database = make('postgresql.cnpg.io/v1 Cluster shop/orders', { spec: { instances: 3 } });
  const labels = { 'cnpg.io/cluster': 'orders' };
  const writing = managing('postgresql.cnpg.io', 'Cluster', 'shop', 'orders', 'OutOfSync');
  expect(after([writing, database, ...claimed('orders-2', 'Delete', { labels })], patching(writing, sync))).toEqual([
    'PersistentVolumeClaim shop/orders-2: unknown, maybe',
  ]);
  const opening = managing('velero.io', 'BackupStorageLocation', 'velero', 'default', 'OutOfSync');
  expect(after([opening, location, backup], patching(opening, sync))).toEqual([
    'Backup velero/monthly: unknown, maybe',
  ]);
});

test('what a deployer has waited for lets it go on', () => {
  const project = make('argoproj.io/v1alpha1 AppProject argocd/default');
  expect(after([application(), ...deployed()], applying(project, true))).toEqual(UNKNOWN);
  const source = make('source.toolkit.fluxcd.io/v1 GitRepository flux-system/platform');
  const labels = { 'kustomize.toolkit.fluxcd.io/name': 'shop' };
  expect(after(claimed('uploads', 'Delete', { labels }), applying(source, true))).toEqual(UNKNOWN);
  expect(after(claimed('uploads', 'Delete'), applying(source, true))).toEqual([]);
});

test('a sync to another revision may make a set smaller, although Argo CD calls the set Synced', () => {
  const set = make('apps/v1 StatefulSet shop/db', {
    spec: {
      replicas: 1,
      persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    },
  });
  const app = application({
    spec: { syncPolicy: {} },
    resources: [listed('StatefulSet', 'db', { group: 'apps', status: 'Synced' })],
  });
  const synced = (revision: string) =>
    after([app, set, ...claimed('data-db-0', 'Delete')], patching(app, { operation: { sync: { revision } } }));
  expect(synced('older')).toEqual(['PersistentVolumeClaim shop/data-db-0: unknown, maybe']);
});

test.each([
  [listed('StatefulSet', 'db', { group: 'apps' }), 1],
  [listed('Cluster', 'db', { group: 'postgresql.cnpg.io' }), 1],
  [{ version: 'v1', kind: 'Namespace', name: 'eu' }, 1],
  [listed('Deployment', 'web', { group: 'apps' }), 0],
])('a parent that syncs again may give a child for another cluster another source: %o', (resource, doubts) => {
  const spec = { destination: { server: 'https://us.example', namespace: 'shop' } };
  const child = application({ spec, resources: [{ ...resource, status: 'Synced' }] });
  const root = parent('OutOfSync');
  const found = after([root, child], patching(root, { spec: { syncPolicy: prune } }));
  expect(found.filter((one) => one.includes('unknown'))).toHaveLength(doubts);
});

describe('a set of another cluster is in doubt', () => {
  const spec = { destination: { server: 'https://us.example', namespace: 'shop' } };
  const root = parent('OutOfSync');
  const doubts = (set: JsonObject, ...here: ReturnType<typeof make>[]) => {
    const resources = [listed('StatefulSet', 'db', { group: 'apps', ...set }), listed('ConfigMap', 'settings')];
    const found = after(
      [root, application({ spec, resources }), ...here],
      patching(root, { spec: { syncPolicy: prune } }),
    );
    return found.filter((one) => one.startsWith('StatefulSet'));
  };

  test('also if it differs from Git, unless it is missing', () => {
    expect(doubts({ status: 'OutOfSync' })).toHaveLength(1);
    expect(doubts({ status: 'OutOfSync', health: { status: 'Missing' } })).toEqual([]);
  });

  test('also if this cluster has a mark of its Application: a failover leaves that behind', () => {
    const annotations = { 'argocd.argoproj.io/tracking-id': 'shop:/ConfigMap:shop/settings' };
    expect(doubts({ status: 'Synced' }, make('v1 ConfigMap shop/settings'))).toHaveLength(1);
    expect(doubts({ status: 'Synced' }, make('v1 ConfigMap shop/settings', { annotations }))).toHaveLength(1);
  });
});

test('the claim of an Application for another cluster is not judged by the claim of that name on this one', () => {
  const app = application({ spec: { destination: { server: 'https://us.example', namespace: 'shop' } } });
  expect(after([app, ...claimed('uploads', 'Retain')], patching(app, { spec: { source: { path: 'v2' } } }))).toEqual([
    'PersistentVolumeClaim shop/uploads of another cluster: lost, maybe',
  ]);
});

test.each([
  ['Released', 'lost'],
  ['Bound', 'unknown'],
])('a sync that writes policy Delete back on a %s volume: %s', (phase, data) => {
  const applied = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: 'Delete' } });
  const volume = make('v1 PersistentVolume static', {
    annotations: { 'kubectl.kubernetes.io/last-applied-configuration': applied },
    spec: { persistentVolumeReclaimPolicy: 'Retain', claimRef: { uid: 'old' } },
    status: { phase },
  });
  const app = application({
    spec: { syncPolicy: {} },
    resources: [{ version: 'v1', kind: 'PersistentVolume', name: 'static', status: 'OutOfSync' }],
  });
  expect(after([app, volume], patching(app, { operation: { sync: {} } }))).toEqual([
    `PersistentVolume static: ${data}, maybe`,
  ]);
});

test.each(['Prune=false', 'Prune=false,Delete=false'])('a sync above an Application whose claim says %s', (options) => {
  const root = parent('OutOfSync');
  const child = application({ finalizers: ['resources-finalizer.argocd.argoproj.io'] });
  const claims = claimed('uploads', 'Delete', { annotations: { 'argocd.argoproj.io/sync-options': options } });
  expect(after([root, child, ...claims], patching(root, { operation: { sync: {} } }))).toEqual(UNKNOWN);
});

describe('a restore', () => {
  const restore = (place: string, ...includedResources: string[]) =>
    applying(make('velero.io/v1 Restore velero/again', { spec: { includedNamespaces: [place], includedResources } }), true); // prettier-ignore

  test.each(['applications', 'Application', 'app', 'appsets', 'ks', 'hr', 'helmreleases'])(
    'brings a deployer back by the name %s, in any namespace',
    (name) => expect(after(deployed(), restore('platform', name))).toEqual(ANYWHERE),
  );

  test('may bring one back by a name that drctl does not know', () => {
    expect(after(deployed(), restore('openshift-gitops', 'resourcesets'))).toEqual(ANYWHERE);
    expect(after(deployed(), restore('wiki'))).toEqual([]);
  });

  test('of a deployer that is gone reaches the claims of its StatefulSet', () => {
    const set = make('apps/v1 StatefulSet shop/db', {
      annotations: { 'argocd.argoproj.io/tracking-id': 'shop:apps/StatefulSet:shop/db' },
    });
    expect(after([set, ...claimed('uploads', 'Delete', { owners: [set] })], restore('argocd'))).toEqual(ANYWHERE);
  });

  test('is told that an Application prunes in its namespace', () => {
    expect(after([application({ resources: [] })], restore('shop'))).toEqual(['objects shop/*: none, maybe']);
    expect(after([application({ resources: [], spec: { syncPolicy: {} } })], restore('shop'))).toEqual([]);
  });
});

describe('what an Application has on another cluster', () => {
  const spec = { destination: { server: 'https://us.example', namespace: 'shop' } };
  const moved = (app: ReturnType<typeof make>) => patching(app, { spec: { source: { path: 'v2' } } });
  const finalizers = ['resources-finalizer.argocd.argoproj.io'];
  const cutOff = application({ spec, resources: [], sync: 'Unknown', finalizers });
  const root = parent('OutOfSync');

  test.each([
    ['gets another source', moved(cutOff)],
    ['is deleted', deleting(cutOff)],
    ['is written by its parent', patching(root, { spec: { syncPolicy: prune } })],
  ])('is in doubt while Argo CD cannot reach that cluster, and it %s', (_, change) => {
    expect(after([root, cutOff], change)).toContainEqual(
      expect.stringMatching(/cannot tell what it has\): unknown, maybe/),
    );
  });

  test('is nothing where Argo CD has looked, and lists nothing', () => {
    const empty = application({ spec, resources: [] });
    expect(after([empty], moved(empty))).toEqual([]);
  });

  test('is not judged by a copy that Velero has restored here, with its mark', () => {
    const annotations = { 'argocd.argoproj.io/tracking-id': 'shop:/PersistentVolumeClaim:shop/uploads' };
    const copy = claimed('uploads', 'Retain', { annotations, labels: { 'velero.io/restore-name': 'test' } });
    const app = application({ spec });
    expect(after([app, ...copy], moved(app))).toContain(
      'PersistentVolumeClaim shop/uploads of another cluster: lost, maybe',
    );
  });
});

test.each<[JsonObject, string[]]>([
  [{ managedNamespaceMetadata: null }, UNKNOWN],
  [{ syncOptions: ['ServerSideApply=true'] }, UNKNOWN],
  [{ automated: { selfHeal: true } }, []],
  [{ retry: { limit: 3 } }, []],
])('"Synced" counts only for the settings of which it was said: %j', (syncPolicy, expected) => {
  const synced = application({ spec: { syncPolicy: { ...prune, managedNamespaceMetadata: { labels: { a: 'b' } } } } });
  expect(after([synced, ...deployed()], patching(synced, { spec: { syncPolicy } }))).toEqual(expected);
});

test.each<JsonObject>([{ operationState: null }, { history: null }, { resources: [], sync: { status: 'Synced' } }])(
  'a patch of the status may let Argo CD sync again: %j',
  (status) => {
    const [drifted, frozen] = [application({ sync: 'OutOfSync' }), application({ spec: { syncPolicy: {} } })];
    expect(after([drifted, ...deployed()], patching(drifted, { status }))).toEqual(UNKNOWN);
    const end = { operationState: { phase: 'Terminating' } };
    expect(after([drifted, ...deployed()], patching(drifted, { status: end }))).not.toContain(UNKNOWN[0]);
    expect(after([frozen, ...deployed()], patching(frozen, { status }))).toEqual([]);
  },
);

test('a request that Argo CD has not answered counts only for the unfreeze that waits for it', () => {
  const off = application({ spec: { syncPolicy: {} } });
  const annotations = { 'drctl/freeze': '{}', 'drctl/unfreeze': 'prod/thaw', 'argocd.argoproj.io/refresh': 'hard' };
  const asked = { ...off, metadata: { ...off.metadata, annotations } };
  const world = [asked, ...deployed()];
  expect(after(world, patching(asked, { spec: { syncPolicy: prune } })).join()).toContain('shop/uploads: lost');
  const metadata = { annotations: { 'drctl/unfreeze': null } };
  expect(after(world, patching(asked, { metadata, spec: { syncPolicy: prune } }))).toEqual([]);
});

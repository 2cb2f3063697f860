import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, deleting, follows, make, patching, scaling } from './objects.ts';

const FINALIZER = 'resources-finalizer.argocd.argoproj.io';
const LOST = ['PersistentVolumeClaim shop/uploads: lost'];
const ASKS = ['PersistentVolumeClaim shop/uploads: unknown, maybe'];
const DOUBTED = ['Application argocd/shop: none, maybe', 'PersistentVolumeClaim shop/uploads: unknown, maybe'];
const MAY = ['PersistentVolumeClaim shop/uploads: lost, maybe'];

describe('an Argo CD Application that prunes', () => {
  test.each<[string, JsonObject]>([
    ['path', { source: { path: 'empty' } }],
    ['repository', { source: { repoURL: 'https://git.example/other.git' } }],
    ['revision', { source: { targetRevision: 'older' } }],
    ['Helm values', { source: { helm: { values: 'persistence: {enabled: false}' } } }],
    ['several sources', { sources: [{ path: 'b' }] }],
    ['destination', { destination: { namespace: 'elsewhere' } }],
    ['project', { project: 'other' }],
  ])('may lose its claims with another %s', (_, spec) => {
    const app = application();
    expect(after([app, ...claimed('uploads', 'Delete')], patching(app, { spec }))).toEqual(MAY);
  });

  test.each<[string, JsonObject, JsonObject]>([
    ['a harmless field', {}, { revisionHistoryLimit: 5 }],
    ['another path, with the automation off', { syncPolicy: {} }, { source: { path: 'empty' } }],
    ['another path, and the automation taken away with it', {}, { source: { path: 'empty' }, syncPolicy: null }],
  ])('loses nothing with %s', (_, spec, change) => {
    const app = application({ spec });
    expect(after([app, ...claimed('uploads', 'Delete')], patching(app, { spec: change }))).toEqual([]);
  });

  test('asks, and refuses nothing, with another path and without pruning', () => {
    const app = application({ spec: { syncPolicy: { automated: {} } } });
    expect(
      after([app, ...claimed('uploads', 'Delete')], patching(app, { spec: { source: { path: 'empty' } } })),
    ).toEqual(ASKS);
  });

  test('asks, and refuses nothing, where the claim is protected from pruning', () => {
    const app = application();
    const annotations = { 'argocd.argoproj.io/sync-options': 'ServerSideApply=true, Prune=false' };
    const world = [app, ...claimed('uploads', 'Delete', { annotations })];
    expect(after(world, patching(app, { spec: { source: { path: 'empty' } } }))).toEqual(ASKS);
  });

  test('prunes what a Change gives its mark to, by annotation or by label', () => {
    const app = application({ resources: [] });
    const [claim, volume] = claimed('uploads', 'Delete') as [KubeObject, KubeObject];
    const id = 'shop:/PersistentVolumeClaim:shop/uploads';
    const label = patching(claim, { metadata: { labels: { 'app.kubernetes.io/instance': 'shop' } } });
    const annotation = patching(claim, { metadata: { annotations: { 'argocd.argoproj.io/tracking-id': id } } });
    expect(after([app, claim, volume], annotation)).toEqual(MAY);
    expect(after([app, claim, volume], label)).toEqual(MAY);
    const settings = make('v1 ConfigMap argocd/argocd-cm', {});
    const byOwnLabel = { ...settings, data: { 'application.instanceLabelKey': 'example.com/app' } };
    const own = patching(claim, { metadata: { labels: { 'example.com/app': 'shop' } } });
    expect(after([app, claim, volume, byOwnLabel], own)).toEqual(MAY);
    expect(after([app, claim, volume, settings], own)).toEqual([]);
    // Helm's own label was there before, and said nothing to an Argo CD that goes by the annotation
    const ofHelm = claimed('uploads', 'Delete', { labels: { 'app.kubernetes.io/instance': 'shop' } });
    expect(after([app, ...ofHelm], annotation)).toEqual(MAY);
  });

  test('that is allowed to sync again deletes just what its last good comparison says', () => {
    const off = { syncPolicy: {} };
    const on = (app: KubeObject) => patching(app, { spec: { syncPolicy: prune } });
    const world = claimed('uploads', 'Delete');
    const same = application({ spec: off });
    expect(after([same, ...world], on(same))).toEqual([]);
    const resources = [listed('PersistentVolumeClaim', 'uploads', { requiresPruning: true })];
    const left = application({ spec: off, resources, sync: 'OutOfSync' });
    expect(after([left, ...world], on(left))).toEqual(LOST);
    const blind = application({ spec: off, sync: 'Unknown' });
    expect(after([blind, ...world], on(blind))).toEqual(['Object * of Application shop: none, maybe', ...MAY]);
    const failed = application({ spec: off, conditions: [{ type: 'ComparisonError' }] });
    expect(after([failed, ...world], on(failed))).toEqual(MAY);
  });

  test('loses with a sync that is asked to prune what it would prune', () => {
    const resources = [listed('PersistentVolumeClaim', 'uploads', { requiresPruning: true })];
    const app = application({ spec: { syncPolicy: {} }, resources, sync: 'OutOfSync' });
    const operation = { operation: { sync: { prune: true } } };
    expect(after([app, ...claimed('uploads', 'Delete')], patching(app, operation))).toEqual(LOST);
    expect(after([app, ...claimed('uploads', 'Delete')], patching(app, { operation: { sync: {} } }))).toEqual(ASKS);
  });

  test('loses with such a sync also where Argo CD skips it: it waits', () => {
    const app = application({ spec: { syncPolicy: {} } });
    const skipped = {
      ...app,
      metadata: { ...app.metadata, annotations: { 'argocd.argoproj.io/skip-reconcile': 'true' } },
    };
    const ask = patching(skipped, { operation: { sync: { prune: true, source: { path: 'empty' } } } });
    expect(after([skipped, ...claimed('uploads', 'Delete')], ask)).toEqual(MAY);
  });

  test('loses what waits for a confirmation, once that is written', () => {
    const confirm = { 'argocd.argoproj.io/sync-options': 'Prune=confirm' };
    const [pv, claim, ...rest] = claimed('uploads', 'Delete');
    const world = [pv, claim, ...rest]
      .flatMap((one) => one ?? [])
      .map((one) =>
        one.kind === 'PersistentVolumeClaim'
          ? { ...one, metadata: { ...one.metadata, annotations: { ...one.metadata.annotations, ...confirm } } }
          : one,
      );
    const resources = [listed('PersistentVolumeClaim', 'uploads', { requiresPruning: true })];
    const app = application({ resources, sync: 'OutOfSync' });
    const noting = (annotations: Record<string, string>) => patching(app, { metadata: { annotations } });
    const word = { 'argocd.argoproj.io/deletion-approved': '2026-12-21T02:00:00Z' };
    expect(after([app, ...world], noting(word))).toEqual(LOST);
    expect(after([app, ...world], noting({ ticket: 'OPS-1' }))).toEqual([]);
    expect(after([app, ...claimed('uploads', 'Delete')], noting(word))).toEqual(ASKS);
  });

  test('catches up on what it has missed: its controller is started, or it is skipped no longer', () => {
    const controller = make('apps/v1 StatefulSet argocd/any-name', {
      spec: {
        replicas: 0,
        template: { spec: { containers: [{ args: ['/usr/local/bin/argocd-application-controller'] }] } },
      },
    });
    const start = { ...scaling(controller, 0, 1), before: { spec: { replicas: 0 } } };
    expect(after([controller, application(), ...claimed('uploads', 'Delete')], start)).toEqual(MAY);
    expect(
      after([controller, application({ spec: { syncPolicy: {} } }), ...claimed('uploads', 'Delete')], start),
    ).toEqual([]);
    const annotations = { 'argocd.argoproj.io/skip-reconcile': 'true' };
    const skipped = { ...application(), metadata: { ...application().metadata, annotations } };
    const world = [skipped, ...claimed('uploads', 'Delete')];
    expect(after(world, patching(skipped, { metadata: { annotations: null } }))).toEqual(MAY);
    expect(after(world, patching(skipped, { spec: { source: { path: 'empty' } } }))).toEqual(ASKS);
  });

  test('may prune once no window of its project keeps it from it', () => {
    const project = make('argoproj.io/v1alpha1 AppProject argocd/default', {
      spec: { syncWindows: [{ kind: 'deny', schedule: '* * * * *', duration: '1h' }] },
    });
    const open = patching(project, { spec: { syncWindows: null } });
    const resources = [listed('PersistentVolumeClaim', 'uploads', { requiresPruning: true })];
    const spec = { syncPolicy: prune, project: 'default' };
    const world = claimed('uploads', 'Delete');
    expect(after([project, application({ spec, resources, sync: 'OutOfSync' }), ...world], open)).toEqual(LOST);
    expect(after([project, application({ spec }), ...world], open)).toEqual([]);
    expect(
      after(
        [project, application({ spec, resources, sync: 'OutOfSync' }), ...world],
        patching(project, { spec: { description: 'x' } }),
      ),
    ).toEqual([]);
  });

  test('may prune a namespace, and everything in it', () => {
    const app = application({ resources: [{ version: 'v1', kind: 'Namespace', name: 'shop' }] });
    const world = [app, make('v1 Namespace shop'), ...claimed('uploads', 'Delete')];
    expect(after(world, patching(app, { spec: { source: { path: 'empty' } } }))).toEqual([
      'Namespace shop: none, maybe',
      ...MAY,
    ]);
  });

  test('on another cluster, whose volumes cannot be seen, counts as losing its claims', () => {
    const app = application();
    expect(after([app], patching(app, { spec: { source: { path: 'empty' } } }))).toEqual(MAY);
  });

  test('is judged after what an earlier Change did to it: path first, automation second', () => {
    const app = application({ spec: { syncPolicy: {} } });
    const first = patching(app, { spec: { source: { path: 'empty' } } });
    const second = patching(app, { spec: { syncPolicy: prune } });
    const status = { sync: { status: 'Synced', comparedTo: { source: { path: 'shop' } } } };
    const compared = { ...app, status: { ...(app['status'] as object), ...status } };
    expect(follows([compared, ...claimed('uploads', 'Delete')], first, second)).toEqual([[], MAY]);
  });
});

describe('an Argo CD Application that is deleted', () => {
  const finalizers = [FINALIZER];

  test('takes along what it deployed, but for what says Delete=false', () => {
    const app = application({ finalizers });
    expect(after([app, ...claimed('uploads', 'Delete')], deleting(app))).toEqual(LOST);
    const annotations = { 'argocd.argoproj.io/sync-options': 'Delete=false' };
    expect(after([app, ...claimed('uploads', 'Delete', { annotations })], deleting(app))).toEqual([]);
    expect(after([application(), ...claimed('uploads', 'Delete')], deleting(application()))).toEqual([]);
  });

  test('knows its own by the mark on them, where its status lists nothing', () => {
    const app = application({ finalizers, resources: [] });
    const marked = (id: string) =>
      claimed('uploads', 'Delete', { annotations: { 'argocd.argoproj.io/tracking-id': id } });
    expect(after([app, ...marked('shop:/PersistentVolumeClaim:shop/uploads')], deleting(app))).toEqual(LOST);
    // copied from the template of another object
    expect(after([app, ...marked('shop:apps/StatefulSet:shop/db')], deleting(app))).toEqual([]);
  });

  test('goes with its ApplicationSet, and with the Application above it', () => {
    const set = make('argoproj.io/v1alpha1 ApplicationSet argocd/tenants');
    const app = application({ finalizers, owners: [set] });
    expect(after([set, app, ...claimed('uploads', 'Delete')], deleting(set))).toEqual([
      'Application argocd/shop: none',
      ...LOST,
    ]);
    const root = make('argoproj.io/v1alpha1 Application argocd/root', {
      finalizers,
      status: { resources: [{ group: 'argoproj.io', kind: 'Application', namespace: 'argocd', name: 'shop' }] },
    });
    expect(after([root, app, ...claimed('uploads', 'Delete')], deleting(root))).toEqual([
      'Application argocd/shop: none',
      ...LOST,
    ]);
  });

  test('goes on with it once its controller runs again', () => {
    const app = application({ finalizers, spec: { syncPolicy: {} } });
    const leaving = { ...app, metadata: { ...app.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } };
    const args = ['/usr/local/bin/argocd-application-controller'];
    const controller = make('apps/v1 StatefulSet argocd/any-name', {
      spec: { replicas: 1, template: { spec: { containers: [{ args }] } } },
    });
    expect(after([leaving, ...claimed('uploads', 'Delete')], applying(controller, true))).toEqual(LOST);
    expect(after([app, ...claimed('uploads', 'Delete')], applying(controller, true))).toEqual([]);
  });

  test('is exposed by the finalizer that a Change gives it', () => {
    const app = application();
    const change = patching(app, { metadata: { finalizers } });
    expect(after([app, ...claimed('uploads', 'Delete')], change)).toEqual(['Application argocd/shop: exposes']);
  });
});

test('Argo CD that goes by label takes a Helm release of the same name for its own', () => {
  const settings = (method: string) => ({
    ...make('v1 ConfigMap argocd/argocd-cm'),
    data: { 'application.resourceTrackingMethod': method },
  });
  const tracked = claimed('other', 'Delete', {
    annotations: { 'argocd.argoproj.io/tracking-id': 'wiki:/PersistentVolumeClaim:shop/other' },
  });
  const world = [...tracked, ...claimed('uploads', 'Delete', { labels: { 'app.kubernetes.io/instance': 'shop' } })];
  const made = applying(application({ resources: [] }), true);
  const refused = (objects: KubeObject[]) => after(objects, made).filter((one) => one.includes('lost'));
  expect(refused([settings('label'), ...world])).toEqual(MAY);
  expect(refused([settings('annotation'), ...world])).toEqual([]);
  // the annotation of an Application that is not here says nothing of this Argo CD
  expect(refused(world)).toEqual(MAY);
});

test('Argo CD that is no longer told to go by annotation may go by label, and prune', () => {
  const settings = (data: JsonObject) => ({ ...make('v1 ConfigMap argocd/argocd-cm'), data });
  const told = settings({ 'application.resourceTrackingMethod': 'annotation' });
  const world = [
    told,
    application(),
    ...claimed('uploads', 'Delete', { labels: { 'app.kubernetes.io/instance': 'shop' } }),
  ];
  expect(after(world, patching(told, { data: { 'application.resourceTrackingMethod': null } }))).toEqual(MAY);
  expect(after(world, patching(told, { data: { url: 'https://argocd.example.com' } }))).toEqual([]);
});

describe('an ApplicationSet', () => {
  const generators = [{ list: { elements: [{ name: 'shop' }, { name: 'wiki' }] } }];
  const set = (spec: JsonObject = {}) =>
    make('argoproj.io/v1alpha1 ApplicationSet argocd/tenants', {
      spec: { generators, template: { spec: {} }, ...spec },
    });
  const after1 = (before: KubeObject, spec: JsonObject) => {
    const app = application({ finalizers: [FINALIZER], owners: [before] });
    return after([before, app, ...claimed('uploads', 'Delete')], patching(before, { spec }));
  };

  test('may delete Applications that its list names no more, or with another template', () => {
    const both = ['Application argocd/shop: none, maybe', ...MAY];
    expect(after1(set(), { generators: [{ list: { elements: [{ name: 'wiki' }] } }] })).toEqual(both);
    expect(after1(set(), { generators: [] })).toEqual(both);
    expect(after1(set(), { template: { spec: { source: { path: 'empty' } } } })).toEqual(both);
  });

  test('that finds clusters by their Secrets may delete Applications with a Secret', () => {
    const labels = { 'argocd.argoproj.io/secret-type': 'cluster' };
    const [secret, other] = [make('v1 Secret argocd/blue', { labels }), make('v1 Secret argocd/other')];
    const finds = set({ generators: [{ clusters: {} }] });
    const app = application({ finalizers: [FINALIZER], owners: [finds] });
    const world = [finds, app, secret, other, ...claimed('uploads', 'Delete')];
    expect(after(world, deleting(secret))).toEqual(['Application argocd/shop: none, maybe', ...MAY]);
    expect(after(world, deleting(other))).toEqual([]);
    // a template may use the name of the cluster
    expect(after(world, patching(secret, { data: { name: 'Z3JlZW4=' } }))).toContain(MAY[0]);
  });

  test('deletes Applications that its lists no longer name once its controller is started', () => {
    const args = ['/usr/local/bin/argocd-applicationset-controller'];
    const controller = make('apps/v1 Deployment argocd/any-name', {
      spec: { replicas: 0, template: { spec: { containers: [{ args }] } } },
    });
    const start = { ...scaling(controller, 0, 1), before: { spec: { replicas: 0 } } };
    const started = (spec: JsonObject) => {
      const one = set({ template: { metadata: { name: '{{.name}}' }, spec: { source: { path: 'shop' } } }, ...spec });
      const app = application({ finalizers: [FINALIZER], owners: [one] });
      return after([controller, one, app, ...claimed('uploads', 'Delete')], start);
    };
    expect(started({})).toEqual([]);
    expect(started({ generators: [] })).toEqual(['Application argocd/shop: none', ...LOST]);
    expect(started({ generators: [], syncPolicy: { applicationsSync: 'create-update' } })).toEqual(DOUBTED);
    // what other generators find, nobody can tell: a person is asked
    expect(started({ generators: [{ git: {} }] })).toEqual(['PersistentVolumeClaim shop/uploads: unknown, maybe']);
  });

  test('writes Applications anew that its template no longer fits, once its controller is started', () => {
    const containers = [{ image: 'quay.io/argoproj/argocd:v3.2.0', args: ['argocd-applicationset-controller'] }];
    const controller = make('apps/v1 Deployment argocd/any-name', {
      spec: { replicas: 0, template: { spec: { containers } } },
    });
    const start = { ...scaling(controller, 0, 1), before: { spec: { replicas: 0 } } };
    const started = (path: string) => {
      const source = { repoURL: 'https://git.example/{{.org}}', path };
      const one = set({ generators: [{ git: {} }], template: { spec: { source } } });
      const spec = { source: { repoURL: 'https://git.example/a.b', path: 'shop' }, syncPolicy: { automated: prune } };
      return after([controller, one, application({ spec, owners: [one] }), ...claimed('uploads', 'Delete')], start);
    };
    expect(started('{{.path}}')).toEqual(['PersistentVolumeClaim shop/uploads: unknown, maybe']);
    expect(started('{{.path}}/v2')).toContain('Application argocd/shop: none, maybe');
  });

  test('that may delete from now on deletes what its lists no longer name', () => {
    const keeps = set({
      generators: [],
      template: { metadata: { name: '{{.name}}' } },
      syncPolicy: { applicationsSync: 'create-update' },
    });
    const may = { syncPolicy: { applicationsSync: 'sync' } };
    expect(after1(keeps, may)).toEqual(['Application argocd/shop: none', ...LOST]);
    // another template in the same write counts as well
    const named = { ...keeps, spec: { ...(keeps['spec'] as object), generators } };
    const moved = { metadata: { name: '{{.name}}' }, spec: { source: { path: 'empty' } } };
    expect(after1(named, { ...may, template: moved })).toContain(MAY[0]);
    const fromGit = { ...keeps, spec: { ...(keeps['spec'] as object), generators: [{ git: {} }] } };
    expect(after1(fromGit, may)).toEqual(['Application argocd/shop: unknown, maybe']);
  });

  test('that is made anew prunes what bears the mark of an Application that was deleted', () => {
    const mark = (options: object) => ({
      annotations: { 'argocd.argoproj.io/tracking-id': 'shop:/PersistentVolumeClaim:shop/uploads', ...options },
    });
    const template = { metadata: { name: '{{.name}}' }, spec: { syncPolicy: prune } };
    const made = applying(set({ template }), true);
    expect(after(claimed('uploads', 'Delete', mark({})), made)).toEqual(MAY);
    const kept = mark({ 'argocd.argoproj.io/sync-options': 'Prune=false' });
    // no prune takes it, but its source may replace it: so a person is asked, as for any new Application
    expect(after(claimed('uploads', 'Delete', kept), made)).toEqual([
      'PersistentVolumeClaim shop/uploads: unknown, maybe',
    ]);
    const others = { template, generators: [{ list: { elements: [{ name: 'wiki' }] } }] };
    expect(after(claimed('uploads', 'Delete', mark({})), applying(set(others), true))).toEqual([]);
  });

  test('or an Application of Applications may make one anew that prunes what bears its mark', () => {
    const annotations = { 'argocd.argoproj.io/tracking-id': 'shop:/PersistentVolumeClaim:shop/uploads' };
    const root = (namespace: string) =>
      make('argoproj.io/v1alpha1 Application argocd/root', {
        spec: { destination: { namespace }, syncPolicy: prune },
      });
    const world = claimed('uploads', 'Delete', { annotations });
    expect(after(world, applying(root('argocd'), true))).toEqual([
      'PersistentVolumeClaim * of another cluster: unknown, maybe',
      'PersistentVolumeClaim shop/uploads: unknown, maybe',
    ]);
    expect(after(world, applying(root('wiki'), true))).toEqual([]);
  });

  test('loses nothing with labels, or another way to retry, in its template', () => {
    const template = { metadata: { labels: { team: 'a' } }, spec: { syncPolicy: { retry: { limit: 3 } } } };
    expect(after1(set(), { template })).toEqual([]);
    expect(after1(set(), { templatePatch: 'spec: {source: {path: empty}}' })).toContain(MAY[0]);
  });

  test('may have more elements, and other policies; its controller may ignore that it only creates', () => {
    expect(
      after1(set(), { generators: [{ list: { elements: [{ name: 'shop' }, { name: 'wiki' }, { name: 'new' }] } }] }),
    ).toEqual([]);
    expect(after1(set(), { syncPolicy: { preserveResourcesOnDeletion: true } })).toEqual([]);
    expect(after1(set({ syncPolicy: { applicationsSync: 'create-only' } }), { generators: [] })).toEqual(DOUBTED);
  });
});

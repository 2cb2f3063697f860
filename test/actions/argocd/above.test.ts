import { expect, it } from 'vitest';
import { argocdFreeze } from '../../../src/actions/argocd/freeze.ts';
import type { Planned } from '../../../src/model/action.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { itemsOf, planIn } from '../planning.ts';
import { ALL, app, controller, EAST, guardsOf, Hub, of, overriding, SETS, WEST } from './hub.ts';

const marked = (one: KubeObject, more: object): KubeObject => ({ ...one, metadata: { ...one.metadata, ...more } });
const noteOf = (planned: Planned): string => ('mind' in planned && planned.mind) || '';

it('stops who deploys the ApplicationSet of an Application, and starts it again', async () => {
  const resources = [{ kind: 'ApplicationSet', name: 'apps', namespace: 'argocd' }];
  const hub = new Hub(
    controller(SETS, 'Deployment'),
    app('root', { namespace: 'argocd', status: { resources } }),
    app('shop', { server: EAST, set: 'apps' }),
    app('other', { namespace: 'tools' }),
  );
  await hub.carryOut('freeze', ALL, of('east'));
  expect(hub.acting).toEqual(['other']);
  await hub.carryOut('unfreeze', ALL, of('east'));
  expect(hub.acting).toEqual(['root', 'shop', 'other']);
});

it.each([
  ['Application', {}, ['root']],
  ['ApplicationSet', {}, ['root']],
  [
    'ApplicationSet',
    { annotations: { 'argocd.argoproj.io/tracking-id': 'root:argoproj.io/ApplicationSet:argocd/shop' } },
    [],
  ],
  ['ApplicationSet', { labels: { 'example.org/deployed-by': 'root' } }, []],
])('who lists an %s at another address is its parent only with a mark: %j', async (kind, marks, acting) => {
  const resources = [{ kind, name: 'shop', namespace: 'argocd' }];
  const metadata = { name: 'shop', namespace: 'argocd', ...marks };
  const hub = new Hub(
    controller(SETS, 'Deployment'),
    { apiVersion: 'argoproj.io/v1alpha1', kind: 'ApplicationSet', metadata },
    app('root', { server: WEST, namespace: 'argocd', status: { resources } }),
    app('shop', { server: EAST, set: 'shop' }),
  );
  await hub.carryOut('freeze', ALL, of('east'));
  expect(hub.acting).toEqual(acting);
});

it('names an app of apps that has lost its child, and a Flux beside Argo CD on a hub', async () => {
  const labels = { 'kustomize.toolkit.fluxcd.io/name': 'apps', 'kustomize.toolkit.fluxcd.io/namespace': 'flux-system' };
  const hub = new Hub(app('root', { namespace: 'argocd' }), marked(app('addons', { server: EAST }), { labels }));
  const note = noteOf(await hub.carryOut('freeze', ALL, of('east')));
  expect(note).toContain('Application root can still make a new Application');
  expect(note).toContain('flux suspend kustomization apps -n flux-system');
});

it.each([
  ['Application root', { parent: 'root' }],
  ['ApplicationSet apps', { set: 'apps' }],
])('names %s also while only another cluster holds it', async (name, above) => {
  const set = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'ApplicationSet',
    metadata: { name: 'apps', namespace: 'argocd' },
  };
  const makers = 'set' in above ? [controller(SETS, 'Deployment'), set] : [app('root', { namespace: 'argocd' })];
  const hub = new Hub(...makers, app('blog', { server: EAST, ...above }), app('addons', { server: WEST }));
  await hub.carryOut('freeze', ALL, of('east'));
  expect(noteOf(await hub.carryOut('freeze', ALL, of('west')))).toMatch(
    new RegExp(`${name} can still make.*can start it again at any time`),
  );
});

it('a parent on a hub makes no child again while another cluster is protected', async () => {
  const resources = [{ kind: 'Application', name: 'west-shop', namespace: 'argocd' }];
  const root = app('root', { namespace: 'argocd', status: { resources } });
  const hub = new Hub(root, app('blog', { server: EAST, parent: 'root' }), app('addons', { server: WEST }));
  await hub.carryOut('freeze', ALL, of('east'));
  const warned = await hub.plan('unfreeze', ALL, of('east'));
  expect([warned.effect, noteOf(warned)]).toEqual(['changes', expect.stringContaining('would write west-shop')]);
  await hub.carryOut('freeze', ALL, of('west'));
  expect(guardsOf(await hub.plan('unfreeze', ALL, of('east')))).toMatchObject([
    { name: 'child-elsewhere', object: 'root' },
  ]);
});

it('names the Flux on a hub that deploys the ApplicationSet controller', async () => {
  const labels = { 'helm.toolkit.fluxcd.io/name': 'argo-cd', 'helm.toolkit.fluxcd.io/namespace': 'argocd' };
  const hub = new Hub(marked(controller(SETS, 'Deployment'), { labels }), app('shop', { server: EAST, set: 'apps' }));
  expect(noteOf(await hub.carryOut('freeze', ALL, of('east')))).toContain('flux suspend helmrelease argo-cd -n argocd');
});

const managedFields = [{ manager: 'argocd-controller' }];
const tracked = { 'argocd.argoproj.io/tracking-id': 'prod-shop:/Namespace:/shop' };

it.each([
  [
    'the default label',
    marked(controller('db', 'StatefulSet'), { labels: { 'app.kubernetes.io/instance': 'prod-shop' }, managedFields }),
  ],
  ['a label of its own', marked(controller('db', 'StatefulSet'), { managedFields })],
  [
    'its mark on a Namespace',
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', annotations: tracked } },
  ],
])('an Argo CD on another cluster is noticed with %s', async (_, object) => {
  expect(
    (await planIn(argocdFreeze, ALL, { objects: [object], unserved: ['Application'] }, { about: 'shop' })).effect,
  ).toBe('blocked');
});

it.each([
  [['resources-finalizer.argocd.argoproj.io', 'post-delete-finalizer.argocd.argoproj.io']],
  [['post-delete-finalizer.argocd.argoproj.io/cleanup']],
  [['pre-delete-finalizer.argocd.argoproj.io', 'resources-finalizer.argocd.argoproj.io/background']],
])('ends a deletion with %j so that no hook runs', async (own) => {
  const leaving = { deletionTimestamp: '2026-12-17T18:00:00Z', finalizers: [...own, 'example.com/other'] };
  const planned = await new Hub(marked(app('shop', { server: EAST }), leaving)).plan('freeze', ALL, of('east'));
  expect(itemsOf(planned)[0]?.changes[0]?.after).toEqual({ metadata: { finalizers: ['example.com/other'] } });
});

it.each([
  ['argocd.argoproj.io/instance', 'blocked'],
  ['app.kubernetes.io/instance', 'satisfied'],
])('without Argo CD on the cluster, a workload with the label %s: %s', async (label, effect) => {
  const objects = [marked(controller('db', 'StatefulSet'), { labels: { [label]: 'prod-shop' } })];
  expect(await planIn(argocdFreeze, ALL, { objects, unserved: ['Application'] })).toMatchObject({ effect });
});

it.each([
  ['a parent', { parent: 'root' }, 'Application root'],
  ['an ApplicationSet', { set: 'apps' }, SETS],
])(
  'an unfreeze of one namespace leaves off what also makes a frozen Application of another one: %s',
  async (_, above, name) => {
    const root = 'parent' in above ? [app('root', { namespace: 'argocd' })] : [];
    const hub = new Hub(
      controller(SETS, 'Deployment'),
      ...root,
      app('shop', above),
      app('blog', { ...above, namespace: 'blog' }),
    );
    const here = of('east', {}, true);
    await hub.carryOut('freeze', ALL, here);
    expect(noteOf(await hub.carryOut('unfreeze', { destination: { namespace: 'blog' } }, here))).toContain(
      `Still off: ${name}`,
    );
    expect(hub.acting).toEqual(['blog']);
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 'set' in above ? 0 : 1 });
    await hub.carryOut('unfreeze', { destination: { namespace: 'shop' } }, here);
    expect(hub.acting).toHaveLength(2 + root.length);
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 1 });
  },
);

it('names the resource of an operator that owns the ApplicationSet controller', async () => {
  const ownerReferences = [
    { apiVersion: 'argoproj.io/v1beta1', kind: 'ArgoCD', name: 'main', uid: 'u', controller: true },
  ];
  const hub = new Hub(marked(controller(SETS, 'Deployment'), { ownerReferences }), app('shop', { set: 'apps' }));
  expect(noteOf(await hub.plan('freeze', ALL, of('east', {}, true)))).toContain('belongs to ArgoCD main');
  expect(noteOf(await hub.carryOut('freeze', ALL, of('east', {}, true)))).toContain('belongs to ArgoCD main');
});

const hanging = (kind: string): KubeObject => {
  const resources = [{ kind, namespace: 'billing', name: 'db', hookType: 'PreSync', hookPhase: 'Running' }];
  const status = { operationState: { phase: 'Running', startedAt: '2026-01-01T00:00:00Z', syncResult: { resources } } };
  return { ...app('billing', { server: EAST, status }), operation: { sync: {} } };
};

it.each(['StatefulSet', 'Deployment', 'PersistentVolumeClaim', 'Cluster'])(
  'does not end a sync that waits for a %s: it stops all the rest, and then asks',
  async (kind) => {
    const hub = new Hub(hanging(kind), app('shop', { server: EAST }));
    const blocked = await hub.carryOut('freeze', ALL, of('east'));
    expect(hub.acting).toEqual([]);
    expect(guardsOf(blocked)).toMatchObject([{ name: 'running-sync', object: 'billing' }]);
    const passed = await hub.carryOut('freeze', ALL, of('east', overriding(blocked, 'running-sync:billing')));
    expect(passed.effect).toBe('satisfied');
    expect(noteOf(passed)).toContain('A sync of Application billing still runs');
    expect(hub.find('billing')).toMatchObject({ status: { operationState: { phase: 'Running' } } });
  },
);

it('warns of an Application of another cluster that is being deleted, before and after its changes', async () => {
  const going = { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: ['resources-finalizer.argocd.argoproj.io'] };
  const hub = new Hub(marked(app('west', { server: WEST }), going), app('shop', { server: EAST }));
  const warning = 'Application west is BEING DELETED';
  expect(noteOf(await hub.plan('freeze', ALL, of('east')))).toContain(warning);
  expect(noteOf(await hub.carryOut('freeze', ALL, of('east')))).toContain(warning);
  expect(hub.find('west')).toMatchObject({ metadata: going });
});

it('ends a sync that waits for a Job', async () => {
  const planned = await new Hub(hanging('Job')).plan('freeze', ALL, of('east'));
  expect(itemsOf(planned)[0]?.changes.at(-1)).toMatchObject({
    after: { status: { operationState: { phase: 'Terminating' } } },
    meantFor: 'the sync of 2026-01-01T00:00:00Z',
  });
});

it('freezes the Application that heals the ApplicationSet controller before it stops that controller', async () => {
  const resources = [{ group: 'apps', kind: 'Deployment', name: SETS, namespace: 'argocd' }];
  const hub = new Hub(
    controller(SETS, 'Deployment'),
    app('self', { namespace: 'argocd', status: { resources } }),
    app('shop', { server: EAST, set: 'apps' }),
  );
  const ready = itemsOf(await hub.plan('freeze', ALL, of('east'))).filter((one) => one.ready > 0);
  expect(ready.map(({ key }) => key)).toEqual(['Application self']);
  await hub.carryOut('freeze', ALL, of('east'));
  expect(hub.acting).toEqual([]);
  expect(hub.find(SETS)['spec']).toEqual({ replicas: 0 });
});

it('lets an Application go only when its set, which deletes one after the other, cannot take the next', async () => {
  const deletionTimestamp = '2026-12-17T18:00:00Z';
  const set = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'ApplicationSet',
    metadata: { name: 'apps', namespace: 'argocd', deletionTimestamp },
    spec: { strategy: { deletionOrder: 'Reverse' } },
  };
  const finalizers = ['resources-finalizer.argocd.argoproj.io'];
  const hub = new Hub(
    controller(SETS, 'Deployment'),
    set,
    marked(app('shop', { server: EAST, set: 'apps' }), { deletionTimestamp, finalizers }),
  );
  const ready = async () => itemsOf(await hub.plan('freeze', ALL, of('east'))).filter((one) => one.ready > 0);
  const first = await ready();
  expect(first.map(({ key }) => key)).toEqual([`Deployment ${SETS}`]);
  for (const change of first.flatMap(({ changes }) => changes)) hub.write(change);
  expect((await ready()).map(({ key }) => key)).toEqual(['Application shop']);
});

const stuck = marked(app('kid', { server: EAST, parent: 'billing' }), {
  deletionTimestamp: '2026-12-17T18:00:00Z',
  finalizers: ['resources-finalizer.argocd.argoproj.io'],
});
const syncing = {
  ...app('billing', { server: EAST, set: 'apps', status: { operationState: { phase: 'Running' } } }),
  operation: { sync: {} },
};

it.each([
  ['waits for a hook', [hanging('Deployment')], 'running-sync'],
  [
    'is made by a controller that other clusters share',
    [controller(SETS, 'Deployment'), syncing, app('far', { server: 'https://far.example.com', set: 'apps' })],
    'shared',
  ],
])('does not free a stuck Application before the question, while its parent syncs and %s', async (_, above, name) => {
  const hub = new Hub(...above, stuck);
  const blocked = await hub.carryOut('freeze', ALL, of('east'));
  expect(guardsOf(blocked)).toMatchObject([{ name }]);
  expect(blocked).toHaveProperty('because', expect.stringContaining('the deletion of Application kid goes on'));
  expect(hub.find('kid').metadata.finalizers).toEqual(stuck.metadata.finalizers);
});

it.each([
  ['Failed', 'OutOfSync', true],
  ['Failed', 'Synced', false],
  ['Succeeded', 'OutOfSync', false],
])(
  'after the unfreeze, a last sync in phase %s of an Application that is %s is named: %s',
  async (phase, status, is) => {
    const hub = new Hub(app('shop', { server: EAST, status: { sync: { status }, operationState: { phase } } }));
    const note = noteOf(await hub.plan('unfreeze', ALL, of('east')));
    expect(note.includes('any later commit applies all that is in Git')).toBe(is);
  },
);

it('a mark that is left on another Namespace stops nothing', async () => {
  const objects = [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'old', annotations: tracked } }];
  expect((await planIn(argocdFreeze, ALL, { objects, unserved: ['Application'] }, { about: 'shop' })).effect).toBe(
    'satisfied',
  );
});

it.each([
  ['tools', true],
  ['shop', false],
])(
  'beside a local Argo CD that deploys to %s, what an Argo CD has written in shop is named: %s',
  async (namespace, isNamed) => {
    const written = marked(controller('db', 'StatefulSet'), {
      namespace: 'shop',
      labels: { 'app.kubernetes.io/instance': 'web' },
      managedFields,
    });
    const hub = new Hub(app('local', { namespace }), written);
    const note = noteOf(await hub.carryOut('freeze', ALL, of('east', {}, true)));
    expect(note.includes('an Argo CD that writes to namespace shop')).toBe(isNamed);
  },
);

it('a parent makes no child again where the other cluster holds only a parent that both share', async () => {
  const resources = [{ kind: 'Application', name: 'west-shop', namespace: 'argocd' }];
  const hub = new Hub(
    app('root', { namespace: 'argocd', status: { resources } }),
    app('blog', { server: EAST, parent: 'root' }),
    app('shared', { namespace: 'argocd' }),
    app('east-tools', { server: EAST, parent: 'shared' }),
    app('west-tools', { server: WEST, parent: 'shared' }),
  );
  for (const name of ['east', 'west'] as const) await hub.carryOut('freeze', ALL, of(name));
  const left = ['root', 'blog', 'shared', 'east-tools'].map((name) => hub.find(name));
  expect(guardsOf(await new Hub(...left).plan('unfreeze', ALL, of('east')))).toMatchObject([
    { name: 'child-elsewhere' },
  ]);
});

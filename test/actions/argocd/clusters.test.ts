import { describe, expect, it } from 'vitest';
import { ALL, app, controller, EAST, guardsOf, Hub, of, overriding, SETS, WEST } from './hub.ts';

describe('argocd/freeze of one cluster where Argo CD serves several', () => {
  it('stops every Application that deploys there, whatever the namespace, and none of another cluster', async () => {
    const hub = new Hub(
      app('east-shop', { server: `${EAST}/` }),
      app('east-blog', { server: EAST, namespace: 'blog' }),
      app('west-shop', { server: WEST }),
      app('hub-itself'),
    );
    expect(await hub.carryOut('freeze', ALL, of('east'))).toMatchObject({ effect: 'satisfied' });
    expect(hub.acting).toEqual(['west-shop', 'hub-itself']);
  });

  it('means the namespace of the target, not one of the same name on another cluster', async () => {
    const hub = new Hub(app('east-shop', { server: EAST }), app('west-shop', { server: WEST }), app('hub-shop'));
    await hub.carryOut('freeze', { destination: { namespace: 'shop' } }, of('east'));
    expect(hub.acting).toEqual(['west-shop', 'hub-shop']);
  });

  it('takes in-cluster for the target only where Argo CD lives on its cluster', async () => {
    const hub = new Hub(app('a'), app('b', { name: 'in-cluster' }), app('c', { server: EAST }));
    await hub.carryOut('freeze', ALL, of('hub', {}, true));
    expect(hub.acting).toEqual(['c']);
  });

  it.each([
    ['another name may be of this cluster too: a person is asked', ['prod'], 'blocked'],
    ['so may one of many', ['prod', 'stage', 'dev'], 'blocked'],
  ])('in-cluster, and %s', async (_what, names, effect) => {
    const hub = new Hub(app('own', { name: 'in-cluster' }), ...names.map((name) => app(`on-${name}`, { name })));
    expect(await hub.carryOut('freeze', ALL, of('hub', {}, true))).toMatchObject({ effect });
  });

  it.each([
    ['https://10.96.0.1:443', 'blocked'],
    ['https://172.20.0.1', 'blocked'],
    ['https://kubernetes', 'blocked'],
    ['https://10.0.4.17:6443', 'satisfied'],
  ])('asks about %s where that may be its own API server from inside: %s', async (server, effect) => {
    const hub = new Hub(app('own'), app('second', { server }));
    expect(await hub.carryOut('freeze', ALL, of('hub', {}, true))).toMatchObject({ effect });
  });

  it('knows a cluster of EKS by its ARN, as server or as name', async () => {
    const arn = (name: string): string => `arn:aws:eks:eu-west-1:1234:cluster/${name}`;
    const cluster = { uid: 'east-000', servers: ['https://127.0.0.1:9'], eksArn: arn('east'), hasArgocd: false };
    const hub = new Hub(
      app('a', { name: arn('east') }),
      app('b', { server: arn('east') }),
      app('c', { name: arn('west') }),
    );
    expect(await hub.carryOut('freeze', ALL, of('east', { cluster }))).toMatchObject({ effect: 'satisfied' });
    expect(hub.acting).toEqual(['c']);
  });

  it('asks about a cluster known by a name only, once all else is stopped, and believes the answer', async () => {
    const hub = new Hub(app('a', { server: EAST }), app('b', { name: 'prod' }), app('c', { name: 'prod-west' }));
    expect((await hub.plan('freeze', ALL, of('east'))).mind).toContain('will ask you later');
    const planned = await hub.carryOut('freeze', ALL, of('east'));
    expect(hub.acting).toEqual(['b', 'c']);
    expect(planned).toMatchObject({ effect: 'blocked' });
    expect(planned.because).toContain('Which of them is this cluster?');
    expect(guardsOf(planned).map(({ answer }) => answer)).toEqual(['prod', 'prod-west', 'none']);
    const answered = of('east', overriding(planned, 'cluster:prod'));
    expect(await hub.carryOut('freeze', ALL, answered)).toMatchObject({ effect: 'satisfied' });
    expect(hub.acting).toEqual(['c']);
  });

  it('leaves the clusters alone of which a person says that they are others, and names them', async () => {
    const hub = new Hub(app('a', { server: EAST }), app('b', { name: 'staging' }));
    const asked = await hub.carryOut('freeze', ALL, of('east'));
    expect(guardsOf(asked).map(({ answer }) => answer)).toEqual(['yes', 'no']);
    expect(await hub.carryOut('freeze', ALL, of('east', overriding(asked, 'other-clusters:all')))).toMatchObject({
      effect: 'satisfied',
      mind: 'Sync stays on for 1 Application of other clusters, as far as their addresses tell: staging',
    });
    expect(hub.acting).toEqual(['b']);
  });

  it.each([
    ['an object in it', { kind: 'StatefulSet', namespace: 'shop', name: 'db' }],
    ['the Namespace itself', { kind: 'Namespace', name: 'shop' }],
  ])('stops for a namespace an Application with another destination that manages %s', async (_what, one) => {
    const other = { server: EAST, namespace: 'platform' };
    const hub = new Hub(
      app('a', { server: EAST }),
      app('b', { ...other, status: { resources: [one] } }),
      app('c', other),
    );
    await hub.carryOut('freeze', { destination: { namespace: 'shop' } }, of('east'));
    expect(hub.acting).toEqual(['c']);
  });

  it('asks about an Application that deploys here under a second address of the cluster', async () => {
    const mark = { 'argocd.argoproj.io/tracking-id': 'b:apps/StatefulSet:shop/db' };
    const metadata = { name: 'db', namespace: 'shop', annotations: mark };
    const hub = new Hub(
      app('a', { server: EAST }),
      app('b', { server: 'https://10.0.0.1' }),
      app('c', { server: WEST }),
      { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata },
    );
    const asked = await hub.carryOut('freeze', ALL, of('east'));
    expect(hub.acting).toEqual(['b', 'c']);
    await hub.carryOut('freeze', ALL, of('east', overriding(asked, 'cluster:https://10.0.0.1')));
    expect(hub.acting).toEqual(['c']);
  });

  it('is blocked, and stops nothing, where none of the servers is known to be the target', async () => {
    const hub = new Hub(app('a', { server: 'https://10.0.0.1' }), app('b', { server: WEST }));
    const planned = await hub.plan('freeze', ALL, of('east'));
    expect(guardsOf(planned).map(({ object }) => object)).toEqual(['https://10.0.0.1', WEST, 'all']);
  });

  it('asks before it stops the ApplicationSet controller of other clusters, with their count; the rest is stopped first', async () => {
    const hub = new Hub(
      controller(SETS, 'Deployment', 2),
      app('plain', { server: EAST }),
      app('east-made', { server: EAST, set: 'all' }),
      app('west-made', { server: WEST, set: 'all' }),
      app('hub-made', { set: 'all' }),
    );
    const planned = await hub.carryOut('freeze', ALL, of('east'));
    expect(hub.acting).toEqual(['east-made', 'west-made', 'hub-made']);
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 2 });
    expect(planned.because).toContain(`stop ${SETS}, which also makes 2 Applications of 2 other clusters?`);
    expect(planned.because).toMatch(/Until you answer, Application \S+ can still sync to this cluster/);
    await hub.carryOut('freeze', ALL, of('east', overriding(planned, `shared:${SETS}`)));
    expect(hub.acting).toEqual(['west-made', 'hub-made']);
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 0 });
  });

  it('asks before it stops a named Application of another cluster, or its parent; its own are stopped first', async () => {
    const hub = new Hub(
      app('east-root'),
      app('west-root'),
      app('east-shop', { server: EAST, parent: 'east-root' }),
      app('west-shop', { server: WEST, parent: 'west-root' }),
    );
    const named = { applications: ['east-root', 'east-shop', 'west-shop'] };
    const planned = await hub.carryOut('freeze', named, of('east'));
    expect(hub.acting).toEqual(['west-root', 'west-shop']);
    expect(planned.because).toContain('stop 2 Applications of 2 other clusters too: west-root, west-shop?');
    const agreed = of('east', overriding(planned, 'shared:named'));
    expect(await hub.carryOut('freeze', named, agreed)).toMatchObject({ effect: 'satisfied' });
    expect(hub.acting).toEqual([]);
  });

  it('stops the controller of an ApplicationSet that has no Application yet: nobody knows what it will make', async () => {
    const metadata = { name: 'teams', namespace: 'argocd', uid: 'teams' };
    const empty = { apiVersion: 'argoproj.io/v1alpha1', kind: 'ApplicationSet', metadata, spec: {} };
    const hub = new Hub(controller(SETS, 'Deployment'), empty, app('east-shop', { server: EAST }));
    expect(await hub.carryOut('freeze', ALL, of('east'))).toMatchObject({ effect: 'satisfied' });
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 0 });
    await hub.carryOut('unfreeze', ALL, of('east'));
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 1 });
  });

  it.each([
    ['argocd', [], true],
    ['team-a', [controller(SETS, 'Deployment')], true],
    ['argocd', [controller(SETS, 'Deployment')], false],
  ])('warns of an empty set in %s unless it knows its controller (%#)', async (namespace, controllers, isWarned) => {
    const empty = {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'ApplicationSet',
      metadata: { name: 'teams', namespace },
    };
    const hub = new Hub(...controllers, empty, app('east-shop', { server: EAST }));
    const { mind = '' } = await hub.carryOut('freeze', ALL, of('east'));
    expect(mind.includes(`${namespace}/teams may STILL make`)).toBe(isWarned);
  });

  it('stops that controller also where the set has lost the last Application of this Argo CD', async () => {
    const metadata = { name: 'teams', namespace: 'argocd', uid: 'teams' };
    const hub = new Hub(controller(SETS, 'Deployment'), {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'ApplicationSet',
      metadata,
    });
    await hub.carryOut('freeze', ALL, of('hub', {}, true));
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 0 });
    await hub.carryOut('unfreeze', ALL, of('hub', {}, true));
    expect(hub.find(SETS)['spec']).toEqual({ replicas: 1 });
  });

  const itself = {
    namespace: 'argocd',
    status: { resources: [{ kind: 'Deployment', namespace: 'argocd', name: SETS }] },
  };

  it.each([ALL, { destination: { namespace: 'shop' } }])(
    'stops the Application of the hub that would start that controller again: %j',
    async (scope) => {
      const others = [app('west-argocd', { ...itself, server: WEST }), app('hub-blog')];
      const hub = new Hub(
        controller(SETS, 'Deployment'),
        app('shop', { server: EAST, set: 'all' }),
        app('argocd', { ...itself, parent: 'root' }),
        app('root', { namespace: 'argocd' }),
        ...others,
      );
      expect(await hub.carryOut('freeze', scope, of('east'))).toMatchObject({ effect: 'satisfied' });
      expect(hub.acting).toEqual(['west-argocd', 'hub-blog']);
      await hub.carryOut('unfreeze', scope, of('east'));
      expect(hub.acting).toEqual(['shop', 'argocd', 'root', 'west-argocd', 'hub-blog']);
    },
  );

  it('leaves that Application alone until the controller is to be stopped', async () => {
    const plain = new Hub(controller(SETS, 'Deployment'), app('shop', { server: EAST }), app('argocd', itself));
    await plain.carryOut('freeze', ALL, of('east'));
    expect(plain.acting).toEqual(['argocd']);
    const made = [app('east', { server: EAST, set: 'all' }), app('west', { server: WEST, set: 'all' })];
    const hub = new Hub(controller(SETS, 'Deployment'), ...made, app('argocd', itself));
    const asked = await hub.carryOut('freeze', ALL, of('east'));
    expect(hub.acting).toEqual(['east', 'west', 'argocd']);
    await hub.carryOut('freeze', ALL, of('east', overriding(asked, `shared:${SETS}`)));
    expect(hub.acting).toEqual(['west']);
  });

  it('finds an Application that names no namespace by what it has there', async () => {
    const has = (namespace: string) => ({ status: { resources: [{ kind: 'ConfigMap', name: 'a', namespace }] } });
    const hub = new Hub(
      app('bundle', { namespace: '', ...has('shop') }),
      app('platform', { namespace: '', ...has('x') }),
    );
    await hub.carryOut('freeze', { destination: { namespace: 'shop' } }, of('hub', {}, true));
    expect(hub.acting).toEqual(['platform']);
  });

  it('is satisfied by an Argo CD that runs and has no Application, never by a place without one', async () => {
    expect(await new Hub().plan('freeze', ALL, of('east'))).toMatchObject({ effect: 'satisfied' });
    const elsewhere = { all: true, argocdNamespace: 'gitops' };
    expect(await new Hub().plan('freeze', elsewhere, of('east'))).toMatchObject({ effect: 'blocked' });
  });
});

it('argocd/freeze stops the ApplicationSet controller that runs, beside one that an earlier installation has left', async () => {
  const left = controller('argo-applicationset-controller', 'Deployment', 0);
  const hub = new Hub(left, controller(SETS, 'Deployment'), app('east-shop', { server: EAST, set: 'all' }));
  expect(await hub.carryOut('freeze', ALL, of('east'))).toMatchObject({ effect: 'satisfied' });
  expect(hub.objects.find(({ metadata }) => metadata.name === SETS)).toMatchObject({ spec: { replicas: 0 } });
});

it('argocd/freeze names a second ApplicationSet controller that runs beside the first', async () => {
  const second = controller('new-applicationset-controller', 'Deployment');
  const hub = new Hub(controller(SETS, 'Deployment'), second, app('east-shop', { server: EAST, set: 'all' }));
  expect(await hub.carryOut('freeze', ALL, of('east'))).toMatchObject({
    effect: 'blocked',
    because: expect.stringContaining('deployment/new-applicationset-controller') as string,
  });
});

it.each([[[{ kind: 'Service', name: 'web' }]], [[]]])(
  'argocd/freeze does not take an Application of another cluster that lists %j for a parent by the label of Helm',
  async (resources) => {
    const staging = app('shop', { server: WEST, status: { resources } });
    const own = app('shop-prod', { server: EAST });
    const labels = { 'app.kubernetes.io/instance': 'shop' };
    const hub = new Hub(staging, { ...own, metadata: { ...own.metadata, labels } });
    await hub.carryOut('freeze', ALL, of('east'));
    expect(hub.acting).toEqual(['shop']);
  },
);

it('argocd/freeze stops a parent that lists nothing, on a hub that is registered under a name', async () => {
  const root = app('root', { name: 'hub', namespace: 'default' });
  const hub = new Hub(root, app('shop', { server: EAST, parent: 'root' }));
  await hub.carryOut('freeze', { destination: { namespace: 'shop' } }, of('east'));
  expect(hub.acting).toEqual([]);
});

it('a second freeze leaves an Application on that has failed over to another cluster since the first', async () => {
  const hub = new Hub(app('shop', { server: EAST }), app('tools', { server: EAST }));
  await hub.carryOut('freeze', ALL, of('east'));
  const frozen = hub.find('shop');
  hub.objects[hub.objects.indexOf(frozen)] = { ...frozen, spec: app('shop', { server: WEST })['spec'] };
  await hub.carryOut('freeze', ALL, of('east'));
  expect(hub.acting).toEqual(['shop']);
});

it('takes a sync away that waits for a controller which does not run', async () => {
  const operation = { initiatedBy: { automated: true }, sync: { prune: true } };
  const hub = new Hub({ ...app('shop'), operation });
  hub.objects[0] = controller('argocd-application-controller', 'StatefulSet', 0);
  expect(await hub.carryOut('freeze', ALL, of('hub', {}, true))).toMatchObject({ effect: 'satisfied' });
  expect(hub.find('shop')['operation']).toBeUndefined();
});

it('argocd/freeze names the resource of an operator that owns an Application', async () => {
  const shop = app('shop');
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Tenant', name: 'blue', uid: 'u', controller: true }];
  const hub = new Hub({ ...shop, metadata: { ...shop.metadata, ownerReferences } });
  const planned = await hub.carryOut('freeze', ALL, of('hub', {}, true));
  expect(planned.effect === 'satisfied' && planned.mind).toContain('Application shop belongs to Tenant blue');
});

it('a parent that also writes Applications of other clusters is stopped at once, and the plan and the end count them', async () => {
  const hub = new Hub(
    app('root', { namespace: 'argocd' }),
    app('east-shop', { server: EAST, parent: 'root' }),
    ...['shop', 'blog'].map((name) => app(`west-${name}`, { server: WEST, namespace: name, parent: 'root' })),
  );
  const mind = expect.stringContaining('Application root also writes 2 Applications of 1 other cluster');
  expect(await hub.plan('freeze', ALL, of('east'))).toMatchObject({ effect: 'changes', mind });
  expect(await hub.carryOut('freeze', ALL, of('east'))).toMatchObject({ effect: 'satisfied', mind });
  expect(hub.acting).toEqual(['west-shop', 'west-blog']);
  expect(await hub.plan('unfreeze', ALL, of('east'))).toMatchObject({ effect: 'changes', mind });
});

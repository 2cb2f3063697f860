import { expect, it } from 'vitest';
import { argocdFreeze } from '../../../src/actions/argocd/freeze.ts';
import type { Planned } from '../../../src/model/action.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { itemsOf, planIn } from '../planning.ts';
import { ALL, app, controller, EAST, Hub, of, SETS } from './hub.ts';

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

it('names an app of apps that has lost its child, and a Flux beside Argo CD on a hub', async () => {
  const labels = { 'kustomize.toolkit.fluxcd.io/name': 'apps', 'kustomize.toolkit.fluxcd.io/namespace': 'flux-system' };
  const hub = new Hub(app('root', { namespace: 'argocd' }), marked(app('addons', { server: EAST }), { labels }));
  const note = noteOf(await hub.carryOut('freeze', ALL, of('east')));
  expect(note).toContain('Application root can still make a new Application');
  expect(note).toContain('flux suspend kustomization apps -n flux-system');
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

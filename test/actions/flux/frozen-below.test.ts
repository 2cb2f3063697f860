import { expect, it } from 'vitest';
import { fluxReconciliation } from '../../../src/actions/flux/reconciliation.ts';
import { holdKeyOf, holdTextOf } from '../../../src/model/hold-mark.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { planIn } from '../planning.ts';
import { kustomization } from './objects.ts';

const ENDING = { about: 'blog', cluster: { uid: 'hub-0000-1111', servers: [], hasArgocd: true } };
const markOf = (uid: string, namespace: string) => ({
  [holdKeyOf(uid, namespace)]: holdTextOf({ by: 't/step', for: namespace }),
});
const OURS = markOf(ENDING.cluster.uid, 'blog');

function held(one: KubeObject): KubeObject {
  return { ...one, metadata: { ...one.metadata, annotations: { 'drctl/held': '{"suspend":null}', ...OURS } } };
}

it.each([
  ['another cluster', 'shop', markOf('west-0000', 'shop'), 'blocked'],
  ['another namespace', 'shop', markOf(ENDING.cluster.uid, 'shop'), 'blocked'],
  ['this run', 'shop', OURS, 'changes'],
  ['nobody', 'shop', {}, 'changes'],
  ['another cluster, and Flux does not deploy it', 'wiki', markOf('west-0000', 'shop'), 'changes'],
])('Flux is to go on, and an Application is frozen for %s', async (_, name, annotations, effect) => {
  const metadata = { namespace: 'argocd', name, annotations: { 'drctl/freeze': '{}', ...annotations } };
  const objects = [
    held(kustomization('apps', { suspend: true }, ['argocd_shop_argoproj.io_Application'])),
    { apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata },
  ];
  expect(await planIn(fluxReconciliation, { state: 'as-before' }, { objects }, ENDING)).toMatchObject({ effect });
});

it('Flux does not go on above a controller of Argo CD that another cluster has stopped', async () => {
  const annotations = { 'drctl/freeze': '{}', ...markOf('west-0000', 'shop') };
  const objects = [
    held(kustomization('apps', { suspend: true }, ['argocd_sets_apps_Deployment'])),
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { namespace: 'argocd', name: 'sets', annotations } },
    { apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata: { namespace: 'argocd', name: 'shop' } },
  ];
  const planned = await planIn(fluxReconciliation, { state: 'as-before' }, { objects }, ENDING);
  expect(planned.because).toContain('Deployment argocd/sets, which is frozen by t/step for shop');
});

it.each([
  [{ 'drctl/freeze': '{}', ...OURS }, expect.stringContaining('Flux deploys Application argocd/shop, and would end')],
  [{}, undefined],
])('an undo of the suspension hears of an Application with %j', async (annotations, text) => {
  const objects = [
    held(kustomization('apps', { suspend: true }, ['argocd_shop_argoproj.io_Application'])),
    {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'Application',
      metadata: { namespace: 'argocd', name: 'shop', annotations },
    },
  ];
  const planned = await planIn(fluxReconciliation, { state: 'as-before' }, { objects }, ENDING);
  expect('ifAtOnce' in planned ? planned.ifAtOnce : undefined).toEqual(text);
});

it('the plan counts the deployers of other clusters below a root that is to be suspended', async () => {
  const objects = [
    kustomization('root', {}, ['flux-system_west_kustomize.toolkit.fluxcd.io_Kustomization']),
    kustomization('west', { kubeConfig: { secretRef: { name: 'west' } } }),
  ];
  const { mind } = await planIn(fluxReconciliation, { state: 'suspended' }, { objects }, ENDING);
  expect(mind).toContain('also writes 1 deployer with a kubeconfig');
});

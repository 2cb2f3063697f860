import { expect, it } from 'vitest';
import { argocdSync } from '../../../src/actions/argocd/sync.ts';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import { kubePatch } from '../../../src/actions/kube/patch.ts';
import { kubeScale } from '../../../src/actions/kube/scale.ts';
import { kubeStop } from '../../../src/actions/kube/stop.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { make } from '../../consequences/objects.ts';
import { blockedBecause, planIn } from '../planning.ts';

const application = (name: string, server: string) =>
  make(`argoproj.io/v1alpha1 Application argocd/${name}`, { spec: { destination: { server } } });
const WEST = application('west', 'https://west.example');
const HERE = application('here', 'https://kubernetes.default.svc');
const flux = (spec: JsonObject) => make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/west', { spec });

it.each([
  [WEST, { metadata: { annotations: { 'argocd.argoproj.io/skip-reconcile': 'true' } } }, 'blocked'],
  [WEST, { metadata: { finalizers: [] } }, 'blocked'],
  [WEST, { metadata: { annotations: { note: 'a' } } }, 'changes'],
  [flux({ kubeConfig: { secretRef: { name: 'west' } } }), { spec: { suspend: true } }, 'blocked'],
  [HERE, { spec: { destination: { server: 'https://west.example' } } }, 'blocked'],
  [HERE, { spec: { destination: { namespace: 'shop' } } }, 'changes'],
  [flux({}), { spec: { suspend: true } }, 'changes'],
])('kube/patch asks before it steers a deployer of another cluster (%#)', async (live, patch, effect) => {
  const {
    apiVersion,
    kind,
    metadata: { name, namespace = '' },
  } = live;
  const input = { apiVersion, kind, namespace, name, patch, expect: 'false' };
  expect((await planIn(kubePatch, input, { objects: [live] })).effect).toBe(effect);
});

it('kube/scale asks, with the count, before it stops an Argo CD that serves other clusters', async () => {
  const name = 'argocd-application-controller';
  const controller = make(`apps/v1 StatefulSet argocd/${name}`, { spec: { replicas: 1 } });
  const input = { kind: 'StatefulSet', namespace: 'argocd', name, replicas: 0 };
  const planned = await planIn(kubeScale, input, { objects: [controller, HERE, WEST] });
  expect(blockedBecause(planned)).toContain('1 Application of 1 other cluster');
  expect((await planIn(kubeScale, input, { objects: [controller, HERE] })).effect).toBe('changes');
  const web = make('apps/v1 StatefulSet argocd/web', {
    labels: { 'argocd.argoproj.io/instance': 'here' },
    spec: { replicas: 1 },
  });
  expect((await planIn(kubeScale, { ...input, name: 'web' }, { objects: [web, HERE, WEST] })).effect).toBe('changes');
});

it('kube/patch and kube/stop ask too, and only where the last pod goes', async () => {
  const name = 'argocd-repo-server';
  const server = make(`apps/v1 Deployment argocd/${name}`, { spec: { replicas: 2 } });
  const patch = (replicas: number) => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    namespace: 'argocd',
    name,
    patch: { spec: { replicas } },
    expect: 'false',
  });
  const stop = { namespace: 'argocd', deployments: [name] };
  const [shared, alone] = [{ objects: [server, HERE, WEST] }, { objects: [server, HERE] }];
  expect(blockedBecause(await planIn(kubePatch, patch(0), shared))).toContain('1 Application of 1 other cluster');
  expect(blockedBecause(await planIn(kubeStop, stop, shared))).toContain('1 Application of 1 other cluster');
  expect((await planIn(kubePatch, patch(1), shared)).effect).toBe('changes');
  expect((await planIn(kubeStop, stop, alone)).effect).toBe('changes');
});

it.each([
  [WEST, 'blocked'],
  [HERE, 'changes'],
])('argocd/sync asks before it syncs an Application of another cluster (%#)', async (live, effect) => {
  const objects = [
    { ...live, status: { sync: { status: 'OutOfSync' }, resources: [{ kind: 'Service', status: 'OutOfSync' }] } },
  ];
  expect((await planIn(argocdSync, { application: live.metadata.name }, { objects })).effect).toBe(effect);
});

it('kube/apply asks once about all Applications of other clusters that it would change', async () => {
  const plan = (...live: KubeObject[]) => {
    const written = live.map(({ apiVersion, kind, metadata: { name, namespace }, spec }) => ({
      apiVersion,
      kind,
      metadata: { name, namespace },
      spec: { ...(spec as object), syncPolicy: { automated: {} } },
    }));
    const files = [{ path: '/runbooks/m/a.yaml', text: written.map((one) => JSON.stringify(one)).join('\n---\n') }];
    return planIn(kubeApply, { path: 'm' }, { objects: [make('v1 Namespace argocd'), ...live], files });
  };
  expect((await plan(HERE)).effect).toBe('changes');
  expect(await plan(HERE, WEST, application('north', 'https://north.example'))).toMatchObject({
    because: expect.stringMatching(/^2 deployers that this step changes may deploy to other clusters/),
    guards: [{ object: 'west' }, { object: 'north' }],
  });
});

it.each(['ApplicationSet', 'AppProject'])(
  'kube/patch asks before it changes an %s of several clusters',
  async (kind) => {
    const above = make(`argoproj.io/v1alpha1 ${kind} argocd/shops`, { spec: {} });
    const below = (name: string, server: string) =>
      make(`argoproj.io/v1alpha1 Application argocd/${name}`, {
        owners: [above],
        spec: { project: 'shops', destination: { server } },
      });
    const input = {
      apiVersion: above.apiVersion,
      kind,
      namespace: 'argocd',
      name: 'shops',
      patch: { spec: { a: 1 } },
      expect: 'false',
    };
    const own = [above, below('own', 'https://kubernetes.default.svc'), WEST];
    expect((await planIn(kubePatch, input, { objects: own })).effect).toBe('changes');
    expect(
      blockedBecause(await planIn(kubePatch, input, { objects: [...own, below('far', 'https://west.example')] })),
    ).toContain(`change ${kind} shops? It also serves 1 Application of 1 other cluster`);
  },
);

import { describe, expect, it } from 'vitest';
import { argocdSync } from '../../../src/actions/argocd/sync.ts';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import { kubePatch } from '../../../src/actions/kube/patch.ts';
import { kubeScale } from '../../../src/actions/kube/scale.ts';
import { kubeStop } from '../../../src/actions/kube/stop.ts';
import type { Change } from '../../../src/model/change.ts';
import { type JsonObject, merged } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { deleting, make, patching, scaling } from '../../consequences/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';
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

it.each([
  [0, 1, 'starts argocd-application-controller'],
  [3, 1, 'stops members of argocd-application-controller'],
])('kube/scale asks before it takes a shared controller from %i to %i members', async (before, replicas, text) => {
  const name = 'argocd-application-controller';
  const controller = make(`apps/v1 StatefulSet argocd/${name}`, { spec: { replicas: before } });
  const input = { kind: 'StatefulSet', namespace: 'argocd', name, replicas };
  expect(blockedBecause(await planIn(kubeScale, input, { objects: [controller, HERE, WEST] }))).toContain(text);
  expect((await planIn(kubeScale, input, { objects: [controller, HERE] })).effect).toBe('changes');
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
    because: expect.stringMatching(/^2 objects that this step changes may act on other clusters/),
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
    ).toContain(`changes ${kind} shops. It also serves 1 Application of 1 other cluster`);
  },
);

describe('a write to a part that deployers of other clusters depend on', () => {
  const SOURCE = 'source.toolkit.fluxcd.io/v1';
  const kubeConfig = { secretRef: { name: 'to-west' } };
  const release = (spec: JsonObject) => make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/db', { spec });
  const chart = { spec: { sourceRef: { kind: 'HelmRepository', name: 'charts', namespace: 'flux-system' } } };
  const sourceRef = { kind: 'GitRepository', name: 'fleet' };
  const chartRef = { kind: 'OCIRepository', name: 'db' };
  const pods = (image: string) => ({ template: { spec: { containers: [{ name: 'a', image }] } } });
  const program = (name: string, labels = {}) =>
    make(`apps/v1 Deployment ${name}`, { labels, spec: { replicas: 1, ...pods('old') } });
  const setting = (name: string, labels = {}) => ({ ...make(`v1 ConfigMap ${name}`, { labels }), data: { a: '1' } });
  const [NEW_URL, NEW_DATA] = [{ spec: { url: 'https://new' } }, { data: { a: '2' } }];
  const OF_FLUX = { 'app.kubernetes.io/part-of': 'flux' };

  const PARTS: [string, KubeObject, JsonObject, far: KubeObject, near: KubeObject][] = [
    ['stops argocd-redis, a program', program('argocd/argocd-redis'), { spec: { replicas: 0 } }, WEST, HERE],
    ['changes argocd-redis, a program', program('argocd/argocd-redis'), { spec: pods('new') }, WEST, HERE],
    ['changes ConfigMap argocd-cm, a setting', setting('argocd/argocd-cm'), NEW_DATA, WEST, HERE],
    [
      'changes GitRepository fleet',
      make(`${SOURCE} GitRepository flux-system/fleet`, { spec: {} }),
      NEW_URL,
      flux({ sourceRef, kubeConfig }),
      flux({ sourceRef }),
    ],
    [
      'changes HelmRepository charts',
      make(`${SOURCE} HelmRepository flux-system/charts`, { spec: {} }),
      NEW_URL,
      release({ chart, kubeConfig }),
      release({ chartRef, kubeConfig }),
    ],
    [
      'changes OCIRepository db',
      make(`${SOURCE} OCIRepository shop/db`, { spec: {} }),
      NEW_URL,
      release({ chartRef, kubeConfig }),
      release({ chartRef: { ...chartRef, namespace: 'other' }, kubeConfig }),
    ],
    [
      'stops source-controller, a program of Flux',
      program('flux-system/source-controller', OF_FLUX),
      { spec: { replicas: 0 } },
      flux({ kubeConfig }),
      flux({}),
    ],
    [
      'changes ConfigMap to-west',
      setting('flux-system/to-west'),
      NEW_DATA,
      flux({ kubeConfig: { configMapRef: { name: 'to-west' } } }),
      flux({ kubeConfig: { configMapRef: { name: 'to-north' } } }),
    ],
  ];

  function applying(live: KubeObject, written: JsonObject, deployer: KubeObject) {
    const { name, namespace = '' } = live.metadata;
    const manifest = { ...live, metadata: { name, namespace } } as unknown as JsonObject;
    const files = [{ path: '/runbooks/m/a.yaml', text: JSON.stringify(merged(manifest, written)) }];
    return planIn(kubeApply, { path: 'm' }, { objects: [make(`v1 Namespace ${namespace}`), live, deployer], files });
  }

  it.each(PARTS)('kube/apply asks: %s', async (act, live, written, far, near) => {
    expect(blockedBecause(await applying(live, written, far))).toMatch(
      new RegExp(`^this ${act}.*\\. It also serves 1 `),
    );
    expect((await applying(live, written, near)).effect).toBe('changes');
  });

  it.each(PARTS)('kube/apply does not ask about a label alone: %s', async (_, live, __, far) => {
    expect((await applying(live, { metadata: { labels: { team: 'a' } } }, far)).effect).toBe('changes');
  });

  it.each(PARTS)('kube/patch asks: %s', async (act, live, patch, far, near) => {
    const { apiVersion, kind, metadata } = live;
    const input = {
      apiVersion,
      kind,
      namespace: metadata.namespace ?? '',
      name: metadata.name,
      patch,
      expect: 'false',
    };
    expect(blockedBecause(await planIn(kubePatch, input, { objects: [live, far] }))).toContain(act);
    expect((await planIn(kubePatch, input, { objects: [live, near] })).effect).toBe('changes');
  });

  it('kube/apply asks before it points a cluster of Argo CD at another server', async () => {
    const labels = { 'argocd.argoproj.io/secret-type': 'cluster' };
    const live = { ...make('v1 Secret argocd/west', { labels }), data: { server: `sealed:${'a'.repeat(32)}` } };
    expect(blockedBecause(await applying(live, { data: { server: `sealed:${'b'.repeat(32)}` } }, WEST))).toContain(
      'changes Secret west',
    );
  });
});

describe('an undo', () => {
  const server = make('apps/v1 Deployment argocd/argocd-repo-server', { spec: { replicas: 1 } });
  const against = (action: typeof kubeScale, change: Change, objects: KubeObject[]) =>
    action.againstUndo?.([change], stillWorld({ objects }), {
      address: 't/a',
      target: 't',
      endpoint: 'cluster',
      baseDir: '/',
    });

  it('is told that it stops a program that other clusters share', async () => {
    expect(await against(kubeScale, scaling(server, 1, 0), [server, HERE, WEST])).toEqual([
      expect.stringMatching(/^this stops argocd-repo-server.*1 Application of 1 other cluster$/),
    ]);
    expect(await against(kubeScale, scaling(server, 1, 0), [server, HERE])).toEqual([]);
  });

  it.each([
    ['switches on', (one: KubeObject) => patching(one, { spec: { syncPolicy: { automated: {} } } })],
    ['deletes', (one: KubeObject) => deleting(one)],
  ])('is told that it %s an Application of another cluster', async (_, changeOf) => {
    for (const action of [kubePatch, kubeApply]) {
      expect(await against(action, changeOf(WEST), [WEST])).toEqual([expect.stringContaining('west.example')]);
      expect(await against(action, changeOf(HERE), [HERE])).toEqual([]);
    }
  });
});

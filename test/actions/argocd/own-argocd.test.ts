import { expect, it } from 'vitest';
import { actingAtHome, withOtherArgocd } from '../../../src/actions/argocd/own-argocd.ts';
import type { Planned, Situation } from '../../../src/model/action.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { make } from '../../consequences/objects.ts';
import { type Still, stillWorld } from '../../inventory/still-world.ts';
import { SITUATION } from '../planning.ts';

const AT_HUB: Situation = { ...SITUATION, endpoint: 'argocd' };
const FROZEN: Planned = { effect: 'satisfied', because: 'frozen' };
const HERE = 'https://kubernetes.default.svc';
const ON = { automated: { prune: true } };

it.each<[string, JsonObject, JsonObject, object, string[]]>([
  ['syncs here', ON, { server: HERE, namespace: 'blog' }, { all: true }, ['argocd/blog']],
  [
    'syncs to the namespace',
    ON,
    { server: HERE, namespace: 'blog' },
    { destination: { namespace: 'blog' } },
    ['argocd/blog'],
  ],
  ['syncs to another namespace', ON, { server: HERE, namespace: 'blog' }, { destination: { namespace: 'shop' } }, []],
  ['syncs to another cluster', ON, { server: 'https://other.example', namespace: 'blog' }, { all: true }, []],
  ['does not sync by itself', {}, { server: HERE, namespace: 'blog' }, { all: true }, []],
])(
  'the target names a hub, and an Application of its own cluster %s',
  async (_, syncPolicy, destination, scope, names) => {
    const own = stillWorld({
      objects: [make('argoproj.io/v1alpha1 Application argocd/blog', { spec: { syncPolicy, destination } })],
    });
    const [home, hub] = [own.kube('cluster'), stillWorld({}).kube('cluster')];
    const world = { ...own, kube: (endpoint: string) => (endpoint === 'argocd' ? hub : home) };
    const acting = await actingAtHome({ argocdNamespace: 'argocd', ...scope }, world, AT_HUB);
    expect(acting).toEqual(names);
    const { effect } = withOtherArgocd(FROZEN, { home: acting, missesHub: false }, AT_HUB);
    expect(effect).toBe(names.length > 0 ? 'blocked' : 'satisfied');
  },
);

async function lookAtHome(still: Still): Promise<Planned> {
  const own = stillWorld(still);
  const [home, hub] = [own.kube('cluster'), stillWorld({}).kube('cluster')];
  const world = { ...own, kube: (endpoint: string) => (endpoint === 'argocd' ? hub : home) };
  const acting = await actingAtHome({ argocdNamespace: 'argocd', all: true }, world, AT_HUB);
  return withOtherArgocd(FROZEN, { home: acting, missesHub: false }, AT_HUB);
}

it.each<[string, JsonObject]>([
  ['has a sync that somebody has asked for', { operation: { sync: { prune: true } } }],
  [
    'is being deleted with all that it has',
    { metadata: { deletionTimestamp: '2026-11-20T11:00:00Z', finalizers: ['resources-finalizer.argocd.argoproj.io'] } },
  ],
])('the freeze of the hub is not done while an Application of the cluster %s', async (_, fields) => {
  const spec = { destination: { server: HERE, namespace: 'blog' } };
  const objects = [make('argoproj.io/v1alpha1 Application argocd/blog', { spec, ...fields })];
  expect(await lookAtHome({ objects })).toMatchObject({ effect: 'blocked', guards: [{ name: 'own-argocd' }] });
});

it('a list that is refused is not taken for an empty one', async () => {
  expect(await lookAtHome({ forbidden: ['Application'] })).toMatchObject({
    effect: 'blocked',
    because: expect.stringContaining('cannot list the Applications') as string,
  });
  expect(await lookAtHome({ unserved: ['Application'] })).toEqual({ effect: 'satisfied', because: 'frozen' });
});

it('a freeze that does not work on the hub of its target is blocked, or warns where the cluster has an Argo CD too', () => {
  expect(withOtherArgocd(FROZEN, { home: [], missesHub: true }, SITUATION).effect).toBe('blocked');
  const both = withOtherArgocd(FROZEN, { home: [], missesHub: true, survey: {} }, SITUATION);
  expect([both.effect, both.mind]).toEqual(['satisfied', expect.stringContaining('does not freeze that one')]);
});

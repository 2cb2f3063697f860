import { describe, expect, it } from 'vitest';
import { CONSEQUENCE_RULES, foresightOf } from '../../../src/consequences/index.ts';
import { refusalOf } from '../../../src/engine/planning/foreseen.ts';
import type { Change } from '../../../src/model/change.ts';
import { UNFREEZING } from '../../../src/model/hold-mark.ts';
import type { KubeObject, ReadWorld } from '../../../src/ports/read-world.ts';
import { listed } from '../../consequences/application.ts';
import { claimed, deleting, make, patching, scaling } from '../../consequences/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';
import { ALL, app, controller, EAST, Hub, of, overriding, SETS, WEST } from './hub.ts';

const finalizers = ['resources-finalizer.argocd.argoproj.io'];
const annotations = { 'argocd.argoproj.io/tracking-id': 'shop:/PersistentVolumeClaim:shop/uploads' };
const status = { resources: [listed('PersistentVolumeClaim', 'uploads', { status: 'Synced' })] };
const cascading = (one: KubeObject): KubeObject => ({ ...one, metadata: { ...one.metadata, finalizers } });

/** Whether east refuses this change on the hub. Its own claim is kept, and has the mark of Application shop. */
async function isRefused(change: Change, hub: Hub): Promise<boolean> {
  return (await lossesOf(change, hub)).length > 0;
}

/** Why data would be lost. `here` are the objects of east. */
async function lossesOf(change: Change, hub: Hub, here?: readonly KubeObject[]): Promise<string[]> {
  return (await foreseen(change, hub, here)).flatMap(({ data, through }) => (data === 'lost' ? through : []));
}

async function foreseen(
  change: Change,
  hub: Hub,
  here: readonly KubeObject[] = claimed('uploads', 'Retain', { annotations }),
) {
  const spoke = stillWorld({ objects: here });
  const readers = { cluster: spoke.kube('cluster'), argocd: stillWorld({ objects: hub.objects }).kube('cluster') };
  const world: ReadWorld = { ...spoke, kube: (endpoint) => readers[endpoint] };
  const onHub: Change = { ...change, object: { ...change.object, endpoint: 'argocd' } };
  const [found = []] = await foresightOf(CONSEQUENCE_RULES)([onHub], world, { cluster: of('east').cluster });
  return found;
}

function failOver(hub: Hub, to: Parameters<typeof app>[1]): void {
  const frozen = hub.find('shop');
  hub.objects[hub.objects.indexOf(frozen)] = { ...frozen, spec: app('shop', to)['spec'] };
}

it('east does not take west for itself because both have frozen an Application that has failed over', async () => {
  const hub = new Hub(cascading(app('shop', { server: EAST, status })), app('tools', { server: EAST }));
  await hub.carryOut('freeze', ALL, of('east'));
  failOver(hub, { server: WEST });
  await hub.carryOut('freeze', ALL, of('west'));
  expect(await isRefused(deleting(hub.find('shop')), hub)).toBe(true);
});

it.each([
  ['has another address', { server: WEST }],
  ['is known by a name', { name: 'prod' }],
])('a refusal does not advise to keep the disk here, where the cluster of the claim %s', async (_, to) => {
  const hub = new Hub(cascading(app('shop', { ...to, status })), app('blog', { name: 'other' }));
  const change = deleting(hub.find('shop'));
  const refusal = refusalOf({ ...change, consequences: await foreseen(change, hub) });
  expect(refusal).toContain('perhaps with its data');
  expect(refusal).not.toContain('keep-volumes');
});

it('a second freeze ends where the only Application has failed over, and says so', async () => {
  const arn = (name: string): string => `arn:aws:eks:eu-west-1:1234:cluster/${name}`;
  const east = of('east', { cluster: { uid: 'east-000', servers: [], hasArgocd: false, eksArn: arn('east') } });
  const hub = new Hub(app('shop', { name: arn('east') }));
  await hub.carryOut('freeze', ALL, east);
  failOver(hub, { name: arn('west') });
  expect(await hub.carryOut('freeze', ALL, east)).toMatchObject({
    effect: 'satisfied',
    because: expect.stringContaining(`pointed Application shop at cluster ${arn('west')}`),
  });
});

it('an unfreeze knows to its last change which named cluster a person has called this one', async () => {
  const spec = { source: { path: 'fixed' }, destination: { name: 'prod' }, syncPolicy: { automated: { prune: true } } };
  const set = make('argoproj.io/v1alpha1 ApplicationSet argocd/all', {
    spec: { generators: [{ list: { elements: [{ n: 'shop' }] } }], template: { metadata: { name: '{{n}}' }, spec } },
  });
  const containers = [{ name: SETS, image: 'quay.io/argoproj/argocd:v3.1.0', args: [SETS] }];
  const hub = new Hub(
    { ...controller(SETS, 'Deployment'), spec: { replicas: 1, template: { spec: { containers } } } },
    { ...set, metadata: { ...set.metadata, uid: 'all' } },
    cascading(app('shop', { name: 'prod', set: 'all', status })),
    app('other', { name: 'stage' }),
  );
  await hub.carryOut(
    'freeze',
    ALL,
    of('east', overriding(await hub.carryOut('freeze', ALL, of('east')), 'cluster:prod')),
  );
  const sent: string[] = [];
  for (
    let plan = await hub.plan('unfreeze', ALL, of('east'));
    plan.effect === 'changes';
    plan = await hub.plan('unfreeze', ALL, of('east'))
  )
    for (const change of plan.items.flatMap(({ changes, ready }) => changes.slice(0, ready))) {
      expect(await isRefused(change, hub)).toBe(false);
      hub.write(change);
      sent.push(change.object.name);
    }
  expect(sent.at(-1)).toBe(SETS);
});

it.each(['default', ''])(
  'a freeze stops a parent that lists nothing, on a hub that is registered by its address (namespace %j)',
  async (namespace) => {
    const hub = new Hub(
      app('root', { server: 'https://hub.example', namespace }),
      app('shop', { server: EAST, parent: 'root' }),
    );
    await hub.carryOut('freeze', ALL, of('east'));
    expect(hub.acting).toEqual([]);
  },
);

it('a label of Helm does not hide a released volume that a sync would give policy Delete', async () => {
  const applied = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: 'Delete' } });
  const [, kept] = claimed('uploads', 'Retain') as [KubeObject, KubeObject];
  const volume = {
    ...kept,
    metadata: {
      ...kept.metadata,
      labels: { 'app.kubernetes.io/instance': 'shop' },
      annotations: { ...kept.metadata.annotations, 'kubectl.kubernetes.io/last-applied-configuration': applied },
    },
    spec: { ...(kept['spec'] as object), claimRef: { namespace: 'shop', name: 'uploads', uid: 'gone' } },
    status: { phase: 'Released' },
  };
  const resources = [{ version: 'v1', kind: 'PersistentVolume', name: kept.metadata.name, status: 'OutOfSync' }];
  const shop = app('shop', { server: EAST, automated: null, status: { sync: { status: 'OutOfSync' }, resources } });
  const settings = {
    ...make('v1 ConfigMap argocd/argocd-cm'),
    data: { 'application.resourceTrackingMethod': 'annotation' },
  };
  const change = patching(shop, { spec: { syncPolicy: { automated: {} } } });
  expect(await lossesOf(change, new Hub(shop, settings), [volume])).toEqual([expect.stringContaining('writes back')]);
});

it('a block by a changed template names the set, and what to do', async () => {
  const spec = { source: { path: 'next' }, destination: { server: WEST }, syncPolicy: { automated: { prune: true } } };
  const set = make('argoproj.io/v1alpha1 ApplicationSet argocd/all', {
    spec: { generators: [{ list: { elements: [{ n: 'shop' }] } }], template: { metadata: { name: '{{n}}' }, spec } },
  });
  const containers = [{ name: SETS, image: 'quay.io/argoproj/argocd:v3.1.0', args: [SETS] }];
  const stopped = { ...controller(SETS, 'Deployment', 0), spec: { replicas: 0, template: { spec: { containers } } } };
  const shop = cascading(app('shop', { server: WEST, set: 'all', status }));
  const hub = new Hub(stopped, { ...set, metadata: { ...set.metadata, uid: 'all' } }, shop);
  expect(await lossesOf(scaling(stopped, 0, 1), hub, [])).toEqual([
    expect.stringMatching(/ApplicationSet argocd\/all has changed.*take the change back/),
  ]);
});

describe('an unfreeze on east, which the hub knows by its name, while a StatefulSet differs from Git', () => {
  const marked = { annotations: { 'argocd.argoproj.io/tracking-id': 'shop:apps/StatefulSet:shop/db' } };
  const spec = {
    replicas: 1,
    persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
  };
  const here = [make('apps/v1 StatefulSet shop/db', { ...marked, spec }), ...claimed('data-db-0', 'Retain')];
  const differing = {
    sync: { status: 'OutOfSync' },
    resources: [listed('StatefulSet', 'db', { group: 'apps', status: 'OutOfSync' })],
  };
  const PERHAPS = ['db (perhaps of another cluster)'];
  const SERVICE = listed('Service', 'db', { status: 'OutOfSync' });
  const inSync = {
    sync: { status: 'Synced' },
    resources: [listed('StatefulSet', 'db', { group: 'apps', status: 'Synced' })],
  };

  it.each([
    ['asks: the name may lead to a new cluster by now', 'east', {}, PERHAPS],
    ['asks where the only Application has failed over', 'west', {}, PERHAPS],
    ['asks nothing once Git and the cluster agree', 'east', inSync, []],
    [
      'asks where only a Service differs: a sync writes all',
      'east',
      { resources: [...inSync.resources, SERVICE] },
      PERHAPS,
    ],
  ])('%s', async (_, name, more, doubts) => {
    const hub = new Hub(app('shop', { name: 'east' }));
    await hub.carryOut(
      'freeze',
      ALL,
      of('east', overriding(await hub.plan('freeze', ALL, of('east')), 'cluster:east')),
    );
    const frozen = hub.find('shop');
    // the unfreeze has asked for a new comparison, and got it
    const notes = { ...frozen.metadata.annotations, [UNFREEZING]: 'now' };
    const shop = {
      ...app('shop', { name, automated: null, status: { ...differing, ...more } }),
      metadata: { ...frozen.metadata, annotations: notes },
    };
    hub.objects[hub.objects.indexOf(frozen)] = shop;
    // an unfreeze takes its marks off in the same write
    const unmarked = Object.fromEntries(Object.keys(notes).map((key) => [key, null]));
    const on = { metadata: { annotations: unmarked }, spec: { syncPolicy: { automated: { prune: true } } } };
    const found = await foreseen(patching(shop, on), hub, here);
    expect(found.flatMap(({ data, object }) => (data === 'unknown' ? object.name : []))).toEqual(doubts);
  });
});

it.each([
  ['a freeze has taken its name for this cluster', true],
  ['the hub knows no other cluster', false],
])('a kept claim here does not stand for the one that an Application prunes, although %s', async (_, isFrozen) => {
  const resources = [listed('PersistentVolumeClaim', 'uploads', { status: 'OutOfSync', requiresPruning: true })];
  const made = app('shop', { name: 'east', automated: null, status: { sync: { status: 'OutOfSync' }, resources } });
  const marks = isFrozen ? { 'holder.drctl/east-000': JSON.stringify({ by: 'east/freeze', knownAs: ['east'] }) } : {};
  const shop = { ...made, metadata: { ...made.metadata, annotations: marks } };
  const found = await foreseen(patching(shop, { spec: { syncPolicy: { automated: { prune: true } } } }), new Hub(shop));
  expect(found.map(({ object, data }) => [object.name, data])).toEqual([
    ['uploads', 'kept'],
    ['uploads (perhaps of another cluster)', 'unknown'],
  ]);
});

it.each([
  [WEST, ['web (deploys to https://west.example:6443)']],
  [EAST, []],
])('a parent that prunes an Application without data for %s', async (server, asked) => {
  const extra = listed('Application', 'web', { group: 'argoproj.io', namespace: 'argocd', requiresPruning: true });
  const root = app('root', { automated: null, status: { sync: { status: 'OutOfSync' }, resources: [extra] } });
  const resources = [listed('Service', 'web', { status: 'Synced' })];
  const hub = new Hub(root, cascading(app('web', { server, parent: 'root', status: { resources } })));
  const found = await foreseen(patching(root, { operation: { sync: { prune: true } } }), hub, []);
  expect(found.flatMap(({ data, object }) => (data === 'unknown' ? object.name : []))).toEqual(asked);
});

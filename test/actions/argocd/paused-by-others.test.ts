import { expect, it } from 'vitest';
import type { JsonObject } from '../../../src/model/json.ts';
import { make } from '../../consequences/objects.ts';
import { ALL, app, controller, EAST, guardsOf, Hub, of, overriding, SETS, WEST } from './hub.ts';

const template = { spec: { syncPolicy: { automated: { prune: true } } } };
const IGNORED = { ignoreApplicationDifferences: [{ jsonPointers: ['/spec/syncPolicy'] }] };

/** East has frozen the hub, and the team of west has then switched its Application off. */
async function pausedIn(spec: JsonObject): Promise<Hub> {
  const set = make('argoproj.io/v1alpha1 ApplicationSet argocd/web', { spec });
  const [east, west] = [app('east', { server: EAST, set: 'web' }), app('west', { server: WEST, set: 'web' })];
  const hub = new Hub(controller(SETS, 'Deployment'), set, east, west);
  const asked = await hub.plan('freeze', ALL, of('east'));
  const yes = overriding(
    asked,
    ...guardsOf(asked).flatMap((one) => (one.name === 'cluster' ? [] : `${one.name}:${one.object}`)),
  );
  expect((await hub.carryOut('freeze', ALL, of('east', yes))).effect).toBe('satisfied');
  hub.objects = hub.objects.map((one) =>
    one === west ? app('west', { server: WEST, set: 'web', automated: null }) : one,
  );
  return hub;
}

it('asks before it starts the controller of a set that switches the Application of another cluster on', async () => {
  const hub = await pausedIn({ template });
  const asked = await hub.carryOut('unfreeze', ALL, of('east'));
  expect(guardsOf(asked)).toMatchObject([{ name: 'other-cluster', object: 'west', asks: true }]);
  expect(hub.find(SETS)).toMatchObject({ spec: { replicas: 0 } });
  await hub.carryOut('unfreeze', ALL, of('east', overriding(asked, 'other-cluster:west')));
  expect(hub.find(SETS)).toMatchObject({ spec: { replicas: 1 } });
});

it.each([
  ['has no auto-sync', { template: { spec: {} } }],
  ['ignores the sync policy', { template, ...IGNORED }],
])('does not ask where the set %s', async (_, spec) => {
  const hub = await pausedIn(spec);
  expect((await hub.carryOut('unfreeze', ALL, of('east'))).effect).toBe('satisfied');
});

it('asks the same before a parent syncs such a child', async () => {
  const child = { group: 'argoproj.io', kind: 'Application', namespace: 'argocd', name: 'west', status: 'OutOfSync' };
  const hub = new Hub(app('root', { namespace: 'argocd' }), app('east', { server: EAST, parent: 'root' }));
  const first = await hub.plan('freeze', ALL, of('east'));
  await hub.carryOut('freeze', ALL, of('east', overriding(first, 'other-clusters:all')));
  const status = { sync: { status: 'OutOfSync' }, resources: [child] };
  hub.objects = hub.objects.map((one) => (one.metadata.name === 'root' ? { ...one, status } : one));
  hub.objects.push(app('west', { server: WEST, parent: 'root', automated: null }));
  expect(guardsOf(await hub.carryOut('unfreeze', ALL, of('east')))).toMatchObject([{ object: 'west', asks: true }]);
});

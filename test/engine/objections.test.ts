import { expect, it } from 'vitest';
import { differences } from '../../src/engine/steps/objections.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { ALL, app, EAST, Hub, of } from '../actions/argocd/hub.ts';
import { changesIn } from '../actions/planning.ts';

const shop = app('shop', { server: EAST });
const running = { operationState: { phase: 'Running' } };
const syncing = { ...app('shop', { server: EAST, status: running }), operation: { sync: {} } };
const freezeOf = (...objects: KubeObject[]) => new Hub(...objects).plan('freeze', ALL, of('east'));

it.each<[string, KubeObject[], string[]]>([
  ['nothing else has happened', [shop], []],
  ['a sync runs', [syncing], ['Application shop: a sync is running']],
  ['a new Application syncs by itself', [shop, app('blog', { server: EAST })], ['Application blog: syncs by itself']],
])('an undo that only switches auto-sync off again, where %s', async (_, now, named) => {
  const undo = changesIn(await freezeOf(shop));
  expect(differences(await freezeOf(...now), undo)).toEqual(named.map((one): unknown => expect.stringContaining(one)));
});

import { expect, it } from 'vitest';
import { argocdUnfreeze } from '../../../src/actions/argocd/unfreeze.ts';
import { LAST_APPLIED } from '../../../src/inventory/deployed.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { planIn, SITUATION } from '../planning.ts';
import { ALL, app, controller, guardsOf } from './hub.ts';

const deploys = (name: string, status = 'OutOfSync') => ({
  resources: [{ group: 'argoproj.io', kind: 'Application', namespace: 'argocd', name, status }],
});
const PRUNES = {
  resources: [
    { kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data', status: 'OutOfSync', requiresPruning: true },
  ],
};
const off = (name: string, status: JsonObject) => app(name, { automated: null, status });

it.each([
  ['would prune a claim', deploys('shop'), [off('shop', PRUNES)], ['shop']],
  ['cannot be compared', deploys('shop'), [off('shop', { sync: { status: 'Unknown' } })], ['shop']],
  ['has such a child', deploys('team'), [off('team', deploys('shop')), off('shop', PRUNES)], ['shop']],
  ['prunes nothing', deploys('shop'), [off('shop', {})], []],
  ['is off in Git too', deploys('shop', 'Synced'), [off('shop', PRUNES)], []],
])('a person has switched off a child that %s', async (_, status, children, stopped) => {
  expect(await stoppedChildren(status, children)).toEqual(stopped);
});

const applied = (automated: JsonObject) => ({
  [LAST_APPLIED]: JSON.stringify({ spec: { syncPolicy: { automated } } }),
});

it.each([
  ['a person has removed its prune', frozen(off('shop', PRUNES), applied({ prune: true })), ['shop']],
  ['it keeps no manifest', frozen(off('shop', PRUNES)), ['shop']],
  ['it was started without prune since', frozen(app('shop', { automated: {}, status: PRUNES })), ['shop']],
  ['it is newer than the freeze', app('shop', { automated: {}, status: PRUNES }), ['shop']],
  ['its manifest has no prune either', frozen(off('shop', PRUNES), applied({})), []],
  ['it has nothing to prune', frozen(off('shop', {})), []],
])('a parent may give prune to a child: %s', async (_, child, stopped) => {
  expect(await stoppedChildren(deploys('shop'), [child])).toEqual(stopped);
});

it('a parent reaches a grandchild that is off through a child that syncs', async () => {
  const children = [app('team', { status: deploys('shop') }), off('shop', PRUNES)];
  expect(await stoppedChildren(deploys('team'), children)).toEqual(['shop']);
});

/** It had auto-sync without prune. */
function frozen(object: KubeObject, more: Record<string, string> = {}): KubeObject {
  const annotations = { 'drctl/freeze': JSON.stringify({ automated: {}, by: `${SITUATION.target}/freeze` }), ...more };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

async function stoppedChildren(status: JsonObject, children: readonly KubeObject[]): Promise<string[]> {
  const objects = [
    controller('argocd-application-controller', 'StatefulSet'),
    frozen(off('root', status)),
    ...children,
  ];
  const guards = guardsOf(await planIn(argocdUnfreeze, ALL, { objects }));
  return guards.flatMap(({ name, object }) => (name === 'child' ? object : []));
}

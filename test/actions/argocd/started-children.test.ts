import { expect, it } from 'vitest';
import { argocdUnfreeze } from '../../../src/actions/argocd/unfreeze.ts';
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
  const root = off('root', status);
  const annotations = { 'drctl/freeze': JSON.stringify({ automated: {}, by: `${SITUATION.target}/freeze` }) };
  const objects = [
    controller('argocd-application-controller', 'StatefulSet'),
    { ...root, metadata: { ...root.metadata, annotations } },
    ...children,
  ];
  const guards = guardsOf(await planIn(argocdUnfreeze, ALL, { objects }));
  expect(guards.flatMap(({ name, object }) => (name === 'child' ? object : []))).toEqual(stopped);
});

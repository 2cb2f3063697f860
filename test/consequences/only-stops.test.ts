import { expect, test } from 'vitest';
import { fluxReconciliation } from '../../src/actions/flux/reconciliation.ts';
import { onlyStops } from '../../src/consequences/only-stops.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { app, Hub, of } from '../actions/argocd/hub.ts';
import { changesIn, planIn } from '../actions/planning.ts';
import { make, patching } from './objects.ts';

const release = make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/db');
const suspend = { spec: { suspend: true } };

test.each<[JsonObject, boolean]>([
  [suspend, true],
  [{ ...suspend, metadata: { uid: 'a', annotations: { 'drctl/suspended': '{}' } } }, true],
  [{ spec: { suspend: false } }, false],
  [{ spec: { suspend: true, values: {} } }, false],
  [{ ...suspend, status: {} }, false],
  [{ ...suspend, metadata: { ownerReferences: [] } }, false],
  [{ ...suspend, metadata: { annotations: { 'argocd.argoproj.io/tracking-id': 'a' } } }, false],
  [{ ...suspend, metadata: { annotations: null } }, false],
])('nothing has to be read for the patch %j: %s', (patch, isStop) => {
  expect(onlyStops(patching(release, patch))).toBe(isStop);
});

test('the patches of the actions that stop are such ones, with their marks', async () => {
  const situation = of('east', {}, true);
  const planned = [
    await new Hub(app('shop')).plan('freeze', { all: true }, situation),
    await planIn(fluxReconciliation, { state: 'suspended' }, { objects: [release] }, situation),
  ];
  expect(planned.flatMap(changesIn).map(onlyStops)).toEqual([true, true]);
});

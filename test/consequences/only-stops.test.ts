import { expect, test } from 'vitest';
import { fluxReconciliation } from '../../src/actions/flux/reconciliation.ts';
import { onlyStops } from '../../src/consequences/only-stops.ts';
import { placesOfClaims } from '../../src/consequences/rules/claim-makers.ts';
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

test.each<[string, JsonObject, boolean]>([
  ['argoproj.io/v1alpha1 Application', { spec: { syncPolicy: { automated: null } } }, false],
  ['argoproj.io/v1alpha1 Application', { status: { operationState: { phase: 'Terminating' } } }, false],
  ['argoproj.io/v1alpha1 Application', { spec: { syncPolicy: { automated: {} } } }, true],
  ['argoproj.io/v1alpha1 Application', { operation: { sync: {} } }, true],
  ['apps/v1 StatefulSet', { spec: { replicas: 0 } }, false],
  ['apps/v1 StatefulSet', { spec: { replicas: 2 } }, true],
])('the cloud is asked for a patch of %s with %j: %s', (type, patch, isAsked) => {
  const one = make(`${type} argocd/one`);
  expect(placesOfClaims([patching(one, patch)], [one]).length > 0).toBe(isAsked);
});

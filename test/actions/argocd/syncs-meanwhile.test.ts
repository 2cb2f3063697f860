import { expect, it } from 'vitest';
import { deedsOf } from '../../../src/changes/deeds.ts';
import { sameEffect } from '../../../src/engine/planning/cover.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { pvObject } from '../../inventory/objects.ts';
import { changesIn } from '../planning.ts';
import { ALL, app, controller, Hub, of, SETS } from './hub.ts';

const BEFORE = '2026-12-17T17:00:00Z';
const SINCE = '2026-12-17T18:05:00Z';

function synced(one: KubeObject, username: string, startedAt: string): KubeObject {
  const operationState = { phase: 'Succeeded', startedAt, operation: { initiatedBy: { username } } };
  return { ...one, status: { sync: { status: 'Synced' }, operationState } };
}

/** The hub is frozen at 18:00 by `run-1`. Then `run` looks. */
async function newsAfter(name: string, by: string, at: string, run = 'run-1'): Promise<readonly string[]> {
  const hub = new Hub(app('shop'), app('by-hand', { automated: null }));
  await hub.carryOut('freeze', ALL, of('home', { run: 'run-1' }, true));
  hub.objects = hub.objects.map((one) => (one.metadata.name === name ? synced(one, by, at) : one));
  const planned = await hub.plan('freeze', ALL, of('home', { run }, true));
  expect(planned.effect).toBe('satisfied');
  return planned.effect === 'satisfied' ? (planned.news ?? []) : [];
}

it.each(['shop', 'by-hand'])('names who has synced Application %s during the freeze', async (name) => {
  expect(await newsAfter(name, 'pipeline', SINCE)).toEqual([
    expect.stringContaining(`Application ${name} was synced by pipeline at ${SINCE}`),
  ]);
});

it.each(['shop', 'by-hand'])('is silent about a sync of %s before the freeze, and about its own', async (name) => {
  expect(await newsAfter(name, 'pipeline', BEFORE)).toEqual([]);
  expect(await newsAfter(name, 'drctl', SINCE)).toEqual([]);
});

it('does not take the freeze of another run for the start of its own', async () => {
  expect(await newsAfter('by-hand', 'pipeline', SINCE, 'run-2')).toEqual([]);
});

it('the unfreeze tells the old settings where somebody has set others', async () => {
  const hub = new Hub(app('shop', { automated: { prune: true } }));
  await hub.carryOut('freeze', ALL, of('home', {}, true));
  const told = async () => JSON.stringify(await hub.plan('unfreeze', ALL, of('home', {}, true)));
  expect(await told()).not.toContain('somebody has set');
  hub.objects = hub.objects.map((one) =>
    one.metadata.name === 'shop'
      ? { ...one, spec: { ...(one['spec'] as object), syncPolicy: { automated: {} } } }
      : one,
  );
  expect(await told()).toMatch(/shop had .*prune.*, and has \{\}/);
});

const DATA = { kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'data' };
const PRUNED = { startedAt: SINCE, syncResult: { resources: [{ ...DATA, status: 'Pruned' }] } };

it.each([
  ['has pruned', { operationState: PRUNED }, 'DELETED'],
  ['will prune', { resources: [{ ...DATA, requiresPruning: true }] }, 'may DELETE'],
  ['had pruned, and has in its source again', { operationState: PRUNED, resources: [DATA] }, undefined],
  ['pruned before the freeze', { operationState: { ...PRUNED, startedAt: BEFORE } }, undefined],
  ['pruned in a dry run', { operationState: { ...PRUNED, operation: { sync: { dryRun: true } } } }, undefined],
])('the end of an unfreeze, about a claim that Argo CD %s', async (_, status, said) => {
  const hub = new Hub(app('shop'));
  for (const action of ['freeze', 'unfreeze'] as const) await hub.carryOut(action, ALL, of('home', {}, true));
  hub.objects = hub.objects.map((one) => (one.kind === 'Application' ? app('shop', { status }) : one));
  const planned = await hub.plan('unfreeze', ALL, of('home', {}, true));
  expect(/(DELETED|may DELETE) PersistentVolumeClaim shop\/data/.exec(planned.mind ?? '')?.[1]).toBe(said);
});

it.each([
  ['by-hand', 'kargo-controller', BEFORE, true],
  ['by-hand', 'alice', '2024-01-01T00:00:00Z', false],
  ['by-hand', 'applicationset-controller', BEFORE, false],
  ['shop', 'alice', BEFORE, false],
])('the freeze names who has synced Application %s, if that was %s at %s: %s', async (name, by, at, isNamed) => {
  const apps = [app('shop'), app('by-hand', { automated: null })];
  const hub = new Hub(...apps.map((one) => (one.metadata.name === name ? synced(one, by, at) : one)));
  const { mind = '' } = await hub.carryOut('freeze', ALL, of('home', {}, true));
  expect(mind.includes(`${by} synced Application`)).toBe(isNamed);
});

it.each([
  ['provider-kubernetes/shop', true],
  ['argocd-controller', false],
])('the freeze names %s, which has applied an Application: %s', async (manager, isNamed) => {
  const one = app('shop');
  const metadata = { ...one.metadata, managedFields: [{ manager }] };
  const { mind = '' } = await new Hub({ ...one, metadata }).carryOut('freeze', ALL, of('home', {}, true));
  expect(mind.includes(`${manager} has applied`)).toBe(isNamed);
});

it.each([
  ['RollingSync', 'blocked'],
  ['AllAtOnce', 'satisfied'],
])('a volume waits, and its Application is off in a set with %s: the unfreeze is %s', async (type, effect) => {
  const loose = pvObject({ claim: 'shop/data-0', phaseSince: '2026-11-20T11:00:00Z' });
  const metadata = { name: 'teams', namespace: 'argocd', uid: 'teams' };
  const set = { apiVersion: 'argoproj.io/v1alpha1', kind: 'ApplicationSet', metadata, spec: { strategy: { type } } };
  const off = app('shop', { set: 'teams', automated: { enabled: false } });
  const hub = new Hub(controller(SETS, 'Deployment'), set, off, loose);
  await hub.carryOut('freeze', ALL, of('home', {}, true));
  expect(await hub.carryOut('unfreeze', ALL, of('home', {}, true))).toMatchObject({ effect });
});

it('a yes to an unfreeze does not count once Argo CD lists more for pruning', async () => {
  const hub = new Hub(app('shop', { automated: { prune: true } }));
  await hub.carryOut('freeze', ALL, of('home', {}, true));
  const changeWith = async (...names: string[]) => {
    const resources = names.map((name) => ({ kind: 'Deployment', namespace: 'shop', name, requiresPruning: true }));
    hub.objects = hub.objects.map((one) =>
      one.metadata.name === 'shop' ? { ...one, status: { ...(one['status'] as object), resources } } : one,
    );
    return changesIn(await hub.plan('unfreeze', ALL, of('home', {}, true))).at(-1)!;
  };
  const approved = await changeWith('web');
  expect(sameEffect(approved, await changeWith())).toBe(true);
  const later = await changeWith('web', 'queries');
  expect(sameEffect(approved, later)).toBe(false);
  expect(deedsOf([later])[0]?.text).toMatch(/may DELETE .*queries/);
});

import { describe, expect, it } from 'vitest';
import { expectedClaimsOf } from '../../src/actions/pv/expected-claims.ts';
import { pvRebuild } from '../../src/actions/pv/rebuild.ts';
import { agreedIn } from '../../src/inventory/several-dumps.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { planIn } from '../actions/planning.ts';
import { AFTER, BEFORE, claim, look, readyPod, SINCE, workload, wrongIn } from '../proof/shop.ts';
import { claimObject, namespaceObject, nodeObject, pvObject } from './objects.ts';

const CLAIM = 'shop/data-db-0';
const WAS_FREE = { 'pv.kubernetes.io/bound-by-controller': 'yes' };
const choices = { [CLAIM]: 'pv-0' };

function volume(creationTimestamp: string, phase: string, phaseSince: string, annotations = {}): KubeObject {
  const pv = pvObject({
    name: 'pv-0',
    claim: CLAIM,
    uid: 'new',
    phase,
    phaseSince,
    driver: 'rbd.csi.ceph.com',
    handle: 'image-0',
    zone: undefined,
  });
  return { ...pv, metadata: { ...pv.metadata, creationTimestamp, annotations } };
}

describe.each([
  ['was made after the incident start', volume(AFTER, 'Bound', AFTER), true],
  ['was made and released after it', volume(AFTER, 'Released', AFTER), true],
  ['was free until after it', volume(BEFORE, 'Bound', AFTER, WAS_FREE), true],
  ['was free until long before it', volume(BEFORE, 'Bound', BEFORE, WAS_FREE), false],
  ['was released by the disaster', volume(BEFORE, 'Released', AFTER, WAS_FREE), false],
])('without a cloud, the only dumped volume of a claim %s', (_, dump, doubts) => {
  const still = { files: [{ path: '/m/pv.json', text: JSON.stringify(dump) }], noCloud: true };

  it(`pv/rebuild needs a choice: ${doubts}`, async () => {
    const input = { namespace: 'shop', claims: ['data-db-0'], manifests: '/m' };
    const world = { ...still, objects: [namespaceObject(), nodeObject()] };
    expect((await planIn(pvRebuild, input, world, { impactAt: SINCE })).effect).toBe(doubts ? 'blocked' : 'changes');
    expect((await planIn(pvRebuild, input, world, { impactAt: SINCE, choices })).effect).toBe('changes');
  });

  it(`the last look needs a choice: ${doubts}`, async () => {
    const world = {
      ...still,
      objects: [claim, volume(AFTER, 'Bound', AFTER), workload('StatefulSet', 1), readyPod('db-0')],
    };
    expect(wrongIn(await look(world, ['/m']))).toHaveLength(Number(doubts));
    expect(wrongIn(await look(world, ['/m'], { choices, chosen: [CLAIM] }))).toEqual([]);
  });
});

it.each([
  ['was released just before the incident start', '2026-11-20T09:59:56Z', 'blocked'],
  ['was released weeks before it', '2026-10-01T00:00:00Z', 'blocked'],
  ['was released before the first one got the claim', '2026-02-01T00:00:00Z', 'changes'],
])('one dump has a Bound volume, and another volume of its claim %s', async (_, phaseSince, effect) => {
  const other = pvObject({ name: 'pv-1', claim: CLAIM, phaseSince, driver: 'rbd.csi.ceph.com', handle: 'image-1' });
  const files = [volume(BEFORE, 'Bound', BEFORE), other].map((one, at) => ({
    path: `/m/${at}.json`,
    text: JSON.stringify(one),
  }));
  const input = { namespace: 'shop', claims: ['data-db-0'], manifests: '/m' };
  const world = { files, noCloud: true, objects: [namespaceObject(), nodeObject()] };
  expect((await planIn(pvRebuild, input, world, { impactAt: SINCE })).effect).toBe(effect);
});

it.each([
  ['phase', volume(BEFORE, 'Released', SINCE)],
  ['size', { ...volume(BEFORE, 'Bound', BEFORE), spec: { capacity: { storage: '1Ti' } } }],
])('of two dumps with one version, the %s tells the later one', (_, later) => {
  const both = [volume(BEFORE, 'Bound', BEFORE), later].map((object) => ({ file: 'dump.yaml', object }));
  for (const all of [both, both.toReversed()]) expect(agreedIn(all, 'shop', SINCE)).toEqual([later]);
});

it('the last look sees that the claim is not on the dumped volume that a person has chosen', async () => {
  const other = pvObject({ name: 'pv-1', claim: CLAIM, driver: 'rbd.csi.ceph.com', handle: 'image-1' });
  const objects = [claim, volume(BEFORE, 'Bound', BEFORE), workload('StatefulSet', 1), readyPod('db-0')];
  const world = { objects, files: [{ path: '/m/pv.json', text: JSON.stringify(other) }], noCloud: true };
  const found = await look(world, ['/m'], { choices: { [CLAIM]: 'pv-1' }, chosen: [CLAIM] });
  expect(JSON.stringify(wrongIn(found))).toContain('is on pv-0, and not on pv-1');
});

it('of several manifests of one claim, the last dump of before the incident start counts', () => {
  const all = [
    [BEFORE, '2Gi'],
    [AFTER, '3Gi'],
    ['', '1Gi'],
  ].map(([createdAt = '', request = '']) => claimObject({ createdAt, request }));
  for (const manifests of [all, all.toReversed()])
    expect(expectedClaimsOf({ namespace: 'shop', impactAt: SINCE }, manifests)).toMatchObject([{ request: '2Gi' }]);
});

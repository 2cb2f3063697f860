import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { ec2Snapshot, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import type { Still } from '../../inventory/still-world.ts';
import { planIn } from '../planning.ts';

const impactAt = '2026-11-20T10:00:00Z';
const around = [namespaceObject(), nodeObject()];

async function mindOf(still: Still, choices = {}): Promise<string | undefined> {
  const planned = await planIn(pvRebind, { namespace: 'shop', claims: ['data'] }, still, { impactAt, choices });
  expect(planned.effect).toBe('changes');
  return planned.mind;
}

it('the question says that a chosen disk was made for another claim', async () => {
  const objects = [...around, pvObject({ name: 'pv-1', handle: 'vol-1', claim: 'shop/other' })];
  const still = { objects, volumes: [ec2VolumeFor('vol-1', 'other')] };
  expect(await mindOf(still, { 'shop/data': 'vol-1' })).toContain('vol-1, which was made for claim other');
});

it.each([
  ['snap-old', true],
  ['snap-new', false],
])('the question says where a disk from %s is not from the newest snapshot', async (snapshotId, isSaid) => {
  const disk = ec2VolumeFor('vol-1', 'data', { snapshotId, createTime: '2026-11-20T11:00:00Z' });
  const taken = (id: string, hour: string) =>
    ec2Snapshot(id, 'vol-gone', { tags: disk.tags, startTime: `2026-11-20T${hour}:00:00.000Z` });
  const objects = [...around, pvObject({ name: 'pv-1', handle: 'vol-1', claim: 'shop/data', phase: 'Available' })];
  const snapshots = [taken('snap-old', '08'), taken('snap-new', '09'), taken('snap-late', '12')];
  expect(((await mindOf({ objects, volumes: [disk], snapshots })) ?? '').includes('is newer')).toBe(isSaid);
});

it.each([
  [{}, 'blocked'],
  [{ 'shop/data': 'vol-1' }, 'changes'],
])('a new PersistentVolume over an old copy, beside a later snapshot, with choices %j: %s', async (choices, effect) => {
  const disk = ec2VolumeFor('vol-1', 'data', { snapshotId: 'snap-old', createTime: '2026-11-13T00:00:00Z' });
  const pv = pvObject({ handle: 'vol-1', claim: 'shop/data', uid: undefined, phase: 'Available' });
  const objects = [...around, { ...pv, metadata: { ...pv.metadata, creationTimestamp: '2026-11-20T11:00:00Z' } }];
  const snapshots = [ec2Snapshot('snap-new', 'vol-gone', { tags: disk.tags, startTime: '2026-11-20T09:00:00Z' })];
  const still = { objects, volumes: [disk], snapshots };
  const planned = await planIn(pvRebind, { namespace: 'shop', claims: ['data'] }, still, { impactAt, choices });
  expect(planned.effect).toBe(effect);
  expect(JSON.stringify(planned).includes('--choose shop/data=snap-new')).toBe(effect === 'blocked');
});

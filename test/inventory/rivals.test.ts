import { expect, it } from 'vitest';
import { rivalsOf } from '../../src/inventory/rivals.ts';
import { survey } from '../../src/inventory/survey.ts';
import { ec2Snapshot, ec2Volume, ec2VolumeFor, pvObject } from './objects.ts';
import { type Still, stillWorld } from './still-world.ts';

const impactAt = '2026-11-20T10:00:00Z';
const restored = ec2VolumeFor('vol-1', 'files', { createTime: '2026-11-20T10:10:00Z', snapshotId: 'snap-1' });
const shot = (id: string, claim: string, time: string) =>
  ec2Snapshot(id, 'vol-0', { startTime: `2026-11-20T${time}:00Z`, tags: ec2VolumeFor('vol-0', claim).tags });
const encrypted = ec2Volume('vol-2', { createTime: '2026-11-20T02:00:00Z', snapshotId: 'snap-1', tags: {} });

it.each<[string, Still, Record<string, string>]>([
  [
    'the newest snapshot of before',
    { volumes: [restored], snapshots: [shot('snap-1', 'files', '01:00'), shot('snap-2', 'files', '11:00')] },
    {},
  ],
  [
    'an older snapshot',
    { volumes: [restored], snapshots: [shot('snap-1', 'files', '01:00'), shot('snap-2', 'files', '02:00')] },
    { 'vol-1': 'snap-2 is newer than its snapshot' },
  ],
  [
    'an older snapshot, made long ago and never used',
    {
      objects: [pvObject({ handle: 'vol-1', claim: 'shop/files', phase: 'Available' })],
      volumes: [{ ...restored, createTime: '2026-11-20T01:30:00Z' }],
      snapshots: [shot('snap-1', 'files', '01:00'), shot('snap-2', 'files', '02:00')],
    },
    { 'vol-1': 'snap-2 is newer than its snapshot' },
  ],
  [
    'the snapshot of a disk that has just replaced another one',
    {
      volumes: [restored],
      snapshots: [shot('snap-1', 'files', '09:00'), { ...shot('snap-0', 'files', '08:00'), volumeId: 'vol-first' }],
    },
    { 'vol-1': 'may be a copy of an empty disk; snap-0 is of the one before' },
  ],
  [
    'that of another claim',
    { volumes: [restored], snapshots: [shot('snap-1', 'logs', '01:00')] },
    { 'vol-1': 'a copy of data of shop/logs' },
  ],
  [
    'a disk that was replaced',
    { volumes: [ec2VolumeFor('vol-0', 'files'), encrypted], snapshots: [shot('snap-1', 'files', '01:00')] },
    { 'vol-0': 'it was copied to vol-2' },
  ],
])('a copy of %s', async (_, still, rivals) => {
  const world = stillWorld(still);
  const seen = await survey(world, { endpoint: 'cluster', namespace: 'shop' });
  const snapshots = await world.cloud.snapshots({ madeFor: { namespace: 'shop' } });
  expect(Object.fromEntries(await rivalsOf(seen, snapshots, world, { since: impactAt, impactAt }))).toEqual(rivals);
});

import { describe, expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { disk as ec2Volume } from '../proof/shop.ts';
import { backup, csi, disk, EBS, location, NOW, places, TODAY } from './backed-up.ts';

const content = make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent nightly', {
  spec: { deletionPolicy: 'Retain', driver: EBS, source: { volumeHandle: 'vol-0a' } },
  status: { readyToUse: true, creationTime: Date.parse(TODAY) * 1e6 },
});

describe.each([
  ['a backup that counts a snapshot', backup('all', [], csi(1))],
  ['a VolumeSnapshotContent that is ready', content],
])('%s', (_, copy) => {
  it.each([
    ['has its snapshot', ['vol-0a'], [TODAY], 0],
    ['has no snapshot of the disk', ['vol-0a'], [], 1],
    ['has only an older one', ['vol-0a'], ['2026-11-01T00:00:00Z'], 1],
    ['does not know the disk', [], [], 0],
  ])('where EC2 %s', async (_what, ids, times, dangers) => {
    const [claim, volume] = disk('shop/a') as [KubeObject, KubeObject];
    const spec = { persistentVolumeReclaimPolicy: 'Delete', csi: { driver: EBS, volumeHandle: 'vol-0a' } };
    const world = stillWorld({
      now: NOW,
      objects: [...places, location, claim, { ...volume, spec }, copy],
      volumes: ids.map((id) => ec2Volume(id)),
      snapshots: times.map((startTime) => ({
        id: 'snap-1',
        volumeId: 'vol-0a',
        state: 'completed',
        startTime,
        tags: {},
      })),
    });
    const texts = (await audit(world, world.cloud)).weaknesses.map(({ text }) => text);
    expect(texts).toEqual(Array(dangers).fill(expect.stringContaining('EC2 does not have that snapshot')));
  });
});

it('says of a namespace that Kubernetes keeps that its claims can be deleted', async () => {
  const { weaknesses } = await audit(stillWorld({ objects: [make('v1 Namespace default'), ...disk('default/a')] }));
  expect(weaknesses[0]?.text).toMatch(/^Deleting the claims of namespace default would destroy its only disk\./);
});

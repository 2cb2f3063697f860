import { expect, it } from 'vitest';
import { claimObject, ec2Snapshot, pvObject } from '../inventory/objects.ts';
import { disk, look, OWN_TAGS, readyPod, WELL, wrongIn } from './shop.ts';

const volume = (name: string) =>
  pvObject({ name, handle: name, driver: 'driver.longhorn.io', claim: 'shop/data-db-0', uid: 'new', phase: 'Bound' });

it.each([
  ['2026-11-20T09:55:00Z', 1],
  ['2026-11-10T09:55:00Z', 0],
])('without a cloud, a volume of %s is beside the dump of another one', async (creationTimestamp, count) => {
  const pv = volume('pvc-new');
  const objects = [
    { ...pv, metadata: { ...pv.metadata, creationTimestamp } },
    claimObject({ name: 'data-db-0', uid: 'new', volumeName: 'pvc-new' }),
    readyPod('db-0'),
  ];
  const files = [{ path: '/m/pv.yaml', text: JSON.stringify(volume('old')) }];
  const found = wrongIn(await look({ objects, files, noCloud: true }, ['/m']));
  expect(found.filter((one) => one.includes('less than an hour before the incident start'))).toHaveLength(count);
});

it.each([
  ['snap-older', '2026-11-20T09:55:00Z', 1],
  ['snap-newer', '2026-11-20T09:55:00Z', 0],
  ['snap-older', '2026-11-10T09:55:00Z', 0],
])('an earlier run has made the disk from %s, at %s', async (snapshotId, createTime, count) => {
  const snapshots = [
    ec2Snapshot('snap-older', 'vol-gone', { tags: OWN_TAGS, startTime: '2026-11-01T03:00:00Z' }),
    ec2Snapshot('snap-newer', 'vol-gone', { tags: OWN_TAGS, startTime: '2026-11-02T03:00:00Z' }),
  ];
  const volumes = [disk('vol-0', { snapshotId, createTime, tags: { ...OWN_TAGS, 'drctl/step': 'prod/restore' } })];
  const found = wrongIn(await look({ ...WELL, volumes, snapshots }));
  expect(found.filter((one) => one.includes('has newer data'))).toHaveLength(count);
});

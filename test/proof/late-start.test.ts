import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import type { Still } from '../inventory/still-world.ts';
import { claimObject, ec2Snapshot, pvObject } from '../inventory/objects.ts';
import { BEFORE, disk, look, OWN_TAGS, readyPod, WELL, wrongIn } from './shop.ts';

const LATE = 'an earlier --incident-start';

const volume = (name: string) =>
  pvObject({ name, handle: name, driver: 'driver.longhorn.io', claim: 'shop/data-db-0', uid: 'new', phase: 'Bound' });

it.each([
  ['2026-11-20T09:55:00Z', 1],
  ['2026-11-17T09:55:00Z', 1],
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
  expect(found.filter((one) => one.includes(LATE))).toHaveLength(count);
});

describe('a claim got an empty disk of EC2 five hours before the incident start', () => {
  const made = '2026-11-20T05:00:00Z';
  const empty = pvObject({ name: 'pvc-new', claim: 'shop/data-db-0', uid: 'new', phase: 'Bound' });
  const objects = [empty, claimObject({ name: 'data-db-0', uid: 'new', volumeName: 'pvc-new', createdAt: made })];
  const volumes = [disk('vol-0', { createTime: made })];
  const dump = (object: KubeObject) => ({ files: [{ path: '/m/dump.yaml', text: JSON.stringify(object) }] });
  const old = { name: 'pvc-old', handle: 'vol-1', claim: 'shop/data-db-0' };
  const doubts = async (more: Still, choices = {}): Promise<string[]> => {
    const world = { objects, volumes, ...more };
    const found = await look(world, more.files ? ['/m'] : [], { choices, chosen: Object.keys(choices) });
    return wrongIn(found).filter((one) => one.includes(LATE));
  };

  it.each<[string, Still]>([
    ['a dump of a volume', dump(pvObject({ ...old, phase: 'Bound' }))],
    ['a dump of the claim', dump(claimObject({ name: 'data-db-0', volumeName: 'pvc-old', createdAt: BEFORE }))],
    ['a Released volume', { objects: [...objects, pvObject({ ...old, phaseSince: made })] }],
    ['a disk with its tags', { volumes: [...volumes, disk('vol-1', { state: 'available', tags: OWN_TAGS })] }],
  ])('that disk is doubted beside %s, until a person chooses it', async (_, trace) => {
    expect(await doubts(trace)).toHaveLength(1);
    expect(await doubts(trace, { 'shop/data-db-0': 'pvc-new' })).toEqual([]);
  });

  it('a claim that was put on an older disk at that time is doubted beside a dump', async () => {
    const taken = pvObject({ name: 'static', claim: 'shop/data-db-0', uid: 'new', phase: 'Bound' });
    const claim = claimObject({ name: 'data-db-0', uid: 'new', volumeName: 'static', createdAt: made });
    const before = claimObject({ name: 'data-db-0', volumeName: 'pvc-old', createdAt: BEFORE });
    expect(await doubts({ objects: [taken, claim], volumes: [disk('vol-0')], ...dump(before) })).toHaveLength(1);
  });

  it('that disk is not doubted where nothing tells of another volume, or the dump has this one', async () => {
    expect(await doubts({})).toEqual([]);
    expect(await doubts(dump(empty))).toEqual([]);
  });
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

it.each([
  [BEFORE, 0],
  ['2026-11-20T11:00:00Z', 1],
])('an old copy under a PersistentVolume of %s is beside a later snapshot', async (creationTimestamp, count) => {
  const objects = (WELL.objects ?? []).map((one) =>
    one.kind === 'PersistentVolume' ? { ...one, metadata: { ...one.metadata, creationTimestamp } } : one,
  );
  const volumes = [disk('vol-0', { snapshotId: 'snap-old', createTime: '2026-11-01T00:00:00Z', tags: OWN_TAGS })];
  const snapshots = [ec2Snapshot('snap-new', 'vol-gone', { tags: OWN_TAGS, startTime: '2026-11-20T09:00:00Z' })];
  expect(wrongIn(await look({ objects, volumes, snapshots })).filter((one) => one.includes('snap-new'))).toHaveLength(
    count,
  );
});

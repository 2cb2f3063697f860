import { describe, expect, it } from 'vitest';
import { emptyCopies } from '../../src/inventory/copies.ts';
import { isFilled, type FileRestore } from '../../src/inventory/file-restores.ts';
import { pvFactsOf } from '../../src/inventory/persistent-volume.ts';
import { straysIn, withOwners } from '../../src/inventory/strays.ts';
import { ec2Volume, pvObject, type PvOptions } from './objects.ts';
import { type Ec2Volume, stillWorld } from './still-world.ts';

const impactAt = '2026-11-20T10:00:00Z';
const BEFORE = '2026-11-20T09:00:00Z';
const AFTER = '2026-11-20T10:10:00Z';
const USED = { state: 'in-use', attachments: [{ instance: 'i-far', state: 'attached' }] };
const where = { endpoint: 'cluster', impactAt } as const;

describe('a disk that only its tags tie to its claim', () => {
  const other = { tags: { ...ec2Volume().tags, 'kubernetes.io/cluster/staging': 'owned' } };
  const ours = {
    tags: {
      ...ec2Volume('vol-9').tags,
      'kubernetes.io/cluster/prod': 'owned',
      'kubernetes.io/created-for/pv/name': 'pv-9',
    },
  };
  const ownOfDb = { name: 'pv-db', handle: 'vol-db', claim: 'shop/db', phase: 'Bound' };
  const cases: readonly [string, readonly PvOptions[], Partial<Ec2Volume>, string[]][] = [
    ['is found under a volume whose claimRef was taken off', [{ claim: undefined, phase: 'Available' }], {}, ['pv-0']],
    ['is found without any PersistentVolume', [], {}, ['vol-0']],
    ['is none while its volume names the claim', [{}], {}, []],
    ['is none while one of two volumes over it does', [{ claim: undefined }, { name: 'pv-1' }], {}, []],
    [
      'is found under a volume that another claim has left for its own',
      [{ claim: 'shop/db', phaseSince: AFTER }, ownOfDb],
      {},
      ['pv-0'],
    ],
    ['is none where that was before the disaster', [{ claim: 'shop/db', phaseSince: BEFORE }, ownOfDb], {}, []],
    ['is none while that other claim has no volume', [{ claim: 'shop/db', phaseSince: AFTER }], {}, []],
    ['is none where it is in use elsewhere', [], USED, []],
    ['is none when it is being deleted', [], { state: 'deleting' }, []],
    ['is none when it was made empty since the disaster', [], { createTime: AFTER }, []],
    ['is none when it was restored since', [], { createTime: AFTER, snapshotId: 'snap-1' }, []],
    ['is none when it is another cluster’s', [{ name: 'pv-9', handle: 'vol-9' }], other, []],
  ];
  it.each(cases)('%s', async (_, volumes, more, found) => {
    const pvs = volumes.map((one) => pvFactsOf(pvObject(one)));
    const world = stillWorld({
      volumes: [ec2Volume('vol-0', more), ec2Volume('vol-9', { ...ours, ...USED })],
      machines: { 'i-far': 'running' },
    });
    const strays = await straysIn(['shop'], pvs, world, where);
    expect(strays.map(({ name }) => name)).toEqual(found);
  });

  it('gives its volume the claim back, for whoever looks', async () => {
    const pvs = [pvFactsOf(pvObject({ claim: undefined }))];
    const strays = await straysIn(['shop'], pvs, stillWorld({ volumes: [ec2Volume()] }), where);
    expect(withOwners(pvs, strays)[0]?.claim).toEqual({ namespace: 'shop', name: 'data-kafka-0' });
  });

  it('is unknown without a cloud, and that is no error', async () => {
    expect(await straysIn(['shop'], [], stillWorld({ noCloud: true }), where)).toEqual([]);
  });
});

describe('a copy', () => {
  const copy = ec2Volume('vol-copy', { createTime: AFTER, snapshotId: 'snap-1' });
  const snapshot = (startTime: string) => ({
    id: 'snap-1',
    volumeId: 'vol-0',
    state: 'completed',
    startTime,
    tags: {},
    sizeGiB: 10,
  });
  const cases: readonly [string, string, readonly Ec2Volume[], string[]][] = [
    ['of a disk of before, taken before', BEFORE, [ec2Volume()], []],
    ['of a disk of before, taken since', AFTER, [ec2Volume()], []],
    ['of a disk that is gone by now, taken before', BEFORE, [], []],
    ['of a disk that was made since', AFTER, [ec2Volume('vol-0', { createTime: AFTER })], ['vol-copy']],
    ['of a disk that is gone by now, taken since', AFTER, [], ['vol-copy']],
  ];
  it.each(cases)('%s at %s: %#', async (_, taken, sources, empty) => {
    const { cloud } = stillWorld({ volumes: [...sources, copy], snapshots: [snapshot(taken)] });
    expect([...(await emptyCopies(await cloud.volumes({ ids: [copy.id] }), cloud, impactAt))]).toEqual(empty);
  });

  it('of a snapshot that was itself copied may hold data: nobody can tell from when', async () => {
    const { cloud } = stillWorld({ volumes: [copy], snapshots: [{ ...snapshot(AFTER), isCopied: true }] });
    expect([...(await emptyCopies(await cloud.volumes({}), cloud, impactAt))]).toEqual([]);
  });
});

describe('files that Velero put into a volume', () => {
  const claim = { namespace: 'shop', name: 'data', uid: 'u1', restoredBy: 'r' };
  const one = (phase: string, of?: string): FileRestore => ({
    restore: 'r',
    phase,
    ...(of !== undefined && { claim: of }),
  });
  it.each<[string, readonly FileRestore[], boolean]>([
    ['came back for this claim, and failed for another', [one('Completed', 'u1'), one('Failed', 'u2')], true],
    ['failed for this claim, and came back for another', [one('Failed', 'u1'), one('Completed', 'u2')], false],
    ['came back, by the name of the claim', [one('Completed', 'shop/data')], true],
    ['are on their way', [one('InProgress', 'u1')], false],
    ['came back, as an older Velero says it', [one('Completed')], true],
    ['were those of another restore', [{ ...one('Completed', 'u1'), restore: 'x' }], false],
    ['were none', [], false],
    [
      'came back into the disk before this one',
      [{ ...one('Completed', 'u1'), endedAt: '2026-11-11T03:00:00Z' }],
      false,
    ],
    ['came back into this disk', [{ ...one('Completed', 'u1'), endedAt: '2026-11-21T03:10:00Z' }], true],
  ])('%s', (_, restores, filled) => {
    expect(isFilled(claim, restores, '2026-11-21T03:00:00Z')).toBe(filled);
  });
});

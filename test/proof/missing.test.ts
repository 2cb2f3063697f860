import { describe, expect, it } from 'vitest';
import { prove } from '../../src/proof/index.ts';
import { pvObject } from '../inventory/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { AFTER, BEFORE, SHOP, SINCE, WELL, claim, disk, look, readyPod, volume, workload, wrongIn } from './shop.ts';

describe('data that no claim has', () => {
  it('names a claim of which only a snapshot is left, unless it was given up long before', async () => {
    const taken = (startTime: string) => ({
      ...WELL,
      snapshots: [
        {
          id: 'snap-1',
          volumeId: 'vol-gone',
          state: 'completed',
          startTime,
          tags: { ...SHOP, 'kubernetes.io/created-for/pvc/name': 'exports' },
        },
      ],
    });
    expect(wrongIn(await look(taken('2026-11-20T02:00:00Z')))).toEqual([
      expect.stringContaining('Claim shop/exports is not there, and its disk is gone'),
    ]);
    expect(wrongIn(await look(taken('2026-10-20T02:00:00Z')))).toEqual([]);
  });

  it('goes by the last job of the other claims, where snapshots are taken once a week', async () => {
    const of = (name: string, volumeId: string, startTime: string) => ({
      id: `snap-${name}`,
      volumeId,
      state: 'completed',
      startTime,
      tags: { ...SHOP, 'kubernetes.io/created-for/pvc/name': name },
    });
    const wrong = async (others: string) =>
      wrongIn(
        await look({
          ...WELL,
          snapshots: [of('exports', 'vol-gone', '2026-11-15T02:00:00Z'), of('data-db-0', 'vol-0', others)],
        }),
      );
    expect(await wrong('2026-11-15T02:00:03Z')).toEqual([expect.stringContaining('Claim shop/exports is not there')]);
    expect(await wrong('2026-11-20T02:00:00Z')).toEqual([]);
  });

  it('names a claim of which only the PersistentVolume is left, unless it was given up long before', async () => {
    const wrong = async (phaseSince: string) => {
      const left = pvObject({ name: 'pv-left', claim: 'shop/data-db-1', handle: 'vol-9', phaseSince });
      return wrongIn(await look({ ...WELL, objects: [...(WELL.objects ?? []), left] }));
    };
    expect(await wrong(SINCE)).toEqual([
      expect.stringContaining('shop/data-db-1 is not there, and EC2 has no volume vol-9'),
    ]);
    expect(await wrong(BEFORE)).toEqual([]);
  });

  it('prefers an old volume that waits to the data of a snapshot, whoever took that', async () => {
    const made = disk('vol-0', { createTime: AFTER, snapshotId: 'snap-1' });
    const own = pvObject({ name: 'pv-old', claim: 'shop/data-db-0', handle: 'vol-1', phaseSince: SINCE });
    const snapshot = { id: 'snap-1', volumeId: 'vol-1', state: 'completed', startTime: BEFORE, tags: {} };
    const world = {
      ...WELL,
      objects: [...(WELL.objects ?? []), own],
      volumes: [made, disk('vol-1')],
      snapshots: [snapshot],
    };
    expect(wrongIn(await look(world))).toEqual([expect.stringContaining('its old volume pv-old waits')]);
  });

  it('names a disk whose PersistentVolume went like all others, and which no claim has', async () => {
    const left = disk('vol-1', {
      state: 'available',
      tags: { ...SHOP, 'kubernetes.io/created-for/pvc/name': 'uploads' },
    });
    const made = { ...volume, metadata: { ...volume.metadata, creationTimestamp: AFTER } };
    const objects = [claim, workload('StatefulSet', 1), readyPod('db-0')];
    const world = { ...WELL, volumes: [disk('vol-0'), left] };
    expect(wrongIn(await look({ ...world, objects: [...objects, made] }))).toEqual([
      expect.stringContaining('Disk vol-1 was made for claim shop/uploads, which is not there'),
    ]);
    // the others are as old as ever: this one may have been given up before
    const later = await look({ ...world, objects: [...objects, volume] });
    expect(wrongIn(later)).toEqual([]);
    expect(later).toContainEqual(expect.objectContaining({ text: expect.stringContaining('Disk vol-1') as string }));
  });

  it('is looked for where nobody said when the disaster began: by the begin of the run', async () => {
    const left = disk('vol-1', {
      state: 'available',
      tags: { ...SHOP, 'kubernetes.io/created-for/pvc/name': 'uploads' },
    });
    const made = { ...volume, metadata: { ...volume.metadata, creationTimestamp: AFTER } };
    const objects = [claim, made, workload('StatefulSet', 1), readyPod('db-0')];
    const ended = { places: [{ endpoint: 'cluster', namespace: 'shop' }] as const, manifests: [], began: SINCE };
    const found = wrongIn(await prove(ended, stillWorld({ objects, volumes: [disk('vol-0'), left] })));
    expect(found).toContainEqual(expect.stringContaining('Disk vol-1 was made for claim shop/uploads'));
  });
});

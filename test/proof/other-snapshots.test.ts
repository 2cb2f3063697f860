import { describe, expect, it } from 'vitest';
import { prove } from '../../src/proof/index.ts';
import { type Ec2Snapshot, stillWorld } from '../inventory/still-world.ts';
import { AFTER, BEFORE, claim, disk, look, OWN_TAGS, SINCE, volume, WELL, wrongIn } from './shop.ts';

function snapshot(id: string, startTime: string, more: Partial<Ec2Snapshot> = {}): Ec2Snapshot {
  return { id, volumeId: 'vol-gone', state: 'completed', startTime, tags: OWN_TAGS, ...more };
}

const NIGHT = '2026-11-20T03:00:00Z';

describe('a claim on a disk that was made from a snapshot since the disaster', () => {
  const volumes = [disk('vol-0', { createTime: AFTER, snapshotId: 'snap-used', tags: OWN_TAGS })];
  const seed = snapshot('snap-used', BEFORE, { volumeId: 'vol-seed', tags: {} });
  const staging = { tags: { ...OWN_TAGS, KubernetesCluster: 'staging' } };

  it.each<[string, Ec2Snapshot[], number]>([
    ['a seed, beside a snapshot of its own', [seed, snapshot('snap-own', NIGHT)], 1],
    ['an older one of its own', [snapshot('snap-used', BEFORE), snapshot('snap-own', NIGHT)], 1],
    ['the newest one', [snapshot('snap-used', NIGHT), snapshot('snap-own', BEFORE)], 0],
    ['the last one before the disaster', [snapshot('snap-used', NIGHT), snapshot('snap-own', AFTER)], 0],
    ['its own, beside one of staging', [snapshot('snap-used', BEFORE), snapshot('snap-own', NIGHT, staging)], 0],
  ])('%s', async (_, snapshots, doubts) => {
    const wrong = wrongIn(await look({ ...WELL, volumes, snapshots }));
    expect(wrong).toEqual(
      Array.from({ length: doubts }, () => expect.stringMatching(/^unseen: .*snap-own .*newer data/)),
    );
  });

  it('is doubted where nobody said when the disaster began', async () => {
    const world = stillWorld({ ...WELL, volumes, snapshots: [snapshot('snap-used', NIGHT)] });
    const found = await prove({ places: [{ endpoint: 'cluster', namespace: 'shop' }], manifests: [] }, world);
    expect(wrongIn(found)).toEqual([expect.stringContaining('Nobody said when the disaster began')]);
  });

  it('is doubted where its snapshot is of a disk that had just replaced another one', async () => {
    const before = snapshot('snap-own', '2026-11-20T02:00:00Z', { volumeId: 'vol-first' });
    const wrong = wrongIn(await look({ ...WELL, volumes, snapshots: [snapshot('snap-used', NIGHT), before] }));
    expect(wrong).toEqual([expect.stringMatching(/may have begun empty. Snapshot snap-own/)]);
  });

  it('is proven once a person has chosen it', async () => {
    const world = stillWorld({ ...WELL, volumes, snapshots: [seed, snapshot('snap-own', NIGHT)] });
    const places = [{ endpoint: 'cluster' as const, namespace: 'shop' }];
    const found = await prove({ places, manifests: [], since: SINCE, chosen: ['shop/data-db-0'] }, world);
    expect(wrongIn(found)).toEqual([]);
  });
});

it.each([
  ['a day before, with its claim', '2026-11-19T10:00:00Z', '2026-11-19T10:00:00Z', 1],
  ['a day before, and its claim was made again since', '2026-11-19T10:00:00Z', AFTER, 1],
  ['months before', BEFORE, BEFORE, 0],
])('a disk that was made empty %s, beside a snapshot of an earlier one', async (_, createTime, claimed, doubts) => {
  const objects = [{ ...claim, metadata: { ...claim.metadata, creationTimestamp: claimed } }, volume];
  const snapshots = [snapshot('snap-own', '2026-02-01T00:00:00Z')];
  const wrong = wrongIn(await look({ objects, volumes: [disk('vol-0', { createTime })], snapshots }));
  expect(wrong.filter((text) => text.includes('began earlier than --incident-start'))).toHaveLength(doubts);
});

it.each([
  ['by-hand', 1],
  ['drctl-0123', 0],
])('a claim that Restore %s brought back, beside a newer snapshot', async (name, doubts) => {
  const velero = (kind: string, more: object) => ({
    apiVersion: 'velero.io/v1',
    kind,
    metadata: { name, namespace: 'velero' },
    ...more,
  });
  const restored = { ...claim, metadata: { ...claim.metadata, labels: { 'velero.io/restore-name': name } } };
  const objects = [
    restored,
    volume,
    velero('Restore', { spec: { backupName: name } }),
    velero('Backup', { status: { startTimestamp: BEFORE } }),
  ];
  const volumes = [disk('vol-0', { createTime: AFTER, snapshotId: 'snap-used', tags: OWN_TAGS })];
  const snapshots = [snapshot('snap-used', BEFORE), snapshot('snap-own', NIGHT)];
  expect(wrongIn(await look({ objects, volumes, snapshots }))).toHaveLength(doubts);
  const [alone] = await look({ objects, volumes, snapshots: snapshots.slice(0, 1) });
  expect(alone?.exchanged?.includes('a backup, the oldest of 2026-03-01')).toBe(doubts === 1 || undefined);
  // no step of a later run has restored it
  const later = {
    places: [{ endpoint: 'cluster' as const, namespace: 'shop' }],
    manifests: [],
    since: SINCE,
    began: new Date().toISOString(),
  };
  const [again] = await prove(later, stillWorld({ objects, volumes, snapshots: snapshots.slice(0, 1) }));
  expect(again?.exchanged).toContain('a backup, the oldest of 2026-03-01');
});

it('gives the age of the snapshot that a disk is from, where its claim is of a later backup', async () => {
  const metadata = { name: 'by-hand', namespace: 'velero' };
  const objects = [
    { ...claim, metadata: { ...claim.metadata, labels: { 'velero.io/restore-name': 'by-hand' } } },
    volume,
    { apiVersion: 'velero.io/v1', kind: 'Restore', metadata, spec: { backupName: 'by-hand' } },
    { apiVersion: 'velero.io/v1', kind: 'Backup', metadata, status: { startTimestamp: NIGHT } },
  ];
  const volumes = [disk('vol-0', { createTime: AFTER, snapshotId: 'snap-used', tags: OWN_TAGS })];
  const [found] = await look({ objects, volumes, snapshots: [snapshot('snap-used', BEFORE)] });
  expect(found?.exchanged).toContain('the oldest of 2026-03-01');
});

it('doubts a disk that was made empty lately also where nobody said when the disaster began', async () => {
  const volumes = [disk('vol-0', { createTime: new Date(Date.now() - 3_600_000).toISOString() })];
  const objects = [{ ...claim, metadata: { ...claim.metadata, creationTimestamp: AFTER } }, volume];
  const places = [{ endpoint: 'cluster' as const, namespace: 'shop' }];
  const wrong = async (snapshots: Ec2Snapshot[]) =>
    wrongIn(await prove({ places, manifests: [] }, stillWorld({ objects, volumes, snapshots })));
  expect(await wrong([snapshot('snap-own', NIGHT)])).toEqual([expect.stringMatching(/snap-own .*say when it began/)]);
  expect(await wrong([])).toEqual([]);
});

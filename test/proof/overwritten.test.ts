import { expect, it } from 'vitest';
import { veleroLabel } from '../../src/model/velero-label.ts';
import { make } from '../consequences/objects.ts';
import { AFTER, BEFORE, look, WELL, wrongIn } from './shop.ts';

const backup = `${'nightly-'.repeat(8)}20260301`;
const restore = `${backup}-by-hand`;

it.each([
  ['new', { phase: 'Completed', completionTimestamp: AFTER }, true],
  ['new', { phase: 'Failed', completionTimestamp: AFTER }, true],
  ['new', { phase: 'InProgress' }, true],
  ['new', { phase: 'Completed', completionTimestamp: BEFORE }, false],
  ['other', { phase: 'Completed', completionTimestamp: AFTER }, false],
])('files were restored into the claim with uid %s: %j', async (uid, status, isTold) => {
  const labels = { 'velero.io/restore-name': veleroLabel(restore), 'velero.io/pvc-uid': uid };
  const objects = [
    ...(WELL.objects ?? []),
    make(`velero.io/v1 Backup velero/${backup}`, { status: { completionTimestamp: BEFORE } }),
    make(`velero.io/v1 Restore velero/${restore}`, { spec: { backupName: backup } }),
    make('velero.io/v1 PodVolumeRestore velero/part', { labels, status }),
  ];
  const told = [expect.stringContaining('files of 2026-03-01T00:00Z into the old volume of claim shop/data-db-0')];
  expect(wrongIn(await look({ ...WELL, objects }))).toEqual(isTold ? told : []);
});

it.each([
  ['pv-0', 1],
  ['pv-set-aside', 0],
])('files were restored into an earlier claim of that name, on %s', async (name, count) => {
  const labels = { 'velero.io/restore-name': 'by-hand', 'velero.io/pvc-uid': 'gone' };
  const part = make('velero.io/v1 PodVolumeRestore velero/part', { labels, status: { phase: 'InProgress' } });
  const before = [{ name, handle: 'vol-0', namespace: 'shop', claim: 'data-db-0', goneUid: 'gone' }];
  const found = await look({ ...WELL, objects: [...(WELL.objects ?? []), part] }, [], { before });
  expect(wrongIn(found).filter((one) => one.includes('into the old volume'))).toHaveLength(count);
});

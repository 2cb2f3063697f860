import { expect, it } from 'vitest';
import { emptyFilesDoubts } from '../../../src/actions/velero/empty-files.ts';
import type { BackupFacts } from '../../../src/actions/velero/survey.ts';
import { claimsByBackup, type FileCopy } from '../../../src/inventory/file-backups.ts';

const backup = (name: string, hour: string) =>
  ({ name, schedule: 'hourly', phase: 'Completed', startedAt: `2026-11-20T${hour}:00:00Z` }) as BackupFacts;
const [older, newer] = [backup('older', '01'), backup('newer', '02')];
const copy = (of: string, claim: string, bytes: number, uid = 'first'): FileCopy => ({
  backup: of,
  claim,
  bytes,
  uid,
  isEmpty: bytes === 0,
});

it.each([
  ['has no bytes', [copy('older', 'db-1', 5000), copy('newer', 'db-1', 0)], 1],
  ['never had any', [copy('older', 'db-1', 0), copy('newer', 'db-1', 0)], 0],
  ['was made anew, and is nearly empty', [copy('older', 'db-1', 5000), copy('newer', 'db-1', 4, 'second')], 1],
  ['was made anew on its old data', [copy('older', 'db-1', 5000), copy('newer', 'db-1', 4900, 'second')], 0],
  ['has shrunk', [copy('older', 'db-1', 5000), copy('newer', 'db-1', 4)], 0],
])('in the newest file backup, one member %s', (_, own, count) => {
  const parts = [copy('older', 'db-0', 9), copy('newer', 'db-0', 9), ...own];
  const doubts = emptyFilesDoubts(newer, [older, newer], { parts, files: claimsByBackup(parts) });
  expect(doubts.map(({ next }) => next[0])).toEqual(
    Array.from({ length: count }, () => 'take that one: --backup older'),
  );
});

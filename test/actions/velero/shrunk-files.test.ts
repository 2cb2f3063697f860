import { expect, it } from 'vitest';
import type { Wanted } from '../../../src/actions/velero/choose-backup.ts';
import { shrunkFilesDoubts } from '../../../src/actions/velero/shrunk-files.ts';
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
  expect(doubtsOf([copy('older', 'db-0', 9), copy('newer', 'db-0', 9), ...own])).toHaveLength(count);
});

function doubtsOf(parts: readonly FileCopy[], earlier = older, more: Partial<Wanted> = {}) {
  const wanted = { namespace: 'shop', impactAt: '2026-11-20T10:00:00Z', parts, files: claimsByBackup(parts), ...more };
  return shrunkFilesDoubts(newer, [earlier], wanted);
}

const EMPTIED = [copy('newer', 'db-0', 9), copy('older', 'spool', 10), copy('newer', 'spool', 0)];

it('the backup before counts also if another cluster has made it, if it is a week old, or if a selector names no claim', () => {
  expect(doubtsOf(EMPTIED, { ...older, isFound: true })).toHaveLength(1);
  expect(doubtsOf(EMPTIED, { ...older, startedAt: '2026-11-13T02:00:00Z' })).toHaveLength(1);
  expect(doubtsOf(EMPTIED, older, { selector: { app: 'db' } })).toHaveLength(1);
});

it('there is no doubt about a claim that is not to come back', () => {
  expect(doubtsOf(EMPTIED, older, { selector: { app: 'db' }, claims: ['db-0'] })).toEqual([]);
});

it('the advice says what the earlier backup lacks', () => {
  expect(doubtsOf(EMPTIED)[0]?.next.at(-1)).toMatch(/has NO files of db-0: --backup older$/);
});

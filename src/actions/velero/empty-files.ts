import type { FileCopy } from '../../inventory/file-backups.ts';
import { digestOf } from '../../model/digest.ts';
import { veleroLabel } from '../../model/velero-label.ts';
import type { Chosen, Wanted } from './choose-backup.ts';
import { claimsIn } from './no-copy-seen.ts';
import type { BackupFacts } from './survey.ts';

/** Velero has looked into volumes of the namespace for this backup, and found no file in any. That happens where it reads the wrong folder of a node. */
export function emptyFilesDoubts(
  backup: BackupFacts,
  all: readonly BackupFacts[],
  copied: Pick<Wanted, 'disks' | 'files'> & { readonly parts: readonly FileCopy[] },
): Chosen['guards'] {
  const { name } = backup;
  if (!copied.files?.has(veleroLabel(name))) return [];
  if (claimsIn(backup, copied).length > 0) return emptiedDoubts(backup, all, copied);
  return [
    {
      guard: { name: 'empty-files', object: name, evidence: digestOf({ name }), overridable: true },
      because: `backup ${name} seems to have no file of this namespace: Velero reports each volume as empty`,
      next: [`look at it: velero backup describe ${name} --details`, 'to take another one: --backup NAME'],
    },
  ];
}

/** One claim had files in an earlier backup. In this one it has none, or it was made anew in between, and has less than half. */
function emptiedDoubts(
  { name, schedule, startedAt = '' }: BackupFacts,
  all: readonly BackupFacts[],
  { parts, disks }: Parameters<typeof emptyFilesDoubts>[2],
): Chosen['guards'] {
  const byBackup = Map.groupBy(parts, ({ backup }) => backup);
  const own = (byBackup.get(veleroLabel(name)) ?? []).filter(({ claim }) => !disks?.get(name)?.has(claim));
  const earlier = all
    .filter((one) => one.phase === 'Completed' && one.schedule === schedule && (one.startedAt ?? '') < startedAt)
    .toSorted((a, b) => (b.startedAt ?? '').localeCompare(a.startedAt ?? ''));
  for (const other of earlier) {
    const had = new Map(byBackup.get(veleroLabel(other.name))?.map((one) => [one.claim, one]));
    const emptied = own.filter((one) => hasLost(one, had.get(one.claim)));
    const [first] = emptied;
    if (!first) continue;
    const claims = emptied.map(({ claim }) => claim).toSorted();
    const why = first.isEmpty ? 'Velero reports no bytes' : 'the claim was made anew in between, maybe empty';
    return [
      {
        guard: { name: 'emptied', object: name, evidence: digestOf({ name, claims }), overridable: true },
        because: `backup ${name} has far fewer files of ${claims.join(', ')} than an earlier one (${other.name}): ${why}`,
        next: [`take that one: --backup ${other.name}`, `or look at it: velero backup describe ${name} --details`],
      },
    ];
  }
  return [];
}

function hasLost(now: FileCopy, before: FileCopy | undefined): boolean {
  if (!before || before.isEmpty) return false;
  const isAnother = now.uid !== undefined && before.uid !== undefined && now.uid !== before.uid;
  return now.isEmpty || (isAnother && (now.bytes ?? Infinity) < (before.bytes ?? 0) / 2);
}

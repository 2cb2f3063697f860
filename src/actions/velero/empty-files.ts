import { digestOf } from '../../model/digest.ts';
import { veleroLabel } from '../../model/velero-label.ts';
import type { Chosen, Wanted } from './choose-backup.ts';
import { claimsIn } from './no-copy-seen.ts';
import type { BackupFacts } from './survey.ts';

/** Velero has looked into volumes of the namespace for this backup, and found no file in any. That happens where it reads the wrong folder of a node. */
export function emptyFilesDoubts(backup: BackupFacts, copied: Pick<Wanted, 'disks' | 'files'>): Chosen['guards'] {
  const { name } = backup;
  if (!copied.files?.has(veleroLabel(name)) || claimsIn(backup, copied).length > 0) return [];
  return [
    {
      guard: { name: 'empty-files', object: name, evidence: digestOf({ name }), overridable: true },
      because: `backup ${name} seems to have no file of this namespace: Velero reports each volume as empty`,
      next: [`look at it: velero backup describe ${name} --details`, 'to take another one: --backup NAME'],
    },
  ];
}

import type { CopiedFiles } from '../../inventory/file-backups.ts';
import type { Planned } from '../../model/action.ts';
import { veleroLabel } from '../../model/velero-label.ts';
import type { CopiedDisks } from './copied-disks.ts';
import type { BackupFacts } from './survey.ts';

/** Blocked where the step leaves pods out, and the backup has only the files of a claim that is `missing`. `ofPods` are the files that were copied from pods. */
export function withoutPods(
  backup: BackupFacts | undefined,
  { disks, ofPods }: { readonly disks: CopiedDisks; readonly ofPods: CopiedFiles },
  missing: readonly string[],
): Planned | undefined {
  const { name = '' } = backup ?? {};
  const claims = [...(ofPods.get(veleroLabel(name)) ?? [])].filter(
    (one) => missing.includes(`PersistentVolumeClaim ${one}`) && !disks.get(name)?.has(one),
  );
  if (claims.length === 0) return undefined;
  return {
    effect: 'blocked',
    because: `backup ${name} has only the files of claim ${claims.toSorted().join(', ')}. Velero restores files only with their pod, and this step leaves pods out`,
    next: [
      'in the runbook, let this step restore pods too: see its include and exclude',
      'or take a backup with snapshots: --backup NAME',
    ],
    lasting: true,
  };
}

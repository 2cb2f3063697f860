import type { CopiedFiles } from '../../inventory/file-backups.ts';
import { veleroLabel } from '../../model/velero-label.ts';
import type { CopiedDisks } from './copied-disks.ts';
import type { BackupFacts } from './survey.ts';

interface Copies {
  readonly disks?: CopiedDisks;
  readonly files?: CopiedFiles;
}

export interface Asked extends Copies {
  readonly namespace: string;
  readonly volumes?: 'never' | 'restore-data';
  readonly claims?: readonly string[];
  readonly sets?: readonly string[];
}

/** Those of the namespace of which it is known to have a copy. */
export function claimsIn({ name }: BackupFacts, { disks, files }: Copies): string[] {
  return [...(disks?.get(name)?.keys() ?? []), ...(files?.get(veleroLabel(name)) ?? [])];
}

/**
 * Another backup has a claim that this one seems to lack. What a backup counts may be copies of other namespaces, and a setting for files
 * copies nothing of a pod that does not run. `earlier` are of its own Schedule. Of the `others`, only a claim that the step expects counts.
 */
export function noCopySeen(
  backup: BackupFacts,
  earlier: readonly BackupFacts[],
  others: readonly BackupFacts[],
  asked: Asked,
): { readonly found: string; readonly because: string; readonly next: readonly string[] }[] {
  const own = claimsIn(backup, asked);
  const lacking = (one: BackupFacts): string[] => claimsIn(one, asked).filter((claim) => isMissed(claim, own, asked));
  const moreIn = (one: BackupFacts): string[] => (own.length === 0 ? claimsIn(one, asked) : lacking(one));
  const other = earlier.find((one) => moreIn(one).length > 0) ?? others.find((one) => lacking(one).length > 0);
  if (asked.volumes !== 'restore-data' || !other) return [];
  const which = own.length === 0 ? 'any claim' : `claim ${moreIn(other).join(', ')}`;
  return [
    {
      found: other.name,
      because: `drctl sees no copy of ${which} of ${asked.namespace} in backup ${backup.name}. ${other.name}, begun ${other.startedAt ?? '?'}, has ${moreIn(other).join(', ')}`,
      next: [
        `take that one: --backup ${other.name}`,
        `or see what it holds: velero backup describe ${backup.name} --details`,
      ],
    },
  ];
}

/** Of a template of a StatefulSet only all claims together are missed: an old backup may have members that were scaled away since. */
function isMissed(claim: string, own: readonly string[], { claims = [], sets = [] }: Asked): boolean {
  if (claims.includes(claim)) return !own.includes(claim);
  const stem = stemOf(claim);
  return sets.some((set) => stem.endsWith(`-${set}`)) && !own.some((one) => stemOf(one) === stem);
}

/** The name without its ordinal, or empty. A StatefulSet calls its claims `TEMPLATE-SET-ORDINAL` (fact 44). */
function stemOf(claim: string): string {
  return /^(.*)-\d+$/.exec(claim)?.[1] ?? '';
}

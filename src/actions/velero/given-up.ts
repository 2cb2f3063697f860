import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { digestOf } from '../../model/digest.ts';
import type { Chosen } from './choose-backup.ts';
import type { BackupFacts } from './survey.ts';

/**
 * Whether a volume had lost its claim before the backup began, so that the backup has the data of a later volume. `inBackup` are the claims of
 * which it has a copy.
 */
export function isGivenUp(
  { phase, phaseSince = '', claim }: PvFacts,
  backup: BackupFacts,
  inBackup: readonly string[],
): boolean {
  const isEarlier = Date.parse(phaseSince) < Date.parse(backup.startedAt ?? '');
  return phase === 'Released' && isEarlier && inBackup.includes(claim?.name ?? '');
}

/** The disaster may have begun earlier than a person says. Then that volume has the data, and the backup is of a new, empty one. */
export function givenUpDoubt({ name, claim, phaseSince = '' }: PvFacts, backup: BackupFacts): Chosen['guards'][number] {
  return {
    guard: {
      name: 'earlier-volume',
      object: name,
      evidence: digestOf({ phaseSince, backup: backup.name }),
      overridable: true,
    },
    because: `${name} lost its claim ${claim?.name ?? ''} at ${phaseSince}, and backup ${backup.name} has the data of a later volume. If the disaster began then, the data is on ${name}`,
    next: ['if it began then, say so: --incident-start TIME'],
  };
}

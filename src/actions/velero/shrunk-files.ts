import type { FileCopy } from '../../inventory/file-backups.ts';
import { RECENT } from '../../inventory/lately.ts';
import type { Guard } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import { veleroLabel } from '../../model/velero-label.ts';
import { type Asked, claimsIn } from './no-copy-seen.ts';
import type { BackupFacts } from './survey.ts';

interface Wanted extends Asked {
  readonly parts?: readonly FileCopy[];
  readonly selector?: Readonly<Record<string, string>> | undefined;
}

/**
 * One claim had files in the backup before this one, or in one of the two days before. In this one it has no bytes, or it was made anew in between, and has less than half.
 * `earlier` are of the same Schedule, the newest first. Those of another cluster count: a standby may have taken over from it, with empty disks.
 */
export function shrunkFilesDoubts(
  backup: BackupFacts,
  earlier: readonly BackupFacts[],
  wanted: Wanted,
): { readonly guard: Guard; readonly because: string; readonly next: readonly string[] }[] {
  const { name, startedAt = '' } = backup;
  const [byBackup, held] = [Map.groupBy(wanted.parts ?? [], (one) => one.backup), claimsIn(backup, wanted)];
  const own = (byBackup.get(veleroLabel(name)) ?? []).filter(
    ({ claim }) => isWanted(claim, wanted) && !wanted.disks?.get(name)?.has(claim),
  );
  const near = earlier.filter(
    (one, at) => at === 0 || Date.parse(one.startedAt ?? '') > Date.parse(startedAt) - RECENT,
  );
  // a backup without any file has a doubt of its own
  for (const other of held.length === 0 ? [] : near) {
    const had = new Map(byBackup.get(veleroLabel(other.name))?.map((one) => [one.claim, one]));
    const shrunk = own.filter((one) => hasShrunk(one, had.get(one.claim)));
    const [first] = shrunk;
    if (!first) continue;
    const claims = shrunk.map(({ claim }) => claim).toSorted();
    const why = first.isEmpty ? 'Velero reports no bytes' : 'the claim was made anew in between, maybe empty';
    const kept = new Set(claimsIn(other, wanted));
    const lacking = held.filter((claim) => !kept.has(claim));
    const but = lacking.length === 0 ? '' : `, and has NO files of ${lacking.join(', ')}`;
    return [
      {
        guard: { name: 'shrunk-files', object: name, evidence: digestOf({ name, claims }), overridable: true },
        because: `backup ${name} has far less data of ${claims.join(', ')} than ${other.name}, begun ${other.startedAt ?? '?'}: ${why}`,
        next: [
          `see what it holds: velero backup describe ${name} --details`,
          `only if that data is needed, take the earlier one. It is older for all claims${but}: --backup ${other.name}`,
        ],
      },
    ];
  }
  return [];
}

/** With a selector, only the claims that the step expects are known to come back. Where it expects none, any may. */
function isWanted(claim: string, { selector, claims = [], sets = [] }: Wanted): boolean {
  const ofSet = sets.some((set) => claim.replace(/-\d+$/, '').endsWith(`-${set}`));
  return selector === undefined || claims.length + sets.length === 0 || claims.includes(claim) || ofSet;
}

function hasShrunk(now: FileCopy, before: FileCopy | undefined): boolean {
  if (!before || before.isEmpty) return false;
  const isAnother = now.uid !== undefined && before.uid !== undefined && now.uid !== before.uid;
  return now.isEmpty || (isAnother && (now.bytes ?? Infinity) < (before.bytes ?? 0) / 2);
}

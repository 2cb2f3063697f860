import { isLabelOf } from '../../inventory/backup-label.ts';
import { formatDuration } from '../../model/duration.ts';
import { newerBackup } from './newer-backups.ts';
import type { RestoredClaim } from './restored-claims.ts';
import type { BackupFacts } from './survey.ts';

interface Restored {
  readonly namespace: string;
  /** Names of the claims that the step expects. */
  readonly expected: readonly string[];
  readonly claims: readonly RestoredClaim[];
  /** The one that the step has restored, or will, and the claims of which it has data. */
  readonly backup: BackupFacts;
  readonly inBackup: readonly string[];
  /** All that Velero knows. */
  readonly backups: readonly BackupFacts[];
}

/** What the backup does not bring back. Undefined where drctl knows of nothing. */
export function lostText(restored: Restored, impactAt: string): string | undefined {
  const { name, scope } = restored.backup;
  const selected = `Backup ${name} has only objects with certain labels. Claims without these labels do not come back`;
  const gap = gapText(restored, impactAt);
  const texts = [
    unseenText(restored),
    gap === undefined ? [] : [gap, ...unusedText(restored, impactAt)],
    scope.isSelected ? selected : [],
  ].flat();
  return texts.length === 0 ? undefined : texts.join('. ');
}

/** What is lost between the backup and the disaster, in one sentence. Undefined where that is less than half a minute. */
function gapText(restored: Restored, impactAt: string): string | undefined {
  const { namespace, expected, claims, inBackup } = restored;
  const used = backupsOf(restored).toSorted((a, b) => (a.startedAt ?? '').localeCompare(b.startedAt ?? ''));
  const gap = Math.round((Date.parse(impactAt) - Date.parse(used[0]?.startedAt ?? '')) / 60_000) * 60_000;
  if (!(gap > 0)) return undefined;
  const isUntouched = (name: string): boolean => claims.some((one) => one.name === name && one.state === 'older');
  // of a claim without a copy, all or nothing is lost
  const copied = expected.filter((one) => inBackup.length === 0 || inBackup.includes(one));
  const [first = `namespace ${namespace}`, ...others] = copied.filter((one) => !isUntouched(one));
  const isMore = copied.length > 0 && inBackup.some((name) => !expected.includes(name));
  const beside = isMore ? ', and on any other claim that Velero restores' : '';
  const what = `${first}${others.length === 0 ? '' : ` and ${others.length} more`}${beside}`;
  const names = used.map(({ name }) => name).join(' and ');
  return used.length === 1
    ? `The last ${formatDuration(gap)} of data before the incident start is lost, on ${what}. The backup is ${names}`
    : `Up to ${formatDuration(gap)} of data before the incident start is lost, on ${what}. The backups are ${names}`;
}

/** A setting for files copies nothing of a claim that no running pod mounts (velero#8483). Then far more than the last hours is lost. */
function unseenText({ namespace, backup, inBackup, claims }: Restored): string[] {
  if (backup.copies > 0 || inBackup.length > 0 || claims.some(({ state }) => state === 'restored')) return [];
  return [
    `drctl sees no copy of any claim of ${namespace} in backup ${backup.name}. If there is none, ALL their data is lost`,
  ];
}

/** Data is not lost for good while a newer backup may have it. */
function unusedText(restored: Restored, impactAt: string): string[] {
  const { namespace, backup, backups } = restored;
  const used = backupsOf(restored);
  const unused = backups.filter((one) => !used.includes(one) && (one.copies > 0 || one.hasFiles));
  const newer = newerBackup(unused, backup, { namespace, impactAt });
  return newer ? [`The newer backup ${newer.name} is not used, and may have some of that data`] : [];
}

/** Velero leaves a claim alone that is there. So one that somebody else has restored keeps the data of their backup. */
function backupsOf({ expected, claims, backup, backups }: Restored): BackupFacts[] {
  const labels = claims.flatMap((one) => (one.state === 'restored' ? (one.backup ?? []) : []));
  const had = backups.filter(({ name }) => labels.some((label) => isLabelOf(name, label)));
  const isAll = had.length > 0 && labels.length >= Math.max(expected.length, claims.length);
  return isAll || had.includes(backup) ? had : [...had, backup];
}

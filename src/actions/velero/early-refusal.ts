import { isLabelOf } from '../../inventory/backup-label.ts';
import { isOfNeighbour } from '../../inventory/found-backups.ts';
import { isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { showLine } from '../next.ts';
import type { Chosen } from './choose-backup.ts';
import type { RestoredClaim } from './restored-claims.ts';
import type { BackupFacts } from './survey.ts';
import { labelsOf } from './told-otherwise.ts';

/**
 * The plan says before workloads are stopped that no backup will do, or that the chosen one is in doubt. If one `isUsed` for certain, and there is none to take, a person
 * must act. Where Velero has no storage location yet, an earlier step may still bring one with its backups.
 */
export function withoutBackup(
  found: Planned,
  chosen: Chosen,
  { isUsed, hasLocation }: Readonly<Record<'isUsed' | 'hasLocation', boolean>>,
  situation: Situation,
): Planned {
  // an earlier step may keep a backup from running out
  const first = chosen.guards.find(({ guard }) => guard.name !== 'expires' && !isOverridden(guard, situation));
  if (isUsed && (chosen.other ?? (hasLocation && !chosen.backup))) return forGood(chosen) ?? found;
  // no step brings a snapshot back
  if (first?.guard.name === 'snapshots-gone' && isUsed) return forGood({ ...chosen, guards: [first] }) ?? found;
  return first && found.effect === 'blocked'
    ? { ...found, mind: `The run may stop at the restore: ${first.because}` }
    : found;
}

/** Blocked by the first doubt, whatever the steps before it do. */
export function forGood({ guards: [first], evidence }: Chosen): Planned | undefined {
  if (!first) return undefined;
  const { because, next, guard } = first;
  return {
    effect: 'blocked',
    because,
    next,
    evidence: [evidence],
    lasting: true,
    ...(guard.overridable && { guards: [guard] }),
  };
}

/** Velero restores nothing from a storage location that is gone or not available. Undefined where that of the backup is. */
export function withoutLocation(
  { backup, evidence }: Chosen,
  locations: readonly { readonly name: string; readonly available: boolean }[],
  veleroNamespace: string,
): Extract<Planned, { effect: 'blocked' }> | undefined {
  const location = locations.find(({ name }) => name === backup?.location);
  if (!backup || location?.available) return undefined;
  const again = 'make it again under that name, with its old bucket and accessMode: ReadOnly';
  return {
    effect: 'blocked',
    because: `storage location ${backup.location} is not available${location ? '' : ': it does not exist'}`,
    next: [showLine('backupstoragelocations.velero.io', location?.name, veleroNamespace), ...(location ? [] : [again])],
    evidence: [evidence],
    // an earlier step may bring the credentials of one that is there
    ...(!location && { lasting: true }),
  };
}

/** Somebody else has restored an older backup than drctl would take. Once users write to that data, the newer one is of little use. */
export function passedOver(
  choose: (among: readonly BackupFacts[]) => Chosen,
  { backups, claims }: { readonly backups: readonly BackupFacts[]; readonly claims: readonly RestoredClaim[] },
): Planned | undefined {
  const labels = labelsOf(claims);
  const restored = backups.filter(({ name }) => labels.some((label) => isLabelOf(name, label)));
  // the newer data of another cluster is no reason to leave this cluster's own
  const isOwn = restored.every(({ isFound }) => !isFound);
  const { backup, evidence } = choose(backups.filter((one) => !isOwn || !isOfNeighbour(one, backups)));
  const used = restored.find(({ startedAt = '' }) => Date.parse(startedAt) < Date.parse(backup?.startedAt ?? ''));
  if (!backup || !used) return undefined;
  return {
    effect: 'blocked',
    because: `somebody has restored backup ${used.name}. Backup ${backup.name} is newer, and from before the incident start too`,
    next: [
      `to see how to get the newer data: --backup ${backup.name}`,
      `to go on with the older data: --backup ${used.name}`,
    ],
    evidence: [evidence],
    lasting: true,
  };
}

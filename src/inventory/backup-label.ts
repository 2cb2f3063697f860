import { veleroLabel } from '../model/velero-label.ts';
import type { ClaimFacts } from './claim.ts';
import { isMadeAfter } from './lately.ts';
import type { PvFacts } from './persistent-volume.ts';

export function isLabelOf(backup: string, label: string): boolean {
  return veleroLabel(backup) === label;
}

/** The label of the backup whose data a restored claim has. One restore may have made the claim, and another one its volume: the data came with that. */
export function backupLabelOf(
  claim: ClaimFacts,
  pv: PvFacts | undefined,
  impactAt: string | undefined,
): string | undefined {
  const isLater = claim.restoredFrom !== undefined && isMadeAfter(pv?.createdAt, impactAt);
  return (isLater ? pv?.restoredFrom : undefined) ?? claim.restoredFrom;
}

/** Velero cuts a long name for its label. Where that backup is gone, only the label is known. */
export function backupNameOf(
  label: string | undefined,
  backups: readonly { readonly name: string }[],
): string | undefined {
  return backups.find(({ name }) => veleroLabel(name) === label)?.name ?? label;
}

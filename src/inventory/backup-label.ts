import type { ClaimFacts } from './claim.ts';
import { isMadeAfter } from './lately.ts';
import type { PvFacts } from './persistent-volume.ts';

/** Velero cuts a longer name for a label, and ends it with six characters of a hash (velero: pkg/label, `GetValidName`). */
const IN_LABEL = 57;

export function isLabelOf(backup: string, label: string): boolean {
  return backup.length > 63 ? backup.slice(0, IN_LABEL) === label.slice(0, IN_LABEL) : backup === label;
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

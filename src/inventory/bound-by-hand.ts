import { REBOUND } from '../model/hold-mark.ts';
import type { ClaimFacts } from './claim.ts';
import { LAST_APPLIED } from './deployed.ts';
import { isMadeAfter } from './lately.ts';

/** The claim was made since the disaster, and not by drctl: so nobody has looked whether its volume is the right one. */
export function isBoundByHand(
  live: ClaimFacts | undefined,
  { impactAt }: { readonly impactAt?: string | undefined },
): boolean {
  if (!live || !isMadeAfter(live.createdAt, impactAt)) return false;
  // a dump of a claim that drctl has made in an earlier recovery brings the mark along
  const isCopied = live.annotations[LAST_APPLIED]?.includes(REBOUND);
  return live.annotations[REBOUND] === undefined || isCopied === true;
}

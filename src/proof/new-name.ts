import type { ClaimFacts } from '../inventory/claim.ts';
import { isMadeAfter } from '../inventory/lately.ts';
import { memberEndOf, wordsShared } from '../inventory/member-names.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';

/**
 * An upgrade may have given the claim `name` of this volume another name. Returns a sentence with the choice for the likeliest claim, or nothing.
 * That claim is younger than the volume, is of the same member, and shares a word with the old name.
 */
export function newNameText(name: string, pv: PvFacts, claims: readonly ClaimFacts[]): string {
  const end = memberEndOf(name)?.end;
  const words = (one: ClaimFacts): number => wordsShared(name, one.name) - (end === undefined ? 0 : 1);
  const [best, second] = claims
    .filter((one) => isMadeAfter(one.createdAt, pv.createdAt) && memberEndOf(one.name)?.end === end && words(one) > 0)
    .toSorted((a, b) => words(b) - words(a));
  if (!best || (second && words(second) === words(best))) return '';
  return `If it is called ${best.name} now: --choose ${best.namespace}/${best.name}=${pv.name}. `;
}

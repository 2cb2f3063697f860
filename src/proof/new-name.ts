import type { ClaimFacts } from '../inventory/claim.ts';
import { HOUR } from '../inventory/lately.ts';
import { memberEndOf, wordsShared } from '../inventory/member-names.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { isProvisioned } from '../inventory/provisioned.ts';

/** These stand in the names of unrelated claims. */
const COMMON = /\b(?:data|datadir|storage|volume|vol|pvc|pv|claim|\d+)\b/g;

const WITHOUT_GUESS = 'If it has another name now, correct the manifests, or put that name into the next command. ';

interface Volumes {
  readonly pvs: ReadonlyMap<string, PvFacts>;
  /** By the name of a claim: its old volume, which waits. */
  readonly waiting: ReadonlyMap<string, PvFacts>;
}

/**
 * An upgrade may have given the claim `name` of the volume `old` another name. Returns a sentence with the choice for the new claim, or one that only says what to check.
 * That claim got a new volume within an hour of the release of the old one, has no old volume of its own, is of the same member, and has most of its name.
 */
export function newNameText(name: string, old: PvFacts, claims: readonly ClaimFacts[], at: Volumes): string {
  const own = name.replace(COMMON, '').split(/[-.]+/).filter(Boolean).join('-');
  const words = (one: ClaimFacts): number => wordsShared(own, one.name);
  const isNew = ({ name: other, volumeName = '' }: ClaimFacts): boolean => {
    const pv = at.pvs.get(volumeName);
    const apart = Math.abs(Date.parse(pv?.createdAt ?? '') - Date.parse(old.phaseSince ?? ''));
    return pv !== undefined && isProvisioned(pv) && apart < HOUR && !at.waiting.has(other);
  };
  const [best, second] = claims
    .filter((one) => isNew(one) && memberEndOf(one.name)?.end === memberEndOf(name)?.end)
    .filter((one) => words(one) * 2 > own.split('-').length)
    .toSorted((a, b) => words(b) - words(a));
  if (!best || (second && words(second) === words(best))) return WITHOUT_GUESS;
  return `If it is called ${best.name} now: --choose ${best.namespace}/${best.name}=${old.name}. `;
}

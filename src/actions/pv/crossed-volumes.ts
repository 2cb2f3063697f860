import type { Origins } from '../../inventory/data-age.ts';
import { futurePods } from '../../inventory/future-pods.ts';
import type { Match } from '../../inventory/match.ts';
import { memberEndOf } from '../../inventory/member-names.ts';
import { claimIn } from '../../inventory/strays.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { isOnOwnVolume } from './rebind-item.ts';

/** A claim of a member, and the volume that it is to get. */
interface Part {
  readonly name: string;
  /** The claim that had this volume before. */
  readonly was: string;
  readonly volume: string;
  readonly isBound: boolean;
}

/**
 * The data and the log of one member only fit each other. Blocked where choices give a member the volumes of two members, or give two of its claims
 * each other's volume. The names of the earlier claims tell that.
 */
export function blockedByCrossing(
  namespace: string,
  matches: readonly Match[],
  { manifests, origins }: { readonly manifests: readonly KubeObject[]; readonly origins?: Origins },
  situation: Situation,
): Planned | undefined {
  // only some claims were looked at
  if (!origins) return undefined;
  const parts = new Map(matches.flatMap((one) => partOf(one, origins)).map((one) => [one.name, one]));
  if ([...parts.values()].every(({ name, was }) => name === was)) return undefined;
  for (const { claims } of futurePods(namespace, manifests, [...parts.keys()])) {
    for (const [one, other] of pairsOf(claims.flatMap((name) => parts.get(name) ?? []))) {
      const wrong = one.isBound && other.isBound ? undefined : crossingOf(one, other);
      if (wrong === undefined) continue;
      const guard = guardOf(namespace, [one, other]);
      if (isOverridden(guard, situation)) continue;
      return {
        effect: 'blocked',
        because: `${one.name} would get the volume of ${one.was}, and ${other.name} that of ${other.was}. One pod uses both claims. ${wrong}`,
        next: [
          `see which volumes belong together: drctl volumes --namespace ${namespace}`,
          `then choose again: --choose ${namespace}/${one.name}=VOLUME --choose ${namespace}/${other.name}=VOLUME`,
        ],
        guards: [guard],
        lasting: true,
      };
    }
  }
  return undefined;
}

/** Once a chosen volume names its new claim, only the tags of its disk, or of the snapshot that this is from, tell the earlier one. */
function partOf(match: Match, { snapshots }: Origins): Part[] {
  const { claim, own } = match;
  if (!own) return [];
  const named = own.pv.claim?.name === claim.name ? undefined : own.pv.claim?.name;
  const snapshot = snapshots.get(own.cloud?.snapshotId ?? '');
  const tagged = snapshot ? claimIn(snapshot)?.name : own.cloud?.madeFor.name;
  const was = claim.chosen === undefined ? claim.name : (named ?? tagged);
  return was === undefined ? [] : [{ name: claim.name, was, volume: own.pv.name, isBound: isOnOwnVolume(match) }];
}

function pairsOf(parts: readonly Part[]): (readonly [Part, Part])[] {
  return parts.flatMap((one, at) => parts.slice(at + 1).map((other) => [one, other] as const));
}

function crossingOf(one: Part, other: Part): string | undefined {
  const [now, before] = (['name', 'was'] as const).map(
    (key) => new Set([one, other].flatMap((part) => memberEndOf(part[key])?.member ?? [])).size,
  );
  if (now === 1 && before === 2) return 'These volumes were of two members, and their data may not fit together';
  const isSwapped = (a: Part, b: Part): boolean =>
    ownWords(a.name, b.name).some((word) => ownWords(b.was, a.was).includes(word));
  return isSwapped(one, other) || isSwapped(other, one) ? 'By their names, these volumes are swapped' : undefined;
}

/** The words that a name has more often than another: `wal`, for `db-1-wal` and `db-1`. */
function ownWords(name: string, other: string): string[] {
  const count = (text: string, word: string): number => text.split('-').filter((one) => one === word).length;
  return name.split('-').filter((word) => count(name, word) > count(other, word));
}

function guardOf(namespace: string, parts: readonly Part[]): Guard {
  const sorted = parts.toSorted((a, b) => a.name.localeCompare(b.name));
  return {
    name: 'crossed',
    object: `${namespace}/${sorted.map(({ name }) => name).join('+')}`,
    evidence: digestOf(sorted.map(({ volume }) => volume)),
    overridable: true,
    means: 'If these volumes do belong together',
  };
}

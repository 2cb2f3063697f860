import type { ExpectedClaim } from '../../inventory/candidate.ts';
import type { Origins } from '../../inventory/data-age.ts';
import { futurePods } from '../../inventory/future-pods.ts';
import { memberEndOf } from '../../inventory/member-names.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { claimIn } from '../../inventory/strays.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** A claim, and the volume that it is to get. */
interface Pairing {
  readonly claim: ExpectedClaim;
  readonly own?: { readonly pv?: PvFacts | undefined; readonly cloud?: CloudVolume | undefined };
}

interface Name {
  readonly namespace: string;
  readonly name: string;
}

interface Part {
  readonly name: string;
  /** The claim that had this volume before. */
  readonly was: Name;
  readonly volume: string;
}

interface Seen {
  readonly manifests: readonly KubeObject[];
  /** Absent where only some claims were looked at: nothing is compared then. */
  readonly origins?: Origins;
}

/**
 * The data and the log of one member only fit each other. Blocked where choices give a pod the volumes of two members, or give two of its claims
 * each other's volume. The names of the earlier claims tell that.
 */
export function blockedByCrossing(
  namespace: string,
  pairings: readonly Pairing[],
  { manifests, origins }: Seen,
  situation: Situation,
): Planned | undefined {
  if (!origins || pairings.every(({ claim }) => claim.chosen === undefined)) return undefined;
  const parts = new Map(pairings.flatMap((one) => partOf(one, origins)).map((one) => [one.name, one]));
  for (const { claims } of futurePods(namespace, manifests, [...parts.keys()])) {
    for (const [one, other] of pairsOf(claims.flatMap((name) => parts.get(name) ?? []))) {
      const wrong = crossingOf(one, other);
      if (wrong === undefined) continue;
      const guard = guardOf(namespace, [one, other]);
      if (isOverridden(guard, situation)) continue;
      const given = [one, other].map(({ name, was }) => `${name} is given the data of ${was.namespace}/${was.name}`);
      return {
        effect: 'blocked',
        because: `${given.join(', and ')}. One pod uses both claims. ${wrong}`,
        next: [
          `choose volumes that belong together: --choose ${namespace}/${one.name}=VOLUME --choose ${namespace}/${other.name}=VOLUME`,
        ],
        guards: [guard],
        lasting: true,
      };
    }
  }
  return undefined;
}

/** The claim that had this volume last, by the dumps from before the incident start. `volume` is its handle, or its name where it has none. */
function lastUser(volume: string, { uses }: ExpectedClaim): Name | undefined {
  const all = uses?.byHandle.get(volume) ?? uses?.byVolume.get(volume) ?? [];
  const [namespace, name] = all.toSorted((a, b) => b.at - a.at || 0)[0]?.claim.split('/') ?? [];
  return namespace === undefined || name === undefined ? undefined : { namespace, name };
}

/** The claimRef counts last, and only of a volume that has lost its claim: drctl and people rewrite it during a recovery. */
function partOf({ claim, own }: Pairing, { snapshots }: Origins): Part[] {
  const { pv, cloud } = own ?? {};
  const volume = cloud?.id ?? pv?.handle ?? pv?.name;
  if (volume === undefined) return [];
  const snapshot = snapshots.get(cloud?.snapshotId ?? '');
  const tagged = snapshot ?? cloud;
  const left = pv?.phase === 'Released' || pv?.phase === 'Failed' ? pv.claim : undefined;
  const was =
    claim.chosen === undefined
      ? claim
      : (lastUser(snapshot?.volumeId ?? volume, claim) ?? (tagged && claimIn(tagged)) ?? left);
  return was ? [{ name: claim.name, was, volume }] : [];
}

function pairsOf(parts: readonly Part[]): (readonly [Part, Part])[] {
  return parts.flatMap((one, at) => parts.slice(at + 1).map((other) => [one, other] as const));
}

function crossingOf(one: Part, other: Part): string | undefined {
  const [now, then] = [membersOf(one, other), membersOf(one.was, other.was)];
  // a claim that all members share may well come from elsewhere
  if (now === 'one' && (then === 'two' || one.was.namespace !== other.was.namespace))
    return 'By their names, these were of two members, and may not fit together';
  const isSwapped = (a: Part, b: Part): boolean =>
    ownWords(a.name, b.name).some((word) => ownWords(b.was.name, a.was.name).includes(word));
  return isSwapped(one, other) || isSwapped(other, one) ? 'By their names, these are swapped' : undefined;
}

/** Undefined where a name does not tell its member. */
function membersOf(...claims: readonly Pick<Name, 'name'>[]): 'one' | 'two' | undefined {
  const members = new Set(claims.map(({ name }) => memberEndOf(name)?.member));
  if (members.has(undefined)) return undefined;
  return members.size === 1 ? 'one' : 'two';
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

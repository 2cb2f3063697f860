import type { Match } from '../../inventory/match.ts';
import { type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { isOnDisk } from '../../inventory/same-disk.ts';
import type { Planned } from '../../model/action.ts';
import { unusedClaimLine } from '../next.ts';
import { type Bare, volumeIn } from './bare-disks.ts';
import { overLines } from './unblock.ts';

interface Found {
  readonly match: Match;
  readonly bare: Bare;
}

/** A wrong choice, or dumps of different days, can give one disk to two claims. */
export function takenTwice(found: readonly Found[]): Planned | undefined {
  const byDisk = Map.groupBy(found, ({ bare }) => volumeIn(bare));
  const [id, same = []] = [...byDisk].find(([, all]) => all.length > 1) ?? [];
  if (id === undefined) return undefined;
  const claims = same.map(({ match }) => match.claim);
  return {
    effect: 'blocked',
    because: `${id} would be the disk of ${claims.map(({ name }) => name).join(' and ')}: one disk takes one claim`,
    next: [
      ...claims.map(({ namespace, name, chosen }) =>
        chosen === undefined
          ? `name another disk for ${name}: --choose ${namespace}/${name}=VOLUME`
          : `take the choice for ${name} back: --choose ${namespace}/${name}=`,
      ),
      ...(same.some(({ bare }) => bare.dump) ? [unusedClaimLine('one of these claims')] : []),
    ],
    lasting: true,
  };
}

/** One disk takes one PersistentVolume: somebody has laid another over it, to look at what is on it, for example. */
export function usedAlready(found: readonly Found[], over: readonly PvFacts[]): Planned | undefined {
  for (const { match, bare } of found) {
    const { handle } = bare.dump ? pvFactsOf(bare.dump) : {};
    const pv = handle === undefined ? undefined : over.find((one) => isOnDisk(one, handle));
    if (!pv) continue;
    const of = pv.claim ? `, of claim ${pv.claim.namespace}/${pv.claim.name}` : '';
    return {
      effect: 'blocked',
      because: `${handle ?? ''} of claim ${match.claim.namespace}/${match.claim.name} has a PersistentVolume already: ${pv.name}${of}. Two writers on one disk destroy it`,
      next: overLines(pv, match),
      lasting: true,
    };
  }
  return undefined;
}

import { isForcedChange, madeAnew, mayBeMadeAnew } from '../duplicates/made-anew.ts';
import type { Manifest } from '../duplicates/manifest.ts';
import type { Move } from '../duplicates/moves.ts';
import type { Pruned } from '../duplicates/prune.ts';
import { valuesOf, type Scan } from './scan-manifests.ts';

/** Data that keeps its name and owner, and is deleted all the same. Of `doubted` that depends on the answer of the cluster. */
export async function remadeAmong(
  kept: readonly Move[],
  before: Scan,
  after: Scan,
): Promise<{ readonly pruned: Pruned[]; readonly doubted: Manifest[] }> {
  const moves = kept.filter(mayBeMadeAnew);
  const earlier = await valuesOf(
    moves.map((one) => one.before),
    before,
  );
  const later = await valuesOf(
    moves.map((one) => one.after),
    after,
  );
  const judged = moves.map((one) => {
    const sides = [one.after, earlier.get(one.before), later.get(one.after)] as const;
    const pruned = madeAnew(...sides);
    return { pruned, doubted: pruned.length === 0 && isForcedChange(...sides) ? [one.after] : [] };
  });
  return { pruned: judged.flatMap((one) => one.pruned), doubted: judged.flatMap((one) => one.doubted) };
}

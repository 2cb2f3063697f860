import { labelOf } from './deployments.ts';
import type { Collision } from './find.ts';
import { hasNoFunction } from './generators.ts';
import type { Manifest } from './manifest.ts';
import { isOfSet } from './prune.ts';

/** Tells why one side of a collision may be made by no ApplicationSet at all, as a sentence; undefined where nothing speaks for that. */
export function madeApartAmong(manifests: readonly Manifest[]): (collision: Collision) => string | undefined {
  // all parameters of its set are known, and its name needs one more
  const lacking = new Set(
    manifests
      .filter((one) => isOfSet(one) && !one.isOneOfMany && one.name.includes('{{') && hasNoFunction(one.name))
      .map(labelOf),
  );
  return ({ manifests: all }) => {
    const owners = all.map(({ owner }) => owner?.label ?? '');
    const unmade = owners.filter((label) => lacking.has(label));
    if (unmade[0] !== undefined && owners.length - unmade.length < 2)
      return `drctl finds no parameter for the name of ${unmade[0]}. Its set may not make it`;
    const [set, ...others] = new Set(all.map((one) => (isOfSet(one) ? one.madeBy : undefined)));
    return set !== undefined && others.length === 0 && new Set(all.map(({ file }) => file)).size === all.length
      ? `They come from two definitions of ${set}. A cluster has one of them`
      : undefined;
  };
}

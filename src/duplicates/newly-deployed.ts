import { belowAmong } from './below.ts';
import type { Surroundings } from './identity.ts';
import { isManaged } from './managed.ts';
import type { Manifest } from './manifest.ts';
import { keyInCluster } from './moves.ts';
import type { Standing } from './standing.ts';

/**
 * What nobody deployed before a change, and somebody deploys after it from the same file; and what that deploys in turn. It has another
 * identity only because its cluster is known now. `removed` are the manifests whose identity is gone.
 */
export function newlyDeployed(
  removed: readonly Manifest[],
  { before, after }: Pick<Standing, 'before' | 'after'>,
  surroundings: Surroundings,
): ReadonlySet<Manifest> {
  const keyOf = (one: Manifest): string => `${one.file}\0${keyInCluster(one, surroundings)}`;
  const deployed = new Set(after.filter(({ owner }) => isManaged(owner)).map(keyOf));
  const found = new Set(removed.filter((one) => !isManaged(one.owner) && deployed.has(keyOf(one))));
  const below = belowAmong(before);
  // a Set gives what is added while it is read
  for (const one of found) for (const next of below(one)) if (deployed.has(keyOf(next))) found.add(next);
  return found;
}

import { isPutAway } from './apart.ts';
import { isManaged } from './managed.ts';
import type { Manifest } from './manifest.ts';

/** Of several manifests of one object, those that are most likely in the cluster: deployed ones, else those outside of an archive. */
export function likeliestAmong<T extends { readonly by: Manifest }>(all: readonly T[]): T[] {
  const best = all.reduce((most, { by }) => Math.max(most, likelihoodOf(by)), 0);
  return all.filter(({ by }) => likelihoodOf(by) === best);
}

function likelihoodOf(one: Manifest): number {
  if (isManaged(one.owner) || one.deploysItself) return 2;
  return isPutAway(one) ? 0 : 1;
}

import type { Owner } from './manifest.ts';

/** By something that runs in the cluster and deletes what it no longer finds. */
export function isManaged(owner: Owner | undefined): owner is Owner {
  return owner !== undefined && owner.tool !== 'kustomize';
}

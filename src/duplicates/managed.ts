import type { Owner } from './manifest.ts';

/** By something that runs in the cluster and deletes what it no longer finds. */
export function isManaged(owner: Owner | undefined): owner is Owner {
  return owner !== undefined && owner.tool !== 'kustomize';
}

/** A ResourceSet of the Flux Operator has no switch for pruning, and marks of its own. */
export function isResourceSet(label: string): boolean {
  return label.startsWith('ResourceSet ');
}

/** The prefix of the marks by which an object tells this owner of Flux to keep it. */
export function fluxMarksOf({ label }: Pick<Owner, 'label'>): string {
  return isResourceSet(label) ? 'fluxcd.controlplane.io' : 'kustomize.toolkit.fluxcd.io';
}

/** The kustomization that builds it, where nothing in the input deploys that. Two of them are most often for two clusters. */
export function overlayOf({ owner }: { readonly owner?: Owner | undefined }): string | undefined {
  return owner?.tool === 'kustomize' ? owner.label : undefined;
}

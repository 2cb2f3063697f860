/** With this finalizer, an Application of Argo CD takes along what it has deployed (fact 19). */
export const CASCADING = 'resources-finalizer.argocd.argoproj.io';

/** It may end in `/foreground` or `/background`. */
export function isCascadeFinalizer(finalizer: string): boolean {
  return finalizer === CASCADING || finalizer.startsWith(`${CASCADING}/`);
}

/** Whether a Kustomization of Flux that is not suspended takes along what it has deployed, by these two fields of its spec. */
export function deletesDeployed(prune: boolean, deletionPolicy = 'MirrorPrune'): boolean {
  return deletionPolicy === 'MirrorPrune' ? prune : deletionPolicy !== 'Orphan';
}

import { isActing } from '../../inventory/acting.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ObjectEvent, Reaction } from '../rule.ts';
import { isSuspended, nameOf, type Thing } from '../thing.ts';
import { isInSource, optionsOf } from './argocd-resources.ts';
import { deploysWith, KUSTOMIZE, tellsFlux } from './flux-resources.ts';

export const FLUX_FORCE = `${KUSTOMIZE}/force`;

/** An object gets the mark by which Flux deletes it and makes it anew, where a field cannot be changed (fact 74). Flux reads it in the cluster too. */
export function forcedForFlux({ was, is }: ObjectEvent, view: ClusterView): Reaction[] {
  if (!was || !is || !tellsFlux(is, 'force', 'enabled') || tellsFlux(was, 'force', 'enabled')) return [];
  const deployer = view.ofKind(KUSTOMIZE, 'Kustomization').find((one) => !isSuspended(one) && deploysWith(one)(is));
  return deployer ? [replaced(is, FLUX_FORCE, deployer)] : [];
}

/** The same for the sync option of Argo CD. */
export function forcedForArgocd({ was, is }: ObjectEvent, view: ClusterView): Reaction[] {
  if (!was || !is || !optionsOf(is).includes('Force=true') || optionsOf(was).includes('Force=true')) return [];
  const deployer = view
    .ofKind('argoproj.io', 'Application')
    .find((one) => isActing(one.object) && isInSource(one, is, view));
  return deployer ? [replaced(is, 'Force=true', deployer)] : [];
}

function replaced(thing: Thing, mark: string, deployer: Thing): Reaction {
  return {
    thing,
    through: `with ${mark}, ${nameOf(deployer)} deletes and makes anew what it cannot change`,
    may: true,
  };
}

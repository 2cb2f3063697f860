import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { cascades } from './argocd-deletions.ts';
import { isFluxDeployer } from './flux-resources.ts';
import { takesAlong } from './flux.ts';
import { heldBackIn } from './held-back.ts';
import { dataInReach, doubtsAbout, keepAdvice } from './reach.ts';
import { RUNNERS } from './started.ts';
import { followUnread, isHere, listedBy, listedByFlux } from './unread-objects.ts';

/** Argo CD gives an Application such a finalizer if its source has a hook for its deletion (argo-cd docs: resource_hooks). Not tried with the real Argo CD. */
const HOOKS = /^(?:pre|post)-delete-finalizer\.argocd\.argoproj\.io/;

/** What may follow from the deletion of a deployer, beside the deletion of the objects that are in the view. */
export function afterDeletion(deployer: Thing, view: ClusterView): Reaction[] {
  const unread = followUnread(deletedBy(deployer), { by: deployer, how: 'Delete' }, view);
  const hooked = mayRunHooks(deployer)
    ? doubtsAbout(
        dataInReach([deployer], view),
        `${nameOf(deployer)} may run hooks when it is deleted, and what they delete is not known here`,
        view,
      )
    : [];
  return [...unread, ...unread.flatMap(({ thing }) => afterItsPods(thing, deployer, view)), ...hooked];
}

function deletedBy(deployer: Thing): Thing[] {
  if (isFluxDeployer(deployer)) return takesAlong(deployer) ? listedByFlux(deployer) : [];
  return isKind(deployer, 'argoproj.io', 'Application') && cascades(deployer) ? listedBy(deployer, 'all') : [];
}

/** Nothing tells whether a chart has hooks, or what else it has deployed. */
function mayRunHooks(deployer: Thing): boolean {
  if (isKind(deployer, 'helm.toolkit.fluxcd.io', 'HelmRelease')) return isHere(deployer) && takesAlong(deployer);
  return deployer.object.metadata.finalizers?.some((one) => HOOKS.test(one)) === true;
}

/** An old pod may use a claim that the template of its workload no longer names. So each claim counts that waits for a pod in that namespace. */
function afterItsPods({ endpoint, object }: Thing, deployer: Thing, view: ClusterView): Reaction[] {
  if (!RUNNERS.has(object.kind)) return [];
  return heldBackIn(view)
    .filter(
      ({ thing, namespaces }) => thing.endpoint === endpoint && namespaces.includes(object.metadata.namespace ?? ''),
    )
    .map(({ thing, why }) => {
      const through = `${nameOf({ endpoint, object })} goes with ${nameOf(deployer)}, and its pods may be all that keeps this. ${why}. ${keepAdvice([thing])}`;
      return { thing, through, data: 'unknown', may: true };
    });
}

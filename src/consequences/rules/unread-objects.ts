import { listAt, fieldOf } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import { nameOf, type Thing } from '../thing.ts';
import { isKept, isRemote, namedIn } from './argocd-resources.ts';
import { inventoryOf } from './flux-elsewhere.ts';
import { tellsFlux } from './flux-resources.ts';

/**
 * A deployer also deletes objects that are not in the view: it lists them by kind and name only. Each is read, and all rules are told that it goes.
 * One that cannot be read is judged by its kind and name, and may have a mark that spares it. So all that follows is a guess.
 */
export function followUnread(
  listed: readonly Thing[],
  { by, how }: { readonly by: Thing; readonly how: 'Prune' | 'Delete' },
  view: ClusterView,
): Reaction[] {
  return listed.flatMap((named): Reaction | [] => {
    const thing = view.find(named) ? undefined : view.listed.get(named);
    if (!thing || (by.object.kind === 'Application' ? isKept(thing, how) : isSpared(thing, by))) return [];
    const through = `${nameOf(by)} ${how === 'Prune' ? 'prunes' : 'deletes'} ${nameOf(thing)}`;
    return { thing, through, guess: true, isUnsaid: true };
  });
}

/**
 * What an Application lists on the clusters that drctl sees. `all` leaves definitions out, because its deletion does not delete them.
 * The rule of Applications asks about other clusters.
 */
export function listedBy(application: Thing, which: 'all' | 'prunable'): Thing[] {
  if (isRemote(application) && application.endpoint === 'cluster') return [];
  const endpoint = isRemote(application) ? 'cluster' : application.endpoint;
  return listAt(application.object, 'status', 'resources')
    .filter((one) =>
      which === 'all' ? fieldOf(one, 'kind') !== 'CustomResourceDefinition' : fieldOf(one, 'requiresPruning') === true,
    )
    .map((one) => ({ endpoint, object: namedIn(one) }));
}

/** What a Kustomization or HelmRelease lists on this cluster. */
export function listedByFlux(deployer: Thing): Thing[] {
  return isHere(deployer) ? inventoryOf(deployer) : [];
}

/** Whether Flux deploys this to the cluster on which it runs. */
export function isHere({ object }: Thing): boolean {
  return fieldOf(object, 'spec', 'kubeConfig') === undefined;
}

/** Helm goes by its stored manifest, so no mark on the object spares it for sure (fact 74). */
function isSpared(thing: Thing, by: Thing): boolean {
  return (
    by.object.kind === 'Kustomization' && ['prune', 'reconcile'].some((word) => tellsFlux(thing, word, 'disabled'))
  );
}

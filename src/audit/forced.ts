import type { ClusterView } from '../consequences/cluster-view.ts';
import { deploysWith, tellsFlux } from '../consequences/rules/flux-resources.ts';
import type { Thing } from '../consequences/thing.ts';
import { fieldOf } from '../inventory/fields.ts';
import { ownersIn } from './claim-owners.ts';

/**
 * The claims, StatefulSets and owners of claims that a Kustomization deletes and makes anew when a commit changes an immutable field. `force` stands on the
 * Kustomization or on the object. `prune: disabled` does not stop it (fact 74, flux2#4392); only a mark that keeps Flux from writing does.
 */
export function replacedBy(deployer: Thing, view: ClusterView): Thing[] {
  // with it, Flux deploys to another cluster
  if (fieldOf(deployer.object, 'spec', 'kubeConfig') !== undefined) return [];
  const forcesAll = fieldOf(deployer.object, 'spec', 'force') === true;
  return [
    ...new Set([...view.ofKind('', 'PersistentVolumeClaim'), ...view.ofKind('apps', 'StatefulSet'), ...ownersIn(view)]),
  ]
    .filter(deploysWith(deployer))
    .filter((one) => forcesAll || tellsFlux(one, 'force', 'enabled'))
    .filter((one) => !tellsFlux(one, 'reconcile', 'disabled') && !tellsFlux(one, 'ssa', 'ignore', 'ifnotpresent'));
}

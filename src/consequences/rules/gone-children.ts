import { listAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Thing } from '../thing.ts';
import { DEPLOYERS, namedIn } from './argocd-resources.ts';
import { inventoryOf } from './flux-elsewhere.ts';

/** What an Application or a Kustomization lists, by kind and name only. */
export function listedIn(deployer: Thing): Thing[] {
  const { endpoint, object } = deployer;
  return object.kind === 'Application'
    ? listAt(object, 'status', 'resources').map((one) => ({ endpoint, object: namedIn(one) }))
    : inventoryOf(deployer);
}

/** It lists a deployer that is gone or may not be read. Nothing tells where that one will write. */
export function makesGoneDeployer(parent: Thing, view: ClusterView): boolean {
  return listedIn(parent)
    .filter(({ object }) => DEPLOYERS.has(object.kind))
    .some((one) => [parent.endpoint, 'cluster' as const].every((endpoint) => !view.find({ ...one, endpoint })));
}

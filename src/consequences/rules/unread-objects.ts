import { isCustom } from '../../inventory/custom-kinds.ts';
import { fieldOf, listAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { cascades } from './argocd-deletions.ts';
import { isRemote, namedIn } from './argocd-resources.ts';
import { inventoryOf } from './flux-elsewhere.ts';
import { isFluxDeployer, namespacesOfFlux } from './flux-resources.ts';
import { takesAlong } from './flux.ts';
import { heldBackIn } from './held-back.ts';
import { operators } from './operators.ts';
import { keepAdvice } from './reach.ts';
import { RUNNERS } from './started.ts';

/**
 * A deployer that is deleted also deletes objects that drctl has not read: it knows them by kind and name only. Each is judged as if it were
 * deleted directly. An operator may then delete claims, and the end of a pod may let a deletion go on.
 */
export function afterUnread(deployer: Thing, view: ClusterView): Reaction[] {
  const unread = goingWith(deployer).filter((one) => !view.find(one));
  const goes = (one: Thing): string => `${nameOf(one)} goes with ${nameOf(deployer)}`;
  const operated = unread
    .filter(({ object }) => isCustom(object.apiVersion, object.kind))
    .flatMap((was) =>
      operators.react({ was }, view).map((one) => ({ ...one, through: `${goes(was)}, and ${one.through}` })),
    );
  const held = unread
    .filter(({ object }) => RUNNERS.has(object.kind))
    .flatMap((workload) =>
      heldBackIn(view)
        .filter(({ thing }) => thing.endpoint === workload.endpoint)
        .filter(({ namespaces }) => namespaces.includes(workload.object.metadata.namespace ?? ''))
        .map(({ thing, why }): Reaction => {
          const through = `${goes(workload)}, and its pods may be all that keeps this. ${why}. ${keepAdvice([thing])}`;
          return { thing, through, data: 'unknown', may: true };
        }),
    );
  return [...operated, ...held];
}

/** What it lists, on the clusters that drctl sees. The rules of Argo CD and Flux ask about other clusters. */
function goingWith(deployer: Thing): Thing[] {
  if (isFluxDeployer(deployer))
    return takesAlong(deployer) && fieldOf(deployer.object, 'spec', 'kubeConfig') === undefined
      ? listedByFlux(deployer)
      : [];
  if (!isKind(deployer, 'argoproj.io', 'Application') || !cascades(deployer)) return [];
  if (isRemote(deployer) && deployer.endpoint === 'cluster') return [];
  const endpoint = isRemote(deployer) ? 'cluster' : deployer.endpoint;
  return listAt(deployer.object, 'status', 'resources').map((one) => ({ endpoint, object: namedIn(one) }));
}

/** A HelmRelease often lists nothing: its chart may have a workload in each of its namespaces. */
function listedByFlux(deployer: Thing): Thing[] {
  const listed = inventoryOf(deployer);
  if (listed.length > 0 || deployer.object.kind !== 'HelmRelease') return listed;
  return namespacesOfFlux(deployer).map((namespace) => ({
    endpoint: deployer.endpoint,
    object: { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: '*', namespace } },
  }));
}

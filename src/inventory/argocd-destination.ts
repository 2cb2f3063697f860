import type { OwnCluster } from '../model/target.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { textAt } from './fields.ts';

/** Where an Application deploys to, as its own object says it. */
export interface Destination {
  readonly server?: string;
  readonly name?: string;
}

/** The `spec.destination` of an Application or of a template for one, without fields that are empty. */
export function statedDestinationOf(object: unknown): Destination {
  const server = textAt(object, 'spec', 'destination', 'server');
  const name = textAt(object, 'spec', 'destination', 'name');
  return { ...(server && { server }), ...(name && { name }) };
}

/** How a person, and a guard, name the cluster of a destination. */
export function clusterLabelOf({ server, name }: Destination): string {
  return name ?? server ?? 'in-cluster';
}

const IN_CLUSTER = /^https:\/\/kubernetes\.default(?:\.svc(?:\.cluster\.local)?)?$/;

/** The cluster on which Argo CD itself runs. */
export function isInCluster({ server, name }: Destination): boolean {
  if (name !== undefined) return name === 'in-cluster';
  return server === undefined || IN_CLUSTER.test(plainServer(server));
}

/** Whether an Application deploys to another cluster than that of its Argo CD. */
export function deploysElsewhere(application: KubeObject): boolean {
  return !isInCluster(statedDestinationOf(application));
}

/**
 * One spelling for each server. People register a cluster several times by adding a query to its address (argo-cd#2288).
 * The path stays: a proxy tells clusters apart by it.
 */
export function plainServer(server: string): string {
  return server
    .toLowerCase()
    .replace(/\/*(?:[?#].*)?$/, '')
    .replace(/^(https:\/\/[^/]+?)\.?(?::443)?(?=\/|$)/, '$1');
}

/** `argocd cluster add` names a cluster of EKS by its ARN, and Argo CD as a service of EKS takes the ARN for its server. */
export function isKnownAs({ server, name }: Destination, cluster: OwnCluster | undefined): boolean {
  if (!cluster) return false;
  if (cluster.eksArn !== undefined && [server, name].includes(cluster.eksArn)) return true;
  // behind a proxy that chooses the cluster by the login, such as Teleport, only the query tells clusters apart
  return server?.includes('?') === false && sharesAddress(server, cluster);
}

/** Whether this is an address of the cluster, apart from its query. */
export function sharesAddress(server: string, cluster: OwnCluster | undefined): boolean {
  return cluster?.servers.some((one) => plainServer(one) === plainServer(server)) ?? false;
}

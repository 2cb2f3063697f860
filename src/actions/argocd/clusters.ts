import {
  clusterLabelOf,
  type Destination,
  isInCluster,
  isKnownAs,
  plainServer,
  sharesAddress,
} from '../../inventory/argocd-destination.ts';
import { digestOf } from '../../model/digest.ts';
import { isOverridden, type Guard, type Situation } from '../../model/action.ts';
import type { OwnCluster } from '../../model/target.ts';

/** `unknown`: Argo CD keeps in its cluster Secrets what a name stands for, and drctl asks for no right to read those. */
export type Whose = 'own' | 'other' | 'unknown';

/**
 * Tells for each destination whether it is the target's own cluster. Argo CD mostly knows a cluster by one server and one name: so
 * once a destination is known to be the target's, every other server (or name) is another cluster. Until then it may be the
 * target's under an address that drctl does not use. But people also register the cluster of Argo CD itself under a name of its own,
 * beside `in-cluster`: so that name tells nothing of the others, and a person is asked. A person is also asked about `seenHere`: the destinations of
 * Applications whose mark is on an object of this cluster. A mark is no proof, because a restore copies it to other clusters.
 */
export function judgeOf(
  destinations: readonly Destination[],
  seenHere: readonly Destination[],
  situation: Pick<Situation, 'cluster' | 'endpoint' | 'overrides'>,
): (destination: Destination) => Whose {
  const { cluster, endpoint } = situation;
  const hasArgocd = endpoint === 'cluster' || cluster === undefined || cluster.hasArgocd;
  const isOwn = (one: Destination): boolean =>
    (isInCluster(one) ? hasArgocd : isKnownAs(one, cluster)) || isOverridden(clusterGuard(one), situation);
  const own = destinations.filter(isOwn);
  const told = {
    server: own.some(({ name }) => name === undefined),
    name: own.some(({ name }) => name !== undefined && name !== 'in-cluster'),
  };
  const marked = new Set(seenHere.map(clusterLabelOf));
  return (one) => {
    if (isOwn(one)) return 'own';
    if (isInCluster(one) || isOtherEks(one, cluster)) return 'other';
    if (mayLeadHome(one) || sharesAddress(one.server ?? '', cluster)) return 'unknown';
    return told[one.name === undefined ? 'server' : 'name'] && !marked.has(clusterLabelOf(one)) ? 'other' : 'unknown';
  };
}

/** The names and addresses of these destinations that are the target's, apart from `in-cluster`. */
export function ownNames(all: readonly { readonly to: Destination; readonly cluster: Whose }[]): string[] {
  const own = all.filter(({ to, cluster }) => cluster === 'own' && !isInCluster(to));
  return [...new Set(own.map(({ to }) => clusterLabelOf(to)))].toSorted();
}

/** Overridden, it says: this is the target's cluster. */
export function clusterGuard(destination: Destination): Guard {
  const object = clusterLabelOf(destination);
  return { name: 'cluster', object, evidence: digestOf({ cluster: object }), overridable: true, asks: true };
}

/** From inside, the API server is also the first address of the range of Services, or a short name, or on the machine itself. */
function mayLeadHome({ server = '' }: Destination): boolean {
  return /^https:\/\/(?:(?:10|172|100|192)\.\d+\.\d+\.1|kubernetes(?:\.default\.svc\..+)?|(?:localhost|127\.0\.0\.1):6443)$/.test(
    plainServer(server),
  );
}

function isOtherEks({ server, name }: Destination, cluster: OwnCluster | undefined): boolean {
  return cluster?.eksArn !== undefined && /^arn:[\w-]+:eks:/.test(name ?? server ?? '');
}

import type { Finding } from '../model/proof.ts';
import type { EndangeredClaim } from '../ports/prover.ts';
import type { ReadWorld } from '../ports/read-world.ts';

/** Claims outside the recovered namespaces. A person went on although they might be deleted, so the end says whether they were. */
export async function endangeredFindings(claims: readonly EndangeredClaim[], world: ReadWorld): Promise<Finding[]> {
  const found: Finding[] = [];
  for (const [namespace, named] of Map.groupBy(claims, (one) => one.namespace)) {
    const there = await world
      .kube('cluster')
      .facts('v1', 'PersistentVolumeClaim', { namespace }, ({ metadata }) =>
        metadata.deletionTimestamp === undefined ? [metadata.uid] : [],
      );
    const living = new Set(there.flat());
    found.push(...named.filter(({ uid }) => !living.has(uid)).map(deletedFinding));
  }
  return found;
}

function deletedFinding({ namespace, name }: EndangeredClaim): Finding {
  return {
    state: 'bad',
    text: `Claim ${namespace}/${name} was deleted during this run, as a question had warned. Its data is lost, unless its volume was kept or a backup has it`,
    look: `kubectl get pv | grep ${namespace}/${name}`,
  };
}

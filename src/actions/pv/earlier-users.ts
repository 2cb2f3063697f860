import type { Problem } from '../../inventory/candidate.ts';
import { textAt } from '../../inventory/fields.ts';
import { type Match, ownerOf } from '../../inventory/match.ts';
import { unlessForbidden } from '../../inventory/unless-forbidden.ts';
import { type PodFacts, podFactsOf, stopLine } from '../../inventory/workloads.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';

/**
 * By the name of a claim: pods that still run on its volume through another claim. A pod keeps its mount when somebody points the volume
 * elsewhere, or removes the claim by force. ReadWriteOnce does not keep a second pod of the same node from writing there too.
 * Namespaces that the person may not read are left out.
 */
export async function earlierUsers(
  namespace: string,
  matches: readonly Match[],
  kube: KubeReader,
): Promise<ReadonlyMap<string, readonly Problem[]>> {
  // only a cloud shows that a disk is mounted nowhere
  const open = matches.filter(({ own }) => own && own.cloud?.attachments.length !== 0);
  if (open.length === 0) return new Map();
  const claimsIn = (where: { namespace?: string }) => kube.facts('v1', 'PersistentVolumeClaim', where, bindingOf);
  const everywhere = await unlessForbidden(claimsIn({}), undefined);
  const claims = everywhere ?? (await claimsIn({ namespace }));
  const byVolume = Map.groupBy(claims, ({ volume }) => volume);
  const bound = new Set(claims.flatMap(({ key, isBound }) => (isBound ? key : [])));
  const pairs = open.flatMap(({ claim: { name }, own }) => {
    const { pv, cloud } = own ?? {};
    const owner = pv?.claim && `${pv.claim.namespace}/${pv.claim.name}`;
    // Kubernetes needs some seconds to call such a claim Lost
    const naming = (byVolume.get(pv?.name) ?? []).flatMap(({ key }) => (key === owner ? [] : key));
    const earlier = [owner, pv?.movedFrom, cloud && ownerOf(cloud)];
    return [...new Set([...naming, ...earlier])]
      .filter((key) => key !== undefined)
      .filter((key) => key !== `${namespace}/${name}` && (naming.includes(key) || !bound.has(key)))
      .map((key) => key.split('/'))
      .flatMap(([place = '', other = '']) => (everywhere || place === namespace ? { name, place, other } : []));
  });
  const places = [...new Set(pairs.map(({ place }) => place))];
  const pods = new Map(await Promise.all(places.map(async (place) => [place, await runningIn(place, kube)] as const)));
  const found = pairs.flatMap(({ name, place, other }) =>
    (pods.get(place) ?? [])
      .filter((pod) => pod.claims.includes(other))
      .map((pod) => ({
        name,
        code: 'in-use' as const,
        text: `pod ${place}/${pod.name} may still write to the volume of ${namespace}/${name}, through its earlier claim ${other}. Two writers can destroy the data`,
        next: [stopLine(place, pod)],
      })),
  );
  return Map.groupBy(found, ({ name }) => name);
}

function bindingOf({ metadata: { namespace = '', name }, spec, status }: KubeObject) {
  return {
    key: `${namespace}/${name}`,
    volume: textAt(spec, 'volumeName'),
    isBound: textAt(status, 'phase') === 'Bound',
  };
}

async function runningIn(namespace: string, kube: KubeReader): Promise<PodFacts[]> {
  const read = kube.facts('v1', 'Pod', { namespace }, (one) =>
    textAt(one, 'status', 'phase') === 'Running' ? [podFactsOf(one)] : [],
  );
  return (await unlessForbidden(read, [])).flat();
}

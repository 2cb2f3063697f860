import { type FuturePod, futurePods, mayRunOn, untolerated } from '../../inventory/future-pods.ts';
import type { NodeFacts } from '../../inventory/survey.ts';
import { counted } from '../../model/counted.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** By the name of a claim: the zone of its disk, if that is known. */
type Zones = ReadonlyMap<string, string | undefined>;

/**
 * A warning about pods of the manifests that no node can take with their disks, without a last full stop. It is no stop: an autoscaler may add
 * a node, and a webhook a toleration.
 */
export function unplacedText(
  namespace: string,
  zones: Zones,
  manifests: readonly KubeObject[],
  nodes: readonly NodeFacts[],
): string | undefined {
  const [first, ...more] = futurePods(namespace, manifests, [...zones.keys()]).flatMap((pod) => {
    const why = hindranceOf(pod, zones, nodes);
    return why === undefined ? [] : `A pod of ${pod.owner.kind} ${pod.owner.metadata.name} may stay Pending: ${why}`;
  });
  return more.length === 0 ? first : `${first ?? ''} (and ${counted(more.length, 'more pod')})`;
}

function hindranceOf({ claims, spec }: FuturePod, zones: Zones, nodes: readonly NodeFacts[]): string | undefined {
  const byZone = new Map(claims.flatMap((claim) => (zones.get(claim) ? [[zones.get(claim), claim] as const] : [])));
  const where = [...byZone].map(([zone = '', claim]) => `${claim} is in ${zone}`).join(', ');
  if (byZone.size > 1) return `it cannot mount disks of several zones, and ${where}`;
  const near = nodes.filter(({ usable, zone }) => usable && (byZone.size === 0 || byZone.has(zone)));
  // a zone without a node is a stop of its own
  if (near.length === 0) return undefined;
  const none = byZone.size === 0 ? 'no node' : `${where}, and no node there`;
  const selected = near.filter(({ labels = {} }) => mayRunOn(spec, labels));
  if (selected.length === 0) return `${none} has the labels that it asks for`;
  const keys = selected.map(({ taints }) => untolerated(spec, taints));
  return keys.includes(undefined) ? undefined : `${none} takes it. It does not tolerate the taint ${keys[0] ?? ''}`;
}

import { listAt, textAt, textsAt } from './fields.ts';
import { fitsTerm } from './future-pods.ts';
import type { PvFacts } from './persistent-volume.ts';
import { selects } from './label-selector.ts';
import type { OwnVolume, Problem } from './candidate.ts';
import type { NodeFacts, Survey } from './survey.ts';

/**
 * The zone that a volume has and does not say as schedulers read it, where that matters: a pod on it would be put into any zone,
 * or into none, and wait there without end (fact 76).
 */
export function unsaidZone(
  { pv, cloud }: Pick<OwnVolume, 'pv' | 'cloud'>,
  nodes: readonly Pick<NodeFacts, 'zone' | 'hasOldLabel'>[],
): string | undefined {
  if (!pv.unsaidZone) return undefined;
  const zones = new Set(nodes.flatMap(({ zone }) => zone ?? []));
  const matters = pv.unsaidZone.affinity ? !nodes.some(({ hasOldLabel }) => hasOldLabel) : zones.size > 1;
  return matters ? cloud?.zone : undefined;
}

/** A local disk is on its one node. EBS attaches in its own zone only: without a node there, every pod on the volume stays Pending (fact 16). */
export function zoneProblems({ pv, cloud }: OwnVolume, { nodes }: Survey): Problem[] {
  if (pv.node !== undefined && !nodes.some(({ name, host }) => pv.node === name || pv.node === host))
    return [{ code: 'no-node', text: `${pv.name} is on the disk of node ${pv.node}, and no node is called so` }];
  if (!cloud && pv.nodeTerms) return termProblems(pv.name, pv.nodeTerms, nodes);
  const zone = cloud?.zone ?? pv.zone;
  if (zone === undefined) return [];
  if (nodes.some((node) => node.usable && node.zone === zone)) {
    const text = unfitText(pv, nodes, zone);
    return text === undefined ? [] : [{ code: 'no-node', text }];
  }
  const closed = nodes.find((node) => node.ready && node.zone === zone);
  if (closed)
    return [{ code: 'no-node', text: `${closed.name}, the node in zone ${zone} of ${pv.name}, takes no pods: kubectl uncordon ${closed.name}` }]; // prettier-ignore
  const there = [...new Set(nodes.flatMap((node) => (node.usable ? (node.zone ?? []) : [])))].toSorted();
  const none = nodes.some(({ usable }) => usable) ? 'no Ready node has the label of its zone' : 'no zone has one';
  const elsewhere = there.length === 0 ? none : `there are some in ${there.join(', ')}`;
  return [{ code: 'no-node', text: `no Ready node in zone ${zone} of ${pv.name}; ${elsewhere}` }];
}

/** Where the node affinity of a volume fits none of the nodes, or none in the `zone` of its disk: that, as a sentence without its full stop. */
export function unfitText(
  { name, nodeTerms, unsaidZone: unsaid }: PvFacts,
  nodes: readonly NodeFacts[],
  zone?: string,
): string | undefined {
  const there = nodes.filter((node) => zone === undefined || node.zone === zone);
  if (!nodeTerms || unsaid || there.length === 0) return undefined;
  if (there.some((node) => nodeTerms.some((term) => fitsTerm(term, node)))) return undefined;
  return `no node${zone === undefined ? '' : ` in zone ${zone}`} fits ${name}: it asks for ${askedIn(nodeTerms)}`;
}

function askedIn([term]: readonly unknown[]): string {
  return listAt(term, 'matchExpressions')
    .map((one) => `${textAt(one, 'key') ?? ''} ${textsAt(one, 'values').join(' or ')}`)
    .join(', ');
}

/** Each driver names zones by a label of its own, and writes it on the nodes too. */
function termProblems(name: string, terms: readonly unknown[], nodes: Survey['nodes']): Problem[] {
  const there = nodes.filter(({ labels = {} }) => terms.some((term) => selects(term, labels)));
  if (there.some(({ usable }) => usable)) return [];
  const [closed] = there;
  const text = closed
    ? `${closed.name}, where ${name} could be used, takes no pods: kubectl uncordon ${closed.name}`
    : `no node is where ${name} can be used: it asks for ${askedIn(terms)}`;
  return [{ code: 'no-node', text }];
}

/**
 * Volumes that are attached to a machine which no longer works: the next attach may wait without end (fact 15). An
 * attachment to a Ready node of this cluster is no problem, because that node detaches it.
 */
export function attachmentProblems(own: OwnVolume, survey: Survey): Problem[] {
  const byName = new Map(survey.nodes.map((node) => [node.name, node]));
  const dead = own.attachments
    .filter((attachment) => byName.get(attachment.node)?.ready !== true)
    .map((attachment): Problem => {
      const state = byName.has(attachment.node) ? 'not Ready' : 'gone';
      return {
        code: state === 'gone' ? 'gone-node' : 'dead-node',
        attachment,
        text: `VolumeAttachment ${attachment.name} holds ${own.pv.name} on node ${attachment.node}, which is ${state}`,
      };
    });
  return [...dead, ...foreignAttachments(own, survey.nodes)];
}

/** Without a VolumeAttachment, Kubernetes does not know that a node holds the disk, and never detaches it. */
function foreignAttachments({ pv, cloud, attachments }: OwnVolume, nodes: readonly NodeFacts[]): Problem[] {
  return (cloud?.attachments ?? []).flatMap(({ instance, state }): Problem[] => {
    const node = nodes.find((one) => one.instance === instance);
    if (state === 'detached' || node?.ready || attachments.some((one) => one.node === node?.name)) return [];
    const which = node ? `the machine of node ${node.name}, which is not Ready` : 'which is no node of this cluster';
    const text = `EC2 volume ${cloud?.id ?? '?'} of ${pv.name} is ${state} to ${instance}, ${which}`;
    return [{ code: 'attached-elsewhere', text }];
  });
}

import { AUTO_MODE_EBS } from '../inventory/volume-handle.ts';
import type { PodFacts } from '../inventory/workloads.ts';
import { autoModeCommand, lacksAutoModeTag } from '../model/owner-tags.ts';
import type { Finding } from '../model/proof.ts';
import type { CloudVolume } from '../ports/disks.ts';
import { diskOf, type Ground } from './ground.ts';

type Place = Pick<Ground, 'namespace' | 'volumes' | 'nodes' | 'lost'>;

/**
 * A pod whose disk cannot be attached says only ContainerCreating. This says why, where EC2 shows it.
 * A pod whose disk was torn from its machine says nothing at all, and may stay Ready.
 */
export function unattachedFindings(
  pods: readonly PodFacts[],
  place: Place,
  disks: readonly CloudVolume[] = [],
): Finding[] {
  const { namespace, volumes, nodes } = place;
  const bound = volumes.filter(({ phase, claim }) => phase === 'Bound' && claim?.namespace === namespace);
  const byClaim = new Map(bound.map((pv) => [pv.claim?.name, pv]));
  const byId = new Map(disks.map((disk) => [disk.id, disk]));
  const machines = new Map(nodes.map(({ name, instance }) => [name, instance]));
  return pods.flatMap(({ name, claims, leaving, waitsOn = '', runsOn }) =>
    [...new Set(claims)].flatMap((claim): Finding[] => {
      const [pv, machine] = [byClaim.get(claim), machines.get(runsOn ?? waitsOn)];
      const disk = pv && byId.get(diskOf(pv));
      if (!disk || machine === undefined || disk.attachments.some(({ instance }) => instance === machine)) return [];
      const look = `aws ec2 describe-volumes --volume-ids ${disk.id}`;
      if (runsOn !== undefined) {
        const text = `Pod ${namespace}/${name} runs on node ${runsOn}, and its disk ${disk.id} is not attached there. What it writes does not reach that disk. Find out who has detached it. Then stop the pod, and start it again once its VolumeAttachment is gone`;
        // EC2 does not name each machine that AWS manages
        const isElsewhere = disk.state === 'available' || disk.attachments.some(({ instance }) => instance !== '');
        return leaving || !isElsewhere ? [] : [{ state: 'bad', text, mayCome: true, look }];
      }
      const why = heldText(disk, place) ?? (pv.driver === AUTO_MODE_EBS ? tagText(disk, place) : undefined);
      const text = `Pod ${namespace}/${name} waits on node ${waitsOn}, and its disk ${disk.id} ${why ?? ''}`;
      return why === undefined ? [] : [{ state: 'bad', text, mayCome: true, look }];
    }),
  );
}

function heldText({ attachments }: CloudVolume, { nodes }: Place): string | undefined {
  const { instance } = attachments.find(({ state }) => state !== 'detached') ?? {};
  if (instance === undefined) return undefined;
  const node = nodes.find((one) => one.instance === instance);
  return `is attached to ${instance}${node ? ` (node ${node.name})` : ''}. Stop what uses it there. If it stays attached, unmount it there before you detach it`;
}

/** Fact 81. */
function tagText({ id, tags }: CloudVolume, { lost }: Place): string | undefined {
  return lacksAutoModeTag(tags, lost)
    ? `lacks the tag of this cluster, which EKS Auto Mode needs: ${autoModeCommand([id])}`
    : undefined;
}

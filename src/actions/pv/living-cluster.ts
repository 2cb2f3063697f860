import { isOff } from '../../changes/index.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';
import { digestOf } from '../../model/digest.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import type { Survey } from '../../inventory/survey.ts';
import { unlessNoCloud } from '../../inventory/unless-no-cloud.ts';

/** A disk that a machine uses which is no node of this cluster. */
export interface HeldDisk {
  readonly id: string;
  readonly instance: string;
}

export function heldElsewhere({ id, attachments }: CloudVolume, nodes: Survey['nodes']): HeldDisk[] {
  const ours = new Set(nodes.flatMap(({ instance }) => instance ?? []));
  return attachments.flatMap(({ instance, state }) =>
    state === 'detached' || ours.has(instance) ? [] : [{ id, instance }],
  );
}

/** Of those that hold disks of the survey, and are no nodes. */
export function machinesOff({ cloud, nodes }: Survey, world: ReadWorld): Promise<string[]> {
  return offAmong(cloud?.volumes.flatMap((disk) => heldElsewhere(disk, nodes)) ?? [], world);
}

async function offAmong(held: readonly HeldDisk[], { cloud }: ReadWorld): Promise<string[]> {
  const ids = [...new Set(held.map(({ instance }) => instance))];
  return ids.length === 0 ? [] : (await cloud.instances(ids)).filter(isOff).map(({ id }) => id);
}

/** Disks of the clusters that a person calls lost, whatever their namespace, on machines that may run. One without a cluster tag counts if it is `dumped`. */
export async function usedByLost(
  world: ReadWorld,
  { cluster }: Situation,
  nodes: Survey['nodes'],
  dumped: readonly { readonly handle?: string }[] = [],
): Promise<HeldDisk[]> {
  const lost = cluster?.lost ?? [];
  if (lost.length === 0) return [];
  const ids = new Set(dumped.map(({ handle }) => handle));
  // a driver may write no claim on its disks
  const all = await unlessNoCloud(world.cloud.volumes({}), []);
  const held = all
    .filter(({ id, clusters }) => (clusters.length === 0 ? ids.has(id) : clusters.some((name) => lost.includes(name))))
    .flatMap((disk) => heldElsewhere(disk, nodes));
  const off = await offAmong(held, world);
  return held.filter(({ instance }) => !off.includes(instance));
}

/** A cluster that lives deletes disks with its claims, also those that were given to this one. */
export function blockedByLife(used: readonly HeldDisk[], situation: Situation): Planned | undefined {
  const name = situation.cluster?.lost?.join(' and ') ?? '';
  const guard: Guard = {
    name: 'lives',
    object: name,
    evidence: digestOf(used.map(({ id, instance }) => [id, instance])),
    overridable: true,
  };
  const [first] = used;
  if (!first || isOverridden(guard, situation)) return undefined;
  return {
    effect: 'blocked',
    because: `cluster ${name} may not be lost: ${counted(used.length, 'disk')} of it ${used.length === 1 ? 'is' : 'are'} in use, ${first.id} by ${first.instance}, which is no node of this cluster`,
    next: [
      `see whose machine it is: aws ec2 describe-instances --instance-ids ${first.instance}`,
      'if only its machines are left, and nothing of it deletes disks any more: override it',
    ],
    guards: [guard],
  };
}

/** `off` are the machines that hold disks, and are off. */
export function blockedByMachine(held: readonly HeldDisk[], off: readonly string[], survey: Survey): Planned {
  // a step with ebs/detach before this one ends that
  const mayEnd = held.every(({ id, instance }) => off.includes(instance) && !survey.cloud?.unclear?.includes(id));
  // a machine that may run is named first
  const first = held.find(({ instance }) => !off.includes(instance)) ?? held[0];
  const { id = '', instance = '' } = first ?? {};
  const more = held.length > 1 ? ` (and ${held.length - 1} more)` : '';
  const detach = `aws ec2 detach-volume --volume-id ${id}`;
  const isOff = off.includes(instance);
  return {
    effect: 'blocked',
    because: isOff
      ? `${id} is attached to ${instance}, which is off, and no node of this cluster${more}`
      : `${id} is in use by ${instance}, which is no node of this cluster${more}: it may belong to a cluster that is well`,
    next: [
      `see whose machine it is: aws ec2 describe-instances --instance-ids ${instance}`,
      ...(isOff
        ? []
        : [
            `a hibernated machine must be started before you stop it. Only if that machine is of the lost cluster, stop it, because it may write to the disk: aws ec2 stop-instances --instance-ids ${instance}`,
          ]),
      `if that machine is of the lost cluster${isOff ? '' : ', and has stopped'}: ${detach}`,
    ],
    ...(mayEnd ? { needsNoWarning: true } : { lasting: true }),
  };
}

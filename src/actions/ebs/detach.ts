import { z } from 'zod';
import { detachVolume, isOff } from '../../changes/index.ts';
import { clusterNamesOf } from '../../inventory/disk-owner.ts';
import { type Disk, disksOfNamespace } from '../../inventory/disks.ts';
import { nodeFactsOf } from '../../inventory/survey.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import type { CloudMachine, CloudVolume } from '../../ports/disks.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { blockedByLife, type HeldDisk, usedByLost } from '../pv/living-cluster.ts';
import { blockedByProtector } from '../pv/others-disks.ts';
import { diskReads } from './disks.ts';

const input = z.strictObject({
  namespace: z.string().min(1).describe('The volumes of its PersistentVolumes, and those made for its claims'),
});

type Input = z.infer<typeof input>;

/** A disk on a machine that is off. */
interface Hanging {
  readonly volume: string;
  readonly disk: CloudVolume;
  readonly instance: string;
  /** Of the machine. */
  readonly state: string;
  readonly isDetaching: boolean;
}

interface Seen {
  readonly hanging: readonly Hanging[];
  /** Disks of the lost cluster that machines still use. Looked for only where something is to be detached. */
  readonly used: readonly HeldDisk[];
}

/**
 * A machine that was stopped keeps its disks, and no other one can attach them (fact 15). Only disks that are surely this cluster's are
 * detached, and only from machines that EC2 calls stopped or terminated, and whose tags name no other cluster. Of all others `pv/rebind` says what to do.
 */
export const ebsDetach = defineAction<ReadWorld, Input, Seen>({
  name: 'ebs/detach',
  summary: 'Detach volumes from machines that are stopped or terminated',
  kind: 'converge',
  input,
  touches: ({ namespace }) => [
    { endpoint: 'aws', verbs: ['DetachVolume'], kinds: ['Volume'], worst: 'disruptive' },
    ...diskReads(namespace),
  ],
  observe,
  plan,
});

async function observe(given: Input, world: ReadWorld, situation: Situation, only?: readonly string[]): Promise<Seen> {
  const hanging = await hangingIn(given, world, situation, only);
  if (only || !situation.cluster?.lost || hanging.every(({ isDetaching }) => isDetaching)) return { hanging, used: [] };
  const nodes = await world.kube(situation.endpoint).facts('v1', 'Node', {}, nodeFactsOf);
  return { hanging, used: await usedByLost(world, situation, nodes) };
}

async function hangingIn(
  { namespace }: Input,
  world: ReadWorld,
  situation: Situation,
  only?: readonly string[],
): Promise<Hanging[]> {
  const { disks } = await disksOfNamespace(namespace, world, situation);
  const own = disks.filter(({ owner }) => owner.is === 'target');
  const chosen = new Set(Object.values(situation.choices ?? {}));
  const byClaim = Map.groupBy(own, ({ volume }) => volume.madeFor.name);
  // a copy has the tags of its original, also if another cluster made it. So a person must first say which disk of a claim is right
  const isOpen = ({ volume, pv }: Disk): boolean =>
    !pv &&
    volume.snapshotId !== undefined &&
    !chosen.has(volume.id) &&
    (byClaim.get(volume.madeFor.name)?.length ?? 0) > 1;
  // the name of a PersistentVolume may stand for this disk; the id of another disk or of a snapshot does not
  const isRejected = ({ volume, pv }: Disk): boolean =>
    !pv &&
    !chosen.has(volume.id) &&
    /^(?:vol|snap)-/.test(situation.choices?.[`${namespace}/${volume.madeFor.name ?? ''}`] ?? '');
  const attached = own
    .filter((disk) => !isOpen(disk) && !isRejected(disk))
    .flatMap(({ volume }) => volume.attachments.map((one) => ({ ...one, volume: volume.id, disk: volume })))
    .filter((one) => one.state !== 'detached' && (only?.includes(keyOf(one)) ?? true));
  if (attached.length === 0) return [];
  const machines = await world.cloud.instances([...new Set(attached.map(({ instance }) => instance))]);
  const off = new Map(machines.filter(isOff).map((one) => [one.id, one]));
  const isTagged = [...off.values()].some(({ clusters }) => clusters.length > 0);
  const nodes = isTagged ? await world.kube(situation.endpoint).facts('v1', 'Node', {}, nodeFactsOf) : [];
  const ours = new Set(nodes.map(({ instance }) => instance));
  return attached.flatMap(({ volume, disk, instance, state: attachment }) => {
    const machine = off.get(instance);
    if (!machine || (!ours.has(instance) && namesOtherCluster(machine, disk, situation))) return [];
    return [{ volume, disk, instance, state: machine.state, isDetaching: attachment === 'detaching' }];
  });
}

/** Another cluster may have got the disk since, and may have stopped its node only for the night. */
function namesOtherCluster({ clusters }: CloudMachine, disk: CloudVolume, { cluster }: Situation): boolean {
  const own = [...disk.clusters, ...(cluster?.lost ?? []), clusterNamesOf(cluster?.eksArn, []).name];
  return clusters.length > 0 && !clusters.some((name) => own.includes(name));
}

/** With Multi-Attach one disk is on several machines. */
function keyOf({ volume, instance }: Pick<Hanging, 'volume' | 'instance'>): string {
  return `${volume} ${instance}`;
}

const OF_OTHERS = {
  harm: 'would detach a disk of that target',
  next: 'if it is a disk of that other cluster, leave this step out, and detach your own disks by hand: --skip STEP --because "…"',
};

function plan({ namespace }: Input, { hanging, used }: Seen, situation: Situation): Planned {
  // a stopped node does not show that its cluster is gone
  const stop =
    blockedByLife(used, situation) ??
    blockedByProtector(
      hanging.map(({ disk }) => disk),
      situation,
      OF_OTHERS,
    );
  if (stop) return stop;
  if (hanging.length === 0)
    return { effect: 'satisfied', because: `no disk of ${namespace} is left that drctl can safely detach` };
  const disks = `${counted(hanging.length, 'disk')} of ${namespace}`;
  const wrong = `${disks} ${hanging.length === 1 ? 'is on a machine that is' : 'are on machines that are'} off`;
  return { effect: 'changes', items: hanging.map(itemOf), because: wrong, wrong };
}

function itemOf(one: Hanging): Item {
  const { volume, instance, state } = one;
  return one.isDetaching
    ? { key: keyOf(one), changes: [], ready: 0, because: `waits for EC2 to detach ${volume}` }
    : {
        key: keyOf(one),
        changes: [detachVolume(volume, instance)],
        ready: 1,
        because: `${volume} is on ${instance}, which is ${state}`,
      };
}

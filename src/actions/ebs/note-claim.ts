import { z } from 'zod';
import { tagResource } from '../../changes/index.ts';
import { isNamed } from '../../inventory/candidate.ts';
import { choicesIn } from '../../inventory/choices.ts';
import { type Disk, disksIn } from '../../inventory/disks.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { claimIn } from '../../inventory/strays.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { isDrctlError } from '../../model/errors.ts';
import { MOVED_TAGS } from '../../model/owner-tags.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { diskReads, doubtsOf } from './disks.ts';

const input = z.strictObject({
  namespace: z.string().min(1).describe('Where the claims live'),
  claims: z
    .array(z.string().min(1))
    .optional()
    .describe('Claims that are on their right disks, beside those for which a person chose one with --choose'),
});

type Input = z.infer<typeof input>;

/**
 * The tags of the driver name the claim that a disk was made for, and drctl never changes them. Once the cluster is lost, they are all that is
 * left: they would lead a claim that was moved to its earlier disk. So a disk that a person gave to another claim gets tags that say so.
 * No other disk gets them: a claim that is on a wrong disk must not look right afterwards.
 */
export const ebsNoteClaim = defineAction<ReadWorld, Input, readonly Disk[]>({
  name: 'ebs/note-claim',
  summary: 'Tag each disk that was given to another claim with the name of that claim',
  kind: 'converge',
  input,
  touches: ({ namespace }) => [
    { endpoint: 'aws', verbs: ['CreateTags', 'DeleteTags'], kinds: ['Volume'], worst: 'safe' },
    ...diskReads(namespace),
  ],
  observe,
  plan,
});

async function observe({ namespace, claims = [] }: Input, world: ReadWorld, situation: Situation): Promise<Disk[]> {
  const { endpoint, cluster, choices } = situation;
  const chosen = new Map(Object.entries(choicesIn(namespace, choices)));
  const names = new Set([...claims, ...chosen.keys()]);
  if (names.size === 0) return [];
  const pvs = await world.kube(endpoint).facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const bound = pvs.filter(({ phase, claim }) => phase === 'Bound' && claim?.namespace === namespace && names.has(claim.name)); // prettier-ignore
  const ids = bound.flatMap(({ handle }) => ec2VolumeIdOf(handle) ?? []);
  try {
    const disks = await disksIn(world.cloud, pvs, { endpoint, cluster, ids, asked: [] });
    // an earlier PersistentVolume may be on the same disk
    const over = new Map(bound.map((pv) => [ec2VolumeIdOf(pv.handle), pv]));
    return disks.flatMap((disk) => {
      const pv = over.get(disk.volume.id);
      const choice = chosen.get(pv?.claim?.name ?? '');
      // a choice is not yet a move: the step that moves the claim may have been skipped or undone
      return pv && (choice === undefined || isNamed({ pv, cloud: disk.volume }, choice)) ? { ...disk, pv } : [];
    });
  } catch (error) {
    if (isDrctlError(error, 'NotConfigured')) return [];
    throw error;
  }
}

function plan({ namespace }: Input, disks: readonly Disk[]): Planned {
  const moved = disks.filter(({ volume, pv }) => {
    const noted = claimIn(volume);
    return noted?.namespace !== namespace || noted.name !== pv?.claim?.name;
  });
  const items = moved.filter(({ owner }) => owner.is === 'target').map((disk) => itemOf(disk, namespace));
  const doubts = doubtsOf(moved, 'cluster unknown, not tagged');
  if (items.length === 0) return { effect: 'satisfied', because: `no disk of ${namespace} needs the name of its claim${doubts}` }; // prettier-ignore
  return { effect: 'changes', items, because: `the tags of ${counted(items.length, 'disk')} of ${namespace} do not name the claim that is on it now${doubts}` }; // prettier-ignore
}

function itemOf({ volume, pv }: Disk, namespace: string): Item {
  const name = pv?.claim?.name ?? '';
  const set = { [MOVED_TAGS.namespace]: namespace, [MOVED_TAGS.name]: name };
  const before = Object.fromEntries(Object.keys(set).map((key) => [key, volume.tags[key] ?? null]));
  const change = tagResource({ resource: { kind: 'Volume', id: volume.id }, set, before });
  return { key: volume.id, changes: [change], ready: 1, because: `claim ${namespace}/${name} is on it` };
}

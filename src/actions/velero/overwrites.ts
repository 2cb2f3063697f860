import { claimFactsOf } from '../../inventory/claim.ts';
import { isThere } from '../../inventory/disks.ts';
import { type CopiedFiles, copiedFiles } from '../../inventory/file-backups.ts';
import { isMadeAfter, isReleasedSince } from '../../inventory/lately.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { taggedDisks } from '../../inventory/strays.ts';
import type { Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import { veleroLabel } from '../../model/velero-label.ts';
import { type ReadWorld, targetTime } from '../../ports/read-world.ts';
import type { Chosen } from './choose-backup.ts';
import type { BackupFacts } from './survey.ts';

interface Asked {
  readonly namespace: string;
  readonly selector?: Readonly<Record<string, string>> | undefined;
  readonly include?: readonly string[] | undefined;
  readonly exclude: readonly string[];
  readonly volumes: 'never' | 'restore-data';
}

/** What a restore could write to, though nobody has asked for that. */
export interface Exposed {
  /** By the `veleroLabel` of a backup: claims whose files it has with their pods, and which the restore would not make anew. */
  readonly claims: CopiedFiles;
  /** Names of old PersistentVolumes that somebody has freed since the disaster: any claim that fits can get one. */
  readonly freed: readonly string[];
  /** Disks of other clusters, made for claims of a namespace of this name. */
  readonly disks: readonly { readonly id: string; readonly claim: string; readonly clusters: readonly string[] }[];
}

export async function exposedBy(
  given: Asked,
  pvs: readonly PvFacts[],
  world: ReadWorld,
  situation: Situation,
): Promise<Exposed> {
  const { namespace } = given;
  const kube = world.kube(situation.endpoint);
  const files = bringsPods(given)
    ? await copiedFiles(namespace, kube, { only: 'PodVolumeBackup' })
    : new Map<string, Set<string>>();
  const live = files.size === 0 ? [] : await kube.facts('v1', 'PersistentVolumeClaim', { namespace }, claimFactsOf);
  const reserved = pvs.flatMap(({ phase, claim }) =>
    phase === 'Available' && claim?.namespace === namespace ? claim.name : [],
  );
  const there = new Set([...live.map(({ name }) => name), ...reserved]);
  // a restore without volumes makes no claim: its pod waits, and the files go into whatever another step brings back
  const claims = [...files].map(
    ([backup, names]) =>
      [backup, new Set([...names].filter((name) => given.volumes === 'never' || there.has(name)))] as const,
  );
  const found = given.volumes === 'never' ? [] : await taggedDisks([namespace], pvs, world, situation);
  const disks = found
    .filter(({ owner, volume }) => owner.is === 'other' && isThere(volume))
    .map(({ volume: { id, madeFor, clusters } }) => ({ id, claim: madeFor.name ?? '', clusters }));
  const { impactAt } = situation;
  const when = { now: targetTime(world), ...(impactAt !== undefined && { since: impactAt }) };
  const freed = pvs.filter((pv) => !pv.claim && !isMadeAfter(pv.createdAt, impactAt) && isReleasedSince(pv, when));
  const isRisked = given.volumes !== 'never' && files.size > 0;
  return { claims: new Map(claims), freed: isRisked ? freed.map(({ name }) => name) : [], disks };
}

/** Velero writes the files of a backup only into the claims of a pod that it restores (velero docs: file-system-backup, "How Backup and Restore Work"). */
export function bringsPods({ include, exclude }: Pick<Asked, 'include' | 'exclude'>): boolean {
  const isAmong = (names: readonly string[]): boolean => names.some((name) => /^(?:\*|pods?|po)$/i.test(name));
  return isAmong(include ?? ['*']) && !isAmong(exclude);
}

/** `copied` are the claims of which the backup is known to have a copy. */
export function overwritesOf(
  given: Asked,
  backup: BackupFacts,
  exposed: Exposed,
  copied: readonly string[],
): Chosen['guards'] {
  return [...overFiles(given, backup, exposed), ...overFreed(backup, exposed), ...overDisks(backup, exposed, copied)];
}

/** Velero makes a claim for files without the name of a volume, so Kubernetes gives it a free one if there is any. */
function overFreed({ name }: BackupFacts, { claims, freed }: Exposed): Chosen['guards'] {
  const [first] = freed;
  if (first === undefined || !claims.has(veleroLabel(name))) return [];
  return [
    {
      guard: { name: 'freed', object: name, evidence: digestOf([...freed]), overridable: true },
      because: `somebody has freed ${first}${freed.length > 1 ? ` and ${freed.length - 1} more` : ''}. A restored claim can get that volume, and Velero would write old files over its data`,
      next: [`if it has the data of a claim, take it back with pv/rebind: --choose NAMESPACE/CLAIM=${first}`],
    },
  ];
}

/** For each pod that it restores, Velero writes the files of the backup into the claims of that pod, also into one that was there (velero#8047). */
function overFiles({ selector }: Asked, { name }: BackupFacts, { claims }: Exposed): Chosen['guards'] {
  const names = [...(claims.get(veleroLabel(name)) ?? [])].toSorted();
  if (names.length === 0) return [];
  return [
    {
      // which pods of a backup have the labels, only a person can tell
      guard: { name: 'overwrites', object: name, evidence: digestOf(names), overridable: selector !== undefined },
      because: `backup ${name} has files of claim ${names.join(', ')}. With its pod, Velero would write these old files over the data of that claim`,
      next: [
        'if no files are to come back, add to the step: exclude: [pods]',
        selector === undefined
          ? 'else give the step a selector that leaves that pod out'
          : 'if the selector leaves that pod out: override it',
      ],
    },
  ];
}

/** Of a volume without a copy Velero restores the PersistentVolume as it was, on its old disk (velero docs: restore-reference, "Restoring Persistent Volumes"). */
function overDisks(
  { name, isFound, copies }: BackupFacts,
  { disks }: Exposed,
  copied: readonly string[],
): Chosen['guards'] {
  const bare = disks.filter(({ claim }) => !copied.includes(claim));
  const [first] = bare;
  if (!first || (isFound !== true && copies + copied.length > 0)) return [];
  return [
    {
      guard: { name: 'their-disk', object: name, evidence: digestOf(bare.map(({ id }) => id)), overridable: true },
      because: `drctl sees no copy of claim ${first.claim} in backup ${name}. If that backup is of cluster ${first.clusters.join(' and ')}, Velero puts the claim on its disk ${first.id}, and pods here write to that`,
      next: [
        `see what it holds: velero backup describe ${name} --details`,
        'if this cluster takes the place of that one, say so: --lost-cluster NAME',
      ],
    },
  ];
}

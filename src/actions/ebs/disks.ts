import { isAssumed } from '../../inventory/disk-owner.ts';
import { type Disk, disksOfNamespace, isThere, type NamespaceDisks } from '../../inventory/disks.ts';
import { notedClaimOf, notedDisksIn } from '../../inventory/noted-disks.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { ec2VolumeIdOf, isEbs } from '../../inventory/volume-handle.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { Scope } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { isHeldBy } from '../../model/owner-tags.ts';
import type { Evidence } from '../../model/question.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { onEitherCluster } from '../scopes.ts';

/** What is read to tell the volumes of a namespace. */
export function diskReads(namespace: string, moreKinds: readonly string[] = []): Scope[] {
  const read = { verbs: [], worst: 'safe', atMost: 0 } as const;
  return [
    ...onEitherCluster({ ...read, kinds: ['PersistentVolume'] }),
    ...onEitherCluster({ ...read, kinds: ['PersistentVolumeClaim', ...moreKinds], namespaces: [namespace] }),
  ];
}

/**
 * The disks of the namespace, and those without a claim on which a run on this target has noted one of its claims.
 * That run has seen them in this cluster. `only` limits them to these ids.
 */
export async function disksToProtect(
  namespace: string,
  world: ReadWorld,
  situation: Situation,
  only?: readonly string[],
): Promise<NamespaceDisks> {
  const found = await disksOfNamespace(namespace, world, situation, only);
  const known = new Map(found.disks.map((disk) => [disk.volume.id, disk]));
  const ids = only
    ? []
    : (await notedDisksIn(world.cloud)).filter(({ madeFor }) => madeFor.namespace === namespace).map(({ id }) => id);
  const missing = ids.filter((id) => !known.has(id));
  const more = missing.length === 0 ? [] : await unusedDisks(missing, world, situation);
  const isOurs = ({ volume }: Pick<Disk, 'volume'>): boolean =>
    isHeldBy(situation.target, volume.tags) && notedClaimOf(volume)?.namespace === namespace;
  const disks = [...found.disks, ...more.filter(isOurs)].map((disk): Disk =>
    !disk.pv && isOurs(disk) ? { ...disk, owner: { is: 'target' } } : disk,
  );
  return { ...found, disks };
}

async function unusedDisks(ids: readonly string[], world: ReadWorld, { endpoint }: Situation): Promise<Disk[]> {
  const pvs = await world.kube(endpoint).facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const used = new Set(pvs.flatMap(({ handle, claim }) => (claim ? ec2VolumeIdOf(handle) : [])));
  const volumes = await world.cloud.volumes({ ids });
  return volumes.flatMap((volume) =>
    isThere(volume) && !used.has(volume.id) ? { volume, owner: { is: 'target' } } : [],
  );
}

/** Disks of another cluster do not count. */
export function hasNoVolume({ disks, gone, drivers }: NamespaceDisks): boolean {
  return disks.every(({ owner }) => owner.is === 'other') && gone.length + drivers.length === 0;
}

/** Snapshots show that region and account are right. So the run goes on, and protects what else is left. */
export function onlySnapshots(namespace: string, count: number): Planned {
  return {
    effect: 'satisfied',
    because: `no volume of ${namespace} is found; EC2 has ${counted(count, 'snapshot')} of them`,
  };
}

/** Where no disk is found: in another region, or under another account, or never there. */
const SEE_DISKS = 'see all disks that the target shows, and its region: drctl volumes';

/** Where the namespace is on none. Volumes of other drivers are no fault: drctl takes no copies of them, and says so. */
export function withoutDisks(
  namespace: string,
  drivers: readonly string[],
  doubts: string,
  disks: readonly Disk[],
): Planned {
  const others = [...new Set(disks.flatMap(({ volume }) => volume.clusters))].toSorted();
  const none = `no PersistentVolume of namespace ${namespace} is on an EC2 volume`;
  if (drivers.length === 0)
    return {
      effect: 'blocked',
      because: `${none}, and none has the tags of its claims${doubts}`,
      next: [
        ...(others.length === 0
          ? []
          : [
              `disks of ${namespace} have tags of cluster ${others.join(' or ')}. Only if this cluster takes the place of that one: --lost-cluster NAME`,
            ]),
        SEE_DISKS,
        'see all snapshots, also those without tags: aws ec2 describe-snapshots --owner-ids self',
        `if you know a disk or a snapshot of a claim: --choose ${namespace}/CLAIM=ID`,
        'if no disk of this run is in AWS, namespace-deleted and cluster-lost need a new run with --param ebs=false',
        'if the disks of this namespace are gone or are not in AWS, leave this step out. It then does nothing for a disk that you find later: --skip STEP --because "…"',
      ],
      evidence: doubtsEvidence(disks),
    };
  return { effect: 'satisfied', because: `${none}${doubts}`, mind: uncopiedText(drivers) };
}

export function uncopiedText(drivers: readonly string[]): string {
  const kinds = drivers.map((one) => (isEbs(one) ? `${one} without a valid id` : one));
  return `volumes of ${kinds.join(' and ')} have no snapshot: keep copies by the means of that driver`;
}

/** How many volumes a sentence names; the evidence has them all. */
const NAMED = 3;

/** What becomes of volumes that are not surely this cluster's, for the sentence that sums a plan up. */
export function doubtsOf(disks: readonly Disk[], unclear: string): string {
  const say = (is: 'unclear' | 'other', what: string): string => {
    const ids = disks.flatMap(({ volume, owner }) => (owner.is === is ? volume.id : []));
    const more = ids.length > NAMED ? ` and ${ids.length - NAMED} more` : '';
    return ids.length === 0 ? '' : `; ${what}: ${ids.slice(0, NAMED).join(', ')}${more}`;
  };
  const perhaps = disks.some(({ owner }) => isAssumed(owner)) ? 'probably ' : '';
  return `${say('unclear', unclear)}${say('other', `${perhaps}another cluster's, left alone`)}`;
}

export function doubtsEvidence(disks: readonly Disk[]): Evidence[] {
  const rows = disks.flatMap(({ volume, pv, owner }) => {
    if (owner.is === 'target') return [];
    const claim = `${volume.madeFor.namespace ?? '?'}/${volume.madeFor.name ?? '?'}`;
    const whose = owner.is === 'other' ? `${isAssumed(owner) ? 'probably ' : ''}another cluster's` : 'nobody can tell';
    return [[volume.id, claim, pv?.name ?? '-', `${volume.sizeGiB}Gi`, volume.createTime, whose, owner.because]];
  });
  if (rows.length === 0) return [];
  const columns = ['volume', 'made for', 'PV', 'size', 'made', 'whose', 'because'];
  return [{ title: "Volumes that are not surely this cluster's", columns, rows }];
}

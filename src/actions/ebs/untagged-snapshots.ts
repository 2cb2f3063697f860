import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { isThere, type OwnedSnapshot } from '../../inventory/disks.ts';
import { dumpedClaimsIn } from '../../inventory/dumped-claims.ts';
import { textAt } from '../../inventory/fields.ts';
import { lacksMember } from '../../inventory/operators/members.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { claimsOfContents, contentsOf } from '../../inventory/volume-snapshots.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { RIGHTS_COMMAND } from '../../model/errors.ts';
import { counted } from '../../model/counted.ts';
import { digestOf } from '../../model/digest.ts';
import type { CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { type Choice, newestOfEach } from './choose-snapshot.ts';
import type { Holders } from './holders.ts';
import type { MovedDisk } from './moved-snapshots.ts';

/**
 * Snapshots that something else than their tags ties to a claim, each as if it had these tags. A PersistentVolume of the manifests names the
 * disk, a VolumeSnapshot names the claim, or a person has chosen the snapshot. Ids are easily mixed up. So against a tag only a choice counts,
 * and only if a PersistentVolume says, or said, that the claim had that disk. `objects` are the manifests, and what `csiObjects` has read.
 */
export async function untaggedSnapshots(
  namespace: string,
  claims: readonly ExpectedClaim[],
  {
    objects,
    pvs,
    byHand,
  }: {
    readonly objects: readonly KubeObject[];
    readonly byHand: readonly MovedDisk[];
    readonly pvs: readonly PvFacts[];
  },
  world: ReadWorld,
): Promise<OwnedSnapshot[]> {
  const dumped = dumpedClaimsIn(objects, namespace).filter((one) => one.namespace === namespace);
  const byDisk = new Map(dumped.flatMap(({ disk, name }) => (disk === undefined ? [] : [[disk, name] as const])));
  // pv/rebuild gives the claim such a disk itself, which is newer than any of its snapshots
  const left = byDisk.size === 0 ? [] : await world.cloud.volumes({ ids: [...byDisk.keys()] });
  const usable = new Set(left.filter(isThere).map(({ id }) => id));
  const byCsi = claimsOfContents(namespace, objects);
  const chosen = new Map(claims.flatMap(({ chosen, name }) => (chosen?.startsWith('snap-') ? [[chosen, name]] : [])));
  const ids = [...new Set([...byCsi.keys(), ...chosen.keys()])];
  const named = ids.length === 0 ? [] : await world.cloud.snapshots({ ids });
  // one snapshot tells which disk the claim had, and that disk may have later ones
  for (const { id, volumeId, isCopied } of named) {
    const name = byCsi.get(id);
    if (name !== undefined && !isCopied && !byDisk.has(volumeId)) byDisk.set(volumeId, name);
  }
  const found = [named, byDisk.size === 0 ? [] : await world.cloud.snapshots({ from: [...byDisk.keys()] })];
  const had = new Set([
    ...byHand.map(({ claim, noted }) => `${claim.name} ${noted.volumeId}`),
    ...dumped.map(({ name, disk }) => `${name} ${disk ?? ''}`),
    ...pvs.flatMap(({ claim, handle }) =>
      claim?.namespace === namespace ? `${claim.name} ${ec2VolumeIdOf(handle) ?? ''}` : [],
    ),
  ]);
  const claimOf = ({ id, volumeId, madeFor }: CloudSnapshot): string | undefined => {
    const name = chosen.get(id);
    if (madeFor.name !== undefined) return had.has(`${name ?? ''} ${volumeId}`) ? name : undefined;
    return name ?? (usable.has(volumeId) ? undefined : (byCsi.get(id) ?? byDisk.get(volumeId)));
  };
  return [...new Map(found.flat().map((one) => [one.id, one])).values()].flatMap((one): OwnedSnapshot[] => {
    const name = claimOf(one);
    return name === undefined ? [] : [{ snapshot: { ...one, madeFor: { namespace, name } }, owner: { is: 'target' } }];
  });
}

/** What may not be read is not taken for "nothing there" (promise 5): a VolumeSnapshot may lead to newer data than any tag. */
export function blockedByUnread(
  namespace: string,
  claims: readonly string[],
  situation: Situation,
): Planned | undefined {
  const guard: Guard = { name: 'unread', object: namespace, evidence: digestOf([namespace]), overridable: true };
  const [first] = claims;
  if (first === undefined || isOverridden(guard, situation)) return undefined;
  const more = claims.length > 1 ? ` and ${claims.length - 1} more claims` : '';
  return {
    effect: 'blocked',
    because: `you may not list VolumeSnapshots and their contents, and one of them may have the newest data of ${namespace}/${first}${more}`,
    next: [
      `ask an administrator for the right to list volumesnapshots and volumesnapshotcontents. This prints it: ${RIGHTS_COMMAND}`,
      `if nobody took VolumeSnapshots in ${namespace}: override it`,
    ],
    guards: [guard],
  };
}

export interface Orphan extends CloudSnapshot {
  /** The name of its VolumeSnapshot. Schedules often put the name of the claim into it. */
  readonly called: string;
}

/**
 * Snapshots whose VolumeSnapshot has gone with the namespace, and whose claim nothing else tells: neither `known`, nor the tags of a disk that is
 * still there. `objects` are the manifests, and what `csiObjects` has read.
 */
export async function orphanedSnapshots(
  namespace: string,
  objects: readonly KubeObject[],
  known: readonly OwnedSnapshot[],
  { cloud }: ReadWorld,
  { choices = {} }: Pick<Situation, 'choices'>,
): Promise<readonly Orphan[]> {
  const tied = new Set(known.map(({ snapshot }) => snapshot.id));
  // a person has said whose disk that was
  const chosen = known.filter(({ snapshot }) => Object.values(choices).includes(snapshot.id) && !snapshot.isCopied);
  const contents = contentsOf(namespace, objects);
  const ids = [...contents.keys()].filter((id) => !tied.has(id));
  const found =
    ids.length === 0 ? [] : (await cloud.snapshots({ ids })).filter(({ madeFor }) => madeFor.name === undefined);
  const disks =
    found.length === 0 ? [] : await cloud.volumes({ ids: [...new Set(found.map(({ volumeId }) => volumeId))] });
  const there = new Set(disks.filter((one) => isThere(one) && one.madeFor.name !== undefined).map(({ id }) => id));
  return found
    .filter(({ volumeId }) => !there.has(volumeId) && !chosen.some(({ snapshot }) => snapshot.volumeId === volumeId))
    .map((one) => ({ ...one, called: textAt(contents.get(one.id), 'spec', 'volumeSnapshotRef', 'name') ?? '' }));
}

/** A database that lacks a member. Only volumes tell the names of its claims, so no claim is missed. */
export interface Short {
  readonly namespace: string;
  /** Its kind and name. */
  readonly database: string;
}

/** The first such one. `claims` are the names of all that are known. */
export function shortAmong(
  namespace: string,
  claims: readonly string[],
  manifests: readonly KubeObject[],
): Short | undefined {
  const found = manifests.find((one) => lacksMember(one, claims, manifests));
  return found && { namespace, database: `${found.kind} ${found.metadata.name}` };
}

/** `tagged`: the claim is to get this one, to which only its tags lead. */
type Doubted = Choice & { readonly tagged?: CloudVolume };

function byTagsAlone({ claim, all: [only, ...more] }: Holders): Doubted[] {
  return only && 'disk' in only && only.by === 'tags' && more.length === 0 ? [{ claim, tagged: only.disk }] : [];
}

/** Nobody is to give a claim up, or to take an older snapshot or disk of it, while such a snapshot may have its data. */
export function blockedByOrphans(
  choices: readonly Choice[],
  {
    orphans,
    short,
    holders,
  }: { readonly orphans: readonly Orphan[]; readonly short: Short | undefined; readonly holders: readonly Holders[] },
  situation: Situation,
): Planned | undefined {
  const laterThan = ({ only, tagged }: Doubted) =>
    newestOfEach(orphans).filter(({ startTime }) => startTime > (only?.startTime ?? tagged?.createTime ?? ''));
  const member: Choice[] = short ? [{ claim: { namespace: short.namespace, name: 'CLAIM' } }] : [];
  const all: Doubted[] = [...choices, ...member, ...holders.flatMap(byTagsAlone)];
  const choice = all.find((one) => !(one.several ?? one.pending ?? one.claim.chosen) && laterThan(one).length > 0);
  if (!choice) return undefined;
  const { claim, only, tagged } = choice;
  const state = tagged
    ? `has only ${tagged.id}, made ${tagged.createTime.slice(0, 16)}Z, and may have had a later disk`
    : 'has no volume';
  const newest = [...laterThan(choice), ...(only ? [only] : [])];
  // of all, so that an override holds while the step goes from claim to claim
  const evidence = digestOf(orphans.map(({ id }) => id).toSorted());
  const guard: Guard = { name: 'orphans', object: claim.namespace, evidence, overridable: true };
  if (isOverridden(guard, situation)) return undefined;
  const of = `${claim.namespace}/${claim.name}`;
  const nameOf = ({ id }: CloudSnapshot): string =>
    orphans.flatMap((one) => (one.id === id && one.called ? ` (VolumeSnapshot ${one.called})` : [])).join();
  return {
    effect: 'blocked',
    because: `${short && member.includes(choice) ? `a member of ${short.database}` : of} ${state}. VolumeSnapshots of ${claim.namespace} have left snapshots of ${counted(laterThan(choice).length, 'disk')}, and nothing says of which claim each is`,
    next: [
      ...newest.map(
        (one) => `if ${one.volumeId} was its disk, as of ${one.startTime}${nameOf(one)}: --choose ${of}=${one.id}`,
      ),
      ...(tagged ? [`if ${tagged.id} is right: --choose ${of}=${tagged.id}`] : []),
      'if none of them is needed: override it',
    ],
    guards: [guard],
    lasting: true,
  };
}

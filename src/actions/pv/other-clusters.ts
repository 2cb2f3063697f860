import { snapshotsOfNamespace } from '../../inventory/disks.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { missingMembersOf } from '../../inventory/operators/members.ts';
import { claimIn } from '../../inventory/strays.ts';
import type { Survey } from '../../inventory/survey.ts';
import { isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';
import type { CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { snapshotsOf } from '../next.ts';
import { givingUp } from './blocked-claims.ts';
import { isOfDatabase } from './wanted-claims.ts';

/** Claims that `ebs/restore` can bring back from a snapshot of the target's own. Asked only where another cluster has disks for the namespace. */
export async function copiedClaims(
  namespace: string,
  { cloud, volumes }: Survey,
  world: ReadWorld,
  situation: Situation,
): Promise<string[]> {
  if ((cloud?.elsewhere ?? []).length === 0) return [];
  const found = await snapshotsOfNamespace(namespace, volumes, world, situation);
  return found.flatMap(({ snapshot, owner }) => (owner.is === 'target' ? (claimIn(snapshot)?.name ?? []) : []));
}

/**
 * Names of the claims that disks were made for. A disk keeps its tag when it moves to another cluster, so the disks of other clusters
 * count too. There are two exceptions. If a database has enough members without them, `passedDisksText` warns. If it has
 * no member, pv/rebind asks.
 */
export function taggedClaims(
  { cloud, volumes }: Survey,
  copied: readonly string[],
  { databases, objects }: Readonly<Record<'databases' | 'objects', readonly KubeObject[]>>,
): string[] {
  const namesOf = (disks: readonly CloudVolume[] = []) => disks.flatMap((disk) => claimIn(disk)?.name ?? []);
  const own = namesOf(cloud?.volumes);
  const known = [...own, ...copied, ...volumes.flatMap(({ claim }) => claim?.name ?? [])];
  const settled = databases.filter(
    (one) => missingMembersOf(one, known, objects) === 0 || !known.some((name) => isOfDatabase(name, [one])),
  );
  return [...own, ...namesOf(cloud?.elsewhere).filter((name) => !isOfDatabase(name, settled))];
}

/** The disk of an earlier member may fill the count of a database, while the last primary has the tag of an earlier cluster. */
export function passedDisksText(
  {
    survey,
    databases,
    expected,
  }: Pick<Seen, 'survey' | 'databases'> & { readonly expected: readonly { readonly name: string }[] },
  { cluster }: Pick<Situation, 'cluster'>,
): string | undefined {
  const known = new Set(expected.map(({ name }) => name));
  const [first, ...more] = (survey.cloud?.elsewhere ?? []).flatMap((disk) => {
    const name = claimIn(disk)?.name ?? '';
    return !known.has(name) && isOfDatabase(name, databases) ? { ...disk, name } : [];
  });
  if (!first || cluster?.lost === undefined) return undefined;
  const names = [...new Set([first, ...more].flatMap(({ clusters }) => clusters))].toSorted();
  const flags = [...cluster.lost, ...(names.length > 1 ? ['NAME'] : names)]
    .map((one) => `--lost-cluster ${one}`)
    .join(' ');
  return `Left out: ${first.id} of member ${first.name}${more.length > 0 ? ` and ${more.length} more` : ''}, with tags of cluster ${names.join(' or ')}. If your cluster had taken such a disk over, it may have the NEWEST data. Only then, and before the database starts: ${flags}`;
}

interface Seen {
  readonly survey: Survey;
  readonly copies: readonly CloudSnapshot[];
  readonly databases: readonly KubeObject[];
}

/** One of the databases still has a disk or a snapshot that may be ours. Earlier steps may make a PersistentVolume of it. */
export function hasOwnData({ survey, copies, databases }: Seen): boolean {
  return [...(survey.cloud?.volumes ?? []), ...copies].some((one) =>
    databases.some((database) => operatorOf(database)?.marksOf(database, claimIn(one)?.name ?? '')),
  );
}

/** The cluster that they name may be gone, or be well. One that a person has named already is most likely the right one. */
export function blockedBy(
  disks: readonly CloudVolume[],
  { namespace }: { readonly namespace: string },
  { cluster }: Pick<Situation, 'cluster'>,
): Planned {
  const names = [...new Set(disks.flatMap(({ clusters }) => clusters))].toSorted();
  const found = `${counted(disks.length, 'disk')} of ${namespace} without a PersistentVolume ${disks.length === 1 ? 'is' : 'are'} of cluster ${names.join(' and ')}`;
  // of several, the first in the alphabet may well be a test cluster
  const name = names.length === 1 ? names.join('') : 'NAME';
  const lost = cluster?.lost?.join(' and ');
  if (lost === undefined || names.some((one) => cluster?.lost?.includes(one)))
    return {
      effect: 'blocked',
      because: `${found}, and nothing tells that this one takes its place`,
      next: [`${names.length === 1 ? `only if ${name} is` : 'name'} the cluster that was lost: --lost-cluster ${name}`],
      lasting: true,
    };
  const claim = disks.map(claimIn).find((one) => one !== undefined)?.name ?? 'CLAIM';
  return {
    effect: 'blocked',
    because: `${found}, and not of ${lost}, which you have named with --lost-cluster`,
    next: [
      `see all disks; the claim may have had another name: drctl volumes --namespace ${namespace}`,
      snapshotsOf(namespace),
      `if you find the right disk, or a snapshot: --choose ${namespace}/${claim}=ID`,
      `if ${lost} had taken over disks of ${names.join(' or ')}, and that is gone too: ${[...(cluster?.lost ?? []), name].map((one) => `--lost-cluster ${one}`).join(' ')}`,
      `only if ${lost} was a mistake, and ALL claims are to get the data of ${names.join(' or ')}: --lost-cluster ${name}`,
    ],
    lasting: true,
  };
}

/** Where some disks or snapshots of the lost cluster are there, a claim that only another cluster has a disk for must not keep them from coming back. */
export function mayGiveUp(
  stop: Planned,
  foreign: readonly CloudVolume[],
  { survey: { cloud }, copied }: { readonly survey: Survey; readonly copied: readonly string[] },
): Planned {
  const isSure =
    cloud !== undefined &&
    cloud.volumes.length + copied.length > 0 &&
    foreign.every((one) => cloud.elsewhere?.includes(one));
  if (!isSure || stop.effect !== 'blocked') return stop;
  const claims = new Map(foreign.flatMap((one) => claimIn(one) ?? []).map((claim) => [claim.name, claim]));
  const because = `${stop.because}. If the lost cluster had claim ${[...claims.keys()][0] ?? ''}, drctl has found no other disk of it`;
  return { ...stop, because, guards: [...claims.values()].map(givingUp) };
}

export function isOfGivenUp(disk: CloudVolume, situation: Situation): boolean {
  const claim = claimIn(disk);
  return claim !== undefined && isOverridden(givingUp(claim), situation);
}

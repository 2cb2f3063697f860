import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { snapshotsOfNamespace } from '../../inventory/disks.ts';
import { HOUR } from '../../inventory/lately.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { missingMembersOf } from '../../inventory/operators/members.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { claimIn } from '../../inventory/strays.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';
import type { CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';
import { onlyIfLost, snapshotsOf } from '../next.ts';
import { givingUp } from './blocked-claims.ts';
import type { Found } from './rebuild-table.ts';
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
  // the run takes snapshots of new, empty disks too: only that of a disk which is gone brings data back
  const there = new Set(cloud?.volumes.map(({ id }) => id));
  return found.flatMap(({ snapshot, owner }) =>
    owner.is === 'target' && !there.has(snapshot.volumeId) ? (claimIn(snapshot)?.name ?? []) : [],
  );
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

/** What `pv/rebuild` knows of the claims of a namespace. */
interface Known {
  readonly survey: Survey;
  readonly expected: readonly ExpectedClaim[];
  /** PersistentVolumes that only the manifests have. */
  readonly dumped: readonly KubeObject[];
  /** As `copiedClaims` gives them. */
  readonly copied: readonly string[];
}

/** Stops where a disk of a claim has the tags of another cluster, which may be the lost one. */
export function askAboutOtherCluster(
  found: readonly Found[],
  given: { readonly namespace: string },
  known: Known,
  situation: Situation,
): Planned | undefined {
  const foreign = foreignDisks(found, known, situation);
  if (foreign.length === 0) return askAboutOldDisk(known, situation);
  return mayGiveUp(blockedBy(foreign, given, situation), foreign, known);
}

/** Disks that only their tags tie to these claims, where the tags name a cluster and nothing tells that it was this one. */
function foreignDisks(
  found: readonly Found[],
  { survey: { cloud, volumes }, expected, dumped, copied }: Known,
  situation: Situation,
): CloudVolume[] {
  const unclear = found.flatMap(({ match, bare: { disk, dump } }) =>
    disk && !dump && match.claim.chosen === undefined && cloud?.unclear?.includes(disk.id) ? [disk] : [],
  );
  const theirs = new Set(cloud?.elsewhere?.map(({ id }) => id));
  const usable = dumped.map(pvFactsOf).filter(({ handle = '' }) => !theirs.has(handle));
  const known = [...(cloud?.volumes ?? []).map(claimIn), ...[...usable, ...volumes].map(({ claim }) => claim)];
  const names = new Set([...known, ...found.map(({ match }) => match.claim)].map((claim) => claim?.name));
  const missing = new Set(
    expected.flatMap(({ name, chosen }) =>
      names.has(name) || copied.includes(name) || chosen !== undefined ? [] : [name],
    ),
  );
  const elsewhere = (cloud?.elsewhere ?? []).filter((disk) => missing.has(claimIn(disk)?.name ?? ''));
  return [...unclear, ...elsewhere.filter((disk) => !isOfGivenUp(disk, situation))].filter(
    ({ clusters }) => clusters.length > 0,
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
      next: [names.length === 1 ? onlyIfLost(name) : 'name the cluster that was lost: --lost-cluster NAME'],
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
function mayGiveUp(stop: Planned, foreign: readonly CloudVolume[], { survey: { cloud }, copied }: Known): Planned {
  const isSure =
    cloud !== undefined &&
    cloud.volumes.length + copied.length > 0 &&
    foreign.every((one) => cloud.elsewhere?.includes(one));
  if (!isSure || stop.effect !== 'blocked') return stop;
  const claims = new Map(foreign.flatMap((one) => claimIn(one) ?? []).map((claim) => [claim.name, claim]));
  const because = `${stop.because}. If the lost cluster had claim ${[...claims.keys()][0] ?? ''}, drctl has found no other disk of it`;
  return { ...stop, because, guards: [...claims.values()].map(givingUp) };
}

function isOfGivenUp(disk: CloudVolume, situation: Situation): boolean {
  const claim = claimIn(disk);
  return claim !== undefined && isOverridden(givingUp(claim), situation);
}

/**
 * A deployer may have started a claim on an empty disk before anybody has named the lost cluster. That disk must not hide the old one. The incident
 * start is often the time at which somebody noticed, so the hour before it counts too. A disk that a machine holds is most likely of a living cluster.
 */
function askAboutOldDisk(
  { survey: { cloud, volumes }, expected, copied }: Known,
  situation: Situation,
): Planned | undefined {
  const { cluster, impactAt = '' } = situation;
  if (cluster?.lost !== undefined || !cloud?.elsewhere) return undefined;
  const byClaim = (disks: readonly CloudVolume[]) => Map.groupBy(disks, (disk) => claimIn(disk)?.name);
  const [own, theirs] = [byClaim(cloud.volumes), byClaim(cloud.elsewhere)];
  const beganEmpty = ({ snapshotId, createTime }: CloudVolume): boolean =>
    snapshotId === undefined && Date.parse(createTime) + HOUR > Date.parse(impactAt);
  // the old disk of a claim may have the tags of an earlier name, and then only its PersistentVolume leads to it
  const older = new Set<string | undefined>(cloud.volumes.flatMap((disk) => (beganEmpty(disk) ? [] : disk.id)));
  const withOld = new Set(
    volumes.flatMap(({ claim, handle }) => (older.has(ec2VolumeIdOf(handle)) ? claim?.name : [])),
  );
  for (const claim of expected.filter(({ name }) => !withOld.has(name))) {
    const { namespace, name, chosen } = claim;
    const [first, ...more] = own.get(name) ?? [];
    if (!first || ![first, ...more].every(beganEmpty) || chosen !== undefined || copied.includes(name)) continue;
    const old = theirs
      .get(name)
      ?.find((one) => one.state === 'available' && Date.parse(one.createTime) < Date.parse(first.createTime));
    if (!old || isOfGivenUp(old, situation)) continue;
    return {
      effect: 'blocked',
      because: `${first.id} of claim ${namespace}/${name} began empty at ${first.createTime.slice(0, 16)}Z. ${old.id} was made for that claim before, in cluster ${old.clusters.join(' and ')}, and no machine uses it`,
      next: [...old.clusters.map(onlyIfLost), `if ${first.id} has the data: --choose ${namespace}/${name}=${first.id}`],
      guards: [givingUp(claim)],
      lasting: true,
    };
  }
  return undefined;
}

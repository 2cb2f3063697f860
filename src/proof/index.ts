import { isBoundByHand } from '../inventory/bound-by-hand.ts';
import { type ClaimFacts, claimFactsOf } from '../inventory/claim.ts';
import { emptyCopies, firstSources, sourcesOf } from '../inventory/copies.ts';
import { isThere, snapshotsByCsi } from '../inventory/disks.ts';
import { foreignDisks } from '../inventory/foreign-disks.ts';
import { isMadeAfter, SECOND } from '../inventory/lately.ts';
import { type PvFacts, pvFactsOf } from '../inventory/persistent-volume.ts';
import { withOwners } from '../inventory/strays.ts';
import { successorsOf } from '../inventory/successors.ts';
import { nodeFactsOf } from '../inventory/survey.ts';
import { unlessNoCloud } from '../inventory/unless-no-cloud.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import { podFactsOf } from '../inventory/workloads.ts';
import { alongsideFlags } from '../model/alongside.ts';
import { counted } from '../model/counted.ts';
import { isDrctlError, messageOf } from '../model/errors.ts';
import { FINAL_COMMANDS, inPlace } from '../model/in-context.ts';
import { withVolumesFlags } from '../model/volumes-command.ts';
import type { Finding, RecoveredPlace } from '../model/proof.ts';
import type { Prover, Recovered } from '../ports/prover.ts';
import type { CloudVolume } from '../ports/disks.ts';
import { type KubeReader, type ReadWorld, targetTime } from '../ports/read-world.ts';
import { applicationsOf, applicationsOnHub, ARGO } from './applications.ts';
import { broughtFindings, expectedFindings } from './brought.ts';
import { claimFindings } from './claims.ts';
import { connectionFindings } from './connections.ts';
import { copiesOfClaims } from './copies-of-claims.ts';
import { endangeredFindings } from './endangered.ts';
import { diskOf } from './ground.ts';
import { folderFindings } from './folders.ts';
import { idleDatabaseFindings, idleSetFindings } from './idle-members.ts';
import { laterMemberFindings, laterNameFindings } from './later-members.ts';
import { type FromManifests, meantIn, type Resource } from './manifests.ts';
import { misusedFindings } from './misused-disks.ts';
import { missingFindings, unmadeFindings } from './missing.ts';
import { newSecretFindings } from './new-secrets.ts';
import { oldTagFindings } from './old-tags.ts';
import { snapshotsBeside } from './other-snapshots.ts';
import { releaseFindings } from './releases.ts';
import { findingsAmong, deployerFindings, unlistedFinding } from './deployers.ts';
import { overwrittenFindings } from './overwritten.ts';
import { otherNamespaceFindings } from './other-namespaces.ts';
import { type Place, withNamed } from './places.ts';
import { patroniFindings } from './patroni.ts';
import { leftBehind } from './unnamed-cluster.ts';
import { scratchOf } from './scratch.ts';
import { splitFindings } from './split-zones.ts';
import { unattachedFindings } from './unattached.ts';
import { unmountedFindings } from './unmounted.ts';
import { underWayFindings } from './under-way.ts';
import { snapshotFindings } from './volume-snapshots.ts';
import { beforeIn, crossedFindings, shrunkFindings, vanishedFindings } from './volumes-before.ts';
import { withoutPods } from './without-pods.ts';
import {
  hasClaim,
  isMadeBy,
  isNamedAfter,
  type Pod,
  podOf,
  type Workload,
  workloadFindings,
  workloadOf,
  WORKLOADS,
} from './workloads.ts';

export const prove: Prover = async (recovered, world) => {
  const { places, manifests, setAside = [], onlyData } = recovered;
  const said = await meantIn(manifests, world);
  const { meant, databases, destinations, unread } = said;
  const named = withNamed(places, [...meant, ...databases]);
  // in the destination of a deployer, only the claims are judged
  const looked = withNamed(named, destinations);
  const found = looked.map(async (place) => {
    const findings = await seen(async () => {
      const claims = await claimsIn(place, recovered, said, world);
      const there = [
        ...(place.isNamedOnly ? forAnotherRun(claims, place.namespace) : claims),
        ...(onlyData || !named.includes(place) ? [] : await workloadsIn(place, recovered, said, world)),
      ];
      return there.length > 0 || place.isNamedOnly || onlyData
        ? there
        : [{ state: 'bad', text: `Namespace ${place.namespace} has no claim and no pod` }];
    });
    return findings.map((one) => withPlace(one, place.endpoint, recovered));
  });
  if (onlyData) return [...unread, ...(await Promise.all(found)).flat()];
  const gone = seen(async () => goneFindings(setAside, await disksOf(setAside.filter(isEbsId), world)));
  const own = places.flatMap(({ endpoint, namespace }) => (endpoint === 'cluster' ? namespace : []));
  const deployers = seen(() => deployerFindings(own, world.kube('cluster')));
  const brought = seen(() => broughtFindings(recovered.brought ?? [], world.kube('cluster')));
  const expected = seen(() => expectedFindings(recovered.expected ?? [], world.kube('cluster')));
  const beside = [
    gone,
    deployers,
    brought,
    expected,
    seen(() => otherNamespaceFindings({ named, looked }, recovered, said, world)),
    seen(() => endangeredFindings(recovered.endangered ?? [], world)),
  ].map(async (findings) => (await findings).map((one) => withPlace(one, 'cluster', recovered)));
  const all = [...found, ...places.map((place) => seen(() => aheadIn(place, recovered, world))), ...beside];
  return [...unread, ...(await Promise.all(all)).flat()];
};

/** What Kubernetes or Argo CD is about to take away again. */
async function aheadIn(
  { endpoint, namespace }: RecoveredPlace,
  recovered: Recovered,
  world: ReadWorld,
): Promise<Finding[]> {
  const kube = world.kube(endpoint);
  const [own, onHub] = await Promise.all([
    applicationsOf(namespace, kube),
    applicationsOnHub(namespace, kube, world.kube('argocd'), recovered.cluster),
  ]);
  // deployerFindings says so where those of the target's cluster may not be listed
  const here = await underWayFindings(namespace, [...(own ?? []), ...(onHub ?? [])], kube);
  const isSeen = onHub && (own !== undefined || endpoint === 'cluster');
  const there = isSeen ? findingsAmong(onHub) : [unlistedFinding('Application', ARGO, ` on the hub for ${namespace}`)];
  return [
    ...here.map((one) => withPlace(one, endpoint, recovered)),
    ...there.map((one) => withPlace(one, 'argocd', recovered)),
  ];
}

/** What is wrong with claims of a namespace that this run does not recover. It takes no `--choose` for them. */
function forAnotherRun(claims: readonly Finding[], namespace: string): Finding[] {
  const how = `in a run of its own for namespace ${namespace}, started with ${alongsideFlags()}: --choose`;
  return claims
    .filter(({ state }) => state !== 'ok')
    .map((one) => ({ ...one, text: one.text.replace(/:? --choose/, `, ${how}`) }));
}

/** The person who copies the command may have another cluster selected. */
function withPlace(finding: Finding, endpoint: string, { contexts, volumesFlags }: Recovered): Finding {
  const placed = (commands: string): string => inPlace(commands, endpoint, contexts);
  const flagged = (words: string): string => (volumesFlags ? withVolumesFlags(words, volumesFlags) : words);
  const { text, look } = finding;
  return {
    ...finding,
    text: flagged(text.replace(FINAL_COMMANDS, placed)),
    ...(look !== undefined && { look: flagged(placed(look)) }),
  };
}

function isEbsId(handle: string): boolean {
  return ec2VolumeIdOf(handle) !== undefined;
}

/** They were not to be used again, but what was written to them is nowhere else. */
function goneFindings(setAside: readonly string[], disks: readonly CloudVolume[] | undefined): Finding[] {
  if (!disks) return [];
  const there = new Set(disks.filter(isThere).map(({ id }) => id));
  const gone = setAside.filter((id) => isEbsId(id) && !there.has(id));
  if (gone.length === 0) return [];
  const which = `${gone.slice(0, 3).join(', ')}${gone.length > 3 ? ' and others' : ''}`;
  const text = `${counted(gone.length, 'new volume')} that ${gone.length === 1 ? 'was' : 'were'} set aside, to be kept, ${gone.length === 1 ? 'is' : 'are'} gone: ${which}. What was written to ${gone.length === 1 ? 'it' : 'them'} is lost, unless a snapshot has it`;
  return [
    { state: 'bad', text, gone, look: `aws ec2 describe-snapshots --filters Name=volume-id,Values=${gone[0] ?? ''}` },
  ];
}

/** What could not be read is a finding, and keeps nothing else from being looked at. */
async function seen(look: () => Promise<Finding[]>): Promise<Finding[]> {
  try {
    return await look();
  } catch (error) {
    if (!isDrctlError(error) || error.blame === 'tool') throw error;
    return [{ state: 'unseen', text: messageOf(error) }];
  }
}

function storageOf(namespace: string, kube: KubeReader) {
  return Promise.all([
    kube.facts('v1', 'PersistentVolumeClaim', { namespace }, (one) => ({
      scratch: scratchOf(one),
      ...claimFactsOf(one),
    })),
    kube.facts('v1', 'PersistentVolume', {}, pvFactsOf),
    kube.facts('v1', 'Pod', { namespace }, podFactsOf),
    kube.facts('v1', 'Node', {}, nodeFactsOf),
  ]);
}

async function claimsIn(
  { endpoint, namespace }: RecoveredPlace,
  recovered: Recovered,
  said: FromManifests,
  world: ReadWorld,
): Promise<Finding[]> {
  const { since, began, chosen = [], choices = {}, givenUp = [], before = [], setAside = [], cluster } = recovered;
  const kube = world.kube(endpoint);
  const [found, volumes, pods, nodes] = await storageOf(namespace, kube);
  const claims = found.filter(({ scratch }) => scratch === undefined);
  const { strays, unnamed } = await leftBehind({ endpoint, namespace }, volumes, recovered, world);
  const owned = withOwners(volumes, strays);
  const named = new Set(claims.map(({ volumeName }) => volumeName));
  const here = owned.filter(({ name, claim }) => claim?.namespace === namespace || named.has(name));
  const cloud = await disksOf([...new Set(here.flatMap(({ handle }) => ec2VolumeIdOf(handle) ?? []))], world);
  const direct = await sourcesOf(cloud ?? [], world.cloud, await snapshotsByCsi(namespace, kube, world.cloud));
  const sources = await firstSources(direct, world.cloud, since);
  const [from, mounted] = [since ?? began, new Set(pods.flatMap((pod) => pod.claims))];
  const lost = endpoint === 'cluster' ? (cluster?.lost ?? []) : [];
  const scratch = [...found.flatMap((one) => one.scratch ?? []), ...said.scratchIn(namespace)];
  const now = targetTime(world);
  const place = { namespace, claims, volumes: owned, sources, choices, nodes, mounted, lost, now, scratch };
  const left = { ...place, strays, disks: cloud, dumped: said.dumped, began, setAside, givenUp };
  const missing =
    from === undefined
      ? []
      : await missingFindings({ ...left, since: from, isSaid: since !== undefined }, world.cloud, kube);
  const entered = volumes.filter(({ name, createdAt = '' }) => named.has(name) && isMadeAfter(createdAt, since));
  const unlisted = entered.filter(({ name }) => !said.volumes.has(name));
  const own = endpoint === 'cluster' ? beforeIn(namespace, before, since) : [];
  const bare = strays.filter(({ pv }) => !pv).toSorted((a, b) => b.disk.createTime.localeCompare(a.disk.createTime));
  const young = claims.filter(({ createdAt }) => isMadeAfter(createdAt, since));
  const others = young.filter((one) => isBoundByHand(one, { impactAt: since }));
  const again = boundByHand(young, volumes, began);
  const rebound = new Set([...boundByHand(others, volumes, began), ...unlisted.map(({ name }) => name)]);
  const taken = disksUnder([...entered, ...volumes.filter(({ name }) => again.has(name))], cloud);
  const bound = volumes.filter(({ phase }) => phase === 'Bound');
  const stand = claimFindings({
    ...place,
    ...(await copiesOfClaims(place, recovered, kube)),
    bare: Map.groupBy(bare, ({ claim }) => claim.name),
    unnamed,
    copies: cloud ? await emptyCopies(cloud, world.cloud, since) : new Set(),
    snapshots: await snapshotsBeside(cloud ?? [], { ...place, rebound }, world, { endpoint, cluster, since }),
    rebound,
    byHand: boundByHand(claims, unlisted, began),
    successors: await successorsOf(taken, bound, world.cloud, since),
    foreign: await foreignDisks(cloud ?? [], sources, volumes, world.cloud, { endpoint, cluster }),
    dumped: dumpedDisksOf(namespace, said),
    dumps: said.volumes,
    uses: said.usesIn(namespace, since),
    paired: said.pairedIn(namespace, since),
    chosen: new Set(chosen.filter((one) => !said.isOfPrimary(one, choices[one] ?? ''))),
    givenUp: new Set(givenUp),
    before: Map.groupBy(own, ({ claim }) => claim),
    ...(cloud && { cloud }),
    ...(since !== undefined && { since }),
    ...(began !== undefined && { began }),
  });
  const known = new Set([
    ...[...volumes, ...own].map(diskOf),
    ...[...direct.values(), ...sources.values()].map(({ disk }) => disk),
  ]);
  const copied = await snapshotFindings({ ...place, known, since: from }, said, kube);
  const gone = [...vanishedFindings(own, place, givenUp), ...unmadeFindings(place, givenUp, pods)];
  const stuck = [...splitFindings(namespace, pods, volumes, cloud), ...unattachedFindings(pods, place, cloud)];
  const waiting = [...stuck, ...unmountedFindings(pods, place, cloud, since)];
  const later = laterMemberFindings({ ...place, cloud }, said, pods, from);
  const ofPods = recovered.onlyData ? [] : [waiting, later, idleDatabaseFindings(said.operated, place, pods, from)];
  const idle = said.unscaled.flatMap((set) => idleSetFindings(set, place, pods, from, chosen));
  const refused = await patroniFindings(said, left, from, kube);
  const crossed = endpoint === 'cluster' ? crossedFindings(before, place, since) : [];
  const harmed = [...(await overwrittenFindings(left, from, kube, own)), ...misusedFindings(place, cloud, recovered)];
  const tagged = oldTagFindings(namespace, cloud ?? [], lost);
  const renamed = laterNameFindings({ ...place, cloud }, said, since);
  return [gone, missing, harmed, copied, ...ofPods, idle, refused, renamed, stand, crossed, tagged].flat();
}

/** By the name of a claim: the disk that the manifests give it. */
function dumpedDisksOf(namespace: string, { dumped }: FromManifests): Map<string, string> {
  return new Map(
    dumped.flatMap((one) => (one.namespace === namespace && one.handle ? [[one.name, one.disk ?? one.handle]] : [])),
  );
}

function disksUnder(volumes: readonly PvFacts[], disks: readonly CloudVolume[] = []): CloudVolume[] {
  const ids = new Set(volumes.map(diskOf));
  return disks.filter(({ id }) => ids.has(id));
}

/** Names of those among the volumes on which somebody had put a claim before the run began. */
function boundByHand(
  claims: readonly ClaimFacts[],
  volumes: readonly PvFacts[],
  began: string | undefined,
): Set<string> {
  const earlier = new Set(
    claims
      .filter(({ createdAt = '' }) => Date.parse(createdAt) + SECOND <= Date.parse(began ?? ''))
      .map(({ volumeName }) => volumeName),
  );
  return new Set(volumes.map(({ name }) => name).filter((name) => earlier.has(name)));
}

async function disksOf(ids: readonly string[], { cloud }: ReadWorld): Promise<readonly CloudVolume[] | undefined> {
  return ids.length === 0 ? [] : unlessNoCloud(cloud.volumes({ ids }), undefined);
}

async function workloadsIn(
  { endpoint, namespace, isNamedOnly }: Place,
  { before = [], since }: Recovered,
  said: FromManifests,
  world: ReadWorld,
): Promise<Finding[]> {
  const { meant, databases } = said;
  const kube = world.kube(endpoint);
  const [pods, lasting, ...workloads] = await Promise.all([
    kube.facts('v1', 'Pod', { namespace }, (one) => podOf(one, said.pods)),
    kube.facts('v1', 'PersistentVolumeClaim', { namespace }, (one) => (scratchOf(one) ? [] : [one.metadata.name])),
    ...WORKLOADS.map((kind) => served(kind, namespace, kube)),
  ]);
  const claims = lasting.flat();
  const listed = workloads.flat();
  const named = new Set(meant.map(({ kind, name }) => `${kind} ${namespace}/${name}`));
  const ours = listed.filter(({ label }) => named.has(label));
  const owned = claims.filter((claim) => !listed.some((one) => hasClaim(one, claim)));
  const resources = databases.filter((one) => (one.namespace ?? namespace) === namespace);
  const podless = resources.filter((one) => !pods.some((pod) => runsFor(pod, one, ours, resources)));
  const known = [...owned, ...(podless.length === 0 ? [] : await goneClaimsIn(namespace, listed, kube))];
  const areUnused =
    owned.length > 0 && !pods.some((pod) => !pod.hasEnded && pod.claims.some((claim) => owned.includes(claim)));
  // a pod of a resource with a claim template has a claim
  const hasNoOtherPod = pods.every(
    (pod) => pod.hasEnded || pod.claims.length === 0 || ours.some((one) => isMadeBy(pod, one)),
  );
  // a topic or a user has neither a volume nor a pod
  const idle = podless.filter(
    (one) =>
      one.wantsPods ||
      one.keepsData ||
      (one.makesClaims && (areUnused || hasNoOtherPod)) ||
      (!/(?:Topic|User)$/.test(one.kind) && known.some((claim) => isNamedAfter(claim, one))),
  );
  const found = isNamedOnly
    ? workloadFindings(
        namespace,
        ours,
        pods.filter((pod) => ours.some((one) => isMadeBy(pod, one))),
        meant,
      )
    : workloadFindings(namespace, listed, pods, meant, claims);
  const connections = isNamedOnly
    ? connectionFindings(
        { namespace, workloads: ours, pods, claims: [] },
        { ...said, services: said.services.filter((one) => one.namespace === namespace) },
        kube,
      )
    : connectionFindings({ namespace, workloads: listed, pods, claims }, said, kube);
  const placed = pods
    .filter((pod) => !isNamedOnly && pod.folders.length > 0)
    .map((pod) => ({ ...pod, isPinned: listed.some((one) => one.isPinned && isMadeBy(pod, one)) }));
  const folders = folderFindings(namespace, placed, since, kube);
  const secrets = newSecretFindings(namespace, isNamedOnly ? ours : listed, since, kube);
  const others = await Promise.all([releaseFindings(namespace, said.releases, kube), connections, folders, secrets]);
  // a dump and the manifests may both have the resource
  const once = new Map(idle.map((one) => [`${one.kind} ${one.name}`, one]));
  const stopped = await Promise.all([...once.values()].map((one) => withoutPods(one, namespace, said.operated, kube)));
  const shrunk = endpoint === 'cluster' ? shrunkFindings(beforeIn(namespace, before, since), listed) : [];
  return [...stopped, ...others.flat(), ...found, ...shrunk];
}

/** Claims of no workload that have left a volume, however long ago. An operator that starts later makes them anew, empty. */
async function goneClaimsIn(namespace: string, workloads: readonly Workload[], kube: KubeReader): Promise<string[]> {
  const volumes = await kube.facts('v1', 'PersistentVolume', {}, pvFactsOf);
  return volumes
    .flatMap(({ phase, claim }) => (phase === 'Released' && claim?.namespace === namespace ? claim.name : []))
    .filter((claim) => !workloads.some((one) => hasClaim(one, claim)));
}

/** Operators name pods after their resource. So do charts for its neighbours: `db-web` and the Job `db-migrate` are no pods of `db`. */
function runsFor(pod: Pod, one: Resource, ours: readonly Workload[], resources: readonly Resource[]): boolean {
  if (!isNamedAfter(pod.name, one) || pod.hasEnded || pod.owner?.startsWith('Job ') === true) return false;
  // a Rollout often has the name of the Deployment whose template it takes, and that has no replica
  if (ours.some((other) => isMadeBy(pod, other) && !(one.wantsPods && other.name === one.name))) return false;
  // resources of other kinds may be parts of it, as the node pools of Kafka
  return !resources
    .filter((other) => other.wantsPods || one.wantsPods || other.kind === one.kind)
    .some((other) => other.name !== one.name && isNamedAfter(other.name, one) && isNamedAfter(pod.name, other));
}

/** A kind that the cluster does not know has no objects there. */
async function served(kind: string, namespace: string, kube: KubeReader): Promise<readonly Workload[]> {
  if ((await kube.resource('apps/v1', kind)) === undefined) return [];
  return kube.facts('apps/v1', kind, { namespace }, workloadOf);
}

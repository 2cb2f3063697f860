import pLimit from 'p-limit';
import { kubeWriteOf } from '../changes/index.ts';
import { CONTROLLER_KINDS, DATA_KINDS, type KindRead } from '../inventory/controller-kinds.ts';
import { pvFactsOf, type PvFacts } from '../inventory/persistent-volume.ts';
import { claimIn, type Stray, straysIn } from '../inventory/strays.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import type { Change } from '../model/change.ts';
import { type DrctlError, isDrctlError } from '../model/errors.ts';
import type { JsonObject } from '../model/json.ts';
import { groupOf } from '../model/object-ref.ts';
import type { OwnCluster } from '../model/target.ts';
import {
  CANNOT_SEE,
  isForbidden,
  type KubeObject,
  type KubeReader,
  type ReadWorld,
  targetTime,
} from '../ports/read-world.ts';
import { isControllerDown, settingsIn } from './argocd-installation.ts';
import { bindingsOfNewRoles } from './bindings.ts';
import { mayDeployAnywhere } from '../inventory/destinations.ts';
import { disksWithoutVolume, isOfLost } from '../inventory/free-disks.ts';
import { claimsBehind } from './closed-namespaces.ts';
import { definitionsOf, deployedDefinitions, ownedDefinitions } from './definitions.ts';
import { heldByOwnerAmong } from './held-by-owner.ts';
import { labelledDatabases } from './labelled-databases.ts';
import { deployersOnHub, showsArgocd } from './hub.ts';
import { ClusterView, type HiddenOwner } from './cluster-view.ts';
import { placesOfClaims } from './rules/claim-makers.ts';
import { FREE, LOOSE_DISK } from './rules/empty-volumes.ts';
import { isCustom } from '../inventory/custom-kinds.ts';
import { ifSeen } from '../inventory/unless-forbidden.ts';
import { unlessNoCloud } from '../inventory/unless-no-cloud.ts';
import { groupsOf, mayStart, templateOf } from './rules/started.ts';
import { jobsThere, waitingTasks } from './waiting-tasks.ts';
import { mayConcernProgram } from './rules/may-mend.ts';
import { reducedOf } from './reduced.ts';
import type { Thing } from './thing.ts';

/** They may go by the labels of a namespace. */
const GUARDS: readonly KindRead[] = ['ValidatingAdmissionPolicyBinding', 'ValidatingWebhookConfiguration'].map(
  (kind) => ({ versions: ['admissionregistration.k8s.io/v1'], kind }),
);

const ARGO = 'argoproj.io/v1alpha1';

/** Enough side by side: each is a request for one object. */
const AT_ONCE = 8;

/** Reads, once for all of these Changes, every object that the rules look at, and the owners of data up to the last. */
export async function lookAround(
  changes: readonly Change[],
  world: ReadWorld,
  cluster?: OwnCluster,
): Promise<ClusterView> {
  const things: Thing[] = [];
  const hidden: HiddenOwner[] = [];
  const closed = new Set<string>();
  const unread = new Set<string>();
  const failed = new Map<string, DrctlError>();
  const argocdDown = new Set<Thing['endpoint']>();
  // a target that names no other Argo CD has one reader for both
  const apart = world.kube('cluster') !== world.kube('argocd');
  const touchesArgo = apart && changes.some(({ object }) => object.endpoint === 'argocd');
  // no deployer prunes a definition because a volume is patched, and those come by the thousand
  const isOfVolumes = changes.length > 0 && changes.every(({ object }) => object.kind === 'PersistentVolume');
  for (const endpoint of touchesArgo ? (['cluster', 'argocd'] as const) : (['cluster'] as const)) {
    const kube = world.kube(endpoint);
    const here = changes.filter(({ object }) => !apart || (object.endpoint === 'argocd') === (endpoint === 'argocd'));
    const written = await writtenIn(here, kube);
    const groups = new Set([
      ...changes.map(({ object }) => groupOf(object.apiVersion ?? '')),
      ...changes.filter(mayStart).flatMap((change) => startedGroups(change, written)),
    ]);
    const isNeeded = ({ versions }: KindRead): boolean => groups.has(groupOf(versions[0] ?? ''));
    const listed = await Promise.all([
      ...DATA_KINDS.map((read) => objectsOf(read, kube, { needed: true, closed })),
      ...CONTROLLER_KINDS.map((read) => objectsOf(read, kube, { needed: isNeeded(read), unread, failed })),
    ]);
    const guards = changes.some(({ object }) => object.kind === 'Namespace') ? GUARDS : [];
    listed.push(...(await Promise.all(guards.map((read) => objectsOf(read, kube, { needed: false })))));
    listed.push(await bindingsOfNewRoles(changes, kube), await waitingTasks(changes, listed.flat(), kube));
    listed.push(await jobsThere(changes, listed.flat(), kube));
    const settings = await settingsIn(changes, listed.flat(), kube);
    if (await isControllerDown(here, settings, kube)) argocdDown.add(endpoint);
    const read = [...listed.flat(), ...claimsBehind(closed, listed.flat()), ...written, ...settings];
    const there = read.map((object): Thing => ({ endpoint, object }));
    const databases = await labelledDatabases(there, changes, kube);
    const own = [...there, ...databases.found, ...(await ownedDefinitions(changes, endpoint, kube))];
    const starts = changes.some(mayConcernProgram);
    // an operator that starts may do anything to its sets
    const owners = await ownersOf(starts ? own : own.filter(heldByOwnerAmong(own)), own, kube, unread);
    const all = [...own, ...owners.found];
    things.push(...all, ...(isOfVolumes ? [] : await deployedDefinitions(all, kube, unread)));
    hidden.push(...owners.hidden, ...databases.hidden);
  }
  const onHub = (kind: string) =>
    objectsOf({ versions: [ARGO], kind }, world.kube('argocd'), { needed: false, unread });
  if (apart && changes.length > 0 && !touchesArgo && !isOfVolumes) {
    const deployers = await deployersOnHub(things, changes, onHub);
    const objects = deployers.map(({ object }) => object);
    const settings = await settingsIn(changes, objects, world.kube('argocd'));
    things.push(...deployers, ...settings.map((object): Thing => ({ endpoint: 'argocd', object })));
  }
  // a hub that the target does not name deploys here all the same
  const mayBeSpoke =
    !apart && changes.length > 0 && !unread.has('Application') && showsArgocd(things, changes, targetTime(world));
  if (mayBeSpoke && !(await world.kube('cluster').resource(ARGO, 'Application'))) unread.add('Application');
  const applied = await appliedOf(changes, world);
  const known = await withStrays(things, changes, world, cluster);
  const now = targetTime(world);
  return new ClusterView({ now, cluster, things: known, hidden, closed, unread, failed, apart, applied, argocdDown });
}

/**
 * A volume whose `claimRef` somebody has taken off gets it back from the tags of its disk, in this view only; a disk without a
 * PersistentVolume is an object of its own. Asked of EC2 only where one of the Changes makes claims.
 */
async function withStrays(
  things: readonly Thing[],
  changes: readonly Change[],
  world: ReadWorld,
  cluster: OwnCluster | undefined,
): Promise<readonly Thing[]> {
  const named = placesOfClaims(
    changes,
    things.map(({ object }) => object),
  );
  const lost = changes.some(({ object, before }) => before === null && mayDeployAnywhere(object)) ? cluster?.lost : [];
  if (named.length === 0 && !lost?.length) return things;
  const endpoint = 'cluster';
  const isVolume = (one: Thing): boolean => one.endpoint === endpoint && one.object.kind === 'PersistentVolume';
  const pvs = things.filter(isVolume).map(({ object }) => pvFactsOf(object));
  const left = lost?.length ? (await disksWithoutVolume(pvs, world.cloud)).filter((one) => isOfLost(one, lost)) : [];
  const places = [...new Set([...named, ...left.flatMap((disk) => claimIn(disk)?.namespace ?? [])])];
  const strays = await straysIn(places, pvs, world, { endpoint, ...(cluster?.lost && { cluster }) });
  const owners = await ownersOfFree(pvs, world);
  const known = things.map((one): Thing => {
    const claimRef = isVolume(one) ? owners.get(one.object.metadata.name) : undefined;
    if (!claimRef) return one;
    const spec = { ...(one.object['spec'] as JsonObject), claimRef: { ...claimRef, uid: FREE } };
    return { ...one, object: { ...one.object, spec } };
  });
  const loose = strays
    .filter(({ pv }) => !pv)
    .map(({ name, claim, disk }): Thing => {
      const metadata = { name, creationTimestamp: disk.createTime };
      return { endpoint, object: { ...LOOSE_DISK, metadata, spec: { claimRef: { ...claim, uid: GONE_UID } } } };
    });
  return [...known, ...loose];
}

/** That of the claim which it had: nobody knows it any more. */
const GONE_UID = 'gone';

/** The former claims of volumes that name none now, by volume. Kubernetes may give such a volume to any claim. */
async function ownersOfFree(
  pvs: readonly PvFacts[],
  { cloud }: Pick<ReadWorld, 'cloud'>,
): Promise<ReadonlyMap<string, Stray['claim']>> {
  const free = pvs.filter(({ claim, phase, handle }) => !claim && phase !== 'Bound' && ec2VolumeIdOf(handle));
  if (free.length === 0) return new Map();
  const ids = free.flatMap(({ handle }) => ec2VolumeIdOf(handle) ?? []);
  const disks = await unlessNoCloud(cloud.volumes({ ids }), []);
  const claims = new Map(disks.map((disk) => [disk.id, claimIn(disk)]));
  return new Map(
    free.flatMap(({ name, handle }) => {
      const claim = claims.get(ec2VolumeIdOf(handle) ?? '');
      return claim ? [[name, claim] as const] : [];
    }),
  );
}

function startedGroups({ object, after }: Change, written: readonly KubeObject[]): string[] {
  const live = written.find(
    ({ kind, metadata }) =>
      kind === object.kind && metadata.name === object.name && metadata.namespace === object.namespace,
  );
  return groupsOf([live, after].map((one) => templateOf(object.kind, one)));
}

/** Kinds whose objects say themselves what they are for, and which are too many to list: those are read that a Change writes, or a deployer deletes. */
const READ_ONE_BY_ONE = new Set([
  'Secret',
  'ConfigMap',
  'AppProject',
  'Pod',
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'ReplicaSet',
  'Job',
  'CronJob',
  'PodDisruptionBudget',
  'ResourceQuota',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
  'ValidatingWebhookConfiguration',
  'HorizontalPodAutoscaler',
  'ScaledObject',
  'CustomResourceDefinition',
  'Node',
  'Namespace',
]);

async function writtenIn(changes: readonly Change[], kube: KubeReader): Promise<KubeObject[]> {
  const limit = pLimit(AT_ONCE);
  const written = changes
    .filter(
      ({ object, before }) =>
        before !== null && (isCustom(object.apiVersion ?? '', object.kind) || READ_ONE_BY_ONE.has(object.kind)),
    )
    .map(({ object }) => object);
  const found = written.map(({ apiVersion = 'v1', kind, name, namespace }) =>
    limit(() =>
      kube.get({ apiVersion, kind, name, ...(namespace !== undefined && { namespace }) }).catch(unlessForbidden),
    ),
  );
  return (await Promise.all(found)).filter((one) => one !== undefined);
}

/** Reads an object that a deployer lists, if it tells the rules more than its name does. Undefined: it is gone. Where it cannot be read, the name stands for it. */
export function readerOfListed(world: ReadWorld): (named: Thing) => Promise<Thing | undefined> {
  const limit = pLimit(AT_ONCE);
  const read = async (named: Thing): Promise<{ readonly thing?: Thing }> => {
    const { apiVersion, kind, metadata } = named.object;
    const [kube, { name, namespace }] = [world.kube(named.endpoint), metadata];
    const resource = await kube.resource(apiVersion, kind);
    if (resource?.namespaced !== (namespace !== undefined)) return { thing: named };
    const object = await kube.get({ apiVersion, kind, name, ...(namespace !== undefined && { namespace }) });
    return object ? { thing: { ...named, object } } : {};
  };
  return async (named) => {
    const { apiVersion, kind } = named.object;
    if (!isCustom(apiVersion, kind) && !READ_ONE_BY_ONE.has(kind)) return named;
    return ((await limit(() => ifSeen(read(named)))) ?? { thing: named }).thing;
  };
}

/** By dry run. Where that is refused, what the Change says of itself has to do. */
async function appliedOf(changes: readonly Change[], world: ReadWorld): Promise<Map<Change, KubeObject>> {
  const limit = pLimit(AT_ONCE);
  const tried = changes.flatMap((change) => {
    const write = kubeWriteOf(change);
    if (write?.verb !== 'apply' || change.before === null) return [];
    const kube = world.kube(change.object.endpoint === 'argocd' ? 'argocd' : 'cluster');
    return [limit(async () => [change, await kube.dryRun(write)] as const)];
  });
  const found = await Promise.all(tried);
  return new Map(found.flatMap(([change, answer]) => ('object' in answer ? [[change, answer.object]] : [])));
}

interface How {
  /** Without it nothing can be said. */
  readonly needed: boolean;
  /** Takes the namespaces that may not be read. */
  readonly closed?: Set<string>;
  /** Takes the kind, where it may not be read at all or in some namespaces. */
  readonly unread?: Set<string>;
  /** Takes the error as well, where it is no missing right. */
  readonly failed?: Map<string, DrctlError>;
}

async function objectsOf({ versions, kind }: KindRead, kube: KubeReader, how: How): Promise<readonly KubeObject[]> {
  try {
    for (const version of versions)
      if ((await kube.resource(version, kind)) !== undefined) return await readableOf(version, kind, kube, how);
    return [];
  } catch (error) {
    if (how.needed || !isDrctlError(error, CANNOT_SEE)) throw error;
    how.unread?.add(kind);
    if (!isForbidden(error)) how.failed?.set(kind, error);
    return [];
  }
}

/** All of them; where a role ends at some namespaces, those of each namespace that may be read. */
async function readableOf(
  apiVersion: string,
  kind: string,
  kube: KubeReader,
  { closed, unread }: How,
): Promise<readonly KubeObject[]> {
  try {
    return await kube.facts(apiVersion, kind, {}, reducedOf);
  } catch (error) {
    if (!isForbidden(error) || (await kube.resource(apiVersion, kind))?.namespaced !== true) throw error;
    const limit = pLimit(AT_ONCE);
    const namespaces = await kube.facts('v1', 'Namespace', {}, ({ metadata }) => metadata.name);
    const found = namespaces.map((namespace) =>
      limit(async () => {
        const objects = await kube.facts(apiVersion, kind, { namespace }, reducedOf).catch(unlessForbidden);
        if (objects) return objects;
        closed?.add(namespace);
        unread?.add(`${kind} ${namespace}`);
        return undefined;
      }),
    );
    const readable = (await Promise.all(found)).filter((one) => one !== undefined);
    if (readable.length === 0 && namespaces.length > 0) throw error;
    return readable.flat();
  }
}

function unlessForbidden(error: unknown): undefined {
  if (!isForbidden(error)) throw error;
}

interface Owners {
  readonly found: readonly Thing[];
  readonly hidden: readonly HiddenOwner[];
}

/** The owners of these, their owners, and so on: each is read once. */
async function ownersOf(
  owned: readonly Thing[],
  known: readonly Thing[],
  kube: KubeReader,
  refused: Set<string>,
): Promise<Owners> {
  const seen = new Set(known.map(({ object }) => object.metadata.uid));
  const found: Thing[] = [];
  const hidden: HiddenOwner[] = [];
  const limit = pLimit(AT_ONCE);
  const first = new Set(owned);
  // a chain may lead over one of these, as from a claim that still names its set under policy Retain
  const passed = new Map(known.flatMap((one) => (first.has(one) ? [] : [[one.object.metadata.uid, one] as const])));
  let next = owned;
  while (next.length > 0) {
    const reached = next
      .flatMap(({ object }) => object.metadata.ownerReferences ?? [])
      .flatMap(({ uid }) => {
        const owner = passed.get(uid);
        return passed.delete(uid) && owner ? owner : [];
      });
    const unread = next.flatMap((thing) =>
      (thing.object.metadata.ownerReferences ?? []).flatMap((owner) => {
        if (seen.has(owner.uid)) return [];
        seen.add(owner.uid);
        return [{ thing, owner }];
      }),
    );
    const read = await Promise.all(unread.map(({ thing, owner }) => limit(() => ownerOf(owner, thing, kube))));
    const owners = read.flatMap((one) => (one !== undefined && 'object' in one ? [one] : []));
    const more = [...owners, ...(await definitionsOf(owners, kube, { seen, refused }))];
    found.push(...more);
    next = [...more, ...reached];
    hidden.push(...read.flatMap((one) => (one !== undefined && 'owns' in one ? [one] : [])));
  }
  return { found, hidden };
}

type OwnerReference = NonNullable<KubeObject['metadata']['ownerReferences']>[number];

async function ownerOf(owner: OwnerReference, owns: Thing, kube: KubeReader): Promise<Thing | HiddenOwner | undefined> {
  const { apiVersion, kind, name, uid } = owner;
  try {
    const resource = await kube.resource(apiVersion, kind);
    const { namespace } = owns.object.metadata;
    // what has no namespace cannot belong to what has one
    if (!resource || (resource.namespaced && namespace === undefined)) return undefined;
    const object = await kube.get({
      apiVersion,
      kind,
      name,
      ...(resource.namespaced && namespace !== undefined && { namespace }),
    });
    return object?.metadata.uid === uid ? { endpoint: owns.endpoint, object } : undefined;
  } catch (error) {
    if (isForbidden(error)) return { name: `${kind} ${name}`, uid, owns };
    throw error;
  }
}

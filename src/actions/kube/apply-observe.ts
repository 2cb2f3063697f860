import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import { autoscaledIn, withReplicasOf } from '../../inventory/autoscalers.ts';
import { ORDERS } from '../../inventory/custom-kinds.ts';
import { numberAt, fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import { groupOf } from '../../model/object-ref.ts';
import { isUnfit } from '../../model/unfit-secret.ts';
import type { KubeObject, KubeReader, ReadWorld } from '../../ports/read-world.ts';
import { readManifests } from '../../inventory/manifests.ts';
import type { ApplyInput } from './apply-input.ts';
import { holds, likeLive } from './compare.ts';
import { unreadyDatabases, type Unready } from './databases.ts';
import { type EmptyClaim, emptyClaims } from './empty-claims.ts';
import { wouldSwitchOn } from './held-objects.ts';
import { withClaimsKept } from './kept-claims.ts';
import { fillsNewVolume, runsLater } from './hooks.ts';
import { lateProgramsText } from './late-programs.ts';
import { strippedOf } from './strip.ts';
import { unmetNeeds } from './unmet-needs.ts';
import { type Freed, freedVolumes } from './freed-volumes.ts';
import { isNamed } from './named-kinds.ts';
import { withNewPools } from './new-pools.ts';
import { blockedByDisks } from './volumes-to-make.ts';

/** One object of the directory, as it should be and as it is. */
export interface Wanted {
  readonly key: string;
  readonly file: string;
  readonly object: KubeObject;
  readonly served: boolean;
  readonly namespaced: boolean;
  readonly live?: KubeObject;
  /** It, or its namespace, is being deleted: what is there will be gone, so it counts as missing, and is waited for. */
  readonly leaving?: true;
  /** Of the old one, where that is leaving. */
  readonly finalizers?: readonly string[];
  /** Takes over fields that only drctl itself has written, in another way. */
  readonly force?: true;
  /** Its manifest would let the set delete claims, which the live one keeps: these fields of it are left out. */
  readonly keepsClaims?: readonly string[];
  /** drctl has switched the live one off, and the manifest would switch it on: it stays as it is. */
  readonly isHeld?: true;
  /** Absent: not tried, because there is nothing to change or nowhere to try it yet. */
  readonly dryRun?: { readonly object: KubeObject } | { readonly refused: string; readonly status: number };
}

export interface NamespaceState {
  readonly exists: boolean;
  readonly terminating: boolean;
  /** What keeps a Terminating namespace, in its own words. */
  readonly heldBy: string;
}

export interface ApplySeen {
  /** Objects that are for another moment: the end of the application, for example. They are left out. */
  readonly hooks: readonly string[];
  /** Hooks for a first install that mount a claim. They are left out, and a person must know it. */
  readonly installers: readonly string[];
  /** Orders that were carried out before they were exported. They are left out too, and a person must know it. */
  readonly finished: readonly string[];
  /** Restores of Velero that were never carried out. They are left out, unless `only` names them. */
  readonly restores: readonly string[];
  /** The same for Backups of Velero. */
  readonly backups: readonly string[];
  readonly wanted: readonly Wanted[];
  readonly namespaces: Readonly<Record<string, NamespaceState>>;
  /** What the directory itself brings, whether or not it was looked at this time. */
  readonly makes: { readonly namespaces: readonly string[]; readonly kinds: readonly string[] };
  /** Namespaces that its manifests are for, also those that are left out. */
  readonly places: readonly string[];
  /** A namespace that is needed, is not there, and is made by no manifest. Absent where this step leaves namespaces to others. */
  readonly homeless?: string;
  /** The namespaces that the manifests have as objects, whichever step applies them. */
  readonly described: readonly string[];
  /** Words of `only` that no manifest answers to. */
  readonly unmatched: readonly string[];
  /** Objects that two files define differently. */
  readonly twice: readonly { readonly key: string; readonly files: readonly string[] }[];
  readonly wouldBeEmpty: readonly EmptyClaim[];
  readonly unready: readonly Unready[];
  readonly freed: readonly Freed[];
  /** Why a PersistentVolume of the manifests may not get its disk. */
  readonly byDisks?: Planned;
  /** What workloads of the directory need and nobody has, as a warning. */
  readonly unmet?: string;
  /** Drivers and operators of the directory that this step leaves out, as a warning. */
  readonly late?: string;
}

export async function observeApply(
  given: ApplyInput,
  world: ReadWorld,
  situation: Situation,
  only?: readonly string[],
): Promise<ApplySeen> {
  const kube = world.kube(situation.endpoint);
  const read = await readManifests(world, given.path, situation.baseDir);
  const own = read.filter(({ object }) => !isMadeByOwner(object) && !isRecordOfCluster(object));
  const due = own.filter(({ object }) => !runsLater(object) && !fillsNewVolume(object) && !isFinished(object));
  // a word for many kinds, such as CustomResource, does not ask for one
  const asked = (given.only ?? []).filter((one) => /^(?:Restore|Backup)\b/.test(one));
  const orders = due.filter(({ object }) => isOrderToVelero(object) && !isNamed(object, asked));
  const manifests = due.filter((one) => !orders.includes(one));
  const limit = pLimit(8);
  // as with kubectl -n: pv/rebind and the last look read the same manifests in this way
  const place = given.namespace ?? situation.about;
  const isApplied = (object: KubeObject): boolean =>
    (given.only === undefined || isNamed(object, given.only)) && !isNamed(object, given.exclude);
  const dumps = read.flatMap(({ object }) => (isApplied(object) && object.kind === 'PersistentVolume' ? [] : object));
  const placed = await Promise.all(
    manifests
      .filter(({ object }) => isApplied(object))
      .map(({ object, file }) => limit(() => placedOf(strippedOf(object), file, place, kube))),
  );
  const { once, twice } = onceEach(placed);
  const chosen = once.filter(({ key }) => !only || only.includes(key));
  const namespaces = await namespaceStates(placed, kube);
  const around = { kube, namespaces, isAutoscaled: autoscaledIn(read.map(({ object }) => object)) };
  const wanted = await Promise.all(chosen.map((one) => limit(() => withLive(one, given, situation, around))));
  const begun = wanted.filter(({ live, namespaced, object }) => !live && !(namespaced && !object.metadata.namespace));
  const databases = begun.filter(({ object, leaving }) => operatorOf(object) && !leaving);
  const grown = withNewPools(begun);
  const unmatched = (given.only ?? []).filter((one) => !manifests.some(({ object }) => isNamed(object, [one])));
  const objects = manifests.map(({ object }) => object);
  const unmet = only ? undefined : await unmetNeeds(objects, place, kube);
  const byDisks = await blockedByDisks(begun, objects, world, situation);
  const homeless = only ? undefined : await homelessIn(own, given, situation, kube);
  const leftOut = only || given.only ? [] : manifests.filter(({ object }) => !isApplied(object));
  const late = await lateProgramsText(leftOut, kube);
  return {
    ...(late !== undefined && { late }),
    ...(homeless !== undefined && { homeless }),
    ...(unmet !== undefined && { unmet }),
    ...(byDisks && { byDisks }),
    hooks: namesOf(own.filter(({ object }) => runsLater(object))),
    installers: namesOf(own.filter(({ object }) => fillsNewVolume(object))),
    finished: namesOf(own.filter(({ object }) => !runsLater(object) && isFinished(object))),
    restores: namesOf(orders.filter(({ object }) => object.kind === 'Restore')),
    backups: namesOf(orders.filter(({ object }) => object.kind === 'Backup')),
    wanted,
    namespaces,
    makes: makesOf(placed),
    described: objects.flatMap(({ kind, metadata }) => (kind === 'Namespace' ? metadata.name : [])),
    places: placesOf(own.map(({ object }) => object)),
    unmatched,
    twice,
    wouldBeEmpty: await emptyClaims([...begun, ...grown], dumps, world, situation),
    unready: await unreadyDatabases([...databases, ...grown], kube, objects),
    freed: await freedVolumes(databases, kube, situation),
  };
}

/** `helm template` puts out no Namespace. A step that has nothing else to make would look done, and the claims would wait for ever. */
async function homelessIn(
  manifests: readonly { readonly object: KubeObject }[],
  { only, exclude }: ApplyInput,
  { about }: Situation,
  kube: KubeReader,
): Promise<string | undefined> {
  if (only !== undefined) return undefined;
  const objects = manifests.map(({ object }) => object);
  const places = placesOf(objects);
  const made = new Set(objects.flatMap(({ kind, metadata }) => (kind === 'Namespace' ? metadata.name : [])));
  // data cannot come back without its namespace. Anything else that is left out may wait for a later step
  const needy = objects.filter(
    (one) => !isNamed(one, exclude) || isNamed(one, ['StatefulSet', 'PersistentVolumeClaim']),
  );
  const homes =
    about === undefined ? placesOf(needy) : [about].filter((one) => places.length === 0 || places.includes(one));
  const missing = homes.map(async (name) => {
    const home = { apiVersion: 'v1', kind: 'Namespace' };
    if (made.has(name) || isNamed({ ...home, metadata: { name } }, exclude)) return [];
    return (await kube.get({ ...home, name })) ? [] : [name];
  });
  return (await Promise.all(missing)).flat()[0];
}

/**
 * Teams keep a Restore in Git to fill a new cluster. It would write an old backup over the data, without the checks of `velero/restore`.
 * A new Backup takes the name of the old one in the bucket, and Velero then does not list that one.
 */
function isOrderToVelero({ apiVersion, kind }: KubeObject): boolean {
  return ['Restore', 'Backup'].includes(kind) && groupOf(apiVersion) === 'velero.io';
}

function placesOf(objects: readonly KubeObject[]): string[] {
  const places = objects.flatMap(({ kind, metadata }) =>
    kind === 'Namespace' ? metadata.name : (metadata.namespace ?? []),
  );
  return [...new Set(places)].toSorted();
}

function namesOf(manifests: readonly { readonly object: KubeObject }[]): string[] {
  return manifests.map(({ object }) => `${object.kind}/${object.metadata.name}`);
}

/** What a controller makes for its owner comes by itself, and is another one then. */
const MADE = new Set(['Pod', 'ReplicaSet', 'ControllerRevision', 'Job', 'EndpointSlice']);

function isMadeByOwner({ kind, metadata }: KubeObject): boolean {
  return MADE.has(kind) && (metadata.ownerReferences ?? []).some(({ controller }) => controller === true);
}

/** By API group: what kubelets and controllers write about the machines and the moment of one cluster. */
const RECORDS: Readonly<Record<string, readonly string[]>> = {
  '': ['Node', 'Event', 'ComponentStatus'],
  'events.k8s.io': ['Event'],
  'storage.k8s.io': ['VolumeAttachment', 'CSINode', 'CSIStorageCapacity'],
  'coordination.k8s.io': ['Lease'],
  'certificates.k8s.io': ['CertificateSigningRequest'],
  'networking.k8s.io': ['IPAddress'],
  'metrics.k8s.io': ['NodeMetrics', 'PodMetrics'],
};

/** A dump of a whole cluster has these. One that a person wrote is applied, but never a VolumeAttachment: it would hold its disk on a machine that may be gone. */
function isRecordOfCluster({ apiVersion, kind, metadata, status }: KubeObject): boolean {
  const isExported = (metadata.uid ?? metadata.resourceVersion ?? metadata.creationTimestamp ?? status) !== undefined;
  return (isExported || kind === 'VolumeAttachment') && RECORDS[groupOf(apiVersion)]?.includes(kind) === true;
}

/** The same in two files counts once. Where they differ, nobody knows which one is meant: to apply both would change it back and forth. */
function onceEach(placed: readonly Wanted[]): { readonly once: readonly Wanted[]; readonly twice: ApplySeen['twice'] } {
  const byKey = [...Map.groupBy(placed, ({ key, object }) => `${groupOf(object.apiVersion)} ${key}`).values()];
  return {
    once: byKey.flatMap((same) => same.slice(0, 1)),
    twice: byKey
      .filter(([first, ...others]) => others.some(({ object }) => !isDeepStrictEqual(object, first?.object)))
      .map((same) => ({ key: same[0]?.key ?? '', files: same.map(({ file }) => file) })),
  };
}

/** Words with which a controller says that an order was carried out. */
const FINISHED = /^(?:complete|completed|succeeded|done|finished|failed|partiallyfailed|error)$/i;
/** `Job`, `Pod`, `Workflow`: what may still be at work when it is exported. */
const ONCE = /(?:Job|Pod|Workflow|Run)$/;
/** `Backup` of Velero, `PerconaServerMongoDBRestore`, `MongoDBOpsRequest`, `VolumeSnapshot`: an order, taken once. */
const TAKEN = /(?:Backup|Restore|RestoreJob|Snapshot|Session)$/;

/**
 * An exported order that was carried out long ago. Made anew without its status, it would be carried out again: an old backup would be
 * restored over the data, or a Job would clean it.
 */
function isFinished(object: KubeObject): boolean {
  // one with a schedule, wherever it says so, reports each time and goes on
  if (/"(?:schedule|cron\w*)":/i.test(JSON.stringify(object['spec'] ?? {}))) return false;
  // each controller has its own word for done; that it has written any says that it has taken the order
  if (TAKEN.test(object.kind) || ORDERS.test(object.kind) || ordersSnapshot(object))
    return Object.keys(fieldOf(object, 'status') ?? {}).length > 0;
  if (!ONCE.test(object.kind)) return false;
  const words = ['phase', 'state', 'status'].flatMap((field) => textAt(object, 'status', field) ?? []);
  const conditions = listAt(object, 'status', 'conditions').flatMap((one) =>
    textAt(one, 'status') === 'True' ? (textAt(one, 'type') ?? []) : [],
  );
  return [...words, ...conditions].some((word) => FINISHED.test(word));
}

/** A content that names a disk asks its driver for a snapshot. One that names a snapshot only imports that. */
function ordersSnapshot({ kind, spec }: KubeObject): boolean {
  return kind === 'VolumeSnapshotContent' && textAt(spec, 'source', 'volumeHandle') !== undefined;
}

function makesOf(placed: readonly Wanted[]): ApplySeen['makes'] {
  const objects = placed.map(({ object }) => object);
  return {
    namespaces: objects.filter(({ kind }) => kind === 'Namespace').map(({ metadata }) => metadata.name),
    kinds: objects
      .filter(({ kind }) => kind === 'CustomResourceDefinition')
      .flatMap((crd) => textAt(crd, 'spec', 'names', 'kind') ?? []),
  };
}

async function placedOf(
  object: KubeObject,
  file: string,
  place: string | undefined,
  kube: KubeReader,
): Promise<Wanted> {
  const resource = await kube.resource(object.apiVersion, object.kind);
  const namespaced = resource?.namespaced ?? object.metadata.namespace !== undefined;
  const namespace = namespaced ? (object.metadata.namespace ?? place) : undefined;
  const { namespace: _, ...metadata } = object.metadata;
  const at = { ...object, metadata: { ...metadata, ...(namespace !== undefined && { namespace }) } };
  const key = `${object.kind}/${namespace === undefined ? '' : `${namespace}/`}${object.metadata.name}`;
  return { key, file, object: at, served: resource !== undefined, namespaced };
}

async function namespaceStates(placed: readonly Wanted[], kube: KubeReader): Promise<Record<string, NamespaceState>> {
  const names = new Set(
    placed.flatMap(({ object }) =>
      object.kind === 'Namespace' ? object.metadata.name : (object.metadata.namespace ?? []),
    ),
  );
  const states = [...names].map(async (name): Promise<[string, NamespaceState]> => {
    const found = await kube.get({ apiVersion: 'v1', kind: 'Namespace', name });
    return [name, namespaceStateOf(found)];
  });
  return Object.fromEntries(await Promise.all(states));
}

/** Conditions such as NamespaceFinalizersRemaining say what a Terminating namespace waits for (fact 68). */
export function namespaceStateOf(namespace: KubeObject | undefined): NamespaceState {
  const status = namespace?.['status'] as { conditions?: readonly { status?: string }[] } | undefined;
  const held = (status?.conditions ?? [])
    .filter((condition) => condition.status === 'True')
    .map((condition) => textAt(condition, 'message') ?? textAt(condition, 'type') ?? '');
  return {
    exists: namespace !== undefined,
    terminating: namespace?.metadata.deletionTimestamp !== undefined,
    heldBy: held.join('; '),
  };
}

interface Around {
  readonly kube: KubeReader;
  readonly namespaces: Readonly<Record<string, NamespaceState>>;
  readonly isAutoscaled: (workload: KubeObject) => boolean;
}

async function withLive(
  placed: Wanted,
  given: ApplyInput,
  situation: Situation,
  { kube, namespaces, isAutoscaled }: Around,
): Promise<Wanted> {
  const { apiVersion, kind, metadata } = placed.object;
  const { name, namespace } = metadata;
  if (!placed.served || (placed.namespaced && namespace === undefined)) return placed;
  const live = await kube.get({ apiVersion, kind, name, ...(namespace !== undefined && { namespace }) });
  const place = namespace === undefined ? undefined : namespaces[namespace];
  const leaving = live?.metadata.deletionTimestamp !== undefined || place?.terminating === true;
  if (leaving) return { ...placed, leaving, finalizers: live?.metadata.finalizers ?? [] };
  if (live && given.mode === 'apply' && wouldSwitchOn(placed.object, live)) return { ...placed, live, isHeld: true };
  const object = live && isAutoscaled(live) ? withReplicasOf(live, placed.object) : placed.object;
  const one: Wanted = { ...placed, object, ...(live && withClaimsKept(object, live)) };
  const nowhere = place !== undefined && !place.exists;
  const enough = live !== undefined && (given.mode === 'create' || holds(live, one.object));
  const isRefused = one.object.kind === 'Secret' && isUnfit(one.object['data']);
  if (nowhere || enough || isRefused) return { ...one, ...(live && { live }) };
  if (given.mode === 'create' || !live) {
    const verb = given.mode === 'create' ? 'create' : 'apply';
    const dryRun = await kube.dryRun({ verb, object: one.object, force: given.force });
    return { ...one, dryRun, ...(live && { live }) };
  }
  const isTaken = (refused: string): boolean => isOverridden(conflictGuard(one.key, refused), situation);
  return { ...one, live, ...(await triedOver(live, one.object, { force: given.force, isTaken }, kube)) };
}

/**
 * Two kinds of conflict are none. `kubectl apply` owns a list with the defaults that the server has filled in, and the manifest has the
 * same list without them. Or drctl itself has written the field before.
 */
async function triedOver(
  live: KubeObject,
  manifest: KubeObject,
  { force, isTaken }: { readonly force: boolean; readonly isTaken: (refused: string) => boolean },
  kube: KubeReader,
): Promise<Pick<Wanted, 'dryRun' | 'object' | 'force'>> {
  const first = await kube.dryRun({ verb: 'apply', object: manifest, force });
  if (!isConflict(first)) return { object: manifest, dryRun: first };
  const object = likeLive(live, manifest) as KubeObject;
  const second = await kube.dryRun({ verb: 'apply', object, force });
  // pv/rebind gives a set back the members that somebody else had given it
  const [said, runs] = [manifest, live].map((one) => numberAt(one, 'spec', 'replicas'));
  const dropsMembers = live.kind === 'StatefulSet' && said !== undefined && said < (runs ?? 0);
  if (!isConflict(second) || !((isOwn(second.refused) && !dropsMembers) || isTaken(second.refused)))
    return { object, dryRun: second };
  return { object, force: true, dryRun: await kube.dryRun({ verb: 'apply', object, force: true }) };
}

/** Somebody else has set these fields since: overridden, it says that the manifest is right. */
export function conflictGuard(key: string, refused: string): Guard {
  const evidence = digestOf({ refused });
  return { name: 'conflict', object: key, evidence, overridable: true, means: 'If the manifests are right' };
}

type Tried = NonNullable<Wanted['dryRun']>;

function isConflict(tried: Tried): tried is Extract<Tried, { refused: string }> {
  return 'refused' in tried && tried.status === 409;
}

/** The API server names each manager in quotes: `conflict with "kubectl" using apps/v1: .spec.replicas`. */
function isOwn(refused: string): boolean {
  const managers = [...refused.matchAll(/conflicts? with "([^"]+)"/g)].map(([, name]) => name);
  return managers.length > 0 && managers.every((name) => name === 'drctl');
}

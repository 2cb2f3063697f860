import { deploysElsewhere } from '../../inventory/argocd-destination.ts';
import { isOfDatabase } from '../../inventory/custom-kinds.ts';
import { fieldOf, listAt, textAt, textsAt } from '../../inventory/fields.ts';
import { isTask, runningHooksOf } from '../../inventory/running-hooks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import { isData, isHook, keyOf, type Thing } from '../thing.ts';
import { type Certainty, certaintyOf, destinationOf, mayBeForOtherSpoke } from './argocd-destinations.ts';
import { isExcluded, isTrackedFor, marks, trackedBy } from './argocd-tracking.ts';
import { memberClaimsIn } from './stateful-set-claims.ts';

/** An object that an Application deployed. */
export interface Managed {
  readonly thing: Thing;
  readonly kind: string;
  /** Its last comparison says that the source has it no more. */
  readonly prunable: boolean;
  /** Its last comparison says that it is as in the source. */
  readonly isSynced: boolean;
  /** Its health says that it does not exist. Since 3.0 Argo CD says so only where it is told to (argo-cd docs: upgrading 2.14 to 3.0). */
  readonly isMissing?: boolean;
  /** It got its mark after the last comparison, which therefore says nothing of it. */
  readonly isUncompared?: boolean;
  /** Whether it could be looked at. */
  readonly seen: boolean;
  /** It was not seen, and its Application deploys to another cluster than that of Argo CD. */
  readonly isRemote?: boolean;
  /** Of an object here with the mark of the Application. Unless that is `sure`, it counts twice: as seen, and as a twin on another cluster. */
  readonly certainty?: Certainty;
  /** It stands for whatever the Application has on a cluster that Argo CD cannot look at. */
  readonly isUnlisted?: true;
}

const SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';

/** Kinds that are data, hold it, or take it along. Of others nothing follows here. */
const WATCHED = new Set([
  'PersistentVolumeClaim',
  'PersistentVolume',
  'VolumeSnapshot',
  'VolumeSnapshotContent',
  'Backup',
  'Namespace',
]);

/** By what its status lists, and by the mark that a sync leaves on an object. */
export function managedBy(application: Thing, view: ClusterView): Managed[] {
  const found = new Map<string, Managed>();
  for (const one of listAt(application.object, 'status', 'resources'))
    for (const managed of listed(one, application, view)) found.set(keyOf(managed.thing), managed);
  // a new one has no status yet
  const isNew = found.size === 0;
  const unlisted = view.all().filter((thing) => isTrackedFor(application, thing, view) && !found.has(keyOf(thing)));
  const isOfSet = unlisted.length > 0 ? memberClaimsIn(view) : undefined;
  for (const thing of unlisted) {
    const isUncompared = !isOfSet?.(thing) && standsAlone(thing, application, view);
    if (!isNew && !isUncompared && trackedBy(thing) === undefined) continue;
    const { kind } = thing.object;
    found.set(keyOf(thing), { thing, kind, prunable: false, isSynced: false, seen: true, isUncompared });
  }
  const isUnlisted = isCutOff(application) && (found.size === 0 || certaintyOf(application, view) !== 'sure');
  return [...found.values(), ...(isUnlisted ? [unlistedOf(application)] : [])];
}

const NOT_HERE = 'It is not on the cluster of this target, so drctl cannot see whether its disk is kept';

/** Said of an object that may be on this cluster or on another one. */
export const PERHAPS_NOT_HERE =
  'Its Application does not name the address of this target. After a failover it may deploy to another cluster, where drctl cannot see whether the disk is kept';

/** What follows when Argo CD deletes it. The volume of an object on another cluster cannot be looked at. */
export function reactionOf(
  { thing, seen, isUnlisted, isRemote: isFar, certainty }: Managed,
  through: string,
): Reaction {
  if (seen) return { thing, through, ...(certainty === 'doubtful' && { may: true }) };
  const data = certainty === 'likely' || mayTakeAlong(thing.object) ? 'unknown' : 'lost';
  if (isTwin(thing)) {
    const advice = data === 'lost' ? '. If it does deploy here, make this change in Argo CD yourself' : '';
    return { thing, through: `${through}. ${PERHAPS_NOT_HERE}${advice}`, data, may: true, isElsewhere: true };
  }
  if (isUnlisted || data === 'unknown') return { thing, through, data: 'unknown', may: true };
  const why = isFar ? NOT_HERE : 'drctl does not find it. If it is gone, let Argo CD compare with auto-sync off';
  return { thing, through: `${through}. ${why}`, data: 'lost', ...(isFar && { isElsewhere: true }) };
}

/** Argo CD lists each object with its mark that is on the cluster of the Application and has no owner. For a claim, its set counts as one. */
function standsAlone(thing: Thing, application: Thing, view: ClusterView): boolean {
  const isThere = isRemote(application) === (thing.endpoint !== application.endpoint);
  const hasOwner = (thing.object.metadata.ownerReferences ?? []).length > 0;
  return isThere && !hasOwner && !isHook(thing) && !isExcluded(thing, view);
}

/**
 * Argo CD empties `status.resources` while it cannot reach the cluster of an Application, and one that is made again has no status yet. All that
 * it deployed is still there.
 */
function isCutOff(application: Thing): boolean {
  const { object } = application;
  const isUnknown = (textAt(object, 'status', 'sync', 'status') ?? 'Unknown') === 'Unknown';
  return isRemote(application) && isUnknown && listAt(object, 'status', 'resources').length === 0;
}

/** Stands for the claims of a cluster that drctl cannot see, where nothing lists them. */
export function claimsElsewhere({ endpoint }: Thing, whose = 'another cluster'): Thing {
  return { endpoint, object: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: `* of ${whose}` } } };
}

function unlistedOf(application: Thing): Managed {
  const whose = `Application ${application.object.metadata.name} on cluster ${destinationOf(application)} (Argo CD cannot tell what it has)`;
  const thing = claimsElsewhere(application, whose);
  return { thing, kind: thing.object.kind, prunable: false, isSynced: false, seen: false, isUnlisted: true };
}

/**
 * The hooks that its sync waits for. A task counts only if it is in the view, as an owner of data: tasks come and go within seconds, and a freeze
 * must not ask again for each.
 */
export function hooksRunningFor(application: Thing, view: ClusterView): Managed[] {
  return runningHooksOf(application.object).flatMap((one) => {
    const thing: Thing = { endpoint: application.endpoint, object: namedIn(one) };
    const { kind } = thing.object;
    const known = listed(one, application, view);
    return known.length > 0 || isTask(kind) ? known : { thing, kind, prunable: false, isSynced: false, seen: true };
  });
}

/** Whether it is in the source of an Application, as far as that tells: then a sync makes it anew where it is gone. */
export function isInSource(application: Thing, thing: Thing, view: ClusterView): boolean {
  const { name } = thing.object.metadata;
  const found = listAt(application.object, 'status', 'resources').find(
    (one) => textAt(one, 'name') === name && keyOf({ endpoint: thing.endpoint, object: namedIn(one) }) === keyOf(thing),
  );
  if (found) return fieldOf(found, 'requiresPruning') !== true;
  return isTrackedFor(application, thing, view);
}

/** Whether its status lists the object. */
export function lists({ object }: Thing, thing: Thing): boolean {
  return listAt(object, 'status', 'resources').some(
    (one) =>
      textAt(one, 'name') === thing.object.metadata.name && keyOf({ ...thing, object: namedIn(one) }) === keyOf(thing),
  );
}

/** An entry of `status.resources`, as an object with its kind and name alone. */
export function namedIn(one: unknown): KubeObject {
  const group = textAt(one, 'group') ?? '';
  const namespace = textAt(one, 'namespace');
  return {
    apiVersion: `${group === '' ? '' : `${group}/`}${textAt(one, 'version') ?? 'v1'}`,
    kind: textAt(one, 'kind') ?? '',
    metadata: { name: textAt(one, 'name') ?? '', ...(namespace !== undefined && { namespace }) },
  };
}

/** What an entry of `status.resources` stands for. Where nothing tells of which cluster it is, that is two objects. */
function listed(one: unknown, application: Thing, view: ClusterView): Managed[] {
  const named = namedIn(one);
  const { kind } = named;
  const prunable = fieldOf(one, 'requiresPruning') === true;
  const isSynced = textAt(one, 'status') === 'Synced';
  // hub and spoke may have objects of one name: the one at its destination comes first
  const ofHub = isRemote(application) ? (['cluster', 'argocd'] as const) : (['argocd', 'cluster'] as const);
  const endpoints = application.endpoint === 'argocd' ? ofHub : (['cluster'] as const);
  const thing = endpoints.map((endpoint) => view.find({ endpoint, object: named })).find((live) => live !== undefined);
  // Argo CD may leave a definition without its mark
  const isMarked = (isSynced || prunable) && kind !== 'CustomResourceDefinition';
  const isHere = thing !== undefined && !isNamesake(thing, application, view, isMarked);
  const isOwn = isHere && (!mayBeForOtherSpoke(application, view) || isTrackedFor(application, thing, view));
  const marked = isOwn ? { certainty: certaintyOf(application, view) } : undefined;
  const here = isHere ? [{ thing, kind, prunable, isSynced, seen: true, ...marked }] : [];
  if (marked?.certainty === 'sure') return here;
  // under its plain name it would take the place of this cluster's object in the view
  const object = thing
    ? { ...named, metadata: { ...named.metadata, name: `${named.metadata.name} of another cluster` } }
    : named;
  const isMissing = textAt(one, 'health', 'status') === 'Missing';
  if (!WATCHED.has(kind) && !(isRemote(application) && mayTakeAlong(named))) return here;
  const unseen = isOwn ? twinOf(thing, application) : { endpoint: application.endpoint, object };
  return [
    ...here,
    { thing: unseen, kind, prunable, isSynced, isMissing, seen: false, isRemote: isRemote(application), ...marked },
  ];
}

const TWIN = ' (perhaps of another cluster)';

/** Whether it stands for an object that is on another cluster, unless it is the one of that name here. */
export function isTwin({ object }: Thing): boolean {
  return object.metadata.name.endsWith(TWIN);
}

/** One source has written both objects, so they say the same about their sync. */
function twinOf(here: Thing, { endpoint }: Thing): Thing {
  const { apiVersion, kind, metadata } = here.object;
  const { name, namespace } = metadata;
  const annotations = { [SYNC_OPTIONS]: optionsOf(here).join(',') };
  const named = { name: `${name}${TWIN}`, ...(namespace !== undefined && { namespace }), annotations };
  return { endpoint, object: { apiVersion, kind, metadata: named } };
}

/**
 * Clusters behind one Argo CD have objects of the same names: the one that is seen here may not be the one that this Application means.
 * `isMarked`: the one that it means has its mark, since Argo CD calls that Synced or would prune it.
 */
function isNamesake(thing: Thing, application: Thing, view: ClusterView, isMarked: boolean): boolean {
  if (!isRemote(application)) return false;
  // a test of a backup brings the marks of another cluster here
  const isCopy =
    thing.endpoint === application.endpoint && thing.object.metadata.labels?.['velero.io/restore-name'] !== undefined;
  if (isTrackedFor(application, thing, view)) return isCopy;
  return (
    isMarked ||
    thing.endpoint === application.endpoint ||
    view
      .ofKind('argoproj.io', 'Application')
      .some((other) => keyOf(other) !== keyOf(application) && marks(other, thing, view))
  );
}

/** It deploys to another cluster than the one that its Argo CD runs on. */
export function isRemote({ object }: Thing): boolean {
  return deploysElsewhere(object);
}

export const DEPLOYERS: ReadonlySet<string> = new Set([
  'Application',
  'ApplicationSet',
  'Kustomization',
  'HelmRelease',
]);

/** The last ones keep data, though their groups are harmless otherwise. */
const HOLDERS = new Set([
  ...['StatefulSet', 'CustomResourceDefinition', ...DEPLOYERS],
  ...['Prometheus', 'Alertmanager', 'ThanosRuler', 'LokiStack', 'TempoStack'],
]);

/**
 * On a cluster that cannot be seen, nobody can tell whether claims go with it: a set's policy says so, an operator decides, and a deployer or a
 * definition takes along objects that nothing here lists.
 */
export function mayTakeAlong({ apiVersion, kind }: KubeObject): boolean {
  return HOLDERS.has(kind) || isOfDatabase(apiVersion, kind);
}

/** `Prune=false` and `Delete=false` each protect from one of the two; Helm's word protects from both. */
export function isKept(thing: Thing, from: 'Prune' | 'Delete'): boolean {
  const helm = thing.object.metadata.annotations?.['helm.sh/resource-policy'];
  return optionsOf(thing).includes(`${from}=false`) || (from === 'Delete' && helm === 'keep');
}

/** Whether a sync of the Application uses Force on this object. The object, the Application or the request may say so. */
export function forces({ object }: Thing, thing: Thing): boolean {
  const asked = fieldOf(object, 'operation', 'sync');
  const options = [
    optionsOf(thing),
    textsAt(object, 'spec', 'syncPolicy', 'syncOptions'),
    textsAt(asked, 'syncOptions'),
  ];
  return (
    options.flat().includes('Force=true') ||
    ['apply', 'hook'].some((way) => fieldOf(asked, 'syncStrategy', way, 'force') === true)
  );
}

/** The words by which an object says how Argo CD is to sync it. */
export function optionsOf({ object }: Thing): string[] {
  const options = object.metadata.annotations?.[SYNC_OPTIONS] ?? '';
  return options.split(',').map((one) => one.trim());
}

/** Objects that bear the mark of an Application that is not there, with the name of that one. A parent or a set may make it anew. */
export function leftBehind(view: ClusterView): { thing: Thing; owner: string }[] {
  const there = new Set(view.ofKind('argoproj.io', 'Application').map(({ object }) => object.metadata.name));
  return view.all().flatMap((thing) => {
    const owner = trackedBy(thing)?.replace(/^.*_/, '');
    return owner === undefined || there.has(owner) ? [] : [{ thing, owner }];
  });
}

/** Of these, the data that their Application may prune once it is made anew. */
export function orphansIn(view: ClusterView): { thing: Thing; owner: string }[] {
  return leftBehind(view).filter(({ thing }) => isData(thing) && !isKept(thing, 'Prune'));
}

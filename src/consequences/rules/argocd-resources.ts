import { deploysElsewhere } from '../../inventory/argocd-destination.ts';
import { isOfDatabase } from '../../inventory/custom-kinds.ts';
import { fieldOf, listAt, textAt, textsAt } from '../../inventory/fields.ts';
import { applicationOf } from '../../inventory/deployed.ts';
import { isTask, runningHooksOf } from '../../inventory/running-hooks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { ClusterView } from '../cluster-view.ts';
import { isData, keyOf, type Thing } from '../thing.ts';
import { destinationOf, mayBeForOtherSpoke } from './argocd-destinations.ts';

/** The settings of Argo CD, beside it (argo-cd docs: resource_tracking). */
export const SETTINGS = 'argocd-cm';
export const METHOD = 'application.resourceTrackingMethod';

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
  /** Whether it could be looked at. */
  readonly seen: boolean;
  /** It was not seen, and its Application deploys to another cluster than that of Argo CD. */
  readonly isRemote?: boolean;
  /** It stands for whatever the Application has on a cluster that Argo CD cannot look at. */
  readonly isUnlisted?: true;
}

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
  const isByLabel = found.size === 0 && goesByLabel(view);
  for (const thing of view.all()) {
    if ((isByLabel || trackedBy(thing) !== undefined) && marks(application, thing, view) && !found.has(keyOf(thing)))
      found.set(keyOf(thing), { thing, kind: thing.object.kind, prunable: false, isSynced: false, seen: true });
  }
  return found.size === 0 && isCutOff(application) ? [unlistedOf(application)] : [...found.values()];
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

/** Whether Argo CD takes whatever bears the name of an Application as a label, a Helm release too. `gone` has just left the view. */
export function goesByLabel(view: ClusterView, gone?: Thing): boolean {
  const methods = view
    .ofKind('', 'ConfigMap')
    .filter(({ object }) => object.metadata.name === SETTINGS)
    .map(({ object }) => textAt(object, 'data', METHOD));
  return methods.includes('label') || (!methods.some(Boolean) && !(gone && trackedBy(gone)) && !hasTracked(view));
}

/** By view: asked for each of ten thousand Changes. */
const TRACKED = new WeakMap<ClusterView, boolean>();

/** Whether any object bears the annotation, as the cluster was found. */
function hasTracked(view: ClusterView): boolean {
  const known = TRACKED.get(view) ?? view.all().some((one) => trackedBy(one) !== undefined);
  TRACKED.set(view, known);
  return known;
}

/** Whether it is in the source of an Application, as far as that tells: then a sync makes it anew where it is gone. */
export function isInSource(application: Thing, thing: Thing, view: ClusterView): boolean {
  const { name } = thing.object.metadata;
  const found = listAt(application.object, 'status', 'resources').find(
    (one) => textAt(one, 'name') === name && keyOf({ endpoint: thing.endpoint, object: namedIn(one) }) === keyOf(thing),
  );
  if (found) return fieldOf(found, 'requiresPruning') !== true;
  return (trackedBy(thing) !== undefined || goesByLabel(view)) && marks(application, thing, view);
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
  const endpoints = application.endpoint === 'argocd' ? (['cluster', 'argocd'] as const) : (['cluster'] as const);
  const thing = endpoints.map((endpoint) => view.find({ endpoint, object: named })).find((live) => live !== undefined);
  // Argo CD may leave a definition without its mark
  const isMarked = (isSynced || prunable) && kind !== 'CustomResourceDefinition';
  const isHere = thing !== undefined && !isNamesake(thing, application, view, isMarked);
  const here = isHere ? [{ thing, kind, prunable, isSynced, seen: true }] : [];
  if (isHere && (!mayBeForOtherSpoke(application, view) || marks(application, thing, view))) return here;
  // under its plain name it would take the place of this cluster's object in the view
  const object = thing
    ? { ...named, metadata: { ...named.metadata, name: `${named.metadata.name} of another cluster` } }
    : named;
  const isMissing = textAt(one, 'health', 'status') === 'Missing';
  if (!WATCHED.has(kind) && !(isRemote(application) && mayTakeAlong(named))) return here;
  const unseen = { endpoint: application.endpoint, object };
  return [
    ...here,
    { thing: unseen, kind, prunable, isSynced, isMissing, seen: false, isRemote: isRemote(application) },
  ];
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
  if (marks(application, thing, view)) return isCopy;
  return (
    isMarked ||
    thing.endpoint === application.endpoint ||
    view.ofKind('argoproj.io', 'Application').some((other) => marks(other, thing, view))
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

/** The label that Argo CD recommends for itself, and the setting that names another one (argo-cd docs: resource_tracking). */
const OWN_LABEL = 'argocd.argoproj.io/instance';
const LABEL_KEY = 'application.instanceLabelKey';

/** Whether an object bears the mark of this Application: an annotation or, by the older way, a label. */
export function marks({ object }: Thing, thing: Thing, view: ClusterView): boolean {
  const { name, namespace = '' } = object.metadata;
  const { labels = {} } = thing.object.metadata;
  const chosen = view.ofKind('', 'ConfigMap').flatMap((one) => textAt(one.object, 'data', LABEL_KEY) ?? []);
  const owners = [
    trackedBy(thing) ?? labels['app.kubernetes.io/instance'],
    ...[OWN_LABEL, ...chosen].map((key) => labels[key]),
  ];
  return owners.includes(name) || owners.includes(`${namespace}_${name}`);
}

/** The Application that deployed it, by its annotation. */
export function trackedBy({ object }: Thing): string | undefined {
  return applicationOf(object);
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
  const options = object.metadata.annotations?.['argocd.argoproj.io/sync-options'] ?? '';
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

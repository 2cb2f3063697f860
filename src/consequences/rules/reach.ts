import { isDeepStrictEqual } from 'node:util';
import { alongsideFlags } from '../../model/alongside.ts';
import { isCustom } from '../../inventory/custom-kinds.ts';
import { deployerOf, LAST_APPLIED, writtenBackOf } from '../../inventory/deployed.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { Reaction } from '../rule.ts';
import { isData, isKind, keyOf, type Thing } from '../thing.ts';
import { isCompared } from './argocd-comparison.ts';
import { certaintyOf } from './argocd-destinations.ts';
import {
  DEPLOYERS,
  isRemote,
  isTwin,
  leftBehind,
  managedBy,
  mayTakeAlong,
  namedIn,
  PERHAPS_NOT_HERE,
} from './argocd-resources.ts';
import { isTrackedFor } from './argocd-tracking.ts';
import { farClaimsOf } from './far-claims.ts';
import { inventoryOf } from './flux-elsewhere.ts';
import {
  dependentsOf,
  deployedByFlux,
  deployersBehind,
  deployersBelow,
  isFluxDeployer,
  KUSTOMIZE,
  namespacesOfFlux,
} from './flux-resources.ts';
import { listedIn, makesGoneDeployer } from './gone-children.ts';
import { withoutOwners } from './garbage-collector.ts';
import { volumesOf } from './operators.ts';
import { backupsIn } from './velero-backups.ts';
import { dataBehind, isReleased, waitingData } from './waiting-data.ts';

const ARGO = 'argoproj.io';

/**
 * All data that a deployer can delete when it writes these objects from a source that drctl has not read. That is what they deploy or own, at any
 * depth, and every claim, snapshot and expired backup in their namespaces. No mark spares a claim: a commit can replace it, take its StatefulSet over, or
 * start a Job that deletes it.
 */
export function dataInReach(written: readonly Thing[], view: ClusterView): Thing[] {
  const reached = allBelow(written, view);
  const places = new Set(reached.flatMap((one) => placesOf(one)));
  const near = [
    ...view.ofKind('', 'PersistentVolumeClaim'),
    ...view.ofKind('snapshot.storage.k8s.io', 'VolumeSnapshot'),
    // a sync there may start Velero, or give it its storage, its login or its rights
    ...view
      .ofKind('velero.io', 'Backup')
      .filter(({ object }) => Date.parse(textAt(object, 'status', 'expiration') ?? '') <= view.now),
  ];
  const isAnywhere = reached.some((one) => mayWriteAnywhere(one, view));
  const inPlaces = near.filter(
    ({ endpoint, object }) => isAnywhere || places.has(`${endpoint} ${object.metadata.namespace ?? ''}`),
  );
  const waiting = reached.some(deploysPrograms)
    ? [...waitingData(view).flatMap((one) => dataBehind(one, view)), ...withoutOwners(view).filter(isData)]
    : [];
  const isNew = reached.some((one) => hasNewSource(one, view));
  const adopted = isNew || isAnywhere || reached.some(isListStale) ? keptAgainstManifest(view, isNew) : [];
  const unlisted = reached.flatMap((one) => [...requestedBy(one), ...openedBy(one, view)]);
  return [...new Set([...reached.filter(isData), ...inPlaces, ...waiting, ...adopted, ...unlisted])];
}

/** A deployer that is made, or whose source or settings change. To switch it on or off does not count. */
function hasNewSource(one: Thing, view: ClusterView): boolean {
  if (!isKind(one, ARGO, 'Application') && !isFluxDeployer(one)) return false;
  const [before, after] = [view.find(one), one].map(
    (each) => each && { ...(each.object['spec'] as object), suspend: null, syncPolicy: null },
  );
  return !isDeepStrictEqual(before, after);
}

/** An Application that is not compared, or a parent that may give a deployer below it another source. */
function isListStale(one: Thing): boolean {
  return (
    (isKind(one, ARGO, 'Application') && !isCompared(one)) ||
    toBeWritten(one).some(({ object }) => DEPLOYERS.has(object.kind))
  );
}

/**
 * Kept volumes and contents that came from a manifest which may say Delete. Any source may hold that manifest: a deployer may have a new name.
 * A source that `isNew` may also hold an export of any volume, and one that is Released would go at once.
 */
function keptAgainstManifest(view: ClusterView, isNew: boolean): Thing[] {
  return [
    ...view.ofKind('', 'PersistentVolume').filter((one) => writtenBackOf(one.object) ?? (isNew && isReleased(one))),
    ...view
      .ofKind('snapshot.storage.k8s.io', 'VolumeSnapshotContent')
      .filter(({ object }) => object.metadata.annotations?.[LAST_APPLIED]?.includes('"Delete"') ?? deployerOf(object)),
  ].filter((one) => isKeptByPolicy(one, view));
}

/** A storage location that a deployer makes again may hold expired backups which the cluster does not list. */
function openedBy(deployer: Thing, view: ClusterView): Thing[] {
  return toBeWritten(deployer)
    .filter((one) => isKind(one, 'velero.io', 'BackupStorageLocation'))
    .filter((one) => !view.find(isRemote(deployer) ? { ...one, endpoint: 'cluster' } : one))
    .map((one) => backupsBehind(one, STORED));
}

/** A source may hold a request that deletes a backup, from a dump of Velero's namespace for example. No status says which backup. */
function requestedBy(deployer: Thing): Thing[] {
  return toBeWritten(deployer)
    .filter((one) => isKind(one, 'velero.io', 'DeleteBackupRequest'))
    .map((one) => backupsBehind(one, REQUESTED));
}

function toBeWritten(deployer: Thing): Thing[] {
  const due = listAt(deployer.object, 'status', 'resources')
    .filter((one) => textAt(one, 'status') !== 'Synced' && fieldOf(one, 'requiresPruning') !== true)
    .map((one): Thing => ({ ...deployer, object: namedIn(one) }));
  return [...due, ...inventoryOf(deployer)];
}

/** Stands for backups whose names are not known. */
function backupsBehind({ endpoint, object }: Thing, prefix: string): Thing {
  const metadata = { ...object.metadata, name: `${prefix}${object.metadata.name}` };
  return { endpoint, object: { ...object, kind: 'Backup', metadata } };
}

const STORED = '* of location ';
const REQUESTED = '* of request ';

const PROGRAMS = new Set(['Deployment', 'StatefulSet', 'DaemonSet', 'CustomResourceDefinition']);

/** Then it may start the program, or make the definition, that a deletion anywhere waits for. What a chart makes is not listed, nor what a first sync makes. */
function deploysPrograms(one: Thing): boolean {
  const kinds = isKind(one, KUSTOMIZE, 'Kustomization')
    ? inventoryOf(one).map(({ object }) => object.kind)
    : listAt(one.object, 'status', 'resources').map((each) => textAt(each, 'kind') ?? '');
  const isUnlisted = kinds.length === 0 && (isFluxDeployer(one) || isKind(one, ARGO, 'Application'));
  return isUnlisted || kinds.some((kind) => PROGRAMS.has(kind));
}

/** Nothing tells where it will write: it makes a deployer that is gone or may not be read, or it has never said what it deploys. */
function mayWriteAnywhere(deployer: Thing, view: ClusterView): boolean {
  const { object } = deployer;
  const isApplication = isKind(deployer, ARGO, 'Application');
  if (!isApplication && !isKind(deployer, KUSTOMIZE, 'Kustomization')) return false;
  if (fieldOf(object, 'spec', 'kubeConfig') !== undefined) return false;
  const listed = listedIn(deployer);
  const makes = listed.filter((one) => DEPLOYERS.has(one.object.kind));
  if (makesGoneDeployer(deployer, view)) return true;
  if (!isApplication) return listed.length === 0 && textAt(object, 'spec', 'targetNamespace') === undefined;
  // the template of a set, whose placeholder may stand for any namespace
  if (textAt(object, 'spec', 'destination', 'namespace')?.includes('{{')) return true;
  const isParent = makes.length > 0 || textAt(object, 'spec', 'destination', 'namespace') === object.metadata.namespace;
  return isParent && (listed.length === 0 || !isCompared(deployer));
}

/** A volume whose disk, or a content whose snapshot, would go with policy Delete. */
function isKeptByPolicy(one: Thing, view: ClusterView): boolean {
  if (one.object.kind === 'VolumeSnapshotContent') return dataOf(one, view) === 'kept';
  if (!isKind(one, '', 'PersistentVolume') || dataOf(one, view) !== 'kept') return false;
  const spec = { ...(one.object['spec'] as object), persistentVolumeReclaimPolicy: 'Delete' };
  return dataOf({ ...one, object: { ...one.object, spec } }, view) === 'lost';
}

/**
 * Data in reach on other clusters, where only the status of an Application tells of it. Claims of a set or a database are not listed there, so
 * these stand for them, and so does a namespace. An object counts unless the status says that it is missing.
 */
export function dataElsewhere(top: Thing, view: ClusterView): Thing[] {
  return allBelow([top], view)
    .filter((one) => isKind(one, ARGO, 'Application') && isRemote(one))
    .flatMap((application) => {
      const managed = managedBy(application, view);
      const holdsData = (one: Thing): boolean =>
        isData(one) || isKind(one, '', 'Namespace') || mayTakeAlong(one.object);
      // Argo CD may know this cluster by any name. A name that both clusters have proves nothing: the mark of the Application does
      const isMarked = managed.some(({ thing, seen }) => seen && isTrackedFor(application, thing, view));
      return isMarked && certaintyOf(application, view) === 'sure'
        ? managed.flatMap(({ thing, seen, isSynced }) => (!seen && isSynced && isData(thing) ? [thing] : []))
        : managed.flatMap(({ thing, seen, isMissing }) => (seen || isMissing ? [] : [thing])).filter(holdsData);
    });
}

/**
 * A doubt about each of these that would take its disk, snapshot or backup along, and about each kept volume among them, whose policy the
 * deployer writes again. `why` is a sentence about the deployer. A person is asked about them, and no flag answers.
 */
export function doubtsAbout(data: readonly Thing[], why: string, view: ClusterView): Reaction[] {
  // the volumes of another cluster cannot be looked at
  const doubted = [...new Set(data)].filter(
    (one) => view.find(one) === undefined || ['lost', 'unknown'].includes(dataOf(one, view)),
  );
  const keep = keepAdvice(doubted.filter((one) => view.find(one) !== undefined && one.object.kind !== 'Backup'));
  const kept = [...new Set(data)].filter((one) => view.find(one) !== undefined && isKeptByPolicy(one, view));
  return [
    ...doubted.map((thing) => ({ thing, through: `${why}. ${adviceOn(thing, keep, view)}` })),
    ...kept.map((thing) => ({ thing, through: `${why}. ${writtenBackText(thing)}` })),
  ].map((one) => ({ ...one, data: 'unknown', may: true }));
}

function writtenBackText(kept: Thing): string {
  if (kept.object.kind === 'VolumeSnapshotContent')
    return 'If Git has a manifest of this content, its deletionPolicy is written back from there. Check that Git says Retain: with Delete, the snapshot is no longer kept';
  const then = isReleased(kept)
    ? 'its claim is gone, so with Delete its disk is deleted AT ONCE'
    : 'with Delete, the disk is no longer kept';
  return `If Git has a manifest of this volume, its policy is written back from there. Check that Git says Retain: ${then}`;
}

/** So many namespaces stand in a sentence. */
const NAMED = 12;

/** A sentence without its full stop. */
export function keepAdvice(data: readonly Thing[]): string {
  const all = data.flatMap(
    ({ object }) => object.metadata.namespace ?? textAt(object, 'spec', 'claimRef', 'namespace') ?? [],
  );
  const names = [...new Set(all)].toSorted();
  const more = names.length > NAMED ? ` and ${names.length - NAMED} more` : '';
  const which = names.length === 0 ? 'its namespace' : `${names.length === 1 ? 'namespace' : 'each of the namespaces'} ${names.slice(0, NAMED).join(', ')}${more}`; // prettier-ignore
  return `To keep the disks, first run keep-volumes for ${which} (beside a paused run: ${alongsideFlags()})`;
}

/** Stands for a namespace in which a deployer writes. */
function namespaceOf(endpoint: Thing['endpoint'], name: string): Thing {
  return { endpoint, object: { apiVersion: 'v1', kind: 'Namespace', metadata: { name } } };
}

function adviceOn(data: Thing, keep: string, view: ClusterView): string {
  const { kind, metadata } = data.object;
  if (metadata.name.startsWith(REQUESTED))
    return 'Git has that DeleteBackupRequest, and Velero deletes the backup with its snapshots. Take the request out of Git first';
  if (metadata.name.startsWith(STORED))
    return 'Git has that storage location, and drctl does not see it here. Velero deletes the expired backups in its bucket, unless Git says accessMode: ReadOnly';
  if (isTwin(data)) return PERHAPS_NOT_HERE;
  if (view.find(data) === undefined)
    return metadata.name.startsWith('*')
      ? 'If it deploys to another cluster, drctl cannot see the disks there: keep them first, with a target for that cluster'
      : 'It is on another cluster';
  if (kind === 'Backup')
    return 'Velero deletes an expired backup once it runs and its storage is writable. It also deletes a backup that a DeleteBackupRequest names, and forgets one whose storage gets another bucket';
  return metadata.deletionTimestamp === undefined
    ? keep
    : `It is Terminating, and goes when its pod is replaced. ${keep}`;
}

/** These objects, and all that they deploy or own or that waits for them, at any depth. */
export function allBelow(tops: readonly Thing[], view: ClusterView): Thing[] {
  const found = new Map(tops.map((one) => [keyOf(one), one]));
  // a Map also gives what is added while it is read
  for (const one of found.values())
    for (const next of takenAlong(one, view)) if (!found.has(keyOf(next))) found.set(keyOf(next), next);
  return [...found.values()];
}

function takenAlong(one: Thing, view: ClusterView): readonly Thing[] {
  const { apiVersion, kind, metadata } = one.object;
  if (isKind(one, ARGO, 'Application')) return deployedBy(one, view);
  if (isKind(one, ARGO, 'ApplicationSet'))
    return [...view.ownedBy(metadata.uid), ...leftBehind(view).map(({ thing }) => thing)];
  if (isFluxDeployer(one)) {
    const places = namespacesOfFlux(one).map((name) => namespaceOf(one.endpoint, name));
    return [
      ...deployedByFlux(one, view),
      ...deployersBelow(one, view),
      ...dependentsOf(one, view),
      ...places,
      ...governedBy(inventoryOf(one), view),
      ...farClaimsOf(inventoryOf(one), view),
    ];
  }
  // a sync can make it writable, and Velero then deletes the backups that have expired
  if (isKind(one, 'velero.io', 'BackupStorageLocation'))
    return textAt(one.object, 'spec', 'accessMode') === 'ReadOnly' ? view.ofKind('velero.io', 'Backup') : [];
  // no deployer writes the policy of a volume that an operator has made
  const operated = isCustom(apiVersion, kind) ? volumesOf(one, view).filter((data) => !isKeptByPolicy(data, view)) : [];
  return [...view.ownedBy(metadata.uid), ...operated];
}

/** What an Application has deployed and can be seen, the namespaces in which it writes, and the deployers of Flux whose sources or values it writes. */
function deployedBy(application: Thing, view: ClusterView): Thing[] {
  const { object } = application;
  const seen = managedBy(application, view).flatMap(({ thing, seen }) => (seen ? [thing] : []));
  // Argo CD may know this cluster by any name or address
  const endpoint = isRemote(application) ? 'cluster' : application.endpoint;
  const listed = listAt(object, 'status', 'resources').map((one): Thing => ({ endpoint, object: namedIn(one) }));
  const states = listAt(object, 'status', 'resources').map((one) => textAt(one, 'status'));
  const changing = isCompared(application) ? listed.filter((_, at) => states[at] !== 'Synced') : listed;
  const sources = [fieldOf(object, 'spec', 'source'), ...listAt(object, 'spec', 'sources')];
  const names = [
    textAt(object, 'spec', 'destination', 'namespace'),
    ...sources.flatMap((one) => ['kustomize', 'helm'].map((tool) => textAt(one, tool, 'namespace'))),
    ...listed.map((one) => one.object.metadata.namespace),
  ].filter((one) => one !== undefined);
  return [
    ...seen,
    ...[...new Set(names)].map((name) => namespaceOf(endpoint, name)),
    ...listed.filter((one) => !isFluxDeployer(one)).flatMap((one) => deployersBehind(one, view)),
    ...governedBy(changing, view),
    ...farClaimsOf(changing, view),
  ];
}

/** Settings by which Argo CD knows what is its own, and what it leaves alone. */
export const SETTINGS = /^argocd-(?:cm|cmd-params-cm)$/;

/** What depends on these settings. Velero forgets the backups of a storage location that is written with another bucket. */
function governedBy(written: readonly Thing[], view: ClusterView): readonly Thing[] {
  const locations = written.filter((one) => isKind(one, 'velero.io', 'BackupStorageLocation'));
  return [...applicationsUnder(written, view), ...locations.flatMap((one) => backupsIn(one, view))];
}

/** The Applications that may act in another way once these objects are written: all under settings of Argo CD, and those of a project. */
function applicationsUnder(written: readonly Thing[], view: ClusterView): readonly Thing[] {
  const namesOf = (kind: string): string[] =>
    written.flatMap(({ object }) => (object.kind === kind ? object.metadata.name : []));
  const [isAll, projects] = [namesOf('ConfigMap').some((name) => SETTINGS.test(name)), namesOf('AppProject')];
  if (!isAll && projects.length === 0) return [];
  return view
    .ofKind(ARGO, 'Application')
    .filter(({ object }) => isAll || projects.includes(textAt(object, 'spec', 'project') ?? ''));
}

/** The namespace that an object is, or lives in. An Application or a set of them writes elsewhere than it lives. */
function placesOf(one: Thing): string[] {
  const { kind, metadata } = one.object;
  if (isKind(one, ARGO, 'Application') || isKind(one, ARGO, 'ApplicationSet')) return [];
  const name = kind === 'Namespace' ? metadata.name : metadata.namespace;
  return name === undefined ? [] : [`${one.endpoint} ${name}`];
}

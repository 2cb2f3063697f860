import {
  actsByItself,
  isWrittenByArgoCd,
  operatorOfVolume,
  operatorWarning,
  writtenBackOf,
  writtenBackWarning,
} from '../inventory/deployed.ts';
import { fieldOf, listAt, textAt } from '../inventory/fields.ts';
import type { Consequence } from '../model/change.ts';
import { groupOf } from '../model/object-ref.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Thing } from './thing.ts';

type Data = Consequence['data'];

/**
 * What becomes of data when this object is deleted. A claim takes its disk along unless its volume has policy Retain; a
 * snapshot goes with its object unless its content has (kubernetes.io/docs/concepts/storage/persistent-volumes, "Reclaiming").
 */
export function dataOf(thing: Thing, view: ClusterView): Data {
  const { kind, apiVersion } = thing.object;
  switch (`${groupOf(apiVersion)}/${kind}`) {
    case '/PersistentVolumeClaim':
      return claimData(thing, view);
    case '/PersistentVolume':
      return volumeData(thing);
    case 'snapshot.storage.k8s.io/VolumeSnapshot':
      return snapshotData(thing, view);
    case 'snapshot.storage.k8s.io/VolumeSnapshotContent':
      return byPolicy(textAt(thing.object, 'spec', 'deletionPolicy') ?? 'Delete');
    case 'velero.io/Backup':
      return 'lost';
    default:
      return 'none';
  }
}

/**
 * Kubernetes itself has no way to delete a folder of a server or a node. With policy Delete, one that a person entered by hand only gets the
 * phase Failed (kubernetes: pkg/controller/volume/persistentvolume/pv_controller.go, findDeletablePlugin). With Recycle it is emptied.
 */
function volumeData({ object }: Thing): Data {
  const policy = textAt(object, 'spec', 'persistentVolumeReclaimPolicy') ?? 'Retain';
  const isByHand = object.metadata.annotations?.['pv.kubernetes.io/provisioned-by'] === undefined;
  const isFolder = ['nfs', 'local'].some((source) => fieldOf(object, 'spec', source) !== undefined);
  return policy === 'Delete' && isByHand && isFolder ? 'kept' : byPolicy(policy);
}

function claimData(claim: Thing, view: ClusterView): Data {
  const volume = volumeOf(claim, view);
  return volume && !isOfAnother(volume, claim) && !isScratch(claim, view) ? dataOf(volume, view) : 'none';
}

/** A restored or copied claim may name the volume of another one. Only the claim in its `claimRef` releases a volume (pv_controller.go, `syncVolume`). */
function isOfAnother(volume: Thing, { object: { metadata } }: Thing): boolean {
  const [namespace, name, uid] = ['namespace', 'name', 'uid'].map((field) =>
    textAt(volume.object, 'spec', 'claimRef', field),
  );
  if (namespace === undefined || name === undefined || uid === undefined) return false;
  return namespace !== metadata.namespace || name !== metadata.name;
}

/** By view: asked for each of ten thousand claims. */
const HALF_BOUND = new WeakMap<ClusterView, ReadonlyMap<string | undefined, readonly Thing[]>>();

/**
 * The volume that names this claim by its uid, while the claim has none: a rebind by hand that did not work. It is Released when the claim
 * goes, or gets another volume (kubernetes: pv_controller.go, `syncVolume`). One that a provisioner has just made for the claim is empty.
 */
export function halfBoundTo({ object }: Thing, view: ClusterView): Thing | undefined {
  const { uid } = object.metadata;
  if (uid === undefined || textAt(object, 'spec', 'volumeName') !== undefined) return undefined;
  const claimOf = (volume: Thing): string | undefined => textAt(volume.object, 'spec', 'claimRef', 'uid');
  const byClaim = HALF_BOUND.get(view) ?? Map.groupBy(view.ofKind('', 'PersistentVolume'), claimOf);
  HALF_BOUND.set(view, byClaim);
  const volumes = (byClaim.get(uid) ?? [])
    .flatMap((one) => view.find(one) ?? [])
    .filter((one) => claimOf(one) === uid && !one.object.metadata.name.endsWith(uid));
  return volumes.find((one) => volumeData(one) === 'lost') ?? volumes[0];
}

function volumeOf(claim: Thing, view: ClusterView): Thing | undefined {
  const { endpoint, object } = claim;
  if (object.kind !== 'PersistentVolumeClaim') return undefined;
  const name = textAt(object, 'spec', 'volumeName');
  if (name === undefined) return halfBoundTo(claim, view);
  return view.find({ endpoint, object: { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name } } });
}

/**
 * Why the policy Retain of a claim's volume may not last; undefined where it does. A volume without a claim loses its disk as soon as its
 * policy is Delete again.
 */
export function whyRetainMayEnd(claim: Thing, view: ClusterView): string | undefined {
  const volume = volumeOf(claim, view);
  if (!volume || dataOf(claim, view) !== 'kept') return undefined;
  const { name } = volume.object.metadata;
  const { by } = writtenBackOf(volume.object, applicationListing(volume, view)) ?? {};
  if (by !== undefined && actsByItself(by)) return writtenBackWarning(by, name);
  const operator = operatorOfVolume(volume.object);
  return operator === undefined ? undefined : operatorWarning(operator, name);
}

/** By view: asked for each of ten thousand claims. */
const LISTED = new WeakMap<ClusterView, ReadonlyMap<string | undefined, Listing>>();

interface Listing {
  readonly by: string;
  /** The source of the Application has a manifest of it now. */
  readonly isInSource: boolean;
}

/**
 * `Application storage`, if its status lists the volume. Argo CD may track by any label, so the volume itself need not tell. It also lists a
 * volume to which an operator has only copied that label: no source has that one, and Argo CD has never written it.
 */
function applicationListing({ object }: Thing, view: ClusterView): string | undefined {
  const listed =
    LISTED.get(view) ??
    new Map(
      view
        .ofKind('argoproj.io', 'Application')
        .flatMap(({ object: application }) =>
          listAt(application, 'status', 'resources')
            .filter((one) => textAt(one, 'kind') === 'PersistentVolume')
            .map((one): [string | undefined, Listing] => [
              textAt(one, 'name'),
              { by: `Application ${application.metadata.name}`, isInSource: fieldOf(one, 'requiresPruning') !== true },
            ]),
        )
        // of two Applications, the one with a manifest counts: a Map keeps the last
        .toSorted(([, a], [, b]) => Number(a.isInSource) - Number(b.isInSource)),
    );
  LISTED.set(view, listed);
  const listing = listed.get(object.metadata.name);
  // a source that lacks the manifest by mistake gets it back with the next commit
  return listing && (listing.isInSource || isWrittenByArgoCd(object)) ? listing.by : undefined;
}

/**
 * A generic ephemeral volume: made for one pod and gone with it, as its author wanted. Its pod is its controller. A set's member may
 * be that of its claim too.
 */
function isScratch({ object, endpoint }: Thing, view: ClusterView): boolean {
  const { ownerReferences = [], name, namespace } = object.metadata;
  const pod = ownerReferences.find((owner) => owner.kind === 'Pod' && owner.controller === true);
  if (!pod || !name.startsWith(`${pod.name}-`)) return false;
  // a pod may also own an ordinary claim: only its volumes tell
  if (view.hidden.some(({ uid }) => uid === pod.uid)) return false;
  const read = view.podAsRead(pod.uid);
  if (read)
    return listAt(read.object, 'spec', 'volumes').some(
      (one) => fieldOf(one, 'ephemeral') !== undefined && name === `${pod.name}-${textAt(one, 'name') ?? ''}`,
    );
  return !view
    .ofKind('apps', 'StatefulSet')
    .some(
      (set) =>
        set.endpoint === endpoint &&
        set.object.metadata.namespace === namespace &&
        name.includes(`-${set.object.metadata.name}-`),
    );
}

function snapshotData(snapshot: Thing, view: ClusterView): Data {
  const name =
    textAt(snapshot.object, 'status', 'boundVolumeSnapshotContentName') ??
    textAt(snapshot.object, 'spec', 'source', 'volumeSnapshotContentName');
  const content = view
    .ofKind('snapshot.storage.k8s.io', 'VolumeSnapshotContent')
    .find(({ endpoint, object }) => endpoint === snapshot.endpoint && object.metadata.name === name);
  if (content) return dataOf(content, view);
  return name !== undefined && view.isUnread('VolumeSnapshotContent') ? 'unknown' : 'none';
}

function byPolicy(policy: string): Data {
  return policy === 'Retain' ? 'kept' : 'lost';
}

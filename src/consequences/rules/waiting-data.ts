import { backupToDelete } from '../../inventory/deletion-requests.ts';
import { isCustom } from '../../inventory/custom-kinds.ts';
import { writtenBackOf } from '../../inventory/deployed.ts';
import { textAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import { isData, isKind, nameOf, type Thing } from '../thing.ts';
import { isFoundBy } from './operators.ts';
import { claimsOutside } from './stateful-set-claims.ts';

/** Data whose deletion is ordered, and waits for a program. */
export interface Waiting {
  readonly thing: Thing;
  /** A sentence without its full stop. */
  readonly why: string;
}

/** All that waits for a driver, an operator or Velero. */
export function waitingData(view: ClusterView): Waiting[] {
  const found = DUE.get(view) ?? view.ofKind('', 'PersistentVolume').filter((one) => waitingIn(one, view).length > 0);
  DUE.set(view, found);
  const volumes = found.flatMap((one) => view.find(one) ?? []);
  const all = new Set([...volumes, ...view.ofKind('velero.io', 'DeleteBackupRequest'), ...view.terminating()]);
  return [...all].flatMap((one) => waitingIn(one, view));
}

/** By view: ten thousand volumes are not gone through again for each Change. */
const DUE = new WeakMap<ClusterView, readonly Thing[]>();

/** A volume is Failed after a deletion that did not work. Kubernetes tries it again. */
export function isReleased({ object }: Thing): boolean {
  return object.kind === 'PersistentVolume' && ['Released', 'Failed'].includes(textAt(object, 'status', 'phase') ?? '');
}

/** A kept volume without a claim, whose manifest may say Delete. The next apply then deletes its disk. A server-side apply leaves no manifest to read. */
export function goesWhenApplied(one: Thing): boolean {
  const hasDeadClaim = isReleased(one) && textAt(one.object, 'spec', 'claimRef', 'uid') !== undefined;
  return hasDeadClaim && writtenBackOf(one.object) !== undefined;
}

/** The backups that a waiting request deletes. Any other object stands for itself. */
export function dataBehind({ thing }: Waiting, view: ClusterView): readonly Thing[] {
  const name = backupToDelete(thing.object);
  return name === undefined
    ? [thing]
    : view.ofKind('velero.io', 'Backup').filter(({ object }) => object.metadata.name === name);
}

function waitingIn(one: Thing, view: ClusterView): Waiting[] {
  const { kind, metadata } = one.object;
  if (isReleased(one) && dataOf(one, view) === 'lost')
    return [{ thing: one, why: `${nameOf(one)} has policy Delete and no claim, and its disk is not deleted yet` }];
  const backup = backupToDelete(one.object);
  if (backup !== undefined) return [{ thing: one, why: `somebody has asked for the deletion of backup ${backup}` }];
  if (metadata.deletionTimestamp === undefined) return [];
  // a claim waits for its pods, and no program of its own
  if (isData(one))
    return kind !== 'PersistentVolumeClaim' && dataOf(one, view) === 'lost'
      ? [{ thing: one, why: `${nameOf(one)} is being deleted, and waits on its finalizers` }]
      : [];
  const why = `${nameOf(one)} is being deleted, and waits on its finalizers`;
  return [...new Set([...ownedData(one, view), ...foundData(one, view)])].map((thing) => ({ thing, why }));
}

/** An operator finds what is its resource's by labels as well. */
function foundData(resource: Thing, view: ClusterView): Thing[] {
  const { apiVersion, kind, metadata } = resource.object;
  if (!isCustom(apiVersion, kind)) return [];
  return view
    .ofKind('', 'PersistentVolumeClaim')
    .filter(({ object }) => metadata.namespace === undefined || object.metadata.namespace === metadata.namespace)
    .filter((one) => isFoundBy(resource, one) && dataOf(one, view) === 'lost');
}

/** Directly or through others; a set's claims are most often not owned by it, and go after it all the same. */
function ownedData(owner: Thing, view: ClusterView, depth = 0): Thing[] {
  if (depth > 8) return [];
  if (isKind(owner, 'apps', 'StatefulSet'))
    return claimsOutside(owner, 0, view).filter((one) => dataOf(one, view) === 'lost');
  return view.ownedBy(owner.object.metadata.uid).flatMap((one) => {
    if (isData(one)) return dataOf(one, view) === 'lost' ? [one] : [];
    return ownedData(one, view, depth + 1);
  });
}

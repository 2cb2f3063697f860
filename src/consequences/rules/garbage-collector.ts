import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import type { ClusterView } from '../cluster-view.ts';
import { heldByOwnerAmong } from '../held-by-owner.ts';
import { isData, nameOf, type Thing } from '../thing.ts';
import { textAt } from '../../inventory/fields.ts';
import { groupOf } from '../../model/object-ref.ts';
import { kubeWriteOf } from '../../changes/index.ts';
import type { KubeWrite } from '../../ports/read-world.ts';

/**
 * Kubernetes deletes an object once all owners that it names are gone, by uid; one that is left keeps it
 * (kubernetes.io/docs/concepts/architecture/garbage-collection). An object that is written with none but dead owners goes at once.
 */
export const garbageCollector: ConsequenceRule = {
  name: 'garbage-collector',
  controller: 'Kubernetes garbage collector',
  foresees: 'an object goes with its last owner, over any chain of owners, also from cluster scope',
  concerns: (change) => SERVING.has(change.object.kind) || writesOwners(kubeWriteOf(change)),
  react(event, view) {
    if (event.orphans === true) return [];
    return event.is ? [...orphaned(event.is, event, view), ...lookedUp(event.is, view)] : dependents(event, view);
  },
};

const SERVING = new Set(['CustomResourceDefinition', 'APIService']);

/** The collector leaves an object alone while the kind of its owner is not served. Then it looks the owner up, and does not find it. */
function lookedUp(definition: Thing, view: ClusterView): Reaction[] {
  if (!SERVING.has(definition.object.kind)) return [];
  const group = textAt(definition.object, 'spec', 'group');
  const through = `no owner that it names is there. Kubernetes collects it as soon as ${nameOf(definition)} serves their kind`;
  return withoutOwners(view)
    .filter(({ object }) => object.metadata.ownerReferences?.some(({ apiVersion }) => groupOf(apiVersion) === group))
    .map((thing) => ({ thing, through, may: true }));
}

/** Objects whose owners are all gone, and that Kubernetes has not collected. */
export function withoutOwners(view: ClusterView): Thing[] {
  const hidden = new Set(view.hidden.map(({ uid }) => uid));
  const holders = [
    ...view.all().filter(isData),
    ...view.ofKind('apps', 'StatefulSet'),
    ...view.ofKind('', 'Namespace'),
  ];
  const isThere = ({ uid }: { readonly uid: string }): boolean => view.hasUid(uid) || hidden.has(uid);
  return holders
    .filter(heldByOwnerAmong(view.all()))
    .filter(
      ({ object }) =>
        object.metadata.ownerReferences?.some(isThere) === false && object.metadata.ownerReferences.length > 0,
    );
}

/** What is deleted is an owner that goes; what is made anew had no owner to lose. */
function writesOwners(write: KubeWrite | undefined): boolean {
  if (write?.verb === 'patch') return JSON.stringify(write.patch).includes('ownerReferences');
  if (write?.verb === 'apply') return JSON.stringify(write.object.metadata).includes('ownerReferences');
  return write?.verb === 'delete';
}

function dependents({ was }: ObjectEvent, view: ClusterView): Reaction[] {
  if (!was) return [];
  const { uid, namespace } = was.object.metadata;
  const owned = view
    .ownedBy(uid)
    // what has no namespace cannot belong to what has one: the collector leaves it alone
    .filter(({ object }) => namespace === undefined || object.metadata.namespace !== undefined);
  const through = `it belongs to ${nameOf(was)}, and goes with it`;
  return owned.flatMap((thing): Reaction | [] => {
    const others = (thing.object.metadata.ownerReferences ?? []).filter(
      (one) => one.uid !== uid && stays(one.uid, view),
    );
    if (others.length === 0) return { thing, through };
    return others.every((one) => view.mayBeGone(one.uid))
      ? { thing, through: `${through}. An earlier change may delete its other owners`, may: true }
      : [];
  });
}

/** An owner that is being deleted keeps an object only until its finalizers are done. With `orphan` it lets the object go free. */
function stays(uid: string, view: ClusterView): boolean {
  const { deletionTimestamp, finalizers = [] } = view.withUid(uid)?.object.metadata ?? {};
  return view.hasUid(uid) && (deletionTimestamp === undefined || finalizers.includes('orphan'));
}

function orphaned(is: Thing, { was }: ObjectEvent, view: ClusterView): Reaction[] {
  const owners = is.object.metadata.ownerReferences ?? [];
  const before = was?.object.metadata.ownerReferences ?? [];
  const isNew = owners.some(({ uid }) => !before.some((one) => one.uid === uid));
  if (!was || !isNew || owners.some(({ uid }) => stays(uid, view))) return [];
  return [{ thing: is, through: 'no owner that it names stays, and what has only such owners is collected' }];
}

import { listAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ObjectEvent, Reaction } from '../rule.ts';
import { isKind, keyOf, nameOf, type Thing } from '../thing.ts';
import { cascades } from './argocd-deletions.ts';
import { goesByLabel, isKept, marks, namedIn, trackedBy } from './argocd-resources.ts';
import { claimsOutside } from './stateful-set-claims.ts';

/**
 * Argo CD leaves an object with its mark alone while that has an owner. For a claim, its StatefulSet counts as one (gitops-engine:
 * pkg/cache/references.go). Claims and pods copy the label of their set, so they are deleted once they have no owner.
 */
export function ownerless(event: ObjectEvent, prunes: (application: Thing) => boolean, view: ClusterView): Reaction[] {
  return freedBy(event, view).flatMap((thing) =>
    view.ofKind('argoproj.io', 'Application').flatMap((one): Reaction[] => {
      // a set that it has deployed without the annotation shows how this Argo CD tracks
      const isByLabel = event.was !== undefined && trackedBy(event.was) === undefined && lists(one, event.was);
      // one with the annotation was in the source: only a comparison tells that it has left
      const isTracked =
        trackedBy(thing) === undefined
          ? isByLabel || goesByLabel(view, event.was)
          : listAt(one.object, 'status', 'resources').length > 0;
      const isEnding = one.object.metadata.deletionTimestamp !== undefined && cascades(one);
      const deletes = isEnding ? !isKept(thing, 'Delete') : prunes(one) && !isKept(thing, 'Prune');
      if (!deletes || !isTracked || !marks(one, thing, view) || lists(one, thing)) return [];
      const through = `it has the mark of ${nameOf(one)}, and is not in its source. Argo CD deletes it once it has no owner: protect-data first`;
      return [{ thing, through, may: true }];
    }),
  );
}

function freedBy({ was, is, orphans }: ObjectEvent, view: ClusterView): Thing[] {
  if (!was) return [];
  const ownersOf = ({ object }: Thing) => object.metadata.ownerReferences ?? [];
  if (is) return ownersOf(was).length > 0 && ownersOf(is).length === 0 ? [is] : [];
  const { uid } = was.object.metadata;
  const claims = isKind(was, 'apps', 'StatefulSet') ? claimsOutside(was, 0, view) : [];
  return [...new Set([...claims, ...(orphans === true ? view.ownedBy(uid) : [])])].filter((one) =>
    ownersOf(one).every((owner) => owner.uid === uid),
  );
}

function lists({ object }: Thing, thing: Thing): boolean {
  return listAt(object, 'status', 'resources').some(
    (one) => keyOf({ ...thing, object: namedIn(one) }) === keyOf(thing),
  );
}

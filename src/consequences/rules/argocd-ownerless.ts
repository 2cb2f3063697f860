import { instancesOf } from '../../inventory/argocd-marks.ts';
import { listAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ObjectEvent, Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { cascades } from './argocd-deletions.ts';
import { isKept, lists } from './argocd-resources.ts';
import { goesByLabel, marks, trackedBy } from './argocd-tracking.ts';
import { claimsOutside } from './stateful-set-claims.ts';

/**
 * Argo CD leaves an object with its mark alone while that has an owner. For a claim, its StatefulSet counts as one (gitops-engine:
 * pkg/cache/references.go). Claims and pods copy the label of their set, so they are deleted once they have no owner.
 */
export function ownerless(event: ObjectEvent, prunes: (application: Thing) => boolean, view: ClusterView): Reaction[] {
  const freed = freedBy(event, view);
  const known = freed.flatMap((thing) =>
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
  return [...known, ...freed.flatMap((thing) => perhapsPruned(thing, event, view))];
}

/** The same by an Application that cannot be read. An owner with the annotation shows that its Argo CD does not go by labels. */
function perhapsPruned(thing: Thing, { was }: ObjectEvent, view: ClusterView): Reaction[] {
  if (!view.isUnread('Application', 'argocd') || isKept(thing, 'Prune')) return [];
  const mark = trackedBy(thing) ?? (was && trackedBy(was) ? undefined : instancesOf(thing.object)[0]);
  if (mark === undefined) return [];
  const through = `drctl cannot list the Applications that deploy here. If one is called ${mark}, Argo CD may prune this once it has no owner: keep-volumes first`;
  return [{ thing, through, guess: true }];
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

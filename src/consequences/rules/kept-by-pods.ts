import { numberAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import { isKind, type Thing } from '../thing.ts';
import { claimsOutside, deletesWhenScaled, membersOf } from './stateful-set-claims.ts';

/** Claims that go as soon as their pods end: those that are being deleted, and those of members that a set no longer wants. */
export function keptByPods(view: ClusterView): Thing[] {
  const leaving = view.terminating().filter((one) => isKind(one, '', 'PersistentVolumeClaim'));
  const surplus = view
    .ofKind('apps', 'StatefulSet')
    .filter((set) => deletesWhenScaled(set) && (numberAt(set.object, 'status', 'replicas') ?? 0) > 0)
    .flatMap((set) => claimsOutside(set, membersOf(set), view));
  return [...new Set([...leaving, ...surplus])];
}

/** Claims of these namespaces that go as soon as their pods end. */
export function keptByPodsIn(namespaces: readonly string[], view: ClusterView): Thing[] {
  return keptByPods(view).filter(({ object }) => namespaces.includes(object.metadata.namespace ?? ''));
}

/**
 * Claims of these namespaces that go when their StatefulSet gets fewer members. A deployer can cause that in every namespace in which it
 * writes, also for a set that it has not deployed: by an autoscaler of any kind, by a Job, or by a commit that takes the set over.
 */
export function keptByMembersIn(namespaces: readonly string[], view: ClusterView): Thing[] {
  return view
    .ofKind('apps', 'StatefulSet')
    .filter((set) => namespaces.includes(set.object.metadata.namespace ?? '') && deletesWhenScaled(set))
    .flatMap((set) => claimsOutside(set, 0, view));
}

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

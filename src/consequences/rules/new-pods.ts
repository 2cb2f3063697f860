import { isDeepStrictEqual } from 'node:util';
import { fieldOf } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { ObjectEvent, Reaction } from '../rule.ts';
import { nameOf, type Thing } from '../thing.ts';
import { keptByPods } from './kept-by-pods.ts';
import { membersOf } from './stateful-set-claims.ts';

const NO_NEW_POD = { replicas: 0, revisionHistoryLimit: 0, persistentVolumeClaimRetentionPolicy: 0 };

/** Whether an object with a pod template may make a pod now: it is new, has more members, or differs in another field. */
export function mayMakePods({ was, is }: ObjectEvent): boolean {
  if (!is || membersOf(is) === 0) return false;
  const restOf = ({ object }: Thing): object => ({ ...(fieldOf(object, 'spec') as object), ...NO_NEW_POD });
  return !was || membersOf(is) > membersOf(was) || !isDeepStrictEqual(restOf(was), restOf(is));
}

/** On full nodes, the scheduler ends pods of any namespace for one with a higher priority (kubernetes.io, "Pod Priority and Preemption"). */
export function afterPreemption(event: ObjectEvent, view: ClusterView): Reaction[] {
  const { is } = event;
  // ten thousand volumes and claims pass here
  if (!is || is.object.kind.startsWith('PersistentVolume')) return [];
  if (!/"priorityClassName":"[^"]/.test(JSON.stringify(is.object['spec'] ?? '')) || !mayMakePods(event)) return [];
  const through = `only its pod still keeps it, and a pod of ${nameOf(is)} may preempt that one. To keep its disk, run keep-volumes (pv/retain) for its namespace first`;
  return keptByPods(view)
    .filter((claim) => claim.endpoint === is.endpoint && dataOf(claim, view) === 'lost')
    .map((thing) => ({ thing, through, data: 'unknown', may: true }));
}

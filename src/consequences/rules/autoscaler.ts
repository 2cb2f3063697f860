import { isDeepStrictEqual } from 'node:util';
import { AUTOSCALERS } from '../../inventory/autoscalers.ts';
import { isCustom } from '../../inventory/custom-kinds.ts';
import { fieldOf, numberAt, textAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { volumesOf } from './operators.ts';
import { claimsOutside, deletesWhenScaled, membersOf } from './stateful-set-claims.ts';
import { podsOf } from './workload-pods.ts';

/**
 * An autoscaler takes members above its maximum away at once, and may go down to its minimum at any time
 * (kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale): with `whenScaled: Delete` their claims go too. KEDA's
 * ScaledObject makes one, which may go down to none (keda.sh/docs: scaledobject-spec).
 */
export const autoscaler: ConsequenceRule = {
  name: 'autoscaler',
  controller: 'HorizontalPodAutoscaler controller',
  foresees: 'an autoscaler with another range takes members away, and their claims where the set says so',
  concerns: ({ object }) => AUTOSCALERS.includes(object.kind),
  react({ was, is }: ObjectEvent, view): Reaction[] {
    if (was && !is) return scaledBack(was, view);
    if (!is || !(isKind(is, 'autoscaling', 'HorizontalPodAutoscaler') || isKind(is, 'keda.sh', 'ScaledObject')))
      return [];
    const aim = aimOf(is);
    const isAsBefore = was !== undefined && isDeepStrictEqual(rulesOf(was), rulesOf(is));
    if (!isKind(aim, 'apps', 'StatefulSet')) return isAsBefore ? [] : withFewerPods(view.find(aim) ?? aim, is, view);
    const set = view.find(aim);
    if (!set || !deletesWhenScaled(set)) return [];
    const [least, most] = rangeOf(is);
    const before = was && rangeOf(was)[0];
    const through = `${nameOf(is)} takes members of ${nameOf(set)} away, which deletes their claims (whenScaled: Delete)`;
    const surely = claimsOutside(set, Math.min(most, membersOf(set)), view).map((thing) => ({ thing, through }));
    const perhaps = before === undefined || least < before || isFreed(was, is) ? claimsOutside(set, least, view) : [];
    if (surely.length + perhaps.length > 0 || isAsBefore)
      return [...surely, ...perhaps.map((thing) => ({ thing, through, may: true as const }))];
    // by other measures it may want fewer members than now
    return claimsOutside(set, least, view).map((thing) => ({
      thing,
      through,
      data: 'unknown' as const,
      may: true as const,
    }));
  },
};

/** When its ScaledObject goes, KEDA may give a workload the members that it had before (keda.sh/docs: scaledobject-spec, "advanced"). */
function scaledBack(gone: Thing, view: ClusterView): Reaction[] {
  if (fieldOf(gone.object, 'spec', 'advanced', 'restoreToOriginalReplicaCount') !== true) return [];
  const aim = aimOf(gone);
  const set = view.find(aim);
  if (!isKind(aim, 'apps', 'StatefulSet')) return withFewerPods(set ?? aim, gone, view);
  if (!set || !deletesWhenScaled(set)) return [];
  const through = `KEDA gives ${nameOf(set)} its earlier number of members when ${nameOf(gone)} goes, which deletes their claims (whenScaled: Delete)`;
  const members = numberAt(gone.object, 'status', 'originalReplicaCount') ?? 0;
  return claimsOutside(set, members, view).map((thing) => ({ thing, through, may: true }));
}

/** Any pod of the workload may go, and with it the claims that it owns. */
function withFewerPods(workload: Thing, by: Thing, view: ClusterView): Reaction[] {
  const through = `${nameOf(by)} may take it away, as a pod of ${nameOf(workload)}`;
  const pods = podsOf(workload, view).map((thing) => ({ thing, through, may: true as const }));
  const { apiVersion, kind } = workload.object;
  return isCustom(apiVersion, kind) ? [...pods, ...scaledByOperator(workload, by, view)] : pods;
}

/** As if somebody wrote another number of members into the resource. */
function scaledByOperator(resource: Thing, by: Thing, view: ClusterView): Reaction[] {
  const through = `${nameOf(by)} may make ${nameOf(resource)} smaller, and what its operator then does to the volumes is not known here`;
  return volumesOf(resource, view)
    .filter((one) => dataOf(one, view) === 'lost')
    .slice(0, 1)
    .map((thing) => ({ thing, through, data: 'unknown', may: true }));
}

/** What it scales, by its name alone. */
export function aimOf(autoscaler: Thing): Thing {
  const ref = fieldOf(autoscaler.object, 'spec', 'scaleTargetRef');
  const { namespace } = autoscaler.object.metadata;
  const metadata = { name: textAt(ref, 'name') ?? '', ...(namespace !== undefined && { namespace }) };
  const [said, apiVersion] = [textAt(ref, 'kind') ?? 'Deployment', textAt(ref, 'apiVersion') ?? 'apps/v1'];
  // Kubernetes finds the kind in lower case too
  const kind =
    ['StatefulSet', 'Deployment', 'ReplicaSet'].find((one) => one.toLowerCase() === said.toLowerCase()) ?? said;
  return { ...autoscaler, object: { apiVersion, kind, metadata } };
}

/** Each annotation of an autoscaler's own program counts: KEDA has several that pause it. */
function rulesOf({ object }: Thing): unknown {
  const words = Object.entries(object.metadata.annotations ?? {}).filter(([key]) =>
    /keda\.sh\/|^autoscaling\./.test(key),
  );
  return [fieldOf(object, 'spec') ?? null, Object.fromEntries(words)];
}

/** It could only take members on before. */
function isFreed(was: Thing | undefined, is: Thing): boolean {
  const [before, after] = [was, is].map((one) => textAt(one?.object, 'spec', 'behavior', 'scaleDown', 'selectPolicy'));
  return before === 'Disabled' && after !== 'Disabled';
}

function rangeOf({ object }: Thing): readonly [least: number, most: number] {
  if (object.kind === 'HorizontalPodAutoscaler')
    return [numberAt(object, 'spec', 'minReplicas') ?? 1, numberAt(object, 'spec', 'maxReplicas') ?? Infinity];
  const paused = object.metadata.annotations?.['autoscaling.keda.sh/paused-replicas'];
  if (paused !== undefined) return [Number(paused), Number(paused)];
  const idle = numberAt(object, 'spec', 'idleReplicaCount');
  return [
    idle ?? numberAt(object, 'spec', 'minReplicaCount') ?? 0,
    numberAt(object, 'spec', 'maxReplicaCount') ?? Infinity,
  ];
}

import { isDeepStrictEqual } from 'node:util';
import { kubeWriteOf } from '../../changes/index.ts';
import { runsProgram } from '../../inventory/argocd-programs.ts';
import { fieldOf, numberAt, textAt } from '../../inventory/fields.ts';
import { claimNamesIn, ownsClaim, podFactsOf, setFactsOf } from '../../inventory/workloads.ts';
import type { Change } from '../../model/change.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isFrozen, isKind, nameOf, type Thing } from '../thing.ts';
import { afterDeployerStart } from './deployed-jobs.ts';
import { heldBackIn } from './held-back.ts';
import { claimsBeingDeleted } from './kept-by-pods.ts';
import { afterPreemption } from './new-pods.ts';
import { afterClaimIsBack, afterJobStart, mayStartJob } from './one-time-jobs.ts';
import { afterFlux, afterPodsEnd, afterStall, mayEndStall } from './stalled.ts';
import { keepsData } from './started.ts';
import { hasMemberWith, membersOf } from './stateful-set-claims.ts';

const WORKLOADS = new Set(['Node', 'Pod', 'StatefulSet', 'Deployment', 'DaemonSet', 'ReplicaSet', 'Job', 'CronJob']);

/** A DaemonSet goes by labels of nodes, a ReplicaSet by those of pods, and a Deployment by those of ReplicaSets. */
const SELECTED = new Set(['Node', 'Pod', 'ReplicaSet']);

/** Fields by which finished Jobs are cleaned up, with all that belongs to them. */
const CLEAN_UP = ['ttlSecondsAfterFinished', 'successfulJobsHistoryLimit', 'failedJobsHistoryLimit'];

/**
 * A claim that somebody has deleted stays as long as a pod uses it (kubernetes.io/docs/concepts/storage/persistent-volumes,
 * "Storage Object in Use Protection"), and a claim may belong to its pod or Job. To stop or restart the pods, or to clean finished
 * Jobs up, ends both.
 */
export const workloadPods: ConsequenceRule = {
  name: 'workload-pods',
  controller: 'Kubernetes workload and pvc-protection controllers',
  foresees:
    'claims that are being deleted, or belong to a pod or Job, go when the pods are stopped or restarted, the Job is cleaned up, or a rollout that waited goes on; a new Job may write over a claim that it mounts, also one that a deployer makes again',
  concerns: (change) =>
    mayEndStall(change) ||
    mayStartJob(change) ||
    (WORKLOADS.has(change.object.kind) && change.before !== null && mayEndPods(change)),
  react: (event, view) => (isFreezing(event) ? [] : AFTER.flatMap((after) => after(event, view))),
};

const AFTER = [afterEnd, afterStall, afterFlux, afterPreemption, afterJobStart, afterClaimIsBack, afterDeployerStart];

/** A freeze stops a controller of Argo CD. Its pods have no claims, and a question would leave running the deletions that the freeze is to end. */
function isFreezing({ was, is }: ObjectEvent): boolean {
  if (!was || !is || isFrozen(was) || !isFrozen(is) || membersOf(is) > 0 || keepsData(is)) return false;
  return ['applicationset-controller', 'application-controller'].some((one) => runsProgram(is.object, one));
}

function afterEnd({ was, is }: ObjectEvent, view: ClusterView): Reaction[] {
  if (!was && is) return adoptedBy(is, view);
  if (!was || !WORKLOADS.has(was.object.kind)) return [];
  if (is && cleansUp(was, is)) return [...finishedJobs(was, view), ...letGoBy(was, is, view)];
  const old = is ? oldReplicaSets(was, is, view) : [];
  if (!endsPods(was, is)) return old;
  const owned = podsOf(was, view).map((thing) => ({
    thing,
    through: `it is a pod of ${nameOf(was)}`,
    may: true as const,
  }));
  const leaving = letGoBy(was, is, view);
  // a Job that is made to end is then cleaned up
  const ended = is && isCleanedUp(is) ? finishedJobs(was, view) : [];
  const all = [...owned, ...old, ...ended, ...leaving, ...volumesInUse(was, view), ...afterPodsEnd(was, view)];
  return is && onlyAddsLabels(was, is) ? all.map((one) => ({ ...one, guess: true })) : all;
}

/** Finished pods count too (fact 42). */
function letGoBy(was: Thing, is: Thing | undefined, view: ClusterView): Reaction[] {
  const through = `it is being deleted already, and only pods of ${nameOf(was)} keep it`;
  return leavingClaims(was, is, view).map((thing) => ({ thing, through, may: true }));
}

/** A new label ends pods only where a selector excludes it (`NotIn`, `DoesNotExist`). That is rare, so a person is asked. */
function onlyAddsLabels(was: Thing, is: Thing): boolean {
  const areKept = Object.entries(labelsOf(was)).every(([key, value]) => labelsOf(is)[key] === value);
  return areKept && isDeepStrictEqual(was.object['spec'], is.object['spec']);
}

/** A new workload takes over the pods and ReplicaSets that it selects, if they have no owner. It ends those that it does not want. */
function adoptedBy(made: Thing, view: ClusterView): Reaction[] {
  const selector = fieldOf(made.object, 'spec', 'selector');
  if (!WORKLOADS.has(made.object.kind) || selector === undefined) return [];
  const wanted = Object.entries(fieldOf(selector, 'matchLabels') ?? {});
  return [...view.ofKind('', 'Pod'), ...view.ofKind('apps', 'ReplicaSet')]
    .filter(
      ({ endpoint, object }) =>
        endpoint === made.endpoint && object.metadata.namespace === made.object.metadata.namespace,
    )
    .filter(({ object }) => !object.metadata.ownerReferences?.some(({ controller }) => controller === true))
    .filter((one) => wanted.every(([key, value]) => labelsOf(one)[key] === value))
    .map((thing) => ({ thing, through: `${nameOf(made)} takes it over, and may end it`, guess: true }));
}

/** Volumes whose claim is gone already, and that a pod of this workload may still have attached. */
function volumesInUse(was: Thing, view: ClusterView): Reaction[] {
  return heldBackIn(view)
    .filter(({ thing }) => isKind(thing, '', 'PersistentVolume') && thing.endpoint === was.endpoint)
    .filter(({ namespaces }) => isKind(was, '', 'Node') || namespaces.includes(was.object.metadata.namespace ?? ''))
    .filter(({ claim = '' }) => isKind(was, '', 'Node') || uses(was, claim))
    .map(({ thing, why }) => {
      const through = `${why}, and pods of ${nameOf(was)} end. To keep its disk, run keep-volumes (pv/retain) for its namespace first`;
      return { thing, through, may: true };
    });
}

function uses({ object }: Thing, claim: string): boolean {
  if (object.kind === 'CronJob') return claimNamesIn([object]).includes(claim);
  return object.kind === 'Pod' ? podFactsOf(object).claims.includes(claim) : ownsClaim(setFactsOf(object), claim);
}

function cleansUp(was: Thing, is: Thing): boolean {
  return CLEAN_UP.some((field) => {
    const [before, after] = [was, is].map(({ object }) => numberAt(object, 'spec', field));
    return after !== undefined && after < (before ?? Infinity);
  });
}

/** A Deployment keeps ten by default, and each rollout adds one. One that owns nothing is not looked at. */
function oldReplicaSets(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  const [before = 0, after = 0] = [was, is].map(({ object }) => numberAt(object, 'spec', 'revisionHistoryLimit') ?? 10);
  const through = `${nameOf(was)} keeps only ${after} old ReplicaSets, and what belongs to the others goes with them`;
  const old = after < before || isRestarted(was, is) ? view.ownedBy(was.object.metadata.uid) : [];
  return old
    .filter(
      (one) => isKind(one, 'apps', 'ReplicaSet') && (membersOf(one) === 0 || (after === 0 && isRestarted(was, is))),
    )
    .map((thing) => ({ thing, through, ...(after < before ? { may: true } : { guess: true }) }));
}

function isCleanedUp({ object }: Thing): boolean {
  const isOfCronJob = object.metadata.ownerReferences?.some(({ kind }) => kind === 'CronJob') === true;
  return object.kind === 'Job' && (isOfCronJob || numberAt(object, 'spec', 'ttlSecondsAfterFinished') !== undefined);
}

/** A Job that owns nothing is not looked at. */
function finishedJobs(one: Thing, view: ClusterView): Reaction[] {
  const jobs = one.object.kind === 'CronJob' ? view.ownedBy(one.object.metadata.uid) : [one];
  const through = `${nameOf(one)} has finished Jobs cleaned up, and what belongs to them goes along`;
  return jobs.map((thing) => ({ thing, through, may: true as const }));
}

/** A start counts too: its pods may preempt others. */
function mayEndPods(change: Change): boolean {
  const { object, after } = change;
  if (SELECTED.has(object.kind) && fieldOf(after, 'metadata', 'labels') !== undefined) return true;
  return kubeWriteOf(change)?.verb === 'delete' || fieldOf(after, 'spec') !== undefined;
}

function endsPods(was: Thing, is: Thing | undefined): boolean {
  return !is || membersOf(is) < membersOf(was) || isRestarted(was, is);
}

/** Fields that are known to end no pod, or no more than they say. */
const CALM = new Set([
  'replicas',
  'unschedulable',
  'persistentVolumeClaimRetentionPolicy',
  'revisionHistoryLimit',
  'minReadySeconds',
]);

/** Any other field may end pods: a deadline, a taint, `suspend`. */
function isRestarted(was: Thing, is: Thing): boolean {
  if (SELECTED.has(was.object.kind) && !isDeepStrictEqual(labelsOf(was), labelsOf(is))) return true;
  const [before = [], after = []] = [was, is].map(({ object }) =>
    Object.entries(fieldOf(object, 'spec') ?? {}).filter(([field]) => !CALM.has(field)),
  );
  return !isDeepStrictEqual(Object.fromEntries(before), Object.fromEntries(after));
}

function labelsOf({ object }: Thing): Readonly<Record<string, string>> {
  return object.metadata.labels ?? {};
}

function leavingClaims(was: Thing, is: Thing | undefined, view: ClusterView): Thing[] {
  const leaving = claimsBeingDeleted(view).filter(
    ({ endpoint, object: { metadata } }) =>
      endpoint === was.endpoint && (isKind(was, '', 'Node') || metadata.namespace === was.object.metadata.namespace),
  );
  if (leaving.length === 0) return [];
  // A Deployment ends its waiting pods first. A set goes by number: the member that stays may be one that cannot start.
  if (is && membersOf(is) > 0 && !isRestarted(was, is))
    return isKind(was, 'apps', 'StatefulSet')
      ? leaving.filter((claim) => uses(was, claim.object.metadata.name) && !hasMemberWith(claim, is))
      : [];
  // which pods run on a node is not looked at
  if (isKind(was, '', 'Node')) return leaving;
  return leaving.filter(({ object }) => uses(was, object.metadata.name));
}

/** Those that own something: others are not looked at. */
export function podsOf(workload: Thing, view: ClusterView): Thing[] {
  if (isKind(workload, '', 'Node')) {
    const { name } = workload.object.metadata;
    return view.ofKind('', 'Pod').filter(({ object }) => (textAt(object, 'spec', 'nodeName') ?? name) === name);
  }
  return view
    .ownedBy(workload.object.metadata.uid)
    .flatMap((one) => (isKind(one, '', 'Pod') ? [one] : podsOf(one, view)));
}

import { isDeepStrictEqual } from 'node:util';
import { isCustom } from '../../inventory/custom-kinds.ts';
import { fieldOf, listAt, textAt, textsAt } from '../../inventory/fields.ts';
import { isAutoSyncOn } from '../../inventory/paused-applications.ts';
import type { Change } from '../../model/change.ts';
import { isJsonObject } from '../../model/json.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ObjectEvent, Reaction } from '../rule.ts';
import { isFrozen, isKind, isLeaving, keyOf, nameOf, type Thing } from '../thing.ts';
import { isCompared } from './argocd-comparison.ts';
import { cascades } from './argocd-deletions.ts';
import { DEPLOYERS } from './argocd-resources.ts';
import { fluxWritersAfter } from './flux.ts';
import { isFluxDeployer } from './flux-resources.ts';
import { type HeldBack, heldBackIn } from './held-back.ts';
import { isUnderWay } from './kept-by-pods.ts';
import { mayMakePods } from './new-pods.ts';
import { allBelow } from './reach.ts';

const ROLLED_OUT: ReadonlySet<string> = new Set(['StatefulSet', 'Deployment', 'DaemonSet', 'ReplicaSet']);

/** What protects data, or has a rule of its own: no pod and no sync waits for it. */
const CALM_GROUPS = /^(?:velero\.io|snapshot\.storage\.k8s\.io|argoproj\.io|coordination\.k8s\.io|.*\.fluxcd\.io)$/;
const CALM_KINDS = /^(?:ValidatingAdmissionPolicy(?:Binding)?|Event)$/;

/** By such annotations a claim gets a volume: `selected-node`, `storage-class`, `storage-provisioner`. */
const ORDERS = /^volume\.(?:beta\.)?kubernetes\.io\//;

/** By such annotations Argo CD leaves an object alone. It then no longer waits for it to go, and deletes the next wave. */
const SPARING = /^(?:argocd\.argoproj\.io\/(?:sync-options|tracking-id)|helm\.sh\/resource-policy)$/;

/** A workload waits for a pod only as long as the pod is there, and is its own. */
const TIES_OF_POD = ['finalizers', 'ownerReferences'];

function isCalm(apiVersion: string, kind: string): boolean {
  return CALM_KINDS.test(kind) || CALM_GROUPS.test(groupOf(apiVersion));
}

/** Whether a Change may be what a pod or a sync waits for. That can be nearly anything, so this lists what it cannot be. */
export function mayEndStall({ object, before, after }: Change): boolean {
  const { apiVersion, kind, endpoint } = object;
  if (apiVersion === undefined || !['cluster', 'argocd'].includes(endpoint)) return false;
  if (isCalm(apiVersion, kind)) return false;
  if (annotationsIn(after, SPARING).length > 0 || losesFinalizer(before, after)) return true;
  if (before === null || after === null) return true;
  // a workload that is written is looked at because it may end pods
  if (!isJsonObject(after) || ROLLED_OUT.has(kind) || isCustom(apiVersion, kind)) return false;
  if (kind === 'PersistentVolume') return isJsonObject(after['spec']) && 'claimRef' in after['spec'];
  if (kind === 'Pod' && TIES_OF_POD.some((field) => fieldOf(after, 'metadata', field) !== undefined)) return true;
  return Object.keys(after).some((field) => field !== 'metadata') || annotationsIn(after, ORDERS).length > 0;
}

function losesFinalizer(before: unknown, after: unknown): boolean {
  const kept = textsAt(after, 'metadata', 'finalizers');
  return textsAt(before, 'metadata', 'finalizers').some((one) => !kept.includes(one));
}

function annotationsIn(object: unknown, keys: RegExp): unknown[] {
  return Object.entries(fieldOf(object, 'metadata', 'annotations') ?? {}).filter(([key]) => keys.test(key));
}

/**
 * A rollout or a scale-down waits while a new pod cannot start, and the old pods stay. A sync of Argo CD waits while it cannot apply something.
 * When they continue, they may delete data. An object does not show who waits for it, so drctl asks a person.
 */
export function afterStall(event: ObjectEvent, view: ClusterView): Reaction[] {
  const { was, is, follows } = event;
  // to delete the stuck pod is the usual cure
  if (!is)
    return was && !follows && !isCalm(was.object.apiVersion, was.object.kind) ? askedAbout(heldBackIn(view), was) : [];
  if (mayGoOn(event, is)) return askedAbout(heldBackIn(view), is);
  const [before, after] = [was, is].map((one) => annotationsIn(one?.object, SPARING));
  if (isLeaving(is) && (losesFinalizer(was?.object, is.object) || !isDeepStrictEqual(before, after)))
    return afterPodsEnd(is, view);
  return was && mayHeal(was, is)
    ? askedAbout(
        heldBackIn(view).filter(({ byHealth }) => byHealth),
        is,
      )
    : [];
}

/** Data that a stall keeps, where these deployers, or those below them, may write what is waited for. The rules of deployers say when they write. */
export function stalledFor(tops: readonly Thing[], view: ClusterView): Thing[] {
  const held = heldBackIn(view);
  const below = held.length === 0 ? [] : allBelow(tops, view);
  return held.filter((one) => below.some((each) => mayDeployNear(each, one))).map(({ thing }) => thing);
}

/** Flux does not say what it will write. Nor does an Application that is not compared with its present source. */
function mayDeployNear(one: Thing, { namespaces }: HeldBack): boolean {
  if (!isKind(one, 'argoproj.io', 'Application')) return isFluxDeployer(one);
  const listed = listAt(one.object, 'status', 'resources');
  if (listed.length === 0 || !isCompared(one)) return true;
  const due = listed.filter((each) => textAt(each, 'status') !== 'Synced');
  // a parent may give the deployers below it another source
  return due.some((each) => {
    const namespace = textAt(each, 'namespace');
    return namespace === undefined || namespaces.includes(namespace) || DEPLOYERS.has(textAt(each, 'kind') ?? '');
  });
}

/** A doubt about each of `data` that a stall keeps. It says what is stuck. */
export function stallDoubts(data: readonly Thing[], cause: Thing, view: ClusterView): Reaction[] {
  const keys = new Set(data.map(keyOf));
  const held = keys.size === 0 ? [] : heldBackIn(view);
  return held.filter(({ thing }) => keys.has(keyOf(thing))).map((one) => doubtOf(one, cause));
}

/** The rule of Flux cannot ask this itself: `heldBackIn` plays that rule. */
export function afterFlux(event: ObjectEvent, view: ClusterView): Reaction[] {
  return fluxWritersAfter(event, view).flatMap((one) => stallDoubts(stalledFor([one], view), one, view));
}

/** A pod may wait for the disk of this volume. */
export function afterDetach(volume: Thing, view: ClusterView): Reaction[] {
  return askedAbout(heldBackIn(view), volume);
}

/** Argo CD and Flux also ask the resources of operators whether they are healthy. */
function mayHeal(was: Thing, { object }: Thing): boolean {
  const { apiVersion, kind, spec } = object;
  const hasHealth = ROLLED_OUT.has(kind) || (isCustom(apiVersion, kind) && !isCalm(apiVersion, kind));
  return hasHealth && !isDeepStrictEqual(was.object['spec'], spec);
}

/** A deletion waits for a claim that only a pod still keeps, or for that pod. */
export function afterPodsEnd(workload: Thing, view: ClusterView): Reaction[] {
  const held = heldBackIn(view).filter(({ byEnds }) => byEnds);
  return askedAbout(isKind(workload, 'argoproj.io', 'Application') ? waitingFor(workload, held, view) : held, workload);
}

/**
 * Only a parent waits for an Application to go, and only while the parent still deletes or syncs. A freeze stops parents first, so it gets no
 * question here. The deletion would go on during that question.
 */
function waitingFor(child: Thing, held: readonly HeldBack[], view: ClusterView): HeldBack[] {
  const waits = (found: Thing): boolean => {
    const parent = view.find(found);
    if (!parent || keyOf(parent) === keyOf(child) || !deletesOrSyncs(parent)) return false;
    return allBelow([parent], view).some((one) => keyOf(one) === keyOf(child));
  };
  return [...Map.groupBy(held, ({ application }) => application)].flatMap(([application, all]) =>
    !application || waits(application) ? all : [],
  );
}

function deletesOrSyncs(application: Thing): boolean {
  if (isLeaving(application)) return cascades(application);
  const { spec, operation, status, metadata } = application.object;
  const isEnded = operation === undefined || textAt(status, 'operationState', 'phase') === 'Terminating';
  // a set with RollingSync starts the syncs of its Applications itself
  const isOfSet =
    (metadata.ownerReferences ?? []).some(({ kind }) => kind === 'ApplicationSet') && !isFrozen(application);
  return isAutoSyncOn(fieldOf(spec, 'syncPolicy', 'automated')) || !isEnded || isOfSet;
}

function askedAbout(held: readonly HeldBack[], is: Thing): Reaction[] {
  return held
    .filter((one) => [one.thing.endpoint, one.deployerAt].includes(is.endpoint) && isNear(is, one))
    .map((one) => doubtOf(one, is));
}

function doubtOf({ thing, stuck, why, isWrittenBack }: HeldBack, cause: Thing): Reaction {
  const keep = isWrittenBack
    ? 'write policy Retain into its manifest'
    : 'run keep-volumes (pv/retain) for its namespace';
  const through = `${nameOf(cause)} may let ${stuck} go on. ${why}. To keep its disk, ${keep} first`;
  return { thing, through, data: 'unknown', may: true };
}

/** What has no namespace, as a StorageClass or a definition, serves all of them. */
function isNear({ object }: Thing, { namespaces }: HeldBack): boolean {
  const namespace =
    object.kind === 'Namespace'
      ? object.metadata.name
      : (object.metadata.namespace ?? textAt(object, 'spec', 'claimRef', 'namespace'));
  return namespace === undefined || namespaces.includes(namespace);
}

function mayGoOn({ was }: ObjectEvent, is: Thing): boolean {
  const { apiVersion, kind } = is.object;
  if (isCalm(apiVersion, kind)) return false;
  if (!was) return true;
  // a pod may be unready only because a neighbour is down
  if (ROLLED_OUT.has(kind))
    return mayMakePods({ was, is }) || (isUnderWay(was) && !isDeepStrictEqual(was.object['spec'], is.object['spec']));
  return !isCustom(apiVersion, kind) && !isDeepStrictEqual(contentOf(was), contentOf(is));
}

/** Of a volume, only its claim counts: drctl changes its reclaim policy to protect it. */
function contentOf({ object }: Thing): unknown {
  if (object.kind === 'PersistentVolume')
    return ['name', 'uid'].map((field) => textAt(object, 'spec', 'claimRef', field));
  const { metadata, ...content } = object;
  const place = object.kind === 'Pod' ? TIES_OF_POD.map((field) => fieldOf(metadata, field)) : [];
  return [content, place, annotationsIn(object, ORDERS)];
}

import { isDeepStrictEqual } from 'node:util';
import { isCustom } from '../../inventory/custom-kinds.ts';
import { fieldOf, numberAt, textAt } from '../../inventory/fields.ts';
import type { Change } from '../../model/change.ts';
import { isJsonObject } from '../../model/json.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ObjectEvent, Reaction } from '../rule.ts';
import { nameOf, type Thing } from '../thing.ts';
import { type HeldBack, heldBackIn } from './held-back.ts';
import { membersOf } from './stateful-set-claims.ts';

const ROLLED_OUT: ReadonlySet<string> = new Set(['StatefulSet', 'Deployment', 'DaemonSet', 'ReplicaSet']);

/** What protects data, or has a rule of its own: no pod and no sync waits for it. */
const CALM_GROUPS = /^(?:velero\.io|snapshot\.storage\.k8s\.io|argoproj\.io|coordination\.k8s\.io|.*\.fluxcd\.io)$/;
const CALM_KINDS = /^(?:ValidatingAdmissionPolicy(?:Binding)?|Event)$/;

function isCalm(apiVersion: string, kind: string): boolean {
  return CALM_KINDS.test(kind) || CALM_GROUPS.test(groupOf(apiVersion));
}

/** Whether a Change may be what a pod or a sync waits for. That can be nearly anything, so this lists what it cannot be. */
export function mayEndStall({ object, before, after }: Change): boolean {
  const { apiVersion, kind, endpoint } = object;
  if (apiVersion === undefined || !['cluster', 'argocd'].includes(endpoint) || isCalm(apiVersion, kind)) return false;
  if (before === null || after === null) return true;
  // a workload that is written is looked at because it may end pods
  if (!isJsonObject(after) || ROLLED_OUT.has(kind) || isCustom(apiVersion, kind)) return false;
  if (kind === 'PersistentVolume') return isJsonObject(after['spec']) && 'claimRef' in after['spec'];
  return Object.keys(after).some((field) => field !== 'metadata') || ordersIn(after).length > 0;
}

/** By such annotations a claim gets a volume: `selected-node`, `storage-class`, `storage-provisioner`. */
function ordersIn(object: unknown): unknown[] {
  const annotations = Object.entries(fieldOf(object, 'metadata', 'annotations') ?? {});
  return annotations.filter(([key]) => /^volume\.(?:beta\.)?kubernetes\.io\//.test(key));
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
  return was && mayHeal(was, is)
    ? askedAbout(
        heldBackIn(view).filter(({ byHealth }) => byHealth),
        is,
      )
    : [];
}

/** Argo CD and Flux also ask the resources of operators whether they are healthy. */
function mayHeal(was: Thing, { object }: Thing): boolean {
  const { apiVersion, kind, spec } = object;
  const hasHealth = ROLLED_OUT.has(kind) || (isCustom(apiVersion, kind) && !isCalm(apiVersion, kind));
  return hasHealth && !isDeepStrictEqual(was.object['spec'], spec);
}

/** A deletion waits for a claim that only a pod still keeps, or for that pod. */
export function afterPodsEnd(workload: Thing, view: ClusterView): Reaction[] {
  return askedAbout(
    heldBackIn(view).filter(({ byEnds }) => byEnds),
    workload,
  );
}

function askedAbout(held: readonly HeldBack[], is: Thing): Reaction[] {
  return held
    .filter((one) => [one.thing.endpoint, one.deployerAt].includes(is.endpoint) && isNear(is, one))
    .map(({ thing, stuck, why }) => {
      const through = `${nameOf(is)} may let ${stuck} go on. ${why}. To keep its disk, run keep-volumes (pv/retain) for its namespace first`;
      return { thing, through, data: 'unknown', may: true };
    });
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
  if (ROLLED_OUT.has(kind)) return isUnderWay(was) && !isDeepStrictEqual(was.object['spec'], is.object['spec']);
  return !isCustom(apiVersion, kind) && !isDeepStrictEqual(contentOf(was), contentOf(is));
}

/** Of a volume, only its claim counts: drctl changes its reclaim policy to protect it. */
function contentOf({ object }: Thing): unknown {
  if (object.kind === 'PersistentVolume')
    return ['name', 'uid'].map((field) => textAt(object, 'spec', 'claimRef', field));
  const { metadata: _, ...content } = object;
  return [content, ordersIn(object)];
}

/** It has pods of an older template, or more than it wants. */
function isUnderWay(workload: Thing): boolean {
  const count = (field: string): number => numberAt(workload.object, 'status', field) ?? 0;
  return workload.object.kind === 'DaemonSet'
    ? count('currentNumberScheduled') + count('numberMisscheduled') > count('updatedNumberScheduled')
    : count('replicas') > Math.min(count('updatedReplicas'), membersOf(workload));
}

import { HOLD_NOTES } from '../model/hold-mark.ts';
import { fieldOf } from '../inventory/fields.ts';
import { groupOf, type ObjectRef } from '../model/object-ref.ts';
import type { KubeObject } from '../ports/read-world.ts';

/** An object of the Kubernetes API, with the API that it lives in: Argo CD often has a cluster of its own. */
export interface Thing {
  readonly endpoint: 'cluster' | 'argocd';
  readonly object: KubeObject;
}

/** Equal for one object, in whatever version it was read. */
export function keyOf({ endpoint, object }: Thing): string {
  const { namespace = '', name } = object.metadata;
  return [endpoint, groupOf(object.apiVersion), object.kind, namespace, name].join('|');
}

export function refOf({ endpoint, object }: Thing): ObjectRef {
  const { apiVersion, kind, metadata } = object;
  const { namespace, name, uid } = metadata;
  return {
    endpoint,
    apiVersion,
    kind,
    ...(namespace !== undefined && { namespace }),
    name,
    ...(uid !== undefined && { uid }),
  };
}

/** `StatefulSet shop/db`. */
export function nameOf({ object }: Thing): string {
  const { namespace, name } = object.metadata;
  return `${object.kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}

/** Whether it is of this kind and group, in any version. */
export function isKind({ object }: Thing, group: string, kind: string): boolean {
  return object.kind === kind && groupOf(object.apiVersion) === group;
}

/** Its deletion has begun, and waits for a finalizer. Kubernetes does not take that back. */
export function isLeaving({ object }: Thing): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

/** A Job, a CronJob, and the deployers and sources of Flux do nothing while they say so. */
export function isSuspended({ object }: Thing): boolean {
  return fieldOf(object, 'spec', 'suspend') === true;
}

/** Objects that are data, or stand for it. */
export function isData(thing: Thing): boolean {
  return (
    isKind(thing, '', 'PersistentVolumeClaim') ||
    isKind(thing, '', 'PersistentVolume') ||
    isKind(thing, 'snapshot.storage.k8s.io', 'VolumeSnapshot') ||
    isKind(thing, 'snapshot.storage.k8s.io', 'VolumeSnapshotContent') ||
    isKind(thing, 'velero.io', 'Backup')
  );
}

/**
 * Made anew for each sync or upgrade, and deleted before it (argo-cd docs: resource_hooks; helm.sh/docs/topics/charts_hooks, "Hook deletion
 * policies": before-hook-creation is the default).
 */
export function isHook({ object: { metadata } }: Thing): boolean {
  const { annotations = {} } = metadata;
  return ['argocd.argoproj.io/hook', 'helm.sh/hook'].some(
    (key) => annotations[key] !== undefined && annotations[key] !== 'Skip',
  );
}

/** Volumes that are folders of a server or a node, as `spec` of a PersistentVolume names them: no snapshot can be made of them. */
export const FOLDERS = ['nfs', 'hostPath', 'local', 'cephfs', 'glusterfs', 'azureFile'] as const;

/** It bears the note of a freeze. */
export function isFrozen(thing: Thing | undefined): boolean {
  return thing?.object.metadata.annotations?.[HOLD_NOTES.freeze] !== undefined;
}

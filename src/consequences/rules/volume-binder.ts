import { isDeepStrictEqual } from 'node:util';
import { fieldOf, textAt } from '../../inventory/fields.ts';
import { isJsonObject } from '../../model/json.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { mayMakePods } from './new-pods.ts';

/**
 * A volume whose `claimRef` names a claim that is not there, by uid, is Released; with policy Delete its disk goes at once
 * (kubernetes.io/docs/concepts/storage/persistent-volumes, "Reclaiming").
 */
export const volumeBinder: ConsequenceRule = {
  name: 'volume-binder',
  controller: 'PersistentVolume controller',
  foresees:
    'a volume with policy Delete goes when it is pointed at a claim that is not there, or has another volume, or once its driver knows it',
  // a manifest may name another claim and leave the uid of the old one where it is
  concerns: ({ object, before, after }) =>
    object.kind === 'PersistentVolume'
      ? before !== null &&
        (isJsonObject(fieldOf(after, 'spec', 'claimRef')) || isJsonObject(fieldOf(after, 'metadata', 'annotations')))
      : hasScratch(after),
  react(event: ObjectEvent, view): Reaction[] {
    const { was, is } = event;
    if (is && hasScratch(is.object) && (!hasScratch(was?.object) || mayMakePods(event)))
      return takenAsScratch(is, view);
    if (!was || !is || !isKind(is, '', 'PersistentVolume')) return [];
    const [before, after] = [was, is].map(({ object }) => claimRefOf(object));
    if (textAt(is.object, 'spec', 'persistentVolumeReclaimPolicy') !== 'Delete') return [];
    if (UNUSED.has(textAt(is.object, 'status', 'phase') ?? '') && !isDeepStrictEqual(driverOf(was), driverOf(is)))
      return [{ thing: is, through: 'no claim uses it, its policy is Delete, and this lets its driver delete it' }];
    if (after?.uid === undefined) return [];
    if (isDeepStrictEqual(before, after) || holds(view.withUid(after.uid), after, is)) return [];
    return [
      {
        thing: is,
        through: 'the claim that it would belong to is not there or has another volume, and its policy is Delete',
      },
    ];
  },
};

function hasScratch(object: unknown): boolean {
  return JSON.stringify(fieldOf(object, 'spec') ?? '').includes('"ephemeral":{');
}

/** The claim of a generic ephemeral volume takes a free volume like any other claim, and goes with its pod. */
function takenAsScratch(workload: Thing, view: ClusterView): Reaction[] {
  const through = `it is free, and Kubernetes may give it to a pod of ${nameOf(workload)} as scratch space. It then goes with that pod. Give it policy Retain first`;
  return view
    .ofKind('', 'PersistentVolume')
    .filter((one) => textAt(one.object, 'status', 'phase') === 'Available' && dataOf(one, view) === 'lost')
    .slice(0, 1)
    .map((thing) => ({ thing, through, data: 'unknown', may: true }));
}

const UNUSED: ReadonlySet<string> = new Set(['Released', 'Failed']);

/**
 * By such annotations a driver knows the volumes that are its own to delete, and the Secret that it needs for that: `provisioned-by`,
 * `migrated-to`, `provisioner-deletion-secret-name` (sig-storage-lib-external-provisioner, shouldDelete).
 */
function driverOf({ object }: Thing): unknown {
  const annotations = Object.entries(object.metadata.annotations ?? {});
  return annotations.filter(([key]) => key.includes('kubernetes.io/')).toSorted(([a], [b]) => a.localeCompare(b));
}

interface ClaimRef {
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  readonly uid: string | undefined;
}

function claimRefOf({ spec }: Thing['object']): ClaimRef {
  const [namespace, name, uid] = ['namespace', 'name', 'uid'].map((field) => textAt(spec, 'claimRef', field));
  return { namespace, name, uid };
}

function holds(claim: Thing | undefined, { namespace, name }: ClaimRef, volume: Thing): boolean {
  if (!claim) return false;
  const { metadata } = claim.object;
  const isMeant = metadata.name === (name ?? metadata.name) && metadata.namespace === (namespace ?? metadata.namespace);
  const has = textAt(claim.object, 'spec', 'volumeName') ?? volume.object.metadata.name;
  return isMeant && has === volume.object.metadata.name;
}

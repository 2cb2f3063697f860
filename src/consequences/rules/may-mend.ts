import { isDeepStrictEqual } from 'node:util';
import { fieldOf } from '../../inventory/fields.ts';
import type { Change } from '../../model/change.ts';
import { isJsonObject } from '../../model/json.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ObjectEvent } from '../rule.ts';
import { isKind, isLeaving, type Thing } from '../thing.ts';
import { isOfVolumes } from './restores.ts';
import { keepsData, RUNNERS } from './started.ts';
import { membersOf } from './stateful-set-claims.ts';

/** Data, its copies and guards, and ways in: no driver or operator waits for them. */
const NEEDLESS_KINDS =
  /^(?:PersistentVolume(?:Claim)?|VolumeSnapshot(?:Content)?|Backup|Schedule|BackupStorageLocation|ValidatingAdmissionPolicy(?:Binding)?|PodDisruptionBudget|Ingress|Event)$/;

/** Their labels and annotations decide where a pod may run, as whom it logs in, and which rights it has. */
const ACT_BY_MARKS = new Set(['Node', 'Namespace', 'ServiceAccount', 'Secret', 'ClusterRole']);
const OWN_MARK = /^(?:[a-z]+\.)?drctl\/|^argocd\.argoproj\.io\/(?:refresh|sync-options)$/;

/** Whether the cluster has to be read to say more. Protection writes marks, and must not wait for the right to read claims. */
export function mayConcernProgram({ object: { apiVersion, kind }, before, after }: Change): boolean {
  if (apiVersion === undefined || NEEDLESS_KINDS.test(kind)) return false;
  if (before === null || !isJsonObject(after) || Object.keys(after).some((field) => field !== 'metadata')) return true;
  return ACT_BY_MARKS.has(kind) && Object.keys(marksOf(after)).length > 0;
}

/**
 * Whether a program that did not work may work after this event. It may lack a pod, a restart, a login, a right, a network or a node. So this
 * lists what mends nothing.
 */
export function mayMendProgram({ was, is, follows }: ObjectEvent): boolean {
  const thing = is ?? was;
  if (!thing || follows || NEEDLESS_KINDS.test(thing.object.kind) || keepsData(thing)) return false;
  // which workloads a backup has is not known here
  if (isKind(thing, 'velero.io', 'Restore')) return !was && !isOfVolumes(thing);
  // the rules of deployers judge what these deploy
  if (isDeployer(thing) && !isLeaving(thing)) return false;
  if (!was) return thing.object.kind !== 'Namespace';
  // a pod that is replaced comes as an event of its own
  if (!is) return !RUNNERS.has(thing.object.kind);
  return membersOf(is) > membersOf(was) || (membersOf(is) > 0 && !isDeepStrictEqual(contentOf(was), contentOf(is)));
}

function isDeployer({ object: { apiVersion, kind } }: Thing): boolean {
  const group = groupOf(apiVersion);
  return group.endsWith('.fluxcd.io') || (group === 'argoproj.io' && kind.startsWith('Application'));
}

/** Without the fields that drctl writes to stop something. */
function contentOf(thing: Thing): unknown {
  const { object } = thing;
  const spec = { ...(isJsonObject(object['spec']) && object['spec']), replicas: null, syncPolicy: null };
  const metadata = ACT_BY_MARKS.has(object.kind) || isLeaving(thing) ? marksOf(object) : null;
  return { ...object, metadata, spec, operation: null, status: null };
}

function marksOf(object: unknown): Readonly<Record<string, unknown>> {
  const all = ['labels', 'annotations'].flatMap((field) => Object.entries(fieldOf(object, 'metadata', field) ?? {}));
  return Object.fromEntries(all.filter(([key]) => !OWN_MARK.test(key)));
}

import { isDeepStrictEqual } from 'node:util';
import { fieldOf, listAt, textAt, textsAt } from '../../inventory/fields.ts';
import { HOLD_NOTES, UNFREEZING } from '../../model/hold-mark.ts';
import { skipsReconcile } from '../../inventory/paused-applications.ts';
import { isJsonObject } from '../../model/json.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import type { Thing } from '../thing.ts';

/** Whether an Application syncs: by itself, or because somebody has asked. */
export function syncs({ object }: Thing): boolean {
  const automated = fieldOf(object, 'spec', 'syncPolicy', 'automated');
  return fieldOf(object, 'operation', 'sync') !== undefined || isJsonObject(automated);
}

/** Argo CD leaves it alone altogether, comparisons included. */
export function isSkipped({ object }: Thing): boolean {
  return skipsReconcile(object.metadata.annotations);
}

/** Whether its status tells what it would prune: compared without an error, and with the source that it has now. */
export function isCompared({ object }: Thing): boolean {
  const asked = fieldOf(object, 'operation', 'sync');
  if (!isAsCompared(asked, object)) return false;
  const status = textAt(object, 'status', 'sync', 'status');
  if (status !== 'Synced' && status !== 'OutOfSync') return false;
  const failed = listAt(object, 'status', 'conditions').some((one) => textAt(one, 'type')?.endsWith('Error') === true);
  const compared = fieldOf(object, 'status', 'sync', 'comparedTo');
  if (failed || !isJsonObject(compared)) return !failed;
  return ['source', 'sources', 'destination'].every(
    (field) => compared[field] === undefined || same(compared[field], fieldOf(object, 'spec', field)),
  );
}

/** An Application whose controller did not run. Its status says what it had deployed, and not what differs now. */
export function asUncompared(application: Thing): Thing {
  const { object } = application;
  const resources = listAt(object, 'status', 'resources')
    .filter(isJsonObject)
    .map((one) => ({ ...one, status: 'Unknown' }));
  const status = { ...(isJsonObject(object['status']) && object['status']), sync: { status: 'Unknown' }, resources };
  return { ...application, object: { ...object, status } };
}

/** For an Application that begins to prune while Argo CD cannot compare it. The view has only objects on which data depends; this stands for the others. */
export function prunedUncompared({ endpoint, object }: Thing): Reaction[] {
  if (textAt(object, 'status', 'sync', 'status') !== 'Unknown') return [];
  const metadata = { name: `* of Application ${object.metadata.name}` };
  const through = 'Argo CD cannot compare it now (Unknown), so nobody knows what it prunes once it can';
  return [
    { thing: { endpoint, object: { apiVersion: 'v1', kind: 'Object', metadata } }, through, data: 'none', may: true },
  ];
}

/** Whether a sync that is asked for takes the sources and revisions that were compared. An automated sync names them all. */
function isAsCompared(asked: unknown, application: KubeObject): boolean {
  const sync = fieldOf(application, 'status', 'sync');
  const compared = [textAt(sync, 'revision'), ...textsAt(sync, 'revisions')].filter((one) => one !== undefined);
  const revisions = [textAt(asked, 'revision'), ...textsAt(asked, 'revisions')].filter((one) => one !== undefined);
  const isOwn = (field: string): boolean =>
    fieldOf(asked, field) === undefined || same(fieldOf(asked, field), fieldOf(application, 'spec', field));
  return (
    revisions.every((one, index) => one === 'HEAD' || one === compared[index]) &&
    fieldOf(asked, 'manifests') === undefined &&
    isOwn('source') &&
    isOwn('sources')
  );
}

/** Whether its next sync applies the objects that are Synced as well: it does as soon as one object differs (argo-cd docs: sync-options). */
export function appliesAll({ object }: Thing): boolean {
  const options = textsAt(object, 'spec', 'syncPolicy', 'syncOptions');
  return textAt(object, 'status', 'sync', 'status') !== 'Synced' && !options.includes('ApplyOutOfSyncOnly=true');
}

/** Whether that changes Synced objects of this kind: a difference that is ignored is written all the same, unless it is respected. */
export function writesIgnored(application: Thing, kind: string): boolean {
  const { object } = application;
  return (
    appliesAll(application) &&
    !textsAt(object, 'spec', 'syncPolicy', 'syncOptions').includes('RespectIgnoreDifferences=true') &&
    listAt(object, 'spec', 'ignoreDifferences').some((one) => [kind, '*'].includes(textAt(one, 'kind') ?? '*'))
  );
}

/** Argo CD compares every three minutes (argo-cd docs: timeout.reconciliation): an older one is of a controller that stands still. */
const YOUNG = 5 * 60_000;
/** Where it was asked for, that of a large repository may have taken its time. */
const WHEN_ASKED = 10 * 60_000;

/**
 * Whether an Application knows what its source holds, at the moment in which it begins to prune. One that drctl has stopped may have
 * missed a commit, and so may one whose controller does not run. It has to be asked first, as `argocd/unfreeze` does.
 */
export function isComparedOfLate(was: Thing, is: Thing, { now, argocdDown }: ClusterView): boolean {
  if (!isCompared(is) || isSkipped(was)) return false;
  const { annotations = {} } = was.object.metadata;
  const isAsked = annotations[UNFREEZING] !== undefined;
  if (!isAsked && (annotations[HOLD_NOTES.freeze] !== undefined || argocdDown.has(is.endpoint))) return false;
  // The last Change of an unfreeze takes its note off, and waits for the answer. For any other Change an open request says nothing.
  if (isAsked && annotations['argocd.argoproj.io/refresh'] !== undefined)
    return is.object.metadata.annotations?.[UNFREEZING] === undefined;
  const at = textAt(is.object, 'status', 'reconciledAt');
  return at === undefined || now - Date.parse(at) < (isAsked ? WHEN_ASKED : YOUNG);
}

/** Whether auto-sync has nothing to do: Argo CD starts a sync by itself only for an Application that is OutOfSync (argo-cd docs: auto_sync). */
export function isAtRest(was: Thing, is: Thing, view: ClusterView): boolean {
  const isSynced =
    textAt(is.object, 'status', 'sync', 'status') === 'Synced' &&
    listAt(is.object, 'status', 'resources').every((one) => textAt(one, 'status') !== 'OutOfSync');
  const isIdle = isSynced && fieldOf(is.object, 'operation') === undefined;
  return isIdle && isDeepStrictEqual(comparedOf(was), comparedOf(is)) && isComparedOfLate(was, is, view);
}

/**
 * "Synced" was said of these settings. Only those that say when a sync begins are left out: any other may change what is compared. Without
 * `managedNamespaceMetadata`, for example, a tracked namespace is no longer wanted, and is pruned (argo-cd#16995).
 */
function comparedOf({ object }: Thing): unknown {
  const without = (fields: unknown, names: readonly string[]): [string, unknown][] =>
    Object.entries(isJsonObject(fields) ? fields : {}).filter(([name]) => !names.includes(name));
  return [
    Object.fromEntries(without(object['spec'], ['syncPolicy', 'info', 'revisionHistoryLimit', 'ignoreDifferences'])),
    Object.fromEntries(without(fieldOf(object, 'spec', 'syncPolicy'), ['automated', 'retry'])),
    object.metadata.annotations?.['argocd.argoproj.io/compare-options'],
  ];
}

function same(a: unknown, b: unknown): boolean {
  return JSON.stringify(a ?? null) === JSON.stringify(b ?? null);
}

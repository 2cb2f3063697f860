import { isDeepStrictEqual } from 'node:util';
import { HARMLESS, isCustom } from '../../inventory/custom-kinds.ts';
import { fieldOf, textAt } from '../../inventory/fields.ts';
import type { Change } from '../../model/change.ts';
import { isJsonObject } from '../../model/json.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { keyOf, nameOf, type Thing } from '../thing.ts';
import { aimOf } from './autoscaler.ts';
import { backupsSetToDelete, claimsSetToDelete, type SetToDelete } from './set-to-delete.ts';
import { membersOf } from './stateful-set-claims.ts';

/**
 * The other rules know ways to a deletion. This one starts at the data: where a controller is set to delete it, anything may
 * set that off. So it lists the changes that are known to be harmless there, and asks about all others.
 */
export const unknownTriggers: ConsequenceRule = {
  name: 'unknown-triggers',
  controller: 'any program that scales, ends pods, or mends Velero',
  foresees:
    'a change that is not known to be harmless may set off a deletion: of claims that go with their pods, or of a backup that has expired',
  concerns: (change) => !isInert(change.object.apiVersion, change.object.kind) && !writesOwnMarks(change),
  react(event, view): Reaction[] {
    const thing = event.is ?? event.was;
    if (!thing || event.follows || isInert(thing.object.apiVersion, thing.object.kind)) return [];
    const isMarked = foreignMarksIn(event).length > 0;
    if (!isMarked && !changesContent(event)) return [];
    const claims = isMarked || steersPods(thing) ? claimsSetToDelete(view) : [];
    return [
      ...claims.filter((one) => isNear(thing, one) && mayEnd(one.holder, event, view)),
      ...backupsSetToDelete(view).filter((one) => isNear(thing, one) && mayMend(event)),
    ].map(({ data, why }) => ({
      thing: data,
      through: `what a program does because of ${nameOf(thing)} is not known here. ${why}`,
      data: 'unknown',
      may: true,
    }));
  },
};

/** Storage, copies, guards and deployers: no program takes them for an order, or another rule judges them. */
const INERT_GROUPS = /^(?:(?:snapshot\.)?storage\.k8s\.io|coordination\.k8s\.io|.*\.fluxcd\.io)$/;
const INERT_KINDS =
  /^(?:PersistentVolume(?:Claim)?|Event|ValidatingAdmissionPolicy(?:Binding)?|Application(?:Set)?|AppProject|Backup|Restore|Schedule)$/;

function isInert(apiVersion: string | undefined, kind: string): boolean {
  if (apiVersion === undefined) return true;
  return INERT_GROUPS.test(groupOf(apiVersion)) || (INERT_KINDS.test(kind) && !isCustom(apiVersion, kind));
}

/**
 * Keys without a prefix are private to the user (kubernetes.io/docs/concepts/overview/working-with-objects/labels). The others
 * here are drctl's own, or describe an object, or keep it.
 */
const KNOWN_MARK =
  /^[^/]*$|^(?:(?:[a-z]+\.)?drctl|(?:(?:app|kubectl|deployment|pod-security)\.)?kubernetes\.io|argocd\.argoproj\.io|(?:meta\.)?helm\.sh|[a-z]+\.toolkit\.fluxcd\.io|velero\.io)\//;

/** Protection writes such marks, and must not wait for the right to read claims. */
function writesOwnMarks({ before, after }: Change): boolean {
  if (before === null || !isJsonObject(after) || Object.keys(after).some((field) => field !== 'metadata')) return false;
  return Object.keys(marksOf(after)).every((key) => KNOWN_MARK.test(key));
}

function marksOf(object: unknown): Readonly<Record<string, unknown>> {
  const [labels, annotations] = ['labels', 'annotations'].map((field) => fieldOf(object, 'metadata', field));
  return { ...(isJsonObject(labels) && labels), ...(isJsonObject(annotations) && annotations) };
}

/** Labels and annotations for some program that come, go or change: `downscaler/uptime`. */
function foreignMarksIn({ was, is }: ObjectEvent): string[] {
  const [before = {}, after = {}] = [was, is].map((one) => marksOf(one?.object));
  return Object.keys({ ...before, ...after }).filter((key) => !KNOWN_MARK.test(key) && before[key] !== after[key]);
}

function changesContent({ was, is }: ObjectEvent): boolean {
  const [before, after] = [was, is].map((one) => one && { ...one.object, metadata: null, status: null });
  return !isDeepStrictEqual(before, after);
}

/** In the namespace of the holder, or in none; a custom resource also reaches the namespaces that it names. */
function isNear({ endpoint, object }: Thing, { holder }: SetToDelete): boolean {
  const { namespace = '' } = holder.object.metadata;
  const own = object.kind === 'Namespace' ? object.metadata.name : (object.metadata.namespace ?? namespace);
  const isNamed =
    isCustom(object.apiVersion, object.kind) && JSON.stringify(object['spec'] ?? '').includes(`"${namespace}"`);
  return endpoint === holder.endpoint && (own === namespace || isNamed);
}

/** Policies may rewrite a workload, and what manages nodes ends pods. */
const STEERING_GROUPS = /(?:^|\.)(?:kyverno\.io|karpenter\.sh|karpenter\.k8s\.aws|autoscaling\.k8s\.io)$/;

/** Of the kinds that Kubernetes has, only these act on the pods of another object. Of a custom kind it is not known. */
function steersPods({ object: { apiVersion, kind } }: Thing): boolean {
  const group = groupOf(apiVersion);
  if (/^(?:HorizontalPodAutoscaler|ScaledObject|Mutating.*)$/.test(kind) || STEERING_GROUPS.test(group)) return true;
  return isCustom(apiVersion, kind) && !HARMLESS.test(group);
}

function mayEnd(holder: Thing, { was, is }: ObjectEvent, view: ClusterView): boolean {
  // an object that is deleted scales nothing and ends no pod of another
  if (!is) return false;
  const chain = [holder, ...ownersOf(holder, view)];
  const aim = textAt(is.object, 'spec', 'scaleTargetRef', 'name');
  if (aim !== undefined) {
    // `autoscaler` judges one that it can follow to a workload of Kubernetes
    const target = view.find(aimOf(is));
    const isJudged = !isCustom(is.object.apiVersion, is.object.kind) && target?.object.apiVersion === 'apps/v1';
    return !isJudged && chain.some(({ object }) => object.metadata.name === aim);
  }
  // `operators` judges a custom resource that is there already; a second database leaves the first alone
  if (isCustom(is.object.apiVersion, is.object.kind) && !STEERING_GROUPS.test(groupOf(is.object.apiVersion)))
    return !was && steersPods(is) && !chain.some(({ object }) => object.kind === is.object.kind);
  if (steersPods(is)) return true;
  return is.object.kind === 'Namespace' || chain.some((one) => keyOf(one) === keyOf(is));
}

function ownersOf({ object }: Thing, view: ClusterView, depth = 0): Thing[] {
  const owners = depth > 8 ? [] : (object.metadata.ownerReferences ?? []).flatMap(({ uid }) => view.withUid(uid) ?? []);
  return owners.flatMap((owner) => [owner, ...ownersOf(owner, view, depth + 1)]);
}

/** A login, a right, a network or a pod may be what Velero lacks. Fewer pods mend nothing, and a read-only location deletes nothing. */
function mayMend({ was, is }: ObjectEvent): boolean {
  if (is?.object.kind === 'Namespace') return was !== undefined;
  if (textAt(is?.object, 'spec', 'accessMode') === 'ReadOnly' && is?.object.kind === 'BackupStorageLocation')
    return false;
  return !was || !is || membersOf(is) >= membersOf(was);
}

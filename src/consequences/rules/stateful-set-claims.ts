import { isAboutToSync } from '../../inventory/acting.ts';
import { kubeWriteOf } from '../../changes/index.ts';
import { actsByItself, deployerOf, LAST_APPLIED } from '../../inventory/deployed.ts';
import { fieldOf, listAt, numberAt, textAt } from '../../inventory/fields.ts';
import { setFactsOf } from '../../inventory/workloads.ts';
import type { Change } from '../../model/change.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { marks } from './argocd-tracking.ts';

/**
 * `persistentVolumeClaimRetentionPolicy`: with `whenScaled: Delete` the claims of members that are scaled away go, with
 * `whenDeleted: Delete` all of them go with the set (kubernetes.io/docs/concepts/workloads/controllers/statefulset).
 */
export const statefulSetClaims: ConsequenceRule = {
  name: 'stateful-set-claims',
  controller: 'StatefulSet controller',
  foresees: 'claims go with members that are scaled away, or with the set, where its retention policy says Delete',
  concerns: (change) => change.object.kind === 'StatefulSet' && concernsMembers(change),
  react(event, view) {
    const set = event.is ?? event.was;
    if (!set || !isKind(set, 'apps', 'StatefulSet')) return [];
    return event.is ? scaledAway(event, view) : deletedWith(event, view);
  },
};

/** A manifest that leaves `replicas` out may take it away: the API server's own default is then 1. */
function concernsMembers(change: Change): boolean {
  return kubeWriteOf(change)?.verb !== 'patch' || fieldOf(change.after, 'spec') !== undefined;
}

function scaledAway({ was, is }: ObjectEvent, view: ClusterView): Reaction[] {
  if (!is) return [];
  if (!was) return deletesWhenScaled(is) ? [...adopted(is, view), ...takenUp(undefined, is, view)] : [];
  if (endOf(is) >= endOf(was) && startOf(is) <= startOf(was)) return takenUp(was, is, view);
  if (!deletesWhenScaled(is)) return writtenBack(was, is, view);
  const through = `StatefulSet ${textAt(is.object, 'metadata', 'name') ?? ''} deletes the claims of members that are scaled away (whenScaled: Delete)`;
  return claimsOutside(is, membersOf(is), view).map((thing) => ({ thing, through }));
}

/** A claim of an earlier member is safe while no member has it. Once one has, it goes with that member: and Argo CD, Flux or an autoscaler may scale back at once. */
function takenUp(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  // a deployer that restores the number of members also restores the policy
  const mayDelete = deletesWhenScaled(is) || (was !== undefined && deletesWhenScaled(was)) || isDeleteInManifest(is);
  if (!mayDelete || membersOf(is) <= membersOf(was)) return [];
  const through = `${nameOf(is)} takes it up, and deletes it when anybody scales back, as Argo CD or an autoscaler does (whenScaled: Delete). To keep its disk, run keep-volumes (pv/retain) for its namespace first`;
  const claims = claimsOutside(was ?? is, membersOf(was), view).filter((claim) => hasMemberWith(claim, is));
  return [...claims, ...volumesFor(is, view)]
    .filter((one) => dataOf(one, view) === 'lost')
    .map((thing) => ({ thing, through, data: 'unknown', may: true }));
}

/** The volumes that the claim of a new member may get: those reserved for it, and free ones of its class. A template without a class may get any. */
function volumesFor(set: Thing, view: ClusterView): Thing[] {
  const classes = listAt(set.object, 'spec', 'volumeClaimTemplates').map((one) =>
    textAt(one, 'spec', 'storageClassName'),
  );
  return view.ofKind('', 'PersistentVolume').filter(({ endpoint, object }) => {
    const [namespace = '', name = '', uid] = ['namespace', 'name', 'uid'].map((field) =>
      textAt(object, 'spec', 'claimRef', field),
    );
    const own = textAt(object, 'spec', 'storageClassName') ?? '';
    if (name === '')
      return (
        endpoint === set.endpoint &&
        textAt(object, 'status', 'phase') === 'Available' &&
        classes.some((one) => (one ?? own) === own)
      );
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { namespace, name } };
    return uid === undefined && hasMemberWith({ endpoint, object: claim }, set);
  });
}

/** Somebody has set Retain on the cluster only. Argo CD may write Delete back while the pods still end. */
function writtenBack(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  const applications = isDeleteInManifest(is) || isSetByOthers(was) ? view.ofKind('argoproj.io', 'Application') : [];
  const by = applications.find((one) => isAboutToSync(one.object) && marks(one, is, view));
  if (!by) return [];
  const through = `the manifest of ${nameOf(is)} may say whenScaled: Delete, and ${nameOf(by)} may write that back while its pods end: protect-data first`;
  return claimsOutside(is, membersOf(is), view)
    .filter((claim) => hasMemberWith(claim, was) && dataOf(claim, view) === 'lost')
    .map((thing) => ({ thing, through, data: 'unknown', may: true }));
}

/** Server-side apply keeps no manifest on the object. Then only the manager of the field tells that Argo CD has not written it. */
function isSetByOthers({ object: { metadata } }: Thing): boolean {
  const others = listAt(metadata, 'managedFields').filter((one) => textAt(one, 'manager') !== 'argocd-controller');
  return metadata.annotations?.[LAST_APPLIED] === undefined && JSON.stringify(others).includes('"f:whenScaled"');
}

/** As kubectl and Argo CD keep it on the object. */
function isDeleteInManifest({ object }: Thing): boolean {
  return /"whenScaled": ?"Delete"/.test(object.metadata.annotations?.[LAST_APPLIED] ?? '');
}

/** A set that was deleted with `--cascade=orphan` has left its pods: made anew, it adopts them, and ends those that are too many. */
function adopted(set: Thing, view: ClusterView): Reaction[] {
  const through = `${nameOf(set)} would have fewer members: if their pods still run, it ends them and deletes their claims (whenScaled: Delete)`;
  return claimsOutside(set, membersOf(set), view)
    .filter((claim) => dataOf(claim, view) === 'lost')
    .map((thing) => ({ thing, through, data: 'unknown', may: true }));
}

/** The same where its deployer or its operator makes it anew. A manifest without `replicas` gives it one member. */
function madeAgain(set: Thing, view: ClusterView): Reaction[] {
  const deployer = deployerOf(set.object) ?? '';
  const [owner] = set.object.metadata.ownerReferences ?? [];
  const by = actsByItself(deployer) ? deployer : owner && `${owner.kind} ${owner.name}`;
  if (by === undefined || !(deletesWhenScaled(set) || isDeleteInManifest(set))) return [];
  const through = `${by} may make ${nameOf(set)} again, with fewer members. That deletes the claims of the others (whenScaled: Delete): keep-volumes first`;
  return claimsOutside(set, 0, view)
    .filter((claim) => hasMemberWith(claim, set) && dataOf(claim, view) === 'lost')
    .map((thing) => ({ thing, through, data: 'unknown', may: true }));
}

export function deletesWhenScaled(set: Thing): boolean {
  return policyOf(set, 'whenScaled') === 'Delete';
}

/** A workload that is not there has none. */
export function membersOf(workload: Thing | undefined): number {
  return workload ? (numberAt(workload.object, 'spec', 'replicas') ?? 1) : 0;
}

/** Claims of members that the set would not have, were there only so many. */
export function claimsOutside(set: Thing, members: number, view: ClusterView): Thing[] {
  const start = startOf(set);
  return claimsOf(set, view).flatMap(({ thing, ordinal }) =>
    ordinal < start || ordinal >= start + members ? [thing] : [],
  );
}

function deletedWith({ was, orphans }: ObjectEvent, view: ClusterView): Reaction[] {
  if (was && orphans === true) return madeAgain(was, view);
  if (!was || policyOf(was, 'whenDeleted') !== 'Delete') return [];
  const through = `${nameOf(was)} takes its claims along (whenDeleted: Delete)`;
  // one of a member that it does not have goes only where it names the set as its owner: the garbage collector sees to that
  const outside = new Set(claimsOutside(was, membersOf(was), view));
  return claimsOf(was, view).flatMap(({ thing }) => (outside.has(thing) ? [] : [{ thing, through }]));
}

export function policyOf({ object }: Thing, when: 'whenScaled' | 'whenDeleted'): string {
  return textAt(object, 'spec', 'persistentVolumeClaimRetentionPolicy', when) ?? 'Retain';
}

function startOf({ object }: Thing): number {
  return numberAt(object, 'spec', 'ordinals', 'start') ?? 0;
}

/** The first ordinal that is no member. */
function endOf(set: Thing): number {
  return startOf(set) + membersOf(set);
}

/** The sets that have, or had, a member with this claim. */
export function setsWith(claim: Thing, view: ClusterView): Thing[] {
  return view.ofKind('apps', 'StatefulSet').filter((set) => ordinalIn(set, claim) !== undefined);
}

/** Tells whether `setsWith` would find a set for a claim. It reads the sets once, for callers that ask about thousands of claims. */
export function memberClaimsIn(view: ClusterView): (claim: Thing) => boolean {
  const keyOf = ({ endpoint, object }: Thing, stem: string): string =>
    `${endpoint} ${object.metadata.namespace ?? ''}/${stem}`;
  const stems = new Set(
    view.ofKind('apps', 'StatefulSet').flatMap((set) => {
      const { name, templates } = setFactsOf(set.object);
      return templates.map((template) => keyOf(set, `${template}-${name}`));
    }),
  );
  return (claim) =>
    isKind(claim, '', 'PersistentVolumeClaim') &&
    stems.has(keyOf(claim, /^(.+)-\d+$/.exec(claim.object.metadata.name)?.[1] ?? ''));
}

/** Whether one of the members that a set has now uses this claim: it makes it anew where it is gone. */
export function hasMemberWith(claim: Thing, set: Thing): boolean {
  const ordinal = ordinalIn(set, claim);
  return ordinal !== undefined && ordinal >= startOf(set) && ordinal < endOf(set);
}

function claimsOf(set: Thing, view: ClusterView): { readonly thing: Thing; readonly ordinal: number }[] {
  return view.ofKind('', 'PersistentVolumeClaim').flatMap((thing) => {
    const ordinal = ordinalIn(set, thing);
    return ordinal === undefined ? [] : [{ thing, ordinal }];
  });
}

/** The number of the member that this claim was made for; undefined for any other claim. */
function ordinalIn(set: Thing, { endpoint, object }: Thing): number | undefined {
  const { name: claim, namespace } = object.metadata;
  if (object.kind !== 'PersistentVolumeClaim' || endpoint !== set.endpoint) return undefined;
  if (namespace !== set.object.metadata.namespace) return undefined;
  const { name, templates } = setFactsOf(set.object);
  // `data` and `data-db` of a set `db`: both begin like data-db-db-1
  const ordinal = templates
    .map((template) => `${template}-${name}-`)
    .flatMap((stem) => (claim.startsWith(stem) ? [claim.slice(stem.length)] : []))
    .find((rest) => /^\d+$/.test(rest));
  return ordinal === undefined ? undefined : Number(ordinal);
}

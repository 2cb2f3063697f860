import { isAboutToSync } from '../../inventory/acting.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import { dataOf, halfBoundTo } from '../data.ts';
import { isKind, isSuspended, nameOf, type Thing } from '../thing.ts';
import { claimsOfUnreadApplications } from '../unread-kinds.ts';
import { cascades } from './argocd-deletions.ts';
import { isKept, isRemote, isTwin, managedBy, PERHAPS_NOT_HERE } from './argocd-resources.ts';
import { dependentsOf, fluxDeployersIn, isFailing, namespacesOfFlux } from './flux-resources.ts';
import { goesWith } from './goes-with.ts';
import { claimsBeingDeleted, claimsInRollouts, keptByPods } from './kept-by-pods.ts';
import { dataElsewhere, dataInReach } from './reach.ts';
import { scaledBySync } from './scaled-by-sync.ts';
import { sharedDisksIn } from './shared-disks.ts';
import { goesWhenApplied } from './waiting-data.ts';

/** Data that is to be deleted already, and that only something which is stuck still keeps. */
export interface HeldBack {
  readonly thing: Thing;
  /** Those in which something may be stuck that keeps it. */
  readonly namespaces: readonly string[];
  /** What goes on when that is over: `a rollout or a scale-down`. */
  readonly stuck: string;
  /** Why the data goes then; a sentence without its full stop. */
  readonly why: string;
  /** Of a volume: the claim through which a pod has its disk. */
  readonly claim?: string;
  /** The Application whose sync or deletion is stuck, as it was found. */
  readonly application?: Thing;
  /** Where its Application lives. An app of apps waits for what is on the hub. */
  readonly deployerAt?: Thing['endpoint'];
  /** It is on a cluster that drctl cannot see, so its disk may go. */
  readonly isUnseen?: true;
  /** It has policy Retain, and its deployer may write Delete over that. So keep-volumes does not help. */
  readonly isWrittenBack?: true;
  /** It waits for something to go, so the end of a pod may be enough. */
  readonly byEnds?: boolean;
  /** It waits until workloads are healthy, so any change of one may be enough: fewer members, for example. */
  readonly byHealth?: boolean;
}

const ROLLOUT = 'a rollout or a scale-down';

/** All of it in a cluster, as far as its disk would go too. */
export function heldBackIn(view: ClusterView): HeldBack[] {
  const leaving = new Set(claimsBeingDeleted(view));
  const kept = new Set(keptByPods(view));
  const claims = [...new Set([...kept, ...claimsInRollouts(view)])].map((thing): HeldBack => {
    const why = leaving.has(thing)
      ? `${isTerminating(thing) ? 'The claim is Terminating, and' : 'Its namespace is Terminating, and the claim'} goes when its pod is replaced`
      : kept.has(thing)
        ? 'Its StatefulSet no longer wants this member, and deletes the claim with the pod (whenScaled: Delete)'
        : 'The claim belongs to a pod, and goes when that pod is replaced';
    return { thing, namespaces: [thing.object.metadata.namespace ?? ''], stuck: ROLLOUT, why };
  });
  const known = FOUND.get(view) ?? [
    ...withoutClaim(view),
    ...halfBound(view),
    ...usedByAnother(view),
    ...toBePruned(view),
    ...toBeScaled(view),
    ...toBeWrittenBack(view),
    ...toBeDeleted(view),
    ...perhapsPruned(view),
    ...behindDependencies(view),
  ];
  FOUND.set(view, known);
  const others = known.flatMap((one) => {
    const thing = one.isUnseen ? one.thing : view.find(one.thing);
    return thing ? [{ ...one, thing }] : [];
  });
  return [...claims, ...others].filter(({ thing, isUnseen, isWrittenBack }) =>
    isWrittenBack ? goesWhenApplied(thing) : (isUnseen ?? dataOf(thing, view) === 'lost'),
  );
}

/** By view, as the cluster was found: asked for each of ten thousand Changes. */
const FOUND = new WeakMap<ClusterView, readonly HeldBack[]>();

/**
 * Somebody has taken the finalizer off a claim that a pod still uses. A driver does not delete a disk that is attached (its event says
 * VolumeFailedDelete).
 */
function withoutClaim(view: ClusterView): HeldBack[] {
  // a namespace that is gone has no pods
  const there = new Set(view.ofKind('', 'Namespace').map(({ object }) => object.metadata.name));
  return view.ofKind('', 'PersistentVolume').flatMap((thing) => {
    const [namespace, name] = ['namespace', 'name'].map((field) => textAt(thing.object, 'spec', 'claimRef', field));
    const isLeft = ['Released', 'Failed'].includes(textAt(thing.object, 'status', 'phase') ?? '');
    if (
      !isLeft ||
      namespace === undefined ||
      !there.has(namespace) ||
      name === undefined ||
      dataOf(thing, view) !== 'lost'
    )
      return [];
    const why = `Its claim ${name} is gone, and its policy is Delete. The disk goes when no pod has it any more`;
    return [{ thing, namespaces: [namespace], claim: name, stuck: ROLLOUT, why }];
  });
}

function halfBound(view: ClusterView): HeldBack[] {
  return view.ofKind('', 'PersistentVolumeClaim').flatMap((claim) => {
    const thing = halfBoundTo(claim, view);
    if (!thing) return [];
    const why = 'This volume names that claim, and has policy Delete. It goes if the claim gets another one';
    const namespaces = [claim.object.metadata.namespace ?? ''];
    return [{ thing, namespaces, stuck: `the binding of ${nameOf(claim)}`, why, byHealth: true }];
  });
}

function usedByAnother(view: ClusterView): HeldBack[] {
  return sharedDisksIn(view).map(({ released, claim: { namespace, name } }) => {
    const why = `It is Released with policy Delete, and claim ${namespace}/${name} uses the same disk. The disk goes when no pod has it any more`;
    return { thing: released, namespaces: [namespace], claim: name, stuck: ROLLOUT, why };
  });
}

/** Argo CD prunes nothing while a sync is not valid, or an earlier wave fails (gitops-engine, `syncContext.Sync`). */
function toBePruned(view: ClusterView): HeldBack[] {
  return view.ofKind('argoproj.io', 'Application').flatMap((application) => {
    const { object } = application;
    const resources = listAt(object, 'status', 'resources');
    const set = rollingSetOf(application, view);
    const prunes = [
      fieldOf(set?.object, 'spec', 'template', 'spec', 'syncPolicy', 'automated', 'prune'),
      fieldOf(object, 'spec', 'syncPolicy', 'automated', 'prune'),
      fieldOf(object, 'operation', 'sync', 'prune'),
    ].includes(true);
    if (!prunes || !resources.some((one) => fieldOf(one, 'requiresPruning') === true)) return [];
    const pruned = managedBy(application, view).filter(
      ({ prunable, seen, thing }) => prunable && seen && !isKept(thing, 'Prune'),
    );
    const going = pruned.flatMap(({ thing }) => [thing, ...goesWith(thing, view)]);
    const namespaces = namespacesOf([application, ...going, ...(set ? view.ownedBy(set.object.metadata.uid) : [])]);
    const why = 'It has left the source, and that sync prunes it. protect-data stops Argo CD';
    // the next wave waits until the last one is gone
    const byEnds = going.some(isTerminating);
    const held = {
      namespaces,
      stuck: `a sync of ${nameOf(application)}`,
      why,
      byEnds,
      byHealth: true,
      application,
      deployerAt: application.endpoint,
    };
    return [...going.map((thing) => ({ ...held, thing })), ...unseenBelow(going, held, view)];
  });
}

/** A sync needs no pruning to delete claims: fewer members are enough. */
function toBeScaled(view: ClusterView): HeldBack[] {
  return view
    .ofKind('argoproj.io', 'Application')
    .filter(isSyncDue)
    .flatMap((application) =>
      scaledBySync(application, '', view).map(({ thing }) => ({
        thing,
        namespaces: namespacesOf([application, thing]),
        stuck: `a sync of ${nameOf(application)}`,
        why: 'Its StatefulSet differs from Git, and deletes this claim if Git has fewer members (whenScaled: Delete)',
        byHealth: true,
      })),
    );
}

/** A sync that has not come to a kept volume yet writes its policy back when it does. */
function toBeWrittenBack(view: ClusterView): HeldBack[] {
  return view
    .ofKind('argoproj.io', 'Application')
    .filter(isSyncDue)
    .flatMap((application) =>
      managedBy(application, view)
        .filter(({ thing }) => goesWhenApplied(thing))
        .map(({ thing }): HeldBack => ({
          thing,
          namespaces: namespacesOf([application]),
          stuck: `a sync of ${nameOf(application)}`,
          why: 'Its claim is gone, and that sync may write policy Delete back, which deletes the disk',
          isWrittenBack: true,
          byHealth: true,
          deployerAt: application.endpoint,
        })),
    );
}

function isSyncDue({ object }: Thing): boolean {
  return isAboutToSync(object) && textAt(object, 'status', 'sync', 'status') === 'OutOfSync';
}

/** An Application that cannot be read may wait in any of these ways. */
function perhapsPruned(view: ClusterView): HeldBack[] {
  return claimsOfUnreadApplications(view).map((thing) => ({
    thing,
    namespaces: namespacesOf([thing]),
    stuck: 'a sync or a deletion of Argo CD',
    why: 'drctl cannot list the Applications that deploy here, so it is not known whether one deletes this claim',
    byEnds: true,
    byHealth: true,
  }));
}

/** Such a set syncs its Applications itself, each step once those of the step before are healthy (argo-cd docs, "Progressive Syncs"). */
function rollingSetOf({ object }: Thing, view: ClusterView): Thing | undefined {
  return (object.metadata.ownerReferences ?? [])
    .flatMap(({ uid }) => view.withUid(uid) ?? [])
    .find((owner) => textAt(owner.object, 'spec', 'strategy', 'type') === 'RollingSync');
}

/** Argo CD deletes what an Application deployed wave by wave, and waits while anything of it is Terminating (`finalizeApplicationDeletion`). */
function toBeDeleted(view: ClusterView): HeldBack[] {
  return view
    .terminating()
    .filter((one) => isKind(one, 'argoproj.io', 'Application'))
    .filter(cascades)
    .flatMap((application) => {
      const going = goesWith(application, view);
      const namespaces = namespacesOf([application, ...going]);
      const why = 'It goes with that Application. protect-data ends the deletion';
      const held = {
        namespaces,
        stuck: `the deletion of ${nameOf(application)}`,
        why,
        byEnds: true,
        application,
        deployerAt: application.endpoint,
      };
      const waiting = going.filter((thing) => !isTerminating(thing));
      return [...waiting.map((thing) => ({ ...held, thing })), ...unseenBelow(waiting, held, view)];
    });
}

/** What the Applications among `going` take along on other clusters. */
function unseenBelow(going: readonly Thing[], held: Omit<HeldBack, 'thing'>, view: ClusterView): HeldBack[] {
  return going
    .filter((one) => isKind(one, 'argoproj.io', 'Application') && isRemote(one) && cascades(one))
    .flatMap((one) => {
      const why = `It goes with ${nameOf(one)}, on another cluster: you need a target for that one`;
      const whyOf = (thing: Thing): string =>
        isTwin(thing) ? `It goes with ${nameOf(one)}. ${PERHAPS_NOT_HERE}` : why;
      return dataElsewhere(one, view).map((thing): HeldBack => ({ ...held, thing, why: whyOf(thing), isUnseen: true }));
    });
}

/** A deployer of Flux may be Ready only once its workloads are healthy. What waits for it then applies commits that nobody here has read. */
function behindDependencies(view: ClusterView): HeldBack[] {
  return fluxDeployersIn(view)
    .filter((one) => isFailing(one) && !isSuspended(one))
    .flatMap((failing) =>
      dependentsOf(failing, view).flatMap((waiting) => {
        const why = `That waits for ${nameOf(failing)} (dependsOn), and may then delete it. protect-data stops Flux`;
        const namespaces = namespacesOfFlux(failing);
        return dataInReach([waiting], view).map((thing) => ({
          thing,
          namespaces,
          stuck: nameOf(waiting),
          why,
          byHealth: true,
        }));
      }),
    );
}

function isTerminating({ object }: Thing): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

/** Where these objects are, and where Applications among them have theirs: anything there may be what is waited for. */
function namespacesOf(things: readonly Thing[]): string[] {
  const all = things.flatMap((thing) =>
    isKind(thing, 'argoproj.io', 'Application')
      ? listAt(thing.object, 'status', 'resources').map((one) => textAt(one, 'namespace'))
      : [thing.object.metadata.namespace],
  );
  return [...new Set(all.filter((one) => one !== undefined))];
}

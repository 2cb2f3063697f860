import { z } from 'zod';
import { type Destination, isInCluster, statedDestinationOf } from '../../inventory/argocd-destination.ts';
import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { isTask, runningHooksOf } from '../../inventory/running-hooks.ts';
import type { Situation } from '../../model/action.ts';
import { isCascadeFinalizer } from '../../model/cascade.ts';
import { UNFREEZING } from '../../model/hold-mark.ts';
import { isJsonObject, type JsonObject } from '../../model/json.ts';
import type { KubeObject, KubeReader, ReadWorld } from '../../ports/read-world.ts';
import { operatorOver } from '../applied-again.ts';
import { type Holders, holdersOf } from '../holding.ts';
import { judgeOf, type Whose } from './clusters.ts';
import { blindnessOf, isComparedNow, type Pruned, prunedBy, resourceLabel } from './comparison.ts';
import { appliedByOf } from './applied-by.ts';
import { type ControllerFacts, controllersIn } from './controllers.ts';
import { askedSyncOf, OPERATOR } from '../../inventory/asked-sync.ts';
import { FROZEN, movedTo, noteOf } from '../../inventory/freeze-note.ts';
import { skipsReconcile } from '../../inventory/paused-applications.ts';
import { definedOf } from '../../inventory/persistent-volume.ts';
import { fluxParentOf, missingBelow, type Named, parentsOf, type Surroundings, trackedBy } from './parents.ts';
import { setsAhead, type SetsAhead } from './sets-ahead.ts';

export const ARGO_API = 'argoproj.io/v1alpha1';
export const REFRESH = 'argocd.argoproj.io/refresh';

/** Argo CD runs PostDelete hooks as soon as the cascade is over (argo-cd controller/appcontroller.go, finalizeApplicationDeletion). */
const HOOKS = /^(?:pre|post)-delete-finalizer\.argocd\.argoproj\.io(?:\/|$)/;

export const scopeInput = {
  destination: z
    .strictObject({ namespace: z.string().min(1).describe('Where its objects live') })
    .optional()
    .describe("Every Application that deploys there, on the target's cluster"),
  applications: z.array(z.string().min(1)).min(1).optional().describe('Applications by name'),
  all: z
    .literal(true)
    .optional()
    .describe("Every Application that deploys to the target's cluster, whatever the namespace"),
  argocdNamespace: z.string().min(1).default('argocd').describe('Where Argo CD itself lives'),
};

export interface ScopeInput {
  readonly destination?: { readonly namespace: string } | undefined;
  readonly applications?: readonly string[] | undefined;
  readonly all?: true | undefined;
  readonly argocdNamespace: string;
}

/** For `refine`: exactly one way to say which. */
export function namesOneScope({ destination, applications, all }: Omit<ScopeInput, 'argocdNamespace'>): boolean {
  return [destination, applications, all].filter((one) => one !== undefined).length === 1;
}

export const ONE_SCOPE = { message: 'give exactly one of destination, applications and all' };

/** An Application, by what decides whether it acts. */
export interface ApplicationFacts {
  /** As the commands of Argo CD call it: `shop`, or `team-a/shop` for one outside the namespace of Argo CD. */
  readonly name: string;
  readonly namespace: string;
  readonly objectName: string;
  readonly uid: string;
  /** The namespace of its destination, and those of the objects that it manages. */
  readonly namespaces: readonly string[];
  readonly to: Destination;
  readonly cluster: Whose;
  readonly annotations: Readonly<Record<string, string>>;
  readonly automated?: JsonObject;
  /** It syncs by itself: `automated` is there, even if it is empty, and does not say `enabled: false` (fact 53). */
  readonly acts: boolean;
  readonly prunes: boolean;
  /** A sync that a freeze must not run beside. */
  readonly hasOperation: boolean;
  readonly operation?: JsonObject;
  readonly phase?: string;
  readonly startedAt?: string;
  readonly message?: string;
  /** `StatefulSet shop/db`: hooks that its sync waits for, and that are no tasks. Argo CD deletes them if the sync is ended. */
  readonly servingHooks: readonly string[];
  /** Who has asked for its last sync, and when. Absent: Argo CD itself, or drctl. */
  readonly askedSync?: { readonly by: string; readonly at: string };
  /** A program that writes it by server-side apply. */
  readonly appliedBy?: string;
  readonly terminating: boolean;
  readonly finalizers: readonly string[];
  readonly cascades: boolean;
  readonly refreshing: boolean;
  /** Some Argo CD looks at it: outside its own namespace it does so only where it is told to (fact 73). */
  readonly isRead: boolean;
  /** Argo CD was told not to look at it, and does not answer to a request for that either. */
  readonly skipped: boolean;
  readonly frozen?: string;
  /** There where it is frozen. */
  readonly holders?: Holders;
  readonly unfreezing?: string;
  /** When Argo CD compared it last, in ms since 1970. */
  readonly comparedAt?: number;
  /** Name of the ApplicationSet that made it. */
  readonly set?: string;
  /** The resource of another operator that writes it: `Tenant blue`. */
  readonly operator?: string | undefined;
  /** The Kustomization or HelmRelease of Flux that deploys it: `Kustomization flux-system/apps`. */
  readonly flux?: string;
  readonly parents: readonly string[];
  /** Applications, their sets and deployers of Flux that it deploys, and that may be gone: a sync makes them again. */
  readonly missingBelow: readonly string[];
  readonly sync: string;
  /** Why Argo CD's last comparison says nothing; absent where it is good. */
  readonly blind?: string;
  /** Argo CD has applied nothing for it yet. */
  readonly neverSynced: boolean;
  /** Whether it compared with the source and the destination that the Application has now. */
  readonly comparedNow: boolean;
  readonly collisions: readonly string[];
  /** `PersistentVolumeClaim shop/data-0`: what it would delete if it were allowed to prune now. */
  readonly prunable: readonly { readonly kind: string; readonly label: string }[];
  readonly pruned: readonly Pruned[];
  /** `Deployment shop/web`: what differs from its source, and would be written. */
  readonly differing: readonly string[];
}

export interface ArgoSurvey extends SetsAhead {
  /** In scope, parents before their children. */
  readonly applications: readonly ApplicationFacts[];
  /** Those among them that are there only because they deploy the ApplicationSet controller, and would start it again. */
  readonly keepers: readonly string[];
  /** Those among them that are there only because the step names an Application that deploys nothing to this cluster. */
  readonly strangers: readonly string[];
  /** ApplicationSets that are being deleted, and delete their Applications one after the other. */
  readonly endingSets: readonly string[];
  /** ApplicationSets with `RollingSync`: their controller syncs their Applications itself. */
  readonly rollingSets: readonly string[];
  /** All Applications that deploy the ApplicationSet controller, and their parents. */
  readonly healers: readonly ApplicationFacts[];
  /** They would be in scope if the cluster that they deploy to were the target's, and nobody can tell. */
  readonly undecided: readonly ApplicationFacts[];
  /** All that there are. */
  readonly all: readonly ApplicationFacts[];
  readonly sets?: ControllerFacts;
  /** All ApplicationSets that this controller reads. */
  readonly setNames: readonly string[];
  /** ApplicationSet controllers of other installations, which make Applications in scope: nobody has stopped them. */
  readonly rivals: readonly ControllerFacts[];
  /** The application controller, where it is a workload of this cluster. */
  readonly controller?: ControllerFacts;
  /** Whether that controller has a replica. */
  readonly controllerRuns: boolean;
  /** It is there, without a replica. One that a provider runs is not in the cluster at all. */
  readonly isControllerStopped: boolean;
}

/** Whether the cluster knows Applications. A cluster that the target names for its Argo CD must. */
export async function isInstalled(world: ReadWorld, { endpoint }: Situation): Promise<boolean> {
  const kube = world.kube(endpoint);
  return kube !== world.kube('cluster') || (await kube.resource(ARGO_API, 'Application')) !== undefined;
}

/**
 * Looks at everything that could act on what is in scope: the Applications, those above them, and who makes them. `marks` are those that
 * objects of the target's cluster have, as `argoMarkOf` gives them. Only a freeze gives them.
 */
export async function surveyArgo(
  kube: KubeReader,
  scope: ScopeInput,
  situation: Situation,
  marks?: readonly string[],
): Promise<ArgoSurvey> {
  const namespace = scope.argocdNamespace;
  const [objects, { sets, moreSets, applications: controller }] = await Promise.all([
    kube.list(ARGO_API, 'Application'),
    controllersIn(kube, namespace, situation),
  ]);
  const named = objects.map((object): Named => ({ object, name: nameOf(object, namespace) }));
  const seenHere = named.filter(({ name }) => marks?.includes(`Application ${name}`));
  const whose = judgeOf(
    objects.map(statedDestinationOf),
    seenHere.map(({ object }) => statedDestinationOf(object)),
    situation,
  );
  const generators = sets ? await kube.list(ARGO_API, 'ApplicationSet', { namespace }) : [];
  const all = named.map((one) => factsOf(one, named, { whose, sets: generators }, situation));
  const setNames = generators.map(({ metadata }) => metadata.name);
  const inScope = all.filter((one) => isMeant(one, scope));
  const isOurs = (one: ApplicationFacts): boolean =>
    scope.applications !== undefined ||
    one.cluster === 'own' ||
    (one.holders?.ours === true && !(marks && one.acts && movedTo(one.frozen, one.to)));
  const chosen = inScope.filter(isOurs);
  const ahead = setsAhead(generators, all, whose, { ...situation, isWhole: scope.all === true });
  const meant = withParents(chosen, all);
  const stopsSets = ahead.emptySets.length > 0 || meant.some(({ set }) => set !== undefined);
  const keeping = new Set(named.flatMap(({ object, name }) => (sets && deploys(object, name, sets) ? name : [])));
  const keepers = all.filter((one) => keeping.has(one.name) && (stopsSets || one.holders?.ours === true));
  const ours = scope.applications ? all.filter(({ cluster }) => cluster !== 'other') : chosen;
  const needed = new Set(withParents([...keepers, ...ours], all));
  return {
    applications: rootsFirst(withParents([...keepers, ...meant], all)),
    strangers: meant.flatMap((one) => (needed.has(one) ? [] : one.name)),
    keepers: withParents(keepers, all).flatMap(({ name }) => (meant.some((one) => one.name === name) ? [] : name)),
    endingSets: generators.filter(deletesInOrder).map(({ metadata }) => metadata.name),
    rollingSets: generators.flatMap((one) =>
      textAt(one, 'spec', 'strategy', 'type') === 'RollingSync' ? one.metadata.name : [],
    ),
    healers: withParents(keepers, all),
    rivals: [
      ...(chosen.some(({ set }) => set !== undefined) ? moreSets : []),
      ...(await rivalsOf(chosen, kube, namespace, situation)),
    ],
    undecided: inScope.filter((one) => one.cluster === 'unknown' && !isOurs(one)),
    all,
    setNames,
    ...ahead,
    controllerRuns: controller !== undefined && controller.replicas > 0,
    isControllerStopped: controller?.replicas === 0,
    ...(controller && { controller }),
    ...(sets && { sets }),
  };
}

/** An Argo CD that manages itself has an Application for its own programs. On a hub that one is of no cluster in scope. */
function deploys(application: KubeObject, name: string, controller: ControllerFacts): boolean {
  if (trackedBy({ metadata: controller })?.replace('_', '/') === name) return true;
  const label = `${controller.kind} ${controller.namespace}/${controller.name}`;
  const isListed = listAt(application, 'status', 'resources').some((one) => resourceLabel(one) === label);
  return isListed && isInCluster(statedDestinationOf(application));
}

async function rivalsOf(
  applications: readonly ApplicationFacts[],
  kube: KubeReader,
  home: string,
  situation: Situation,
): Promise<ControllerFacts[]> {
  const places = new Set(applications.flatMap((one) => (one.set === undefined ? [] : [one.namespace])));
  const found = [...places].filter((one) => one !== home).map((one) => controllersIn(kube, one, situation));
  return (await Promise.all(found)).flatMap(({ sets }) => (sets && sets.replicas > 0 ? [sets] : []));
}

/** By what the step says, whatever the cluster. */
function isMeant(one: ApplicationFacts, { destination, applications, all }: ScopeInput): boolean {
  if (all) return true;
  if (applications) return applications.includes(one.name);
  return destination !== undefined && one.namespaces.includes(destination.namespace);
}

/** The destination is only a default: a manifest may name another namespace, or be a Namespace itself. */
function namespacesOf(object: KubeObject): readonly string[] {
  const managed = listAt(object, 'status', 'resources').map((one) =>
    textAt(one, textAt(one, 'kind') === 'Namespace' ? 'name' : 'namespace'),
  );
  const all = [textAt(object, 'spec', 'destination', 'namespace'), ...managed];
  return [...new Set(all.flatMap((one) => (one ? [one] : [])))].toSorted();
}

export function withParents(chosen: readonly ApplicationFacts[], all: readonly ApplicationFacts[]): ApplicationFacts[] {
  const found = new Map(chosen.map((one) => [one.name, one]));
  const above = (one: ApplicationFacts): void => {
    for (const name of one.parents) {
      const parent = all.find((other) => other.name === name);
      if (!parent || found.has(name)) continue;
      found.set(name, parent);
      above(parent);
    }
  };
  for (const one of chosen) above(one);
  return [...found.values()];
}

/** By depth, then by name; one that is its own ancestor stands as deep as it is first met. */
function rootsFirst(chosen: readonly ApplicationFacts[]): ApplicationFacts[] {
  const byName = new Map(chosen.map((one) => [one.name, one]));
  const depthOf = (one: ApplicationFacts, seen: readonly string[]): number => {
    const parents = one.parents.flatMap((name) => (seen.includes(name) ? [] : (byName.get(name) ?? [])));
    return parents.length === 0 ? 0 : 1 + Math.max(...parents.map((parent) => depthOf(parent, [...seen, one.name])));
  };
  return chosen
    .map((one) => ({ one, depth: depthOf(one, [one.name]) }))
    .toSorted((a, b) => a.depth - b.depth || (a.one.name < b.one.name ? -1 : 1))
    .map(({ one }) => one);
}

function nameOf({ metadata: { name, namespace } }: KubeObject, home: string): string {
  return namespace === home || namespace === undefined ? name : `${namespace}/${name}`;
}

function factsOf(
  { object, name }: Named,
  all: readonly Named[],
  around: Surroundings,
  situation: Situation,
): ApplicationFacts {
  const { metadata } = object;
  const to = statedDestinationOf(object);
  const automated = fieldOf(object, 'spec', 'syncPolicy', 'automated');
  const operation = fieldOf(object, 'operation');
  const finalizers = metadata.finalizers ?? [];
  const annotations = metadata.annotations ?? {};
  const frozen = annotations[FROZEN];
  const blind = blindnessOf(object);
  const flux = fluxParentOf(object);
  const reconciledAt = textAt(object, 'status', 'reconciledAt');
  const phase = textAt(object, 'status', 'operationState', 'phase');
  const [message, startedAt] = ['message', 'startedAt'].map((one) => textAt(object, 'status', 'operationState', one));
  const set = metadata.ownerReferences?.find(({ kind }) => kind === 'ApplicationSet')?.name;
  return {
    name,
    namespace: metadata.namespace ?? '',
    objectName: metadata.name,
    uid: metadata.uid ?? '',
    namespaces: namespacesOf(object),
    to,
    cluster: around.whose(to),
    annotations,
    ...(isJsonObject(automated) && { automated }),
    acts: isJsonObject(automated) && automated['enabled'] !== false,
    prunes: isJsonObject(automated) && automated['prune'] === true,
    hasOperation: isInTheWay(operation, metadata.uid ?? '', situation),
    ...(isJsonObject(operation) && { operation }),
    ...definedOf({ phase, startedAt, message }),
    servingHooks: servingHooksOf(object),
    ...askedSyncOf(object),
    ...appliedByOf(object),
    pruned: prunedBy(object),
    terminating: metadata.deletionTimestamp !== undefined,
    finalizers,
    cascades: finalizers.some(isCascading),
    refreshing: annotations[REFRESH] !== undefined,
    isRead: name === metadata.name || textAt(object, 'status', 'sync', 'status') !== undefined,
    skipped: skipsReconcile(annotations),
    ...(frozen !== undefined && { frozen, holders: holdersOf(annotations, noteOf(frozen).by, situation) }),
    ...(annotations[UNFREEZING] !== undefined && { unfreezing: annotations[UNFREEZING] }),
    ...(set === undefined ? { operator: operatorOver(object) } : { set }),
    ...(flux !== undefined && { flux }),
    parents: parentsOf({ object, name }, all, around),
    missingBelow: missingBelow(object, all),
    sync: textAt(object, 'status', 'sync', 'status') ?? 'Unknown',
    ...(blind !== undefined && { blind }),
    neverSynced: listAt(object, 'status', 'history').length === 0 && phase === undefined,
    comparedNow: isComparedNow(object),
    ...(reconciledAt !== undefined && { comparedAt: Date.parse(reconciledAt) }),
    collisions: collisionsOf(object),
    prunable: prunableOf(object),
    differing: differingIn(object),
  };
}

/** A sync that this run has asked for may go on beside a freeze, unless it prunes. That of an earlier run knew nothing of this protection. */
function isInTheWay(operation: unknown, uid: string, { synced }: Situation): boolean {
  const isOwn = textAt(operation, 'initiatedBy', 'username') === OPERATOR && synced?.().has(uid) === true;
  return isJsonObject(operation) && (!isOwn || fieldOf(operation, 'sync', 'prune') === true);
}

function deletesInOrder(set: KubeObject): boolean {
  return set.metadata.deletionTimestamp !== undefined && textAt(set, 'spec', 'strategy', 'deletionOrder') === 'Reverse';
}

function servingHooksOf(application: KubeObject): string[] {
  return runningHooksOf(application)
    .filter((one) => !isTask(textAt(one, 'kind')))
    .map(
      (one) =>
        `${textAt(one, 'kind') ?? ''} ${[textAt(one, 'namespace'), textAt(one, 'name')].filter(Boolean).join('/')}`,
    );
}

/** With it, the deletion of an Application deletes its objects, or runs hooks that may. */
export function isCascading(finalizer: string): boolean {
  return isCascadeFinalizer(finalizer) || HOOKS.test(finalizer);
}

const COLLISION = new Set(['RepeatedResourceWarning', 'SharedResourceWarning']);

export function collisionsOf(object: KubeObject): string[] {
  return listAt(object, 'status', 'conditions')
    .filter((one) => COLLISION.has(textAt(one, 'type') ?? ''))
    .map((one) => `${textAt(one, 'type') ?? ''}: ${textAt(one, 'message') ?? ''}`);
}

function prunableOf(object: KubeObject): ApplicationFacts['prunable'] {
  return listAt(object, 'status', 'resources')
    .filter((one) => fieldOf(one, 'requiresPruning') === true)
    .map((one) => ({ kind: textAt(one, 'kind') ?? '', label: resourceLabel(one) }));
}

function differingIn(object: KubeObject): string[] {
  return listAt(object, 'status', 'resources')
    .filter((one) => textAt(one, 'status') === 'OutOfSync' && fieldOf(one, 'requiresPruning') !== true)
    .map(resourceLabel);
}

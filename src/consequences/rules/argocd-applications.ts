import { writtenBackOf } from '../../inventory/deployed.ts';
import { fieldOf, listAt, textAt, textsAt } from '../../inventory/fields.ts';
import { runningHooksOf } from '../../inventory/running-hooks.ts';
import { HOLD_NOTES } from '../../model/hold-mark.ts';
import { isJsonObject } from '../../model/json.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isHook, isKind, keyOf, nameOf, type Thing } from '../thing.ts';
import {
  appliesAll,
  isCompared,
  isComparedOfLate,
  isSkipped,
  prunedUncompared,
  syncs,
  writesIgnored,
} from './argocd-comparison.ts';
import { cascades, takenAlong } from './argocd-deletions.ts';
import { keptByPods } from './kept-by-pods.ts';
import { doubtsAbout } from './reach.ts';
import { mayStart, startsArgocd } from './started.ts';
import { forces, hooksRunningFor, isKept, managedBy, optionsOf, orphansIn, reactionOf } from './argocd-resources.ts';
import { forcedForArgocd } from './forced-by-mark.ts';
import { goesByLabel, marks, isAnnotatedFor, isLabelledFor, isTrackedFor } from './argocd-tracking.ts';
import { deletedForOthers, droppedBySets, startedByParent } from './argocd-other-clusters.ts';
import { ownerless } from './argocd-ownerless.ts';
import { outsideOf } from './outside-data.ts';
import { followUnread, listedBy } from './unread-objects.ts';

export const ARGO = 'argoproj.io';

/**
 * An Application with its finalizer takes along what it deployed; one that syncs by itself and prunes deletes what its source
 * no longer holds (argo-cd docs: app_deletion, auto_sync). What a changed source holds, nobody can tell without rendering it:
 * then all that is not protected from pruning counts.
 */
export const argocdApplications: ConsequenceRule = {
  name: 'argocd-applications',
  controller: 'Argo CD application controller',
  foresees:
    'an Application deletes what it deployed when it goes, and its running hooks when its sync is ended; it prunes when its source, destination or project is another one',
  concerns: (change) =>
    mayStart(change) ||
    (change.object.apiVersion?.startsWith(`${ARGO}/`) === true &&
      (change.object.kind === 'Application' || change.object.kind === 'AppProject')) ||
    (change.before === null &&
      fieldOf(change.after, 'metadata', 'annotations', 'argocd.argoproj.io/tracking-id') !== undefined) ||
    // by which label Argo CD knows its own is a setting
    (change.before !== null &&
      (/tracking-id|sync-options/.test(JSON.stringify([change.before, change.after])) ||
        fieldOf(change.after, 'metadata', 'labels') !== undefined)),
  react(event, view) {
    const thing = event.is ?? event.was;
    if (!thing) return [];
    // its controller deletes nothing while its repository server or its cache stands still
    if (startsArgocd(event)) return view.ofKind(ARGO, 'Application').flatMap((one) => missedBy(one, view));
    if (isKind(thing, ARGO, 'AppProject')) return allowed(event, view);
    const { was, is } = event;
    const isApplication = isKind(thing, ARGO, 'Application');
    const freed = ownerless(event, (one) => pruningOf(one) !== undefined, view);
    if (!is) return isApplication ? [...deleted(thing, view), ...deletedForOthers(thing, view)] : freed;
    // also an Application may be what another one deploys
    const fromAbove = was ? [...taken(was, is, view), ...unkept(was, is, view), ...freed] : prunedAtOnce(is, view);
    const own = isApplication ? writtenTo(event, is, view) : forcedForArgocd(event, view);
    return [...own, ...takenAlong(event, is, view), ...fromAbove];
  },
};

/** What a controller does that did not run for a while: a deletion that waited for it goes on, and a source may be another one. */
function missedBy(application: Thing, view: ClusterView): Reaction[] {
  if (application.object.metadata.deletionTimestamp !== undefined) return deleted(application, view);
  return pruningOf(application) ? pruned(application, false, view) : [];
}

/** What a project allows its Applications. Of a kind that it does not allow, nothing is pruned either (argo-cd docs: projects). */
const ALLOWING = [
  'syncWindows',
  'namespaceResourceWhitelist',
  'namespaceResourceBlacklist',
  'clusterResourceWhitelist',
  'clusterResourceBlacklist',
  'destinations',
  'sourceRepos',
];

/** A sync that its project kept from happening happens once the project allows it (argo-cd docs: sync_windows). */
function allowed({ was, is }: ObjectEvent, view: ClusterView): Reaction[] {
  if (
    !was ||
    !is ||
    ALLOWING.every((field) => same(fieldOf(was.object, 'spec', field), fieldOf(is.object, 'spec', field)))
  )
    return [];
  return view
    .ofKind(ARGO, 'Application')
    .filter((one) => textAt(one.object, 'spec', 'project') === is.object.metadata.name && pruningOf(one) !== undefined)
    .flatMap((one) => pruned(one, isCompared(one), view));
}

/** Given the mark of an Application whose source does not have it, an object is pruned. */
function taken(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  // where Argo CD goes by annotation, a label says nothing: Helm writes the same one
  const getsMark = (one: Thing): boolean =>
    (isAnnotatedFor(one, is) && !isAnnotatedFor(one, was)) ||
    (isLabelledFor(one, is, view) && !isLabelledFor(one, was, view) && goesByLabel(view));
  return view
    .ofKind(ARGO, 'Application')
    .filter((one) => pruningOf(one) !== undefined && getsMark(one) && !isKept(is, 'Prune'))
    .map((one) => ({
      thing: is,
      through: `it gets the mark of ${nameOf(one)}, which prunes what is not in its source`,
      ...(!isMissingIn(one, is) && { may: true }),
    }));
}

/** Without `Prune=false`, an object that has left its source is pruned, with all that it owns. */
function unkept(was: Thing, is: Thing, view: ClusterView): Reaction[] {
  const isHeld = (one: Thing): boolean => isKept(one, 'Prune') || optionsOf(one).includes('Prune=confirm');
  if (!isHeld(was) || isHeld(is)) return [];
  return view
    .ofKind(ARGO, 'Application')
    .filter((one) => pruningOf(one) !== undefined && marks(one, is, view) && (isMissingIn(one, is) || !isCompared(one)))
    .map((one) => ({
      thing: is,
      through: `nothing keeps ${nameOf(one)} from pruning it any more`,
      ...(!isCompared(one) && { may: true }),
    }));
}

/**
 * A new object from a chart or a dump may have the tracking mark of an Application. Argo CD then prunes it. What goes with it, as the claims of a
 * set or all that an Application deploys, the other rules say.
 */
function prunedAtOnce(made: Thing, view: ClusterView): Reaction[] {
  if (isKept(made, 'Prune')) return [];
  return view
    .ofKind(ARGO, 'Application')
    .filter((one) => pruningOf(one) !== undefined && isTrackedFor(one, made, view))
    .filter((one) => isMissingIn(one, made) || !isCompared(one))
    .map((one) => ({
      thing: made,
      through: `it bears the mark of ${nameOf(one)}, ${isCompared(one) ? 'whose source does not have it, and which prunes it at once' : 'which cannot compare now, and prunes it later if its source does not have it'}: protect-data first`,
      guess: true,
      // which volume a new claim gets is not known yet
      ...(isKind(made, '', 'PersistentVolumeClaim') && { data: 'unknown' }),
    }));
}

/** Whether the last comparison of an Application says that its source does not have this object. */
function isMissingIn(application: Thing, thing: Thing): boolean {
  const listed = listAt(application.object, 'status', 'resources');
  const { name, namespace } = thing.object.metadata;
  return (
    // by itself it prunes the last object only where it may (argo-cd docs: auto_sync, allowEmpty)
    (listed.length > 0 || fieldOf(application.object, 'spec', 'syncPolicy', 'automated', 'allowEmpty') === true) &&
    isCompared(application) &&
    !listed.some(
      (one) =>
        textAt(one, 'kind') === thing.object.kind &&
        textAt(one, 'name') === name &&
        textAt(one, 'namespace') === namespace &&
        fieldOf(one, 'requiresPruning') !== true,
    )
  );
}

function deleted(application: Thing, view: ClusterView): Reaction[] {
  if (!cascades(application)) return [];
  const through = `${nameOf(application)} deletes what it deployed when it is deleted`;
  const own = managedBy(application, view).flatMap((one) =>
    // a definition would take all of its objects along: Argo CD leaves it
    one.kind === 'CustomResourceDefinition' || isKept(one.thing, 'Delete') ? [] : [reactionOf(one, through)],
  );
  return [...own, ...outsideOf(application, 'all', through)];
}

/** All of them: a lesser consequence must not hide a loss. */
function writtenTo({ was }: ObjectEvent, is: Thing, view: ClusterView): Reaction[] {
  const rules = [replacedByForce, confirmed, prunedAfter, prunedBelow, startedByParent, droppedBySets];
  return [...rules, healed, exposed, ended].flatMap((one) => one(was, is, view));
}

/** A sync that is ended leaves no hook running (fact 54). */
function ended(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  const isEnding = ({ object }: Thing): boolean =>
    textAt(object, 'status', 'operationState', 'phase') === 'Terminating';
  if (!was || isEnding(was) || !isEnding(is)) return [];
  const through = `it is a hook that still runs, and ${nameOf(is)} deletes it when its sync is ended`;
  const places = runningHooksOf(was.object).map((one) => textAt(one, 'namespace'));
  // pods are not in the view, so nobody can tell which claims those of a hook use
  const held = keptByPods(view).filter(({ object }) => places.includes(object.metadata.namespace));
  // tasks come and go within seconds, and a freeze must not ask again for each: so none is named
  const metadata = { name: `* of Application ${is.object.metadata.name}` };
  const tasks = { endpoint: is.endpoint, object: { apiVersion: 'batch/v1', kind: 'Job', metadata } };
  return [
    {
      thing: tasks,
      through: 'a hook that still runs, such as a migration, is deleted when its sync is ended',
      data: 'none',
      may: true,
    },
    // a hook may end by itself first
    ...hooksRunningFor(was, view).map((one) => ({ ...reactionOf(one, through), may: true as const })),
    ...doubtsAbout(
      held,
      `the pod of a hook may be the last one that uses it, and ${nameOf(is)} deletes that hook when its sync is ended`,
      view,
    ),
  ];
}

function exposed(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  return was && cascades(is) && !cascades(was) && managedBy(is, view).some(({ thing }) => !isKept(thing, 'Delete'))
    ? [{ thing: is, effect: 'exposes', through: 'from now on its deletion deletes all that it deployed' }]
    : [];
}

/** A parent that syncs again gives its frozen children their auto-sync back (fact 18), and these do the same to theirs. */
function prunedBelow(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  if (!syncs(is) || (was && syncs(was))) return [];
  const started = new Map([[keyOf(is), is]]);
  for (const parent of started.values())
    for (const { thing } of managedBy(parent, view))
      if (isKind(thing, ARGO, 'Application') && freezeNoteOf(thing) !== undefined) started.set(keyOf(thing), thing);
  return [...started.values()]
    .slice(1)
    .filter((one) => freezeNoteOf(one)?.includes('"prune":true'))
    .flatMap((one) => prunedOnceStarted(one, is, view));
}

function freezeNoteOf({ object }: Thing): string | undefined {
  return object.metadata.annotations?.[HOLD_NOTES.freeze];
}

/** What its last comparison names. About the rest, the rule of deployers asks. */
export function prunedOnceStarted(application: Thing, by: Thing, view: ClusterView): Reaction[] {
  const through = `${nameOf(by)} switches on ${nameOf(application)}, which prunes it: it is not in its source`;
  return pruned(application, true, view).map((one) => ({ ...one, through, may: true }));
}

function prunedAfter(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  const sync = pruningOf(is);
  if (!sync || (was && sync === pruningOf(was) && !isElsewhere(was, is) && isAskedAlike(was, is))) return [];
  if (!was && isOfApplications(is))
    return [...pruned(is, false, view), ...orphansIn(view).map(({ thing, owner }) => orphaned(thing, owner, is))];
  const isKnown = was !== undefined && !isElsewhere(was, is) && isComparedOfLate(was, is, view);
  return [...pruned(is, isKnown, view), ...prunedUncompared(is)];
}

/** With Force, Argo CD deletes and makes anew what it cannot change, and with Replace whatever it syncs (argo-cd docs: sync-options). */
function replacedByForce(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  const asked = fieldOf(is.object, 'operation', 'sync');
  const isAsked =
    asked !== undefined && !(was && same(fieldOf(was.object, 'operation'), fieldOf(is.object, 'operation')));
  const goesOn = syncs(is) && was !== undefined && !syncs(was);
  if (!isAsked && !goesOn) return [];
  const through = `a sync of ${nameOf(is)} with Force deletes it and makes it anew`;
  const hooks = managedBy(is, view)
    .filter(({ thing }) => isHook(thing))
    .map((one) => ({
      ...reactionOf(one, `it is a hook, which ${nameOf(is)} deletes and makes anew at each sync`),
      may: true as const,
    }));
  const isReplaced = (thing: Thing): boolean =>
    [...optionsOf(thing), ...textsAt(is.object, 'spec', 'syncPolicy', 'syncOptions')].includes('Replace=true');
  const replaced = managedBy(is, view)
    .filter(({ thing }) => !isHook(thing))
    .filter(({ thing }) => forces(is, thing))
    .filter(({ thing, isSynced }) => isAsked || !isSynced || (appliesAll(is) && isReplaced(thing)))
    .map((one) => ({ ...reactionOf(one, through), may: true as const }));
  return [...hooks, ...replaced];
}

/**
 * Syncing again, Argo CD writes back what its source says of a volume. Where that is policy Delete, its disk goes with its claim, or at
 * once if that is gone. The source itself cannot be read here.
 */
function healed(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  if (!syncs(is) || (was && syncs(was) && !isElsewhere(was, is) && isAskedAlike(was, is))) return [];
  // "Synced" says nothing about another source or revision
  const isKnown = isCompared(is) && !(was && isElsewhere(was, is));
  const through = `${nameOf(is)} writes back what its source says of it; if that is policy Delete, its disk goes: set Retain there first`;
  return managedBy(is, view)
    .filter(
      ({ kind, isSynced, thing: { object } }) =>
        kind === 'PersistentVolume' &&
        (!isSynced ||
          !isKnown ||
          writesIgnored(is, kind) ||
          (appliesAll(is) && writtenBackOf(object)?.policy === 'Delete')) &&
        textAt(object, 'spec', 'persistentVolumeReclaimPolicy') === 'Retain',
    )
    .map(({ thing }) => ({ thing, through, data: goesAtOnce(thing, view) ? 'lost' : 'unknown', may: true }));
}

/** Its claim is gone, and the manifest that was applied last says Delete. */
function goesAtOnce({ object }: Thing, view: ClusterView): boolean {
  const uid = textAt(object, 'spec', 'claimRef', 'uid');
  const isReleased = textAt(object, 'status', 'phase') === 'Released' && uid !== undefined && !view.hasUid(uid);
  return isReleased && writtenBackOf(object)?.policy === 'Delete';
}

const CONFIRMED = 'argocd.argoproj.io/deletion-approved';

/** A sync, or a deletion, waits for this annotation where an object says `confirm` (argo-cd docs: sync-options, since 2.14). */
function confirmed(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  const word = is.object.metadata.annotations?.[CONFIRMED];
  if (word === undefined || word === was?.object.metadata.annotations?.[CONFIRMED]) return [];
  const isEnding = is.object.metadata.deletionTimestamp !== undefined;
  const option = isEnding ? 'Delete=confirm' : 'Prune=confirm';
  return managedBy(is, view)
    .filter(({ thing, prunable }) => optionsOf(thing).includes(option) && (isEnding || prunable))
    .map((one) => reactionOf(one, `${nameOf(is)} waits for this confirmation, and then deletes it`));
}

/** An Application that deploys into the namespace of Argo CD deploys Applications: its source names them. */
function isOfApplications({ object }: Thing): boolean {
  return textAt(object, 'spec', 'destination', 'namespace') === object.metadata.namespace;
}

function orphaned(thing: Thing, owner: string, by: Thing): Reaction {
  const through = `it bears the mark of Application ${owner}, which ${nameOf(by)} may make anew, and which then prunes what its source does not hold`;
  return { thing, through, data: 'unknown', may: true };
}

/** `known`: its last comparison says what it would prune. Otherwise all that is not protected counts. */
function pruned(application: Thing, known: boolean, view: ClusterView): Reaction[] {
  const why = known
    ? 'it: it is not in its source'
    : 'whatever its source does not have now, and nobody has compared that';
  const through = `${nameOf(application)} prunes ${why}`;
  const unprotected = managedBy(application, view).filter(({ thing }) => !isKept(thing, 'Prune'));
  const late = `it has the mark of ${nameOf(application)}, which has not compared it yet, and prunes what its source does not have`;
  return unprotected
    .flatMap((one): Reaction | [] => {
      if (!known) return { ...reactionOf(one, through), may: true };
      if (one.prunable) return reactionOf(one, through);
      return one.isUncompared ? { thing: one.thing, through: late, guess: true } : [];
    })
    .map((one) => (isKind(one.thing, 'velero.io', 'Backup') ? onlyObject(one) : one))
    .concat(outsideOf(application, known ? 'prunable' : 'all', through))
    .concat(followUnread(listedBy(application, 'prunable'), { by: application, how: 'Prune' }, view));
}

/** To delete the object of a Backup leaves its files and snapshots (velero docs: backup-reference, "Deleting Backups"). */
function onlyObject({ thing, through }: Reaction): Reaction {
  const then = 'Velero lists it again only if its storage has it. To keep it, annotate it with';
  const keep = 'argocd.argoproj.io/sync-options=Prune=false';
  return { thing, through: `${through}. ${then} ${keep}`, data: 'unknown', may: true };
}

/** By itself, or by an operation that is asked for. Before 3.1 `enabled: false` is not known and the sync is on. */
export function pruningOf(application: Thing): 'automated' | 'asked' | undefined {
  const { object } = application;
  // it waits on the object, and happens once Argo CD looks at that again
  if (fieldOf(object, 'operation', 'sync', 'prune') === true) return 'asked';
  if (isSkipped(application)) return undefined;
  const automated = fieldOf(object, 'spec', 'syncPolicy', 'automated');
  return isJsonObject(automated) && automated['prune'] === true ? 'automated' : undefined;
}

/** `enabled`, `allowEmpty` and `selfHeal` each let a sync happen that did not. */
function isAskedAlike(was: Thing, is: Thing): boolean {
  return (
    isSkipped(was) === isSkipped(is) &&
    [['operation'], ['spec', 'syncPolicy', 'automated']].every((path) =>
      same(fieldOf(was.object, ...path), fieldOf(is.object, ...path)),
    )
  );
}

export const PLACE = ['source', 'sources', 'sourceHydrator', 'destination', 'project'];

/** Whether it deploys something else, or elsewhere. */
export function isElsewhere(was: Thing, is: Thing): boolean {
  return PLACE.some((field) => !same(fieldOf(was.object, 'spec', field), fieldOf(is.object, 'spec', field)));
}

function same(a: unknown, b: unknown): boolean {
  return JSON.stringify(a ?? null) === JSON.stringify(b ?? null);
}

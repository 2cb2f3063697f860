import { z } from 'zod';
import { counted } from '../../model/counted.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import type { Change, Item } from '../../model/change.ts';
import { type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { deployersElsewhere, markReads, notHere, strangersLeft } from '../elsewhere.ts';
import { otherActors } from './other-actors.ts';
import { appliedAgain, operatedAgain } from '../applied-again.ts';
import { mindOf } from '../minds.ts';
import { onEitherCluster } from '../scopes.ts';
import { type IfAllowed, stopFirst, withUnseen } from '../stop-first.ts';
import { type Holding, joinHold } from '../holding.ts';
import {
  applicationRef,
  controllerRef,
  dropOperation,
  endOperation,
  keepResources,
  stopSets,
  takeAutomation,
} from './changes.ts';
import { ownNames } from './clusters.ts';
import { nothingMeant } from './nothing-meant.ts';
import { waitFor } from './freeze-waits.ts';
import { type Pause, pauseFor, staleNoteItem, WAITS_FOR_PAUSE } from './circle.ts';
import { evidenceOf, frozenText } from './freeze-evidence.ts';
import { BY_LABEL, deployerMarksOf, writerMarkOf } from './parents.ts';
import {
  cascadesLeft,
  deletedElsewhere,
  endedDeletions,
  endedText,
  goneAfterwards,
  deleterAbove,
  goesOn,
  waitingItem,
} from './order-of-deletions.ts';
import { hookDoubts, isLeftRunning, syncsLeft } from './serving-hooks.ts';
import {
  type Doubt,
  fluxLeft,
  namedElsewhere,
  othersLeft,
  othersWaiting,
  parentsLeft,
  rivalDoubts,
  setsLeft,
  sharedController,
  syncingMeanwhile,
  syncsMeanwhile,
  whichCluster,
} from './shared.ts';
import {
  type ApplicationFacts,
  type ArgoSurvey,
  isInstalled,
  namesOneScope,
  ONE_SCOPE,
  scopeInput,
  surveyArgo,
} from './survey.ts';
import { actingAtHome, type OtherArgocd, withOtherArgocd } from './own-argocd.ts';
import { straySetsText } from './stray-sets.ts';

const input = z.strictObject(scopeInput).refine(namesOneScope, ONE_SCOPE);

type Input = z.infer<typeof input>;

interface Seen extends OtherArgocd {
  /** Absent: Argo CD is not installed. */
  readonly survey?: ArgoSurvey;
  /** What deploys here, by marks on what it deployed, and is nothing that this step stops. */
  readonly elsewhere: readonly string[];
  /** Looked at again, only those items: one that is gone meanwhile needs nothing more. */
  readonly only?: readonly string[];
  readonly unseen?: string;
  readonly strays: string | undefined;
  readonly now: number;
}

/**
 * Stops what Argo CD deploys to the target's cluster, parents first. It removes `automated` (`enabled: false` switches
 * auto-sync on before 3.1), stops the ApplicationSet controller where that would write `automated` back, and ends running
 * operations and cascading deletions (facts 18, 19 and 20). For a circle it pauses the application controller (circle.ts).
 * What also affects other clusters is asked about at the end.
 * An Application counts as frozen when Argo CD has looked at it again, which drctl requests by an annotation (fact 55).
 */
export const argocdFreeze = defineAction<ReadWorld, Input, Seen>({
  name: 'argocd/freeze',
  summary:
    'Stop Argo CD over a namespace or the whole cluster: it does nothing by itself until it is unfrozen. A sync that somebody asks for still runs',
  kind: 'converge',
  input,
  establishes: 'freeze',
  undoneBy: (given) => ({ uses: 'argocd/unfreeze', with: given }),
  touches: ({ argocdNamespace, destination }) => [
    // teams may keep theirs in namespaces of their own
    ...onEitherCluster({ verbs: ['patch'], kinds: ['Application'], worst: 'disruptive' }),
    ...onEitherCluster({
      verbs: ['patch'],
      kinds: ['Deployment', 'StatefulSet'],
      namespaces: [argocdNamespace],
      worst: 'disruptive',
    }),
    markReads(destination?.namespace),
    // looked at only: what may make Applications
    ...onEitherCluster({ verbs: [], kinds: ['ApplicationSet'], atMost: 0, worst: 'safe' }),
  ],
  observe: (given, world, situation, only) =>
    stopFirst(
      (ifAllowed) => observe(given, world, situation, { ifAllowed, ...(only && { only }) }),
      (seen) => plan(given, seen, situation),
    ),
  plan: (given, seen, situation) =>
    withOtherArgocd(withUnseen(plan(given, seen, situation), seen.unseen), seen, situation),
});

async function observe(
  given: Input,
  world: ReadWorld,
  situation: Situation,
  { ifAllowed, only }: Pick<Seen, 'only'> & { readonly ifAllowed: IfAllowed },
): Promise<Seen> {
  const where = { namespace: given.destination?.namespace, run: situation };
  const marks = only ? [] : await ifAllowed(deployersElsewhere(world, deployerMarksOf, where));
  const named = marks.map((one) => one.replace(BY_LABEL, ''));
  const survey = (await isInstalled(world, situation))
    ? await surveyArgo(world.kube(situation.endpoint), given, situation, named)
    : undefined;
  const stopped = survey?.all.filter(({ cluster, acts }) => cluster !== 'other' || !acts) ?? [];
  // another Argo CD of this cluster writes its marks without the namespace
  const names = stopped.flatMap(({ name, objectName, cluster }) => (cluster === 'own' ? [name, objectName] : name));
  const places = stopped.flatMap(({ namespaces }) => namespaces.map(writerMarkOf));
  const known = new Set([...[...names, ...endedDeletions(situation)].map((name) => `Application ${name}`), ...places]);
  return {
    ...(survey && { survey }),
    now: targetTime(world),
    missesHub: world.kube(situation.endpoint) !== world.kube('argocd'),
    home: only ? [] : await actingAtHome(given, world, situation),
    strays: survey && !only ? await straySetsText(world.kube(situation.endpoint), survey, situation) : undefined,
    elsewhere: marks.filter((name) => !known.has(name) && !name.startsWith(BY_LABEL)),
    ...(only && { only }),
  };
}

function plan(given: Input, { survey, elsewhere, only, strays, now }: Seen, situation: Situation): Planned {
  if (!survey) return notHere('Argo CD', elsewhere, situation);
  const evidence = [evidenceOf(survey)];
  const { applications, undecided } = survey;
  const isNone = applications.length + undecided.length + survey.emptySets.length === 0;
  const none = isNone && only === undefined && nothingMeant(given, survey, elsewhere, situation);
  if (none) return { ...none, ...mindOf(deletedElsewhere(survey), endedText(survey, situation), strays, none.mind) };
  const shared = sharedController(survey, situation);
  const needed = pauseFor(survey, shared, situation);
  const pause = needed && only?.includes(needed.start.key) !== false ? needed : undefined;
  const named = namedElsewhere(survey, situation);
  const { items, asking, sets } = itemsOf(survey, { shared, named }, pause, {
    ...situation,
    knownAs: ownNames(survey.all),
  });
  const wanted = only ? items.filter(({ key }) => only.includes(key)) : items;
  const doubts = only ? [] : doubtsOf(survey, named ?? (sets && shared) ?? pause?.doubt, situation);
  const asked = doubts.map(({ because }) => because).join('; ');
  const stopped = applications.filter(({ acts, holders }) => acts || holders?.ours);
  if (doubts.length > 0 && wanted.every(({ key }) => asking.has(key)))
    return {
      effect: 'blocked',
      because: `${asked}${cascadesLeft(applications) || (sets && shared ? syncingMeanwhile(applications) : '')}`,
      next: [],
      guards: doubts.flatMap(({ guards }) => guards),
      foreseen: wanted.flatMap(({ changes }) => changes),
      afterYes: wanted,
      ...mindOf(deletedElsewhere(survey)),
      evidence,
    };
  if (wanted.length === 0)
    return {
      effect: 'satisfied',
      because: frozenText(survey),
      ...syncsMeanwhile(applications, situation),
      ...mindOf(
        deletedElsewhere(survey),
        endedText(survey, situation),
        strays,
        syncsLeft(applications),
        strangersLeft(elsewhere).mind,
        operatedAgain(survey.sets?.frozen === undefined ? [] : [survey.sets]),
        operatedAgain(applications.map(({ name, operator }) => ({ kind: 'Application', name, operator }))),
        fluxLeft(survey, situation),
        setsLeft(survey),
        parentsLeft(survey),
        othersLeft(survey),
        othersWaiting(stopped, survey),
        ...otherActors(applications, now),
        appliedAgain(applications.map(({ name, annotations }) => ({ name: `Application ${name}`, annotations }))),
      ),
    };
  const asks = doubts.length > 0 ? `The freeze will ask you later: ${asked}` : undefined;
  return {
    effect: 'changes',
    items: wanted,
    ...activeAmong(wanted, survey, asks ? `; then it asks: ${asked}` : ''),
    ...mindOf(
      deletedElsewhere(survey),
      goneAfterwards(applications),
      operatedAgain(sets && survey.sets ? [survey.sets] : []),
      othersWaiting(stopped, survey),
      asks,
    ),
    evidence,
  };
}

/** In the order in which they are done. `asking` are the keys of those that wait only for a person's answer. */
function itemsOf(
  survey: ArgoSurvey,
  { shared, named }: Record<'shared' | 'named', Doubt | undefined>,
  pause: Pause | undefined,
  situation: Holding,
) {
  const stop = pause?.stop;
  const sets = setItem(survey, shared?.because ?? (stop?.holdsSets ? WAITS_FOR_PAUSE : undefined), situation);
  const items = [stop?.item, sets].filter((one) => one !== undefined);
  const moving = new Set<string>();
  const deleting = new Set<string>();
  const asking = new Set(stop && pause.doubt ? [stop.item.key] : []);
  if (sets && (shared || (stop?.holdsSets && pause?.doubt))) asking.add(sets.key);
  for (const one of survey.applications) {
    const isAsked = shared !== undefined && survey.keepers.includes(one.name);
    const waitsFor = isAsked && sets ? { key: sets.key, because: shared.because } : heldBackBy(one, moving, sets, stop);
    const above = deleterAbove(one, deleting, sets && !shared ? survey.endingSets : []);
    const own = applicationItem(one, survey, waitsFor?.because, situation);
    if (goesOn(one, situation)) deleting.add(one.name);
    if (!own) {
      if (deleting.has(one.name)) asking.add(keyOf(one.name));
      continue;
    }
    const item = above === undefined ? own : waitingItem(own, above);
    moving.add(one.name);
    if (named && survey.strangers.includes(one.name)) {
      items.push({ ...item, ready: 0, because: 'it deploys to another cluster, and waits for your answer' });
      asking.add(item.key);
      continue;
    }
    items.push(item);
    if (item.ready === 0 && [waitsFor?.key, above].some((key) => asking.has(key ?? ''))) asking.add(item.key);
  }
  if (!pause) return { items: [...items, ...staleNoteItem(survey, situation)], asking, sets };
  if (pause.doubt) asking.add(pause.start.key);
  // no question keeps the controller stopped
  const isLast = !stop && items.every(({ key }) => asking.has(key));
  const start = isLast ? pause.start : { ...pause.start, ready: 0, because: 'waits until the sync is off' };
  return { items: [...items, start], asking, sets };
}

/** What others have stopped already is an item too: it gets the mark of this run. */
function activeAmong(
  items: readonly Item[],
  { applications, sets, controller }: ArgoSurvey,
  later: string,
): { because: string; wrong?: string } {
  const keys = new Set(items.map(({ key }) => key));
  const active = applications.filter(
    (one) => keys.has(keyOf(one.name)) && (one.acts || one.hasOperation || one.terminating || !one.holders),
  );
  const isSetActive = sets !== undefined && keys.has(`Deployment ${sets.name}`) && sets.replicas + sets.running > 0;
  const count = active.length + Number(isSetActive);
  if (count === 0 && items.every(({ key }) => key.startsWith(`${controller?.kind} ${controller?.name}`)))
    return { because: `the sync is off. Only the pause of ${controller?.name} is still to be ended${later}` };
  if (count === 0)
    return {
      because: `${items.length} of Argo CD's objects are stopped already, and are to stay so for this run too${later}`,
    };
  const what = active.length > 0 ? counted(active.length, 'Application') : 'its ApplicationSet controller';
  return {
    because: `${count} of Argo CD's objects can still change the cluster${later}`,
    wrong: `Argo CD can change ${clustersOf(active)} by itself: ${what}`,
  };
}

/** A step may name Applications that deploy elsewhere. */
function clustersOf(active: readonly ApplicationFacts[]): string {
  if (active.length === 0 || active.some(({ cluster }) => cluster === 'own')) return 'this cluster';
  return active.every(({ cluster }) => cluster === 'other') ? 'ANOTHER cluster' : 'a cluster that drctl does not know';
}

/** One question at a time: a yes to stop a controller says nothing about which cluster this is. */
function doubtsOf(survey: ArgoSurvey, shared: Doubt | undefined, situation: Situation): Doubt[] {
  const controllers = [...(shared ? [shared] : []), ...rivalDoubts(survey, situation)];
  const all = [controllers, whichCluster(survey.undecided, situation), hookDoubts(survey.applications, situation)];
  return all.find(({ length }) => length > 0) ?? [];
}

interface WaitsFor {
  readonly key: string;
  readonly because: string;
}

/** Parents and the ApplicationSet controller are stopped first, because they would write the old settings back (fact 18). */
function heldBackBy(
  one: ApplicationFacts,
  moving: ReadonlySet<string>,
  sets: Item | undefined,
  stop: Pause['stop'],
): WaitsFor | undefined {
  if (stop?.holds.includes(one.name)) return { key: stop.item.key, because: WAITS_FOR_PAUSE };
  if (one.set !== undefined && sets)
    return { key: sets.key, because: 'waits for the ApplicationSet controller, which would undo it' };
  const parent = one.parents.find((name) => moving.has(name));
  if (parent === undefined) return undefined;
  return { key: keyOf(parent), because: `waits for Application ${parent} above it, which would undo it` };
}

function keyOf(application: string): string {
  return `Application ${application}`;
}

function setItem(
  { applications, sets, emptySets, healers }: ArgoSurvey,
  wait: string | undefined,
  situation: Holding,
): Item | undefined {
  if (!sets || !(emptySets.length > 0 || applications.some(({ set }) => set !== undefined))) return undefined;
  const key = `Deployment ${sets.name}`;
  if (sets.replicas > 0) {
    // if a set makes one of them, the controller must stop first: it would switch sync on again
    const healer = healers.some(({ set }) => set !== undefined) ? undefined : healers.find(({ acts }) => acts);
    const held = wait ?? (healer && `waits for Application ${healer.name}, which would start it again`);
    const because = held ?? 'it writes its Applications anew at each look';
    return { key, changes: [stopSets(sets, situation)], ready: held === undefined ? 1 : 0, because };
  }
  if (sets.holders && !sets.holders.joined && situation.cluster) {
    const change = joinHold(controllerRef(sets, situation.endpoint), sets.annotations, sets.holders, situation);
    return { key, changes: [change], ready: 1, because: 'somebody else has stopped it, and may start it again' };
  }
  return sets.running === 0 ? undefined : { key, changes: [], ready: 0, because: 'waits for its pods to end' };
}

const KEEPER = 'it deploys Argo CD itself, and would start the ApplicationSet controller again';

function applicationItem(
  one: ApplicationFacts,
  survey: ArgoSurvey,
  held: string | undefined,
  situation: Holding,
): Item | undefined {
  const { controllerRuns, all, keepers } = survey;
  const { endpoint } = situation;
  const key = keyOf(one.name);
  const urgent: Change[] = [
    ...(one.terminating && one.cascades ? [keepResources(one, endpoint)] : []),
    ...(one.acts ? [] : stayFrozen(one, situation)),
  ];
  const changes = [
    ...urgent,
    ...(one.acts ? [takeAutomation(one, situation)] : []),
    ...(isRunning(one) && !isLeftRunning(one) ? [endOperation(one, endpoint)] : []),
    ...(isQueued(one) && !controllerRuns ? [dropOperation(one, endpoint)] : []),
  ];
  if (changes.length > 0)
    return {
      key,
      changes,
      ready: held === undefined ? changes.length : urgent.length,
      because: held ?? (keepers.includes(one.name) ? KEEPER : whyActive(one, all)),
    };
  const wait = waitFor(one, survey);
  return wait === undefined ? undefined : { key, changes, ready: 0, because: wait };
}

/** It is frozen already: perhaps by another cluster, which may unfreeze it. */
function stayFrozen(one: ApplicationFacts, situation: Holding): Change[] {
  const { holders, annotations } = one;
  if (!holders || holders.joined) return [];
  return situation.cluster ? [joinHold(applicationRef(one, situation.endpoint), annotations, holders, situation)] : [];
}

function isRunning({ hasOperation, phase }: ApplicationFacts): boolean {
  return hasOperation && phase === 'Running';
}

function isQueued({ hasOperation, phase }: ApplicationFacts): boolean {
  return hasOperation && phase !== 'Running' && phase !== 'Terminating';
}

function whyActive(one: ApplicationFacts, all: readonly ApplicationFacts[]): string {
  if (one.terminating && one.cascades) return 'it is being deleted, and takes everything it has along';
  if (isRunning(one)) return 'a sync is running';
  if (isQueued(one) && !one.acts) return 'a sync waits for the controller';
  if (!one.acts) return 'it is stopped already, and would not stay so';
  const elsewhere = all.filter(({ parents, cluster }) => cluster !== 'own' && parents.includes(one.name));
  const also =
    elsewhere.length > 0 ? `; ${counted(elsewhere.length, 'Application')} of other clusters wait for changes` : '';
  return `syncs by itself${one.prunes ? ', and prunes' : ''}${also}`;
}

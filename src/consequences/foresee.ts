import { setImmediate } from 'node:timers/promises';
import { basisOf } from '../inventory/commits.ts';
import type { Change, Consequence } from '../model/change.ts';
import { labelOf } from '../model/object-ref.ts';
import type { Foreseen, Foresight } from '../ports/foresight.ts';
import { type ReadWorld, targetTime } from '../ports/read-world.ts';
import { admittedAmong, throughAdmission } from './admission.ts';
import { awakenedBy, idlePrograms } from './awakened.ts';
import { doubtsWhereClosed } from './closed-namespaces.ts';
import { ClusterView } from './cluster-view.ts';
import { dataOf, whyRetainMayEnd } from './data.ts';
import { eventOf } from './event-of.ts';
import { lookAround, readerOfListed } from './look.ts';
import { madeBySets } from './made-by-sets.ts';
import { onlyStops } from './only-stops.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from './rule.ts';
import { isData, nameOf, refOf, type Thing } from './thing.ts';
import { doubtsAboutSnapshots } from './unread-kinds.ts';

/**
 * Plays the Changes through a view of the cluster, one after the other, each in the world that those before it leave: a
 * volume that an earlier one keeps is kept. One that would lose data is never sent, so those after it do not build on it.
 * A write is judged as the API server would store it.
 */
export function foresightOf(rules: readonly ConsequenceRule[]): Foresight {
  const judge = byRules(rules);
  return async (changes, world, options = {}) => {
    // a batch that does not go at once has one item
    const admitted = await admittedAmong(changes, world, { triesAll: options.isAtOnce === true });
    if (admitted.size === 0) return judge(changes, world, options);
    const stored = changes.map((change) => admitted.get(change)?.change ?? change);
    const found = await judge(stored, world, options);
    const follows = changes.some((change, at) => admitted.has(change) && found[at]?.[0] !== undefined);
    const asWritten = follows ? await judge(changes, world, options) : [];
    return changes.map((change, at) => {
      const one = admitted.get(change);
      return one ? throughAdmission(one, found[at] ?? [], asWritten[at] ?? []) : (found[at] ?? []);
    });
  };
}

function byRules(rules: readonly ConsequenceRule[]): Foresight {
  return async (changes, world, { cluster, isAtOnce = false } = {}) => {
    const idle = await idlePrograms(changes, world);
    const concerned = changes.filter((change) => idle.length > 0 || rules.some((rule) => rule.concerns(change)));
    if (concerned.every(onlyStops)) return changes.map(() => []);
    const mustLook =
      idle.length > 0 || concerned.some((change) => rules.some((rule) => rule.alone !== true && rule.concerns(change)));
    const view = mustLook ? await lookAround(concerned, world, cluster) : new ClusterView({ now: targetTime(world) });
    for (const program of idle) view.put(program);
    if (mustLook) await readWhatGoes(concerned, view, rules, world);
    return isAtOnce ? consequencesAtOnce(view, changes, rules) : inSlices(view, changes, rules);
  };
}

/** What is read may show that another deployer goes, which lists more. Longer chains than this are judged by names. */
const ROUNDS = 3;

/** Only the rules can tell which deployers would delete something. So the Changes are tried, and what those deployers list is read. */
async function readWhatGoes(
  changes: readonly Change[],
  view: ClusterView,
  rules: readonly ConsequenceRule[],
  world: ReadWorld,
): Promise<void> {
  // volumes and claims come by the thousand, and no deployer goes with one
  const others = changes.filter(({ object }) => !object.kind.startsWith('PersistentVolume'));
  const read = readerOfListed(world);
  for (let round = 0; round < ROUNDS && others.length > 0; round += 1) {
    await inSlices(view.copy(), others, rules);
    if (!(await view.listed.readMissed(read))) return;
  }
}

const SLICE = 250;

/** Thousands of Changes take seconds. Between the slices Node can draw the screen, renew the lease and collect garbage. */
async function inSlices(
  view: ClusterView,
  changes: readonly Change[],
  rules: readonly ConsequenceRule[],
  how?: 'tried',
): Promise<Consequence[][]> {
  const found: Consequence[][] = [];
  for (let at = 0; at < changes.length; at += SLICE) {
    if (at > 0) await setImmediate();
    found.push(...consequencesIn(view, changes.slice(at, at + SLICE), rules, how));
  }
  return found;
}

/** A Change may be harmless only because an earlier one has landed. It then also gets the dangers that it would have alone, marked `ifAlone`. */
export async function consequencesAtOnce(
  view: ClusterView,
  changes: readonly Change[],
  rules: readonly ConsequenceRule[],
): Promise<Foreseen[][]> {
  const alone = await inSlices(view, changes.slice(1), rules, 'tried');
  return (await inSlices(view, changes, rules)).map((found, at) => {
    const isNew = (one: Consequence): boolean =>
      !found.some(({ object, data }) => data === one.data && labelOf(object) === labelOf(one.object));
    const dangers = (alone[at - 1] ?? []).filter((one) => isDanger(one) && isNew(one));
    return [...found, ...dangers.map((one) => ({ ...one, ifAlone: true as const }))];
  });
}

function isDanger({ data }: Consequence): boolean {
  return data === 'lost' || data === 'unknown';
}

/** The same in a view that is there already, which is then as the Changes leave the cluster, unless they are only `tried`. */
export function consequencesIn(
  view: ClusterView,
  changes: readonly Change[],
  rules: readonly ConsequenceRule[],
  how: 'sent' | 'tried' = 'sent',
): Consequence[][] {
  return changes.map((change) => {
    const event = eventOf(change, view);
    if (!event) return [];
    // beside other Changes too: no rule may hold up what only stops a deployer, or keep one stopped that has only paused
    if (onlyStops(change) || change.endsPause) return played(event, view, [], how);
    const found = withBasis(played(event, view, rules, how), event);
    return found.some(isDanger)
      ? found
      : [...found, ...doubtsWhereClosed(change, view), ...doubtsAboutSnapshots(change, found, view)];
  });
}

function withBasis(found: readonly Consequence[], { is }: ObjectEvent): Consequence[] {
  const basis = is?.object.kind === 'Application' ? basisOf(is.object) : [];
  return found.map((one) =>
    one.data === 'unknown' && basis.length > 0 ? { ...one, basis: [...basis, ...(one.basis ?? [])] } : one,
  );
}

/** What would follow from an event that nobody intends. The view is afterwards as before. */
export function whatIf(event: ObjectEvent, view: ClusterView, rules: readonly ConsequenceRule[]): Consequence[] {
  return played(event, view, rules, 'tried');
}

interface Doubt {
  readonly may: boolean;
  readonly guess: boolean;
  /** Why an object goes that the plan does not name. */
  readonly via?: string;
}

/** What follows from one event, over any number of controllers; then the view is as the Change leaves it, unless it is only tried. */
function played(
  event: ObjectEvent,
  view: ClusterView,
  rules: readonly ConsequenceRule[],
  how: 'sent' | 'tried' = 'sent',
): Consequence[] {
  const { was, is } = event;
  const consequences = was && !is ? [...ownLoss(was, view), ...hiddenFrom(was, view), ...behindDoor(was, view)] : [];
  const gone = new Map<Thing['object'], { readonly thing: Thing; readonly may: boolean }>();
  // a rule also names what is on another cluster, or not there yet
  const dropped = new Set<Thing>();
  if (was && !is) view.drop(was);
  const queue: (Doubt & { readonly event: ObjectEvent })[] = [
    event,
    ...awakenedBy(event, view),
    ...madeBySets(event, view),
  ].map((one) => ({
    event: one,
    may: false,
    guess: one.isGuess === true,
  }));
  const take = (reaction: Reaction, cause: Doubt): void => {
    const guess = cause.guess || reaction.guess === true;
    const may = cause.may || guess || reaction.may === true;
    const deletes = (reaction.effect ?? 'deletes') === 'deletes' && reaction.data !== 'unknown';
    const before = gone.get(reaction.thing.object);
    // An object that is surely deleted needs no second reason. One that may be deleted can also stay, and lose its data in another way.
    if (before && (!before.may || reaction.data === undefined)) return;
    const through = cause.via === undefined ? reaction.through : `${cause.via}. Then ${reaction.through}`;
    if (!reaction.isUnsaid) consequences.push(consequenceOf({ ...reaction, through }, { may, guess }, view));
    if (!deletes || before || reaction.isLast) return;
    gone.set(reaction.thing.object, { thing: reaction.thing, may });
    if (view.find(reaction.thing)) dropped.add(reaction.thing);
    view.drop(reaction.thing);
    queue.push({
      event: { was: reaction.thing, follows: event },
      may,
      guess,
      ...((reaction.isUnsaid ?? reaction.explains) && { via: through }),
    });
  };
  // Guesses come last. A claim that perhaps goes with its release must not be out of sight when its namespace surely goes.
  const guesses: { reaction: Reaction; cause: Doubt }[] = [];
  for (const [index, cause] of queue.entries()) {
    for (const reaction of rules.flatMap((rule) => rule.react(cause.event, view)))
      if (reaction.guess === true && !cause.guess) guesses.push({ reaction, cause });
      else take(reaction, cause);
    if (index === queue.length - 1) for (const one of guesses.splice(0)) take(one.reaction, one.cause);
  }
  const isSent = how === 'sent' && !consequences.some(({ data }) => data === 'lost');
  for (const { thing, may } of gone.values()) if ((may || !isSent) && dropped.has(thing)) view.put(thing);
  for (const { thing, may } of gone.values()) if (may && isSent) view.doubt(thing);
  if (!isSent && was) view.put(was);
  else if (isSent && is) view.put(is);
  const lost = new Set(consequences.flatMap((one) => (one.data === 'lost' ? [labelOf(one.object)] : [])));
  const ended = new Set([...gone.values()].flatMap(({ thing, may }) => (may ? [] : [labelOf(refOf(thing))])));
  const asked = new Set<string>();
  return consequences.filter((one) => {
    const label = labelOf(one.object);
    // what goes itself makes nothing anew
    if (one.effect === 'empties' && ended.has(label)) return false;
    if (one.data !== 'unknown') return true;
    // one doubt of each kind about an object is enough, and none where it surely goes
    if (lost.has(label) || asked.has(`${one.effect} ${label}`)) return false;
    asked.add(`${one.effect} ${label}`);
    return true;
  });
}

/** A hub and its spoke may have claims of one name, and advice that follows is read as being for the target. */
const ON_HUB = 'this is on THE CLUSTER OF ARGO CD, so keep-volumes needs a target for that cluster';

function consequenceOf(
  { thing, through, effect = 'deletes', data, basis, isElsewhere }: Reaction,
  { may, guess }: Doubt,
  view: ClusterView,
): Consequence {
  const doubt = effect === 'deletes' && data === undefined ? whyRetainMayEnd(thing, view) : undefined;
  const becomes = data ?? (effect === 'deletes' ? dataOf(thing, view) : 'none');
  const why = doubt === undefined ? through : `${through}. ${doubt}`;
  return {
    effect,
    object: refOf(thing),
    through: thing.endpoint === 'argocd' && isData(thing) && view.find(thing) ? `${ON_HUB}: ${why}` : why,
    data: doubt !== undefined || (guess && becomes === 'lost') ? 'unknown' : becomes,
    ...(may && { may }),
    ...(basis && { basis }),
    ...(isElsewhere && { isElsewhere }),
  };
}

/** The object that the Change itself deletes: no consequence, unless it is data. */
function ownLoss(was: Thing, view: ClusterView): Consequence[] {
  const doubt = whyRetainMayEnd(was, view);
  if (doubt !== undefined)
    return [{ effect: 'deletes', object: refOf(was), through: doubt, data: 'unknown', may: true }];
  if (dataOf(was, view) !== 'lost') return [];
  return [{ effect: 'deletes', object: refOf(was), through: 'no policy keeps that', data: 'lost' }];
}

/** Where claims may not be read, nobody can tell whether some go with this object. */
function behindDoor(was: Thing, view: ClusterView): Consequence[] {
  const { kind, metadata } = was.object;
  if (isData(was)) return [];
  const inside = metadata.namespace ?? (kind === 'Namespace' ? metadata.name : undefined);
  const closed = [...view.closed].find((one) => inside === undefined || inside === one);
  if (closed === undefined) return [];
  return [
    {
      effect: 'deletes',
      object: { endpoint: was.endpoint, apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: closed, name: '*' },
      through: `you may not read the claims in namespace ${closed}: whether one of them belongs to ${nameOf(was)} is not known`,
      data: 'unknown',
      may: true,
    },
  ];
}

/** An owner of data that may not be read: whether this object owns it in turn, nobody can tell. */
function hiddenFrom(was: Thing, view: ClusterView): Consequence[] {
  if (isData(was)) return [];
  const { namespace, uid } = was.object.metadata;
  return view.hidden
    .filter((one) => one.uid !== uid)
    .filter(({ owns }) => namespace === undefined || owns.object.metadata.namespace === namespace)
    .slice(0, 1)
    .map(({ name, owns }) => ({
      effect: 'deletes',
      object: refOf(owns),
      through: `${nameOf(owns)} belongs to ${name}, which you may not read: whether that belongs to ${nameOf(was)} is not known`,
      data: 'unknown',
      may: true,
    }));
}

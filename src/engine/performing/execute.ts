import { lostChanges } from '../../journal/fold.ts';
import { changeDigestOf, type Change, type Item } from '../../model/change.ts';
import { isDrctlError } from '../../model/errors.ts';
import type { Json } from '../../model/json.ts';
import { type BegunChange, type ChangeResult, warningIn } from '../../model/journal.ts';
import { labelOf } from '../../model/object-ref.ts';
import type { ChangeKind, GuardVerdict, Probe } from '../../ports/change-kind.ts';
import type { Clock } from '../../ports/clock.ts';
import { isSendError, type Door, type SendError } from '../../ports/door.ts';
import type { Foresight } from '../../ports/foresight.ts';
import type { Host } from '../../ports/host.ts';
import { CANNOT_SEE, type ReadWorld } from '../../ports/read-world.ts';
import type { BudgetGuard } from './budget.ts';
import { type HeldBack, heldBackIn, readyIn } from '../planning/foreseen.ts';
import { kindOf } from '../planning/kind-of.ts';
import type { IdentityGuard } from '../cluster/identity.ts';
import { extraWait, SERVER_GIVES_UP, tellOfLateWrite, unansweredWrites, waitForWrite } from './late-writes.ts';
import type { Recorder } from './recorder.ts';
import { type Turns, writesToCluster } from './turns.ts';

export interface Executor {
  readonly recorder: Recorder;
  readonly kinds: ReadonlyMap<string, ChangeKind>;
  readonly world: ReadWorld;
  readonly door: Door;
  readonly host: Host;
  readonly clock: Clock;
  /** Promise 4, asked once more right before the effect. Throws for a Change that must never be performed. */
  readonly assertAllowed: (change: Change) => void;
  /** What follows is looked at once more before each batch: a Change that would lose data is not sent. */
  readonly foresight: Foresight;
  /** Aborts what is in flight: the second Ctrl-C. */
  readonly stopNow: AbortSignal;
  /** Nothing new begins once this aborts. */
  readonly draining: AbortSignal;
  readonly identity: IdentityGuard;
  readonly budget: BudgetGuard;
  readonly turns: Turns;
  /** Of the batch at hand, as in `Turn`. */
  readonly isUrgent?: boolean;
  /** Resolves when no hold stands broken that this step must wait for. */
  readonly waitWhileHoldBroken: (step: string) => Promise<void>;
  /** Called for each Change of the step that is done. */
  readonly goesOn: (step: string) => void;
}

/** What one round of performing came to. */
export interface Performed {
  readonly done: readonly Change[];
  /** Not performed because the object has changed meanwhile (guard, conflict, failed test): plan again. */
  readonly moved: readonly string[];
  /** One of `moved` met a server that failed, and not a changed object. */
  readonly hasFailed?: boolean;
  /** The first trouble that stopped a chain; the engine's policy decides. */
  readonly trouble?: Error;
  /** Outcome lost, and the probe could not tell. */
  readonly unknown: readonly BegunChange[];
}

/** More than the target is sent at a time (the world limits that): while some wait for the journal, others are answered. */
const AT_ONCE = 96;

interface Turn {
  /** It protects or stops writers, or others wait for its hold. So it does not wait for the batches of other steps. */
  readonly isUrgent?: boolean;
  /** Asked when its turn has come. True: nothing is sent, and the caller plans again. */
  readonly isOutdated?: () => Promise<boolean>;
}

/** Performs the ready prefix of each item: Changes of one item in order, items side by side. */
export function performItems(
  step: string,
  items: readonly Item[],
  ex: Executor,
  { isUrgent = false, isOutdated }: Turn = {},
): Promise<Performed> {
  const begun = new AbortController();
  if (ex.turns.busy.length > 0) void tellOfWait(step, begun.signal, ex);
  return ex.turns.take(step, readyIn(items), isUrgent, async () => {
    begun.abort();
    if (!isUrgent && readyIn(items).some(writesToCluster) && (await isOutdated?.()))
      return { done: [], moved: [], unknown: [] };
    const performed = await performBatch(step, items, { ...ex, isUrgent });
    if (performed.done.some(writesToCluster)) ex.turns.wrote(step);
    return performed;
  });
}

async function tellOfWait(step: string, begun: AbortSignal, { clock, host, turns }: Executor): Promise<void> {
  await clock.sleep(1_000, begun);
  if (begun.aborted) return;
  const because = `waits until the cluster has answered the writes of ${turns.busy.join(', ')}`;
  host.tell({ code: 'warning', level: 'warning', step, data: { because } });
}

async function performBatch(step: string, items: readonly Item[], ex: Executor): Promise<Performed> {
  const held = await heldBackIn(items, ex).catch(unlessBlind);
  if (held instanceof Error) return { done: [], moved: [], trouble: held, unknown: [] };
  const begun = begunBefore(step, ex.recorder);
  const none = { done: [], moved: [], late: [], failed: [], unknown: [] };
  const sum: Sum = { ...none, trouble: undefined, stopped: false, begun, ...held };
  // the workers share one iterator: a queue of promises would take a kilobyte for each item that waits
  const waiting = items.filter((item) => item.ready > 0).values();
  const work = async (): Promise<void> => {
    for (const item of waiting) await performChain(step, item, ex, sum);
  };
  const settled = await Promise.allSettled(Array.from({ length: AT_ONCE }, work));
  const failed = settled.find((one) => one.status === 'rejected');
  if (failed) throw failed.reason;
  return {
    done: sum.done,
    moved: [...sum.moved, ...sum.late, ...sum.failed],
    ...(sum.failed.length > 0 && { hasFailed: true }),
    unknown: sum.unknown,
    ...(sum.trouble && { trouble: sum.trouble }),
  };
}

/** What cannot be seen now is the world's trouble: nothing was begun. */
function unlessBlind(error: unknown): Error {
  if (isDrctlError(error, CANNOT_SEE)) return error;
  throw error;
}

interface Sum extends HeldBack {
  readonly done: Change[];
  readonly moved: string[];
  readonly failed: string[];
  /** These only waited too long behind the others. So the others tell the cause, and come first. */
  readonly late: string[];
  trouble: Error | undefined;
  readonly unknown: BegunChange[];
  /** Something threw (a fence, a full disk), or is wrong with more than one object: the other chains begin nothing new either. */
  stopped: boolean;
  /** How many Changes of each item this run has begun. */
  readonly begun: Map<string, number>;
}

async function performChain(step: string, item: Item, ex: Executor, sum: Sum): Promise<void> {
  for (const change of item.changes.slice(0, item.ready)) {
    await ex.waitWhileHoldBroken(step);
    if (ex.draining.aborted || sum.stopped) return;
    const refusal = sum.refused.get(change);
    if (refusal !== undefined) {
      sum.moved.push(refusal);
      return;
    }
    if (sum.early.has(change)) return;
    const outcome = await performOne(step, item.key, change, ex, sum.begun).catch((error: unknown) => {
      sum.stopped = true;
      throw error;
    });
    if (outcome.is === 'done') sum.done.push(change);
    else {
      if (outcome.is === 'moved' || outcome.is === 'late' || outcome.is === 'failed')
        sum[outcome.is].push(outcome.because);
      if (outcome.is === 'trouble') {
        sum.trouble ??= outcome.error;
        sum.stopped ||= !concernsOne(outcome.error, change);
      }
      if (outcome.is === 'unknown') sum.unknown.push(outcome.change);
      return;
    }
  }
}

/** A policy may refuse the change of one volume: the others are kept all the same. */
function concernsOne(error: Error, { risk }: Change): boolean {
  return risk === 'safe' && isSendError(error) && error.trouble === 'forbidden';
}

type One =
  | { is: 'done' }
  | { is: 'moved' | 'late' | 'failed'; because: string }
  | { is: 'trouble'; error: Error }
  | { is: 'unknown'; change: BegunChange };

/** Guard, intent, effect, result: in this order, each durable before the next (docs/architecture.md, "The journal"). */
async function performOne(
  step: string,
  item: string,
  change: Change,
  ex: Executor,
  before: Map<string, number>,
): Promise<One> {
  ex.assertAllowed(change);
  const kind = kindOf(ex.kinds, change);
  const guarded = await guard(change, kind, ex);
  if ('is' in guarded) return guarded;
  ex.budget.reserve(change);
  try {
    const begun = begunOf(step, item, change, kind, before);
    await ex.recorder.begin(step, begun);
    const beganAt = ex.clock.monotonic();
    const sentAt = new Date(ex.clock.now()).toISOString();
    ex.host.tell({
      code: 'change.began',
      level: 'info',
      step,
      data: { item, id: begun.id, what: kind.describe(change) },
    });
    const sent = await send(begun, guarded.version, step, beganAt, ex);
    if ('result' in sent) {
      await finish(step, { id: begun.id, outcome: 'done', result: sent.result }, ex, item);
      const because = warningIn(sent.result);
      if (because !== undefined) ex.host.tell({ code: 'warning', level: 'warning', step, data: { because } });
      return { is: 'done' };
    }
    if (sent.error.sendFailure !== 'not-performed' && !ex.isUrgent && writesToCluster(change)) {
      const ms = extraWait(ex.clock.monotonic() - beganAt);
      // its outcome stays open, as after a kill: the next process waits for it
      if (!(await waitForOne(step, change, sentAt, ms, ex))) return { is: 'unknown', change: begun };
    }
    return await afterFailure(step, item, begun, sent.error, sentAt, ex);
  } finally {
    ex.budget.done(change);
  }
}

/** A read that fails here is the world's trouble, not the run's: nothing was begun yet. */
async function guard(change: Change, kind: ChangeKind, ex: Executor): Promise<One | (GuardVerdict & { go: true })> {
  try {
    await ex.identity.verifyIfStale(ex.isUrgent ? change.object.endpoint : undefined);
    if (kind.guardedByServer?.(change)) return { go: true };
    const verdict = await kind.guard(change, ex.world);
    return verdict.go ? verdict : { is: 'moved', because: verdict.because };
  } catch (error) {
    if (isDrctlError(error) && (error.code === CANNOT_SEE || error.exit === 'refused')) return { is: 'trouble', error };
    throw error;
  }
}

async function send(
  begun: BegunChange,
  version: string | undefined,
  step: string,
  beganAt: number,
  ex: Executor,
): Promise<{ result: Json } | { error: SendError }> {
  const outlet = ex.door.open({
    run: ex.recorder.run,
    step,
    changeId: begun.id,
    epoch: ex.recorder.epoch,
    beganAt,
    check: () => ex.recorder.check(),
    signal: ex.stopNow,
  });
  try {
    return { result: await kindOf(ex.kinds, begun.change).perform(begun.change, outlet, version) };
  } catch (error) {
    if (isSendError(error)) return { error };
    throw error;
  }
}

/** Waits for the open writes of an earlier process, except for those of steps that are `urgent`. False: the run drains. */
export async function waitForOpenWrites(ex: Executor, isUrgent: (step: string) => boolean): Promise<boolean> {
  const began = ex.clock.monotonic();
  for (const { step, sent } of unansweredWrites(ex.recorder.state, ex.clock.now())) {
    const { begun, sentAt } = sent;
    const ms = SERVER_GIVES_UP - (ex.clock.monotonic() - began);
    if (!isUrgent(step) && !(await waitForOne(step, begun.change, sentAt, ms, { ...ex, stopNow: ex.draining })))
      return false;
  }
  return true;
}

function waitForOne(step: string, change: Change, sentAt: string, ms: number, ex: Executor): Promise<boolean> {
  const isThere = async () => (await probeOf(step, change, sentAt, ex)) === 'done';
  return waitForWrite(step, change, ms, { clock: ex.clock, host: ex.host, signal: ex.stopNow, isThere });
}

async function afterFailure(
  step: string,
  item: string,
  begun: BegunChange,
  error: SendError,
  sentAt: string,
  ex: Executor,
): Promise<One> {
  if (error.trouble === 'fenced') throw error;
  if (error.sendFailure === 'not-performed') {
    await finish(step, { id: begun.id, outcome: 'not-performed', because: error.reason }, ex, item);
    return ['conflict', 'invalid', 'late', 'not-found'].includes(error.trouble)
      ? { is: error.trouble === 'late' ? 'late' : 'moved', because: `${labelOf(begun.change.object)}: ${error.reason}` }
      : { is: 'trouble', error };
  }
  const found = await probeOf(step, begun.change, sentAt, ex);
  if (found === 'unseen') return { is: 'trouble', error };
  return settleProbe(step, item, begun, found, error.reason, ex);
}

/** After a lost reply, or one that tells nothing, the world is read, and nothing is sent again blindly (docs/runs.md, "Trouble"). */
async function settleProbe(
  step: string,
  item: string,
  begun: BegunChange,
  found: Probe,
  why: string,
  ex: Executor,
): Promise<One> {
  if (found === 'done') {
    await finish(
      step,
      { id: begun.id, outcome: 'done', because: `no sure answer (${why}); read back: it is there` },
      ex,
      item,
    );
    return { is: 'done' };
  }
  if (found === 'absent') {
    await finish(
      step,
      { id: begun.id, outcome: 'not-performed', because: `no sure answer (${why}); read back: it is not there` },
      ex,
      item,
    );
    return { is: 'failed', because: `${labelOf(begun.change.object)}: ${why}; read back: nothing was done` };
  }
  await finish(step, { id: begun.id, outcome: 'unknown', because: why }, ex, item);
  // What may be repeated needs nobody's word: it stays counted as unknown, and is planned again if it is still missing.
  return begun.once
    ? { is: 'unknown', change: begun }
    : { is: 'moved', because: `${labelOf(begun.change.object)}: no sure answer (${why})` };
}

/** Probes every Change of a step whose outcome is not known: first thing on resume. `undefined`: cannot look now. */
export async function probeLost(
  step: string,
  lost: readonly { begun: BegunChange; sentAt: string }[],
  ex: Executor,
): Promise<readonly BegunChange[] | undefined> {
  const unknown: BegunChange[] = [];
  for (const { begun, sentAt } of lost) {
    const found = await probeOf(step, begun.change, sentAt, ex);
    if (found === 'unseen') return undefined;
    const one = await settleProbe(step, begun.item, begun, found, 'the process ended before the answer', ex);
    if (one.is === 'unknown') unknown.push(begun);
  }
  return unknown;
}

/** Reads back what an earlier process has sent for a step that does not run again: it is skipped, or undone. */
export async function probeOpen(step: string, ex: Executor): Promise<void> {
  const open = lostChanges(ex.recorder.state.steps[step]).filter(({ outcome }) => outcome === undefined);
  await probeLost(step, open, ex);
}

async function probeOf(step: string, change: Change, sentAt: string, ex: Executor): Promise<Probe | 'unseen'> {
  const kind = kindOf(ex.kinds, change);
  try {
    return await kind.probe(change, ex.world, sentAt, (ms) => tellOfLateWrite(step, change, ms, ex.host));
  } catch (error) {
    if (isDrctlError(error)) return 'unseen';
    throw error;
  }
}

async function finish(step: string, result: ChangeResult, ex: Executor, item: string): Promise<void> {
  await ex.recorder.end(step, result);
  if (result.outcome === 'done') ex.goesOn(step);
  ex.host.tell({
    code: 'change.ended',
    level: result.outcome === 'done' ? 'info' : 'warning',
    step,
    data: { item, id: result.id, outcome: result.outcome, because: result.because ?? '' },
  });
}

/** Counted once a round: to look through thousands of Changes for each of thousands is quadratic. */
function begunBefore(step: string, recorder: Recorder): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { begun } of recorder.state.steps[step]?.changes ?? [])
    counts.set(begun.item, (counts.get(begun.item) ?? 0) + 1);
  return counts;
}

/** Unique in the run: the step, the item, and how many were begun for it before. */
function begunOf(
  step: string,
  item: string,
  change: Change,
  kind: ChangeKind,
  before: Map<string, number>,
): BegunChange {
  const number = (before.get(item) ?? 0) + 1;
  before.set(item, number);
  return {
    id: `${step}/${item}/${number}`,
    item,
    digest: changeDigestOf(change),
    change,
    once: kind.repeat === 'once',
  };
}

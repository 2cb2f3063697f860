import { isAsked } from '../../model/action.ts';
import { isTask, type Change, type Item } from '../../model/change.ts';
import { formatDuration } from '../../model/duration.ts';
import { isDrctlError } from '../../model/errors.ts';
import { labelOf, objectKeyOf } from '../../model/object-ref.ts';
import { counted } from '../../model/counted.ts';
import { otherWriterOf } from '../../inventory/writer.ts';
import { changesOf, type PlannedStep } from '../../model/plan.ts';
import { CANNOT_SEE } from '../../ports/read-world.ts';
import { spentChanges } from '../../journal/fold.ts';
import { betweenBatches } from './batches.ts';
import { withinBudget } from '../planning/budget.ts';
import type { RunContext } from './run-context.ts';
import { DEFAULT_TIMEOUT, pauseAfter } from '../time.ts';
import { isCovered } from './ask-uncovered.ts';
import { doneChangesOf, verdictOn } from './verdict.ts';
import { sameEffect } from '../planning/cover.ts';
import type { Instance } from '../planning/environment.ts';
import { performItems } from '../performing/execute.ts';
import { foreseenStep, harmlessOf, hasUnknown, readyIn } from '../planning/foreseen.ts';
import { watchForAnswers } from './late-answers.ts';
import { outdatedTasks } from './outdated-tasks.ts';
import { passGate } from './pass-gate.ts';
import { actionOf, isProtecting, lookAt, onlyKeeps, plannedStepOf, stopsWriters, type Look } from '../planning/look.ts';
import { sureOfCluster } from './reestablish.ts';
import { keepHolds } from './keep-holds.ts';
import { nextText, override } from '../questions/override.ts';
import { nextBatch } from '../planning/rollout.ts';
import { settleLost } from './settle-lost.ts';
import { StepLoop } from './step-loop.ts';
import { askTrouble, type Reached, type Stuck, type Turn } from './ask-trouble.ts';
import { performTasks } from './tasks.ts';
import { recover, troubleOf } from './trouble.ts';

/** Look, plan, is it covered, perform the ready prefix, look again: until the plan is empty. */
export async function converge(loop: StepLoop): Promise<Reached> {
  const { instance, context } = loop;
  const resting = restingOf(instance, context);
  for (;;) {
    if (resting.aborted) return 'stopped';
    const settled = await settleLost(instance, loop.looking, context);
    if (settled !== 'settled') return settled === 'skipped' ? 'ended' : 'stopped';
    const turn = await oneTurn(loop);
    if (turn !== 'again') return turn;
  }
}

function restingOf(instance: Instance, { drain, environment, planning }: RunContext): AbortSignal {
  return drain.signalFor(isProtecting(instance, environment(), planning));
}

/** In a function of its own: what it saw, of ten thousand objects tens of megabytes, must not outlive it into the next look. */
async function oneTurn(loop: StepLoop): Promise<Turn> {
  const planned = await planOnce(loop);
  return planned === 'stopped' ? 'stopped' : turnOf(planned, loop);
}

/**
 * Asks about what blocks a step, until nothing does; performs nothing. The steps before it have not run yet, and may remove a block, or
 * bring one about. `inTurn` gives the step as it is after them. False: the run drains.
 */
export async function unblock(
  instance: Instance,
  context: RunContext,
  inTurn: (alone: PlannedStep) => Promise<PlannedStep>,
): Promise<boolean> {
  const loop = new StepLoop(instance, context);
  for (;;) {
    const alone = await planOnce(loop);
    if (alone === 'stopped') return false;
    if (!alone.protects) assertBudget(alone, context);
    const planned = await inTurn(alone);
    if (planned.effect !== 'blocked') return true;
    const turn = await turnOf(planned, loop);
    if (turn !== 'again') return turn !== 'stopped';
  }
}

async function planOnce(loop: StepLoop): Promise<PlannedStep | 'stopped'> {
  const { instance, context } = loop;
  const planned = await foreseenOnce(loop);
  if (planned === 'stopped') return 'stopped';
  context.host.tell({
    code: 'step.planned',
    level: 'debug',
    step: instance.id,
    data: { effect: planned.effect, because: planned.because, changes: changesOf(planned).length },
  });
  return planned;
}

/** What cannot be seen of the consequences is waited for like what cannot be seen of the step itself. */
async function foreseenOnce(loop: StepLoop): Promise<PlannedStep | 'stopped'> {
  const { instance, context } = loop;
  for (;;) {
    const planned = await sharedPlan(loop);
    if (planned === 'stopped') return 'stopped';
    try {
      return await foreseenStep(planned, context.planning);
    } catch (error) {
      if (!isDrctlError(error, CANNOT_SEE)) throw error;
      if (!(await recover(instance, error, loop.looking, context))) return 'stopped';
    }
  }
}

/** The look and its copies of the Changes end here, before the cluster is read again for the consequences. */
async function sharedPlan(loop: StepLoop): Promise<PlannedStep | 'stopped'> {
  const { approvals, planning } = loop.context;
  const look = await lookOnce(loop);
  return look === 'stopped' ? look : approvals.sharing(plannedStepOf(look, planning));
}

async function turnOf(planned: PlannedStep, loop: StepLoop): Promise<Turn> {
  switch (planned.effect) {
    case 'satisfied':
      loop.nothingToDo(planned);
      // Later steps read what was chosen here, so it is asked even where there is nothing left to do.
      if (loop.instance.step.gate?.choose && !(await passGate(planned, loop))) return 'stopped';
      return 'satisfied';
    case 'changes':
      return advance(beforeDoubts(planned, loop), loop);
    default:
      if (await override(planned, loop.context)) return 'again';
      return ask(loop, {
        text: `${planned.title}${isAsked(planned.guards) ? '' : ' is blocked'}: ${planned.because}${nextText(planned, loop.context.recorder.run)}`,
        about: { because: planned.because, evidence: planned.evidence },
        planned,
        mayWait: false,
      });
  }
}

/** Whatever the answer, waiting longer and planning again are the same while the plan is not empty. */
async function ask(loop: StepLoop, stuck: Stuck): Promise<Turn> {
  const turn = await askTrouble(loop, stuck);
  return turn === 'wait' ? 'again' : turn;
}

async function lookOnce(loop: StepLoop): Promise<Look | 'stopped'> {
  const { instance, context } = loop;
  for (;;) {
    const began = context.clock.monotonic();
    loop.looks();
    const look = await lookAt(instance, context.environment(), context.planning);
    loop.looked(context.clock.monotonic() - began);
    if (!look.cannotSee) {
      loop.looking.restore();
      return withoutDoneOnce(look, loop);
    }
    // another step, or an operator that starts, may still bring the kind; after that, waiting brings nothing
    if (troubleOf(look.cannotSee) === 'not-found' && loop.looking.elapsed >= ABSENT_MS) return look;
    if (!(await recover(instance, look.cannotSee, loop.looking, context))) return 'stopped';
  }
}

/** How long a kind that the API does not serve is waited for before somebody is asked. */
const ABSENT_MS = 10_000;

/** What a `once` action did, the journal says: the world cannot show it. Several Changes are done one by one. */
function withoutDoneOnce(look: Look, { instance, context }: StepLoop): Look {
  if (look.found.effect !== 'changes' || actionOf(context.planning.catalogue, instance.step.uses).kind !== 'once')
    return look;
  const outdated = outdatedTasks(instance, context);
  const done = doneChangesOf(instance, context).flatMap((one) => (outdated.includes(one) ? [] : one.begun.change));
  const isLeft = (change: Change): boolean => {
    const at = done.findIndex((one) => sameEffect(byName(one), byName(change)));
    if (at >= 0) done.splice(at, 1);
    return at < 0;
  };
  const items = look.found.items
    .map((item): Item => {
      const changes = item.changes.filter(isLeft);
      return { ...item, changes, ready: Math.max(0, item.ready - (item.changes.length - changes.length)) };
    })
    .filter((item) => item.changes.length > 0);
  if (items.length > 0) return { ...look, found: { ...look.found, items } };
  return { ...look, found: { effect: 'satisfied', because: 'it is done only once' } };
}

/** A command that ran in a pod has run, also after that pod was replaced. */
function byName(change: Change): Change {
  return { ...change, object: { ...change.object, uid: '' } };
}

/** A step that protects asks about a Change that nobody can foresee only after it has made the others. */
function beforeDoubts(planned: PlannedStep, { instance, gated }: StepLoop): PlannedStep {
  // a gate of the runbook is asked once, so it must show the doubt
  if (!planned.protects || gated || instance.step.gate || !hasUnknown(planned)) return planned;
  const items = harmlessOf(planned.items, 'unknown');
  return items.length > 0 ? { ...planned, items } : planned;
}

async function advance(planned: PlannedStep, loop: StepLoop): Promise<Turn> {
  const { context, instance } = loop;
  if (changesOf(planned).length === 0) return waitOn(planned, loop);
  // nobody is asked for a yes that cannot be followed
  if (!planned.protects) assertBudget(planned, context);
  const isStale = watchForAnswers(context);
  if (!(await passGate(planned, loop))) return 'stopped';
  const first = approvedProtection(planned, loop);
  if (first.length > 0) return perform(first, planned, loop, isStale);
  if (isStillMoving(planned, loop)) return waitOn(planned, loop);
  const covered = await isCovered(planned, loop);
  if (covered !== 'covered') return covered;
  assertBudget(planned, context);
  const batch = nextBatch(planned.items, context.approvals.orderOf(instance.id), instance.step.rollout);
  if (!(await betweenBatches(batch, planned, loop))) return 'stopped';
  if (batch.items.every((item) => item.ready === 0)) return waitOn({ ...planned, items: batch.items }, loop);
  return perform(batch.items, planned, loop, isStale);
}

/** The step differs from what was approved, and can do nothing yet. What it waits for may change it again, or block it: a question would be too early. */
function isStillMoving(planned: PlannedStep, { instance, context, regressed }: StepLoop): boolean {
  if (regressed || planned.items.some(({ ready }) => ready > 0)) return false;
  const verdict = verdictOn(planned, instance, context);
  return !verdict.covered && verdict.why === 'moved';
}

function assertBudget(planned: Pick<PlannedStep, 'items'>, { recorder, runbook }: RunContext): void {
  withinBudget(changesOf(planned), spentChanges(recorder.state), runbook.budget);
}

/** A step that protects may find new objects after its approval. Returns the approved Changes that are ready: drctl does them before it asks about the new ones. */
function approvedProtection(planned: PlannedStep, { instance, context, regressed }: StepLoop): readonly Item[] {
  if (!planned.protects || regressed || instance.step.rollout) return [];
  const verdict = verdictOn(planned, instance, context);
  if (verdict.covered) return [];
  const open = new Set(verdict.changes);
  const items = planned.items.flatMap((item): Item[] => {
    // an Application that has begun a sync still loses its auto-sync
    const firstNew = item.changes.findIndex((one) => open.has(one));
    const changes = firstNew < 0 ? item.changes : item.changes.slice(0, firstNew);
    const ready = Math.min(item.ready, changes.length);
    return ready > 0 ? [{ ...item, changes, ready }] : [];
  });
  if (items.length === 0 || !verdictOn({ ...planned, items }, instance, context).covered) return [];
  assertBudget({ items }, context);
  return items;
}

/** Milliseconds for which a step that keeps volumes tries a failing server again: a webhook restarts within that time. */
const KEEPS_TRYING = 120_000;

async function perform(
  items: readonly Item[],
  planned: PlannedStep,
  loop: StepLoop,
  isStale: () => boolean,
): Promise<Turn> {
  const { instance, context } = loop;
  await keepHolds(context, instance.id);
  if (context.drain.active) return 'stopped';
  if (isStale()) return 'again';
  const tasks = items.filter((item) => item.changes.slice(0, item.ready).some(isTask));
  if (tasks.length > 0) return (await performTasks(instance, tasks, planned, context)) ? 'again' : 'stopped';
  if (!(await sureOfCluster(instance, planned, loop.performing, context))) return 'stopped';
  const changedBack = await changedBackText(items, loop);
  const executor = { ...context.executor, draining: restingOf(instance, context) };
  const isUrgent = planned.protects === true || stopsWriters(planned);
  const result = await performItems(instance.id, items, executor, {
    isUrgent,
    isOutdated: () => isOutdated(items, loop),
  });
  loop.lookSoon();
  const repeated = loop.wrote(result.done.filter(({ onlyAsks }) => !onlyAsks)) ? undefined : changedBack;
  if (result.done.length > 0 && repeated === undefined) {
    loop.conflictsOver();
    loop.waitAnew();
  }
  if (result.trouble) return (await recover(instance, result.trouble, loop.performing, context)) ? 'again' : 'stopped';
  loop.performing.restore();
  // a question would end the tries, and the person may have turned away after the yes
  const goesOn = result.hasFailed === true && onlyKeeps(instance.step) && loop.watch.elapsed < KEEPS_TRYING;
  if (result.moved.length > 0) return retryAfterConflict(result.moved, planned, loop, goesOn);
  return repeated === undefined || result.done.length === 0 ? 'again' : retryAfterConflict([repeated], planned, loop);
}

/** It looks again while it has the turn. So a busy phase cannot keep a step with a slow look from ever writing. */
async function isOutdated(items: readonly Item[], loop: StepLoop): Promise<boolean> {
  if (!loop.haveOthersWritten()) return false;
  const { environment, planning } = loop.context;
  loop.looks();
  const now = plannedStepOf(await lookAt(loop.instance, environment(), planning), planning);
  const ready = Map.groupBy(readyIn(now.items), ({ object }) => objectKeyOf(object));
  const isMeant = (change: Change): boolean =>
    ready.get(objectKeyOf(change.object))?.some((one) => sameEffect(change, one)) === true;
  return !readyIn(items).every(isMeant) || loop.haveOthersWritten();
}

/**
 * What this step has written before, and is now to write in the very same way: somebody changes it back, or the API server does
 * not keep it. It is read before the write, since only then the object names the other writer.
 */
async function changedBackText(items: readonly Item[], loop: StepLoop): Promise<string | undefined> {
  const first = readyIn(items).find((one) => loop.hasWritten(one));
  if (!first) return undefined;
  const who = await otherWriterOf(first, loop.context.planning.world);
  const why = who === undefined ? 'somebody changes it back, or the API does not keep it' : `changed back by ${who}`;
  return `${labelOf(first.object)} was written, and reads as before: ${why}`;
}

/** The world changed between plan and effect: plan again, a few times; then ask. */
async function retryAfterConflict(
  moved: readonly string[],
  planned: PlannedStep,
  loop: StepLoop,
  goesOn = false,
): Promise<Turn> {
  const { instance, context } = loop;
  const conflicts = loop.conflict();
  context.host.tell({
    code: 'change.retry',
    level: 'warning',
    step: instance.id,
    data: { because: moved[0] ?? '', attempt: conflicts },
  });
  if (goesOn || conflicts < instance.step.retry.attempts) {
    await context.clock.sleep(Math.max(instance.step.retry.delay, pauseAfter(conflicts)), context.drain.signal);
    return 'again';
  }
  loop.conflictsOver();
  return ask(loop, {
    text: `${planned.title} does not come through, tried ${counted(conflicts, 'time')}: ${moved[0] ?? ''}`,
    about: moved,
    planned,
    mayWait: true,
  });
}

async function waitOn(planned: PlannedStep, loop: StepLoop): Promise<Turn> {
  const { context, instance, watch } = loop;
  const limit = instance.step.timeout ?? DEFAULT_TIMEOUT;
  const first = planned.items[0];
  const reason = first?.because ?? planned.because;
  if (watch.elapsed >= limit)
    return ask(loop, {
      text: `${planned.title}: still waiting after ${formatDuration(limit)}: ${reason}`,
      about: { wait: reason },
      planned,
      mayWait: true,
    });
  context.heldUp.goesOn(instance.id);
  const progress = loop.progress(first?.progress);
  context.host.tell({
    code: 'step.waiting',
    level: 'info',
    step: instance.id,
    data: {
      because: reason,
      items: planned.items.length,
      elapsed: watch.elapsed,
      limit,
      ...(progress && { progress: { ...progress } }),
    },
  });
  await context.clock.sleep(loop.nextPause(limit), context.drain.signal);
  return 'again';
}

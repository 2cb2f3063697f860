import { setImmediate } from 'node:timers/promises';
import type { Phase, Step } from '../../model/runbook.ts';
import { isDrctlError } from '../../model/errors.ts';
import { hasEnded } from '../../journal/fold.ts';
import { isSendError } from '../../ports/door.ts';
import type { RunContext } from '../steps/run-context.ts';
import { type Instance, instancesOf, leftOutBecause } from '../planning/environment.ts';
import { actionOf, isProtecting, isProtection } from '../planning/look.ts';
import { inOrderOfNeeds } from '../planning/plan.ts';
import { runStep } from '../steps/step.ts';
import { markHoldsAgain } from './holds-again.ts';
import { findRegressed, isOutdated } from './regressed.ts';
import { noticeSecondLoss } from './second-loss.ts';

/** The work of one phase. */
interface Lane {
  /** True once later protection may begin: only protection is left of this phase, and that is held up or has stopped. Never throws. */
  readonly letsPass: Promise<boolean>;
  /** False: a step has stopped, or has not begun. */
  readonly ended: Promise<boolean>;
}

/** Runs every phase as soon as those it needs have ended, or let its protection pass. Phases that can start together run side by side. */
export async function runLanes(phases: readonly Phase[], context: RunContext): Promise<boolean> {
  context.due.expect(phases);
  const lanes = startLanes<Lane>(phases, (phase, needs) => startLane(phase, needs, context)).map(({ ended }) => ended);
  await Promise.allSettled(lanes);
  return allEnded([...lanes, context.due.rest(context.drain.signal, () => context.asker.refresh())]);
}

/** Calls `run` for each phase at once, with what it has returned for the phases that this one needs. */
export function startLanes<T>(phases: readonly Phase[], run: (phase: Phase, needs: readonly T[]) => T): T[] {
  const lanes = new Map<string, T>();
  for (const phase of inOrderOfNeeds(phases)) {
    const needs = phase.needs.flatMap<T>((need) => lanes.get(need) ?? []);
    lanes.set(phase.id, run(phase, needs));
  }
  return [...lanes.values()];
}

/** Throws the first error. One that says that another process has the run comes first, because it may have caused the others. */
function throwWorst(results: readonly PromiseSettledResult<unknown>[]): void {
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []));
  if (errors.length > 0) throw errors.find(isFence) ?? errors[0];
}

export function isFence(error: unknown): boolean {
  return isDrctlError(error, 'Fenced') || (isSendError(error) && error.trouble === 'fenced');
}

function startLane(phase: Phase, needs: readonly Lane[], context: RunContext): Lane {
  // all that an ordinary step waits for: the phases that this one needs, and then its own protection
  const work = needs.map(({ ended }) => ended.catch(() => false));
  let protectedSoFar = (): void => undefined;
  const begin = async (): Promise<boolean> => {
    if (!(await Promise.all(needs.map(({ letsPass }) => letsPass))).every(Boolean)) return false;
    if (!beginsWithProtection(phase, context) && !(await allEnded(work))) return false;
    if (context.drain.active) return false;
    context.host.tell({ code: 'phase.began', level: 'info', data: { phase: phase.id, title: phase.title } });
    protectedSoFar = context.drain.protecting();
    return beginSteps(phase, work, protectedSoFar, context);
  };
  const beginning = stopAllOnError(begin(), context);
  const end = async (): Promise<boolean> => {
    await Promise.allSettled([beginning]);
    await Promise.allSettled(work);
    // the protection of the next phase must have its turn before this one lets the run rest
    if (context.drain.reason) await setImmediate();
    protectedSoFar();
    const isWhole = await allEnded([beginning, ...work]);
    if (isWhole) context.host.tell({ code: 'phase.ended', level: 'info', data: { phase: phase.id } });
    return isWhole;
  };
  const ended = end();
  // a no at a gate is meant for later phases too
  const passed = phase.steps.some(({ gate }) => gate) ? ended : beginning;
  return { letsPass: passed.catch(() => false), ended };
}

/** Such a phase begins even while earlier protection is held up. Steps within a phase do the same. */
function beginsWithProtection({ steps: [first] }: Phase, context: RunContext): boolean {
  return first !== undefined && !readsSteps(first) && onlyProtects(first, context);
}

/** Adds the work of each step to `begun`. False: not all steps have begun. */
async function beginSteps(
  phase: Phase,
  begun: Promise<boolean>[],
  protectedSoFar: () => void,
  context: RunContext,
): Promise<boolean> {
  for (const step of phase.steps) {
    if (readsSteps(step)) await allEnded(begun);
    // a volume that could not be kept needs its snapshot most: only protection goes on after protection that is held up, or has stopped
    const isShielded = onlyProtects(step, context);
    if (!isShielded && !(await allEnded(begun))) return false;
    if (!isShielded) protectedSoFar();
    if (context.drain.signalFor(isShielded).aborted) return false;
    // a task does not begin once the run rests, so protection must not wait for it then
    if (!(await context.due.before(step, context.drain.signalFor(false), () => context.asker.refresh()))) return false;
    const run = (): Promise<boolean> => stopAllOnError(runInstances(step, context), context);
    if (step.dueBefore !== undefined) context.due.start(step, run);
    else if (isShielded) await beginProtection(step, begun, context);
    else if (!(await run())) return false;
  }
  return true;
}

/** Waits for all, also where one throws. False: one has stopped. */
export async function allEnded(work: readonly Promise<boolean>[]): Promise<boolean> {
  const results = await Promise.allSettled(work);
  throwWorst(results);
  return results.every((result) => result.status === 'fulfilled' && result.value);
}

/** Whether one of its expressions may name the outputs of another step. */
function readsSteps(step: Step): boolean {
  return /steps\s*[.[]/.test(JSON.stringify({ ...step, title: '' }));
}

/** Whether each of its instances protects data. */
export function onlyProtects(step: Step, { environment, planning, recorder }: RunContext): boolean {
  if (!isProtection(actionOf(planning.catalogue, step.uses))) return false;
  const env = environment();
  const instances = instancesOf(step, env, planning.expressions, recorder.state.steps[step.id]?.keys);
  return !('waitsFor' in instances) && instances.every((one) => isProtecting(one, env, planning));
}

/** A lane that throws must not leave the others writing. */
export async function stopAllOnError(work: Promise<boolean>, context: Pick<RunContext, 'drain'>): Promise<boolean> {
  try {
    return await work;
  } catch (error) {
    const because = error instanceof Error ? error.message : String(error);
    context.drain.start({ is: isFence(error) ? 'fenced' : 'failed', because });
    throw error;
  }
}

/** The step itself, or each of its `forEach` keys in order. */
async function runInstances(step: Step, context: RunContext): Promise<boolean> {
  if (isLeftOutWithoutKeys(step, context)) return runInstance({ id: step.id, step }, context);
  const instances = await fixInstances(step, context);
  if (!instances) return false;
  for (const instance of instances) if (!(await runInstance(instance, context))) return false;
  return endKeys(step, instances.length, context);
}

/** A person may leave out a step whose `forEach` fails. */
function isLeftOutWithoutKeys(step: Step, { environment, planning, recorder, skip }: RunContext): boolean {
  const isLeftOut = leftOutBecause(step.id, skip) !== undefined || recorder.state.steps[step.id]?.end === 'skipped';
  return isLeftOut && 'fails' in instancesOf(step, environment(), planning.expressions);
}

/** Like `runInstances`, but trouble in one namespace keeps no other one from its protection. */
async function beginProtection(step: Step, begun: Promise<boolean>[], context: RunContext): Promise<void> {
  const instances = (await fixInstances(step, context)) ?? [];
  const keys = await beginInTurn(instances, runInstance, context);
  const end = async (): Promise<boolean> => (await allEnded(keys)) && endKeys(step, keys.length, context);
  const work = stopAllOnError(end(), context);
  // its error is thrown when the lane ends
  work.catch(() => undefined);
  begun.push(work);
}

/** Begins each protecting step when the one before it has ended, or is held up. Returns their work after the `earlier` one. The caller must await it with `allEnded`. */
export async function beginInTurn(
  instances: readonly Instance[],
  run: (instance: Instance, context: RunContext) => Promise<boolean>,
  context: RunContext,
  earlier: readonly Promise<boolean>[] = [],
): Promise<Promise<boolean>[]> {
  const begun = [...earlier];
  for (const instance of instances) {
    if (readsSteps(instance.step)) await Promise.allSettled(begun);
    const work = stopAllOnError(run(instance, context), context);
    begun.push(work);
    await context.heldUp.orEnded(instance, work);
  }
  return begun;
}

async function runInstance(instance: Instance, context: RunContext): Promise<boolean> {
  if (context.drain.active) return false;
  const again = isOutdated(instance, context) ? await findRegressed(context, [instance]) : [];
  const [hold] = await markHoldsAgain(again, context);
  if (hold) {
    // this process has passed the hold already, so only a resume can do it first
    const because = `"${instance.step.title}" has to be done again, and "${hold.step.title}" before it. Resume the run`;
    context.drain.start({ is: 'paused', because }, instance.id);
  }
  // only here, so that protection and the holds before this step have had their turn
  if (!hold) await noticeSecondLoss(instance, context);
  return (await runStep(instance, context)) !== 'stopped';
}

/** The keys of a `forEach` are fixed when its step starts. Undefined: the run drains. */
async function fixInstances(step: Step, context: RunContext): Promise<readonly Instance[] | undefined> {
  const parent = context.recorder.state.steps[step.id];
  const instances = instancesOf(step, context.environment(), context.planning.expressions, parent?.keys);
  if ('waitsFor' in instances) {
    const why = instances.fails ?? `it needs outputs of ${instances.waitsFor.join(', ')}, which did not end`;
    context.drain.start({ is: 'failed', because: `the keys of ${step.id} are not known: ${why}` }, step.id);
    return undefined;
  }
  // without a key no instance begins, which would do this
  if (instances.length === 0) context.holds.endAt(step.id);
  if (step.forEach !== undefined && !parent?.keys)
    await context.recorder.record({
      type: 'step.began',
      step: step.id,
      when: true,
      keys: instances.map((one) => one.each?.key ?? ''),
    });
  return instances;
}

async function endKeys(step: Step, count: number, { recorder }: RunContext): Promise<true> {
  if (step.forEach !== undefined && !hasEnded(recorder.state.steps[step.id]))
    await recorder.record({ type: 'step.ended', step: step.id, end: 'done', because: `${count} keys` });
  return true;
}

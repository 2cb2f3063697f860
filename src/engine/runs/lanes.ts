import type { Phase, Step } from '../../model/runbook.ts';
import { isDrctlError } from '../../model/errors.ts';
import { hasEnded } from '../../journal/fold.ts';
import { isSendError } from '../../ports/door.ts';
import type { RunContext } from '../steps/run-context.ts';
import { instancesOf } from '../planning/environment.ts';
import { actionOf, isProtecting, isProtection } from '../planning/look.ts';
import { inOrderOfNeeds } from '../planning/plan.ts';
import { runStep } from '../steps/step.ts';
import { findRegressed, isOutdated } from './regressed.ts';

/** Runs every phase as soon as those it needs have ended; phases that can start together run side by side. */
export async function runLanes(phases: readonly Phase[], context: RunContext): Promise<boolean> {
  context.due.expect(phases);
  const results = await Promise.allSettled(startLanes(phases, (phase, needs) => runLane(phase, needs, context)));
  const late = await Promise.allSettled([context.due.rest(context.drain.signal, () => context.asker.refresh())]);
  const all = [...results, ...late];
  throwWorst(all);
  return all.every((result) => result.status === 'fulfilled' && result.value);
}

/** Calls `run` for each phase at once, with what it has returned for the phases that this one needs. */
export function startLanes(
  phases: readonly Phase[],
  run: (phase: Phase, needs: readonly Promise<boolean>[]) => Promise<boolean>,
): Promise<boolean>[] {
  const lanes = new Map<string, Promise<boolean>>();
  for (const phase of inOrderOfNeeds(phases)) {
    const needs = phase.needs.flatMap((need) => lanes.get(need) ?? []);
    lanes.set(phase.id, run(phase, needs));
  }
  return [...lanes.values()];
}

/** Throws the first error. One that says that another process has the run comes first, because it may have caused the others. */
export function throwWorst(results: readonly PromiseSettledResult<unknown>[]): void {
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []));
  if (errors.length > 0) throw errors.find(isFence) ?? errors[0];
}

export function isFence(error: unknown): boolean {
  return isDrctlError(error, 'Fenced') || (isSendError(error) && error.trouble === 'fenced');
}

async function runLane(phase: Phase, needs: readonly Promise<boolean>[], context: RunContext): Promise<boolean> {
  // A lane that fails stops all: what it threw must not leave the others writing.
  const before = await Promise.all(needs.map((need) => need.catch(() => false)));
  if (!before.every(Boolean) || context.drain.active) return false;
  context.host.tell({ code: 'phase.began', level: 'info', data: { phase: phase.id, title: phase.title } });
  const protectedSoFar = context.drain.protecting();
  try {
    return await runSteps(phase, protectedSoFar, context);
  } finally {
    protectedSoFar();
  }
}

async function runSteps(phase: Phase, protectedSoFar: () => void, context: RunContext): Promise<boolean> {
  let isWhole = true;
  for (const step of phase.steps) {
    const isShielded = onlyProtects(step, context);
    if (!isShielded) protectedSoFar();
    // a volume that could not be kept needs its snapshot most: only protection goes on after protection that stopped
    if (context.drain.signalFor(isShielded).aborted || (!isWhole && !isShielded)) return false;
    if (
      !(await stopAllOnError(
        context.due.before(step, context.drain.signal, () => context.asker.refresh()),
        context,
      ))
    )
      return false;
    const run = (): Promise<boolean> => stopAllOnError(runInstances(step, isShielded, context), context);
    if (step.dueBefore !== undefined) context.due.start(step, run);
    else if (!(await run())) isWhole = false;
    if (!isWhole && !isShielded) return false;
  }
  if (isWhole) context.host.tell({ code: 'phase.ended', level: 'info', data: { phase: phase.id } });
  return isWhole;
}

function onlyProtects(step: Step, { environment, planning, recorder }: RunContext): boolean {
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

/** The step itself, or each of its `forEach` keys in order; the keys are fixed when it starts. */
async function runInstances(step: Step, isShielded: boolean, context: RunContext): Promise<boolean> {
  const parent = context.recorder.state.steps[step.id];
  const instances = instancesOf(step, context.environment(), context.planning.expressions, parent?.keys);
  if ('waitsFor' in instances) {
    context.drain.start(
      { is: 'failed', because: `${step.id} needs outputs of ${instances.waitsFor.join(', ')}, which did not end` },
      step.id,
    );
    return false;
  }
  if (step.forEach !== undefined && !parent?.keys)
    await context.recorder.record({
      type: 'step.began',
      step: step.id,
      when: true,
      keys: instances.map((one) => one.each?.key ?? ''),
    });
  let isWhole = true;
  for (const instance of instances) {
    if (isOutdated(instance, context)) await findRegressed(context, [instance]);
    if ((await runStep(instance, context)) === 'stopped') isWhole = false;
    // trouble in one namespace keeps no other one from its protection
    if (!isWhole && (!isShielded || context.drain.active)) break;
  }
  if (!isWhole) return false;
  if (step.forEach !== undefined && !hasEnded(context.recorder.state.steps[step.id]))
    await context.recorder.record({
      type: 'step.ended',
      step: step.id,
      end: 'done',
      because: `${instances.length} keys`,
    });
  return true;
}

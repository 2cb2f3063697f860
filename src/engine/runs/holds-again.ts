import { hasEnded } from '../../journal/fold.ts';
import { changesOf } from '../../model/plan.ts';
import type { Step } from '../../model/runbook.ts';
import { type Instance, leftOutBecause } from '../planning/environment.ts';
import { actionOf, lookAt, plannedStepOf } from '../planning/look.ts';
import { stepsBefore } from '../planning/steps-before.ts';
import { endsOf, isHoldOver, wasDone } from '../steps/hold-span.ts';
import type { RunContext } from '../steps/run-context.ts';
import { endedInstances, isTakenFurther, regress, warn } from './regressed.ts';

/**
 * Some of the `regressed` steps may put data in place again, after later steps have ended the holds that kept others away. This marks each such
 * hold to be done again, and the step that ends it. It warns of a hold that the run could not end again. Returns the holds that it has marked.
 */
export async function markHoldsAgain(regressed: readonly Instance[], context: RunContext): Promise<Instance[]> {
  const marked: Instance[] = [];
  for (const instance of regressed) {
    const over = endedHolds(instance, context);
    if (over.length === 0 || isLeftOut(instance, context) || (await wantedBy(instance, context)) === undefined)
      continue;
    const [again, left]: [Instance[], Instance[]] = [[], []];
    for (const hold of over) {
      const wanted = await wantedBy(hold, context);
      if (wanted === undefined) continue;
      // the step that ends the hold must surely run again: it is unfinished, or it has ended the hold before
      const isTakenBack =
        endsOf(hold, context.recorder.state).some((end) => !hasEnded(end)) ||
        wanted.some((change) => isTakenFurther(change, hold, context));
      (isTakenBack && canEndAgain(hold, context) ? again : left).push(hold);
    }
    for (const hold of again.filter(({ id }) => context.recorder.state.steps[id]?.regressed === undefined)) {
      await mark(hold, instance, context);
      marked.push(hold);
    }
    await tell(instance, { again, left }, context);
  }
  return marked;
}

/** The holds that began before this step and ended after it, where it puts data in place. */
function endedHolds({ step }: Instance, context: RunContext): Instance[] {
  const { runbook, recorder, planning } = context;
  if (actionOf(planning.catalogue, step.uses).recovers === undefined) return [];
  const before = stepsBefore(step, runbook.phases);
  const ended = endedInstances(context);
  const after = new Set(
    runbook.phases.flatMap(({ steps }) => steps).filter((one) => stepsBefore(one, runbook.phases).has(step.id)),
  );
  const isOver = (hold: Instance): boolean =>
    hold.step.until === undefined
      ? ended.some((one) => after.has(one.step) && undoes(one.step, hold.step, context))
      : [...after].some(({ id }) => id === hold.step.until) && isHoldOver(hold, recorder.state);
  return ended.filter((one) => before.has(one.step.id) && wasDone(recorder.state.steps[one.id]) && isOver(one));
}

function undoes(later: Step, earlier: Step, { planning: { catalogue } }: RunContext): boolean {
  const { establishes } = actionOf(catalogue, earlier.uses);
  return establishes !== undefined && actionOf(catalogue, later.uses).undoes === establishes;
}

/** The Changes that a step wants now. Undefined: it has nothing to do. */
async function wantedBy(instance: Instance, { environment, planning }: RunContext) {
  const planned = plannedStepOf(await lookAt(instance, environment(), planning), planning);
  return planned.effect === 'satisfied' ? undefined : changesOf(planned);
}

function isLeftOut({ id }: Pick<Instance, 'id'>, { skipNow = {} }: RunContext): boolean {
  return leftOutBecause(id, skipNow) !== undefined;
}

/** Not by a step that is left out, that has no keys, or whose command must not run twice. */
function canEndAgain(hold: Instance, context: RunContext): boolean {
  const { runbook, planning, recorder } = context;
  const end = runbook.phases.flatMap(({ steps }) => steps).find(({ id }) => id === hold.step.until);
  if (!end || actionOf(planning.catalogue, end.uses).kind === 'once' || isLeftOut(hold, context)) return false;
  return endsOf(hold, recorder.state).every(
    (one) => one.keys === undefined && !isLeftOut(one, context) && (wasDone(one) || !hasEnded(one)),
  );
}

async function mark(hold: Instance, { step }: Instance, context: RunContext): Promise<void> {
  const ends = endedInstances(context).filter((one) => one.step.id === hold.step.until);
  // the end first: a run that is killed between the two must not keep a hold that nothing ends
  for (const end of ends.filter(({ id }) => context.recorder.state.steps[id]?.regressed === undefined))
    await regress(end, `to be done again, after "${hold.step.title}"`, context);
  await regress(hold, `to be done again, before "${step.title}"`, context);
}

async function tell(
  { id, step }: Instance,
  { again, left }: Readonly<Record<'again' | 'left', readonly Instance[]>>,
  context: RunContext,
): Promise<void> {
  const titles = (holds: readonly Instance[]): string =>
    [...new Set(holds.map((one) => `"${one.step.title}"`))].join(', ');
  if (again.length > 0)
    await warn(`"${step.title}" has to be done again. So the run first asks to repeat: ${titles(again)}`, id, context);
  if (left.length > 0)
    await warn(
      `NOT REPEATED: ${titles(left)}. So others may act while "${step.title}" runs again. To stop them first, abort this run and begin a new one`,
      id,
      context,
    );
}

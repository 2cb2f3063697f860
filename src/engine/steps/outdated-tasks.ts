import type { ChangeState } from '../../journal/fold.ts';
import { isTask } from '../../model/change.ts';
import { baseOf, type Instance } from '../planning/environment.ts';
import { actionOf } from '../planning/look.ts';
import { stepsBefore } from '../planning/steps-before.ts';
import type { RunContext } from './run-context.ts';
import { doneChangesOf } from './verdict.ts';

type Parts = Pick<RunContext, 'recorder' | 'runbook' | 'planning'>;

/**
 * The to-dos of this step that were done before an earlier step put other data in place, as after a corrected `--choose`. What a person has
 * looked at then is no longer there. So they do not count, and are asked again.
 */
export function outdatedTasks(instance: Instance, context: Parts): ChangeState[] {
  const tasks = doneChangesOf(instance, context).filter(({ begun }) => isTask(begun.change));
  const placed = tasks.length === 0 ? 0 : dataPlacedAt(instance, context);
  return tasks.filter(({ seq }) => seq < placed);
}

/** The line of the journal at which a step before this one has last put data in place; 0 where none has. */
export function dataPlacedAt({ step }: Instance, { recorder, runbook, planning }: Parts): number {
  const before = stepsBefore(step, runbook.phases);
  const recovering = runbook.phases
    .flatMap(({ steps }) => steps)
    .filter(({ id, uses }) => before.has(id) && actionOf(planning.catalogue, uses).recovers !== undefined);
  const written = Object.values(recorder.state.steps)
    .filter(({ id }) => recovering.some((one) => one.id === baseOf(id)))
    .map(
      ({ changes }) => changes.findLast(({ outcome }) => outcome === 'done' || outcome === 'settled-done')?.seq ?? 0,
    );
  return Math.max(0, ...written);
}

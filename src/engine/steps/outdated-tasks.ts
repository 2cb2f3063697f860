import type { ChangeState } from '../../journal/fold.ts';
import { isTask } from '../../model/change.ts';
import { baseOf, type Instance } from '../planning/environment.ts';
import { actionOf } from '../planning/look.ts';
import { stepsBefore } from '../planning/steps-before.ts';
import type { RunContext } from './run-context.ts';
import { doneChangesOf } from './verdict.ts';

/**
 * The to-dos of this step that were done before an earlier step put other data in place, as after a corrected `--choose`. What a person has
 * looked at then is no longer there. So they do not count, and are asked again.
 */
export function outdatedTasks(
  instance: Instance,
  { recorder, runbook, planning }: Pick<RunContext, 'recorder' | 'runbook' | 'planning'>,
): ChangeState[] {
  const tasks = doneChangesOf(instance, { recorder }).filter(({ begun }) => isTask(begun.change));
  if (tasks.length === 0) return [];
  const before = stepsBefore(instance.step, runbook.phases);
  const recovering = runbook.phases
    .flatMap(({ steps }) => steps)
    .filter(({ id, uses }) => before.has(id) && actionOf(planning.catalogue, uses).recovers !== undefined);
  const written = Object.values(recorder.state.steps)
    .filter(({ id }) => recovering.some((step) => step.id === baseOf(id)))
    .map(({ changes }) => changes.at(-1)?.seq ?? 0);
  return tasks.filter(({ seq }) => seq < Math.max(...written));
}

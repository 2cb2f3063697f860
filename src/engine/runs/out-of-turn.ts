import { isOpen, type Plan, type PlannedStep, stepsOf } from '../../model/plan.ts';
import type { Runbook } from '../../model/runbook.ts';
import { baseOf } from '../planning/environment.ts';
import { stepsBefore } from '../planning/steps-before.ts';

/** The first step that comes before this one in the runbook, has work left, and is no protection. Undefined: only protection comes before it. */
export function overtakenBy(
  { id }: PlannedStep,
  plan: Plan,
  { phases }: Pick<Runbook, 'phases'>,
): PlannedStep | undefined {
  const all = phases.flatMap(({ steps }) => steps);
  const step = all.find((one) => one.id === baseOf(id));
  const before = new Set(step && stepsBefore(step, phases));
  // a task that is due later holds nothing up
  for (const { id: task, dueBefore } of all)
    if (dueBefore !== undefined && dueBefore !== step?.id && !before.has(dueBefore)) before.delete(task);
  return stepsOf(plan).find((one) => before.has(baseOf(one.id)) && !one.protects && isOpen(one));
}

/** The author may rely on the order: a snapshot after a stop, for example. Undefined where none of these steps overtakes another. */
export function outOfTurnText(
  steps: readonly PlannedStep[],
  plan: Plan,
  runbook: Pick<Runbook, 'phases'>,
): string | undefined {
  const early = steps.flatMap((step) => {
    const other = overtakenBy(step, plan, runbook);
    return other ? `"${step.title}" runs before "${other.title}"` : [];
  });
  return early.length === 0 ? undefined : `Protection does not wait, so the order changes: ${early.join('; ')}`;
}

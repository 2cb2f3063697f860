import { type Plan, type PlannedStep, stepsOf } from '../../model/plan.ts';
import { baseOf } from '../planning/environment.ts';
import { unusedYes } from '../questions/standing-answers.ts';
import type { RunContext } from '../steps/run-context.ts';
import type { DriveRequest } from './drive.ts';
import { overtakenBy } from './out-of-turn.ts';
import { lackingOf, protectionIn } from './protect-first.ts';

/**
 * A resume asks about the plan again if a right has come or gone, a step was left out, or the runbook was edited. Returns the protection
 * that somebody has approved already, and that must not wait for that answer. Empty where an earlier yes will answer the question.
 */
export async function approvedProtectionIn(
  plan: Plan,
  context: RunContext,
  request: DriveRequest,
): Promise<readonly PlannedStep[]> {
  const { missing, blocked } = lackingOf(plan, context, request);
  const unused = unusedYes({ ...context, operator: context.asker.operator });
  if (unused && (unused.kind === 'confirm' || missing.length > 0)) return [];
  const isApproved = ({ id }: PlannedStep): boolean => context.approvals.of(id, baseOf(id)).items.length > 0;
  if (!stepsOf(plan).some(isApproved)) return [];
  const mayOvertake =
    missing.length + blocked.length > 0 || context.recorder.state.answers.some(({ kind }) => kind === 'protect');
  const steps = await protectionIn(plan, request);
  return steps.filter((step) => isApproved(step) && (mayOvertake || !overtakenBy(step, plan, request.runbook)));
}

import { hasEnded } from '../../journal/fold.ts';
import { isDrctlError } from '../../model/errors.ts';
import type { Phase } from '../../model/runbook.ts';
import { type Instance, instancesOf, leftOutBecause } from '../planning/environment.ts';
import { isProtecting, onlyKeeps } from '../planning/look.ts';
import type { RunContext } from '../steps/run-context.ts';
import { runStep } from '../steps/step.ts';
import { allEnded, beginInTurn, isFence } from './lanes.ts';

/** The protecting steps with approved Changes that have not ended, and are not left out. */
export function approvedSteps(phases: readonly Phase[], context: RunContext): Instance[] {
  const { approvals, environment, planning, recorder, skip } = context;
  const { steps } = recorder.state;
  return phases
    .flatMap((phase) => phase.steps)
    .filter(({ id }) => approvals.ofAll(id).some(({ items }) => items.length > 0))
    .flatMap((step) => {
      const instances = instancesOf(step, environment(), planning.expressions, steps[step.id]?.keys);
      return 'waitsFor' in instances ? [] : instances;
    })
    .filter(({ id, step }) => approvals.of(id, step.id).items.length > 0 && !hasEnded(steps[id]))
    .filter((one) => leftOutBecause(one.id, skip) === undefined && isProtecting(one, environment(), planning));
}

/**
 * An error is about to end the run before its first step: another run has the Lease, or AWS or a hub cannot be reached. A deletion does not
 * wait for that. So this first keeps the volumes and snapshots that were approved, which needs only their cluster.
 */
export async function keepInSpiteOf(error: unknown, phases: readonly Phase[], context: RunContext): Promise<void> {
  if (isFence(error) || isDrctlError(error, 'WrongCluster') || context.drain.active) return;
  const steps = approvedSteps(phases, context).filter(({ step }) => onlyKeeps(step));
  if (steps.length === 0) return;
  const isOver = context.drain.protecting();
  try {
    await context.identity.verifyOnly(['cluster']);
    await allEnded(await beginInTurn(steps, async (one) => (await runStep(one, context)) !== 'stopped', context));
  } catch (second) {
    // the first error is the one that the person has to hear. The end names what is not kept
    if (isFence(second) || !isDrctlError(second)) throw second;
  } finally {
    isOver();
  }
}

import { hasEnded } from '../../journal/fold.ts';
import { isDrctlError } from '../../model/errors.ts';
import type { Phase } from '../../model/runbook.ts';
import { PROTECTION_WAITS } from '../../ports/read-world.ts';
import { type Instance, instancesOf, leftOutBecause } from '../planning/environment.ts';
import { isProtecting, onlyKeeps } from '../planning/look.ts';
import type { RunContext } from '../steps/run-context.ts';
import { runStep } from '../steps/step.ts';
import { allEnded, isFence } from './lanes.ts';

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
  if (!isFence(error) && !isDrctlError(error, 'WrongCluster')) await keepApproved(phases, context);
}

/** The same while `work` hangs. Returns its result once both have ended. */
export async function keepIfSlow<T>(work: Promise<T>, phases: readonly Phase[], context: RunContext): Promise<T> {
  if (keepingIn(phases, context).length === 0) return work;
  const over = new AbortController();
  void Promise.allSettled([work]).then(() => over.abort());
  await context.clock.sleep(PROTECTION_WAITS, over.signal);
  if (!over.signal.aborted) await keepApproved(phases, context);
  return work;
}

function keepingIn(phases: readonly Phase[], context: RunContext): Instance[] {
  return approvedSteps(phases, context).filter(({ step }) => onlyKeeps(step));
}

async function keepApproved(phases: readonly Phase[], context: RunContext): Promise<void> {
  const steps = keepingIn(phases, context);
  if (steps.length === 0 || context.drain.active) return;
  const isOver = context.drain.protecting();
  try {
    await context.identity.verifyOnly(['cluster']);
    // side by side: one of them may wait for the cloud after its Changes
    await allEnded(steps.map(async (one) => (await runStep(one, context)) !== 'stopped'));
  } catch (error) {
    // the person has to hear what stops the run. The end names what is not kept
    if (isFence(error) || !isDrctlError(error)) throw error;
  } finally {
    isOver();
  }
}

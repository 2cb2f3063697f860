import { isDrctlError } from '../../model/errors.ts';
import { changesOf, type PlannedStep } from '../../model/plan.ts';
import { spentChanges } from '../../journal/fold.ts';
import { withinBudget } from '../planning/budget.ts';
import type { RunContext } from './run-context.ts';
import { verdictOn } from './verdict.ts';
import type { Instance } from '../planning/environment.ts';
import { performItems } from '../performing/execute.ts';
import { foreseenStep } from '../planning/foreseen.ts';
import { lookAt, onlyKeeps, plannedStepOf } from '../planning/look.ts';
import { Patience } from '../time.ts';
import { settleLost } from './settle-lost.ts';
import { recover } from './trouble.ts';

/** Once per batch that writes, through the client that writes: who answers there, and that the cluster is this run's. */
export async function sureOfCluster(
  instance: Instance,
  planned: Pick<PlannedStep, 'protects' | 'items'>,
  patience: Patience,
  context: RunContext,
): Promise<boolean> {
  const endpoints = [...new Set(changesOf(planned).map(({ object }) => object.endpoint))];
  for (;;) {
    try {
      await (planned.protects ? context.identity.verifyOnly(endpoints) : context.identity.verify());
      if (!onlyKeeps(instance.step)) await context.lease.hold();
      return true;
    } catch (error) {
      if (isDrctlError(error, 'ClusterBusy')) {
        context.drain.start({ is: 'driven', because: error.message }, instance.id);
        return false;
      }
      if (!(await recover(instance, error, patience, context))) return false;
    }
  }
}

/** A hold that broke: what its plan says, on the yes just given. Whether it holds then is for whoever asked to look at. */
export async function reestablish(instance: Instance, context: RunContext): Promise<void> {
  const patience = new Patience(context.clock, context.asker);
  if ((await settleLost(instance, patience, context)) !== 'settled') return;
  const look = await lookAt(instance, context.environment(), context.planning);
  if (look.found.effect !== 'changes') return;
  const planned = await foreseenStep(plannedStepOf(look, context.planning), context.planning);
  if (!verdictOn(planned, instance, context).covered) return;
  if (!(await sureOfCluster(instance, planned, patience, context))) return;
  withinBudget(changesOf(planned), spentChanges(context.recorder.state), context.runbook.budget);
  const result = await performItems(instance.id, planned.items, context.executor, { isUrgent: true });
  if (result.trouble) await recover(instance, result.trouble, patience, context);
}

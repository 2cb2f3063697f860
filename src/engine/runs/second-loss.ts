import { isEditedSince } from '../../journal/edits.ts';
import { UNDONE } from '../../model/journal.ts';
import { changesOf } from '../../model/plan.ts';
import { drctlCommand } from '../../model/quote.ts';
import { shortRun } from '../../model/short-run.ts';
import { baseOf, type Instance, leftOutBecause } from '../planning/environment.ts';
import { actionOf, lookAt, plannedStepOf } from '../planning/look.ts';
import { stepsBefore } from '../planning/steps-before.ts';
import type { RunContext } from '../steps/run-context.ts';

/**
 * A step has brought data back, users have worked with it, and it is gone again. The run still has the incident start of the first loss. So it would
 * choose snapshots and backups by the wrong time, and understate what is lost. A run has one incident start, so it pauses.
 */
export async function pauseAfterSecondLoss(instance: Instance, context: RunContext): Promise<void> {
  if (!mayBeSecondLoss(instance, context)) return;
  const planned = plannedStepOf(await lookAt(instance, context.environment(), context.planning), context.planning);
  // a step that is blocked asks by itself, and comes here again once it has Changes
  if (changesOf(planned).length === 0) return;
  const abort = drctlCommand('abort', shortRun(context.recorder.run), '--because', 'REASON');
  const because = `what "${instance.step.title}" had brought back is no longer in place. That is a SECOND incident, and this run goes by the start of the first. Begin a new run, with the start of the second as --incident-start. First end this one: ${abort}`;
  context.drain.start({ is: 'paused', because }, instance.id);
}

function mayBeSecondLoss({ id, step }: Instance, { recorder, runbook, planning, skipNow = {} }: RunContext): boolean {
  const state = recorder.state.steps[id];
  if (state?.regressed === undefined || state.regressed === UNDONE || planning.impactAt === undefined) return false;
  if (actionOf(planning.catalogue, step.uses).recovers === undefined) return false;
  const [written, ended] = [state.changes.at(-1)?.seq ?? Infinity, state.endedSeq ?? 0];
  if (isEditedSince(recorder.state, step.id, ended) || leftOutBecause(id, skipNow) !== undefined) return false;
  const before = stepsBefore(step, runbook.phases);
  const holds = runbook.phases.flatMap(({ steps }) => steps).filter((one) => before.has(one.id));
  const wasOpened = Object.values(recorder.state.steps).some(
    (one) =>
      holds.some(({ until }) => until === baseOf(one.id)) &&
      Math.max(one.endedSeq ?? 0, one.changes.at(-1)?.seq ?? 0) > written,
  );
  // a volume or backup that a person has named since is reason enough for the step to act
  return (
    wasOpened && !recorder.lines().some(({ seq, event }) => seq > ended && 'told' in event && event.told !== undefined)
  );
}

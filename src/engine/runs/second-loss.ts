import { isEditedSince } from '../../journal/edits.ts';
import { UNDONE } from '../../model/journal.ts';
import { changesOf } from '../../model/plan.ts';
import { drctlCommand } from '../../model/quote.ts';
import { shortRun } from '../../model/short-run.ts';
import { baseOf, type Instance, leftOutBecause } from '../planning/environment.ts';
import { actionOf, lookAt, plannedStepOf } from '../planning/look.ts';
import { stepsBefore } from '../planning/steps-before.ts';
import type { RunContext } from '../steps/run-context.ts';
import { warn } from './regressed.ts';

/**
 * A step has brought data back, users have worked with it, and it is gone again. The run still has the incident start of the first loss. So it would
 * choose snapshots and backups by the wrong time, and understate what is lost. A run has one incident start, so it pauses.
 * Without holds, nothing tells whether users were let in. Somebody may only have deleted a bad restore, so the run warns.
 */
export async function noticeSecondLoss(instance: Instance, context: RunContext): Promise<void> {
  const users = isLostAgain(instance, context) ? usersSince(instance, context) : 'kept out';
  if (users === 'kept out') return;
  const planned = plannedStepOf(await lookAt(instance, context.environment(), context.planning), context.planning);
  // a step that is blocked asks by itself, and comes here again once it has Changes
  if (changesOf(planned).length === 0) return;
  const abort = drctlCommand('abort', shortRun(context.recorder.run), '--because', 'REASON');
  const title = `"${instance.step.title}"`;
  const advice = `a SECOND incident, and this run goes by the start of the first. Begin a new run, with the start of the second as --incident-start. First end this one: ${abort}`;
  if (users === 'unknown')
    return warn(
      `${title} has to bring data back once more. If users had it back and lost it again, that is ${advice}`,
      instance.id,
      context,
    );
  const because = `what ${title} had brought back is no longer in place. That is ${advice}`;
  context.drain.start({ is: 'paused', because }, instance.id);
}

function isLostAgain({ id, step }: Instance, { recorder, planning, skipNow = {} }: RunContext): boolean {
  const state = recorder.state.steps[id];
  if (state?.regressed === undefined || state.regressed === UNDONE || planning.impactAt === undefined) return false;
  if (actionOf(planning.catalogue, step.uses).recovers === undefined || state.changes.length === 0) return false;
  const ended = state.endedSeq ?? 0;
  if (isEditedSince(recorder.state, step.id, ended) || leftOutBecause(id, skipNow) !== undefined) return false;
  // a volume or backup that a person has named since is reason enough for the step to act
  return !recorder.lines().some(({ seq, event }) => seq > ended && 'told' in event && event.told !== undefined);
}

/** Whether a hold before this step has ended since the step last wrote. */
function usersSince({ id, step }: Instance, { recorder, runbook }: RunContext): 'let in' | 'kept out' | 'unknown' {
  const { steps } = recorder.state;
  const before = stepsBefore(step, runbook.phases);
  const ends = runbook.phases
    .flatMap((phase) => phase.steps)
    .flatMap((one) => (before.has(one.id) ? (one.until ?? []) : []));
  if (ends.length === 0) return 'unknown';
  const written = steps[id]?.changes.at(-1)?.seq ?? 0;
  const isOpened = Object.values(steps).some(
    (one) => ends.includes(baseOf(one.id)) && Math.max(one.endedSeq ?? 0, one.changes.at(-1)?.seq ?? 0) > written,
  );
  return isOpened ? 'let in' : 'kept out';
}

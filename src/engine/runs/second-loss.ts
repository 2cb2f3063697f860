import { isEditedSince } from '../../journal/edits.ts';
import { doneChanges } from '../../journal/fold.ts';
import { UNDONE } from '../../model/journal.ts';
import { drctlCommand } from '../../model/quote.ts';
import { shortRun } from '../../model/short-run.ts';
import { baseOf, type Instance, leftOutBecause } from '../planning/environment.ts';
import { actionOf, lookAt } from '../planning/look.ts';
import { stepsBefore } from '../planning/steps-before.ts';
import type { RunContext } from '../steps/run-context.ts';

/**
 * A step has brought data back, later steps have let others at it, and it is gone again. The incident start of the run is then that of the first
 * loss: snapshots, backups and what is called lost would all go by the wrong time. A run has one incident start, so this returns why it cannot go on.
 */
export async function secondLossText(instance: Instance, context: RunContext): Promise<string | undefined> {
  const { recorder, runbook, planning, skipNow = {} } = context;
  const { id, step } = instance;
  const state = recorder.state.steps[id];
  if (state?.regressed === undefined || state.regressed === UNDONE || doneChanges(state).length === 0) return undefined;
  if (actionOf(planning.catalogue, step.uses).recovers === undefined || planning.impactAt === undefined)
    return undefined;
  const ended = state.endedSeq ?? 0;
  if (isEditedSince(recorder.state, step.id, ended) || leftOutBecause(id, skipNow) !== undefined) return undefined;
  const steps = runbook.phases.flatMap((phase) => phase.steps);
  const before = stepsBefore(step, runbook.phases);
  const ends = new Set(steps.flatMap((one) => (before.has(one.id) ? (one.until ?? []) : [])));
  const isOpened = Object.values(recorder.state.steps).some(
    (one) => ends.has(baseOf(one.id)) && Math.max(one.endedSeq ?? 0, one.changes.at(-1)?.seq ?? 0) > ended,
  );
  // a volume or backup that a person has named since is reason enough for the step to act
  const isTold = recorder.lines().some(({ seq, event }) => seq > ended && 'told' in event && event.told !== undefined);
  if (!isOpened || isTold) return undefined;
  if ((await lookAt(instance, context.environment(), planning)).found.effect === 'satisfied') return undefined;
  const abort = drctlCommand('abort', shortRun(recorder.run), '--because', 'REASON');
  return `what "${step.title}" had brought back is no longer in place. That is a SECOND incident, and this run goes by the start of the first. Begin a new run, with the start of the second as --incident-start. First end this one: ${abort}`;
}

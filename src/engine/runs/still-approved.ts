import { deedsOf } from '../../changes/deeds.ts';
import { doneChanges, hasEnded } from '../../journal/fold.ts';
import type { Change } from '../../model/change.ts';
import { digestOf } from '../../model/digest.ts';
import { labelOf } from '../../model/object-ref.ts';
import { baseOf } from '../planning/environment.ts';
import { APPROVING } from '../questions/asker.ts';
import { refusalOf, stands } from '../questions/standing-answers.ts';
import type { RunContext } from '../steps/run-context.ts';

/**
 * On resume: what somebody has said yes to at a step, or has chosen, and what is not done yet. Nobody is asked again, so the person who resumes is told.
 */
export function tellOfApproved(
  context: Pick<RunContext, 'approvals' | 'asker' | 'clock' | 'host' | 'recorder' | 'runbook'>,
): void {
  const { approvals, asker, clock, host, recorder, runbook } = context;
  const { state } = recorder;
  const titles = new Map(runbook.phases.flatMap(({ steps }) => steps).map(({ id, title }) => [id, title]));
  const standing = state.answers.filter((one) => stands(one, state, { clock, operator: asker.operator }));
  const agreed = standing.filter(({ answer }) => APPROVING.has(answer.value));
  for (const [step, { answer }] of new Map(
    standing.filter(({ kind }) => kind === 'choice').map((one) => [one.step, one]),
  )) {
    if (step === undefined || hasEnded(state.steps[step]) || answer.value === 'no') continue;
    const because = `${answer.by} has answered "${answer.value}" to "${titles.get(step) ?? step}". The run goes on with that answer`;
    host.tell({ code: 'warning', level: 'warning', step, data: { because } });
  }
  // an earlier step may have done a part of it
  const done = new Set(Object.values(state.steps).flatMap((step) => doneChanges(step).map(keyOf)));
  for (const step of new Set(agreed.flatMap((one) => one.step ?? []))) {
    if (!titles.has(baseOf(step)) || hasEnded(state.steps[step]) || refusalOf(step, context)) continue;
    const left = approvals
      .of(step, baseOf(step))
      .items.flatMap((item) => [...item.changes])
      .filter((change) => !done.has(keyOf(change)));
    if (left.length === 0) continue;
    const because = `this was approved before, and asks again only if it has changed: ${titles.get(step) ?? step}. At most: ${deedsOf(
      left,
    )
      .map(({ text }) => text)
      .join('. ')}`;
    host.tell({ code: 'warning', level: 'warning', step, data: { because } });
  }
}

function keyOf({ kind, object, after }: Change): string {
  return `${kind} ${labelOf(object)} ${digestOf(after)}`;
}

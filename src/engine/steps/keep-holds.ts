import { otherWriterOf } from '../../inventory/writer.ts';
import { UNDONE } from '../../model/journal.ts';
import { labelOf } from '../../model/object-ref.ts';
import { changesOf, type PlannedStep } from '../../model/plan.ts';
import { alone } from '../questions/approvals.ts';
import type { RunContext } from './run-context.ts';
import type { Instance } from '../planning/environment.ts';
import { foreseenStep } from '../planning/foreseen.ts';
import { actionOf, lookAt, plannedStepOf } from '../planning/look.ts';
import { tellNews } from './news.ts';
import { reestablish } from './reestablish.ts';
import { DEFAULT_TIMEOUT, Patience } from '../time.ts';
import { recover } from './trouble.ts';
import { verdictOn } from './verdict.ts';

/** Resolves when every hold but `own` is as it should be, or a person has said to go on. One at a time. */
export function keepHolds(context: RunContext, own?: string): Promise<void> {
  const { holds } = context;
  return holds.inTurn(async () => {
    // the run may pause at the first one that is broken: a tag that is missing must not hide a deployer that runs again
    const isMark = ({ step }: Instance): boolean =>
      actionOf(context.planning.catalogue, step.uses).establishes === 'mark';
    for (const instance of holds.kept.toSorted((a, b) => Number(isMark(a)) - Number(isMark(b))))
      if (instance.id !== own) await holds.judge(instance.id, (broken) => keepOne(instance, context, broken));
  });
}

async function keepOne(instance: Instance, context: RunContext, broken: () => void): Promise<void> {
  const patience = new Patience(context.clock, context.asker);
  const waiting = new Patience(context.clock, context.asker);
  let restoring = false;
  while (!context.drain.active && context.holds.kept.includes(instance)) {
    const look = await lookAt(instance, context.environment(), context.planning);
    if (look.cannotSee) {
      // Whether it holds is not known: nobody writes meanwhile.
      broken();
      if (!(await recover(instance, look.cannotSee, patience, context))) return;
      continue;
    }
    patience.restore();
    await tellNews(look.found, instance.id, context);
    if (look.found.effect === 'satisfied') {
      if (restoring) context.host.tell({ code: 'hold.restored', level: 'info', step: instance.id, data: {} });
      return;
    }
    broken();
    const planned = await foreseenStep(plannedStepOf(look, context.planning), context.planning);
    const isLeft = changesOf(planned).length > 0;
    // one yes covers all batches of what was shown: a freeze goes from the roots down
    const isApproved = restoring && (!isLeft || verdictOn(planned, instance, context).covered);
    if (!isApproved || waiting.elapsed >= DEFAULT_TIMEOUT) {
      restoring = await askWhatNow(planned, instance, context);
      continue;
    }
    await context.clock.sleep(waiting.nextPause(), context.drain.signal);
    if (isLeft && !context.drain.active) await reestablish(instance, context);
  }
}

/** True: it was established again, and is looked at once more. */
async function askWhatNow(planned: PlannedStep, instance: Instance, context: RunContext): Promise<boolean> {
  const { id, step } = instance;
  // what a person has undone with drctl is no alarm
  const isUndone = context.recorder.state.steps[id]?.regressed === UNDONE;
  if (!isUndone)
    context.host.tell({
      code: 'hold.broken',
      level: 'error',
      step: id,
      data: { because: planned.because, changes: changesOf(planned).length },
    });
  const since = isUndone
    ? 'then undone by drctl undo'
    : `has been changed since${planned.because === '' ? '' : ` (${planned.because})`}`;
  const change = isUndone ? undefined : changesOf(planned)[0];
  const who = change && (await otherWriterOf(change, context.planning.world));
  const by = change && who !== undefined ? `. ${labelOf(change.object)} may have been changed by ${who}` : '';
  const answer = await context.asker.ask({
    kind: 'hold',
    planned,
    about: { step: id, items: planned.items },
    text: `"${step.title}" was done, and ${since}${by}. Do it again?`,
    choices: [
      { value: 'again', label: 'Do it again now, with the changes above' },
      { value: 'go-on', label: 'Leave it as it is now, and go on', reason: true },
      { value: 'pause', label: 'Pause the run' },
    ],
    approves: alone(planned),
    urgent: !isUndone,
  });
  if (answer?.value === 'again') {
    await reestablish(instance, context);
    return true;
  }
  if (answer?.value === 'go-on') context.holds.giveUp(id);
  else context.drain.start({ is: 'paused', because: `"${step.title}" was done, and has been changed since` }, id);
  return false;
}

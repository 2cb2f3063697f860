import { type ChangeState, lostText } from '../../journal/fold-step.ts';
import { labelOf } from '../../model/object-ref.ts';
import { lostChanges } from '../../journal/fold.ts';
import type { RunContext } from './run-context.ts';
import { endStep } from './end-step.ts';
import type { Instance } from '../planning/environment.ts';
import { probeLost } from '../performing/execute.ts';
import type { Patience } from '../time.ts';
import { recover } from './trouble.ts';

/** `skipped`: a person left the step out. `stopped`: the run drains. */
export type Settled = 'settled' | 'skipped' | 'stopped';

/**
 * Changes whose outcome nobody wrote down, of an earlier process of this run or of a probe that could not look: found out
 * before anything else of the step is planned, so that none is sent a second time without a look.
 */
export async function settleLost(instance: Instance, patience: Patience, context: RunContext): Promise<Settled> {
  for (;;) {
    const lost = lostChanges(context.recorder.state.steps[instance.id]);
    if (lost.length === 0) return 'settled';
    // What was probed in vain already is a person's to say; the rest is looked at.
    const fresh = lost.filter((one) => one.outcome === undefined);
    const unknown = await probeLost(
      instance.id,
      fresh.map((one) => ({ begun: one.begun, sentAt: one.sentAt })),
      context.executor,
    );
    if (unknown === undefined) {
      if (!(await recover(instance, undefined, patience, context))) return 'stopped';
      continue;
    }
    patience.restore();
    for (const change of lostChanges(context.recorder.state.steps[instance.id])) {
      const settled = await settleUnknown(instance, change, context);
      if (settled !== 'settled') return settled;
    }
  }
}

/**
 * A Change that was sent and of which nobody knows what came of it: it can be neither probed nor safely repeated, so a
 * person looks and says. Never silently repeated (promise 7).
 */
async function settleUnknown(instance: Instance, lost: ChangeState, context: RunContext): Promise<Settled> {
  const { begun } = lost;
  const what = labelOf(begun.change.object);
  // a command outlives a process that is killed
  const mayGoOn =
    begun.change.risk === 'opaque' ? ' It may STILL BE RUNNING. Do not repeat it before it has ended.' : '';
  const answer = await context.asker.ask({
    kind: 'settle',
    step: instance.id,
    about: { change: begun.id, digest: begun.digest },
    text: `${what}: ${lostText(lost)}.${mayGoOn} Check it yourself. Was it done?`,
    choices: [
      { value: 'done', label: 'it was done', reason: true },
      { value: 'redo', label: 'it was not done: do it again', reason: true },
      { value: 'accept', label: 'it does not matter: go on', reason: true },
      { value: 'skip', label: 'leave this step out', reason: true },
      { value: 'pause', label: 'pause the run' },
    ],
  });
  if (!answer || answer.value === 'pause') {
    context.drain.start({ is: 'settle', because: `${what}: unknown outcome, needs \`drctl set-result\`` }, begun.id);
    return 'stopped';
  }
  const outcome = answer.value === 'redo' ? 'settled-redo' : 'settled-done';
  await context.recorder.record({
    type: 'changes.ended',
    step: instance.id,
    results: [{ id: begun.id, outcome, because: `${answer.by}: ${answer.because ?? answer.value}` }],
  });
  if (answer.value !== 'skip') return 'settled';
  await endStep(instance, 'skipped', answer.because ?? 'left out', context);
  return 'skipped';
}

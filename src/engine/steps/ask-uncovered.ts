import type { StepState } from '../../journal/fold.ts';
import { deedsOf } from '../../changes/deeds.ts';
import { otherWriterOf } from '../../inventory/writer.ts';
import type { Change } from '../../model/change.ts';
import { labelOf, objectKeyOf } from '../../model/object-ref.ts';
import { counted } from '../../model/counted.ts';
import type { Choice } from '../../model/question.ts';
import type { Gate } from '../../model/runbook.ts';
import { changesOf, type PlannedStep } from '../../model/plan.ts';
import { drctlCommand } from '../../model/quote.ts';
import { shortRun } from '../../model/short-run.ts';
import { UNDONE } from '../../model/journal.ts';
import { alone } from '../questions/approvals.ts';
import { choiceBehind, type Chosen } from '../questions/choose-again.ts';
import { sameEffect, type Verdict } from '../planning/cover.ts';
import { unknownText } from '../planning/foreseen.ts';
import { refusalOf } from '../questions/standing-answers.ts';
import { endStep } from './end-step.ts';
import type { StepLoop } from './step-loop.ts';
import { doneChangesOf, verdictOn } from './verdict.ts';

/** Whether the step may do what it now plans; where nobody has said yes to that, they are asked. */
export async function isCovered(planned: PlannedStep, loop: StepLoop): Promise<'covered' | 'ended' | 'stopped'> {
  const { instance, context } = loop;
  const verdict = verdictOn(planned, instance, context);
  const refusal = verdict.covered ? refusalOf(instance.id, context) : undefined;
  if (verdict.covered && !loop.regressed && !refusal) return 'covered';
  if (verdict.covered && !refusal && isFirstWork(loop)) return begunAgain(loop);
  const chosen = choiceBehind(instance.step, context.runbook, context.recorder.state);
  const without = drctlCommand('resume', shortRun(context.recorder.run), '--skip', instance.id, '--because', 'REASON');
  const wasShown = context.approvals.of(instance.id, instance.step.id).items.length > 0;
  const doubt = verdict.covered ? '' : unknownText(verdict.changes);
  const back = await changedBackText(verdict.covered ? changesOf(planned) : verdict.changes, loop);
  const answer = await context.asker.ask({
    kind: !verdict.covered && verdict.why === 'riskier' && !loop.regressed ? 'confirm' : 'moved',
    planned,
    about: {
      step: instance.id,
      changes: verdict.covered ? changesOf(planned) : verdict.changes,
      ...(loop.regressed && { regressed: true }),
      ...(refusal && { after: refusal.seq }),
    },
    text: loop.regressed
      ? regressedText(planned, context.recorder.state.steps[instance.id], back)
      : refusal
        ? `${planned.title}? ${refusal.answer.by} said no to this before`
        : `${doubt}${movedText(planned, verdict, chosen, wasShown)}${back}`,
    ...(context.heldUp.isWatched(instance.id) && { notes: { protects: true } }),
    ...(chosen && {
      notes: {
        whenNo:
          chosen.steps.length > 0
            ? 'Changes nothing. The run pauses; drctl resume lets you choose again'
            : `The run pauses. The earlier choice is not asked again. To continue without this change: ${without}`,
      },
    }),
    approves: alone(planned),
    unforeseen: doubt !== '',
    ...(loop.regressed && { choices: choicesFor(instance.step.gate) }),
  });
  if (!answer) return 'stopped';
  if (answer.value === 'accept') {
    await endStep(instance, 'accepted', answer.because ?? 'accepted', context);
    return 'ended';
  }
  if (answer.value !== 'yes') {
    context.drain.start({ is: 'declined', because: `"no" at ${planned.title}; that change was not made` }, instance.id);
    return 'stopped';
  }
  if (!loop.regressed) return !deletesAnew(verdict, loop) || (await typedAgain(planned, loop)) ? 'covered' : 'stopped';
  return (await typedAgain(planned, loop)) ? begunAgain(loop) : 'stopped';
}

/** Who has undone what this step did, where it is to be done again: a yes alone would only repeat that. */
async function changedBackText(changes: readonly Change[], { instance, context }: StepLoop): Promise<string> {
  const done = Map.groupBy(doneChangesOf(instance, context), ({ begun }) => objectKeyOf(begun.change.object));
  const again = changes.find((one) =>
    done.get(objectKeyOf(one.object))?.some(({ begun }) => sameEffect(begun.change, one)),
  );
  const who = again && (await otherWriterOf(again, context.planning.world));
  return again && who !== undefined ? `. ${labelOf(again.object)} was changed back by ${who}` : '';
}

/** A step that is half done does not come to its gate again. */
function deletesAnew(verdict: Verdict, { instance, context }: StepLoop): boolean {
  const isBegun = (context.recorder.state.steps[instance.id]?.changes.length ?? 0) > 0;
  return isBegun && !verdict.covered && verdict.changes.some(({ risk }) => risk === 'destructive');
}

/** The step had nothing to do when it ended, and somebody has said yes to its changes since: nothing is done a second time. */
function isFirstWork({ instance, context }: StepLoop): boolean {
  const state = context.recorder.state.steps[instance.id];
  return (
    state?.changes.length === 0 &&
    context.approvals.of(instance.id, instance.step.id).since > (state.endedSeq ?? Infinity)
  );
}

async function begunAgain(loop: StepLoop): Promise<'covered'> {
  await loop.context.recorder.record({ type: 'step.began', step: loop.instance.id, when: true });
  loop.begunAgain();
  return 'covered';
}

/** What wanted the name of the target the first time wants it again. False: the run drains. */
async function typedAgain(planned: PlannedStep, { instance, context }: StepLoop): Promise<boolean> {
  const { gate } = instance.step;
  if (!wantsName(gate)) return true;
  const after = context.recorder.state.steps[instance.id]?.endedSeq ?? 0;
  return context.asker.agrees(
    {
      kind: 'type-target',
      planned,
      about: { step: instance.id, changes: changesOf(planned), after },
      text: `Once more: ${gate.message ?? `${planned.title}?`}`,
      typed: context.target.name,
    },
    `"no" at ${planned.title}; it was not done again`,
  );
}

function choicesFor(gate: Gate | undefined): Choice[] {
  return [
    {
      value: 'yes',
      label: wantsName(gate) ? 'do it again, after you have typed the name of the target' : 'do it again',
    },
    { value: 'accept', label: 'leave it as it is', reason: true },
    { value: 'no', label: 'change nothing, and pause the run' },
  ];
}

function wantsName(gate: Gate | undefined): gate is Gate {
  return gate?.at === 'before' && gate.confirm === 'type-target';
}

function regressedText(planned: PlannedStep, before: StepState | undefined, back: string): string {
  const because = before?.regressed;
  const why =
    because === UNDONE
      ? 'and then undone by drctl undo'
      : 'and something has changed since: by a later step, a person, a program such as Argo CD, an edit, or --choose';
  const changes = changesOf(planned);
  const [first] = changes;
  const where = first ? `${changes.length > 1 ? ', the first' : ''} of ${labelOf(first.object)}` : '';
  if (before?.changes.length === 0 && back === '')
    return `${planned.title}: this had nothing to do at its turn, and something has changed since: by a person, a program, an edit, or --choose. Do it now (${counted(changes.length, 'change')}${where})?`;
  return `${planned.title}: this was done, ${why}${because === UNDONE ? '' : back}. Do it again (${counted(changes.length, 'change')}${where})?`;
}

function movedText(planned: PlannedStep, verdict: Verdict, chosen: Chosen | undefined, wasShown: boolean): string {
  if (verdict.covered) return planned.title;
  if (verdict.why === 'moved') return `${planned.title}? ${differenceText(planned, verdict.changes, wasShown)}`;
  return `${planned.title}? ${chosen ? `User ${chosen.answered.answer.by} chose "${chosen.answered.answer.value}": ${chosen.means}` : 'Only now is it known what that changes'}`;
}

/** Tells of the Changes that nobody has approved, without a last full stop. `wasShown`: an approved plan had other Changes of this step. */
export function differenceText(planned: PlannedStep, changes: readonly Change[], wasShown: boolean): string {
  if (!wasShown) return `The plan that you approved did not show this: ${counted(changes.length, 'change')}`;
  const deeds = deedsOf(changes)
    .slice(0, 2)
    .map(({ text }) => text);
  return `This step has changed since you first approved it. New or different: ${changes.length} of its ${counted(changesOf(planned).length, 'change')}. ${deeds.join('. ')}`;
}

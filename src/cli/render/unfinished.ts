import { baseOf } from '../../engine/planning/environment.ts';
import { doneChanges, hasEnded, lostChanges, type RunState, type StepState } from '../../journal/fold.ts';
import { titleOfStep } from '../../journal/step-title.ts';
import { numberAt } from '../../inventory/fields.ts';
import { type Change, isTask } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { UNDONE } from '../../model/journal.ts';
import { labelOf } from '../../model/object-ref.ts';
import { section } from './layout.ts';

/** Where a run rests: what is half done, which may keep a service down, and what is not done, where all is as before. */
export function unfinishedLines(state: RunState, width: number): string[] {
  const steps = Object.values(state.steps);
  const about = (label: string, which: (step: StepState) => boolean, what: (step: StepState) => string): string[] =>
    section(
      label,
      steps.filter(which).map((step) => `${titleOfStep(state, step.id)}${what(step)}.`),
      width,
    );
  return [
    ...about('HALF DONE', isHalfDone, (step) => `: ${farText(step)}${restText(state, step)}`),
    ...about(
      'NOT DONE',
      (step) => isUnchanged(state, step),
      (step) => `: ${whyUnchanged(state, step)}`,
    ),
    ...about(
      'DIFFERENT',
      // its open question is newer than that look
      ({ id, regressed }) =>
        regressed !== undefined &&
        !state.openQuestions.some(({ question }) => question.step === id && question.kind === 'trouble'),
      ({ regressed = '' }) =>
        `: ${regressed === UNDONE ? 'undone by drctl undo' : `at the last look it needed ${regressed}`}`,
    ),
  ];
}

/** Of a run that has ended. */
export function halfDoneLines(state: RunState, width: number): string[] {
  const texts = Object.values(state.steps)
    .filter(isHalfDone)
    .map((step) => `${titleOfStep(state, step.id)}: ${farText(step)}. The rest of this step is NOT done.`);
  return section('HALF DONE', texts, width);
}

/** What a run waits for, where the lines above do not say it. */
export function waitingTexts(state: RunState, waitingFor: readonly string[]): string[] {
  const said = Object.values(state.steps).filter((step) => isHalfDone(step) || isUnchanged(state, step));
  return waitingFor.filter((id) => !said.some((step) => step.id === id)).map((id) => `${titleOfStep(state, id)}.`);
}

function whyUnchanged({ answers }: RunState, { id, changes }: StepState): string {
  if (changes.some(({ begun }) => !isTask(begun.change))) return 'it was tried, without success';
  const isDeclined = answers.findLast(({ step }) => step === id)?.answer.value === 'no';
  return isDeclined ? 'the answer was no' : 'it has changed nothing';
}

function isHalfDone(step: StepState): boolean {
  // a to-do that is asked again is open, and not done in part
  return !hasEnded(step) && doneChanges(step).filter((one) => !isTask(one)).length + lostChanges(step).length > 0;
}

/** A question that waits is listed by itself. A to-do that was answered while no process ran is done: the next one writes it down. */
function isUnchanged({ openQuestions, answers }: RunState, step: StepState): boolean {
  const isAnswered = answers.some((one) => one.step === step.id && one.answer.value === 'done');
  const isOpen = openQuestions.some(({ question }) => question.step === step.id);
  // a step that runs once for each of a list is told by its keys
  return step.keys === undefined && !hasEnded(step) && !isHalfDone(step) && !isOpen && !isAnswered;
}

function farText(step: StepState): string {
  const [done, lost] = [doneChanges(step).length, lostChanges(step).length];
  return [
    ...(done === 0 ? [] : [`${counted(done, 'change')} done`]),
    ...(lost === 0 ? [] : [`the result of ${counted(lost, 'change')} is not known`]),
    ...worstOf(doneChanges(step)),
  ].join('; ');
}

const NAMED = 3;

/** What the last change of each object has left gone or stopped. */
function worstOf(changes: readonly Change[]): string[] {
  const counts = ({ risk, before, after }: Change): boolean =>
    risk !== 'safe' || before === null || numberAt(after, 'spec', 'replicas') !== undefined;
  const last = [...new Map(changes.filter(counts).map((one) => [labelOf(one.object), one]))];
  const say = (word: string, is: (change: Change) => boolean): string[] => {
    const names = last.flatMap(([label, change]) => (is(change) ? label : []));
    const more = names.length > NAMED ? ` and ${names.length - NAMED} more` : '';
    return names.length === 0 ? [] : [`${word} ${names.slice(0, NAMED).join(', ')}${more}`];
  };
  return [
    ...say('deleted', ({ risk, after }) => risk === 'destructive' && after === null),
    ...say('stopped', ({ after }) => numberAt(after, 'spec', 'replicas') === 0),
  ];
}

function restText({ opened, replaced, steps }: RunState, { id }: StepState): string {
  if (replaced && !Object.hasOwn(opened?.stepDigests ?? {}, baseOf(id.replace(/:undo$/, ''))))
    return '. It was taken out of the runbook, so no resume does the rest. To go on with it, put it back';
  return steps[`${id}:undo`]
    ? ', and then an undo. A resume asks again if it has to repeat a change'
    : '. A resume does the rest that was approved without asking again. If a deletion was approved, it does that too';
}

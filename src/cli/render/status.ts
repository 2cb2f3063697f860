import { shortRun } from '../../model/short-run.ts';
import { isTask } from '../../model/change.ts';
import { doneChanges, hasEnded, lostChanges, type RunState, type StepState } from '../../journal/fold.ts';
import { titleOfStep } from '../../journal/step-title.ts';
import { counted } from '../../model/counted.ts';
import type { RunDriver } from '../../ports/run-store.ts';
import { isOver, outcomeText } from '../../model/outcome.ts';
import { lostIn } from '../../report/lost.ts';
import { columns, commandWrapped, headline, section, wrapped, type Look } from './layout.ts';
import { isUnproven, proofLines } from './proof.ts';
import { unfinishedLines } from './unfinished.ts';
import { labelOfRun, minuteText, momentText, sinceText, undoingText } from './words.ts';

export interface StatusLook extends Look {
  readonly now: number;
}

/** One run, as its journal says it: what it waits for comes first. */
export function statusText(run: string, state: RunState, held: RunDriver | undefined, look: StatusLook): string {
  const { opened } = state;
  const { width, now } = look;
  const name = shortRun(run);
  const place = opened ? `${labelOfRun(opened, state)}, run ${name}` : `run ${name}`;
  const steps = Object.values(state.steps);
  const lines = [
    ...headline(`${headOf(state, held)}  ${titleOf(state)}`, place, look),
    ...(state.endedElsewhere ? carriedLines(name, width) : []),
    ...wrapped([startText(state, now), `${stepsText(state)}.`, driverText(state, held, now)].join(' '), width),
    ...(state.because === '' ? [] : wrapped(`${state.outcome}: ${whyIn(state)}`, width)),
    ...(state.undoing === undefined ? [] : wrapped(undoingText(name, state.undoing), width)),
    ...(isStill(state, held) ? ['Continue:', ...commandWrapped(`drctl resume ${name}`, width, '')] : []),
    ...questionLines(name, state, look),
    ...(isOver(state) ? section('LOST', lostIn(state), width) : soFarLines(state, width)),
    ...section('NOT KNOWN', lostTexts(steps), width),
    ...(isStill(state, held)
      ? unfinishedLines(state, width)
      : section(state.outcome === 'running' ? 'NOW' : 'LEFT OPEN', nowTexts(state, now), width)),
    ...section('EXCEPTION', exceptionTexts(state), width),
    ...(state.proof
      ? [`PROOF     As it was at ${momentText(state.proof.at)}:`, ...proofLines(state.proof.findings, width)]
      : []),
  ];
  return `${lines.join('\n')}\n`;
}

function carriedLines(name: string, width: number): string[] {
  const text =
    'This run came from an archive, and this page is only what the archive says. Look at the cluster itself:';
  return [...wrapped(text, width), ...commandWrapped(`drctl verify ${name}`, width, '')];
}

/** For who takes over: the steps that a person was asked about are those that matter. */
function soFarLines(state: RunState, width: number): string[] {
  const asked = new Set(state.answers.map(({ step }) => step));
  const done = Object.values(state.steps).filter((step) => step.end === 'done' && step.regressed === undefined);
  const titles = done
    .filter((step) => asked.has(step.id) && doneChanges(step).some((change) => !isTask(change)))
    .map(({ id }) => titleOfStep(state, id));
  const others =
    Object.values(state.steps).filter((step) => hasEnded(step) && !step.id.includes('[')).length - titles.length;
  const all = [...titles, ...(others > 0 ? [counted(others, 'other step')] : [])];
  return [
    ...section('DONE', titles.length === 0 ? [] : [`${all.join(' · ')}.`], width),
    ...section(
      'LOST',
      done.flatMap(({ lost }) => (lost === undefined ? [] : `${lost}.`)),
      width,
    ),
  ];
}

/** Why it stands still. What a question says that is still open is not said twice. */
export function whyIn({ because, openQuestions, answers, numbers }: RunState): string {
  const said = openQuestions.find(({ question }) => because.includes(question.text));
  if (said) return because.replace(said.question.text, `question ${said.number}`);
  const given = answers.findLast(({ text }) => text !== '' && because.endsWith(`to answer: ${text}`));
  return given
    ? `${given.answer.by} has answered "${given.answer.value}" to question ${numbers[given.id] ?? ''}`
    : because;
}

export function titleOf({ opened }: RunState): string {
  return opened?.runbook.title ?? opened?.runbook.name ?? 'unknown';
}

function headOf(state: RunState, held: RunDriver | undefined): string {
  if (isInterrupted(state, held)) return 'INTERRUPTED';
  if (isUnproven(state)) return 'NOT PROVEN';
  // a to-do that is left open is not why a run has paused after a no
  const isDeclined = state.answers.at(-1)?.answer.value === 'no' && state.outcome === 'paused';
  const isWorking = state.outcome === 'running' && workingSteps(state).some((step) => !hasEnded(step));
  const open = state.openQuestions.filter(({ question }) => !(isDeclined || isWorking) || question.kind !== 'task');
  return open.length > 0 ? 'WAITS FOR YOU' : outcomeText(state).toUpperCase();
}

/** The journal says that it runs, and no process is there that could. */
function isInterrupted({ outcome }: RunState, held: RunDriver | undefined): boolean {
  return outcome === 'running' && (held === undefined || held.gone);
}

function isStill(state: RunState, held: RunDriver | undefined): boolean {
  return state.outcome === 'paused' || isInterrupted(state, held);
}

export function startText({ opened, openedAt = '' }: RunState, now: number): string {
  const started = `Started ${minuteText(openedAt, now)}.`;
  if (opened?.impactAt === undefined) return started;
  return `${sinceText(opened.impactAt, now)} since incident start. ${started}`;
}

/** Of all that the runbook has; one that runs once for each of a list counts once. */
export function stepsText({ opened, steps }: RunState): string {
  const ids = Object.keys(opened?.stepDigests ?? steps);
  const skipped = ids.filter((id) => steps[id]?.end === 'skipped').length;
  const done = ids.filter((id) => hasEnded(steps[id])).length - skipped;
  return `${done} of ${counted(ids.length, 'step')} done${skipped === 0 ? '' : `, ${skipped} skipped`}`;
}

function driverText({ outcome, updatedAt }: RunState, held: RunDriver | undefined, now: number): string {
  if (!held) return `No process works on it. Last change ${sinceText(updatedAt, now)} ago.`;
  const { account, host } = held.driver;
  if (held.gone && outcome === 'running')
    return `Its process on ${host}, started by ${account}, has ended without pausing. Last change ${sinceText(updatedAt, now)} ago.`;
  return `Runs on ${host}, started by ${account}, alive ${sinceText(held.renewedAt, now)} ago.`;
}

export function lostTexts(steps: readonly StepState[]): string[] {
  return steps.flatMap((step) => lostChanges(step).map(({ begun }) => `the result of ${begun.id}`));
}

/** What has begun and not ended; what waits for a person stands among the questions. */
function workingSteps({ steps, openQuestions }: RunState): StepState[] {
  const asked = openQuestions.map(({ question }) => question.step);
  // a step that runs once for each of a list is told by its keys
  return Object.values(steps).filter(
    (step) => step.regressed !== undefined || (!hasEnded(step) && step.keys === undefined && !asked.includes(step.id)),
  );
}

function nowTexts(state: RunState, now: number): string[] {
  return workingSteps(state).map((step) => {
    const because = step.regressed ?? step.because;
    const changed = step.regressed === undefined ? '' : ', CHANGED SINCE IT WAS DONE';
    const took = sinceText(step.startedAt, now);
    return `${titleOfStep(state, step.id)}${changed}, begun ${took} ago${because === '' ? '' : `: ${because}`}`;
  });
}

/** The title of a step reads as if it had happened. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  'hold-given-up': 'not done again,',
  accepted: 'drctl has NOT seen that this is so. That was accepted',
};

export function exceptionTexts(state: RunState): string[] {
  const texts = state.exceptions.map(
    (one) => `${titleOfStep(state, one.step)}: ${EXCEPTIONS[one.what] ?? one.what} by ${one.by}: ${one.because}`,
  );
  // one flag may answer two questions of a step
  return [...new Set(texts)];
}

/** What the run stopped at comes first: that was asked last. What is asked for later comes after it. */
export function inOrder(questions: RunState['openQuestions']): RunState['openQuestions'] {
  const isToDo = ({ question }: (typeof questions)[number]): boolean => question.kind === 'task';
  return [...questions.filter((one) => !isToDo(one)).toReversed(), ...questions.filter(isToDo)];
}

/** A line for each, with the number by which `drctl answer` knows it; there it is laid out in full. */
function questionLines(run: string, { openQuestions }: RunState, { width, now }: StatusLook): string[] {
  const sorted = inOrder(openQuestions);
  const [first] = sorted;
  if (!first) return [];
  const rows = sorted.map(({ question, since, number }) => [
    number,
    // the commands below it come with the question itself
    question.kind === 'task' ? (question.card?.title ?? question.text) : (question.text.split('\n')[0] ?? ''),
    `open ${sinceText(since, now)}`,
  ]);
  return [
    '',
    ...columns(rows, width),
    `Read and answer ${first.number} from here:`,
    ...commandWrapped(`drctl answer ${run} ${first.number}`, width, ''),
  ];
}

import { shortRun } from '../../model/short-run.ts';
import { doneChanges, foldRun, hasEnded, lostChanges, type RunState } from '../../journal/fold.ts';
import { titleOfStep } from '../../journal/step-title.ts';
import { counted } from '../../model/counted.ts';
import type { JournalLine } from '../../model/journal.ts';
import { labelOf } from '../../model/object-ref.ts';
import type { Runbook } from '../../model/runbook.ts';
import { doneTitle } from './done-phase.ts';
import { headline, section, wrapped, type Look } from './layout.ts';
import { exceptionTexts, startText, stepsText, titleOf, whyIn } from './status.ts';
import { unfinishedLines } from './unfinished.ts';
import { labelOfRun, minuteText, sinceText } from './words.ts';

export interface AwayLook extends Look {
  /** Says what comes next and in which order; without it the journal alone speaks. */
  readonly runbook?: Pick<Runbook, 'title' | 'phases'>;
}

/**
 * What somebody has to know who continues a run, before anything goes on: who ran it until when, what is done, what is open, whose
 * result nobody knows, and what comes next.
 */
export function awayText(lines: readonly JournalLine[], now: number, look: AwayLook): string {
  const state = foldRun(lines);
  const { width } = look;
  const { opened } = state;
  if (!opened) return 'This run was never opened.\n';
  const page = [
    ...headline(
      `RESUMED  ${look.runbook?.title ?? titleOf(state)}`,
      `${labelOfRun(opened, state)}, run ${shortRun(opened.run)}`,
      look,
    ),
    ...wrapped(`${startText(state, now)} ${stepsText(state)}, with ${counted(changesIn(state), 'change')}.`, width),
    ...section('BEFORE', [...driverTexts(lines, now), stopText(state)], width),
    ...section('DONE', listed(phasesOf(state, look.runbook, true)), width),
    ...unfinishedLines(state, width),
    ...section('NOT KNOWN', unknownTexts(state, now), width),
    ...section('EXCEPTION', exceptionTexts(state), width),
    ...section('NEXT', listed(phasesOf(state, look.runbook, false)), width),
  ];
  return `${page.join('\n')}\n`;
}

function changesIn({ steps }: RunState): number {
  return Object.values(steps).reduce((sum, step) => sum + doneChanges(step).length, 0);
}

/** Who ran it, each with the time of their last entry: who to call. */
function driverTexts(lines: readonly JournalLine[], now: number): string[] {
  const drivers: { who: string; last: string }[] = [];
  for (const { event, at } of lines) {
    if (event.type === 'run.opened' || event.type === 'run.taken') {
      const who = `${event.driver.account} on ${event.driver.host}`;
      if (drivers.at(-1)?.who !== who) drivers.push({ who, last: at });
    }
    const current = drivers.at(-1);
    if (current) current.last = at;
  }
  return drivers
    .slice(-3)
    .map(({ who, last }) => `${who}, until ${minuteText(last, now)} (${sinceText(last, now)} ago)`);
}

function stopText(state: RunState): string {
  const { outcome, waitingFor } = state;
  if (outcome === 'running') return 'The process has ended, or was replaced, without pausing.';
  // the commands below it were for that moment
  const [why = ''] = whyIn(state).split('\n');
  const titles = waitingFor.map((id) => titleOfStep(state, id)).filter((title) => !why.includes(title));
  const waits = titles.length === 0 ? '' : `; it waited for: ${titles.join(', ')}`;
  return `It was ${outcome}: ${why}${waits}.`;
}

/** The titles of the phases that are done, or that are not: a resume looks at them again. Without the runbook the steps. */
function phasesOf(state: RunState, runbook: AwayLook['runbook'], done: boolean): string[] {
  const isDone = (id: string): boolean => hasEnded(state.steps[id]) && state.steps[id]?.regressed === undefined;
  // the keys of a `forEach` stand for their step
  const ran = Object.values(state.steps).filter(({ keys }) => keys === undefined);
  if (!runbook)
    return ran.filter(({ id }) => isDone(id) && done).flatMap((step) => doneTitle(titleOfStep(state, step.id), [step]));
  return runbook.phases
    .filter(({ steps }) => steps.every(({ id }) => isDone(id)) === done)
    .flatMap(({ title, steps }) => {
      const own = ran.filter((one) => steps.some(({ id }) => id === one.id.split('[')[0]));
      if (done) return doneTitle(title, own);
      return own.some((one) => doneChanges(one).length > 0) ? `${title} (the rest)` : title;
    });
}

function listed(titles: readonly string[]): string[] {
  return titles.length === 0 ? [] : [`${titles.join(' · ')}.`];
}

function unknownTexts(state: RunState, now: number): string[] {
  return Object.values(state.steps).flatMap((step) =>
    lostChanges(step).map(({ begun, sentAt, because = 'it was sent, and no answer was written down' }) => {
      const what = `${begun.change.kind} ${labelOf(begun.change.object)}, sent ${sinceText(sentAt, now)} ago`;
      return `${titleOfStep(state, step.id)}: ${what}: ${because}. drctl looks at it first, and does not repeat it blindly.`;
    }),
  );
}

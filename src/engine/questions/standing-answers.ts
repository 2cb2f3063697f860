import { isEditedSince } from '../../journal/edits.ts';
import type { AnsweredQuestion, RunState } from '../../journal/fold.ts';
import { judge } from '../../model/answering.ts';
import type { Question, QuestionKind } from '../../model/question.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Recorder } from '../performing/recorder.ts';
import { baseOf } from '../planning/environment.ts';
import type { Approvals } from './approvals.ts';

/** Questions about the moment: an earlier answer says nothing about the next time. */
const ONE_USE: ReadonlySet<QuestionKind> = new Set(['trouble', 'hold', 'settle']);

/** An answer that no step has begun to act on is good for this long, on resume. */
const FRESH = 30 * 60_000;

interface Who {
  readonly clock: Pick<Clock, 'now'>;
  readonly operator: string;
}

/** An answer of this run that still stands for this very subject. `used` remembers those that count once. */
export function standingAnswer(
  question: Question,
  now: Who & { readonly recorder: Recorder; readonly used: Set<number> },
): AnsweredQuestion | undefined {
  const { recorder, used } = now;
  const { state } = recorder;
  const found = state.answers.findLast(
    (one) => one.subject === question.subject && one.step === question.step && one.id === question.id,
  );
  if (!found || used.has(found.seq) || 'problem' in judge(question, found.answer)) return undefined;
  if (isNo(found, question)) return undefined;
  if (!ONE_USE.has(question.kind)) return stands(found, state, now) ? found : undefined;
  // "Plan again" said once is not "plan again" for ever: only what somebody said while nobody drove is still to be heard.
  used.add(found.seq);
  return found.answer.via === 'inbox' && found.seq > lastDrivenAt(recorder) ? found : undefined;
}

/**
 * Whether an earlier answer still counts (docs/runs.md, "How long an answer counts"): a step has begun to act on it, or it is
 * under thirty minutes old and from the same operator or from another terminal. An edit of its step ends that.
 */
export function stands(
  answered: AnsweredQuestion,
  state: Pick<RunState, 'actedSince' | 'opened' | 'replaced'>,
  { clock, operator }: Who,
): boolean {
  if (answered.isVoid || isOfEditedStep(answered, state)) return false;
  if (state.actedSince(answered.seq, answered.step)) return true;
  const fresh = clock.now() - Date.parse(answered.at) < FRESH;
  return fresh && (answered.answer.via === 'inbox' || answered.answer.by === operator);
}

/**
 * A yes from another terminal to the whole plan, or to its protection alone, on which nothing has acted yet. A deletion changes plans and rights
 * all the time. To ask again would leave the approved volumes unprotected, perhaps after each answer.
 * Once somebody has edited the runbook or left a step out, a person must read the plan again.
 */
export function unusedYes(
  now: Who & { readonly recorder: Pick<Recorder, 'state' | 'lines'> },
): AnsweredQuestion | undefined {
  const { state } = now.recorder;
  const last = state.answers.findLast(({ step, kind }) => step === undefined && ['confirm', 'protect'].includes(kind));
  if (last?.answer.value !== 'yes' || last.answer.via !== 'inbox' || last.shown === undefined) return undefined;
  const isEdited = state.answers.some(({ seq, kind }) => seq > last.seq && kind === 'definition');
  const isUnused = !state.actedSince(last.seq) && !isEdited && !isCut(last, now.recorder);
  return isUnused && stands(last, state, now) ? last : undefined;
}

/** A resume has left a step out before anything had acted on this yes to the plan. Nobody has said yes to the plan without that step. */
export function isCut(yes: AnsweredQuestion, recorder: Pick<Recorder, 'lines'>): boolean {
  const next = recorder
    .lines()
    .find(
      ({ seq, event }) => seq > yes.seq && (event.type === 'run.taken' ? event.skip : event.type === 'changes.began'),
    );
  return next?.event.type === 'run.taken';
}

export function isOfEditedStep({ step, seq }: AnsweredQuestion, state: Pick<RunState, 'opened' | 'replaced'>): boolean {
  return step !== undefined && isEditedSince(state, baseOf(step), seq);
}

/** A "no" to a step that had changed. After it the earlier yes to that step does not count, until somebody says yes again. */
export function refusalOf(
  step: string,
  { recorder, approvals }: { readonly recorder: Pick<Recorder, 'state'>; readonly approvals: Approvals },
): AnsweredQuestion | undefined {
  const last = recorder.state.answers.findLast((one) => one.step === step && one.kind === 'moved');
  return last?.answer.value === 'no' && last.seq > approvals.of(step, step).since ? last : undefined;
}

/** Who resumes a run after a "no" wants to be asked again. Only "no" among the named answers of a gate is an answer like the others. */
function isNo({ answer }: AnsweredQuestion, { kind, choices }: Question): boolean {
  return answer.value === 'no' && (kind !== 'choice' || choices.some(({ value, pauses }) => value === 'no' && pauses));
}

/** Where the last process before this one began to drive. Whoever only says a word appends `run.taken` together with it. */
function lastDrivenAt(recorder: Recorder): number {
  const taken = recorder
    .lines()
    .findLast((line) => line.event.type === 'run.taken' && (line.more ?? 0) === 0 && line.epoch !== recorder.epoch);
  return taken?.seq ?? 0;
}

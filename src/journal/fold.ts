import type { Change } from '../model/change.ts';
import type { Digest } from '../model/digest.ts';
import { isJsonObject } from '../model/json.ts';
import type { Definition, DriverRecord, JournalLine, Outcome, RunOpened } from '../model/journal.ts';
import { type Finding, LOOK } from '../model/proof.ts';
import type { Answer, Question } from '../model/question.ts';
import { type Told, toldSince } from '../model/told.ts';
import { type ChangeState, emptyStep, stepAfter, type StepState } from './fold-step.ts';

export type { ChangeState, StepState };

/** What a run's journal says: everything that resume, status and the report start from. Pure and total over every prefix. */
export interface RunState {
  readonly opened?: RunOpened;
  readonly openedAt?: string;
  /** The definitions that a person has replaced, the oldest first. `opened` has the one that was accepted last. */
  readonly replaced?: readonly Replaced[];
  /** What `--manifests` has named at the last resume. */
  readonly manifestsAt?: string | undefined;
  readonly epoch: number;
  readonly driver?: DriverRecord;
  /** `running` until a line says otherwise; whether its driver still lives is the store's knowledge. */
  readonly outcome: Outcome;
  readonly because: string;
  readonly waitingFor: readonly string[];
  /** What the last look at everything found, once all steps had ended; absent where the run brings nothing back. */
  readonly proof?: { readonly at: string; readonly findings: readonly Finding[] };
  readonly updatedAt: string;
  /** When the run ended; an undo after that does not change it. */
  readonly endedAt?: string;
  /** Milliseconds that the API server's clock was ahead of that machine's. */
  readonly ahead?: number;
  /** The line that says so came from an archive. */
  readonly endedElsewhere?: true;
  /** The step whose undo was begun and has not ended: under way, or cut off. */
  readonly undoing?: string;
  readonly steps: Readonly<Record<string, StepState>>;
  /** Lines up to this number came from an archive: what they say was answered or asked counts for nothing here. */
  readonly carriedTo: number;
  /** In the order given; `seq` is that of the line. */
  readonly answers: readonly AnsweredQuestion[];
  readonly openQuestions: readonly AskedQuestion[];
  /** Of every question that was asked, by its id. */
  readonly numbers: Readonly<Record<string, string>>;
  /** What was chosen at a step, wherever it was: expressions of later steps name it. */
  readonly choices: Readonly<Record<string, string>>;
  /** By `namespace/claim`: the line at which a resume first gave a `--choose` for it. None for a choice with which the run began. */
  readonly chosenAt?: Readonly<Record<string, number>>;
  /** Accepted, skipped, overridden, gone on in spite of a broken hold: a run with any of these never "succeeded" plainly. */
  readonly exceptions: readonly Exception[];
  /** Whether a step (or, without one, any step) has begun Changes after that line. An undo is no step: it acts on no approval of the run. */
  actedSince(seq: number, step?: string): boolean;
}

interface Replaced extends RunOpened {
  /** The line of the answer that has replaced it. */
  readonly until: number;
}

interface AskedQuestion {
  readonly question: Question;
  readonly at: string;
  /** When it was first asked: a resume asks it again. */
  readonly since: string;
  readonly seq: number;
  /** Its place among the questions of the run, `4`, or among its to-dos, `T2`. It keeps it when it is asked again. */
  readonly number: string;
  readonly plan?: Digest;
}

export interface AnsweredQuestion {
  readonly id: string;
  readonly step?: string;
  readonly subject: Digest;
  readonly answer: Answer;
  readonly at: string;
  readonly askedAt: string;
  readonly seq: number;
  readonly kind: Question['kind'];
  readonly text: string;
  /** The blob of planned steps that a yes covers. */
  readonly plan?: Digest;
  /** The blob that its question has shown. An answer from another terminal names none itself. */
  readonly shown?: Digest;
  /** Its step has begun anew since: only the report still tells of it. */
  readonly isVoid?: true;
}

interface Exception {
  readonly step: string;
  readonly what: 'accepted' | 'skipped' | 'overridden' | 'hold-given-up' | 'settled' | 'definition-changed';
  readonly by: string;
  readonly because: string;
}

type Draft = { -readonly [K in keyof Omit<RunState, 'actedSince'>]: RunState[K] };

const EMPTY: Draft = {
  epoch: 0,
  outcome: 'running',
  because: '',
  waitingFor: [],
  updatedAt: '',
  steps: withoutPrototype({}),
  carriedTo: 0,
  answers: [],
  openQuestions: [],
  numbers: withoutPrototype({}),
  choices: withoutPrototype({}),
  exceptions: [],
};

/** `carriedTo` is for those who go on with the run, or answer it; a report tells all that was answered, wherever it was. */
export function foldRun(lines: readonly JournalLine[], carriedTo = 0): RunState {
  return extendRun({ ...EMPTY, carriedTo }, lines);
}

/** The same from an earlier fold and the lines since: a driver keeps its state without reading the journal again. */
export function extendRun(from: Omit<RunState, 'actedSince'>, lines: readonly JournalLine[]): RunState {
  let draft: Draft = from;
  for (const line of lines) draft = { ...foldLine(draft, line), updatedAt: line.at, epoch: line.epoch };
  const { steps, carriedTo } = draft;
  const isOfHere = ({ seq }: { readonly seq: number }): boolean => seq > carriedTo;
  return {
    ...draft,
    answers: draft.answers.filter(isOfHere),
    openQuestions: draft.openQuestions.filter(isOfHere),
    actedSince: (seq, step) =>
      Object.values(steps).some(
        (one) =>
          (step === undefined ? !one.id.endsWith(':undo') : one.id === step) &&
          one.changes.some((change) => change.seq > seq),
      ),
  };
}

function foldLine(draft: Draft, line: JournalLine): Draft {
  const { event } = line;
  switch (event.type) {
    case 'run.opened':
      return { ...draft, opened: event, openedAt: line.at, driver: event.driver };
    case 'run.taken':
      return event.undo === undefined
        ? withChosenAt(foldTaken(draft, event), draft, line.seq)
        : { ...draft, driver: event.driver, undoing: event.undo };
    case 'run.paused':
      return {
        ...withoutUndo(draft),
        outcome: 'paused',
        because: event.because,
        waitingFor: event.waitingFor,
        // nobody waits for that answer any more: to undo is begun anew
        openQuestions: draft.openQuestions.filter(
          ({ question }) => draft.undoing === undefined || question.step !== draft.undoing,
        ),
      };
    case 'run.ended':
      return {
        ...withoutUndo(draft),
        endedAt: (draft.undoing && draft.endedAt) ?? line.at,
        ...(draft.undoing === undefined && typeof event.ahead === 'number' && { ahead: event.ahead }),
        ...(line.seq <= draft.carriedTo && { endedElsewhere: true }),
        outcome: event.outcome,
        because: event.because,
        waitingFor: [],
        openQuestions: [],
      };
    case 'run.proved':
      return { ...draft, proof: { at: line.at, findings: event.findings } };
    case 'question.asked': {
      const numbers = numberedWith(draft.numbers, event.question);
      const since = draft.openQuestions.find((one) => one.question.id === event.question.id)?.since ?? line.at;
      const { question, plan } = event;
      return {
        ...draft,
        numbers,
        openQuestions: [
          ...draft.openQuestions.filter((one) => !isReplaced(one.question, question)),
          { question, at: line.at, since, seq: line.seq, number: numbers[question.id] ?? '', ...(plan && { plan }) },
        ],
      };
    }
    case 'question.answered':
      return foldAnswer(draft, line, event);
    case 'step.ended': {
      const openQuestions = draft.openQuestions.filter(({ question }) => question.step !== event.step);
      return foldStep({ ...draft, openQuestions, exceptions: withSkip(draft, event) }, line);
    }
    case 'step.regressed': {
      // the question of the last look is out of date: not every step has ended any more
      const openQuestions = draft.openQuestions.filter(({ question }) => question.step !== LOOK);
      return foldStep({ ...draft, openQuestions }, line);
    }
    case 'changes.began':
      return foldStep(draft.undoing === undefined ? draft : withoutProof(draft), line);
    default:
      return foldStep(draft, line);
  }
}

function foldTaken(draft: Draft, event: JournalLine['event'] & { type: 'run.taken' }): Draft {
  return {
    ...withoutSteps(withoutUndo(draft), event.anew ?? []),
    ...openedSince(draft, event),
    ...(!event.onlyWrites && { manifestsAt: event.manifestsAt }),
    driver: event.driver,
    outcome: 'running',
    because: '',
    waitingFor: [],
    // each resume compares anew, and asks again if something still differs
    openQuestions: draft.openQuestions.filter(({ question }) => event.onlyWrites || question.kind !== 'definition'),
  };
}

function numberedWith(numbers: Draft['numbers'], { id, kind }: Question): Draft['numbers'] {
  if (Object.hasOwn(numbers, id)) return numbers;
  const lead = kind === 'task' ? 'T' : '';
  const before = Object.values(numbers).filter((one) => one.startsWith('T') === (kind === 'task')).length;
  return withoutPrototype({ ...numbers, [id]: `${lead}${before + 1}` });
}

/** A step asks one question at a time: what it asked before it was resumed is about a world that has changed. */
function isReplaced(before: Question, now: Question): boolean {
  return before.id === now.id || (now.step !== undefined && before.step === now.step);
}

/** As if they had never begun. None of them has a Change. */
function withoutSteps(draft: Draft, ids: readonly string[]): Draft {
  const without = <T>(all: Readonly<Record<string, T>>) =>
    withoutPrototype(Object.fromEntries(Object.entries(all).filter(([id]) => !ids.includes(id))));
  return {
    ...draft,
    steps: without(draft.steps),
    choices: without(draft.choices),
    answers: draft.answers.map((one) => (ids.includes(one.step ?? '') ? { ...one, isVoid: true } : one)),
  };
}

function withoutUndo(draft: Draft): Draft {
  const { undoing: _, ...rest } = draft;
  return rest;
}

function foldAnswer(
  draft: Draft,
  line: JournalLine,
  event: JournalLine['event'] & { type: 'question.answered' },
): Draft {
  const asked = draft.openQuestions.find((one) => one.question.id === event.id);
  const answered: AnsweredQuestion = {
    id: event.id,
    subject: event.subject,
    answer: event.answer,
    at: line.at,
    askedAt: asked?.at ?? line.at,
    seq: line.seq,
    kind: asked?.question.kind ?? 'confirm',
    text: asked?.question.text ?? '',
    ...(event.step !== undefined && { step: event.step }),
    ...(event.plan && { plan: event.plan }),
    ...(asked?.plan && { shown: asked.plan }),
  };
  const exception = exceptionOf(answered);
  const { step } = event;
  return {
    ...draft,
    ...redefinedBy(answered, draft),
    answers: [...draft.answers, answered],
    ...(answered.kind === 'choice' &&
      step !== undefined && { choices: withoutPrototype({ ...draft.choices, [step]: event.answer.value }) }),
    openQuestions: draft.openQuestions.filter((one) => one.question.id !== event.id),
    exceptions: exception ? [...draft.exceptions, exception] : draft.exceptions,
  };
}

/** The answer holds the new definition. So it also counts after `drctl answer`, and for a colleague who resumes. */
function redefinedBy(
  { kind, answer, seq }: AnsweredQuestion,
  { opened, replaced = [] }: Draft,
): Pick<Draft, 'opened' | 'replaced'> {
  if (kind !== 'definition' || !opened || !isJsonObject(answer.data)) return {};
  const definition = answer.data as unknown as Definition;
  // a step that was taken out may have left Changes
  const stepTitles = { ...opened.stepTitles, ...definition.stepTitles };
  return { opened: { ...opened, ...definition, stepTitles }, replaced: [...replaced, { ...opened, until: seq }] };
}

/** `--skip` answers no question. */
function withSkip(
  { exceptions, driver }: Draft,
  { step, end, because }: JournalLine['event'] & { type: 'step.ended' },
): Draft['exceptions'] {
  if (end !== 'skipped' || exceptions.some((one) => one.step === step && one.what === 'skipped')) return exceptions;
  return [...exceptions, { step, what: 'skipped', by: driver?.account ?? '', because }];
}

/** The answers that leave something other than the plain way. */
function exceptionOf(answered: AnsweredQuestion): Exception | undefined {
  const what = {
    accept: 'accepted',
    skip: 'skipped',
    override: 'overridden',
    'go-on': 'hold-given-up',
    'accept-definition': 'definition-changed',
  } as const;
  const { value } = answered.answer;
  if (!Object.hasOwn(what, value)) return undefined;
  const kind = what[value as keyof typeof what];
  return { step: answered.step ?? 'run', what: kind, by: answered.answer.by, because: answered.answer.because ?? '' };
}

/** What was seen before a step is taken back is not so any more. */
function withoutProof({ proof: _proof, ...draft }: Draft): Draft {
  return draft;
}

function withChosenAt(now: Draft, before: Draft, seq: number): Draft {
  const added = Object.keys(now.opened?.choices ?? {}).filter((claim) => before.opened?.choices?.[claim] === undefined);
  if (added.length === 0) return now;
  return { ...now, chosenAt: { ...before.chosenAt, ...Object.fromEntries(added.map((claim) => [claim, seq])) } };
}

/** The run as it was opened, with what was told since. */
function openedSince(
  { opened }: Draft,
  { told, skip }: { readonly told?: Told; readonly skip?: Readonly<Record<string, string>> },
): Pick<Draft, 'opened'> {
  if (!opened) return {};
  const { options } = opened;
  const { choices: _, ...unchosen } = opened;
  const before = isJsonObject(options) ? options : {};
  const skipped = isJsonObject(before['skip']) ? before['skip'] : {};
  return {
    opened: {
      ...unchosen,
      ...toldSince(opened, told ?? {}),
      ...(skip && { options: { ...before, skip: { ...skipped, ...skip } } }),
    },
  };
}

function foldStep(draft: Draft, line: JournalLine): Draft {
  const { event } = line;
  if (!('step' in event) || event.step === undefined) return draft;
  const before = draft.steps[event.step] ?? emptyStep(event.step, line.at);
  return { ...draft, steps: withoutPrototype({ ...draft.steps, [event.step]: stepAfter(before, line) }) };
}

/** So that a step called `constructor` is looked up among the steps only. */
function withoutPrototype<T>(steps: Readonly<Record<string, T>>): Readonly<Record<string, T>> {
  return Object.assign(Object.create(null) as object, steps);
}

/** Changes whose effect is on the world, as far as the journal knows. */
export function doneChanges(step: StepState | undefined): Change[] {
  return (step?.changes ?? [])
    .filter((one) => one.outcome === 'done' || one.outcome === 'settled-done')
    .map((one) => one.begun.change);
}

/**
 * Begun, and somebody must find out: never ended, or ended as unknown. One that was probed in vain and may be repeated needs
 * nobody's word; it only stays counted.
 */
export function lostChanges(step: StepState | undefined): ChangeState[] {
  return (step?.changes ?? []).filter(
    (one) => one.outcome === undefined || (one.outcome === 'unknown' && one.begun.once),
  );
}

/** What counts against the budget: performed or possibly performed, over the whole run. */
export function spentChanges(state: Pick<RunState, 'steps'>): Change[] {
  return Object.values(state.steps)
    .flatMap((step) => [...step.changes])
    .filter((one) => one.outcome !== 'not-performed' && one.outcome !== 'settled-redo')
    .map((one) => one.begun.change);
}

export function hasEnded(step: StepState | undefined): boolean {
  return step?.end !== undefined && step.end !== 'unverified' && step.end !== 'failed';
}

import { changeDigestOf, type Change } from '../../model/change.ts';
import type { Digest } from '../../model/digest.ts';
import type { PlannedStep } from '../../model/plan.ts';
import type { RunState } from '../../journal/fold.ts';
import type { QuestionKind } from '../../model/question.ts';
import type { StepNotes } from './end-step.ts';
import { watchForAnswers } from './late-answers.ts';
import { type RunContext } from './run-context.ts';
import { pauseAfter, Stopwatch } from '../time.ts';
import type { Instance } from '../planning/environment.ts';
import { isOfEditedStep } from '../questions/standing-answers.ts';
import { Pace, type Paced } from './pace.ts';
import { Patience } from '../time.ts';

/**
 * One step on its way, as long as this process drives it. Everything that must survive is in the journal. Only the methods here
 * write its state.
 */
export class StepLoop {
  readonly instance: Instance;
  readonly context: RunContext;
  /** Of the wait that it is in. */
  readonly watch: Stopwatch;
  /** With a world that cannot be read, and with one that takes no writes. */
  readonly looking: Patience;
  readonly performing: Patience;
  #pace = new Pace();
  #pauses = 0;
  #lookMs = 0;
  #conflicts = 0;
  #batch = 0;
  #failedBetween: boolean;
  #gated: boolean;
  #isGateOld = (): boolean => true;
  #haveOthersWritten = (): boolean => false;
  #regressed: boolean;
  #because = '';
  #notes: StepNotes = {};
  readonly #written = new Set<Digest>();

  constructor(instance: Instance, context: RunContext) {
    const { recorder, clock, asker } = context;
    const { id } = instance;
    this.instance = instance;
    this.context = context;
    this.watch = new Stopwatch(clock, asker);
    this.looking = new Patience(clock, asker);
    this.performing = new Patience(clock, asker);
    this.#gated = wasGated(id, recorder.state);
    this.#regressed = recorder.state.steps[id]?.regressed !== undefined;
    this.#failedBetween = recorder
      .lines()
      .some(
        ({ event }) => event.type === 'checks.ended' && event.step === id && event.between === true && !event.passed,
      );
  }

  /** A look begins now. */
  looks(): void {
    this.#haveOthersWritten = this.context.executor.turns.watch(this.instance.id);
  }

  /** Another step has written to a cluster since the last look began. */
  haveOthersWritten(): boolean {
    return this.#haveOthersWritten();
  }

  /** The questions before it were answered. */
  get gated(): boolean {
    return this.#gated;
  }

  passedGate(): void {
    this.#gated = true;
    this.#isGateOld = watchForAnswers(this.context);
  }

  /** An earlier process has passed the gate, or a person has taken time for another question since. */
  get isGateOld(): boolean {
    return this.#isGateOld();
  }

  /** It had ended, and has Changes again: somebody is asked before anything is repeated. */
  get regressed(): boolean {
    return this.#regressed;
  }

  begunAgain(): void {
    this.#regressed = false;
  }

  /** What the last plan said that had nothing to do: the step ends with it. */
  get because(): string {
    return this.#because;
  }

  nothingToDo({ because, mind, lost }: Pick<PlannedStep, 'because' | 'mind' | 'lost'>): void {
    this.#because = because;
    this.#notes = { ...(mind !== undefined && { mind }), ...(lost !== undefined && { lost }) };
  }

  get notes(): StepNotes {
    return this.#notes;
  }

  /** The batch that it is in. */
  get batch(): number {
    return this.#batch;
  }

  beginBatch(index: number): void {
    this.#batch = index;
  }

  /** A check over items failed after an earlier batch: each later one asks. */
  get failedBetween(): boolean {
    return this.#failedBetween;
  }

  failBetween(): void {
    this.#failedBetween = true;
  }

  /** A look over ten thousand volumes takes seconds, here and of the API server: at most half of the time goes into looking. */
  looked(milliseconds: number): void {
    this.#lookMs = milliseconds;
  }

  progress(seen: Parameters<Pace['see']>[0]): Paced | undefined {
    return this.#pace.see(seen, this.watch.elapsed);
  }

  /** Milliseconds until the next look of this wait. */
  nextPause(limit: number): number {
    const pause = Math.min(Math.max(pauseAfter(this.#pauses), this.#lookMs), limit);
    this.#pauses += 1;
    return pause;
  }

  /** The wait begins anew: something was done, or a person said so. */
  waitAnew(): void {
    this.watch.restart();
    this.#pace = new Pace();
    this.#pauses = 0;
  }

  lookSoon(): void {
    this.#pauses = 0;
  }

  /** The world changed between plan and effect: how often in a row. */
  conflict(): number {
    this.#conflicts += 1;
    return this.#conflicts;
  }

  conflictsOver(): void {
    this.#conflicts = 0;
  }

  /** Whether this step has written it before, in the very same way. */
  hasWritten(change: Change): boolean {
    return this.#written.size > 0 && this.#written.has(changeDigestOf(change));
  }

  /** Remembers these as written. Returns whether one of them is new. */
  wrote(changes: readonly Change[]): boolean {
    const before = this.#written.size;
    for (const change of changes) this.#written.add(changeDigestOf(change));
    return this.#written.size > before;
  }
}

const GATE_KINDS: ReadonlySet<QuestionKind> = new Set(['confirm', 'type-target', 'checklist', 'choice']);

/**
 * Whether the gate of this step was passed and the step has begun to act on the answer, which then counts for the whole run
 * (docs/runs.md, "How long an answer counts"). Changes that were not approved are asked about separately. An edit of the step ends that.
 */
function wasGated(id: string, state: RunState): boolean {
  return state.answers.some(
    (one) =>
      one.step === id &&
      GATE_KINDS.has(one.kind) &&
      (one.answer.value !== 'no' || one.kind === 'choice') &&
      state.actedSince(one.seq, id) &&
      !isOfEditedStep(one, state),
  );
}

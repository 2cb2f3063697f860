import type { Digest } from '../../model/digest.ts';
import { DrctlError } from '../../model/errors.ts';
import { judge } from '../../model/answering.ts';
import type { JournalEvent } from '../../model/journal.ts';
import type { Answer, Question } from '../../model/question.ts';
import type { Phase, Step } from '../../model/runbook.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Host, Reply } from '../../ports/host.ts';
import type { Approvals } from './approvals.ts';
import type { Surroundings } from './card.ts';
import type { Drain } from '../drain.ts';
import { type Ask, questionOf } from './question.ts';
import type { Recorder } from '../performing/recorder.ts';
import { standingAnswer, unusedYes } from './standing-answers.ts';

/** What answers without a person: flags on the command line, the scenario of a drill. Undefined: a person must. */
export type Standing = (question: Question) => Answer | undefined;

export interface Asking extends Surroundings {
  readonly recorder: Recorder;
  readonly approvals: Pick<Approvals, 'put' | 'accept' | 'ofAll'>;
  /** Of the runbook: what follows a yes is said with the question. */
  readonly phases: readonly Phase[];
  readonly isLeftOut?: (step: Step) => boolean;
  readonly host: Host;
  readonly clock: Clock;
  readonly drain: Drain;
  /** Who sits here: an earlier answer of somebody else is asked again. */
  readonly operator: string;
  readonly standing: Standing;
}

interface Waiting {
  readonly question: Question;
  readonly ask: Pick<Ask, 'urgent' | 'patient' | 'pressing'>;
  /** Journals the answer first. */
  answer(answer: Answer): Promise<void>;
  leave(): void;
  fail(error: unknown): void;
}

/** A broken host must not keep a run asking for ever. */
const INVALID_ANSWERS_AT_MOST = 10;

/** The answers that approve what the question shows. Older journals have `establish` for `again`. */
export const APPROVING: ReadonlySet<string> = new Set(['yes', 'again', 'establish']);

/**
 * The one queue of questions, one on screen at a time. An answer is about one exact subject, and is durable before anybody
 * acts on it. What comes back undefined was not answered: the run drains, or the question was patient and nobody is here.
 */
export class Asker {
  readonly #with: Asking;
  readonly #queue: Waiting[] = [];
  #onScreen: { readonly one: Waiting; withdraw(): void; offer(answer: Answer): void } | undefined;
  #serving = false;
  #asked = 0;
  #askedSince: number | undefined;
  readonly #used = new Set<number>();

  constructor(asking: Asking) {
    this.#with = asking;
    asking.drain.signal.addEventListener('abort', () => this.#letGo(), { once: true });
  }

  /** Milliseconds that people have been asked so far, the open question included: timeouts do not run meanwhile. */
  get askedFor(): number {
    return this.#asked + (this.#askedSince === undefined ? 0 : this.#with.clock.monotonic() - this.#askedSince);
  }

  /** The one way to a person. What a yes approves is kept before the question, and accepted with the answer. */
  async ask(ask: Ask): Promise<Answer | undefined> {
    const { approvals, recorder } = this.#with;
    const question = questionOf(ask, this.#with);
    const earlier = ask.answeredBy && unusedYes(this.#with);
    if (earlier && ask.answeredBy?.includes(earlier.kind) && earlier.subject !== question.subject) {
      // the resume has loaded what that question showed, and only that is approved
      const because = `the plan has changed since ${earlier.answer.by} said yes. That yes covers only what it was given for. A step with anything new asks again`;
      this.#with.host.tell({ code: 'warning', level: 'warning', data: { because } });
      return earlier.answer;
    }
    const plan = ask.approves && (await approvals.put(ask.approves));
    const answer = await this.#answerTo(question, ask, plan);
    if (ask.approves && answer && APPROVING.has(answer.value)) approvals.accept(ask.approves, recorder.seq);
    return answer;
  }

  /** False: not answered, or "no", and then the run drains with `whenNo`. */
  async agrees(ask: Ask, whenNo: string): Promise<boolean> {
    const answer = await this.ask(ask);
    if (!answer) return false;
    // "no" may be one of the named answers of a choice
    const isPause = ask.choices?.some(({ value, pauses }) => value === 'no' && pauses) ?? false;
    if (answer.value !== 'no' || (ask.kind === 'choice' && !isPause)) return true;
    this.#with.drain.start({ is: 'declined', because: whenNo }, ask.step ?? ask.planned?.id);
    return false;
  }

  /** Whether a flag or a scenario would answer it, so that no person reads it. */
  isConsented(ask: Ask): boolean {
    return this.#with.standing(questionOf(ask, this.#with)) !== undefined;
  }

  /** A question that a flag has answered already: both stand in the journal, and nobody is asked. */
  async answered(ask: Ask, answer: Answer): Promise<void> {
    const question = questionOf(ask, this.#with);
    await this.#with.recorder.record({ type: 'question.asked', question }, answeredEvent(question, answer));
  }

  async #answerTo(question: Question, ask: Ask, plan: Digest | undefined): Promise<Answer | undefined> {
    const earlier = standingAnswer(question, { ...this.#with, used: this.#used });
    if (!earlier) return this.#enter(question, ask, plan);
    this.#tellOfNewNote(question, earlier.seq);
    // Whoever said yes from another terminal could not name the plan that it covers: the next resume must find it.
    if (plan !== undefined && earlier.plan === undefined) return this.#record(question, earlier.answer, plan);
    return earlier.answer;
  }

  /** An answer is about the Changes of its question. What the step warns of may have changed since. */
  #tellOfNewNote({ id, step, card }: Question, answeredAt: number): void {
    const asked = this.#with.recorder
      .lines()
      .flatMap(({ seq, event }) => (seq < answeredAt && event.type === 'question.asked' ? event.question : []))
      .findLast((one) => one.id === id);
    if (card?.mind === undefined || card.mind === asked?.card?.mind) return;
    const because = `this is new since the answer, which still counts: ${card.mind}`;
    this.#with.host.tell({ code: 'warning', level: 'warning', ...(step !== undefined && { step }), data: { because } });
  }

  /** A word from another terminal to an open question; it is journaled when this resolves. A text: why it is no answer. */
  async offer(isMeant: (question: Question) => boolean, answer: Answer): Promise<string | undefined> {
    const [one, ...others] = this.#queue.filter((waiting) => isMeant(waiting.question));
    if (!one) return 'that is not a question now';
    if (others.length > 0) return 'that may mean more than one question';
    const judged = judge(one.question, answer);
    if ('problem' in judged) return judged.problem;
    this.#remove(one);
    if (this.#onScreen?.one === one) this.#onScreen.offer(judged.answer);
    await one.answer(judged.answer);
    return undefined;
  }

  /** Who sits here, as answers name them. */
  get operator(): string {
    return this.#with.operator;
  }

  /** A patient question may have become pressing. */
  refresh(): void {
    this.#account();
    this.#makeWay();
    if (!this.#onScreen && !this.#serving) void this.#serve();
  }

  #tellOfTask(question: Question, title: string): void {
    const data = { question: question.id, title, number: this.#numbered(question).number ?? '' };
    this.#with.host.tell({ code: 'task.waiting', level: 'info', ...stepOf(question), data });
  }

  /** Only the scenario of a sandbox answers a doubt. Somebody who rehearses must still see it. */
  #tellOfDoubt(question: Question): void {
    const because = `outside the sandbox, a person must answer this question. Here the scenario answers it: ${question.text}`;
    this.#with.host.tell({ code: 'warning', level: 'warning', ...stepOf(question), data: { because } });
  }

  #numbered(question: Question): Question {
    const asked = this.#with.recorder.state.openQuestions.find((one) => one.question.id === question.id);
    return asked ? { ...question, number: asked.number } : question;
  }

  /** What it was when it was asked stands in the journal; on the screen it says what an answer does now. */
  #asShown({ question, ask }: Waiting): Question {
    return { ...this.#numbered(question), ...(ask.pressing && { choices: ask.pressing }) };
  }

  async #enter(question: Question, ask: Ask, plan: Digest | undefined): Promise<Answer | undefined> {
    const { recorder, drain } = this.#with;
    if (drain.active) return undefined;
    await recorder.record({ type: 'question.asked', question, ...(plan !== undefined && { plan }) });
    // Consent was given before anybody was asked: it does not wait for the question on screen.
    const consented = this.#with.standing(question);
    const judged = consented && judge(question, consented);
    if (judged && 'answer' in judged) {
      if (question.unforeseen) this.#tellOfDoubt(question);
      return this.#record(question, judged.answer, plan);
    }
    if (drain.active) return undefined;
    return new Promise((resolve, reject) => {
      this.#queue.push({
        question,
        ask,
        answer: (answer) => this.#record(question, answer, plan).then(resolve, reject),
        leave: () => resolve(undefined),
        fail: reject,
      });
      if (ask.patient?.()) this.#tellOfTask(question, ask.planned?.title ?? question.text);
      this.refresh();
    });
  }

  async #record(question: Question, answer: Answer, plan: Digest | undefined): Promise<Answer> {
    await this.#with.recorder.record(answeredEvent(question, answer, plan));
    this.#with.host.tell({
      code: 'question.answered',
      level: 'info',
      ...stepOf(question),
      data: {
        question: question.id,
        answer: answer.value,
        by: answer.by,
        via: answer.via,
        ...(question.card?.mind !== undefined && { mind: question.card.mind }),
      },
    });
    return answer;
  }

  /** Shows one question after the other until none is left. Never rejects: what goes wrong goes to whoever asked. */
  async #serve(): Promise<void> {
    this.#serving = true;
    for (let one = this.#first(); one; one = this.#first()) {
      try {
        await this.#show(one);
      } catch (error) {
        this.#remove(one);
        one.fail(error);
      }
    }
    this.#serving = false;
  }

  async #show(one: Waiting): Promise<void> {
    const { host, drain } = this.#with;
    const { question } = one;
    host.tell({
      code: 'question.asked',
      level: 'info',
      ...stepOf(question),
      data: { question: question.id, text: question.text },
    });
    for (let attempt = 0; attempt < INVALID_ANSWERS_AT_MOST; attempt += 1) {
      const reply = await this.#onceOnScreen(one);
      if (!this.#queue.includes(one)) return;
      if ('answer' in reply) {
        const judged = judge(question, reply.answer);
        if ('answer' in judged) {
          this.#remove(one);
          return one.answer(judged.answer);
        }
        host.tell({ code: 'warning', level: 'warning', ...stepOf(question), data: { because: judged.problem } });
        continue;
      }
      if (reply.none === 'withdrawn') {
        host.tell({ code: 'question.withdrawn', level: 'info', ...stepOf(question), data: { question: question.id } });
        return;
      }
      this.#remove(one);
      drain.start(reasonOf(reply.none, question), question.step ?? 'the plan');
      return one.leave();
    }
    throw new DrctlError('NoAnswer', 'tool', `the host gave no valid answer to: ${question.text}`);
  }

  async #onceOnScreen(one: Waiting): Promise<Reply> {
    const screen = new AbortController();
    const offered = new Promise<Reply>((resolve) => {
      this.#onScreen = {
        one,
        withdraw: () => screen.abort('withdrawn'),
        offer: (answer) => resolve({ answer }),
      };
    });
    try {
      return await Promise.race([this.#with.host.ask(this.#asShown(one), screen.signal), offered]);
    } finally {
      screen.abort('answered');
      this.#onScreen = undefined;
    }
  }

  /** A task that is not due yet is not asked at the prompt. It is listed, and can be answered from any terminal. */
  #first(): Waiting | undefined {
    return this.#queue.filter((one) => !isPatient(one)).toSorted((a, b) => rank(a) - rank(b))[0];
  }

  /** The question on screen goes when one that may not wait stands behind it; it stays in the queue. */
  #makeWay(): void {
    const first = this.#first();
    if (first && this.#onScreen && rank(first) < rank(this.#onScreen.one)) this.#onScreen.withdraw();
  }

  #letGo(): void {
    for (const one of [...this.#queue]) {
      this.#remove(one);
      if (!isPatient(one)) this.#with.drain.leaves(one.question.step ?? 'the plan');
      one.leave();
    }
    this.#onScreen?.withdraw();
  }

  #remove(one: Waiting): void {
    const at = this.#queue.indexOf(one);
    if (at >= 0) this.#queue.splice(at, 1);
    this.#account();
  }

  #account(): void {
    const now = this.#with.clock.monotonic();
    const asking = this.#queue.some((one) => !isPatient(one));
    if (asking === (this.#askedSince !== undefined)) return;
    if (this.#askedSince !== undefined) this.#asked += now - this.#askedSince;
    this.#askedSince = asking ? now : undefined;
  }
}

function isPatient(one: Waiting): boolean {
  return one.ask.patient?.() ?? false;
}

function rank(one: Waiting): number {
  return one.ask.urgent === true ? 0 : 1;
}

function reasonOf(none: 'nobody' | 'interrupted', question: Question): Parameters<Drain['start']>[0] {
  return none === 'interrupted'
    ? { is: 'interrupted', because: 'interrupted at a question' }
    : { is: 'unanswered', because: `nobody is here to answer: ${question.text}` };
}

function answeredEvent(question: Question, answer: Answer, plan?: Digest): JournalEvent {
  return {
    type: 'question.answered',
    id: question.id,
    ...(question.step !== undefined && { step: question.step }),
    subject: question.subject,
    answer,
    ...(plan !== undefined && { plan }),
  };
}

function stepOf(question: Question): { step?: string } {
  return question.step === undefined ? {} : { step: question.step };
}

import { isOver } from '../model/outcome.ts';
import { SERVER_GIVES_UP, unansweredWrites } from '../engine/performing/late-writes.ts';
import { labelOf } from '../model/object-ref.ts';
import { formatDuration } from '../model/duration.ts';
import { drctlCommand } from '../model/quote.ts';
import { randomUUID } from 'node:crypto';
import { DrctlError, isDrctlError, messageOf } from '../model/errors.ts';
import { answerFrom, answersOf, findMeant, judge } from '../model/answering.ts';
import type { JournalEvent } from '../model/journal.ts';
import type { Question } from '../model/question.ts';
import { digestOfText } from '../model/digest.ts';
import { shortRun } from '../model/short-run.ts';
import { foldRun, lostChanges, type RunState } from '../journal/fold.ts';
import type { InboxWord, Journal } from '../ports/run-store.ts';
import { clearLease, notCleared } from '../engine/cluster/cluster-lease.ts';
import { readLease } from '../engine/cluster/lease.ts';
import { handOverCluster } from '../engine/cluster/hand-over.ts';
import { driverWordOf } from '../engine/runs/run.ts';
import { findRun } from './runs.ts';
import type { Toolbox } from './toolbox.ts';

export interface Word {
  readonly word: 'approve' | 'pause' | 'abort' | 'note';
  readonly question?: string | undefined;
  /** What was typed: one word, or one for each point of a checklist. There is no default. */
  readonly said?: readonly string[] | undefined;
  readonly because?: string | undefined;
}

export interface Heard {
  readonly run: string;
  /** `driver`: its driver will journal it; `journal`: nobody drives, so it stands in the journal already. */
  readonly by: 'driver' | 'journal';
  /** The id of the question that was answered. */
  readonly question?: string;
  /** What could not be put away, and how to. */
  readonly left?: string;
}

/** A person's word to a run: to its driver's inbox, or, where nobody drives, into the journal by this process. */
export async function say(name: string, word: Word, tools: Toolbox): Promise<Heard> {
  const run = await findRun(name, undefined, tools);
  const by = tools.driver().account;
  if (word.word === 'approve') {
    // Refused here, where the person who said it sits; the driver judges it again, and knows no numbers.
    const state = await stateOf(run, tools);
    const { id } = answerOf(word, state, by, run);
    const exact = { ...word, question: id };
    return { ...(await deliver(run, exact, (now) => eventsOf(exact, now, by, run), tools)), question: id };
  }
  return deliver(run, word, (state) => eventsOf(word, state, by, run), tools);
}

async function stateOf(run: string, tools: Toolbox): Promise<RunState> {
  const { lines, carriedTo } = await (await tools.store()).read(run);
  const state = foldRun(lines, carriedTo);
  validateUnended(run, state);
  return state;
}

/** A question that a run waits with, by its number or by how its id begins. Throws `NoSuchQuestion`, `RunEnded`. */
export async function openQuestion(
  name: string,
  question: string,
  tools: Toolbox,
): Promise<{ readonly question: Question; readonly state: RunState }> {
  const run = await findRun(name, undefined, tools);
  const state = await stateOf(run, tools);
  return { question: meantIn(run, state, question), state };
}

function meantIn(run: string, { openQuestions, answers, numbers, outcome }: RunState, name: string): Question {
  const asked =
    openQuestions.find(({ number }) => number.toLowerCase() === name.toLowerCase()) ??
    findMeant(openQuestions, (one) => one.question.id, name);
  if (asked) return { ...asked.question, number: asked.number };
  const given = answers.findLast(({ id }) => numbers[id]?.toLowerCase() === name.toLowerCase() || id === name);
  if (given) {
    const { by, value } = given.answer;
    const isNo = value === 'no';
    const short = shortRun(run);
    const next = isNo
      ? [`to be asked again: drctl resume ${short}`]
      : [`an answer cannot be changed. To stop what follows from it: drctl pause ${short}`];
    throw new DrctlError(
      'AlreadyAnswered',
      'user',
      `${by} answered "${value}" to question ${name} at ${given.at.slice(11, 19)}Z${isNo ? '' : ', and that counts'}: "${given.text}"`,
      { nextSteps: isNo || outcome === 'running' ? next : [] },
    );
  }
  throw new DrctlError('NoSuchQuestion', 'user', `the run is not waiting with a question "${name}"`, {
    nextSteps: openQuestions.map(({ number, question }) => `open: ${number}  ${question.text}`),
  });
}

export interface Settlement {
  /** `STEP` or `STEP/CHANGE`. */
  readonly subject: string;
  readonly as: 'done' | 'redo' | 'skip' | 'accepted';
  readonly because: string;
}

/** What came of Changes whose outcome is unknown, as a person who looked says it. */
export async function settle(name: string, settlement: Settlement, tools: Toolbox): Promise<Heard> {
  const run = await findRun(name, undefined, tools);
  const by = tools.driver().account;
  return deliver(
    run,
    { word: 'approve', because: settlement.because },
    (state) => settleEvents(settlement, state, by),
    tools,
    settleWord(settlement),
  );
}

async function deliver(
  run: string,
  word: Word,
  events: (state: RunState) => readonly JournalEvent[],
  tools: Toolbox,
  settlement?: InboxWord['data'],
): Promise<Heard> {
  const store = await tools.store();
  let journal: Journal;
  try {
    journal = await store.take(run, tools.driver(), { takeOver: false });
  } catch (error) {
    if (!isDrctlError(error, 'DrivenByOther')) throw error;
    await store.send(run, inboxWord(word, tools, settlement));
    return { run, by: 'driver' };
  }
  let left: string | undefined;
  try {
    const state = foldRun(journal.lines(), journal.carriedTo);
    validateUnended(run, state);
    const said = events(state);
    if (word.word === 'abort') validateNoOpenWrite(run, state, tools.clock.now());
    if (word.word === 'abort') left = await letGo(run, state, journal, tools);
    await journal.append([
      {
        type: 'run.taken',
        driver: driverWordOf(tools.driver()),
        from: journal.lines().at(-1)?.seq ?? 0,
        takeOver: false,
        onlyWrites: true,
        because: word.word,
      },
      ...said,
      ...(said.some((event) => event.type === 'run.ended') ? [] : [pausedAgain(state)]),
    ]);
    const uid = state.opened?.target.identity.cluster.kubeSystemUid;
    if (word.word === 'abort' && uid !== undefined) await handOverCluster(store, uid, run);
  } finally {
    await journal.release();
  }
  return { run, by: 'journal', ...(left !== undefined && { left }) };
}

function validateUnended(run: string, { outcome }: RunState): void {
  if (!isOver({ outcome })) return;
  throw new DrctlError('RunEnded', 'user', `run ${run} has ended: ${outcome}`, { nextSteps: [`drctl report ${run}`] });
}

/** The next run would not know of such a write, and would judge its own changes without it. */
function validateNoOpenWrite(run: string, state: RunState, now: number): void {
  const last = unansweredWrites(state, now).toSorted((a, b) => a.age - b.age)[0];
  if (!last || last.age >= SERVER_GIVES_UP) return;
  const left = Math.ceil((SERVER_GIVES_UP - last.age) / 1_000) * 1_000;
  const because = `a write to ${labelOf(last.sent.begun.change.object)} got no answer, and may still arrive. The run is not aborted`;
  throw new DrctlError('WriteUnanswered', 'target', because, {
    exit: 'refused',
    nextSteps: [`abort again in ${formatDuration(left)}: ${drctlCommand('abort', shortRun(run))} --because REASON`],
  });
}

/** An aborted run holds its cluster no more. What cannot be reached now must not keep anybody from aborting. Returns a warning. */
async function letGo(run: string, { opened }: RunState, journal: Journal, tools: Toolbox): Promise<string | undefined> {
  if (!opened) return undefined;
  const { failed, copy } = await clearedLease(run, opened.target.name, journal, tools).catch(
    (error: unknown): Cleared => ({ failed: messageOf(error) }),
  );
  if (failed !== undefined) return notCleared(failed, opened.target.contexts);
  return (
    copy &&
    `a copy of this run, kept in ${copy}, had the Lease, and this abort has freed it. That copy is NOT aborted. Until somebody resumes it, other runs can start on this cluster`
  );
}

interface Cleared {
  /** Why the Lease still names the run. */
  readonly failed: string | undefined;
  /** Where the copy of the run is kept that had the Lease, if that is not here. */
  readonly copy?: string;
}

async function clearedLease(run: string, target: string, journal: Journal, tools: Toolbox): Promise<Cleared> {
  const { world, door, close } = await tools.openWorld(tools.targets.find(target), { userAgent: run });
  try {
    const [seen, { where }] = await Promise.all([readLease(world), tools.store()]);
    const isOfCopy = seen && 'keptIn' in seen && seen.holder === run && seen.keptIn !== where;
    const failed = await clearLease({
      run,
      epoch: journal.epoch,
      world,
      door,
      clock: tools.clock,
      check: () => journal.check(),
      stopNow: new AbortController().signal,
    });
    return { failed, ...(isOfCopy && { copy: seen.keptIn }) };
  } finally {
    await close();
  }
}

/** Whoever only said a word does not drive: the run is as paused as it was. */
function pausedAgain(state: RunState): JournalEvent {
  return {
    type: 'run.paused',
    because: state.because === '' ? 'no process works on it' : state.because,
    waitingFor: state.waitingFor,
  };
}

function inboxWord(word: Word, tools: Toolbox, settlement: InboxWord['data'] | undefined): InboxWord {
  const data = settlement ?? {
    ...(word.question !== undefined && { question: word.question }),
    ...(word.said !== undefined && { value: word.said }),
    ...(word.because !== undefined && { because: word.because }),
  };
  return {
    id: randomUUID(),
    at: new Date(tools.clock.now()).toISOString(),
    by: tools.driver().account,
    word: settlement === undefined ? word.word : 'settle',
    data,
  };
}

function settleWord({ subject, as, because }: Settlement): InboxWord['data'] {
  return { question: `${subject}:settle`, value: as === 'accepted' ? 'accept' : as, because };
}

function eventsOf(word: Word, state: RunState, by: string, run: string): readonly JournalEvent[] {
  const because = word.because === undefined ? {} : { because: word.because };
  switch (word.word) {
    case 'approve':
      return [answerOf(word, state, by, run)];
    case 'pause':
      return [];
    case 'abort':
      return [{ type: 'run.ended', outcome: 'aborted', because: `${by}: ${word.because ?? 'abort'}` }];
    case 'note':
      return [
        {
          type: 'question.answered',
          id: `note:${randomUUID()}`,
          subject: digestOfText(word.because ?? ''),
          answer: { value: 'note', by, via: 'inbox', ...because },
        },
      ];
  }
}

function answerOf(
  { question: name = '', said = [], because }: Word,
  state: RunState,
  by: string,
  run: string,
): JournalEvent & { readonly type: 'question.answered' } {
  const question = meantIn(run, state, name);
  const nextSteps = [`drctl answer ${run} ${question.number ?? question.id} --answer '<${answersOf(question)}>'`];
  if (said.length === 0)
    throw new DrctlError('AnswerMissing', 'user', `say the answer with --answer: ${answersOf(question)}`, {
      nextSteps,
    });
  const judged = judge(question, answerFrom(said, { by, via: 'inbox', because }));
  if ('problem' in judged) throw new DrctlError('NoSuchChoice', 'user', judged.problem, { nextSteps });
  return {
    type: 'question.answered',
    id: question.id,
    subject: question.subject,
    answer: judged.answer,
    ...(question.step !== undefined && { step: question.step }),
  };
}

function settleEvents(settlement: Settlement, state: RunState, by: string): readonly JournalEvent[] {
  const [step = ''] = settlement.subject.split('/');
  const lost = lostChanges(state.steps[step]).filter(
    (one) =>
      settlement.subject === step ||
      settlement.subject === one.begun.id ||
      settlement.subject === `${step}/${one.begun.id}`,
  );
  if (lost.length === 0)
    throw new DrctlError('NothingToSettle', 'user', `no Change of "${settlement.subject}" has an unknown outcome`, {
      nextSteps: ['see which have one: drctl status RUN'],
    });
  const outcome = settlement.as === 'redo' ? 'settled-redo' : 'settled-done';
  const results = lost.map((one) => ({ id: one.begun.id, outcome, because: `${by}: ${settlement.because}` }) as const);
  const ended: JournalEvent = { type: 'changes.ended', step, results };
  if (settlement.as === 'skip')
    return [ended, { type: 'step.ended', step, end: 'skipped', because: settlement.because }];
  if (settlement.as !== 'accepted') return [ended];
  const subject = digestOfText(settlement.subject);
  return [
    ended,
    {
      type: 'question.answered',
      id: `${step}:settle`,
      step,
      subject,
      answer: { value: 'accept', by, because: settlement.because, via: 'inbox' },
    },
  ];
}

import { answerFrom } from '../../model/answering.ts';
import type { Question } from '../../model/question.ts';
import { isDrctlError, messageOf } from '../../model/errors.ts';
import { isJsonObject } from '../../model/json.ts';
import { digestOfText } from '../../model/digest.ts';
import type { InboxWord, RunStore } from '../../ports/run-store.ts';
import type { RunContext } from '../steps/run-context.ts';
import { isFence } from './lanes.ts';
import { keepHolds } from '../steps/keep-holds.ts';
import type { Ending } from './outcome.ts';

const INBOX_EVERY = 1_000;
const RENEW_EVERY = 10_000;
/** Every hold is planned again this often (docs/writing-runbooks.md, "Gates and holds"). */
const HOLDS_EVERY = 30_000;

export interface Background {
  stop(): Promise<void>;
  /** Removes each pause and abort from the inbox that this process has followed. Call it once `event` is in the journal, so that a kill loses none. */
  settle(event: Ending['event']): Promise<void>;
}

/** What goes on beside the lanes: the key is renewed, words from other terminals are read, holds are looked at. The `unheard` words stay unread. */
export function startBackground(context: RunContext, store: RunStore, unheard: readonly InboxWord[] = []): Background {
  const end = new AbortController();
  const heard: InboxWord[] = [];
  const failed = (error: unknown): void => {
    // Whoever was fenced off must not sit at a question as if the run were theirs.
    if (isFence(error)) context.drain.start({ is: 'fenced', because: messageOf(error) });
    if (isDrctlError(error, 'ClusterBusy')) context.drain.start({ is: 'driven', because: messageOf(error) });
    // The lanes meet any other failure at their next append and end the run; here it only must not go unseen.
    context.host.tell({
      code: 'warning',
      level: 'warning',
      data: { because: messageOf(error) },
    });
  };
  const every = async (ms: number, work: () => Promise<void>): Promise<void> => {
    while (!end.signal.aborted) {
      await context.clock.sleep(ms, end.signal);
      if (!end.signal.aborted) await work().catch(failed);
    }
  };
  const loops = [
    every(INBOX_EVERY, () => readInbox(context, store, { heard, unheard })),
    every(RENEW_EVERY, async () => {
      await context.recorder.check();
      await context.recorder.renew();
      await context.lease.renew();
    }),
    every(HOLDS_EVERY, async () => {
      if (!context.drain.active) await keepHolds(context);
    }),
  ];
  return {
    stop: async () => {
      end.abort();
      await Promise.all(loops);
    },
    async settle(event) {
      const said = unheardText(unheard);
      const told = said !== undefined && context.drain.reason?.because.startsWith(said) ? unheard : [];
      const done = heard.filter(({ word }) => word === 'pause' || event?.type === 'run.ended');
      for (const { id } of [...told, ...done]) await store.taken(context.recorder.run, id).catch(failed);
    },
  };
}

/** The words to stop that an earlier process has not followed to the end: it hung, or was killed. They must not stop this process in the middle of a step. */
export async function unheardStops(run: string, store: RunStore): Promise<readonly InboxWord[]> {
  return (await store.inbox(run)).filter(isStop);
}

function isStop({ word }: InboxWord): boolean {
  return word === 'abort' || word === 'pause';
}

/** Tells of the gravest of these words. */
export function unheardText(words: readonly InboxWord[]): string | undefined {
  const said = words.find(({ word }) => word === 'abort') ?? words[0];
  const why = said && becauseOf(said);
  return (
    said && `${said.by} told the earlier process to ${said.word}${why ? ` (${why})` : ''}, and it has not done that`
  );
}

function isNo({ word, data }: InboxWord): boolean {
  return word === 'decline' || (word === 'approve' && isJsonObject(data) && [data['value']].flat().includes('no'));
}

function becauseOf({ data }: InboxWord): string | undefined {
  return isJsonObject(data) && typeof data['because'] === 'string' ? data['because'] : undefined;
}

/** A word is removed once the journal has it. A word to stop is only added to `heard`: the journal has it when the run has stopped. */
async function readInbox(
  context: Pick<RunContext, 'asker' | 'drain' | 'host' | 'recorder'>,
  store: RunStore,
  { heard, unheard }: { readonly heard: InboxWord[]; readonly unheard: readonly InboxWord[] },
): Promise<void> {
  // a process that has hung may find a yes and a no to one question
  const words = (await store.inbox(context.recorder.run)).toSorted((a, b) => Number(isNo(b)) - Number(isNo(a)));
  for (const word of words) {
    if ([...unheard, ...heard].some(({ id }) => id === word.id)) continue;
    await obey(word, context);
    if (isStop(word)) heard.push(word);
    else await store.taken(context.recorder.run, word.id);
  }
}

async function obey(
  word: InboxWord,
  context: Pick<RunContext, 'asker' | 'drain' | 'host' | 'recorder'>,
): Promise<void> {
  const data = isJsonObject(word.data) ? word.data : {};
  const because = becauseOf(word);
  switch (word.word) {
    case 'approve':
    case 'decline':
    case 'settle': {
      const subject = typeof data['question'] === 'string' ? data['question'] : '';
      const said = word.word === 'decline' ? ['no'] : [data['value']].flat().filter((one) => typeof one === 'string');
      const answer = answerFrom(said, { by: word.by, via: 'inbox', because });
      const problem = await context.asker.offer(isMeantBy(word.word, subject), answer);
      if (problem !== undefined)
        context.host.tell({
          code: 'warning',
          level: 'warning',
          data: { because: `${word.by} answered ${subject}: ${problem}` },
        });
      const given = context.recorder.state.answers.findLast(({ id }) => id === subject)?.answer;
      // both have seen the question open, and one of them does not want it
      if (problem !== undefined && isNo(word) && given && given.value !== 'no')
        context.drain.start({
          is: 'paused',
          because: `${word.by} said no, just after ${given.by} had answered "${given.value}". That answer still counts if you resume`,
        });
      return;
    }
    case 'pause':
      context.drain.start({
        is: 'paused',
        because: `asked to pause by ${word.by}${because === undefined ? '' : ` (${because})`}`,
      });
      return;
    case 'abort':
      context.drain.start({ is: 'aborted', because: `${word.by}: ${because ?? 'abort'}` });
      return;
    case 'note':
      await context.recorder.record({
        type: 'question.answered',
        id: `note:${word.id}`,
        subject: digestOfText(because ?? ''),
        answer: { value: 'note', by: word.by, via: 'inbox', ...(because !== undefined && { because }) },
      });
  }
}

/** A question by its id or how that begins; a settlement by its step, or `STEP/CHANGE`. */
function isMeantBy(word: InboxWord['word'], subject: string): (question: Question) => boolean {
  if (word !== 'settle') return (question) => subject !== '' && question.id.startsWith(subject);
  const step = subject.replace(/:settle$/, '').replace(/\/.*$/, '');
  return (question) => question.kind === 'settle' && question.step === step;
}

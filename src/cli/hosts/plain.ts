import { UNDONE } from '../../model/journal.ts';
import { formatDuration } from '../../model/duration.ts';
import type { Json } from '../../model/json.ts';
import type { Host, Notice, Reply } from '../../ports/host.ts';
import { withPlaces } from '../render/command.ts';
import { progressOf, progressText } from '../render/progress.ts';

export interface PlainHostOptions {
  readonly write: (text: string) => void;
  readonly now: () => number;
}

/** One line for each notice that matters, in UTC, for logs and screen readers. Nobody is here to be asked. */
export function createPlainHost(options: PlainHostOptions): Host {
  let lastAdvice = '';
  const line = (text: string): void => {
    const time = new Date(options.now()).toISOString().slice(11, 19);
    const [first = '', ...advice] = withPlaces(text).split('\n');
    // trouble, its question and the pause all end with the same lines about what to do
    const isRepeated = advice.join('\n') === lastAdvice;
    if (advice.length > 0) lastAdvice = advice.join('\n');
    for (const one of [first, ...(isRepeated ? [] : advice)]) options.write(`${time}Z ${one}\n`);
  };
  const quiet = new Quiet(options.now);
  return {
    tell: (notice) => {
      const text = textOf(notice);
      if (text !== undefined && quiet.lets(notice)) line(text);
    },
    ask: (question): Promise<Reply> => {
      line(`? ${question.step ?? 'run'}: ${question.text}${noteOf(question.card?.mind)}`);
      line('  nobody is here to answer it');
      return Promise.resolve({ none: 'nobody' });
    },
  };
}

/** A wait, and trouble that lasts, is told at once and then every ten seconds, not at every look. */
class Quiet {
  readonly #now: () => number;
  readonly #said = new Map<string, number>();

  constructor(now: () => number) {
    this.#now = now;
  }

  lets(notice: Notice): boolean {
    const { code, data } = notice;
    const lasts = code === 'trouble' && data['elapsed'] !== undefined;
    if (code !== 'step.waiting' && code !== 'check.waiting' && !lasts) return true;
    const key = `${notice.step ?? ''}|${code}|${text(lasts ? data['because'] : data['check'])}`;
    const last = this.#said.get(key);
    const now = this.#now();
    if (last !== undefined && now - last < 10_000) return false;
    this.#said.set(key, now);
    return true;
  }
}

/** What a line says of a notice; undefined for what only the live view shows. */
export function textOf(notice: Notice): string | undefined {
  const { data, step } = notice;
  const at = step === undefined ? '' : `${step}: `;
  switch (notice.code) {
    case 'run.opened':
      return `run ${text(data['run'])}: ${text(data['runbook'])} on ${text(data['target'])}, journal in ${text(data['where'])}`;
    case 'run.resumed':
      return `run ${text(data['run'])} resumed: ${text(data['runbook'])} on ${text(data['target'])}`;
    case 'run.paused':
    case 'run.ended':
      return `${text(data['outcome'])}: ${text(data['because'])}`;
    case 'run.draining':
      return text(data['because']);
    case 'phase.began':
      return `== ${text(data['title'])}`;
    case 'step.began':
      return `${at}${text(data['title'])} (${text(data['uses'])})`;
    case 'step.waiting':
      return `${at}waiting: ${text(data['because'])}${data['limit'] === undefined ? '' : ` (${farText(data, 'limit')})`}`;
    case 'step.ended':
      return `${at}${text(data['end'])}${text(data['because']) === '' ? '' : `, ${text(data['because'])}`}`;
    case 'step.regressed':
      return `${at}was done, and ${data['because'] === UNDONE ? 'then undone' : `needs ${text(data['because'])}`}`;
    case 'change.began':
      return `${at}${text(data['what'])}`;
    case 'change.ended':
      return text(data['outcome']) === 'done'
        ? undefined
        : `${at}${text(data['item'])}: ${text(data['outcome'])}, ${text(data['because'])}`;
    case 'change.retry':
      return `${at}planning again: ${text(data['because'])}`;
    case 'check.waiting':
      return `${at}checking ${text(data['check'])}: ${text(data['because'])} (${farText(data, 'within')})`;
    case 'check.ended':
      return `${at}check ${data['passed'] === true ? 'passed' : 'FAILED'}: ${text(data['check'])}: ${text(data['because'])}`;
    case 'hold.broken':
      return `${at}${['CHANGED SINCE IT WAS DONE', text(data['because'])].filter(Boolean).join(': ')}`;
    case 'hold.restored':
      return `${at}done again`;
    case 'question.answered':
      return `${at}answered "${text(data['answer'])}" by ${text(data['by'])}${data['via'] === 'inbox' ? ', from another terminal' : ''}${noteOf(data['mind'])}`;
    case 'trouble':
      return `${at}trouble: ${text(data['because'])}${data['login'] === undefined ? '' : `\n  log in again: ${text(data['login'])}`}`;
    case 'warning':
      return `warning: ${text(data['because'])}`;
    default:
      return undefined;
  }
}

/** No screen has shown the warnings of a question that `--yes` answers, or nobody. So the log has them. */
function noteOf(mind: unknown): string {
  return typeof mind === 'string' ? `\n  NOTE: ${mind}` : '';
}

/** `40 of 100, 2/s, 30s left, 20s of 2m`, and how long nothing has moved where that ends the wait. */
function farText(data: Notice['data'], limit: 'limit' | 'within'): string {
  const progress = progressOf(data['progress']);
  const still = Number(data['stillMs'] ?? 0);
  return [
    ...(progress ? [progressText(progress)] : []),
    `${formatDuration(Number(data['elapsed']))} of ${formatDuration(Number(data[limit]))}`,
    ...(data['stalledAfter'] !== undefined && still >= 1_000
      ? [`no progress for ${formatDuration(still)} of ${formatDuration(Number(data['stalledAfter']))}`]
      : []),
  ].join(', ');
}

function text(value: Json | undefined): string {
  if (value === undefined || value === null) return '';
  return typeof value === 'string' ? value : JSON.stringify(value);
}

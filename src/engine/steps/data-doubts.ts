import { counted } from '../../model/counted.ts';
import { type Finding, subjectsOf } from '../../model/proof.ts';
import { drctlCommand } from '../../model/quote.ts';
import { shortRun } from '../../model/short-run.ts';
import type { Ask } from '../questions/question.ts';
import type { RunContext } from './run-context.ts';

/** What a gate with `checkData` has found. */
export interface DataDoubts {
  readonly findings: readonly Finding[];
  /** The worst one in words, and where to see the others. */
  readonly text: string;
}

/** Undefined where nothing is in doubt. With thousands of volumes the look takes many seconds, so the screen says what goes on. */
export async function lookAtData(
  step: string,
  { doubtsAboutData, host, recorder }: Pick<RunContext, 'doubtsAboutData' | 'host' | 'recorder'>,
): Promise<DataDoubts | undefined> {
  const data = { because: 'one more look at all claims and their disks', items: 1 };
  host.tell({ code: 'step.waiting', level: 'info', step, data });
  const findings = await doubtsAboutData();
  const [first, ...more] = findings;
  if (!first) return undefined;
  const all = drctlCommand('verify', shortRun(recorder.run));
  const rest =
    more.length === 0 ? '' : `\nAnd ${counted(more.length, 'more doubt')}. See all, in another terminal: ${all}`;
  return { findings, text: `THE DATA IS IN DOUBT. ${first.text}${rest}` };
}

/** A confirmation begins with the doubts, and no flag answers it. An earlier yes counts only for the same doubts. */
export function withDoubts(ask: Ask, doubts: DataDoubts | undefined): Ask {
  if (!doubts || (ask.kind !== 'confirm' && ask.kind !== 'type-target')) return ask;
  const about = { about: ask.about, doubts: subjectsOf(doubts.findings) };
  return { ...ask, about, text: `${doubts.text}\n${ask.text}`, unforeseen: true };
}

/** Whether a yes to the doubts of `before` leaves one of `now` unanswered. */
export function hasNewDoubt(now: DataDoubts | undefined, before: DataDoubts | undefined): boolean {
  const known = new Set(subjectsOf(before?.findings ?? []));
  return subjectsOf(now?.findings ?? []).some((one) => !known.has(one));
}

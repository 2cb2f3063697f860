import { foldRun, hasEnded, type RunState } from '../journal/fold.ts';
import { titleOfStep } from '../journal/step-title.ts';
import type { Card } from '../model/question.ts';
import { digestOf } from '../model/digest.ts';
import type { JsonObject } from '../model/json.ts';
import { shortRun } from '../model/short-run.ts';
import { listRuns } from '../operations/runs.ts';
import type { Toolbox } from '../operations/toolbox.ts';
import type { ChosenHost } from './host-of.ts';
import { minuteText } from './render/words.ts';

/** What the command line says. */
interface Typed {
  readonly runbook: string;
  readonly target: string;
  /** Absent where it gives none. */
  readonly parameters?: JsonObject | undefined;
  /** Those of its flags that a continued run does not take, as `--until`. */
  readonly ignored?: readonly string[];
}

/**
 * Somebody types the same `run` again after a crash: the run that it began is offered first. Gives its id if they want that one. "No",
 * and nobody at a terminal, goes on to the check that keeps two runs apart.
 */
export async function offerResume(
  of: Typed,
  tools: Pick<Toolbox, 'store' | 'clock'>,
  { host, interactive }: Pick<ChosenHost, 'host' | 'interactive'>,
): Promise<string | undefined> {
  if (!interactive) return undefined;
  const open = (await listRuns(tools)).findLast(
    (one) =>
      one.runbook === of.runbook &&
      one.target === of.target &&
      (one.interrupted === true || (one.outcome === 'paused' && one.drivenBy === null)),
  );
  if (!open) return undefined;
  const before = foldRun((await (await tools.store()).read(open.run)).lines);
  if (of.parameters && before.opened?.parameters.digest !== digestOf(of.parameters)) {
    const because = `run ${shortRun(open.run)} has other parameters, and keeps them. To start with these, end it first: drctl abort ${shortRun(open.run)} --because REASON`;
    host.tell({ code: 'warning', level: 'warning', data: { because } });
    return undefined;
  }
  const state = open.interrupted === true ? 'was interrupted' : 'was paused';
  const at = minuteText(open.updatedAt, tools.clock.now());
  const text = `Run ${shortRun(open.run)} of this runbook ${state} at ${at}. Continue it?`;
  const reply = await host.ask(
    {
      id: `resume:${open.run}`,
      kind: 'confirm',
      subject: digestOf(open.run),
      text,
      card: cardOf(open.run, before, of),
      choices: [
        { value: 'yes', label: 'continue it' },
        { value: 'no', label: 'leave it as it is' },
      ],
    },
    new AbortController().signal,
  );
  return 'answer' in reply && reply.answer.value === 'yes' ? open.run : undefined;
}

/** A yes may delete at once: what was approved before the pause is not asked again. */
function cardOf(run: string, state: RunState, { ignored = [] }: Typed): Card {
  const agreed = state.answers.flatMap(({ step, answer }) =>
    step !== undefined && answer.value === 'yes' && !hasEnded(state.steps[step]) ? [titleOfStep(state, step)] : [],
  );
  const more = [...new Set(agreed)].map(
    (title) => `"${title}" was approved before: its stops and deletions can begin without a question`,
  );
  return {
    title: 'Continue the run',
    where: [],
    what: [],
    details: [],
    evidence: [],
    does: [
      'Continues where it stopped',
      ...ignored.map((flag) => `Ignores the ${flag} that you have typed now`),
      ...more,
    ],
    reversible: '',
    whenNo: `That run stays as it is. A new one can start only after: drctl abort ${shortRun(run)} --because REASON`,
  };
}

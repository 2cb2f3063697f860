import { shortRun } from '../../model/short-run.ts';
import { type Guard, guardLabel, isAsked, type Override } from '../../model/action.ts';
import type { JsonObject } from '../../model/json.ts';
import type { PlannedStep } from '../../model/plan.ts';
import type { Choice } from '../../model/question.ts';
import type { RunState } from '../../journal/fold.ts';
import type { Host } from '../../ports/host.ts';
import type { Asker } from './asker.ts';

/** `--override GUARD:OBJECT --because`, as given to this process. Each counts once: for the evidence it meets first. */
export interface GivenOverrides {
  readonly guards: Set<string>;
  readonly because: string;
}

/** What was overridden of a step in this run, and about which evidence. What a person has said of a disk holds for all steps: whose it is, who protects it, and that it is not raw. */
export function overridesIn(state: Pick<RunState, 'answers'>, step: string): Override[] {
  return state.answers.flatMap((one) =>
    ((one.answer.data as { readonly overrides?: Override[] } | undefined)?.overrides ?? []).filter(
      ({ guard }) => one.step === step || /^(?:owner|other-target|cluster-tag|raw-disk):/.test(guard),
    ),
  );
}

/**
 * Journals the overrides that were given for what blocks this step, as an exception with its reason, bound to the evidence
 * that stands in the journal beside it. False: none was given, so a person is asked.
 */
export async function override(
  planned: PlannedStep,
  { given, asker, host }: { readonly given?: GivenOverrides; readonly asker: Asker; readonly host: Host },
): Promise<boolean> {
  const met = (planned.guards ?? []).filter((guard) => guard.overridable && given?.guards.has(guardLabel(guard)));
  if (!given || met.length === 0) return false;
  const overrides = met.map(guardLabel);
  const by = asker.operator;
  const data = wordOn(met);
  await asker.answered(
    {
      kind: 'trouble',
      planned,
      about: data,
      text: `${planned.title} is blocked by ${overrides.join(', ')}: override it?`,
      choices: [{ value: 'override', label: 'go on in spite of it', reason: true }],
    },
    { value: 'override', by, via: 'flag', because: given.because, data },
  );
  for (const guard of overrides) {
    given.guards.delete(guard);
    host.tell({
      code: 'warning',
      level: 'warning',
      step: planned.id,
      data: { because: `overridden by ${by}: ${guard}: ${given.because}` },
    });
  }
  return true;
}

/** An override is only journaled with the evidence that it met. So one that met none is not kept for the next resume. */
export function tellUnusedOverrides({ given, host }: { readonly given?: GivenOverrides; readonly host: Host }): void {
  if (!given || given.guards.size === 0) return;
  const flags = [...given.guards].map((guard) => `--override ${guard}`).join(' ');
  const because = `${flags} had no effect this time, and is not kept. If a step asks for it later, give it again`;
  host.tell({ code: 'warning', level: 'warning', data: { because } });
}

/** The answers of a question that has one guard for each; none where a yes passes all guards. */
export function answersAmong(guards: readonly Guard[]): Choice[] {
  return guards.flatMap((one) =>
    one.answer === undefined ? [] : [{ value: one.answer, label: one.means ?? '', data: wordOn([one]) }],
  );
}

/** What a yes to these guards is kept as: an override of each, about the evidence that was shown. */
export function wordOn(guards: readonly Guard[]): JsonObject {
  const overrides = guards.map((guard): Override => ({ guard: guardLabel(guard), evidence: guard.evidence }));
  return { overrides: overrides.map((one): JsonObject => ({ ...one })) };
}

/** What to type about a blocked step; the flags of `resume` with the run before them. */
export function nextText(
  { next = [], guards = [], afterYes = [] }: Pick<PlannedStep, 'next' | 'guards' | 'afterYes'>,
  run: string,
): string {
  const resume = `drctl resume ${shortRun(run)}`;
  const lines = next.map((one) => `Next: ${one.replace(/(^|: )--(?!alongside)/, `$1${resume} --`)}`);
  const never = guards.filter((one) => !one.overridable).map(guardLabel);
  if (never.length > 0) lines.push(`--override cannot pass this check: ${never.join(', ')}.`);
  // the flags of all answers in one line would be pasted, and say all of them
  else if (guards.length > 0 && answersAmong(guards).length === 0) {
    const flags = guards.map((one) => `--override ${guardLabel(one)}`).join(' ');
    const meanings = [...Map.groupBy(guards, (one) => one.means ?? 'If you know better')];
    const means = meanings
      .map(([text, own]) => (meanings.length > 1 ? `${text} (${own.map(guardLabel).join(', ')})` : text))
      .join('. ');
    const then = afterYes.length > 0 ? '. drctl may then ask about the changes that follow' : '';
    const when = isAsked(guards) ? `Without a terminal, this says yes${then}` : means;
    lines.push(`${when}: ${resume} ${flags} --because "…"`);
  }
  return lines.map((line) => `\n${line}`).join('');
}

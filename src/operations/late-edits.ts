import { actionOf } from '../engine/planning/look.ts';
import { doneChanges, hasEnded, type RunState } from '../journal/fold.ts';
import { baseOf } from '../engine/planning/environment.ts';
import { DrctlError } from '../model/errors.ts';
import type { JsonObject } from '../model/json.ts';
import type { Runbook, Step } from '../model/runbook.ts';
import { shortRun } from '../model/short-run.ts';
import type { Toolbox } from './toolbox.ts';

/** The runbook that a run goes by, and the one that is on the disk now. */
export interface Edit {
  readonly before: Runbook;
  readonly now: Runbook;
}

/** Later steps compare with the answer that was chosen. If the runbook has no such answer, they take a branch that nobody chose. Throws `ChoiceGone`. */
export function assertChoicesStay(run: string, { now }: Edit, { choices }: RunState): void {
  for (const [id, answer] of Object.entries(choices)) {
    const offered = stepOf(now, id)?.gate?.choose?.answers;
    if (!offered || Object.hasOwn(offered, answer)) continue;
    throw new DrctlError(
      'ChoiceGone',
      'user',
      `"${answer}" was chosen at ${id}, and the edited runbook has no such answer`,
      {
        nextSteps: [
          `put the answer ${answer} back into the runbook, and resume`,
          `or end this run, and begin a new one: drctl abort ${shortRun(run)} --because REASON`,
        ],
      },
    );
  }
}

/** The parameters that have no value in the run, and a default in the edited runbook. After a yes the run keeps that value. */
export function newParameters({ now }: Edit, parameters: JsonObject): string[] {
  return Object.entries(now.parameters)
    .filter(([name, one]) => !Object.hasOwn(parameters, name) && one.default !== undefined)
    .map(([name, one]) => `parameter ${name}: added, with ${text(one.default)}`);
}

/** The steps whose command has run, and that were edited before they had ended. A person may think that the edit takes its place. */
export function halfRunCommands(
  { before, now }: Edit,
  state: RunState,
  { actions }: Pick<Toolbox, 'actions'>,
): string[] {
  return Object.values(state.steps).flatMap((done) => {
    const [old, step] = [stepOf(before, done.id), stepOf(now, done.id)];
    const isEdited = old && step && actionOf(actions, old.uses).kind === 'once' && text(old.with) !== text(step.with);
    return isEdited && !hasEnded(done) && doneChanges(done).length > 0
      ? `step ${done.id} has run once already. What is new in it runs too`
      : [];
  });
}

function text(value: unknown): string {
  return JSON.stringify(value ?? null);
}

/** One sentence for each edit that this run does not follow, because what it concerns is settled. */
export function lateEdits(
  { before, now }: Edit,
  state: RunState,
  parameters: JsonObject,
  { actions }: Pick<Toolbox, 'actions'>,
): string[] {
  const defaults = Object.entries(now.parameters).flatMap(([name, { default: value }]) => {
    const [old, own] = [text(before.parameters[name]?.default), text(parameters[name])];
    const isLeft = Object.hasOwn(parameters, name) && old !== text(value) && own === old;
    return isLeft ? `parameter ${name} stays ${own}: a new default does not change a run that has begun` : [];
  });
  const steps = Object.values(state.steps).flatMap((done) => {
    const [old, step] = [stepOf(before, done.id), stepOf(now, done.id)];
    if (!old || !step || before.stepDigests[step.id] === now.stepDigests[step.id]) return [];
    const answer = state.choices[done.id];
    const meaning = (one: Step) => one.gate?.choose?.answers[answer ?? ''];
    if (hasEnded(done) && meaning(old) !== meaning(step))
      return `step ${step.id} is not asked again: "${answer ?? ''}" stays chosen, and it meant "${meaning(old) ?? ''}"`;
    if (!done.when) return `step ${step.id} stays out of this run: its condition did not hold at its turn`;
    if (old.when !== step.when) return `step ${step.id} has begun, so its new condition does not count`;
    if (done.keys && old.forEach !== step.forEach) return `step ${step.id} has begun, so it keeps its keys`;
    if (!hasEnded(done)) return [];
    const isFinal = actionOf(actions, step.uses).kind === 'once' || (done.end !== 'done' && done.end !== 'satisfied');
    return isFinal ? `step ${step.id} has ended, and does not run again` : [];
  });
  return [...new Set([...defaults, ...steps])];
}

function stepOf({ phases }: Runbook, instance: string): Step | undefined {
  return phases.flatMap(({ steps }) => steps).find(({ id }) => id === baseOf(instance));
}

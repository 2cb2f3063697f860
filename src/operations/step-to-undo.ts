import { hasWayBack } from '../changes/index.ts';
import { doneChanges, type RunState } from '../journal/fold.ts';
import { titleOfStep } from '../journal/step-title.ts';
import type { Change } from '../model/change.ts';
import { DrctlError } from '../model/errors.ts';
import { drctlCommand } from '../model/quote.ts';
import { shortRun } from '../model/short-run.ts';
import type { RunRequest } from '../engine/runs/drive.ts';

/** The id of the step that a person means by an id or a title. Throws `WhichStep` (no name) or `UnknownStep`, with a command for each step that can be undone. */
export function stepToUndo(
  state: RunState,
  { run, kinds }: Pick<RunRequest, 'run' | 'kinds'>,
  name: string | undefined,
): string {
  if (name?.endsWith(':undo'))
    throw new DrctlError('UnknownStep', 'user', 'an undo cannot be undone', {
      nextSteps: ['resume the run, or run its runbook again'],
    });
  const steps = Object.values(state.steps).filter(({ id }) => !id.endsWith(':undo'));
  if (name !== undefined && steps.some(({ id }) => id === name || id.startsWith(`${name}[`))) return name;
  const [titled, ...others] = steps.filter(({ id }) => titleOfStep(state, id).toLowerCase() === name?.toLowerCase());
  if (titled && others.length === 0) return titled.id;
  const commands = steps
    .filter((step) => isReversible(doneChanges(step), kinds))
    .map(
      (step) =>
        `${titleOfStep(state, step.id)}${partText(doneChanges(step), kinds)}: ${drctlCommand('undo', shortRun(run), step.id)}`,
    );
  const report = `see what it has done: ${drctlCommand('report', shortRun(run))}`;
  const isPartly = steps.some((step) => doneChanges(step).some((change) => hasWayBack(change, kinds)));
  const none = isPartly
    ? 'no step of this run can be undone as a whole. Those with a way back have also deleted something, or have effects that drctl cannot see'
    : 'this run has done nothing that drctl can undo';
  if (name === undefined && commands.length === 0)
    throw new DrctlError('WhichStep', 'user', none, { nextSteps: [report] });
  const what = name === undefined ? 'name the step to undo' : `the run has begun no step "${name}"`;
  const which = commands.length === 0 ? `, and ${none}` : '. These have changes with a way back';
  throw new DrctlError(name === undefined ? 'WhichStep' : 'UnknownStep', 'user', `${what}${which}`, {
    nextSteps: commands.length === 0 ? [report] : commands.toReversed(),
  });
}

/** As the question of the step has said it: not where it deletes, or has effects that drctl cannot see. */
function isReversible(changes: readonly Change[], kinds: RunRequest['kinds']): boolean {
  const isPlain = changes.every(({ risk }) => risk !== 'destructive' && risk !== 'opaque');
  return isPlain && changes.some((change) => hasWayBack(change, kinds));
}

function partText(changes: readonly Change[], kinds: RunRequest['kinds']): string {
  const back = changes.filter((change) => hasWayBack(change, kinds)).length;
  return back === changes.length ? '' : ` (only ${back} of its ${changes.length} changes)`;
}

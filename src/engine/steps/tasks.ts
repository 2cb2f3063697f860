import { changeDigestOf, isTask, type Change, type Item } from '../../model/change.ts';
import { isJsonObject } from '../../model/json.ts';
import type { PlannedStep } from '../../model/plan.ts';
import type { Answer, Choice } from '../../model/question.ts';
import { withRunNamed } from '../../model/short-run.ts';
import type { RunContext } from './run-context.ts';
import type { Instance } from '../planning/environment.ts';
import { asTyped } from '../planning/look.ts';
import { dataPlacedAt, outdatedTasks } from './outdated-tasks.ts';
import { scaleText } from '../questions/follows.ts';

/** Asks for each task in order; "done" is journaled like any other effect. False: not done, the run drains or comes back. */
export async function performTasks(
  instance: Instance,
  items: readonly Item[],
  planned: PlannedStep,
  context: Pick<RunContext, 'asker' | 'drain' | 'due' | 'planning' | 'recorder' | 'runbook' | 'approvals'>,
): Promise<boolean> {
  for (const item of items)
    for (const change of item.changes.slice(0, item.ready))
      if (isTask(change) && !(await performTask(instance, item.key, change, planned, context))) return false;
  return true;
}

async function performTask(
  instance: Instance,
  item: string,
  change: Change,
  planned: PlannedStep,
  context: Pick<RunContext, 'asker' | 'drain' | 'due' | 'planning' | 'recorder' | 'runbook' | 'approvals'>,
): Promise<boolean> {
  const answer = await doneBy(instance, change, planned, context);
  if (!answer) return false;
  const before = context.recorder.state.steps[instance.id]?.changes.length ?? 0;
  const id = `${instance.id}/${item}/${before + 1}`;
  const begun = { id, item, digest: changeDigestOf(change), change, once: true };
  const result = { by: answer.by, via: answer.via, ...(answer.because !== undefined && { because: answer.because }) };
  // In one append: the person has done it by now, so there is no instant at which its outcome is unknown.
  await context.recorder.record(
    { type: 'changes.began', step: instance.id, changes: [begun] },
    { type: 'changes.ended', step: instance.id, results: [{ id, outcome: 'done', result }] },
  );
  return true;
}

const DONE: Choice = { value: 'done', label: 'I have done it' };
const NOT_NOW: Choice = {
  value: 'no',
  label: 'Not done, or something is wrong. The run pauses, and asks again',
  pauses: true,
};

const AGAIN =
  '\nThis was done before. An earlier step has put claims on volumes since then. What later steps have started still runs';

const PAUSES_NOW = 'Not yet. The run pauses now, because the next step needs this';

/** "Not yet" to what no step waits for leaves it open; later it pauses the run. */
async function doneBy(
  instance: Instance,
  change: Change,
  planned: PlannedStep,
  context: Pick<RunContext, 'asker' | 'drain' | 'due' | 'planning' | 'recorder' | 'runbook' | 'approvals'>,
): Promise<Answer | undefined> {
  const { step } = instance;
  const mayWait = step.dueBefore !== undefined;
  const before = context.due.neededFor(step);
  const instruction = textOf(change, 'instruction', context.recorder.run) ?? change.object.name;
  const ifNo = textOf(change, 'ifNo', context.recorder.run);
  // an answer counts only for the data that was in place when it was given
  const data = dataPlacedAt(instance, context);
  const again = outdatedTasks(instance, context).length === 0 ? '' : AGAIN;
  for (;;) {
    const answer = await context.asker.ask({
      kind: 'task',
      planned,
      about: { step: instance.id, after: change.after, ...(data > 0 && { data }) },
      text: `${instruction}${again}${neededText(before)}`,
      choices: [
        DONE,
        mayWait
          ? {
              value: 'no',
              label: `Not yet. If it is still open before ${before === undefined ? 'the end' : `"${before}"`}, the run pauses there`,
            }
          : NOT_NOW,
      ],
      pressing:
        before === undefined
          ? [DONE, NOT_NOW]
          : [
              { ...DONE, label: `${DONE.label}. ${thenText(step.dueBefore ?? '', context)}` },
              { ...NOT_NOW, label: PAUSES_NOW },
            ],
      patient: () => context.due.isPatient(step),
    });
    if (!answer || answer.value === 'done') return answer;
    // consent that was given beforehand would say the same for ever
    if (answer.via === 'inbox' && context.due.isPatient(step)) continue;
    context.drain.start(
      {
        is: 'declined',
        because: `the answer of ${answer.by} to "${step.title}" is no: it is not done, or something is wrong${ifNo === undefined ? '' : `\n${asTyped(ifNo, step, instance.id, context.planning)}`}`,
      },
      instance.id,
    );
    return undefined;
  }
}

/** "Done" lets the step run that has waited for it. */
function thenText(id: string, { runbook, approvals }: Pick<RunContext, 'runbook' | 'approvals'>): string {
  const step = runbook.phases.flatMap(({ steps }) => steps).find((one) => one.id === id);
  if (!step) return 'The run goes on';
  return step.gate?.at === 'before'
    ? 'The next step asks before it changes anything'
    : `Then, without a question of its own: ${step.title}${scaleText(step, { approvals })}`;
}

function neededText(before: string | undefined): string {
  return before === undefined ? '' : `\nA later step needs this: ${before}`;
}

function textOf({ after }: Change, field: 'instruction' | 'ifNo', run: string): string | undefined {
  const text = isJsonObject(after) ? after[field] : undefined;
  return typeof text === 'string' ? withRunNamed(text, run) : undefined;
}

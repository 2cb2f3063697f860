import type { StepEnd } from '../../model/journal.ts';
import type { Json } from '../../model/json.ts';
import type { PlannedStep } from '../../model/plan.ts';
import type { RunContext } from './run-context.ts';
import type { Instance } from '../planning/environment.ts';
import { actionOf, lookAt } from '../planning/look.ts';

/** What a person must know of a step that is done. */
export type StepNotes = Pick<PlannedStep, 'mind' | 'lost'>;

export async function endStep(
  instance: Instance,
  end: StepEnd,
  because: string,
  context: Pick<RunContext, 'environment' | 'host' | 'planning' | 'recorder'>,
  notes: StepNotes = {},
): Promise<void> {
  const output = end === 'done' || end === 'satisfied' ? await outputOf(instance, context) : undefined;
  const open = context.recorder.state.openQuestions.find(({ question }) => question.step === instance.id);
  await context.recorder.record({
    type: 'step.ended',
    step: instance.id,
    end,
    because,
    ...notes,
    ...(output !== undefined && { output }),
  });
  context.host.tell({
    code: 'step.ended',
    level: end === 'done' || end === 'satisfied' ? 'info' : 'warning',
    step: instance.id,
    data: { end, because, ...notes },
  });
  // a person comes back to answer it
  if (open)
    context.host.tell({
      code: 'warning',
      level: 'warning',
      step: instance.id,
      data: { because: `question ${open.number} needs no answer any more: ${because}` },
    });
}

async function outputOf(
  instance: Instance,
  context: Pick<RunContext, 'environment' | 'planning' | 'recorder'>,
): Promise<Json | undefined> {
  const action = actionOf(context.planning.catalogue, instance.step.uses);
  const state = context.recorder.state.steps[instance.id];
  if (!action.outputOf || state?.when === false) return undefined;
  const look = await lookAt(instance, context.environment(), context.planning);
  const results = (state?.changes ?? [])
    .filter((one) => one.outcome === 'done')
    .map((one) => ({ change: one.begun.change, result: one.result ?? null }));
  return look.input === undefined || look.cannotSee ? undefined : action.outputOf(look.input, look.seen, results);
}

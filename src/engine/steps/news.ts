import type { PlannedStep } from '../../model/plan.ts';
import type { Look } from '../planning/look.ts';
import type { RunContext } from './run-context.ts';

/** Warns of what others have done beside a step that still holds. Each process tells it once, and the journal keeps it once. */
export async function tellNews(
  found: Look['found'],
  step: string,
  { holds, host, recorder }: Pick<RunContext, 'holds' | 'host' | 'recorder'>,
): Promise<void> {
  for (const because of found.effect === 'satisfied' ? (found.news ?? []) : []) {
    if (!holds.isNew(because)) continue;
    host.tell({ code: 'warning', level: 'warning', step, data: { because } });
    const isKept = recorder.lines().some(({ event }) => event.type === 'step.noticed' && event.because === because);
    if (!isKept) await recorder.record({ type: 'step.noticed', step, because });
  }
}

/** A choice at a resume may change what is lost, and give a step that has ended nothing to do. The last screen must still tell it. */
export async function tellNewLoss(
  { id: step, effect, lost }: PlannedStep,
  { host, recorder }: Pick<RunContext, 'host' | 'recorder'>,
): Promise<void> {
  const state = recorder.state.steps[step];
  if (effect !== 'satisfied' || lost === state?.lost) return;
  if (lost === undefined) {
    // what a step has lost by its own Changes stays lost
    if (state?.changes.length !== 0 || !isChosenSince(state.endedSeq ?? 0, recorder)) return;
    const because = `after another choice, this is no longer so: ${state.lost ?? ''}`;
    await recorder.record({ type: 'step.noticed', step, because, isLost: false });
    return;
  }
  host.tell({ code: 'warning', level: 'warning', step, data: { because: lost } });
  await recorder.record({ type: 'step.noticed', step, because: lost, isLost: true });
}

function isChosenSince(ended: number, recorder: RunContext['recorder']): boolean {
  return recorder.lines().some(({ seq, event }) => seq > ended && 'told' in event && event.told?.choices !== undefined);
}

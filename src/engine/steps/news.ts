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

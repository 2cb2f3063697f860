import { isDrctlError } from '../model/errors.ts';
import { foldRun, type RunState } from '../journal/fold.ts';
import { byStart, minuteOf } from '../journal/run-id.ts';
import type { RunStore } from '../ports/run-store.ts';

/** Reads one minute at a time, and each minute whole: only the journals tell the order within it. */
export async function* newestFirst(store: Pick<RunStore, 'runs' | 'read'>, most: number): AsyncGenerator<RunState> {
  const runs = await store.runs();
  for (const minute of new Set(runs.toReversed().slice(0, most).map(minuteOf))) {
    const read = runs
      .filter((run) => minuteOf(run) === minute)
      .map(async (run) => {
        const state = foldRun(await linesOf(run, store));
        return { run, startedAt: state.openedAt ?? '', state };
      });
    for (const { state } of (await Promise.all(read)).toSorted(byStart).toReversed()) yield state;
  }
}

/** A damaged old run must not keep anybody from planning: it is simply not counted. */
async function linesOf(run: string, store: Pick<RunStore, 'read'>) {
  try {
    return (await store.read(run)).lines;
  } catch (error) {
    if (isDrctlError(error)) return [];
    throw error;
  }
}

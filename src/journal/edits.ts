import type { RunOpened } from '../model/journal.ts';
import type { RunState } from './fold.ts';

type Definitions = Pick<RunState, 'opened' | 'replaced'>;

/** The definition that the run went by at that line of its journal. */
export function definitionAt({ opened, replaced = [] }: Definitions, seq: number): RunOpened | undefined {
  return replaced.find(({ until }) => until > seq) ?? opened;
}

/** Whether a step was defined otherwise at that line than it is in `now`. What was answered or done then was not about this step. */
export function isEditedSince(state: Definitions, step: string, seq: number, now = state.opened?.stepDigests): boolean {
  return state.replaced !== undefined && definitionAt(state, seq)?.stepDigests[step] !== now?.[step];
}

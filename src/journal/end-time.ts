import type { RunState } from './fold.ts';

/** When a run ended, in milliseconds since the epoch, by the clock of the API server. Only that can be compared with the incident start. NaN: it has not ended. */
export function endOnTarget({ endedAt = '', ahead = 0 }: Pick<RunState, 'endedAt' | 'ahead'>): number {
  return Date.parse(endedAt) + ahead;
}

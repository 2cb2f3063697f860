import type { RunState } from '../journal/fold.ts';
import { leftoversOf } from './leftovers.ts';

/** Data that is not there although the run has ended, a sentence each. Of a run that brought nothing back, none. */
export function lostIn(state: Pick<RunState, 'steps' | 'exceptions' | 'opened' | 'proof'>): string[] {
  if (!state.proof) return [];
  const told = Object.values(state.steps).flatMap((step) => step.lost ?? []);
  // somebody may have made a volume from a snapshot by hand: then only the last look knows
  const lost = (told.length > 0 ? told : state.proof.findings.flatMap((one) => one.lost ?? [])).map((one) => `${one}.`);
  const kept = leftoversOf(state).filter(({ kind }) => kind === 'volume').length;
  if (kept === 0) return lost;
  return [
    ...lost,
    `What was written to new volumes is not copied back. This run has set ${kept} aside, and kept ${kept === 1 ? 'it' : 'them'}.`,
  ];
}

/** Steps were left out, and then nothing was left to be looked at: that the others have ended says nothing of the data. */
export function isUnseen({ proof, steps }: Pick<RunState, 'proof' | 'steps'>): boolean {
  return !proof && Object.values(steps).some(({ end }) => end === 'skipped');
}

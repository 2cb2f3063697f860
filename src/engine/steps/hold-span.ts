import { hasEnded, type RunState, type StepState } from '../../journal/fold.ts';
import { baseOf, type Instance } from '../planning/environment.ts';

/** It has ended, and was neither left out nor accepted as it was. */
export function wasDone(state: StepState | undefined): state is StepState {
  return (state?.end === 'done' || state?.end === 'satisfied') && state.when;
}

/** The step at which a hold ends, or its instances, as far as they have begun. */
export function endsOf({ step }: Instance, { steps }: Pick<RunState, 'steps'>): StepState[] {
  return Object.values(steps).filter(({ id, keys = [] }) => baseOf(id) === step.until && keys.length === 0);
}

/** A hold is over once the step that ends it has begun. It holds again if it was done again since, and that step has still to do its work. */
export function isHoldOver(hold: Instance, state: Pick<RunState, 'steps'>): boolean {
  const since = state.steps[hold.id]?.endedSeq ?? 0;
  const waits = (end: StepState): boolean =>
    (!hasEnded(end) || end.regressed !== undefined) &&
    Math.max(end.beganSeq ?? 0, end.endedSeq ?? 0, end.changes.at(-1)?.seq ?? 0) < since;
  return !endsOf(hold, state).every(waits);
}

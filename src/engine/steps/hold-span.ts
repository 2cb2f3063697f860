import { hasEnded, type RunState, type StepState } from '../../journal/fold.ts';
import { baseOf, type Instance } from '../planning/environment.ts';

/** The step at which a hold ends, and its instances, as far as they have begun. */
export function endsOf({ step }: Instance, { steps }: Pick<RunState, 'steps'>): StepState[] {
  return Object.values(steps).filter(({ id }) => baseOf(id) === step.until);
}

/** Whether the step that ends a hold has begun since the hold was last set up. */
export function isHoldOver(hold: Instance, state: Pick<RunState, 'steps'>): boolean {
  const since = state.steps[hold.id]?.endedSeq ?? 0;
  return endsOf(hold, state).some(
    (one) => !hasEnded(one) || Math.max(one.endedSeq ?? 0, one.changes.at(-1)?.seq ?? 0) > since,
  );
}

/** How the reason begins where a hold, or the step that ends it, is done again because of another step. */
export const ITS_TURN = 'its turn again';

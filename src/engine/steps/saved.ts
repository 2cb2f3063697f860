import type { RunState } from '../../journal/fold.ts';
import type { JsonObject } from '../../model/json.ts';

/** Also of a Change whose result is not known: its object may be gone because of it. One that was refused has kept nothing. */
export function savedIn({ steps }: RunState): JsonObject[] {
  return Object.values(steps).flatMap(({ changes }) =>
    changes.flatMap(({ begun: { change }, outcome }) =>
      change.saves && outcome !== 'not-performed' ? [change.saves] : [],
    ),
  );
}

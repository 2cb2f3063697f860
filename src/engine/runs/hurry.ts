import type { PlannedStep } from '../../model/plan.ts';
import { PROTECTION_WAITS, type ReadWorld } from '../../ports/read-world.ts';

/** Where all is slow, a read does not hang. So it gets this many times what the look at the protection has taken. */
const SLOWER = 3;

/**
 * The plan of a run waits for no read that hangs, once one step is known that has data to protect. The run looks at the step of that read
 * again. `plan` calls `onStep` with each step as soon as it has looked at it.
 */
export async function hurried<T>(
  { clock, hurry }: Pick<ReadWorld, 'clock' | 'hurry'>,
  plan: (onStep: (step: PlannedStep) => void) => Promise<T>,
): Promise<T> {
  const began = clock.monotonic();
  let end: (() => void) | undefined;
  try {
    return await plan(({ protects, effect }) => {
      if (protects && effect === 'changes')
        end ??= hurry?.(Math.max(PROTECTION_WAITS, SLOWER * (clock.monotonic() - began)));
    });
  } finally {
    end?.();
  }
}

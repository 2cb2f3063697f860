import type { Clock } from '../../ports/clock.ts';
import { PROTECTION_WAITS } from '../../ports/read-world.ts';
import type { Instance } from '../planning/environment.ts';

/**
 * Tells a lane that a protecting step is held up, so that the protection after it can begin (docs/safety.md). The cause does not matter: a
 * server that fails or hangs, or a question that nobody answers.
 */
export class HeldUp {
  readonly #clock: Clock;
  /** By the id of a step: the monotonic time at which it last went on. */
  readonly #wentOn = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves when the work of this step has ended, has failed, or is held up. The caller must still await the work. */
  async orEnded({ id, step }: Instance, work: Promise<unknown>): Promise<void> {
    const ended = new AbortController();
    const over = Promise.allSettled([work]).then(() => {
      this.#wentOn.delete(id);
      return ended.abort();
    });
    // a no at a gate also stops what comes after it
    if (step.gate) return over;
    this.#wentOn.set(id, this.#clock.monotonic());
    const left = (): number => (this.#wentOn.get(id) ?? -Infinity) + PROTECTION_WAITS - this.#clock.monotonic();
    while (left() > 0) await this.#clock.sleep(left(), ended.signal);
  }

  isWatched(step: string): boolean {
    return this.#wentOn.has(step);
  }

  /** The step has made a change, or waits for the cluster as planned. */
  goesOn(step: string): void {
    if (this.isWatched(step)) this.#wentOn.set(step, this.#clock.monotonic());
  }
}

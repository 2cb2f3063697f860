import type { Clock } from '../../ports/clock.ts';
import { PROTECTION_WAITS } from '../../ports/read-world.ts';
import { noticeSlow } from '../time.ts';

/** Tells a lane that a protecting step is held up by trouble, so that the protection after it can begin (docs/safety.md). */
export class HeldUp {
  readonly #clock: Clock;
  readonly #watched = new Map<string, () => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves when the work of this step has ended, has failed, or is held up. The caller must still await the work. */
  async orEnded(step: string, work: Promise<unknown>): Promise<void> {
    const ended = Promise.allSettled([work]).then(() => this.#watched.delete(step));
    await Promise.race([ended, new Promise<void>((resolve) => this.#watched.set(step, resolve))]);
  }

  isWatched(step: string): boolean {
    return this.#watched.has(step);
  }

  /** The step has been in trouble for so many milliseconds. */
  note(step: string, ms: number): void {
    if (ms >= PROTECTION_WAITS) this.#watched.get(step)?.();
  }

  /** The step is in trouble until somebody gives this answer. */
  until<T>(step: string, answer: Promise<T>): Promise<T> {
    if (!this.isWatched(step)) return answer;
    return noticeSlow(answer, PROTECTION_WAITS, this.#clock, () => this.note(step, PROTECTION_WAITS));
  }
}

import type { Clock } from '../ports/clock.ts';

/** How long a step waits for the world where it has no `timeout` (docs/runs.md, "Trouble"). */
export const DEFAULT_TIMEOUT = 90_000;

/** How often the world is asked again while waiting: quick at first, then calm. */
export function pauseAfter(attempt: number): number {
  return Math.min(2_000, 50 * 1.6 ** Math.min(attempt, 12));
}

/** Waits for the work. Calls `ifSlow` once, if it has not ended after `ms`. */
export async function noticeSlow<T>(work: Promise<T>, ms: number, clock: Clock, ifSlow: () => void): Promise<T> {
  const ended = new AbortController();
  const watch = async (): Promise<void> => {
    await clock.sleep(ms, ended.signal);
    if (!ended.signal.aborted) ifSlow();
  };
  const [result] = await Promise.all([work.finally(() => ended.abort()), watch()]);
  return result;
}

/** Milliseconds in which people were asked, so far. */
interface AskedFor {
  readonly askedFor: number;
}

/** A deadline that does not run while people are asked. */
export class Stopwatch {
  readonly #clock: Clock;
  readonly #asker: AskedFor;
  #began: number;
  #asked: number;

  constructor(clock: Clock, asker: AskedFor) {
    this.#clock = clock;
    this.#asker = asker;
    this.#began = clock.monotonic();
    this.#asked = asker.askedFor;
  }

  /** Milliseconds of machine time since the start. */
  get elapsed(): number {
    return this.#clock.monotonic() - this.#began - (this.#asker.askedFor - this.#asked);
  }

  restart(): void {
    this.#began = this.#clock.monotonic();
    this.#asked = this.#asker.askedFor;
  }
}

/** How long one and the same trouble is waited out: pauses that grow, and the time since it began. */
export class Patience {
  readonly #watch: Stopwatch;
  #attempts = 0;

  constructor(clock: Clock, asker: AskedFor) {
    this.#watch = new Stopwatch(clock, asker);
  }

  /** Milliseconds since the trouble began; 0 while there is none. */
  get elapsed(): number {
    return this.#attempts === 0 ? 0 : this.#watch.elapsed;
  }

  /** The pause before the next try. */
  nextPause(): number {
    if (this.#attempts === 0) this.#watch.restart();
    this.#attempts += 1;
    return pauseAfter(this.#attempts);
  }

  /** The trouble is over. */
  restore(): void {
    this.#attempts = 0;
  }
}

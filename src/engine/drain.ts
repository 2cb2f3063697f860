/**
 * One way to stop: nothing new begins, what is in flight finishes, every lane ends. "No", `pause`, an unanswered
 * question and the first Ctrl-C all drain; the second Ctrl-C also aborts what is in flight.
 */
export class Drain {
  readonly #drain = new AbortController();
  readonly #rest = new AbortController();
  readonly #now = new AbortController();
  readonly #waitingFor = new Set<string>();
  #reason: DrainReason | undefined;
  /** How many lanes are in the middle of protecting data. */
  #protecting = 0;
  #mustStop = false;

  /** The first reason stands, unless a graver one comes; every one adds what is waited for. */
  start(reason: DrainReason, waitingFor?: string): void {
    if (this.#reason === undefined || gravity(reason) > gravity(this.#reason)) this.#reason = reason;
    if (waitingFor !== undefined) this.#waitingFor.add(waitingFor);
    this.#rest.abort();
    this.#mustStop ||= !PATIENT.has(reason.is) && reason.isTimeout !== true;
    this.#abortUnlessProtecting();
  }

  /**
   * Until the answer is called, a run that rests for want of an answer or a right goes on here: one volume that may not be
   * changed must not keep the others, or a deployer, from being made safe.
   */
  protecting(): () => void {
    this.#protecting += 1;
    let isOver = false;
    return () => {
      if (isOver) return;
      isOver = true;
      this.#protecting -= 1;
      this.#abortUnlessProtecting();
    };
  }

  #abortUnlessProtecting(): void {
    if (this.#mustStop || (this.#reason !== undefined && this.#protecting === 0)) this.#drain.abort();
  }

  /** What else is unanswered while the run stops. */
  leaves(waitingFor: string): void {
    this.#waitingFor.add(waitingFor);
  }

  stopNow(): void {
    this.#now.abort();
  }

  get signal(): AbortSignal {
    return this.#drain.signal;
  }

  /** For work: what protects data may go on for a while after the run came to rest, and nothing else. */
  signalFor(protects: boolean): AbortSignal {
    return protects ? this.#drain.signal : this.#rest.signal;
  }

  /** Aborts requests that are in flight: their Changes are then of unknown outcome. */
  get nowSignal(): AbortSignal {
    return this.#now.signal;
  }

  get active(): boolean {
    return this.#drain.signal.aborted;
  }

  get reason(): DrainReason | undefined {
    return this.#reason;
  }

  get waitingFor(): readonly string[] {
    return [...this.#waitingFor];
  }
}

export interface DrainReason {
  readonly is:
    | 'declined'
    | 'paused'
    | 'unanswered'
    | 'interrupted'
    | 'settle'
    | 'aborted'
    | 'until'
    | 'refused'
    | 'fenced'
    | 'driven'
    | 'failed';
  readonly because: string;
  /** A server has failed one step until its timeout. Other protection may still work, so it goes on. */
  readonly isTimeout?: boolean;
}

/** What somebody said, or a fence, stops protection as well. */
const PATIENT: ReadonlySet<DrainReason['is']> = new Set(['unanswered', 'refused']);

/** "Abort" said while the run is already coming to rest still means abort; whoever was fenced off may not even say that. */
function gravity({ is }: DrainReason): number {
  if (is === 'fenced') return 2;
  return is === 'aborted' ? 1 : 0;
}

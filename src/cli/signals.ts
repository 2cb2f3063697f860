import type { Drain } from '../engine/drain.ts';

/** Milliseconds. A read of a server that does not answer waits much longer. */
const STOPS_WITHIN = 5_000;

/**
 * Ctrl-C once: finish what is in flight and pause; twice: stop now. SIGTERM and SIGHUP count as one Ctrl-C, however
 * many come: a terminal that was closed pauses a run and does not kill it (docs/runs.md, "Stop and continue").
 * `giveUp` is called where the run has not ended soon after the second Ctrl-C.
 */
export function listenToSignals(drain: Drain, tell: (text: string) => void, giveUp?: () => void): { stop(): void } {
  let interrupts = 0;
  let timer: NodeJS.Timeout | undefined;
  const interrupt = (): void => {
    interrupts += 1;
    if (interrupts === 1) {
      tell(
        'Ctrl-C: pausing after the current change. Press it again to stop now; the result of that change is then not known.',
      );
      drain.start({ is: 'interrupted', because: 'Ctrl-C' });
    } else {
      tell('Ctrl-C again: stopping now.');
      drain.stopNow();
      if (giveUp) timer ??= setTimeout(giveUp, STOPS_WITHIN);
    }
  };
  const terminate = (): void => {
    if (drain.active) return;
    tell('told to end: finishing what is in flight, then pausing.');
    drain.start({ is: 'interrupted', because: 'the process was told to end' });
  };
  process.on('SIGINT', interrupt);
  process.on('SIGTERM', terminate);
  process.on('SIGHUP', terminate);
  return {
    stop: () => {
      clearTimeout(timer);
      process.off('SIGINT', interrupt);
      process.off('SIGTERM', terminate);
      process.off('SIGHUP', terminate);
    },
  };
}

import type { BegunChange, ChangeResult, CheckResult, JournalLine, StepEnd } from '../model/journal.ts';
import type { Json } from '../model/json.ts';
import { redact } from '../model/redact.ts';

/** What the journal says of one step. */
export interface StepState {
  readonly id: string;
  readonly startedAt: string;
  /** The line of the journal at which it last began. */
  readonly beganSeq?: number;
  readonly when: boolean;
  readonly keys?: readonly string[];
  readonly changes: readonly ChangeState[];
  readonly checks?: { readonly passed: boolean; readonly results: readonly CheckResult[]; readonly at: string };
  readonly end?: StepEnd;
  readonly because: string;
  readonly mind?: string;
  readonly lost?: string;
  readonly output?: Json;
  readonly finishedAt?: string;
  /** The line of the journal that says so. */
  readonly endedSeq?: number;
  /** An ended step that was found to have Changes again. */
  readonly regressed?: string;
}

export interface ChangeState {
  readonly begun: BegunChange;
  readonly seq: number;
  readonly sentAt: string;
  /** Absent: begun and never ended, so its outcome is not known. */
  readonly outcome?: ChangeResult['outcome'];
  readonly because?: string;
  readonly result?: Json;
  readonly endedAt?: string;
}

export function emptyStep(id: string, at: string): StepState {
  return { id, startedAt: at, when: true, changes: [], because: '' };
}

export function stepAfter(before: StepState, line: JournalLine): StepState {
  const { event } = line;
  switch (event.type) {
    case 'step.began': {
      const { end: _end, finishedAt: _finished, endedSeq: _seq, regressed: _regressed, ...again } = before;
      return { ...again, beganSeq: line.seq, when: event.when, ...(event.keys && { keys: event.keys }) };
    }
    case 'changes.began':
      return {
        ...before,
        // a spread is many times slower, and there may be ten thousands
        changes: before.changes.concat(event.changes.map((begun) => ({ begun, seq: line.seq, sentAt: line.at }))),
      };
    case 'changes.ended':
      return {
        ...before,
        changes: withResults(before.changes, event.results, line.at),
      };
    case 'checks.ended':
      return { ...before, checks: { passed: event.passed, results: event.results, at: line.at } };
    case 'step.ended': {
      const { regressed: _, mind: __, lost: ___, ...calm } = before;
      return {
        ...calm,
        end: event.end,
        because: event.because,
        finishedAt: line.at,
        endedSeq: line.seq,
        ...(event.mind !== undefined && { mind: event.mind }),
        ...(event.lost !== undefined && { lost: event.lost }),
        ...(event.output !== undefined && { output: event.output }),
      };
    }
    case 'step.noticed': {
      const { lost: _, ...withoutLoss } = before;
      if (event.isLost === undefined) return before;
      return event.isLost ? { ...before, lost: event.because } : withoutLoss;
    }
    case 'step.regressed':
      return { ...before, regressed: event.because };
    default:
      return before;
  }
}

/** Looked for from the end: what comes back was sent a moment ago, and there may be thousands before it. */
function withResults(
  changes: readonly ChangeState[],
  results: readonly ChangeResult[],
  at: string,
): readonly ChangeState[] {
  const after = [...changes];
  for (const result of results) {
    const index = after.findLastIndex(({ begun }) => begun.id === result.id);
    const change = after[index];
    if (!change) continue;
    after[index] = {
      ...change,
      outcome: result.outcome,
      endedAt: at,
      ...(result.because !== undefined && { because: result.because }),
      ...(result.result !== undefined && { result: result.result }),
    };
  }
  return after;
}

/** Why nobody knows the result of a Change. A command that has failed did answer, and may have done a part of its work. */
export function lostText({ because }: Pick<ChangeState, 'because'>): string {
  return because === undefined
    ? 'nobody knows whether it was performed'
    : `it was sent, and nobody knows how much of it was done (${redact(because)})`;
}

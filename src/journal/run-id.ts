import { randomInt } from 'node:crypto';
import type { Clock } from '../ports/clock.ts';

/** `20261121-0619-namespace-deleted-x7k2`: it can be read aloud over the phone. It tells the minute, not the second. */
export function newRunId(runbook: string, clock: Pick<Clock, 'now'>): string {
  const name = runbook
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replaceAll(/^-|-$/g, '')
    .slice(0, 60);
  return [minuteAt(clock.now()), name || 'run', suffix()].join('-');
}

/** How the id of a run begins that is opened at this time, in milliseconds since the epoch. */
export function minuteAt(time: number): string {
  return new Date(time).toISOString().slice(0, 16).replaceAll(/[-:]/g, '').replace('T', '-');
}

/** `20261121-0619`: the minute in which the run began. */
export function minuteOf(run: string): string {
  return run.slice(0, 'YYYYMMDD-HHMM'.length);
}

/** A run, and the time of the first line of its journal: empty where that cannot be read. */
interface Begun {
  readonly run: string;
  readonly startedAt: string;
}

/** Sorts runs, the oldest first. Ids alone do not order the runs of one minute: their last letters are random. */
export function byStart(one: Begun, other: Begun): number {
  return minuteOf(one.run).localeCompare(minuteOf(other.run)) || one.startedAt.localeCompare(other.startedAt);
}

/** Without the characters that are taken for one another: 0 and o, 1 and l and i. Without vowels, so that it spells no word. */
const LETTERS = 'bcdfghjkmnpqrstvwxz23456789';

function suffix(): string {
  return Array.from({ length: 4 }, () => LETTERS[randomInt(LETTERS.length)]).join('');
}

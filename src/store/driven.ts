import { formatDuration } from '../model/duration.ts';
import { DrctlError } from '../model/errors.ts';
import { shortRun } from '../model/short-run.ts';
import type { Host } from '../ports/host.ts';
import type { Driver } from '../ports/run-store.ts';

export function holderOf(driver: Driver): string {
  return `${driver.account} on ${driver.host} (process ${driver.pid}, since ${driver.since})`;
}

export function fenced(run: string, by: Driver | undefined): DrctlError {
  const who = by ? holderOf(by) : 'somebody else';
  return new DrctlError('Fenced', 'user', `run ${run} was taken over by ${who}: this process begins nothing new`, {
    exit: 'driven',
    nextSteps: [`watch it: drctl status ${run} --watch`, 'talk to them before you take it back'],
  });
}

export function released(run: string): DrctlError {
  return new DrctlError(
    'JournalReleased',
    'tool',
    `run ${run}: this process has given it back, so nothing more can be recorded`,
    {
      nextSteps: [`take it again: drctl resume ${run}`],
    },
  );
}

export function runExists(run: string): DrctlError {
  return new DrctlError('RunExists', 'user', `there is a run ${run} already`, {
    nextSteps: [`go on with it: drctl resume ${run}`],
  });
}

export function drivenByOther(run: string, by: Driver): DrctlError {
  const name = shortRun(run);
  return new DrctlError('DrivenByOther', 'user', `run ${name} is with another process: ${holderOf(by)}`, {
    exit: 'driven',
    nextSteps: [
      `see what it waits for, and how to answer that from here: drctl status ${name}`,
      `ask that process to pause: drctl pause ${name}`,
      `if it is surely gone: drctl resume ${name} --take-over --because REASON`,
    ],
  });
}

export function runUnknown(run: string, where: string): DrctlError {
  return new DrctlError('RunUnknown', 'user', `there is no run ${JSON.stringify(run)} in ${where}`, {
    nextSteps: ['list them: drctl runs', 'name another place with --state'],
  });
}

export function tellClockSetBack(behindMs: number, tell: Host['tell']): void {
  const message =
    `this machine's clock is ${formatDuration(behindMs)} behind the last line of the journal: ` +
    'until it has caught up, lines carry the time of that line';
  tell({ code: 'warning', level: 'warning', data: { code: 'ClockSetBack', behindMs, message, because: message } });
}

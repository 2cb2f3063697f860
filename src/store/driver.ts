import { execFileSync } from 'node:child_process';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname, userInfo } from 'node:os';
import type { Driver } from '../ports/run-store.ts';
import { errnoOf } from './store-errors.ts';

/** This process as the driver of a run. `who` adds the Kubernetes user and the AWS caller where they are known. */
export function thisDriver(now: number, who: Pick<Driver, 'kubernetes' | 'aws'> = {}): Driver {
  return {
    account: accountName(),
    ...who,
    host: hostname(),
    boot: bootOf(),
    pid: process.pid,
    processStart: processOf(process.pid)?.start ?? 'unknown',
    since: new Date(now).toISOString(),
  };
}

/**
 * Whether a driver surely lives no more: same host and boot, and its pid is gone or belongs to another process by now. From
 * anywhere else, and whenever something cannot be read or compared, it may live.
 */
export function isProvablyGone(driver: Driver): boolean {
  if (driver.host !== hostname() || driver.boot !== bootOf()) return false;
  if (!pidExists(driver.pid)) return true;
  const found = processOf(driver.pid);
  return found !== undefined && (found.dead || isSurelyOther(found.start, driver.processStart));
}

/**
 * Two starts of one pid that are surely of two processes. Both must be of the one form that this system writes: what an earlier
 * drctl noted of a Mac depends on the time zone and language of its shell, and proves nothing.
 */
function isSurelyOther(found: string, noted: string): boolean {
  if (/^\d+$/.test(found)) return /^\d+$/.test(noted) && found !== noted;
  // `ps` may compute whole seconds from a rounded boot time: neighbours are the same moment.
  return ISO.test(noted) && Math.abs(Date.parse(found) - Date.parse(noted)) > 2_000;
}

const ISO = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/;

/** A signal of 0 asks only, and sees processes that `hidepid` hides in /proc. */
function pidExists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return errnoOf(error) !== 'ESRCH';
  }
}

interface Process {
  readonly start: string;
  /** Killed and not yet reaped by its parent: it runs no more. */
  readonly dead: boolean;
}

function processOf(pid: number): Process | undefined {
  return process.platform === 'linux' ? linuxProcess(pid) : otherProcess(pid);
}

/** Field 22 of /proc/PID/stat is the start in clock ticks since boot (proc(5)); the name before may hold blanks and `)`. */
function linuxProcess(pid: number): Process | undefined {
  const text = tryTo(() => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  const fields = text?.slice(text.lastIndexOf(')') + 2).split(' ');
  const [state, start] = [fields?.[0], fields?.[19]];
  return state === undefined || start === undefined ? undefined : { start, dead: state === 'Z' || state === 'X' };
}

/** `ps` prints the start in the zone and language of its environment, so it is given one that is always the same. */
function otherProcess(pid: number): Process | undefined {
  const env = { ...process.env, TZ: 'UTC', LC_ALL: 'C' };
  const args = ['-o', 'stat=', '-o', 'lstart=', '-p', String(pid)];
  const text = tryTo(() => execFileSync('ps', args, { encoding: 'utf8', env }).trim());
  const [, state = '', start = ''] = /^(\S+)\s+(.+)$/.exec(text ?? '') ?? [];
  const at = Date.parse(`${start} UTC`);
  return Number.isNaN(at) ? undefined : { start: new Date(at).toISOString(), dead: state.startsWith('Z') };
}

/** A container shares its host's boot but not its pids, so the pid namespace belongs to it. A time namespace shifts the starts in /proc. */
function bootOf(): string {
  // Two unknowns must not look like one boot.
  const unknown = `unknown ${process.pid}`;
  if (process.platform !== 'linux') return tryTo(darwinBoot) ?? unknown;
  const boot = tryTo(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim());
  const namespace = tryTo(() => readlinkSync('/proc/self/ns/pid'));
  const offsets = tryTo(() => readFileSync('/proc/self/timens_offsets', 'utf8')) ?? '';
  const shift = /^boottime +(\S+) +(\S+)/m.exec(offsets)?.slice(1) ?? [];
  if (boot === undefined || namespace === undefined) return unknown;
  return [boot, namespace, ...(shift.every((one) => one === '0') ? [] : shift)].join(' ');
}

/** Not `kern.boottime`: it is moved whenever the clock is set, and printed in local time. */
function darwinBoot(): string | undefined {
  return execFileSync('sysctl', ['-n', 'kern.bootsessionuuid'], { encoding: 'utf8' }).trim() || undefined;
}

function accountName(): string {
  return tryTo(() => userInfo().username) ?? `uid ${process.getuid?.() ?? 'unknown'}`;
}

function tryTo<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

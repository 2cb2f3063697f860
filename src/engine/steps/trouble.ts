import { formatDuration } from '../../model/duration.ts';
import { isDrctlError, messageOf } from '../../model/errors.ts';
import { isSendError } from '../../ports/door.ts';
import { type RunContext } from './run-context.ts';
import { DEFAULT_TIMEOUT } from '../time.ts';
import type { Instance } from '../planning/environment.ts';
import { onlyKeeps } from '../planning/look.ts';
import type { Patience } from '../time.ts';

/**
 * What the world does to a run that is not the run's fault: credentials that expired, an API that is down or throttles.
 * The run waits, keeps its key, and goes on after looking again who answers there (docs/runs.md, "Trouble"). False:
 * the run drains. Whoever gets through calls `patience.restore()`.
 */
export async function recover(
  instance: Instance,
  error: unknown,
  patience: Patience,
  context: RunContext,
): Promise<boolean> {
  if (isDrctlError(error, 'Fenced') || (isSendError(error) && error.trouble === 'fenced')) throw error;
  const trouble = troubleOf(error);
  if ((isDrctlError(error) && error.exit === 'refused') || trouble === 'forbidden')
    return refuse(instance, messageOf(error), context);
  if (error instanceof Error && trouble === undefined && !isDrctlError(error)) throw error;
  return waitForWorld(instance, error, patience, context);
}

function refuse(instance: Instance, because: string, context: Pick<RunContext, 'drain' | 'host'>): false {
  context.host.tell({ code: 'trouble', level: 'error', step: instance.id, data: { because } });
  context.drain.start({ is: 'refused', because }, instance.id);
  return false;
}

async function waitForWorld(
  instance: Instance,
  first: unknown,
  patience: Patience,
  context: RunContext,
): Promise<boolean> {
  const limit = instance.step.timeout ?? DEFAULT_TIMEOUT;
  let last = first;
  let credentials = false;
  for (;;) {
    if (context.drain.active) return false;
    const unauthorized = troubleOf(last) === 'unauthorized';
    credentials ||= unauthorized;
    tellTrouble(instance, last, unauthorized, patience.elapsed, limit, context);
    // no later step would fare better
    if (unauthorized) context.heldUp.goesOn(instance.id);
    // With a person there, expired credentials are waited for: they are logging in, in another window.
    if (patience.elapsed >= limit && !(unauthorized && context.interactive)) {
      const because = `after ${formatDuration(limit)}: ${reasonOf(last)}`;
      context.drain.start({ is: 'paused', because, isTimeout: true }, instance.id);
      return false;
    }
    await context.clock.sleep(Math.max(waitAsked(last), patience.nextPause()), context.drain.signal);
    context.identity.forget();
    try {
      await (onlyKeeps(instance.step) ? context.identity.verifyOnly(['cluster']) : context.identity.verify());
      return !credentials || (await sameCaller(instance, context));
    } catch (error) {
      if (isDrctlError(error) && error.exit === 'refused') return refuse(instance, error.message, context);
      if (error instanceof Error && troubleOf(error) === undefined && !isDrctlError(error)) throw error;
      last = error;
    }
  }
}

/** New credentials may be another person's: who writes from now on is asked about, not assumed. */
async function sameCaller(
  instance: Instance,
  context: Pick<RunContext, 'asker' | 'planning' | 'recorder'>,
): Promise<boolean> {
  const before = context.recorder.state.driver;
  const now = await context.planning.world.caller();
  const changed = (['kubernetes', 'aws'] as const).filter(
    (where) => before?.[where] !== undefined && now[where] !== undefined && before[where] !== now[where],
  );
  if (changed.length === 0) return true;
  const words = changed.map((where) => `${where}: ${now[where] ?? ''}, before: ${before?.[where] ?? ''}`);
  const text = `The new credentials are another caller's (${words.join('; ')}). Go on as this one?`;
  const ask = { kind: 'moved', step: instance.id, about: { caller: now }, text } as const;
  return context.asker.agrees(ask, 'the new credentials were declined');
}

/** What the server asked for, within reason. */
function waitAsked(error: unknown): number {
  const asked = isSendError(error) ? error.retryAfter : undefined;
  return Math.min(asked ?? 0, 60_000);
}

function tellTrouble(
  instance: Instance,
  error: unknown,
  unauthorized: boolean,
  elapsed: number,
  limit: number,
  context: Pick<RunContext, 'host' | 'target'>,
): void {
  context.host.tell({
    code: 'trouble',
    level: 'warning',
    step: instance.id,
    data: {
      because: reasonOf(error),
      elapsed,
      limit,
      ...(unauthorized && context.target.login !== undefined && { login: context.target.login }),
    },
  });
}

function reasonOf(error: unknown): string {
  return error === undefined ? 'the cluster cannot be read now' : messageOf(error);
}

/** The kind of trouble, from the error or from what caused it. */
export function troubleOf(error: unknown): string | undefined {
  if (isSendError(error)) return error.trouble;
  if (error instanceof Error && 'trouble' in error && typeof error.trouble === 'string') return error.trouble;
  return error instanceof Error && error.cause !== undefined ? troubleOf(error.cause) : undefined;
}

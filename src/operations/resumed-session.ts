import { onlyKeeps } from '../engine/planning/look.ts';
import { hasEnded, type RunState } from '../journal/fold.ts';
import { isDrctlError } from '../model/errors.ts';
import { CANNOT_SEE, PROTECTION_WAITS } from '../ports/read-world.ts';
import type { GivenImpact } from './impact.ts';
import { openSession, type Session, type SessionRequest } from './session.ts';
import type { Toolbox } from './toolbox.ts';
import { withWayToKeep } from './way-to-protect.ts';

/**
 * The session of a resume. Where somebody has said yes and the volumes are not kept yet, it is also opened while AWS or a hub fails or
 * hangs: the engine keeps them without these. A new incident start has to be checked, so then the error only gets the command for that.
 */
export async function openResumed(
  request: SessionRequest,
  { answers, steps }: RunState,
  given: GivenImpact,
  tools: Toolbox,
): Promise<Session> {
  const isLeft = request.runbook.phases.some((one) =>
    one.steps.some((step) => onlyKeeps(step) && !hasEnded(steps[step.id])),
  );
  if (!isLeft || !answers.some(({ answer }) => answer.value === 'yes')) return openSession(request, tools);
  if ((given.impactAt ?? given.impactAgo) !== undefined)
    return openSession(request, tools).catch((error: unknown) => {
      const { namespace } = request.parameters;
      throw typeof namespace === 'string' ? withWayToKeep(error, request.target, namespace) : error;
    });
  return (await inTime(request, tools)) ?? openSession({ ...request, isUnchecked: true }, tools);
}

/** Undefined where a server fails, or has not answered in time. */
async function inTime(request: SessionRequest, tools: Toolbox): Promise<Session | undefined> {
  const checked = withCaller(request, tools).catch((error: unknown) => {
    if (!isDrctlError(error, CANNOT_SEE)) throw error;
    return undefined;
  });
  const over = new AbortController();
  const late = tools.clock.sleep(PROTECTION_WAITS, over.signal).then(() => undefined);
  const session = await Promise.race([checked, late]).finally(() => over.abort());
  // nobody waits for it any more, and the run meets the same errors itself
  if (!session) void checked.then((unused) => unused?.opened.close()).catch(() => undefined);
  return session;
}

async function withCaller(request: SessionRequest, tools: Toolbox): Promise<Session> {
  const session = await openSession(request, tools);
  try {
    return { ...session, caller: await session.opened.world.caller() };
  } catch (error) {
    await session.opened.close();
    throw error;
  }
}

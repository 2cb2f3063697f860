import type { Digest } from '../../model/digest.ts';
import { DrctlError } from '../../model/errors.ts';
import { contextsOf } from '../../model/in-context.ts';
import type { RunOpened } from '../../model/journal.ts';
import { stepsOf, type Plan } from '../../model/plan.ts';
import type { Identity } from '../../model/target.ts';
import { hasEnded, type RunState } from '../../journal/fold.ts';
import type { Recovered } from '../../ports/prover.ts';
import type { Driver } from '../../ports/run-store.ts';
import { rightsCommandOf } from '../planning/rights-command.ts';
import { approvePlan, isEmpty, knownServers } from './approve-plan.ts';
import { claimCluster } from '../cluster/claim.ts';
import type { RunContext } from '../steps/run-context.ts';
import type { Drain } from '../drain.ts';
import {
  conduct,
  runContextOf,
  endingNow,
  planContextOf,
  phasesUntil,
  type DriveRequest,
  type RunRequest,
} from './drive.ts';
import { environmentOf } from '../planning/environment.ts';
import { IdentityGuard } from '../cluster/identity.ts';
import { planLease } from '../cluster/lease.ts';
import type { Ending, RunResult } from './outcome.ts';
import { overtakenBy } from './out-of-turn.ts';
import { hurried } from './hurry.ts';
import type { PlanContext } from '../planning/look.ts';
import { assemble, planOf, type PlanRequest } from '../planning/plan.ts';
import { missingPermissions } from '../planning/preflight.ts';
import {
  clearBlocked,
  isPermitted,
  isWaiting,
  lackingIn,
  lackingOf,
  protect,
  protectionIn,
  protectOnly,
  type Lacking,
} from './protect-first.ts';
import { blockedProtection, openProtection, withUnprotected } from './unprotected.ts';
import { validateReviewed } from '../planning/reviewed.ts';
import { readsAhead } from '../planning/reads-ahead.ts';
import { overridesIn } from '../questions/override.ts';
import { type DefinitionTexts, storedDefinition } from './definition.ts';
import { toldOf } from '../../model/told.ts';

export interface OpenRequest extends RunRequest, DefinitionTexts {
  /** `--plan FILE`: the subject of the first question. */
  readonly reviewed?: Plan;
  /** `--alongside RUN --because`. */
  readonly alongside?: { readonly run: string; readonly because: string };
  readonly drill?: string;
  /** Called before the first question. */
  readonly onOpened?: () => void;
  readonly after?: NonNullable<RunOpened['after']>;
  /** Reads what later looks will compare with. Absent: the runbook neither recovers nor keeps volumes. */
  readonly volumesBefore?: () => Promise<Recovered['before']>;
}

/** Plans, opens the run, asks once about the whole plan, and drives it. */
export async function openRun(request: OpenRequest): Promise<RunResult> {
  const { identity, plan, volumes } = await unlessInterrupted(request.drain, async () => {
    const found = await new IdentityGuard(request.target, request.world, request.clock).verify();
    const before = await stored(request);
    // a plan that was reviewed is compared with a whole one
    const isUrgent = request.reviewed === undefined;
    return { identity: found, volumes: before, plan: await planFor({ ...request, isUrgent }, found, new Set()) };
  });
  const lacking = lackingIn(plan, phasesUntil(request.runbook, request.untilPhase));
  if (lacking.missing.length > 0 && (await protectionIn(plan, request)).length === 0) throw notPermitted(plan, request);
  if (isHopeless(plan, lacking)) throw cannotBegin(lacking);
  if (request.reviewed) validateReviewed(request.reviewed, plan);
  await claimCluster({
    ...request,
    uid: identity.cluster.kubeSystemUid,
    beside: request.alongside?.run,
    writes: !isEmpty(plan),
  });
  let context: RunContext;
  try {
    context = await open(request, identity, volumes);
  } catch (error) {
    await request.store.releaseCluster(identity.cluster.kubeSystemUid, request.run);
    throw error;
  }
  request.onOpened?.();
  const prepare = async (): Promise<Ending | undefined> => {
    if (!(await knownServers(identity, context))) return endingUnapproved(context);
    return (await approve(plan, context, request)) ?? protectFirst(plan, context, request);
  };
  return conduct(context, request, prepare, openProtection(plan));
}

/**
 * Asks about the plan. Where a right is missing, it protects what it may after a yes to just that, and rests. Undefined: the run
 * may go on.
 */
export async function approve(
  plan: Plan,
  context: RunContext,
  request: DriveRequest & Pick<OpenRequest, 'reviewed'>,
): Promise<Ending | undefined> {
  const { missing, blocked } = lackingOf(plan, context, request);
  const protection = missing.length + blocked.length === 0 ? [] : await protectionIn(plan, request);
  if (missing.length > 0) await protectOnly(plan, protection, missing, context);
  else if (await approvePlan(plan, context, { reviewed: request.reviewed, blocked, protection })) return undefined;
  return restingEarly(plan, context);
}

/** The end of a run that does not come to its lanes. */
export function restingEarly(plan: Plan, context: RunContext): Ending {
  if (!begunAtAll(context.recorder.state)) return endingUnapproved(context);
  return withUnprotected(endingNow(context, false), context, openProtection(plan), plan);
}

/**
 * Where later steps are blocked, or their rights are not known yet, protects first and asks about these. So nothing that people use is
 * stopped for a run that cannot finish. Undefined: the lanes may run.
 */
export async function protectFirst(plan: Plan, context: RunContext, request: RunRequest): Promise<Ending | undefined> {
  const { blocked } = lackingOf(plan, context, request);
  if (blocked.length === 0 && !plan.hasOpenReviews) return undefined;
  // what can protect once somebody has answered is asked about before anything else is
  const others = blocked.filter((step) => !isWaiting(step));
  const steps = await protectionIn(plan, request);
  // a slow review is no reason to change the order of the runbook
  const first = blocked.length > 0 ? steps : steps.filter((step) => !overtakenBy(step, plan, request.runbook));
  const isClear =
    (await protect(first, plan, context)) &&
    (!plan.hasOpenReviews || (await isPermitted(plan, context, request))) &&
    (await clearBlocked(others, context, () => planInRun(context, request, plan.target.identity)));
  return isClear
    ? undefined
    : withUnprotected(endingNow(context, false), context, blockedProtection(plan, blocked), plan);
}

export function begunAtAll(state: RunState): boolean {
  return Object.values(state.steps).some((step) => step.changes.length > 0);
}

/** Before a run is opened there is nothing to pause: looking stops at once, and nothing is left behind. */
function unlessInterrupted<T>(drain: Drain, look: () => Promise<T>): Promise<T> {
  const interrupted = new Promise<never>((_, reject) => {
    const end = (): void =>
      reject(
        new DrctlError('Interrupted', 'user', 'interrupted before a run was opened: nothing was done', {
          exit: 'interrupted',
        }),
      );
    if (drain.active) end();
    else drain.signal.addEventListener('abort', end, { once: true });
  });
  return Promise.race([look(), interrupted]);
}

/** The plan of a run that is open: what it has done and what a person has overridden counts. */
export function planInRun(
  { recorder: { state }, environment, skip: given }: Pick<RunContext, 'environment' | 'recorder' | 'skip'>,
  request: RunRequest & { readonly isUrgent?: boolean },
  identity: Identity | undefined,
): Promise<Plan> {
  const begun = begunAtAll(state) ? { env: environment(), began: new Set(Object.keys(state.steps)) } : {};
  const done = new Set(Object.values(state.steps).flatMap((step) => (hasEnded(step) ? [step.id] : [])));
  const skipped = Object.values(state.steps).flatMap(({ id, end }) => (end === 'skipped' ? [[id, ''] as const] : []));
  const skip = { ...Object.fromEntries(skipped), ...given };
  return planFor({ ...request, ...begun, skip, overridesOf: (step) => overridesIn(state, step) }, identity, done);
}

/** The plan of a runbook against the world as it is; also what `drctl plan` prints. With `isUrgent` it is `hurried`. */
export async function planFor(
  request: Omit<PlanRequest, 'onceDone' | 'identity'> &
    Parameters<typeof planContextOf>[0] &
    Pick<DriveRequest, 'kinds' | 'store'> &
    Pick<PlanContext, 'overridesOf'> & { readonly isUrgent?: boolean },
  identity: Identity | undefined,
  onceDone: ReadonlySet<string>,
): Promise<Plan> {
  const planRequest: PlanRequest = {
    runbook: request.runbook,
    parameters: request.parameters,
    target: request.target,
    drctl: request.drctl,
    onceDone,
    ...(identity && { identity }),
    ...(request.last && { last: request.last }),
    ...(request.env && { env: request.env }),
    ...(request.began && { began: request.began }),
    ...(request.skip && { skip: request.skip }),
  };
  const look = async (onStep?: PlanContext['onStep']): Promise<Plan> => {
    const { overridesOf } = request;
    const out = { ...planContextOf(request), ...(onStep && { onStep }), ...(overridesOf && { overridesOf }) };
    const { phases, looks } = await assemble(planRequest, out);
    const ways = readsAhead(phases, looks, environmentOf(request.parameters, request.target, out.impactAt), out);
    let slow = 0;
    const missing = await missingPermissions(phases, request.kinds, request.world, ways, () => (slow += 1));
    return { ...planOf(planRequest, phases, missing, request.impactAt), ...(slow > 0 && { hasOpenReviews: true }) };
  };
  const plan = await (request.isUrgent ? hurried(request.world, look) : look());
  return isEmpty(plan) ? plan : { ...plan, lease: await planLease(request.world, request.store, request.run) };
}

/** Nothing can be done, and nothing but another input or file would help: a run would only keep the cluster from others. */
function isHopeless(plan: Plan, { blocked }: Lacking): boolean {
  return (
    blocked.length > 0 &&
    blocked.every(({ lasting }) => lasting) &&
    stepsOf(plan).every(({ effect }) => effect === 'blocked' || effect === 'satisfied')
  );
}

function cannotBegin({ blocked }: Lacking): DrctlError {
  const because = blocked.map((step) => `${step.title}: ${step.because}`).join('; ');
  return new DrctlError('CannotBegin', 'user', `no run was begun, because nothing can be done. ${because}`, {
    nextSteps: blocked.flatMap(({ next = [] }) => next),
  });
}

function notPermitted(plan: Plan, request: OpenRequest): DrctlError {
  const list = plan.missing.map((one) => `${one.permission} (${one.step}): ${one.reason}`);
  return new DrctlError('NotPermitted', 'target', `drctl cannot do what the plan needs: ${list.join('; ')}`, {
    exit: 'refused',
    nextSteps: [
      'install what the cluster lacks, and ask for the rights that you lack',
      `print these rights as roles: ${rightsCommandOf(request)}`,
    ],
  });
}

async function stored({ volumesBefore, store }: OpenRequest): Promise<Digest | undefined> {
  const volumes = await volumesBefore?.();
  return volumes && store.blobs.put(JSON.stringify(volumes));
}

async function open(request: OpenRequest, identity: Identity, volumes: Digest | undefined): Promise<RunContext> {
  const { store } = request;
  const definition = await storedDefinition(request);
  const journal = await store.create(request.run, request.driver);
  const context = runContextOf(request, journal);
  const opened: RunOpened = {
    type: 'run.opened',
    run: request.run,
    ...definition,
    ...(volumes !== undefined && { volumes }),
    target: { name: request.target.name, class: request.target.class, identity, contexts: contextsOf(request.target) },
    driver: driverWordOf(request.driver),
    options: {
      skip: request.skip,
      baseDir: request.baseDir,
      ...(request.untilPhase !== undefined && { until: request.untilPhase }),
      ...(request.alongside && { alongside: { ...request.alongside } }),
    },
    ...toldOf(request),
    ...(request.drill !== undefined && { drill: request.drill }),
    ...(request.after && { after: request.after }),
  };
  await context.recorder.record(opened);
  request.host.tell({
    code: 'run.opened',
    level: 'info',
    data: { run: request.run, runbook: request.runbook.name, target: request.target.name, where: store.where },
  });
  return context;
}

export function driverWordOf(driver: Driver): RunOpened['driver'] {
  return {
    account: driver.account,
    host: driver.host,
    pid: driver.pid,
    ...(driver.kubernetes !== undefined && { kubernetes: driver.kubernetes }),
    ...(driver.aws !== undefined && { aws: driver.aws }),
  };
}

/** Nobody said yes to the plan: nothing was done, so there is nothing to resume but the question itself. */
function endingUnapproved(context: Pick<RunContext, 'drain' | 'recorder'>): Ending {
  const { reason } = context.drain;
  if (reason?.is !== 'declined') return endingNow(context, false);
  const { because } = reason;
  return { outcome: 'declined', exit: 'declined', because, event: { type: 'run.ended', outcome: 'declined', because } };
}

import { isOver } from '../../model/outcome.ts';
import type { Digest } from '../../model/digest.ts';
import { DrctlError } from '../../model/errors.ts';
import type { JournalLine } from '../../model/journal.ts';
import { isJsonObject } from '../../model/json.ts';
import type { Plan } from '../../model/plan.ts';
import type { Identity } from '../../model/target.ts';
import type { Told } from '../../model/told.ts';
import { drctlCommand } from '../../model/quote.ts';
import { foldRun, lostChanges, type RunState } from '../../journal/fold.ts';
import { knownServers } from './approve-plan.ts';
import { APPROVING } from '../questions/asker.ts';
import { stepsToChooseAgain } from '../questions/choose-again.ts';
import { skippedBefore } from './carried-run.ts';
import type { RunContext } from '../steps/run-context.ts';
import { besideWhich } from '../cluster/cluster-lease.ts';
import { unheardStops, unheardText } from './background.ts';
import { type Compared, sameDefinition } from './definition.ts';
import { conduct, phaseEndedText, phasesToKeep, runContextOf, endingNow, type RunRequest } from './drive.ts';
import type { Ending, RunResult } from './outcome.ts';
import { waitForOpenWrites } from '../performing/execute.ts';
import { baseOf } from '../planning/environment.ts';
import { stopsWriters } from '../planning/look.ts';
import { keepHolds } from '../steps/keep-holds.ts';
import { keepIfSlow } from './keep-first.ts';
import { onlyProtects } from './lanes.ts';
import { approvedProtectionIn } from './protect-approved.ts';
import { hasOnlyProtected, protect } from './protect-first.ts';
import { isHoldOver, wasDone } from '../steps/hold-span.ts';
import { markHoldsAgain } from './holds-again.ts';
import { endedInstances, findRegressed } from './regressed.ts';
import { approve, begunAtAll, driverWordOf, planInRun, protectFirst, restingEarly } from './run.ts';
import { tellOfApproved } from './still-approved.ts';
import { isCut, stands } from '../questions/standing-answers.ts';

export interface ResumeRequest extends RunRequest, Compared {
  readonly takeOver: boolean;
  readonly because?: string;
  /** The absolute path that `--manifests` has named. */
  readonly manifestsAt?: string;
  /** What was told with this resume, and not before. */
  readonly told?: Told;
}

/** Goes on from what the journal says happened and what the world says is so. */
export async function resumeRun(given: ResumeRequest): Promise<RunResult> {
  const { lines } = await given.store.read(given.run);
  const before = foldRun(lines);
  refuseEnded(given.run, before);
  const request = { ...given, ...besideWhich(before), ...untilLeft(before, lines, given) };
  const journal = await request.store.take(request.run, request.driver, { takeOver: request.takeOver });
  const skip = { ...skippedBefore(before), ...request.skip };
  const context = runContextOf({ ...request, skip, skipNow: request.skip }, journal);
  const anew = stepsToChooseAgain(request.runbook, context.recorder.state, context.skip);
  await context.recorder.record({
    type: 'run.taken',
    ...(anew.length > 0 && { anew }),
    driver: driverWordOf(request.driver),
    from: journal.lines().at(-1)?.seq ?? 0,
    takeOver: request.takeOver,
    ...(request.because !== undefined && { because: request.because }),
    ...(request.told && { told: request.told }),
    ...(request.manifestsAt !== undefined && { manifestsAt: request.manifestsAt }),
    ...(Object.keys(request.skip).length > 0 && { skip: request.skip }),
  });
  request.host.tell({
    code: 'run.resumed',
    level: 'info',
    data: { run: request.run, runbook: request.runbook.name, target: request.target.name },
  });
  const unheard = await unheardStops(request.run, request.store);
  return conduct(context, { ...request, unheard }, async () => {
    await outwaitOldDriver(context, request.takeOver);
    const said = unheardText(unheard);
    if (said === undefined) return prepare(context, request);
    context.drain.start({
      is: 'paused',
      because: `${said}. This process has changed nothing, so you can still decide`,
    });
    return endingNow(context, false);
  });
}

/** The `--until` of a run holds until the run has paused there once. An earlier pause, as at a question, does not end it. */
function untilLeft(
  { opened }: RunState,
  lines: readonly JournalLine[],
  { runbook }: ResumeRequest,
): { untilPhase?: string } {
  const asked = opened && isJsonObject(opened.options) ? opened.options['until'] : undefined;
  const phase = runbook.phases.find(({ id }) => id === asked)?.id;
  if (phase === undefined) return {};
  const isReached = lines.some(
    ({ event }) => event.type === 'run.paused' && event.because.includes(phaseEndedText(phase)),
  );
  return isReached ? {} : { untilPhase: phase };
}

/** Everything that comes before the first step: who answers there, what still stands, what holds, what has regressed. */
async function prepare(context: RunContext, request: ResumeRequest): Promise<Ending | undefined> {
  await context.approvals.load(approvedPlans(context.recorder.state, request));
  const identity = await keepIfSlow(context.identity.verify(), phasesToKeep(request), context);
  await context.lease.validateFree();
  if (!(await knownServers(identity, context)) || !(await sameDefinition(context, request)))
    return endingNow(context, false);
  const mustAsk = (one: Plan): boolean => one.missing.length > 0 || !isApproved(context, request);
  let plan = await planAnew(identity, context, request);
  const approved = plan && mustAsk(plan) ? await approvedProtectionIn(plan, context, request) : [];
  if (plan && approved.length > 0) {
    await context.lease.hold();
    if (!(await protect(approved, plan, context))) return restingEarly(plan, context);
    // the question must not show what is done by now
    plan = await planInRun(context, { ...request, isUrgent: true }, identity);
  }
  const declined = plan && mustAsk(plan) ? await approve(plan, context, request) : undefined;
  if (declined) return declined;
  if (begunAtAll(context.recorder.state)) await context.lease.hold();
  await holdsFirst(context);
  if (!(await waitForOldWrites(context))) return endingNow(context, false);
  await markHoldsAgain(await findRegressed(context), context);
  tellOfTasks(context);
  tellOfApproved(context);
  return plan && !context.drain.active ? protectFirst(plan, context, request) : undefined;
}

/** To-dos that wait already stand beside the first question, although their steps may be reached after it. */
function tellOfTasks({ host, recorder, runbook }: Pick<RunContext, 'host' | 'recorder' | 'runbook'>): void {
  const titles = new Map(runbook.phases.flatMap(({ steps }) => steps).map(({ id, title }) => [id, title]));
  for (const { question, number } of recorder.state.openQuestions) {
    const { id, kind, step = '', text } = question;
    if (kind === 'task')
      host.tell({
        code: 'task.waiting',
        level: 'info',
        step,
        data: { question: id, title: titles.get(step) ?? text, number },
      });
  }
}

/** Ten seconds to send and thirty for the request (docs/architecture.md, "When another process takes a run over"). */
const OLD_DRIVER_MAY_SEND = 40_000;

/** An earlier process may have ended while a write was on its way. No step begins before that is over; holds come first. False: the run drains. */
export async function waitForOldWrites(context: RunContext): Promise<boolean> {
  const steps = context.runbook.phases.flatMap((phase) => phase.steps);
  const urgent = steps.filter((one) => stopsWriters(one) || onlyProtects(one, context));
  return waitForOpenWrites(context.executor, (step) => urgent.some(({ id }) => id === baseOf(step)));
}

/** After a takeover the old process may still have a request on its way: it is waited out before anything is probed. */
export async function outwaitOldDriver(
  context: Pick<RunContext, 'clock' | 'drain' | 'host' | 'recorder'>,
  takeOver: boolean,
): Promise<void> {
  const { state } = context.recorder;
  if (!takeOver || !Object.values(state.steps).some((step) => lostChanges(step).length > 0)) return;
  context.host.tell({
    code: 'warning',
    level: 'warning',
    data: { because: `waiting ${OLD_DRIVER_MAY_SEND / 1_000}s for what the old process may still have under way` },
  });
  await context.clock.sleep(OLD_DRIVER_MAY_SEND, context.drain.signal);
}

function refuseEnded(run: string, state: RunState): void {
  if (!state.opened)
    throw new DrctlError('RunUnknown', 'user', `run ${run} was never opened`, { nextSteps: ['drctl runs'] });
  if (!isOver(state)) return;
  throw new DrctlError('RunEnded', 'user', `run ${run} has ended: ${state.outcome}`, {
    nextSteps: [
      ...(state.undoing === undefined ? [] : [`continue the undo: ${drctlCommand('undo', run, state.undoing)}`]),
      `see what it did: drctl report ${run}`,
      'start a new run: it looks first, and repeats nothing that is done',
    ],
  });
}

/** Those that still stand: a step has begun to act on them, or they are fresh and of the one who sits here. */
function approvedPlans(state: RunState, request: ResumeRequest): { plan: Digest; seq: number }[] {
  return state.answers
    .filter((one) => APPROVING.has(one.answer.value) && stands(one, state, request))
    .flatMap(({ shown, plan = shown, seq }) => (plan ? [{ plan, seq }] : []));
}

/**
 * Where nothing but protection has begun, the yes to the whole plan is one about a plan that may have changed, and what later
 * steps lacked may be there by now: all is looked at again. So it is for a run from an archive: what was approved or begun
 * according to its lines was approved by nobody here. Undefined: the recovery has begun here.
 */
async function planAnew(
  identity: Identity,
  context: Pick<RunContext, 'environment' | 'planning' | 'recorder' | 'runbook' | 'skip'>,
  request: ResumeRequest,
): Promise<Plan | undefined> {
  const { state } = context.recorder;
  if (state.actedSince(state.carriedTo) && !hasOnlyProtected(state, context)) return undefined;
  return planInRun(context, { ...request, isUrgent: true }, identity);
}

/** The whole plan, here, and a step has begun to act on it. */
function isApproved(context: Pick<RunContext, 'recorder'>, request: ResumeRequest): boolean {
  const { state } = context.recorder;
  const isYes = ({ kind, step, answer }: RunState['answers'][number]): boolean =>
    kind === 'confirm' && step === undefined && answer.value === 'yes';
  const counts = (one: RunState['answers'][number]): boolean =>
    isYes(one) && stands(one, state, request) && !isCut(one, context.recorder);
  return state.actedSince(state.carriedTo) && state.answers.some(counts);
}

/** Holds that were established come first: nothing is written under a freeze that has unfrozen meanwhile. */
async function holdsFirst(context: RunContext): Promise<void> {
  const { state } = context.recorder;
  for (const answered of state.answers)
    if (answered.kind === 'hold' && answered.answer.value === 'go-on') context.holds.giveUp(answered.step ?? '');
  for (const instance of endedInstances(context)) {
    if (instance.step.until === undefined || isHoldOver(instance, state)) continue;
    // What was left out, by a person or by its condition, or accepted as it was, is not held.
    if (wasDone(state.steps[instance.id])) context.holds.begin(instance);
  }
  await keepHolds(context);
}

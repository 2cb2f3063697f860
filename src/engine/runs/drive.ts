import type { Change } from '../../model/change.ts';
import type { Action } from '../../model/action.ts';
import { DrctlError } from '../../model/errors.ts';
import { contextsOf } from '../../model/in-context.ts';
import type { JournalEvent } from '../../model/journal.ts';
import type { JsonObject } from '../../model/json.ts';
import type { Runbook } from '../../model/runbook.ts';
import { ownClusterOf, type Target } from '../../model/target.ts';
import type { ChangeKind } from '../../ports/change-kind.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Door } from '../../ports/door.ts';
import type { Foresight } from '../../ports/foresight.ts';
import type { Host } from '../../ports/host.ts';
import type { Prover } from '../../ports/prover.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { spentChanges } from '../../journal/fold.ts';
import type { InboxWord, Driver, Journal, RunStore } from '../../ports/run-store.ts';
import { Approvals } from '../questions/approvals.ts';
import { Asker, type Standing } from '../questions/asker.ts';
import { type Background, startBackground } from './background.ts';
import { BudgetGuard } from '../performing/budget.ts';
import { assertConfined } from '../planning/confined.ts';
import { ClusterLease } from '../cluster/cluster-lease.ts';
import type { Checker, RunContext } from '../steps/run-context.ts';
import type { Drain } from '../drain.ts';
import { DueTasks } from '../questions/due-tasks.ts';
import { environmentIn, environmentOf, type Expressions, isLeftOut } from '../planning/environment.ts';
import { Holds } from '../steps/holds.ts';
import { doneIn, justDoneIn, syncedIn } from '../steps/just-done.ts';
import { savedIn } from '../steps/saved.ts';
import { IdentityGuard } from '../cluster/identity.ts';
import { approvedSteps, keepInSpiteOf } from './keep-first.ts';
import { runLanes } from './lanes.ts';
import type { PlanContext } from '../planning/look.ts';
import { overridesIn, tellUnusedOverrides, type GivenOverrides } from '../questions/override.ts';
import { endingOf, endingOfError, type Ending, type RunResult } from './outcome.ts';
import { recoversAny } from '../planning/plan.ts';
import { verbsOfKinds } from '../planning/preflight.ts';
import { doubtsAboutData, prove, volumesBeforeIn } from './prove.ts';
import { Recorder } from '../performing/recorder.ts';
import { Turns } from '../performing/turns.ts';
import { stillProtected } from './regressed.ts';
import { withUnprotected } from './unprotected.ts';
import { type Told, toldOf } from '../../model/told.ts';
import { handOverCluster } from '../cluster/hand-over.ts';
import { includedNamespaces, namedNamespaces } from '../planning/named-namespaces.ts';
import { rightsCommandOf } from '../planning/rights-command.ts';
import { HeldUp } from '../steps/held-up.ts';

/** Everything that one drive of a run is given from outside. */
export interface DriveRequest extends Told {
  readonly runbook: Runbook;
  readonly parameters: JsonObject;
  readonly target: Target;
  readonly drctl: string;
  readonly store: RunStore;
  readonly driver: Driver;
  /** Who sits here, as answers name them. */
  readonly operator: string;
  /** Whether a person can be asked. */
  readonly interactive: boolean;
  readonly host: Host;
  readonly world: ReadWorld;
  readonly door: Door;
  readonly clock: Clock;
  readonly drain: Drain;
  readonly catalogue: ReadonlyMap<string, Action<ReadWorld>>;
  readonly kinds: ReadonlyMap<string, ChangeKind>;
  readonly expressions: Expressions;
  readonly checker: Checker;
  readonly assertAllowed: (change: Change) => void;
  readonly foresight: Foresight;
  readonly prover: Prover;
  readonly standing: Standing;
  readonly baseDir: string;
  /** The manifests that other runs have saved. */
  readonly savedEarlier?: readonly JsonObject[];
  readonly skip: Readonly<Record<string, string>>;
  /** As in `RunContext`. */
  readonly skipNow?: Readonly<Record<string, string>>;
  readonly given?: GivenOverrides;
  /** Stop after this phase. */
  readonly untilPhase?: string;
}

/** What a run is driven with: anew, on, or back. */
export interface RunRequest extends DriveRequest {
  readonly run: string;
  /** `--alongside`, as the run was opened with. */
  readonly alongside?: { readonly run: string };
}

export function runContextOf(request: RunRequest, journal: Journal): RunContext {
  const { world, door, host, clock, drain, kinds, target } = request;
  const recorder = new Recorder(journal);
  const begunAfter = recorder.seq;
  const approvals = new Approvals(request.store.blobs);
  const holds = new Holds();
  const heldUp = new HeldUp(clock);
  const identity = new IdentityGuard(target, world, clock);
  const base = environmentOf(request.parameters, target, request.impactAt);
  const environment = () => environmentIn(recorder.state, base);
  const context: RunContext = {
    runbook: request.runbook,
    target,
    interactive: request.interactive,
    planning: {
      ...planContextOf(request),
      overridesOf: (step) => overridesIn(recorder.state, step),
      doneIn: (step) => doneIn(recorder.state, step),
      justDoneIn: (step) => justDoneIn(recorder.state, step, begunAfter),
      ...(!recoversAny(request, request) && { before: () => volumesBeforeIn(recorder.state, request.store.blobs) }),
      synced: () => syncedIn(recorder.state),
      saved: () => [...(request.savedEarlier ?? []), ...savedIn(recorder.state)],
    },
    environment,
    executor: {
      recorder,
      kinds,
      world,
      door,
      host,
      clock,
      assertAllowed: (change) => {
        request.assertAllowed(change);
        assertConfined(change, target);
      },
      foresight: planContextOf(request).foresight,
      stopNow: drain.nowSignal,
      draining: drain.signal,
      identity,
      budget: new BudgetGuard(request.runbook.budget, () => spentChanges(recorder.state)),
      turns: new Turns(),
      waitWhileHoldBroken: (step) => holds.waitWhileBroken(step),
      goesOn: (step) => heldUp.goesOn(step),
    },
    recorder,
    asker: new Asker({
      phases: request.runbook.phases,
      isLeftOut: (step) => isLeftOut(step, environment(), request.expressions),
      recorder,
      approvals,
      host,
      clock,
      drain,
      target,
      operator: request.operator,
      standing: request.standing,
      ...toldOf(request),
    }),
    approvals,
    drain,
    holds,
    due: new DueTasks(),
    heldUp,
    identity,
    lease: leaseOf(request, recorder, identity),
    checker: request.checker,
    doubtsAboutData: () => doubtsAboutData(context, request.prover, request.store.blobs),
    verbsOf: verbsOfKinds(kinds),
    host,
    clock,
    skip: request.skip,
    ...(request.skipNow && { skipNow: request.skipNow }),
    ...(request.given && { given: request.given }),
  };
  return context;
}

function leaseOf(request: RunRequest, recorder: Recorder, identity: IdentityGuard): ClusterLease {
  const { world, door, host, clock, drain, target } = request;
  return new ClusterLease({
    run: recorder.run,
    epoch: recorder.epoch,
    driver: request.driver,
    store: request.store,
    world,
    contexts: contextsOf(target),
    door,
    clock,
    host,
    identity,
    check: () => recorder.check(),
    stopNow: drain.nowSignal,
    alongside: request.alongside?.run,
  });
}

export function planContextOf(
  request: Pick<DriveRequest, 'catalogue' | 'expressions' | 'world' | 'foresight' | 'target' | 'baseDir' | keyof Told> &
    Partial<Pick<RunRequest, 'run' | 'alongside' | 'runbook' | 'parameters' | 'savedEarlier'>>,
): PlanContext {
  const { runbook, parameters = {}, catalogue, expressions } = request;
  const cluster = ownClusterOf(request.target, request.lostClusters);
  const env = environmentOf(parameters, request.target, request.impactAt);
  return {
    catalogue,
    expressions,
    world: request.world,
    foresight: (changes, world, options) => request.foresight(changes, world, { ...options, cluster }),
    target: request.target.name,
    contexts: contextsOf(request.target),
    ...(runbook && {
      runbook: runbook.name,
      rightsCommand: rightsCommandOf({ ...request, runbook, parameters }),
      named: namedNamespaces(runbook, env, catalogue, expressions),
      included: includedNamespaces(runbook, env, catalogue, expressions),
    }),
    ...(request.target.namespaces && { namespaces: request.target.namespaces }),
    ...(cluster && { cluster }),
    ...(request.run !== undefined && { run: request.run }),
    ...(request.alongside && { beside: request.alongside.run }),
    baseDir: request.baseDir,
    saved: () => request.savedEarlier ?? [],
    ...toldOf(request),
  };
}

/**
 * Asks what must be asked first, then runs the lanes to wherever they get, and writes how it ended. The key is given back
 * in every case but a fence. All the while the key is renewed, and other terminals are heard. `protecting` gives the ids of the
 * steps that an error leaves undone.
 */
export async function conduct(
  context: RunContext,
  request: DriveRequest & { readonly unheard?: readonly InboxWord[]; readonly differences?: readonly string[] },
  prepare: () => Promise<Ending | undefined>,
  protecting: readonly string[] = [],
): Promise<RunResult> {
  const background = startBackground(context, request.store, request.unheard);
  let ending: Ending;
  try {
    const early = await prepare().catch(async (error: unknown) => {
      await keepInSpiteOf(error, phasesToKeep(request), context);
      throw error;
    });
    ending = early ?? (await driveLanes(context, request));
  } catch (error) {
    ending = endingOfError(error);
    // A question beside the lanes (a broken hold) ends as well.
    context.drain.start({ is: 'failed', because: ending.because });
    if (ending.exit === 'failed')
      context.host.tell({ code: 'trouble', level: 'error', data: { because: ending.because } });
    ending = withUnprotected(ending, context, [
      ...protecting,
      ...approvedSteps(context.runbook.phases, context).map(({ id }) => id),
    ]);
  } finally {
    await background.stop();
  }
  return endRun(context, withUnprotected(ending, context), request.store, background);
}

async function driveLanes(context: RunContext, request: DriveRequest): Promise<Ending> {
  const phases = phasesUntil(context.runbook, request.untilPhase);
  const ended = (await runLanes(phases, context)) && (await stillProtected(context));
  const all =
    ended &&
    phases.length === context.runbook.phases.length &&
    (await prove(context, request.prover, request.store.blobs));
  if (ended && phases.length < context.runbook.phases.length)
    context.drain.start({ is: 'until', because: phaseEndedText(request.untilPhase ?? '') });
  return endingNow(context, all);
}

/** How it stands, now that nothing more will begin. */
export function endingNow(context: Pick<RunContext, 'drain' | 'recorder'>, allEnded: boolean): Ending {
  return endingOf(context.recorder.state, allEnded, context.drain.reason, context.drain.waitingFor);
}

/** Writes how it ended and gives the key back; an ended run also frees its cluster for the next. */
async function endRun(
  context: RunContext,
  ending: Ending,
  store: RunStore,
  background: Background,
): Promise<RunResult> {
  const { recorder, host, target } = context;
  if (ending.event) {
    // First the Lease: a run that was killed between the two is unfinished, and takes it again when it is resumed.
    if (ending.event.type === 'run.ended') await context.lease.release();
    // When even this cannot be written, what went wrong first is what the person needs to hear.
    const written = await recorder.record(withServerClock(ending.event, context.planning.world)).then(
      () => true,
      () => false,
    );
    if (written) await background.settle(ending.event);
    const uid = recorder.state.opened?.target.identity.cluster.kubeSystemUid ?? target.pinned?.cluster.kubeSystemUid;
    if (written && ending.event.type === 'run.ended' && uid !== undefined)
      await handOverCluster(store, uid, recorder.run);
    await recorder.release().catch(() => undefined);
  }
  const code = ending.event?.type === 'run.ended' ? 'run.ended' : 'run.paused';
  if (code === 'run.paused') tellUnusedOverrides(context);
  host.tell({
    code,
    level: ending.exit === 'done' ? 'info' : 'warning',
    data: { outcome: ending.outcome, because: ending.because },
  });
  return {
    run: recorder.run,
    outcome: ending.outcome,
    exit: ending.exit,
    because: ending.because,
    waitingFor: context.drain.waitingFor,
    state: recorder.state,
  };
}

/** The end is compared with the incident start, which is by the clock of the API server. */
function withServerClock(event: JournalEvent, world: ReadWorld): JournalEvent {
  const ahead = world.serverTime?.().ahead ?? 0;
  return event.type === 'run.ended' && ahead !== 0 ? { ...event, ahead } : event;
}

/** Why a run pauses at its `--until`. A resume looks for it in the journal. */
export function phaseEndedText(phase: string): string {
  return `phase ${phase} has ended, as asked`;
}

/** The phases whose volumes may be kept before the first question. None of an edited runbook: nothing of it runs until somebody accepts it (promise 9). */
export function phasesToKeep(request: DriveRequest & { readonly differences?: readonly string[] }): Runbook['phases'] {
  return request.differences?.length ? [] : phasesUntil(request.runbook, request.untilPhase);
}

/** The named phase and all it needs. Throws UnknownPhase. */
export function phasesUntil(runbook: Runbook, until: string | undefined): Runbook['phases'] {
  if (until === undefined) return runbook.phases;
  const ids = runbook.phases.map(({ id }) => id);
  if (!ids.includes(until))
    throw new DrctlError('UnknownPhase', 'user', `runbook ${runbook.name} has no phase "${until}"`, {
      nextSteps: [`give --until one of: ${ids.join(', ')}`],
    });
  const wanted = new Set<string>();
  const add = (id: string): void => {
    if (wanted.has(id)) return;
    wanted.add(id);
    runbook.phases.find((phase) => phase.id === id)?.needs.forEach(add);
  };
  add(until);
  return runbook.phases.filter((phase) => wanted.has(phase.id));
}

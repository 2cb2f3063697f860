import { isOver } from '../../model/outcome.ts';
import { counted } from '../../model/counted.ts';
import { foldRun, type RunState } from '../../journal/fold.ts';
import { claimCluster } from '../cluster/claim.ts';
import { besideWhich } from '../cluster/cluster-lease.ts';
import { unansweredWrites } from '../performing/late-writes.ts';
import { unheardStops } from './background.ts';
import { conduct, runContextOf, endingNow, type RunRequest } from './drive.ts';
import { endingOfError, type Ending, type RunResult } from './outcome.ts';
import { outwaitOldDriver, waitForOldWrites } from './resume.ts';
import { driverWordOf } from './run.ts';
import { undoStep, type Undone } from '../steps/undo-step.ts';

export interface UndoRequest extends RunRequest {
  /** The id of the step. */
  readonly step: string;
  /** A run that was opened on the cluster after this one. */
  readonly laterRun?: string | undefined;
  readonly takeOver: boolean;
  readonly because?: string;
}

/** Takes a step back: as its own plan, asked about, journaled in the run it belongs to. The run is as ended as it was. */
export async function runUndo(given: UndoRequest): Promise<RunResult> {
  const { store, run, driver } = given;
  const before = foldRun((await store.read(run)).lines);
  const request = { ...given, ...besideWhich(before) };
  const uid = before.opened?.target.identity.cluster.kubeSystemUid;
  const journal = await store.take(run, driver, { takeOver: request.takeOver });
  if (uid !== undefined)
    try {
      await claimCluster({ ...request, uid, beside: request.alongside?.run, isUndo: true, writes: true });
    } catch (error) {
      await journal.release();
      throw error;
    }
  const context = runContextOf(request, journal);
  await context.recorder.record({
    type: 'run.taken',
    driver: driverWordOf(driver),
    from: context.recorder.seq,
    takeOver: request.takeOver,
    undo: request.step,
    ...(request.because !== undefined && { because: request.because }),
  });
  // such a word is about the run: it waits for the next resume
  const unheard = await unheardStops(request.run, request.store);
  return conduct(context, { ...request, unheard }, async () => {
    try {
      await outwaitOldDriver(context, request.takeOver);
      await context.identity.verify();
      const mayGoOn = await waitForOldWrites(context);
      const undone = mayGoOn ? await undoStep(request.step, context, request.laterRun) : 'stopped';
      if (undone !== 'stopped') return undoneEnding(undone, request.step, before);
      const { event: _, ...open } = endingNow(context, false);
      // without a last line the undo stays begun, as after a kill. So no other run starts while its write may still arrive
      const mayArrive = unansweredWrites(context.recorder.state, context.clock.now()).length > 0;
      return mayArrive ? open : asBefore(endingNow(context, false), before);
    } catch (error) {
      const ending = endingOfError(error);
      context.host.tell({ code: 'trouble', level: 'error', data: { because: ending.because } });
      return asBefore(ending, before);
    }
  });
}

/** The run ends, or rests, as it did before. */
function undoneEnding(undone: Exclude<Undone, 'stopped'>, step: string, before: RunState): Ending {
  const [first] = undone.left;
  const stay = first ? `; ${undone.left.length} stay as they are (${first.object}: ${first.because})` : '';
  const isIdle = undone.did === 0 && undone.left.length === 0;
  const did = isIdle ? 'nothing was left to undo' : `${counted(undone.did, 'change')} undone`;
  const because = `undo of ${step}: ${did}${stay}`;
  const exit = undone.left.length === 0 ? 'done' : 'exceptions';
  return { outcome: before.outcome, exit, because, event: eventLike(before, because) };
}

/** What went wrong with an undo opens no run that had ended. */
function asBefore(ending: Ending, before: RunState): Ending {
  return { ...ending, ...(ending.event && { event: eventLike(before, `an undo has stopped: ${ending.because}`) }) };
}

function eventLike(before: RunState, because: string): NonNullable<Ending['event']> {
  if (!isOver(before)) return { type: 'run.paused', because, waitingFor: before.waitingFor };
  return { type: 'run.ended', outcome: before.outcome, because };
}

import { counted } from '../../model/counted.ts';
import { UNDONE } from '../../model/journal.ts';
import type { PlannedStep } from '../../model/plan.ts';
import { doneChanges, hasEnded } from '../../journal/fold.ts';
import { overOf } from './batches.ts';
import { endStep } from './end-step.ts';
import type { RunContext } from './run-context.ts';
import { converge } from './converge.ts';
import { conditionOf, leftOutBecause, type Instance } from '../planning/environment.ts';
import { probeOpen } from '../performing/execute.ts';
import { filledGate, passGateBehind } from './pass-gate.ts';
import { StepLoop } from './step-loop.ts';
import { askTrouble, type Turn } from './ask-trouble.ts';
import { verifyStep } from './verify.ts';

/** `stopped`: the run drains, or a task that is not due was left open; the step is as far as the journal says. */
export type StepOutcome = 'ended' | 'stopped';

/**
 * One step, from wherever it stands. First start, waiting and resume are the same code: look, plan, is it covered, perform
 * the ready prefix, look again (docs/architecture.md, "One rule").
 */
export async function runStep(instance: Instance, context: RunContext): Promise<StepOutcome> {
  const { recorder, drain } = context;
  if (drain.active) return 'stopped';
  const state = recorder.state.steps[instance.id];
  const regressed = hasEnded(state) && state?.regressed !== undefined;
  if (hasEnded(state) && !regressed) return 'ended';
  context.holds.endAt(instance.step.id);
  if (state?.end === 'skipped' && state.regressed === UNDONE) {
    await endStep(instance, 'skipped', 'it was left out, and what it had done is undone', context);
    return 'ended';
  }
  // its Changes were made, so it is accepted and not skipped: the last look must still check them
  const leftAsItIs = context.holds.isGivenUp(instance.id)
    ? 'somebody has said to go on without it'
    : leftOutBecause(instance.id, context.skipNow ?? {});
  if (regressed && leftAsItIs !== undefined) {
    await endStep(instance, 'accepted', leftAsItIs, context);
    return 'ended';
  }
  const begun = regressed ? 'go' : await beginStep(instance, context);
  if (begun !== 'go') return begun;
  const loop = new StepLoop(instance, context);
  for (;;) {
    const reached = await converge(loop);
    if (reached !== 'satisfied') return reached;
    const finished = await finishStep(loop);
    if (finished !== 'again') return finished;
  }
}

/** Fixes `when`. */
async function beginStep(instance: Instance, context: RunContext): Promise<StepOutcome | 'go'> {
  const { step, id } = instance;
  const before = context.recorder.state.steps[id];
  const leftOut = leftOutBecause(id, context.skip);
  if (leftOut !== undefined) {
    if (before === undefined) await context.recorder.record({ type: 'step.began', step: id, when: true });
    await probeOpen(id, context.executor);
    await endStep(instance, 'skipped', leftOut, context);
    return 'ended';
  }
  if (before === undefined || before.end !== undefined) {
    const when = before?.when ?? whenOf(instance, context);
    if (when === undefined) return 'stopped';
    await context.recorder.record({ type: 'step.began', step: id, when });
    context.host.tell({
      code: 'step.began',
      level: 'info',
      step: id,
      data: { title: step.title, uses: step.uses, when },
    });
  }
  if (context.recorder.state.steps[id]?.when !== false) return 'go';
  await endStep(instance, 'satisfied', `its condition does not hold (${step.when ?? ''})`, context);
  return 'ended';
}

/** Undefined: what it reads is not there, and never will be by itself. */
function whenOf(
  instance: Instance,
  context: Pick<RunContext, 'drain' | 'environment' | 'planning'>,
): boolean | undefined {
  const found = conditionOf(instance, context.environment(), context.planning.expressions);
  if ('value' in found) return found.value;
  const why =
    found.fails === undefined
      ? `reads ${found.waitsFor.join(', ')}, which gave nothing`
      : `fails: ${found.fails}. To go on without this step, resume with --skip ${instance.id} and --because`;
  const because = `the condition of ${instance.step.title} ${why}`;
  context.drain.start({ is: 'failed', because }, instance.id);
  return undefined;
}

/** Its plan is empty: now its checks, the gate behind it, and its end. `again`: plan once more. */
async function finishStep(loop: StepLoop): Promise<StepOutcome | 'again'> {
  const { instance, context } = loop;
  for (;;) {
    const passed = await verifyStep(instance, overOf(instance, undefined, context), 'last', context);
    if (passed) break;
    if (context.drain.active) return 'stopped';
    const turn = await unverified(loop);
    if (turn === 'again' || turn === 'stopped') return turn;
    if (turn !== 'wait') return 'ended';
  }
  const gate = filledGate(instance, context);
  if (gate?.at === 'after' && !(await passGateBehind(gate, emptyPlan(instance), loop))) return 'stopped';
  const did = doneChanges(context.recorder.state.steps[instance.id]).length;
  const because = [did > 0 ? counted(did, 'change') : 'nothing to do', loop.because]
    .filter((one) => one !== '')
    .join(': ');
  await endStep(instance, did > 0 ? 'done' : 'satisfied', because, context, loop.notes);
  context.holds.begin(instance);
  return 'ended';
}

async function unverified(loop: StepLoop): Promise<Turn | 'wait'> {
  const { instance, context } = loop;
  const missed = context.recorder.state.steps[instance.id]?.checks?.results.filter((one) => !one.passed) ?? [];
  const text = `${instance.step.title} is unverified: ${missed.map((one) => `${one.check}: ${one.because}`).join('; ')}`;
  await context.recorder.record({ type: 'step.ended', step: instance.id, end: 'unverified', because: text });
  const about = { checks: missed.map((one) => one.check) };
  return askTrouble(loop, { text, about, planned: emptyPlan(instance), mayWait: true });
}

function emptyPlan(instance: Instance): PlannedStep {
  const { step, id } = instance;
  return { id, phase: step.phase, title: step.title, uses: step.uses, effect: 'satisfied', because: '', items: [] };
}

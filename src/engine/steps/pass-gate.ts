import { differenceText } from './ask-uncovered.ts';
import { changesOf, type PlannedStep } from '../../model/plan.ts';
import type { Choice } from '../../model/question.ts';
import type { Gate } from '../../model/runbook.ts';
import { withRunNamed } from '../../model/short-run.ts';
import { alone } from '../questions/approvals.ts';
import type { RunContext } from './run-context.ts';
import { filled, type Instance } from '../planning/environment.ts';
import { hasUnknown, unknownText } from '../planning/foreseen.ts';
import type { Ask } from '../questions/question.ts';
import { hasNewDoubt, lookAtData, withDoubts } from './data-doubts.ts';
import { watchForAnswers } from './late-answers.ts';
import { dataPlacedAt } from './outdated-tasks.ts';
import type { StepLoop } from './step-loop.ts';
import { doneChangesOf, verdictOn } from './verdict.ts';

/** The questions before a step. They come a second time only for a doubt about the data. False: the run drains. */
export async function passGate(planned: PlannedStep, loop: StepLoop): Promise<boolean> {
  const { instance, context } = loop;
  const gate = gateOf(planned, filledGate(instance, context));
  if (!gate || gate.at === 'after') return true;
  if (loop.gated && !(await isInDoubtAgain(gate, loop))) return true;
  const moved = movedAtGate(gate, planned, loop);
  const covers = moved === undefined ? asksForBoth(gate, planned, loop) : { moved };
  if (!(await askGate(gate, planned, context, covers))) return false;
  loop.passedGate();
  return true;
}

/** The gate of a step, with the values in its words. */
export function filledGate(
  instance: Instance,
  { environment, planning }: Pick<RunContext, 'environment' | 'planning'>,
): Gate | undefined {
  const { gate } = instance.step;
  return gate && filled(gate, instance, environment(), planning.expressions);
}

/** The step may have stopped half-way, hours ago. Its yes was for the data of that time. */
async function isInDoubtAgain({ checkData }: Gate, loop: StepLoop): Promise<boolean> {
  if (!checkData || !loop.isGateOld) return false;
  if (await lookAtData(loop.instance.id, loop.context)) return true;
  loop.passedGate();
  return false;
}

/** What nobody can foresee is asked about once, also where the runbook has no gate, or one that only ticks points. */
function gateOf(planned: PlannedStep, gate: Gate | undefined): Gate | undefined {
  const before = gate?.at === 'before' ? gate : undefined;
  if (!hasUnknown(planned) || before?.confirm !== undefined) return gate;
  return {
    ...before,
    at: 'before',
    confirm: true,
    message: before?.message ?? `Do "${planned.title}" all the same?`,
  };
}

/**
 * What is known only now and is not safe wants a confirmation of its own; a gate that confirms shows the very same card, and
 * nobody is asked the same thing twice in a row.
 */
function asksForBoth(gate: Gate, planned: PlannedStep, { instance, context, regressed }: StepLoop): boolean {
  if (gate.confirm === undefined) return false;
  // a step that had nothing to do when it ended does nothing a second time
  if (regressed) return context.recorder.state.steps[instance.id]?.changes.length === 0;
  const verdict = verdictOn(planned, instance, context);
  return !verdict.covered && verdict.why === 'riskier';
}

/**
 * How the step differs from what was approved, where a person is about to confirm its gate. One question then does for both.
 * A flag never approves a difference, so after a flag that question comes by itself.
 */
function movedAtGate(gate: Gate, planned: PlannedStep, { instance, context, regressed }: StepLoop): string | undefined {
  const isBegun = (context.recorder.state.steps[instance.id]?.changes.length ?? 0) > 0;
  if (gate.confirm === undefined || regressed || isBegun) return undefined;
  const verdict = verdictOn(planned, instance, context);
  if (verdict.covered || verdict.why !== 'moved') return undefined;
  if (questionsOf(gate, planned, context.target.name, false).some((ask) => context.asker.isConsented(ask)))
    return undefined;
  return differenceText(planned, verdict.changes, context.approvals.of(instance.id, instance.step.id).items.length > 0);
}

/** Whether a yes also covers what the step plans. With `moved` it does, and the question begins with that text. */
type Covers = boolean | { readonly moved: string };

/**
 * The gate behind a step. A yes is about the data that is in place now, so it does not count once this step or an earlier one has
 * written again. A choice stays: later steps have followed it. False: the run drains.
 */
export function passGateBehind(gate: Gate, planned: PlannedStep, { instance, context }: StepLoop): Promise<boolean> {
  const written = Math.max(doneChangesOf(instance, context).at(-1)?.seq ?? 0, dataPlacedAt(instance, context));
  return askGate(gate, planned, context, false, gate.choose ? undefined : written);
}

/** `written` is the line of the journal up to which the answer judges what was done. False: the run drains. */
async function askGate(
  gate: Gate,
  planned: PlannedStep,
  context: Pick<RunContext, 'asker' | 'doubtsAboutData' | 'host' | 'recorder' | 'target'>,
  approves: Covers,
  written?: number,
): Promise<boolean> {
  const { asker, recorder, target } = context;
  const isBegun = (recorder.state.steps[planned.id]?.changes.length ?? 0) > 0;
  const after = gate.at === 'after' || isBegun ? 'what was done stays' : 'nothing of it was done';
  const instead = planned.ifNo === undefined ? '' : `\n${withRunNamed(planned.ifNo, recorder.run)}`;
  let doubts = gate.checkData ? await lookAtData(planned.id, context) : undefined;
  for (;;) {
    const isStale = watchForAnswers(context);
    const whenNo = `"no" at ${planned.title}; ${after}${doubts ? `\n${doubts.text}` : ''}${instead}`;
    for (const ask of questionsOf(gate, planned, target.name, approves, written))
      if (!(await asker.agrees(withDoubts(ask, doubts), whenNo))) return false;
    // the question may have been open for hours
    const now = gate.checkData && isStale() ? await lookAtData(planned.id, context) : undefined;
    if (!hasNewDoubt(now, doubts)) return true;
    doubts = now;
  }
}

/** In the order asked. Each is about exactly what the step would do. */
function questionsOf(gate: Gate, planned: PlannedStep, target: string, approves: Covers, written?: number): Ask[] {
  const moved = typeof approves === 'object' ? `${approves.moved}. ` : '';
  const about = { ...subjectOf(planned), ...(written && { written }) };
  const key = /\[(.+)\]$/.exec(planned.id)?.[1];
  const text = `${unknownText(changesOf(planned))}${moved}${key === undefined ? '' : `For ${key}: `}${gate.message ?? `${planned.title}?`}`;
  const asks: Ask[] = [];
  if (gate.checklist)
    asks.push({
      kind: 'checklist',
      step: planned.id,
      about: { about, points: gate.checklist },
      text: `${planned.title}: is each of these so?`,
      points: gate.checklist,
    });
  if (gate.choose)
    asks.push({
      kind: 'choice',
      planned,
      gate,
      about: { about, choose: gate.choose.answers },
      text: gate.choose.question,
      choices: [
        ...Object.entries(gate.choose.answers).map(([value, label]) => ({ value, label })),
        ...notNow(gate.choose.answers),
      ],
    });
  if (gate.confirm === undefined) return asks;
  const confirming = {
    planned,
    gate,
    // an earlier yes by a flag must not count for the difference
    about: moved === '' ? about : { about, moved: true },
    unforeseen: hasUnknown(planned),
    ...(approves !== false && { approves: alone(planned) }),
  };
  return gate.confirm === 'type-target'
    ? [...asks, { ...confirming, kind: 'type-target', text, typed: target }]
    : [...asks, { ...confirming, kind: 'confirm', text }];
}

/** Nobody has to choose now, unless "no" is one of the answers. */
function notNow(answers: Readonly<Record<string, string>>): Choice[] {
  return 'no' in answers ? [] : [{ value: 'no', label: 'Not now. The run pauses, and asks again', pauses: true }];
}

/** What is being decided: the step, its items and their Changes; not the wording, not the clock. */
function subjectOf(step: PlannedStep): object {
  return {
    step: step.id,
    items: step.items.map((item) => ({ key: item.key, changes: item.changes })),
    envelope: step.envelope,
  };
}

import { isTask, worstRisk } from '../../model/change.ts';
import {
  changesOf,
  isOpen,
  NOT_ASKED,
  stepsOf,
  type MissingPermission,
  type Plan,
  type PlannedStep,
} from '../../model/plan.ts';
import type { Phase } from '../../model/runbook.ts';
import type { Target } from '../../model/target.ts';
import { hasEnded, type RunState } from '../../journal/fold.ts';
import { inHurry } from '../../ports/read-world.ts';
import { alone } from '../questions/approvals.ts';
import type { RunContext } from '../steps/run-context.ts';
import { unblock } from '../steps/converge.ts';
import { type DriveRequest, phasesUntil } from './drive.ts';
import { baseOf, conditionOf, instancesOf, type Instance } from '../planning/environment.ts';
import { losesData } from '../planning/foreseen.ts';
import { actionOf, isProtection } from '../planning/look.ts';
import { mayProtect, missingPermissions } from '../planning/preflight.ts';
import { doesOf } from '../questions/card.ts';
import type { Ask } from '../questions/question.ts';
import { wasDone } from '../steps/hold-span.ts';
import { runStep } from '../steps/step.ts';
import { allEnded, beginInTurn, startLanes, stopAllOnError } from './lanes.ts';
import { outOfTurnText } from './out-of-turn.ts';
import { NOT_PROTECTED } from './unprotected.ts';

/** What a run would meet later, and can be known now. */
export interface Lacking {
  readonly missing: readonly MissingPermission[];
  /** Steps that are blocked, whatever the steps before them do. */
  readonly blocked: readonly PlannedStep[];
}

export function lackingIn(plan: Plan, phases: readonly Phase[]): Lacking {
  const ids = new Set(phases.flatMap((phase) => phase.steps.map(({ id }) => id)));
  const runs = (step: string): boolean => ids.has(baseOf(step));
  return {
    missing: plan.missing.filter(({ step }) => runs(step)),
    blocked: stepsOf(plan).filter(({ id, effect }) => effect === 'blocked' && runs(id)),
  };
}

/** The same for a run that is open. */
export function lackingOf(
  plan: Plan,
  { recorder }: Pick<RunContext, 'recorder'>,
  { runbook, untilPhase }: DriveRequest,
): Lacking {
  const { missing, blocked } = lackingIn(plan, phasesUntil(runbook, untilPhase));
  // one that a person has left out is as blocked as before, and nobody is asked again
  return { missing, blocked: blocked.filter(({ id }) => recorder.state.steps[id]?.end !== 'skipped') };
}

/**
 * The steps that keep volumes, take snapshots and stop deployers, as far as the caller may do what they plan. They run first
 * where later steps lack something: data does not wait for a right, a file or a definition. In the order of the runbook.
 */
export async function protectionIn(
  plan: Plan,
  { kinds, world, runbook, untilPhase }: Pick<DriveRequest, 'kinds' | 'world' | 'runbook' | 'untilPhase'>,
): Promise<readonly PlannedStep[]> {
  const phases = new Set(phasesUntil(runbook, untilPhase).map(({ id }) => id));
  const steps = stepsOf(plan).filter(
    (step) =>
      step.protects && phases.has(step.phase) && (changesOf(step).length > 0 || wasTooSlow(step) || isWaiting(step)),
  );
  if (plan.missing.length === 0) return steps;
  const may = await inHurry(world, () => Promise.all(steps.map((step) => mayProtect(alone(step), kinds, world))));
  return steps.filter((_, index) => may[index]);
}

/** It is unknown, and waits for no other step. */
function wasTooSlow({ effect, until }: PlannedStep): boolean {
  return effect === 'unknown' && until === undefined;
}

/** It can protect as soon as somebody has answered: to stop a controller that other clusters use too, for example. */
export function isWaiting({ protects, effect, foreseen = [] }: PlannedStep): boolean {
  return protects === true && effect === 'blocked' && foreseen.length > 0;
}

/** Nothing but protection has begun: the run may still turn out to be one that cannot finish. */
export function hasOnlyProtected(
  { steps }: Pick<RunState, 'steps'>,
  context: Pick<RunContext, 'planning' | 'runbook'>,
): boolean {
  const uses = new Map(context.runbook.phases.flatMap((phase) => phase.steps.map((step) => [step.id, step] as const)));
  return Object.values(steps).every((step) => {
    const planned = uses.get(baseOf(step.id));
    return (
      step.changes.every(({ begun }) => isTask(begun.change)) ||
      (planned !== undefined && isProtection(actionOf(context.planning.catalogue, planned.uses)))
    );
  });
}

/** Phases go side by side, as they would in the run: a deployer that is busy keeps no backup waiting. Steps that wait for an answer come last. False: the run drains. */
export async function protect(steps: readonly PlannedStep[], plan: Plan, context: RunContext): Promise<boolean> {
  const due = steps.filter(({ id }) => !hasEnded(context.recorder.state.steps[id]));
  const because = outOfTurnText(due, plan, context.runbook);
  if (because !== undefined) context.host.tell({ code: 'warning', level: 'warning', data: { because } });
  const isOver = context.drain.protecting();
  const begin = (some: readonly PlannedStep[], earlier?: readonly Promise<boolean>[]): Promise<Promise<boolean>[]> => {
    const instances = some.flatMap((step) => instanceOf(step.id, context));
    return beginInTurn(instances, async (one) => (await runStep(one, context)) !== 'stopped', context, earlier);
  };
  try {
    const lanes = startLanes<Promise<Promise<boolean>[]>>(context.runbook.phases, async ({ id }, needs) => {
      const earlier = new Set((await Promise.all(needs)).flat());
      return begin(
        steps.filter((step) => step.phase === id && !isWaiting(step)),
        [...earlier],
      );
    });
    const isWhole = await allEnded(lanes.map(async (lane) => stopAllOnError(lane.then(allEnded), context)));
    return (await allEnded(await begin(steps.filter(isWaiting)))) && isWhole;
  } finally {
    isOver();
  }
}

/**
 * Asks about each blocked step now, before anything is stopped for a run that might not finish. Behind one block there may be another.
 * Only a whole plan, which `planAgain` makes, tells whether an earlier step will remove that one, or makes this step lose data. False: the run drains.
 */
export async function clearBlocked(
  steps: readonly PlannedStep[],
  context: RunContext,
  planAgain: () => Promise<Plan>,
): Promise<boolean> {
  const left = steps.filter(({ protects }) => protects);
  // the run may rest at the first of them, and its end names only that one
  if (left.length > 1)
    context.host.tell({
      code: 'warning',
      level: 'warning',
      data: { because: `${NOT_PROTECTED} ${leftText(left)}` },
    });
  const inTurn = async (instance: Instance, alone: PlannedStep): Promise<PlannedStep> => {
    const shown = steps.find(({ id }) => id === alone.id);
    // a step alone is looked at without its condition and its keys
    if (shown && cannotBegin(instance, context)) return shown;
    const whole = async () => stepsOf(await planAgain()).find(({ id }) => id === alone.id) ?? alone;
    if (alone.effect !== 'blocked') return shown && losesData(shown) ? whole() : alone;
    if (alone.lasting === true || alone.because === shown?.because) return alone;
    const later = await whole();
    return later.effect === 'unknown' ? later : alone;
  };
  for (const instance of steps.flatMap((step) => instanceOf(step.id, context)))
    if (!(await unblock(instance, context, (alone) => inTurn(instance, alone)))) return false;
  return true;
}

function cannotBegin(instance: Instance, { environment, planning: { expressions } }: RunContext): boolean {
  const env = environment();
  return 'fails' in instancesOf(instance.step, env, expressions) || 'fails' in conditionOf(instance, env, expressions);
}

function instanceOf(id: string, context: Pick<RunContext, 'environment' | 'planning' | 'runbook'>): Instance[] {
  const step = context.runbook.phases.flatMap((phase) => [...phase.steps]).find((one) => one.id === baseOf(id));
  const found = step && instancesOf(step, context.environment(), context.planning.expressions);
  if (!step || !found) return [];
  if ('waitsFor' in found) return found.fails === undefined ? [] : [{ id, step }];
  return found.filter((one) => one.id === id);
}

/** Permissions are missing: protects what it may, after a yes to just that, and rests. */
export async function protectOnly(
  plan: Plan,
  steps: readonly PlannedStep[],
  missing: readonly MissingPermission[],
  context: RunContext,
): Promise<void> {
  const left = stepsOf(plan).filter((one) => one.protects && (isOpen(one) || one.leftOut) && !steps.includes(one));
  const ask = protectQuestion(steps, left, missing, context.target);
  if (!(await context.asker.agrees(ask, 'nothing was done, and nothing is protected'))) return;
  await context.lease.hold();
  if (await protect(steps, plan, context))
    restFor(
      missing,
      left.length === 0 ? 'protected, not recovered: ' : `${NOT_PROTECTED} ${leftText(left)} And `,
      context,
    );
  // the end names only the step that has stopped
  else context.host.tell({ code: 'warning', level: 'warning', data: { because: missingText(missing) } });
}

/** The plan did not wait for some reviews. They are asked again after the first protection. False: a right is missing, the rest is protected, and the run drains. */
export async function isPermitted(plan: Plan, context: RunContext, request: DriveRequest): Promise<boolean> {
  const { kinds, world, runbook, untilPhase } = request;
  const asked = { ...plan, missing: await missingPermissions(plan.phases, kinds, world) };
  const { missing } = lackingIn(asked, phasesUntil(runbook, untilPhase));
  if (missing.length === 0) return true;
  await protect(await protectionIn(asked, request), plan, context);
  restFor(missing, '', context);
  return false;
}

/** A review without an answer says nothing of a step that has done its work since. `lead` stands before the reason. */
function restFor(missing: readonly MissingPermission[], lead: string, { drain, recorder }: RunContext): void {
  const open = missing.filter(
    ({ step, reason }) => !reason.startsWith(NOT_ASKED) || !wasDone(recorder.state.steps[step]),
  );
  if (open.length > 0) drain.start({ is: 'refused', because: `${lead}${missingText(open)}` });
  else
    drain.start({
      is: 'paused',
      because: `${lead}drctl could not check a right beforehand, but its step has worked. Resume to go on`,
    });
}

function leftText(left: readonly PlannedStep[]): string {
  return `Not done: ${left.map(({ title }) => `"${title}"`).join(', ')}.`;
}

function protectQuestion(
  steps: readonly PlannedStep[],
  left: readonly PlannedStep[],
  missing: readonly MissingPermission[],
  target: Target,
): Ask {
  const tried = steps.filter(({ id }) => missing.some(({ step }) => step === id));
  const gaps = [
    ...(left.length === 0 ? [] : [leftText(left)]),
    ...tried.map(({ title }) => `Done only as far as it is allowed: "${title}".`),
  ];
  return {
    kind: 'protect',
    about: { protect: steps.map((step) => ({ id: step.id, items: step.items })) },
    text:
      gaps.length === 0
        ? `This run can protect, not yet recover: ${missingText(missing)}. Protect the data on ${target.name} now?`
        : `This run can protect in part, not yet recover: ${missingText(missing)}. ${gaps.join(' ')} Do the rest of the protection on ${target.name} now?`,
    card: {
      title: 'Protect now, recover later',
      where: [{ name: 'target', value: `${target.name} (${target.class})` }],
      what: steps.map((step) => ({
        label: step.title,
        count: changesOf(step).length,
        risk: worstRisk(changesOf(step).map(({ risk }) => risk)),
      })),
      does: [
        ...doesOf(steps.flatMap((step) => changesOf(step))),
        ...steps.filter(wasTooSlow).map(({ title }) => `Not planned yet, because a server is slow: ${title}`),
      ],
      details: missing.map((one) => `missing: ${one.permission} (${one.step}): ${one.reason}`),
      evidence: [],
      reversible: 'in part: `drctl undo`',
      whenNo: 'nothing is changed, and volumes with policy Delete stay in danger',
    },
    approves: alone(...steps),
    answeredBy: ['protect', 'confirm'],
  };
}

export function missingText(missing: readonly MissingPermission[]): string {
  return `drctl cannot do what these steps need: ${missing.map((one) => `${one.permission} (${one.step}): ${one.reason}`).join('; ')}`;
}

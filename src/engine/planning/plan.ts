import pLimit from 'p-limit';
import { RISKS, type Risk, type Scope } from '../../model/change.ts';
import { digestOf, type Digest } from '../../model/digest.ts';
import type { JsonObject } from '../../model/json.ts';
import {
  changesOf,
  stepsOf,
  type MissingPermission,
  type Plan,
  type PlannedPhase,
  type PlannedStep,
  type PlanSummary,
} from '../../model/plan.ts';
import type { Runbook, Step } from '../../model/runbook.ts';
import type { Identity, Target } from '../../model/target.ts';
import { isForbidden, isTooSlow } from '../../ports/read-world.ts';
import {
  environmentOf,
  conditionOf,
  instancesOf,
  leftOutBecause,
  type Environment,
  type Instance,
} from './environment.ts';
import {
  actionOf,
  inputOf,
  lookAt,
  plannedStepOf,
  touchesOf,
  withoutValue,
  type Look,
  type PlanContext,
} from './look.ts';
import { phasesWithConsequences } from './foreseen.ts';
import { blockedOverBudget } from './budget.ts';
import { checkCommandsOf } from './check-commands.ts';
import { maskEarlier } from './mask.ts';

export interface PlanRequest {
  readonly runbook: Runbook;
  readonly parameters: JsonObject;
  readonly target: Target;
  readonly identity?: Identity;
  readonly drctl: string;
  readonly env?: Environment;
  /** In a run: its `once` steps that are done, as its journal says. */
  readonly onceDone: ReadonlySet<string>;
  /** Outside a run: the last one of this runbook, where it has succeeded. */
  readonly last?: LastRun;
  /** In a run: steps that began, so that a hold whose `until` has begun is over. */
  readonly began?: ReadonlySet<string>;
  /** Steps that a person leaves out, each with the reason. */
  readonly skip?: Readonly<Record<string, string>>;
}

/** What a person has done and chosen in it counts, and what was held for it is over, while the world is still as it left it. */
export interface LastRun {
  readonly onceDone: ReadonlySet<string>;
  /** With its outputs and answers. */
  readonly env: Environment;
}

export interface Assembled {
  readonly phases: readonly PlannedPhase[];
  readonly looks: ReadonlyMap<string, Look>;
}

/** Looks at every step, bounded, and says of each what it would do. Reads only. */
export async function assemble(request: PlanRequest, out: PlanContext): Promise<Assembled> {
  const env = request.env ?? environmentOf(request.parameters, request.target, out.impactAt);
  const { last } = request;
  // a runbook that brings nothing back is meant to act each time
  if (last && recoversAny(request, out)) {
    const found = await lookAtAll(request, last.env, out, last.onceDone);
    const seen = { ...found, phases: asChosen(found.phases, { ...request, last }, env, out) };
    if (!anyConvergeChanges(seen.phases, request, out))
      return finish({ ...seen, phases: endHolds(seen.phases, (until) => isReached(until, seen.phases)) }, request, out);
  }
  return finish(await lookAtAll(request, env, out, request.onceDone), request, out);
}

export function recoversAny(
  { runbook }: Pick<PlanRequest, 'runbook'>,
  { catalogue }: Pick<PlanContext, 'catalogue'>,
): boolean {
  return runbook.phases.some(({ steps }) => steps.some(({ uses }) => actionOf(catalogue, uses).recovers !== undefined));
}

/** What was done because of a choice was for that run: a person made it once, and will be asked anew. */
function asChosen(
  phases: readonly PlannedPhase[],
  { runbook, last }: PlanRequest & { readonly last: LastRun },
  env: Environment,
  { expressions, catalogue }: PlanContext,
): PlannedPhase[] {
  const chosen = new Set(
    runbook.phases
      .flatMap((phase) => phase.steps)
      .filter(({ uses }) => !actionOf(catalogue, uses).recovers)
      .filter(({ when }) => when !== undefined && 'waitsFor' in expressions.evaluate(when, env))
      .map(({ id }) => id),
  );
  return phases.map((phase) => ({
    ...phase,
    steps: phase.steps.map((step) =>
      chosen.has(step.id) && last.onceDone.has(step.id)
        ? { ...step, effect: 'satisfied' as const, items: [], because: 'done, as was chosen in the last run' }
        : step,
    ),
  }));
}

async function finish(seen: Assembled, request: PlanRequest, out: PlanContext): Promise<Assembled> {
  const meant = seen.phases.map((phase) => ({
    ...phase,
    steps: phase.steps.map((one) => unlessLeftOut(one, request)),
  }));
  const found = { ...seen, phases: await phasesWithConsequences(meant, out) };
  const scopes = (step: PlannedStep): readonly Scope[] => {
    const look = found.looks.get(step.id);
    // no earlier step gives the target a cloud, or a right there, so this one stays blocked
    if (look?.lacksCloud || isForbiddenInCloud(look?.cannotSee)) return [];
    // What a step does whose input is not known yet may concern anything.
    return look && (look.input !== undefined || step.effect !== 'unknown') ? touchesOf(look, out) : ANYTHING;
  };
  const masked = maskEarlier(blockedOverBudget(found.phases, request.runbook.budget), scopes);
  // a run that has anything to do carries its holds out too
  const isAllDone = stepsOf(found).every((step) => step.hold !== undefined || isDone(step));
  const isOver = (until: string): boolean => request.began?.has(until) ?? (isAllDone && isReached(until, masked));
  return { looks: found.looks, phases: endHolds(masked, isOver) };
}

/** A step that a person leaves out does nothing, so no later step may count on it. */
function unlessLeftOut(step: PlannedStep, { skip = {} }: PlanRequest): PlannedStep {
  if (leftOutBecause(step.id, skip) === undefined) return step;
  const { id, phase, title, uses, effect, protects } = step;
  const left = { id, phase, title, uses, effect: 'satisfied', because: 'left out', items: [], leftOut: true } as const;
  return protects && effect !== 'satisfied' ? { ...left, protects } : left;
}

function isForbiddenInCloud(error: Look['cannotSee']): boolean {
  return error !== undefined && isForbidden(error) && 'endpoint' in error && error.endpoint === 'aws';
}

const ANYTHING: readonly Scope[] = (['cluster', 'argocd', 'aws', 'http', 'host'] as const).map((endpoint) => ({
  endpoint,
  verbs: ['*'],
  kinds: ['*'],
  worst: 'opaque',
}));

async function lookAtAll(
  request: PlanRequest,
  env: Environment,
  out: PlanContext,
  onceDone: ReadonlySet<string>,
): Promise<Assembled> {
  const limit = pLimit(8);
  const looks = new Map<string, Look>();
  const phases = await Promise.all(
    request.runbook.phases.map(async (phase): Promise<PlannedPhase> => {
      const steps = await Promise.all(phase.steps.map((step) => planStep(step, env, out, onceDone, looks, limit)));
      const { id, title, part, needs } = phase;
      return { id, title, ...(part !== undefined && { part }), needs, steps: steps.flat() };
    }),
  );
  return { phases: inOrderOfNeeds(phases), looks };
}

async function planStep(
  step: Step,
  env: Environment,
  out: PlanContext,
  onceDone: ReadonlySet<string>,
  looks: Map<string, Look>,
  limit: ReturnType<typeof pLimit>,
): Promise<PlannedStep[]> {
  const instances = instancesOf(step, env, out.expressions);
  const withChecks = (look: Look): PlannedStep => {
    const when = conditionOf(look.instance, env, out.expressions);
    const opaqueChecks = 'value' in when && !when.value ? [] : checkCommandsOf(look.instance, env, out.expressions);
    return { ...plannedStepOf(look, out), ...(opaqueChecks.length > 0 && { opaqueChecks }) };
  };
  if ('waitsFor' in instances) return [withChecks({ instance: { id: step.id, step }, found: withoutValue(instances) })];
  return Promise.all(
    instances.map((instance) =>
      limit(async () => {
        const look = await lookUnlessSettled(instance, env, out, onceDone);
        looks.set(instance.id, look);
        const planned = withChecks(look);
        out.onStep?.(planned);
        // it is to protect as soon as its server answers, within its envelope
        return planned.protects && isTooSlow(look.cannotSee)
          ? { ...planned, effect: 'unknown' as const, envelope: touchesOf(look, out) }
          : planned;
      }),
    ),
  );
}

/** `when` false and "done once" are answers by themselves: the world is not asked. */
export async function lookUnlessSettled(
  instance: Instance,
  env: Environment,
  out: PlanContext,
  onceDone: ReadonlySet<string>,
): Promise<Look> {
  const { step } = instance;
  if (step.when !== undefined) {
    const when = conditionOf(instance, env, out.expressions);
    if ('waitsFor' in when) return { instance, found: withoutValue(when), ...inputOf(instance, env, out) };
    if (!when.value)
      return { instance, found: { effect: 'satisfied', because: `its condition does not hold (${step.when})` } };
  }
  if (actionOf(out.catalogue, step.uses).kind === 'once' && onceDone.has(instance.id))
    return { instance, found: { effect: 'satisfied', because: 'done earlier' } };
  return lookAt(instance, env, out);
}

function anyConvergeChanges(phases: readonly PlannedPhase[], request: PlanRequest, out: PlanContext): boolean {
  const holds = new Set(
    request.runbook.phases.flatMap((phase) =>
      phase.steps.filter((step) => step.until !== undefined).map((step) => step.id),
    ),
  );
  return stepsOf({ phases }).some(
    (step) =>
      actionOf(out.catalogue, step.uses).kind === 'converge' && !holds.has(step.id) && step.effect !== 'satisfied',
  );
}

function isDone({ effect, leftOut }: PlannedStep): boolean {
  return effect === 'satisfied' && !leftOut;
}

/** Whether all work before that step is done. Where there is no such work, nothing shows that the runbook has ever run. */
function isReached(id: string, phases: readonly PlannedPhase[]): boolean {
  const all = stepsOf({ phases });
  const at = all.findIndex((one) => one.id === id);
  const before = all.slice(0, Math.max(0, at)).filter((one) => one.hold === undefined);
  return before.length > 0 && before.every(isDone);
}

/** `isOver` gets the id of the step until which a hold lasts. */
function endHolds(phases: readonly PlannedPhase[], isOver: (until: string) => boolean): PlannedPhase[] {
  return phases.map((phase) => ({
    ...phase,
    steps: phase.steps.map((step) =>
      step.hold !== undefined && isOver(step.hold)
        ? { ...step, effect: 'satisfied' as const, items: [], because: `kept until ${step.hold}, which is over` }
        : step,
    ),
  }));
}

/** Phases so that each comes after those it needs, otherwise as written. */
export function inOrderOfNeeds<P extends { id: string; needs: readonly string[] }>(phases: readonly P[]): P[] {
  const ordered: P[] = [];
  const placed = new Set<string>();
  while (ordered.length < phases.length) {
    const next = phases.find((phase) => !placed.has(phase.id) && phase.needs.every((need) => placed.has(need)));
    // A cycle is a lint error long before this; placing the rest as written keeps this total.
    const phase = next ?? phases.find((one) => !placed.has(one.id));
    if (!phase) break;
    placed.add(phase.id);
    ordered.push(phase);
  }
  return ordered;
}

/** Puts the parts together and digests them. */
export function planOf(
  request: PlanRequest,
  phases: readonly PlannedPhase[],
  missing: readonly MissingPermission[],
  impactAt?: string,
): Plan {
  const content = {
    v: 1 as const,
    drctl: request.drctl,
    runbook: { name: request.runbook.name, title: request.runbook.title, digest: request.runbook.digest },
    parameters: digestOf(request.parameters),
    target: {
      name: request.target.name,
      class: request.target.class,
      ...(request.identity && { identity: request.identity }),
    },
    ...(impactAt !== undefined && { impactAt }),
    phases,
    missing,
    summary: summaryOf(phases),
  };
  return { ...content, digest: planDigestOf(content) };
}

/** What was approved: progress and wording of a wait may move without making it another plan. */
export function planDigestOf(whole: Omit<Plan, 'digest'>): Digest {
  const { lease: _, ...plan } = whole;
  const steps = stepsOf(plan).map((step) => ({
    id: step.id,
    effect: step.effect,
    envelope: step.envelope,
    items: step.items.map((item) => ({ key: item.key, changes: item.changes })),
    opaqueChecks: step.opaqueChecks,
  }));
  return digestOf({ ...plan, phases: steps, missing: plan.missing, summary: plan.summary });
}

export function summaryOf(phases: readonly PlannedPhase[]): PlanSummary {
  const steps = stepsOf({ phases });
  const changes = steps.flatMap((step) => changesOf(step));
  const byRisk = Object.fromEntries(
    RISKS.map((risk) => [risk, changes.filter((change) => change.risk === risk).length]),
  ) as Record<Risk, number>;
  return {
    changes: changes.length,
    byRisk,
    destructive: byRisk.destructive,
    followed: changes.flatMap(({ consequences = [] }) => consequences.filter(({ effect }) => effect === 'deletes'))
      .length,
    blocked: steps.filter((step) => step.effect === 'blocked').length,
    unknown: steps.filter((step) => step.effect === 'unknown').length,
  };
}

import { counted } from '../../model/counted.ts';
import { worstRisk, type Change, type Item } from '../../model/change.ts';
import { DrctlError, isDrctlError } from '../../model/errors.ts';
import { UNDONE } from '../../model/journal.ts';
import { labelOf } from '../../model/object-ref.ts';
import type { PlannedStep } from '../../model/plan.ts';
import type { Step } from '../../model/runbook.ts';
import { isEditedSince } from '../../journal/edits.ts';
import { spentChanges, type ChangeState, type RunState } from '../../journal/fold.ts';
import { CANNOT_SEE, type ReadWorld } from '../../ports/read-world.ts';
import type { ChangeKind } from '../../ports/change-kind.ts';
import { withinBudget } from '../planning/budget.ts';
import type { RunContext } from './run-context.ts';
import { baseOf, type Instance } from '../planning/environment.ts';
import { actionOf } from '../planning/look.ts';
import { performItems, probeOpen } from '../performing/execute.ts';
import { kindOf } from '../planning/kind-of.ts';
import {
  consequenceLines,
  foreseenChanges,
  hasUnknown,
  refusalOf,
  unknownText,
  type Foreseeing,
} from '../planning/foreseen.ts';
import { Patience } from '../time.ts';
import { missingPermissions } from '../planning/preflight.ts';
import type { Ask } from '../questions/question.ts';
import { writesAgain, writeSameField } from '../planning/same-field.ts';
import { sureOfCluster } from './reestablish.ts';
import { againstUndo, neededOff, objectionsTo, reliedOn } from './objections.ts';
import { settleLost } from './settle-lost.ts';
import { recover } from './trouble.ts';

/** What taking a step back would do, and what of it stays as it is. */
export interface UndoPlan {
  readonly step: string;
  /** In the order to perform: the last thing done comes first. */
  readonly changes: readonly Change[];
  readonly left: readonly { readonly object: string; readonly because: string }[];
}

/**
 * The step's done Changes in reverse, each only if the world still shows what it wrote (docs/runs.md, "Undo a
 * step"). Reads only; throws CannotSee where it cannot look. `pv/retain` has no reverse, and says so here.
 */
export async function planUndo(
  state: Pick<RunState, 'steps'>,
  step: string,
  kinds: ReadonlyMap<string, ChangeKind>,
  world: ReadWorld,
): Promise<UndoPlan> {
  const changes: Change[] = [];
  const left: { object: string; because: string }[] = [];
  const taken: Change[] = [];
  for (const done of doneIn(state, step).toReversed()) {
    const back = await wayBack(done, kinds, world);
    // both still show, so they wrote the same: the later one knows what was there last
    if (typeof back !== 'string' && taken.some((later) => writesAgain(later, done.begun.change))) continue;
    if (typeof back !== 'string') taken.push(done.begun.change);
    if (back === AS_BEFORE && !changes.some((one) => writeSameField(one, done.begun.change))) continue;
    if (typeof back === 'string') left.push({ object: labelOf(done.begun.change.object), because: back });
    else changes.push(back);
  }
  return { step, changes, left };
}

/** What would lose data stays as it is; what else follows is shown with the rest. */
async function withoutLosses(plan: UndoPlan, how: Foreseeing): Promise<UndoPlan> {
  const changes = await foreseenChanges(plan.changes, how);
  const refused = changes.flatMap((change) => {
    const because = refusalOf(
      change,
      ({ namespace = '' }) => `To keep the disks, run keep-volumes for namespace ${namespace} first`,
    );
    return because === undefined ? [] : [{ object: labelOf(change.object), because }];
  });
  return {
    step: plan.step,
    changes: changes.filter((change) => refusalOf(change) === undefined),
    left: [...plan.left, ...refused],
  };
}

/** Under `forEach`, the step by its name is all of its keys. */
function instancesIn(state: Pick<RunState, 'steps'>, step: string): RunState['steps'][string][] {
  return Object.values(state.steps).filter((one) => one.id === step || one.id.startsWith(`${step}[`));
}

/** The Changes that a step has made since its last whole undo, the oldest first. */
export function notUndoneIn(state: Pick<RunState, 'steps'>, step: string): ChangeState[] {
  const undo = state.steps[`${step}:undo`];
  const since = undo?.end === 'done' ? (undo.endedSeq ?? 0) : 0;
  return doneIn(state, step).filter(({ seq }) => seq > since);
}

function doneIn(state: Pick<RunState, 'steps'>, step: string): ChangeState[] {
  return instancesIn(state, step)
    .flatMap((one) => [...one.changes])
    .filter((one) => one.outcome === 'done' || one.outcome === 'settled-done')
    .toSorted((a, b) => a.seq - b.seq);
}

const AS_BEFORE = 'it was changed back since';

async function wayBack(
  done: ChangeState,
  kinds: ReadonlyMap<string, ChangeKind>,
  world: ReadWorld,
): Promise<Change | string> {
  const { change } = done.begun;
  const kind = kindOf(kinds, change);
  const reverse = kind.reverse?.(change, done.result ?? null);
  if (!reverse) return 'an undo cannot set this back';
  const found = await kind.probe(change, world, done.sentAt);
  const orMoved = change.object.endpoint === 'argocd' ? ', or the target names another Argo CD now' : '';
  if (found !== 'done') return found === 'absent' ? AS_BEFORE : `it was changed again since${orMoved}`;
  return (await kind.writtenSince?.(change, world)) ?? reverse;
}

/** `stopped`: declined, or the run drains. */
export type Undone = { readonly did: number; readonly left: UndoPlan['left'] } | 'stopped';

/** Plans it, asks, performs it one after the other; ends as regressed what was done and is no more. `laterRun` was opened on the cluster after this one. */
export async function undoStep(step: string, context: RunContext, laterRun?: string): Promise<Undone> {
  const instance = undoInstance(step, context);
  const patience = new Patience(context.clock, context.asker);
  if ((await settleLost(instance, patience, context)) !== 'settled') return 'stopped';
  for (const { id } of instancesIn(context.recorder.state, step)) await probeOpen(id, context.executor);
  const { kinds, world } = context.executor;
  const lookBack = async () =>
    withoutLosses(await planUndo(context.recorder.state, step, kinds, world), context.executor);
  const plan = await untilSeen(lookBack, instance, patience, context);
  if (plan === 'stopped') return 'stopped';
  for (const { object, because } of plan.left)
    context.host.tell({
      code: 'warning',
      level: 'warning',
      step,
      data: {
        because: `${plan.changes.some((one) => labelOf(one.object) === object) ? 'one change of ' : ''}${object} stays as it is: ${because}`,
      },
    });
  if (plan.changes.length === 0) return { did: 0, left: plan.left };
  withinBudget(plan.changes, spentChanges(context.recorder.state), context.runbook.budget);
  const planned = plannedUndo(instance, plan);
  if (await lacksPermission(planned, context)) return 'stopped';
  if (!(await isAgreed(planned, plan, { instance, patience, laterRun }, context))) return 'stopped';
  await context.recorder.record({ type: 'step.began', step: instance.id, when: true });
  if (!(await sureOfCluster(instance, planned, patience, context))) return 'stopped';
  const result = await performItems(instance.id, planned.items, context.executor);
  const because = `${result.done.length} of ${plan.changes.length} undone`;
  const complete = result.done.length === plan.changes.length;
  await context.recorder.record(
    { type: 'step.ended', step: instance.id, end: complete ? 'done' : 'unverified', because },
    ...(result.done.length > 0 && context.recorder.state.steps[step]?.end !== undefined
      ? [{ type: 'step.regressed', step, because: UNDONE } as const]
      : []),
  );
  if (complete) return { did: result.done.length, left: plan.left };
  if (result.trouble && !(await recover(instance, result.trouble, patience, context))) return 'stopped';
  const why = result.moved[0] ?? 'the outcome of one is not known';
  context.drain.start({ is: 'paused', because: `undo of ${step}: ${because}; ${why}` }, step);
  return 'stopped';
}

/** A question may stay open for long. So what speaks against the undo is looked at again after the answer, and anything new is asked about. */
async function isAgreed(
  planned: PlannedStep,
  plan: UndoPlan,
  { instance, patience, laterRun }: { instance: Instance; patience: Patience; laterRun: string | undefined },
  context: RunContext,
): Promise<boolean> {
  const { step, changes } = plan;
  const relied = reliedOn(step, laterRun, context);
  // one word about the later run is enough
  const needs = async () => [
    ...(await neededOff(changes, relied.length > 0 ? undefined : laterRun, context)),
    ...(await againstUndo(instance, changes, context)),
  ];
  let agreed: readonly string[] | undefined;
  for (;;) {
    const needed = await untilSeen(needs, instance, patience, context);
    if (needed === 'stopped') return false;
    const objections = [
      ...fromArchive(step, context),
      ...relied,
      ...editedBetween(step, context),
      ...needed,
      ...(await objectionsTo(step, changes, context)),
    ];
    if (agreed && objections.every((one) => agreed?.includes(one))) return true;
    const whenNo = `undo of ${step} was declined; nothing was undone`;
    if (!(await context.asker.agrees(undoQuestion(planned, plan, objections, context), whenNo))) return false;
    agreed = objections;
  }
}

/** An undo writes what the journal says was there before. The author of an archive may have put anything there. */
function fromArchive(step: string, { recorder: { state } }: RunContext): string[] {
  const isCarried = doneIn(state, step).some(({ seq }) => seq <= state.carriedTo);
  return isCarried
    ? ['only an archive says what this step has changed, and what was there before. Read each change']
    : [];
}

/** The checks go by one definition of the step. They say nothing of Changes that it has made by another one. */
function editedBetween(step: string, { recorder: { state }, runbook }: RunContext): string[] {
  const isEdited = notUndoneIn(state, step).some(({ seq }) =>
    isEditedSince(state, baseOf(step), seq, runbook.stepDigests),
  );
  return isEdited ? ['the step was edited between its changes, and drctl has checked only the earlier ones'] : [];
}

/** Asked before anybody is, and before the first write: half an undo is worse than none. */
async function lacksPermission(
  planned: PlannedStep,
  context: Pick<RunContext, 'drain' | 'executor' | 'host'>,
): Promise<boolean> {
  const { kinds, world } = context.executor;
  const phase = { id: planned.phase, title: planned.title, needs: [], steps: [planned] };
  const missing = await missingPermissions([phase], kinds, world);
  if (missing.length === 0) return false;
  const list = missing.map((one) => `${one.permission}: ${one.reason}`).join('; ');
  const because = `undo needs permissions that you do not have, so nothing was undone: ${list}`;
  context.host.tell({ code: 'trouble', level: 'error', step: planned.id, data: { because } });
  context.drain.start({ is: 'refused', because }, planned.id);
  return true;
}

/** A read that fails is tried again, or asked about, as in any step. */
async function untilSeen<Seen>(
  look: () => Promise<Seen>,
  instance: Instance,
  patience: Patience,
  context: RunContext,
): Promise<Seen | 'stopped'> {
  for (;;) {
    try {
      return await look();
    } catch (error) {
      if (!isDrctlError(error, CANNOT_SEE)) throw error;
      if (!(await recover(instance, error, patience, context))) return 'stopped';
    }
  }
}

/** What is taken back stands in the journal under a name of its own, beside the step. */
function undoInstance(step: string, context: Pick<RunContext, 'runbook'>): Instance {
  const found = context.runbook.phases
    .flatMap((phase) => [...phase.steps])
    .find((one) => one.id === step.replace(/\[.*$/, ''));
  if (!found) throw new DrctlError('UnknownStep', 'user', `the runbook has no step "${step}"`);
  const { gate: _gate, until: _until, ...plain } = found;
  const own: Step = { ...plain, id: `${step}:undo`, title: `Undo: ${found.title}`, verify: [] };
  return { id: own.id, step: own };
}

function plannedUndo({ id, step }: Instance, { changes }: UndoPlan): PlannedStep {
  const item: Item = { key: 'undo', changes, ready: changes.length, because: '' };
  return { id, phase: step.phase, title: step.title, uses: step.uses, effect: 'changes', because: '', items: [item] };
}

/** Taking back what deletes, against an objection, or anything on production, wants the target's name. */
function undoQuestion(planned: PlannedStep, plan: UndoPlan, objections: readonly string[], context: RunContext): Ask {
  const grave = objections.length > 0 || worstRisk(plan.changes.map((change) => change.risk)) === 'destructive';
  const typed = grave || context.target.class === 'production';
  const { kinds } = context.executor;
  const back = plan.changes.map((change) => kindOf(kinds, change).describe(change));
  const left = plan.left.map(({ object, because }) => `stays: ${object}: ${because}`);
  return {
    kind: typed ? 'type-target' : 'confirm',
    planned,
    step: plan.step,
    // a yes to an earlier undo of the same changes is no yes to this one
    about: {
      undo: plan.step,
      changes: plan.changes,
      objections,
      after: doneIn(context.recorder.state, planned.id).length,
    },
    text: `${objections.map((one) => `NOT SAFE: ${one}. `).join('')}${unknownText(plan.changes)}Undo ${counted(plan.changes.length, 'change')} of "${planned.title.replace('Undo: ', '')}"?${left.length === 0 ? '' : ` ${counted(left.length, 'other change')} will not be undone.`}${stillNeededText(plan.step, context)}`,
    notes: {
      details: [...back, ...consequenceLines(plan.changes), ...left],
      whenNo: 'Nothing is undone',
      reversible: 'Not by drctl undo. The next resume or run of this runbook does the step again, or asks whether to',
    },
    ...(typed && { typed: context.target.name }),
    unforeseen: objections.length > 0 || hasUnknown(planned),
  };
}

/** The run relies on a step with `until` up to that later step. A person who undoes it may not think of this. */
function stillNeededText(step: string, { runbook, recorder, planning }: RunContext): string {
  const steps = runbook.phases.flatMap((phase) => phase.steps);
  const own = steps.find(({ id }) => id === baseOf(step));
  const end = steps.find(({ id }) => id === own?.until);
  if (!own || !end || recorder.state.steps[end.id] !== undefined) return '';
  const { establishes = '' } = actionOf(planning.catalogue, own.uses);
  const then = DEPLOYERS.has(establishes)
    ? ' A sync starts again what the run has stopped, also where claims are still on NEW volumes.'
    : '';
  return ` The run relies on this step until it gets to "${end.title}".${then}`;
}

const DEPLOYERS: ReadonlySet<string> = new Set(['freeze', 'suspension']);

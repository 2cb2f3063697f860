import { counted } from '../../model/counted.ts';
import type { Change } from '../../model/change.ts';
import { UNDONE } from '../../model/journal.ts';
import { changesOf } from '../../model/plan.ts';
import type { Step } from '../../model/runbook.ts';
import { isEditedSince } from '../../journal/edits.ts';
import { hasEnded } from '../../journal/fold.ts';
import type { RunContext } from '../steps/run-context.ts';
import { baseOf, instancesOf, type Instance } from '../planning/environment.ts';
import { actionOf, lookAt, plannedStepOf, touchesOf } from '../planning/look.ts';
import { takesFurther } from '../planning/same-field.ts';
import { stepsBefore } from '../planning/steps-before.ts';
import { wasDone } from '../steps/hold-span.ts';
import { dataPlacedAt, outdatedTasks } from '../steps/outdated-tasks.ts';
import { tellNewLoss, tellNews } from '../steps/news.ts';
import { runStep } from '../steps/step.ts';
import { doneChangesOf } from '../steps/verdict.ts';

/** Steps that ended are looked at again: the journal says what happened, the world says what is so. */
export async function findRegressed(context: RunContext, among = endedInstances(context)): Promise<Instance[]> {
  const env = context.environment();
  const found: Instance[] = [];
  for (const instance of among) {
    if (context.drain.active) break;
    if (!wasDone(context.recorder.state.steps[instance.id])) continue;
    const edit = editOf(instance, context);
    const need = instance.step.until === undefined ? await needOf(instance, edit, env, context) : undefined;
    if (need !== undefined) found.push(await regress(instance, need, context));
    else if (edit === 'too late') await tellOfEdit(instance, context);
  }
  return found;
}

/** What a step that has ended needs now, as words after "needs". Undefined: nothing. */
async function needOf(
  instance: Instance,
  edit: ReturnType<typeof editOf>,
  env: ReturnType<RunContext['environment']>,
  context: RunContext,
): Promise<string | undefined> {
  const { step } = instance;
  const { end, endedSeq = 0 } = context.recorder.state.steps[instance.id] ?? {};
  const isOnOtherData = endedSeq < dataPlacedAt(instance, context);
  if (actionOf(context.planning.catalogue, step.uses).kind === 'once' && !isToBeAskedAgain(instance, context)) {
    if (isOnOtherData) await tellOfCommand(instance, context);
    return undefined;
  }
  const look = await lookAt(instance, env, context.planning);
  await tellNews(look.found, instance.id, context);
  const planned = plannedStepOf(look, context.planning);
  await tellNewLoss(planned, context);
  const onlyLooks = touchesOf(look, context.planning).every(({ atMost }) => atMost === 0);
  // A step that brought data back is not done if it is blocked now. Later steps would let users in.
  // Before any data is back, a person's choice may also give work to a step that had none, and that cannot do it.
  const isNeeded =
    edit === 'followed' ||
    (edit === 'too late' && !onlyLooks) ||
    planned.recovers === true ||
    preparesChoice(step, context) ||
    (planned.lasting === true && end === 'satisfied' && !isAnyBack(context));
  const why = planned.because === '' ? '' : `: ${planned.because}`;
  if (planned.effect === 'blocked' && isNeeded && !look.cannotSee) return `a decision${why}`;
  const changes = changesOf(planned);
  if (!changes.every((change) => isTakenFurther(change, instance, context)))
    return `${counted(changes.length, 'change')} again${why}`;
  // later steps have followed a choice, so its step is not begun again
  const isCheck = (step.verify.length > 0 || step.gate?.at === 'after' || onlyLooks) && !step.gate?.choose;
  if (!isCheck || changes.length > 0) return undefined;
  if (isOnOtherData) return CHECK_AGAIN;
  return edit === 'followed' ? 'its check again: it was edited' : undefined;
}

/** What a check has seen says nothing of data that came after it, as after a corrected `--choose`. */
const CHECK_AGAIN = 'its check again: an earlier step has put other data in place';

/** Marks a step that has ended to be done again. `because` are words after "needs". */
export async function regress(instance: Instance, because: string, { host, recorder }: RunContext): Promise<Instance> {
  const step = instance.id;
  // if a person has undone the step, the journal keeps that as the reason
  const isUndone = recorder.state.steps[step]?.regressed === UNDONE;
  if (!isUndone) await recorder.record({ type: 'step.regressed', step, because });
  host.tell({ code: 'step.regressed', level: 'warning', step, data: { because: isUndone ? UNDONE : because } });
  return instance;
}

/**
 * Whether an edit of a step that has ended gets it checked again. Not once other steps have written since: what it waited for may be over
 * by now, as meant. A command is named before the edit is accepted.
 */
function editOf(
  { id, step }: Instance,
  { recorder: { state }, planning }: RunContext,
): 'followed' | 'too late' | undefined {
  const ended = state.steps[id]?.endedSeq ?? 0;
  if (!isEditedSince(state, step.id, ended) || actionOf(planning.catalogue, step.uses).kind === 'once')
    return undefined;
  return state.actedSince(ended) || step.until !== undefined || step.gate?.choose ? 'too late' : 'followed';
}

async function tellOfEdit({ id, step }: Instance, context: RunContext): Promise<void> {
  const news = `NOT FOLLOWED: "${step.title}" was edited after it had ended. Its waits, checks and questions are not repeated for that`;
  await warn(news, id, context);
}

/** Nobody knows whether a command may run twice, so a person decides that. */
async function tellOfCommand(instance: Instance, context: RunContext): Promise<void> {
  if (!doneChangesOf(instance, context).some(({ begun }) => begun.change.object.endpoint !== 'http')) return;
  const news = `"${instance.step.title}" ran before other data was put in place, and drctl does NOT run it again. If this data needs it too, and nobody has run it since, run it yourself`;
  await warn(news, instance.id, context);
}

export function warn(news: string, step: string, context: RunContext): Promise<void> {
  return tellNews({ effect: 'satisfied', because: '', news: [news] }, step, context);
}

function isToBeAskedAgain(instance: Instance, context: RunContext): boolean {
  const last = doneChangesOf(instance, context).at(-1);
  return last !== undefined && outdatedTasks(instance, context).includes(last);
}

/** A person has chosen a volume, and a step of this phase has still to bring it back. That step cannot say what blocks an earlier one. */
function preparesChoice({ phase }: Step, { planning, recorder, runbook }: RunContext): boolean {
  const waits = ({ id, uses }: Step): boolean =>
    actionOf(planning.catalogue, uses).recovers !== undefined && !hasEnded(recorder.state.steps[id]);
  const isChosen = Object.keys(planning.choices ?? {}).length > 0;
  return isChosen && runbook.phases.some(({ id, steps }) => id === phase && steps.some(waits));
}

function isAnyBack(context: RunContext): boolean {
  return endedInstances(context).some(
    ({ step }) => actionOf(context.planning.catalogue, step.uses).recovers !== undefined,
  );
}

/**
 * It had ended, and a step before it was done again since: that may have given it something to do. A volume that was made anew needs its
 * PersistentVolume, for example.
 */
export function isOutdated(
  { id, step }: Instance,
  { recorder, runbook }: Pick<RunContext, 'recorder' | 'runbook'>,
): boolean {
  const { steps } = recorder.state;
  const ended = steps[id];
  if (!hasEnded(ended) || ended?.regressed !== undefined) return false;
  const before = stepsBefore(step, runbook.phases);
  return Object.values(steps).some(
    (one) => before.has(baseOf(one.id)) && hasEnded(one) && (one.endedSeq ?? 0) > (ended?.endedSeq ?? 0),
  );
}

/** Whether a later step of this run has written the same field since: to start what a step stopped is no reason to stop it again. */
export function isTakenFurther(wanted: Change, { id, step }: Instance, { recorder, runbook }: RunContext): boolean {
  // an earlier step that was done again is no later one
  const before = stepsBefore(step, runbook.phases);
  const { steps } = recorder.state;
  // of a step that had nothing to do, its end says what came later
  const own = steps[id]?.changes.at(-1)?.seq ?? steps[id]?.endedSeq ?? 0;
  return Object.values(steps).some(
    (other) =>
      other.id !== id &&
      !before.has(baseOf(other.id)) &&
      hasEnded(other) &&
      other.changes.some(({ seq, begun: { change } }) => seq > own && takesFurther(change, wanted)),
  );
}

export function endedInstances(
  context: Pick<RunContext, 'environment' | 'planning' | 'runbook'> & {
    readonly recorder: Pick<RunContext['recorder'], 'state'>;
  },
): Instance[] {
  const { state } = context.recorder;
  const env = context.environment();
  return context.runbook.phases
    .flatMap((phase) => [...phase.steps])
    .flatMap((step) => {
      const instances = instancesOf(step, env, context.planning.expressions, state.steps[step.id]?.keys);
      return 'waitsFor' in instances ? [] : [...instances];
    })
    .filter((instance) => hasEnded(state.steps[instance.id]));
}

/** Somebody who takes it back each time is a person's to stop. */
const ROUNDS = 3;

/** An operator writes back within seconds; one that has done so once is given more time to show it. */
const SOON = 2_000;
const LATER = 5_000;

/**
 * What keeps data safe is looked at once more before a run ends: Argo CD, for example, may have taken it back before it was
 * stopped itself. False: the run drains.
 */
export async function stillProtected(context: RunContext): Promise<boolean> {
  const { clock, recorder } = context;
  for (let round = 0; round < ROUNDS; round += 1) {
    const lasting = endedInstances(context).filter((one) => isLasting(one, context));
    const written = lasting.flatMap(({ id }) => recorder.state.steps[id]?.changes ?? []).map(({ sentAt }) => sentAt);
    const age = clock.now() - Date.parse(written.toSorted().at(-1) ?? '');
    const wait = (round === 0 ? SOON : LATER) - age;
    if (wait > 0) await waitOpenly(wait, context);
    const lost = await findRegressed(context, lasting);
    if (lost.length === 0) return !context.drain.active;
    for (const instance of lost) if ((await runStep(instance, context)) === 'stopped') return false;
  }
  const because = 'somebody switches off again what keeps data safe: find out who, and stop that first';
  context.drain.start({ is: 'paused', because });
  return false;
}

/** An operator that is given its time: the screen says what is waited for. */
async function waitOpenly(ms: number, { clock, drain, host }: RunContext): Promise<void> {
  const phase = 'protection';
  const title = 'One more look at what keeps the data safe';
  host.tell({ code: 'phase.began', level: 'info', data: { phase, title } });
  await clock.sleep(ms, drain.signal);
  host.tell({ code: 'phase.ended', level: 'info', data: { phase } });
}

/** Snapshots stay by themselves, and a mark is taken off again when the recovery is over. */
const LASTING: ReadonlySet<string> = new Set(['retain', 'protect', 'freeze', 'suspension', 'backups-kept']);

function isLasting({ step }: Instance, { planning, runbook }: Pick<RunContext, 'planning' | 'runbook'>): boolean {
  const { establishes = '' } = actionOf(planning.catalogue, step.uses);
  const others = runbook.phases.flatMap((phase) => phase.steps).filter(({ id }) => id !== step.id);
  const isTakenBack = others.some(({ uses }) => {
    const action = actionOf(planning.catalogue, uses);
    // one that does both by its input: the other step lets go
    return action.undoes === establishes || ('mayProtect' in action && uses === step.uses);
  });
  return LASTING.has(establishes) && !isTakenBack;
}

import { alongsideFlags } from '../../model/alongside.ts';
import { worstRisk, type Change, type Consequence, type Item } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { digestOf } from '../../model/digest.ts';
import { labelOf, objectKeyOf } from '../../model/object-ref.ts';
import { isDrctlError } from '../../model/errors.ts';
import { changesOf, type PlannedPhase, type PlannedStep, stepsOf } from '../../model/plan.ts';
import type { Foresight } from '../../ports/foresight.ts';
import { CANNOT_SEE, type ReadWorld } from '../../ports/read-world.ts';

/** What knows the controllers of a cluster, and what it looks at. */
export interface Foreseeing {
  readonly foresight: Foresight;
  readonly world: ReadWorld;
}

/**
 * The steps with what the cluster does by itself because of them. A step that would lose data is blocked, whatever asked for
 * it; one that protects does its harmless part first. One that lets somebody in is `disruptive` at least. Throws CannotSee.
 */
async function withConsequences(steps: readonly PlannedStep[], how: Foreseeing): Promise<PlannedStep[]> {
  const all = steps.flatMap((step) => changesOf(step));
  const judged = await foreseenChanges(all, how);
  if (judged.every((change, index) => change === all[index])) return [...steps];
  return steps.map((step) => {
    const items = step.items.map((item) => ({ ...item, changes: judged.splice(0, item.changes.length) }));
    return unlessLost({ ...step, items });
  });
}

export async function foreseenStep(step: PlannedStep, how: Foreseeing): Promise<PlannedStep> {
  const [judged = step] = await withConsequences([step], how);
  return judged;
}

/** All steps in the order in which they run, so that what an earlier one keeps is kept for a later one. */
export async function phasesWithConsequences(
  phases: readonly PlannedPhase[],
  how: Foreseeing,
): Promise<PlannedPhase[]> {
  const steps = stepsOf({ phases });
  const found = await withConsequences(steps, how).catch((error: unknown) => alone(steps, how, error));
  const judged = new Map(found.map((step) => [step.id, step]));
  return phases.map((phase) => ({ ...phase, steps: phase.steps.map((step) => judged.get(step.id) ?? step) }));
}

/** What cannot be seen blocks the steps that need it, and no other. */
async function alone(steps: readonly PlannedStep[], how: Foreseeing, failure: unknown): Promise<PlannedStep[]> {
  if (!isDrctlError(failure, CANNOT_SEE)) throw failure;
  const judged = steps.map((step) =>
    withConsequences([step], how).catch((error: unknown): PlannedStep[] => {
      if (!isDrctlError(error, CANNOT_SEE)) throw error;
      const because = `what would follow from it cannot be told: ${error.message}`;
      return [{ ...step, effect: 'blocked', because, items: [], foreseen: changesOf(step) }];
    }),
  );
  return (await Promise.all(judged)).flat();
}

export async function foreseenChanges(changes: readonly Change[], { foresight, world }: Foreseeing): Promise<Change[]> {
  const found = await foresight(changes, world);
  return changes.map((change, index) => foreseenOf(change, found[index] ?? []));
}

/** Why it is never sent; undefined where no data would be lost. `keepText` says how the disks of a claim are kept. */
export function refusalOf(change: Change, keepText = byStep): string | undefined {
  const [loss] = lossesOf(change);
  return loss && lossText(loss, keepText);
}

function foreseenOf(change: Change, consequences: readonly Consequence[]): Change {
  if (consequences.length === 0) return change;
  const exposes = consequences.some(({ effect }) => effect === 'exposes');
  return { ...change, ...(exposes && { risk: worstRisk([change.risk, 'disruptive']) }), consequences };
}

function unlessLost(step: PlannedStep): PlannedStep {
  const lost = changesOf(step).flatMap((change) => lossesOf(change).map((loss) => ({ change, loss })));
  const [first] = lost;
  if (!first) return step;
  const more = lost.length > 1 ? ` (${counted(lost.length - 1, 'more object')} would go as well)` : '';
  const because = `${lossText(first.loss)}${more}`;
  const harmless = step.protects ? harmlessOf(step.items, 'lost') : [];
  if (harmless.length > 0) {
    const stop = `It does what it can, and then stops before ${labelOf(first.change.object)}: ${because}`;
    return { ...step, items: harmless, mind: step.mind === undefined ? stop : `${stop}. ${step.mind}` };
  }
  return {
    ...step,
    effect: 'blocked',
    because: `${because}${step.protects ? waitingText(step.items) : ''}`,
    items: [],
    foreseen: changesOf(step),
    evidence: [
      {
        title: 'What would be lost',
        columns: ['deleted', 'by', 'reason'],
        rows: lost.map(({ change, loss }) => [labelOf(loss.object), labelOf(change.object), loss.through]),
      },
    ],
    guards: lost.map(({ loss }) => ({
      name: DATA_LOST,
      object: labelOf(loss.object).replace(' ', '/'),
      evidence: digestOf(loss),
      overridable: false,
    })),
  };
}

/**
 * Protection never waits: each item up to its first Change after which data is `lost`, or `unknown`.
 * Empty once nothing of that can go on, since what is left may wait for such a Change.
 */
export function harmlessOf(items: readonly Item[], harm: 'lost' | 'unknown'): Item[] {
  const harmless = items.flatMap((item) => {
    const end = item.changes.findIndex(({ consequences = [] }) => consequences.some(({ data }) => data === harm));
    if (end < 0) return [item];
    return end === 0 ? [] : [{ ...item, changes: item.changes.slice(0, end), ready: Math.min(item.ready, end) }];
  });
  // an item without Changes waits only for the cluster
  return harmless.some(({ ready, changes }) => ready > 0 || changes.length === 0) ? harmless : [];
}

/** What a blocked protection leaves undone, though nothing would be lost by it. */
function waitingText(items: readonly Item[]): string {
  const keys = items.filter(({ changes }) => changes.every((one) => lossesOf(one).length === 0)).map(({ key }) => key);
  const more = keys.length > NAMED ? ` and ${keys.length - NAMED} more` : '';
  return keys.length === 0
    ? ''
    : `. NOT done either, since they wait for that: ${keys.slice(0, NAMED).join(', ')}${more}`;
}

const NAMED = 5;

/** Which Changes of a batch may not go now. */
export interface HeldBack {
  /** With the reason: nobody has seen their consequences, or they would lose data by now. */
  readonly refused: ReadonlyMap<Change, string>;
  /** They are harmless only once another Change of the batch has landed. The next plan judges them again. */
  readonly early: ReadonlySet<Change>;
}

export function readyIn(items: readonly Item[]): Change[] {
  return items.flatMap((item) => item.changes.slice(0, item.ready));
}

/** Of the ready Changes of these items, which are about to be sent side by side. */
export async function heldBackIn(items: readonly Item[], { foresight, world }: Foreseeing): Promise<HeldBack> {
  const changes = readyIn(items);
  const found = await foresight(changes, world, {
    isAtOnce: items.filter(({ ready }) => ready > 0).length > 1,
  });
  const refused = new Map<Change, string>();
  const early = new Set<Change>();
  for (const [index, change] of changes.entries()) {
    const all = found[index] ?? [];
    if (all.some(({ ifAlone }) => ifAlone)) early.add(change);
    const now = { ...change, consequences: all.filter(({ ifAlone }) => !ifAlone) };
    const [loss] = lossesOf(now);
    const [first] = now.consequences;
    if (loss) refused.set(change, refusalOf(now) ?? '');
    else if (first && !isShown(change, now))
      refused.set(change, `${labelOf(change.object)} has consequences by now that were not approved: ${first.through}`);
  }
  return { refused, early };
}

const DATA_LOST = 'data-lost';

/** Blocked because of what would follow from it. */
export function losesData({ guards = [] }: Pick<PlannedStep, 'guards'>): boolean {
  return guards.some(({ name }) => name === DATA_LOST);
}

function lossesOf({ consequences = [] }: Change): Consequence[] {
  return consequences.filter(({ data }) => data === 'lost');
}

/** Why it is refused, and what makes it safe. */
function lossText({ effect, object, through, may, isElsewhere }: Consequence, keepText = byStep): string {
  if (effect === 'exposes') return `this would take a protection from ${labelOf(object)}: ${through}`;
  const lead = `this ${may === true ? 'may' : 'would'} delete ${labelOf(object)}`;
  if (isElsewhere) return `${lead}, perhaps with its data. ${through}`;
  // Velero may only forget a backup, and leave its files
  if (object.kind === 'Backup') return `${lead}. ${through}`;
  const isClaim = object.kind === 'PersistentVolumeClaim' && object.namespace !== undefined;
  return `${lead} with its data. ${through}${isClaim ? `. ${keepText(object)}` : ''}`;
}

function byStep({ endpoint, namespace = '' }: Consequence['object']): string {
  return `To keep the disks, run keep-volumes for namespace ${namespace}${endpoint === 'argocd' ? ' on the cluster of Argo CD' : ''} (beside this run: ${alongsideFlags()}). In a runbook of your own, add a step before this one: {id: pv-retain, uses: pv/retain, ${endpoint === 'argocd' ? 'at: argocd, ' : ''}with: {namespace: ${namespace}}}. If there is one, it was skipped, or somebody has set the policy back since`;
}

/** Something that nobody can foresee: the step is asked about once, gate or not. */
export function hasUnknown(step: Pick<PlannedStep, 'items'>): boolean {
  return changesOf(step).some(({ consequences = [] }) => consequences.some(({ data }) => data === 'unknown'));
}

/** The worst of it, as the question begins; empty where all is known. */
export function unknownText(changes: readonly Change[]): string {
  const unknown = changes.flatMap(({ consequences = [], ...change }) => {
    const own = consequences.filter(({ data }) => data === 'unknown');
    return own.length === 0 ? [] : [{ ...change, consequences: own }];
  });
  const [first, ...more] = consequenceLines(unknown);
  if (first === undefined) return '';
  return `${first.replace(/^(?=(?:may also|also|changes) )/, 'this ')}${more.length > 0 ? ` (and ${counted(more.length, 'more thing')})` : ''}. `;
}

/** Whether everything that would follow now was shown with what was approved. */
export function isShown(approved: Pick<Change, 'consequences'>, later: Pick<Change, 'consequences'>): boolean {
  if (later.consequences === undefined) return true;
  const shown = new Set(approved.consequences?.map(keyOf));
  return later.consequences.every((one) => shown.has(keyOf(one)));
}

function keyOf({ effect, object, data, basis = [] }: Consequence): string {
  return [effect, data, objectKeyOf(object), ...basis].join('|');
}

/** Deletions that follow for certain: they count against the budget like those that are asked for. */
export function certainDeletions({ consequences = [] }: Change): Consequence[] {
  return consequences.filter((one) => one.effect === 'deletes' && one.may !== true);
}

/** The consequences in words, for a plan or a card: the same of many objects once, with their number. */
export function consequenceLines(changes: readonly Change[]): string[] {
  const all = changes.flatMap(({ consequences = [] }) => [...consequences]);
  const ofWritten = new Set(changes.flatMap(doubtsAboutWritten));
  const alike = Map.groupBy(all, (one) =>
    [one.effect, one.effect === 'deletes' || one.object.kind, one.data, one.may, one.through, ofWritten.has(one)].join(
      '|',
    ),
  );
  return [...alike.values()].flatMap(([first, ...more]) => (first ? [lineOf(first, more, ofWritten.has(first))] : []));
}

/** Where a rule cannot name the data that is in danger, it names the object that is written: a guard, a Secret, a Schedule. That one is not deleted. */
function doubtsAboutWritten({ object, after, consequences = [] }: Change): Consequence[] {
  if (after === null) return [];
  return consequences.filter((one) => one.data === 'unknown' && objectKeyOf(one.object) === objectKeyOf(object));
}

/** One reason is said once, with the first object of each kind. */
function lineOf(first: Consequence, more: readonly Consequence[], isWritten: boolean): string {
  const { effect, object, through, data, may } = first;
  if (effect === 'exposes') return `${labelOf(object)} is open: ${through}`;
  if (effect === 'empties') return `${labelOf(object)} may start without its data: ${through}`;
  // several Changes may put the same object in danger
  const objects = new Map([first, ...more].map((one) => [objectKeyOf(one.object), one]));
  const kinds = [...Map.groupBy(objects.values(), (one) => one.object.kind).values()];
  const what = kinds.flatMap(([one, ...others]) =>
    one ? `${labelOf(one.object)}${others.length === 0 ? '' : ` and ${others.length} more`}` : [],
  );
  if (effect === 'overwrites') return `the data of ${what.join(', ')} may be written over: ${through}`;
  if (isWritten) return `changes ${what.join(', ')}${DATA_WORDS[data]}: ${through}`;
  return `${may === true ? 'may also delete' : 'also deletes'} ${what.join(', ')}${DATA_WORDS[data]}: ${through}`;
}

const DATA_WORDS = {
  none: '',
  kept: ', the disk is kept',
  lost: ' WITH ITS DATA',
  unknown: ', and nobody can tell what becomes of the data',
} as const;

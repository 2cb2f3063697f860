import type { Change } from '../../model/change.ts';
import { DrctlError } from '../../model/errors.ts';
import { labelOf, objectKeyOf, type ObjectRef } from '../../model/object-ref.ts';
import { changesOf, type PlannedPhase, type PlannedStep } from '../../model/plan.ts';
import { certainDeletions } from './foreseen.ts';

/**
 * How many objects of a kind a run may delete is declared by the runbook and counted over the whole run, one per object
 * uid, unknown outcomes included (promise 4). `spent` holds what earlier Changes of this run deleted or may have deleted.
 */
export function withinBudget(
  planned: readonly Change[],
  spent: readonly Change[],
  budget: Readonly<Record<string, number>>,
): void {
  const refusal = refusalOf([...spent, ...planned], budget);
  if (refusal) throw refusal;
}

function refusalOf(changes: readonly Change[], budget: Readonly<Record<string, number>>): DrctlError | undefined {
  const used = new Map<string, Set<string>>();
  for (const change of changes)
    for (const object of deletedBy(change)) {
      const { kind } = object;
      const objects = used.get(kind) ?? new Set<string>();
      used.set(kind, objects.add(object.uid ?? objectKeyOf(object)));
      const allowed = Object.hasOwn(budget, kind) ? (budget[kind] ?? 0) : 0;
      if (objects.size > allowed) return overBudget(change, object, allowed, objects.size);
    }
  return undefined;
}

/** By the Change itself, and by controllers because of it. */
export function deletedBy(change: Change): ObjectRef[] {
  const own = change.risk === 'destructive' ? [change.object] : [];
  return [...own, ...certainDeletions(change).map(({ object }) => object)];
}

function overBudget(change: Change, object: ObjectRef, allowed: number, wanted: number): DrctlError {
  const cause = certainDeletions(change).find((one) => one.object === object)?.through;
  return new DrctlError(
    'OverBudget',
    'user',
    `${labelOf(object)} would be deletion number ${wanted} of kind ${object.kind}; the runbook allows ${allowed}${cause === undefined ? '' : `. The cause: ${cause}`}`,
    {
      exit: 'refused',
      nextSteps: [
        `if this is meant, declare "budget: {${object.kind}: ${wanted}}" in the runbook and have it reviewed. A shipped runbook needs a copy, and a new run: abort an open one first`,
        'if a deployer would prune it: put it back into Git until the run is over',
        'if it was never in Git, and has only got the mark of an Application from another object: take that label or annotation off it',
      ],
    },
  );
}

/**
 * Shows a step as blocked that alone deletes more than the budget. It gets a warning instead if it protects, since it does what it may first.
 * So does one that is over the budget only with the steps before it, which a person may skip.
 */
export function blockedOverBudget(
  phases: readonly PlannedPhase[],
  budget: Readonly<Record<string, number>>,
): PlannedPhase[] {
  let spent: Change[] = [];
  const judged = (step: PlannedStep): PlannedStep => {
    const deleting = changesOf(step).filter((change) => deletedBy(change).length > 0);
    spent = [...spent, ...deleting];
    const refusal = deleting.length === 0 ? undefined : refusalOf(spent, budget);
    if (!refusal) return step;
    const { message: because, nextSteps: next } = refusal;
    if (step.protects || !refusalOf(deleting, budget))
      return { ...step, mind: [`the run stops here: ${because}`, step.mind ?? []].flat().join('. ') };
    return { ...step, effect: 'blocked', because, mind: because, next, items: [], foreseen: changesOf(step) };
  };
  return phases.map((phase) => ({ ...phase, steps: phase.steps.map(judged) }));
}

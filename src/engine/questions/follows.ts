import { scaledTo } from '../../changes/kube-scale.ts';
import { hasEnded, type RunState } from '../../journal/fold.ts';
import { isTask } from '../../model/change.ts';
import { MAY_ASK } from '../../model/question.ts';
import type { Phase, Step } from '../../model/runbook.ts';
import { baseOf } from '../planning/environment.ts';
import type { Approvals } from './approvals.ts';

/** What is known of a run while it asks. */
export interface Ahead {
  readonly phases: readonly Phase[];
  readonly steps: RunState['steps'];
  readonly approvals: Pick<Approvals, 'ofAll'>;
  /** Whether its `when` is false by now. */
  readonly isLeftOut?: (step: Step) => boolean;
}

/**
 * The titles of the steps that a yes lets run too, because no question comes before them. A step that asks ends its phase, and all
 * that needs this phase.
 */
export function followersOf(instance: string, ahead: Ahead): string[] {
  const step = baseOf(instance);
  const { phases } = ahead;
  const own = phases.find(({ steps }) => steps.some(({ id }) => id === step));
  if (!own) return [];
  const found = own.steps.flatMap((one) => (one.id === step ? laterKeys(one, instance, ahead) : []));
  const begun = new Set<string>();
  const enter = (phase: Phase, steps: readonly Step[]): void => {
    begun.add(phase.id);
    for (const one of steps) {
      // a later step has ended where this one is done again, and may have to be done again too
      const isAgain = phase === own && one.gate !== undefined && hasEnded(ahead.steps[one.id]);
      const does = isAgain ? 'may ask' : whatItDoes(one, step, ahead);
      if (does === 'asks') return;
      if (does === 'works') found.push(`${one.title}${scaleText(one, ahead)}`);
      if (does === 'may ask') found.push(`${one.title}${MAY_ASK}`);
      if (one.gate?.at === 'after') return;
    }
    for (const next of phases) if (!begun.has(next.id) && next.needs.includes(phase.id)) enter(next, next.steps);
  };
  begun.add(own.id);
  // a step that is blocked is asked about before the run begins its phases
  for (const phase of phases)
    if (!begun.has(phase.id) && phase.needs.length === 0 && phase.steps.every(({ id }) => !ahead.steps[id]))
      enter(phase, phase.steps);
  enter(own, own.steps.slice(own.steps.findIndex(({ id }) => id === step) + 1));
  return found;
}

/** The same step for the keys of its `forEach` that are still to come. */
function laterKeys({ id, title, gate }: Step, instance: string, { steps }: Ahead): string[] {
  const keys = steps[id]?.keys?.filter((key) => `${id}[${key}]` !== instance && !hasEnded(steps[`${id}[${key}]`]));
  if (!keys?.length) return [];
  return [`${title}, for ${keys.length > 2 ? `${keys.length} more` : keys.join(' and ')}${gate ? MAY_ASK : ''}`];
}

/** A title cannot say a number that is a parameter. */
export function scaleText({ id }: Step, { approvals }: Pick<Ahead, 'approvals'>): string {
  const [change, ...more] = approvals.ofAll(id).flatMap(({ items }) => items.flatMap((item) => item.changes));
  const to = change && more.length === 0 ? scaledTo(change) : undefined;
  return to === undefined ? '' : ` (to ${to})`;
}

/** By what was approved. A step that only looks is not named, nor one whose turn depends on the answer. */
function whatItDoes(
  step: Step,
  asked: string,
  { phases, steps, approvals, isLeftOut }: Ahead,
): 'asks' | 'may ask' | 'works' | 'nothing' {
  if (hasEnded(steps[step.id]) || step.when?.includes(`steps.${asked}.`) || isLeftOut?.(step)) return 'nothing';
  const approved = approvals.ofAll(step.id);
  const changes = approved.flatMap(({ items }) => items).flatMap((item) => item.changes);
  const mayWrite = approved.some(({ envelope = [] }) => envelope.some(({ verbs }) => verbs.length > 0));
  const isOpen = changes.length > 0 || approved.some(({ envelope = [] }) => envelope.length > 0);
  const all = phases.flatMap((phase) => phase.steps);
  if (isOpen && all.some(({ id, dueBefore }) => dueBefore === step.id && !hasEnded(steps[id]))) return 'asks';
  // where this run has stopped nothing, the step that starts it again mostly has nothing to do, and the run passes it
  const isIdle =
    changes.length === 0 && all.some(({ id, until }) => until === step.id && steps[id]?.end === 'satisfied');
  if (isOpen && step.gate?.at === 'before') return isIdle ? 'may ask' : 'asks';
  // a to-do that is not due yet waits beside the run
  if (changes.some(isTask)) return step.dueBefore === undefined ? 'asks' : 'nothing';
  return changes.length > 0 || mayWrite ? 'works' : 'nothing';
}

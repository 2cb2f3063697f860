import { isActing } from '../../inventory/acting.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import { holderOf, holdMarksIn, isHoldKeyOf } from '../../model/hold-mark.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/**
 * Blocked where a write would start an object that drctl has stopped for another cluster, as the ApplicationSet controller of a shared Argo CD.
 * `written` is the object after the write. A person may override that.
 */
export function heldElsewhere(
  live: KubeObject,
  written: KubeObject,
  situation: Situation,
): Extract<Planned, { effect: 'blocked' }> | undefined {
  const [before, after] = [live, written].map((one) => JSON.stringify(one['operation'] ?? null));
  if (after !== 'null' && after !== before) return refusalIfHeldElsewhere(live, 'sync', situation);
  return isActing(written) ? refusalIfHeldElsewhere(live, 'start', situation) : undefined;
}

/** The same for a write that makes the object act once, such as a sync. `verb` says what the write does. */
export function refusalIfHeldElsewhere(
  live: KubeObject,
  verb: 'start' | 'sync',
  situation: Situation,
): Extract<Planned, { effect: 'blocked' }> | undefined {
  const { cluster, target } = situation;
  const marks = Object.entries(holdMarksIn(live.metadata.annotations))
    .filter(([key, { by }]) => !(cluster && isHoldKeyOf(key, cluster.uid)) && !by.startsWith(`${target}/`))
    .map(([, mark]) => mark);
  if (marks.length === 0 || isActing(live)) return undefined;
  const object = `${live.metadata.namespace ?? ''}/${live.metadata.name}`;
  const holders = marks.map(holderOf).toSorted();
  const guard: Guard = { name: 'held-elsewhere', object, evidence: digestOf(holders), overridable: true };
  if (isOverridden(guard, situation)) return undefined;
  const targets = new Set(marks.map(({ by }) => by.split('/')[0] ?? ''));
  return {
    effect: 'blocked',
    because: `this would ${verb} ${live.kind} ${object}, which is stopped for another target: ${holders.join(', ')}`,
    next: [...targets].map((name) => `see whether that recovery is over: drctl status --target ${name}`),
    guards: [guard],
  };
}

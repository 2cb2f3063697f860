import { clusterLabelOf } from '../../inventory/argocd-destination.ts';
import { fieldOf } from '../../inventory/fields.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { hookDoubts, isLeftRunning } from './serving-hooks.ts';
import type { ApplicationFacts, ArgoSurvey } from './survey.ts';

/**
 * Whether it deletes or syncs wave by wave, and so may be waiting for an Application below it.
 * A sync that a person has allowed to run on does not count.
 */
export function goesOn(one: ApplicationFacts, situation: Situation): boolean {
  if (one.terminating && one.cascades) return true;
  if (isLeftRunning(one)) return hookDoubts([one], situation).length > 0;
  return one.hasOperation && one.phase === 'Running';
}

/** Who waits for this Application to be gone, to delete the next object. `sets` are those whose controller is about to stop. */
export function deleterAbove(
  one: ApplicationFacts,
  deleting: ReadonlySet<string>,
  sets: readonly string[],
): string | undefined {
  if (!one.terminating) return undefined;
  const parent = one.parents.find((name) => deleting.has(name));
  if (parent !== undefined) return `Application ${parent}`;
  return sets.includes(one.set ?? '') ? `ApplicationSet ${one.set ?? ''}` : undefined;
}

/** Without its finalizer an Application is gone at once. One above it that waited for that would delete its other objects. */
export function waitingItem(item: Item, above: string): Item {
  return { ...item, ready: 0, because: `waits for ${above} above it, which would go on deleting` };
}

/** For a question: the deletions that drctl cannot end before it is answered. Empty where there are none. */
export function cascadesLeft(applications: readonly ApplicationFacts[]): string {
  const names = applications.filter((one) => one.terminating && one.cascades).map(({ name }) => name);
  return names.length === 0 ? '' : `. Until you answer, the deletion of Application ${names.join(', ')} goes on`;
}

/** Nobody can cancel a deletion. So the Application goes, and the freeze keeps only what it has deployed. */
export function goneAfterwards(applications: readonly ApplicationFacts[]): string | undefined {
  const names = applications.filter((one) => one.terminating && one.cascades).map(({ name }) => name);
  return names.length === 0
    ? undefined
    : `Application ${names.join(', ')} is being deleted, and is gone after this step. What it has deployed stays, unless that is Terminating already. Make it again after the recovery`;
}

/** The deletion of a parent may have reached the Applications of other clusters. The freeze leaves those alone. */
export function deletedElsewhere({ all, applications }: ArgoSurvey): string | undefined {
  const meant = new Set(applications.map(({ name }) => name));
  const [first, ...more] = all.filter(
    (one) => one.terminating && one.cascades && one.cluster !== 'own' && !meant.has(one.name),
  );
  if (!first) return undefined;
  const others = more.length > 0 ? ` (and ${more.length} more)` : '';
  return `Application ${first.name}${others} is BEING DELETED, with all that it has deployed to ${clusterLabelOf(first.to)}. If that is another cluster, this run does not stop it. Tell its owner at once, or run protect-data with a target for it`;
}

/** Names of the Applications whose deletions this step has ended. Their marks stay on what they had deployed. */
export function endedDeletions({ done }: Situation): string[] {
  const ended = (done?.() ?? []).filter(
    ({ object, after }) => object.kind === 'Application' && fieldOf(after, 'metadata', 'finalizers') !== undefined,
  );
  return [...new Set(ended.map(({ object }) => object.name))];
}

/** Another finalizer may still keep such an Application. */
export function endedText({ all }: ArgoSurvey, situation: Situation): string | undefined {
  const names = endedDeletions(situation)
    .filter((name) => !all.some(({ objectName }) => objectName === name))
    .join(', ');
  return names === ''
    ? undefined
    : `Application ${names} was being deleted, and is gone. Make it again after the recovery`;
}

/** A freeze finds no Application, because it has ended their deletions. Undefined where it has ended none, or one that it has stopped runs again. */
export function allGone(there: readonly ApplicationFacts[], situation: Situation): Planned | undefined {
  const [names, changes] = [endedDeletions(situation), situation.done?.() ?? []];
  const runs = there.some(({ acts, uid }) => acts && changes.some(({ object }) => object.uid === uid));
  if (names.length === 0 || runs) return undefined;
  return { effect: 'satisfied', because: `Application ${names.join(', ')} is gone, and deletes nothing more` };
}

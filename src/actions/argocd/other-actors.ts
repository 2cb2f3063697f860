import type { ApplicationFacts } from './survey.ts';

/** The user name under which a set with `RollingSync` asks for the syncs of its Applications (argo-cd docs: Progressive-Syncs). */
export const SET_CONTROLLER = 'applicationset-controller';

/** Who may act on these Applications although they are frozen: a sentence for each way. */
export function otherActors(applications: readonly ApplicationFacts[]): string[] {
  const applied = applications.filter(({ appliedBy, frozen }) => appliedBy !== undefined && frozen !== undefined);
  // one without auto-sync is always deployed by somebody
  const synced = applications.filter(
    ({ askedSync, frozen }) => frozen === undefined && askedSync !== undefined && askedSync.by !== SET_CONTROLLER,
  );
  return [
    ...firstOf(applied, (one) => `applied by ${one.appliedBy ?? ''}, which can switch its sync on again`),
    ...firstOf(synced, (one) => `last synced by ${one.askedSync?.by ?? ''}, whom a freeze does not stop`),
  ];
}

function firstOf([first, ...more]: readonly ApplicationFacts[], how: (one: ApplicationFacts) => string): string[] {
  if (!first) return [];
  const others = more.length === 0 ? '' : ` (and ${more.length} more like it)`;
  return [`Application ${first.name} was ${how(first)}${others}. That must stop until the recovery is over`];
}

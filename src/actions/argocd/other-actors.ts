import type { ApplicationFacts } from './survey.ts';

/** The user name under which a set with `RollingSync` asks for syncs (argo-cd docs: Progressive-Syncs). A freeze stops that controller. */
const SET_CONTROLLER = 'applicationset-controller';

/** In milliseconds. Who has not synced for a month will hardly do so tonight. */
const A_MONTH = 30 * 86_400_000;

/** Who may act on these Applications in spite of a freeze: a sentence for each way. `now` is in milliseconds since 1970. */
export function otherActors(applications: readonly ApplicationFacts[], now: number): string[] {
  const applied = applications.flatMap(({ name, appliedBy, frozen }) =>
    appliedBy === undefined || frozen === undefined
      ? []
      : `${appliedBy} has applied Application ${name}, and can switch its sync on again. That program must not run while the protection lasts`,
  );
  // one without auto-sync is always deployed by somebody
  const synced = applications.flatMap(({ name, askedSync, frozen }) => {
    if (!askedSync || frozen !== undefined) return [];
    const { by, at } = askedSync;
    return by === SET_CONTROLLER || now - Date.parse(at) > A_MONTH
      ? []
      : `${by} synced Application ${name} at ${at}. A freeze does not stop such a sync. That person or pipeline must not sync while the protection lasts`;
  });
  return [applied, synced].flatMap(([first, ...more]) =>
    first === undefined ? [] : `${first}${more.length === 0 ? '' : ` (and ${more.length} more like it)`}`,
  );
}

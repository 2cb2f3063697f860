import type { Phase, Step } from '../../model/runbook.ts';

/** The ids of the steps before it: of its own phase, and of all phases that this one needs. */
export function stepsBefore(step: Step, phases: readonly Phase[]): ReadonlySet<string> {
  const found = new Set<string>();
  const add = (phase: Phase | undefined): void => {
    for (const need of phase?.needs ?? []) {
      const needed = phases.find(({ id }) => id === need);
      for (const one of needed?.steps ?? []) found.add(one.id);
      add(needed);
    }
  };
  const own = phases.find(({ id }) => id === step.phase);
  for (const one of own?.steps ?? []) {
    if (one.id === step.id) break;
    found.add(one.id);
  }
  add(own);
  return found;
}

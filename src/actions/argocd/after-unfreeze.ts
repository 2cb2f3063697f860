import type { ApplicationFacts } from './survey.ts';
import { STATEFUL } from './unfreeze-reasons.ts';

/** A sync that the step has set off began within this many milliseconds. */
const JUST_NOW = 600_000;

/** The step ends once auto-sync is on. This says what the sync deletes of data, whether it has run yet or not. `now`: ms since 1970. */
export function deletedSince(applications: readonly ApplicationFacts[], now: number): string | undefined {
  const texts = applications
    .filter(({ acts, cluster }) => acts && cluster !== 'other')
    .flatMap(({ name, prunes, prunable, pruned }) => {
      const done = pruned.filter(({ at }) => now - Date.parse(at) < JUST_NOW);
      const [coming, gone] = [dataAmong(prunes ? prunable : []), dataAmong(done)];
      if (gone) return `the last sync of Application ${name}, at ${done[0]?.at ?? ''}, DELETED ${gone}`;
      return coming ? `the next sync of Application ${name} may DELETE ${coming}` : [];
    });
  return texts.length === 0 ? undefined : firstOf(texts, '; ');
}

function dataAmong(objects: ApplicationFacts['prunable']): string {
  return firstOf(
    objects.flatMap(({ kind, label }) => (STATEFUL.has(kind) ? label : [])),
    ', ',
  );
}

function firstOf(texts: readonly string[], between: string): string {
  return `${texts.slice(0, 3).join(between)}${texts.length > 3 ? ` and ${texts.length - 3} more` : ''}`;
}

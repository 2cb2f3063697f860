import { baseOf, instancesOf } from '../planning/environment.ts';
import { actionOf, lookAt } from '../planning/look.ts';
import type { RunContext } from './run-context.ts';

/**
 * Why the protection of a step should not end now, in the words of the action that ends it in a runbook. So an undo knows all that
 * `argocd/unfreeze` knows. `id` names a step or one key of it. A look that fails is an objection too.
 */
export async function objectionsTo(
  id: string,
  { runbook, planning, environment }: Pick<RunContext, 'runbook' | 'planning' | 'environment'>,
): Promise<string[]> {
  const step = runbook.phases.flatMap((phase) => phase.steps).find((one) => one.id === baseOf(id));
  const ender = step && actionOf(planning.catalogue, step.uses).endedBy?.(step.with);
  if (!step || !ender) return [];
  const instances = instancesOf({ ...step, ...ender }, environment(), planning.expressions);
  if ('waitsFor' in instances) return [];
  const meant = instances.filter((one) => id === step.id || one.id === id);
  const looks = await Promise.all(meant.map((one) => lookAt(one, environment(), planning)));
  return [...new Set(looks.flatMap(({ found }) => (found.effect === 'blocked' ? [found.because] : [])))];
}

import { resolve } from 'node:path';
import type { RecoveredPlace } from '../../model/proof.ts';
import type { Recovered } from '../../ports/prover.ts';
import type { Environment, Instance } from './environment.ts';
import { actionOf, inputOf, type PlanContext } from './look.ts';

/** What these steps were to bring back, and the `earlier` places too. Undefined where that is nothing. */
export function recoveredBy(
  instances: readonly Instance[],
  env: Environment,
  out: PlanContext,
  earlier: readonly RecoveredPlace[] = [],
): Recovered | undefined {
  const steps = instances.flatMap((instance) => {
    const { input } = inputOf(instance, env, out);
    const endpoint = instance.step.at;
    return input === undefined ? [] : [{ endpoint, action: actionOf(out.catalogue, instance.step.uses), input }];
  });
  const named = steps.flatMap(({ endpoint, action, input }) => {
    const namespace = action.recovers?.(input);
    return namespace === undefined ? [] : { endpoint, namespace };
  });
  const places = new Map([...earlier, ...named].map((one) => [`${one.endpoint} ${one.namespace}`, one]));
  if (places.size === 0) return undefined;
  const paths = steps.flatMap(({ action, input }) => action.manifests?.(input) ?? []);
  const written = steps.flatMap(({ action, input }) => Object.entries(action.chooses?.(input) ?? {}));
  // what a person says on the command line wins over the runbook
  const choices = { ...Object.fromEntries(written), ...out.choices };
  const expected = steps.flatMap(({ endpoint, action, input }) =>
    endpoint === 'cluster' ? (action.expects?.(input) ?? []) : [],
  );
  return {
    ...(expected.length > 0 && { expected }),
    ...(Object.keys(choices).length > 0 && { choices }),
    places: [...places].toSorted(([one], [other]) => (one < other ? -1 : 1)).map(([, place]) => place),
    manifests: [...new Set(paths.map((path) => resolve(out.baseDir, path)))],
    ...(out.impactAt !== undefined && { since: out.impactAt }),
  };
}

import { isFailing } from '../consequences/rules/flux-resources.ts';
import type { Thing } from '../consequences/thing.ts';
import { listAt, numberAt, textAt } from '../inventory/fields.ts';

/**
 * A deployer of Flux that does not get through its work. One that works is not Ready for a moment at each interval: it then applies again
 * the revision and the generation that it has applied before.
 */
export function isBroken(deployer: Thing): boolean {
  const { object } = deployer;
  const applied = textAt(object, 'status', 'lastAppliedRevision');
  const isRoutine =
    applied !== undefined &&
    applied === textAt(object, 'status', 'lastAttemptedRevision') &&
    numberAt(object, 'status', 'observedGeneration') === numberAt(object, 'metadata', 'generation') &&
    listAt(object, 'status', 'conditions').every((one) => textAt(one, 'status') !== 'False');
  return isFailing(deployer) && !isRoutine;
}

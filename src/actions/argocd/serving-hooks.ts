import { type Guard, isOverridden, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { Doubt } from './shared.ts';
import type { ApplicationFacts } from './survey.ts';

/** drctl never ends such a sync: Argo CD would delete its hook, which may be the database of another team. */
export function isLeftRunning({ hasOperation, phase, servingHooks }: ApplicationFacts): boolean {
  return hasOperation && phase === 'Running' && servingHooks.length > 0;
}

/** A person says whether the run may go on beside such a sync. */
export function hookDoubts(applications: readonly ApplicationFacts[], situation: Situation): Doubt[] {
  return applications.filter(isLeftRunning).flatMap(({ name, uid, servingHooks, operation = null }) => {
    const guard: Guard = {
      name: 'running-sync',
      object: name,
      evidence: digestOf({ uid, operation }),
      overridable: true,
      means: 'to go on while that sync runs. It can still apply and prune what Git says',
    };
    const because = `a sync of Application ${name} waits for its hook ${servingHooks.join(', ')}. drctl does not end it, since Argo CD would delete that hook. The sync goes on when the hook is ready`;
    return isOverridden(guard, situation) ? [] : [{ guards: [guard], because }];
  });
}

export function syncsLeft(applications: readonly ApplicationFacts[]): string | undefined {
  const names = applications.filter(isLeftRunning).map(({ name }) => name);
  return names.length === 0
    ? undefined
    : `A sync of Application ${names.join(', ')} still runs. Once its hook is ready, it applies and prunes what Git says`;
}

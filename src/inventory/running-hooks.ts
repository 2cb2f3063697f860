import type { KubeObject } from '../ports/read-world.ts';
import { listAt, textAt } from './fields.ts';

/**
 * The hooks that the sync of an Application waits for, as entries of its status. Argo CD deletes them when that sync is ended, whatever
 * their delete policy says (fact 54).
 */
export function runningHooksOf(application: KubeObject): unknown[] {
  return listAt(application, 'status', 'operationState', 'syncResult', 'resources').filter(
    (one) => textAt(one, 'hookType') !== undefined && textAt(one, 'hookPhase') === 'Running',
  );
}

/** Whether an object of this kind does one piece of work and ends. Any other hook may be in service, for example a database. */
export function isTask(kind: string | undefined): boolean {
  return kind === 'Job' || kind === 'Pod' || kind === 'Workflow';
}

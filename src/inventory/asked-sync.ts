import type { KubeObject } from '../ports/read-world.ts';
import { fieldOf, textAt } from './fields.ts';

/** Who an operation says has asked for it, where a step of drctl did. */
export const OPERATOR = 'drctl';

/** The last sync, where a person or a pipeline has asked for it. `at`: RFC 3339. */
export function askedSyncOf(application: KubeObject): { readonly askedSync?: { by: string; at: string } } {
  const last = fieldOf(application, 'status', 'operationState');
  const [by, at = ''] = [textAt(last, 'operation', 'initiatedBy', 'username'), textAt(last, 'startedAt')];
  return by === undefined || by === OPERATOR ? {} : { askedSync: { by, at } };
}

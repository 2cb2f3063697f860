import type { KubeObject } from '../ports/read-world.ts';
import { fieldOf, listAt, textAt, textsAt } from './fields.ts';

/** The commit of each source with which Argo CD has last compared an Application. Empty where it tells none. */
export function comparedCommits(application: KubeObject): string[] {
  return commitsIn(fieldOf(application, 'status', 'sync'));
}

/** The commits of its last successful sync. A sync that has failed or was ended may have applied nothing. */
export function appliedCommits(application: KubeObject): string[] {
  const operation = fieldOf(application, 'status', 'operationState');
  return textAt(operation, 'phase') === 'Succeeded'
    ? commitsIn(fieldOf(operation, 'syncResult'))
    : commitsIn(listAt(application, 'status', 'history').at(-1));
}

function commitsIn(entry: unknown): string[] {
  const one = textAt(entry, 'revision');
  return one === undefined ? [...textsAt(entry, 'revisions')] : [one];
}

import type { Planned } from '../../model/action.ts';

const COMMAND = /\bvelero (?:backup|restore|schedule) (?:describe|get|create|delete)\b/g;

/** A step that `addStepLine` advises. */
const STEP = /\buses: velero\/\w+, with: \{/g;

/** Each `velero` command and each advised step of a text, for a Velero in this namespace. The program looks in `velero` unless it is told otherwise. */
export function withVeleroNamespace(text: string, namespace: string): string {
  if (namespace === 'velero') return text;
  return text
    .replace(COMMAND, (found) => `${found} -n ${namespace}`)
    .replace(STEP, (found) => `${found}veleroNamespace: ${namespace}, `);
}

/** The same for all that a step advises. */
export function advisedIn(namespace: string, planned: Planned): Planned {
  const placed = (text: string): string => withVeleroNamespace(text, namespace);
  return {
    ...planned,
    ...('next' in planned && { next: planned.next.map(placed) }),
    ...('mind' in planned && planned.mind !== undefined && { mind: placed(planned.mind) }),
    ...('ifNo' in planned && planned.ifNo !== undefined && { ifNo: placed(planned.ifNo) }),
  };
}

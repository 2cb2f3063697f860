import type { KubeObject } from '../ports/read-world.ts';
import { fieldOf, listAt, textAt, textsAt } from './fields.ts';

/** Whether a workload runs that program of Argo CD, as `application-controller`. Its name, its labels or its command tell. */
export function runsProgram(object: KubeObject, end: string): boolean {
  const labels = fieldOf(object, 'spec', 'template', 'metadata', 'labels');
  const words = listAt(object, 'spec', 'template', 'spec', 'containers')
    .flatMap((one) => [...textsAt(one, 'command'), ...textsAt(one, 'args')])
    .flatMap((one) => one.split(' '));
  const names = [
    object.metadata.name,
    ...['name', 'component'].map((key) => textAt(labels, `app.kubernetes.io/${key}`)),
  ];
  return names.some((name) => name?.endsWith(end)) || words.some((word) => word.split('/').at(-1) === `argocd-${end}`);
}

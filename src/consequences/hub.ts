import { applicationOf } from '../inventory/deployed.ts';
import { fieldOf, textAt } from '../inventory/fields.ts';
import type { Change } from '../model/change.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { isRemote } from './rules/argocd-resources.ts';
import type { Thing } from './thing.ts';

/**
 * The Applications of a hub whose mark is on one of `things`, or is written by a Change. They act on this cluster as a local one would.
 * `list` is not called where nothing has a mark: the hub may be down as well.
 */
export async function deployersOnHub(
  things: readonly Thing[],
  changes: readonly Change[],
  list: () => Promise<readonly KubeObject[]>,
): Promise<Thing[]> {
  const marks = new Set([
    ...things.flatMap(({ object }) => [applicationOf(object) ?? [], instancesOf(object)].flat()),
    ...changes.flatMap(({ after }) =>
      [textAt(after, 'metadata', 'annotations', TRACKING)?.split(':')[0] ?? [], instancesOf(after)].flat(),
    ),
  ]);
  if (marks.size === 0) return [];
  return (await list())
    .filter(({ metadata: { name, namespace = '' } }) => marks.has(name) || marks.has(`${namespace}_${name}`))
    .map((object): Thing => ({ endpoint: 'argocd', object }))
    .filter(isRemote);
}

const TRACKING = 'argocd.argoproj.io/tracking-id';

function instancesOf(object: unknown): string[] {
  const labels = fieldOf(object, 'metadata', 'labels');
  return ['app.kubernetes.io/instance', 'argocd.argoproj.io/instance'].flatMap((key) => textAt(labels, key) ?? []);
}

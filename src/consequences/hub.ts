import { instancesOf, marksOf, marksOn } from '../inventory/argocd-marks.ts';
import { textAt } from '../inventory/fields.ts';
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
    ...things.flatMap(({ object }) => marksOn(object)),
    ...changes.flatMap(({ after }) =>
      [textAt(after, 'metadata', 'annotations', TRACKING)?.split(':')[0] ?? [], instancesOf(after)].flat(),
    ),
  ]);
  if (marks.size === 0) return [];
  return (await list())
    .filter((one) => marksOf(one).some((mark) => marks.has(mark)))
    .map((object): Thing => ({ endpoint: 'argocd', object }))
    .filter(isRemote);
}

const TRACKING = 'argocd.argoproj.io/tracking-id';

import { instancesOf, marksOf, marksOn } from '../inventory/argocd-marks.ts';
import { applicationOf, labelledApplicationOf } from '../inventory/deployed.ts';
import { listAt, textAt } from '../inventory/fields.ts';
import { RECENT } from '../inventory/lately.ts';
import type { Change } from '../model/change.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { isRemote, namedIn } from './rules/argocd-resources.ts';
import { keyOf, type Thing } from './thing.ts';

const TRACKING = 'argocd.argoproj.io/tracking-id';

/**
 * The Applications of a hub whose mark is on one of `things`, or is written by a Change, and all Applications and ApplicationSets above them.
 * They act on this cluster as local ones would. `list` is not called where nothing has a mark: the hub may be down as well.
 */
export async function deployersOnHub(
  things: readonly Thing[],
  changes: readonly Change[],
  list: (kind: string) => Promise<readonly KubeObject[]>,
): Promise<Thing[]> {
  const marks = new Set([
    ...things.flatMap(({ object }) => marksOn(object)),
    ...changes.flatMap(({ after }) =>
      [textAt(after, 'metadata', 'annotations', TRACKING)?.split(':')[0] ?? [], instancesOf(after)].flat(),
    ),
  ]);
  if (marks.size === 0) return [];
  const listed = await Promise.all(['Application', 'ApplicationSet'].map(list));
  const all = listed.flat().map((object): Thing => ({ endpoint: 'argocd', object }));
  return withParents(
    all.filter((one) => isRemote(one) && marksOf(one.object).some((mark) => marks.has(mark))),
    all,
  );
}

function withParents(children: readonly Thing[], all: readonly Thing[]): Thing[] {
  const pairs = all.flatMap((parent) =>
    listAt(parent.object, 'status', 'resources').map((one) => ({
      parent,
      key: keyOf({ ...parent, object: namedIn(one) }),
    })),
  );
  const byChild = Map.groupBy(pairs, ({ key }) => key);
  const byUid = Map.groupBy(all, ({ object }) => object.metadata.uid);
  const found = new Set(children);
  // the loop also visits what it adds
  for (const child of found) {
    const owners = (child.object.metadata.ownerReferences ?? []).flatMap(({ uid }) => byUid.get(uid) ?? []);
    const deployers = (byChild.get(keyOf(child)) ?? []).map(({ parent }) => parent);
    for (const parent of [...owners, ...deployers]) found.add(parent);
  }
  return [...found];
}

/**
 * Whether some Argo CD has deployed one of these. Helm writes none of these marks. A restore copies them from another cluster, so those of a
 * recent restore count only against a deletion. `now`: ms since 1970.
 */
export function showsArgocd(things: readonly Thing[], changes: readonly Change[], now: number): boolean {
  const deletes = changes.some(({ after }) => after === null);
  return things.some(({ object }) => {
    const { labels = {}, creationTimestamp = '' } = object.metadata;
    const isMarked =
      (applicationOf(object) ?? labelledApplicationOf(object)) !== undefined || 'argocd.argoproj.io/instance' in labels;
    return (
      isMarked && (deletes || !('velero.io/restore-name' in labels) || Date.parse(creationTimestamp) < now - RECENT)
    );
  });
}

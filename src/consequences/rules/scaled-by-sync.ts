import type { ClusterView } from '../cluster-view.ts';
import { dataOf } from '../data.ts';
import type { Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { managedBy } from './argocd-resources.ts';
import { doubtsAbout } from './reach.ts';
import { claimsOutside, deletesWhenScaled, hasMemberWith } from './stateful-set-claims.ts';

/**
 * A StatefulSet differs from Git, perhaps by its replicas. With `whenScaled: Delete` a sync then deletes claims that Argo CD does not list
 * as pruned. A person is asked about those whose disks would go.
 */
export function scaledBySync(application: Thing, ofGit: string, view: ClusterView): Reaction[] {
  return managedBy(application, view).flatMap(({ thing: set, isSynced, prunable }) => {
    if (isSynced || prunable || !isKind(set, 'apps', 'StatefulSet') || !deletesWhenScaled(set)) return [];
    const through = `${nameOf(set)} differs from Git. If Git has fewer replicas, it deletes the claims of the members that go (whenScaled: Delete)`;
    const claims = claimsOutside(set, 0, view)
      .filter((claim) => hasMemberWith(claim, set))
      .toReversed();
    const kept = claims.filter((claim) => dataOf(claim, view) === 'kept');
    return [
      ...doubtsAbout(claims, `${through}${ofGit}`, view),
      ...kept.map((thing): Reaction => ({ thing, through, may: true, isLast: true })),
    ];
  });
}

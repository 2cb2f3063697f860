import { listAt, fieldOf } from '../../inventory/fields.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import type { Thing } from '../thing.ts';
import { isRemote, namedIn } from './argocd-resources.ts';

/**
 * A deployer also deletes objects that are not in the view: it lists them by kind and name only. Each is read, and all rules are told that it goes.
 * One that cannot be read is judged by its kind and name. A mark on it may spare it, so all that follows is a guess.
 */
export function followUnread(listed: readonly Thing[], through: string, view: ClusterView): Reaction[] {
  return listed.flatMap((one): Reaction | [] =>
    view.find(one) ? [] : { thing: view.readLater(one), through, guess: true, isUnsaid: true },
  );
}

/** What an Application lists on the clusters that drctl sees: all of it, or what it would prune. The rule of Applications asks about other clusters. */
export function listedBy(application: Thing, which: 'all' | 'prunable'): Thing[] {
  if (isRemote(application) && application.endpoint === 'cluster') return [];
  const endpoint = isRemote(application) ? 'cluster' : application.endpoint;
  return listAt(application.object, 'status', 'resources')
    .filter((one) =>
      which === 'all' ? fieldOf(one, 'kind') !== 'CustomResourceDefinition' : fieldOf(one, 'requiresPruning') === true,
    )
    .map((one) => ({ endpoint, object: namedIn(one) }));
}

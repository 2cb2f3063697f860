import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { isAutoSyncOn } from '../../inventory/paused-applications.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import { isFrozen, nameOf, type Thing } from '../thing.ts';
import { syncs } from './argocd-comparison.ts';
import { cascades } from './argocd-deletions.ts';
import { certaintyOf, destinationOf } from './argocd-destinations.ts';
import { outsideOf } from './outside-data.ts';

/**
 * A person is asked before an Application of another cluster is deleted, whether it has data or not. A parent or an ApplicationSet may
 * delete it after a change that names only an object of this cluster.
 */
export function deletedForOthers(application: Thing, view: ClusterView): Reaction[] {
  if (certaintyOf(application, view) !== 'doubtful') return [];
  const { apiVersion, kind, metadata } = application.object;
  // the Application itself is gone from the view, and takes no second reason
  const name = `${metadata.name} (deploys to ${destinationOf(application)})`;
  const then = cascades(application)
    ? 'All that the Application has deployed there goes with it'
    : 'Nothing deploys its objects there any more';
  return [
    {
      thing: { ...application, object: { apiVersion, kind, metadata: { name } } },
      through: `that may be ANOTHER CLUSTER. ${then}`,
      data: 'unknown',
      may: true,
    },
  ];
}

/**
 * A person is asked before `by` switches on an Application of another cluster that somebody has paused, whether it has data or not.
 * `pause` says how it is paused. Undefined: it is not.
 */
export function switchedOnForOthers(
  application: Thing,
  by: Thing,
  pause: string | undefined,
  view: ClusterView,
): Reaction[] {
  const { object, endpoint } = application;
  if (pause === undefined || certaintyOf(application, view) !== 'doubtful') return [];
  const metadata = { name: `* of Application ${object.metadata.name}` };
  return [
    {
      thing: { endpoint, object: { apiVersion: 'v1', kind: 'Object', metadata } },
      through: `${nameOf(by)} may switch that Application on. It deploys to ${destinationOf(application)}, which may be ANOTHER CLUSTER, and ${pause}. Ask its owner`,
      data: 'unknown',
      may: true,
    },
  ];
}

/** The sync of a parent gives each child that differs the policy that Git has, and so on downwards. */
export function startedByParent(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  if (!beginsToSync(was, is) || endsFreeze(was, is)) return [];
  return differingBelow(is, view)
    .filter(({ object }) => object.kind === 'Application')
    .flatMap((child) => switchedOnForOthers(child, is, pauseOf(child), view));
}

/**
 * The sync of a parent writes each ApplicationSet that differs from Git, and the set may then drop any of its Applications. The rule
 * of deployers asks about their claims. This one asks about other clusters, and about data that is on no claim.
 */
export function droppedBySets(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  if (!beginsToSync(was, is)) return [];
  return differingBelow(is, view)
    .filter(({ object }) => object.kind === 'ApplicationSet')
    .flatMap((set) =>
      view.ownedBy(set.object.metadata.uid).flatMap((child) => {
        const why = `${nameOf(set)} differs from Git. After the sync of ${nameOf(is)}, the set may delete ${nameOf(child)}`;
        return [
          ...deletedForOthers(child, view).map((one) => ({ ...one, through: `${why}, and ${one.through}` })),
          ...(cascades(child) ? outsideOf(child, 'all', `${why}, with all that the Application has deployed`) : []),
        ];
      }),
    );
}

function beginsToSync(was: Thing | undefined, is: Thing): boolean {
  if (!was || !syncs(is)) return false;
  return (
    !syncs(was) || (fieldOf(is.object, 'operation') !== undefined && fieldOf(was.object, 'operation') === undefined)
  );
}

/** The Applications and ApplicationSets that differ from the Git of this parent, and those that differ below them. */
function differingBelow(parent: Thing, view: ClusterView): Thing[] {
  const all = ['Application', 'ApplicationSet']
    .flatMap((kind) => view.ofKind('argoproj.io', kind))
    .filter(({ endpoint }) => endpoint === parent.endpoint);
  const byName = new Map(
    all.map((one) => [`${one.object.kind}/${one.object.metadata.namespace ?? ''}/${one.object.metadata.name}`, one]),
  );
  const reached = new Set([parent]);
  // a Set also gives what is added while it is read
  for (const { object } of reached)
    for (const one of object.kind === 'Application' ? listAt(object, 'status', 'resources') : []) {
      const child = byName.get(['kind', 'namespace', 'name'].map((field) => textAt(one, field) ?? '').join('/'));
      if (child && textAt(one, 'status') !== 'Synced' && fieldOf(one, 'requiresPruning') !== true) reached.add(child);
    }
  return [...reached].slice(1);
}

function pauseOf({ object }: Thing): string | undefined {
  return isAutoSyncOn(fieldOf(object, 'spec', 'syncPolicy', 'automated')) ? undefined : 'its auto-sync is off';
}

/** The Change removes the note of a freeze. Only the unfreeze and the undo of a freeze do that, and they ask about other clusters by themselves. */
export function endsFreeze(was: Thing | undefined, is: Thing | undefined): boolean {
  return isFrozen(was) && !isFrozen(is);
}

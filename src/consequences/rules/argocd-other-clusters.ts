import { fieldOf, listAt, textAt } from '../../inventory/fields.ts';
import { HOLD_NOTES } from '../../model/hold-mark.ts';
import { isJsonObject } from '../../model/json.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Reaction } from '../rule.ts';
import { nameOf, type Thing } from '../thing.ts';
import { syncs } from './argocd-comparison.ts';
import { cascades } from './argocd-deletions.ts';
import { certaintyOf, destinationOf } from './argocd-destinations.ts';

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
 * A person is asked before `by` switches on an Application of another cluster that somebody holds back, whether it has data or not.
 * `brake` says how it is held back. Undefined: it is not.
 */
export function switchedOnForOthers(
  application: Thing,
  by: Thing,
  brake: string | undefined,
  view: ClusterView,
): Reaction[] {
  const { object, endpoint } = application;
  if (brake === undefined || certaintyOf(application, view) !== 'doubtful') return [];
  const metadata = { name: `* of Application ${object.metadata.name}` };
  return [
    {
      thing: { endpoint, object: { apiVersion: 'v1', kind: 'Object', metadata } },
      through: `${nameOf(by)} may switch that Application on. It deploys to ${destinationOf(application)}, which may be ANOTHER CLUSTER, and ${brake}. Ask its owner`,
      data: 'unknown',
      may: true,
    },
  ];
}

/** The sync of a parent gives each child that differs the policy that Git has, and so on downwards. */
export function startedByParent(was: Thing | undefined, is: Thing, view: ClusterView): Reaction[] {
  if (!was || !syncs(is)) return [];
  const isAsked = fieldOf(is.object, 'operation') !== undefined && fieldOf(was.object, 'operation') === undefined;
  if (!isAsked && (syncs(was) || endsFreeze(was, is))) return [];
  const applications = view.ofKind('argoproj.io', 'Application').filter(({ endpoint }) => endpoint === is.endpoint);
  const byName = new Map(
    applications.map((one) => [`${one.object.metadata.namespace ?? ''}/${one.object.metadata.name}`, one]),
  );
  const reached = new Set([is]);
  // a Set also gives what is added while it is read
  for (const { object } of reached)
    for (const one of listAt(object, 'status', 'resources')) {
      const child = byName.get(`${textAt(one, 'namespace') ?? ''}/${textAt(one, 'name') ?? ''}`);
      const differs = textAt(one, 'kind') === 'Application' && textAt(one, 'status') !== 'Synced';
      if (child && differs && fieldOf(one, 'requiresPruning') !== true) reached.add(child);
    }
  return [...reached].slice(1).flatMap((child) => switchedOnForOthers(child, is, offText(child), view));
}

function offText({ object }: Thing): string | undefined {
  const automated = fieldOf(object, 'spec', 'syncPolicy', 'automated');
  return isJsonObject(automated) && automated['enabled'] !== false ? undefined : 'its auto-sync is off';
}

/** The Change removes the note of a freeze. Only the unfreeze and the undo of a freeze do that, and they ask about other clusters by themselves. */
export function endsFreeze(was: Thing | undefined, is: Thing | undefined): boolean {
  const [before, after] = [was, is].map((one) => one?.object.metadata.annotations?.[HOLD_NOTES.freeze]);
  return before !== undefined && after === undefined;
}

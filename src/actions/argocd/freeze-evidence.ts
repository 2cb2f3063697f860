import type { Evidence } from '../../model/question.ts';
import { clusterLabelOf } from '../../inventory/argocd-destination.ts';
import { isLeftRunning } from './serving-hooks.ts';
import type { ApplicationFacts, ArgoSurvey } from './survey.ts';

/** The table that a person sees before a freeze. */
export function evidenceOf({ applications, undecided }: ArgoSurvey): Evidence {
  return {
    title: 'Applications, from the roots down',
    columns: ['Application', 'deploys to', 'by itself', 'now', 'made by'],
    rows: [...applications, ...undecided].map((one) => [
      one.name,
      `${one.namespaces.join(', ')}${one.cluster === 'own' ? '' : ` on ${clusterLabelOf(one.to)}`}`,
      one.acts ? `sync${one.prunes ? ', prune' : ''}` : 'nothing',
      stateOf(one),
      one.set === undefined ? one.parents.join(', ') : `ApplicationSet ${one.set}`,
    ]),
  };
}

function stateOf(one: ApplicationFacts): string {
  if (one.terminating) return one.cascades ? 'being deleted, with all it has' : 'being deleted';
  return one.hasOperation ? `operation ${one.phase ?? 'asked for'}` : one.sync;
}

/** The text of a freeze that has nothing left to do. */
export function frozenText({ applications, emptySets, sets }: ArgoSurvey): string {
  if (applications.length === 0 && emptySets.length > 0 && sets?.replicas === 0)
    return 'no Application deploys to this cluster, and the ApplicationSet controller is stopped';
  return `${applications.length} Applications ${applications.some(isLeftRunning) ? 'begin no sync' : 'do nothing'} by themselves`;
}

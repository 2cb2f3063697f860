import type { ClusterView } from '../cluster-view.ts';
import { whatIf } from '../foresee.ts';
import type { Thing } from '../thing.ts';
import { argocdApplicationSets } from './argocd-application-sets.ts';
import { argocdApplications } from './argocd-applications.ts';
import { flux } from './flux.ts';
import { garbageCollector } from './garbage-collector.ts';
import { namespacesAndDefinitions } from './namespaces-and-definitions.ts';
import { operators } from './operators.ts';
import { statefulSetClaims } from './stateful-set-claims.ts';

/** The rules of controllers that delete one object because another one goes. */
const CASCADING = [
  garbageCollector,
  statefulSetClaims,
  namespacesAndDefinitions,
  argocdApplications,
  argocdApplicationSets,
  flux,
  operators,
];

/** All that would or might go with an object, over any number of controllers, as far as the view has it. */
export function goesWith(thing: Thing, view: ClusterView): Thing[] {
  return whatIf({ was: thing }, view, CASCADING).flatMap(({ effect, object }) => {
    const { endpoint, apiVersion = '', kind, name, namespace } = object;
    const metadata = { name, ...(namespace !== undefined && { namespace }) };
    const found = view.find({
      endpoint: endpoint === 'argocd' ? 'argocd' : 'cluster',
      object: { apiVersion, kind, metadata },
    });
    return effect === 'deletes' && found ? [found] : [];
  });
}

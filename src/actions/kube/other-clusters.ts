import { statedDestinationOf } from '../../inventory/argocd-destination.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { JsonObject } from '../../model/json.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { clusterLabelOf, judgeOf } from '../argocd/clusters.ts';

/** One Argo CD may serve many clusters, and a name is easily mistaken. So drctl asks before it changes what an Application does on another one. */
export function askAboutOthers(live: KubeObject, patch: JsonObject, situation: Situation): Planned | undefined {
  const isApplication = live.kind === 'Application' && live.apiVersion.startsWith('argoproj.io/');
  if (!isApplication || !('spec' in patch || 'operation' in patch)) return undefined;
  const to = statedDestinationOf(live);
  const whose = judgeOf([to], [], situation)(to);
  const { name } = live.metadata;
  const guard: Guard = {
    name: 'other-cluster',
    object: name,
    evidence: digestOf({ ...to }),
    overridable: true,
    asks: true,
  };
  if (whose === 'own' || isOverridden(guard, situation)) return undefined;
  const which = whose === 'other' ? 'another cluster' : 'which may be another cluster';
  const because = `Application ${name} deploys to "${clusterLabelOf(to)}", ${which}. Change it all the same?`;
  return { effect: 'blocked', because, next: [], guards: [guard] };
}

import pLimit from 'p-limit';
import { fieldOf, listAt, textAt } from '../inventory/fields.ts';
import { HOLD_NOTES } from '../model/hold-mark.ts';
import { groupOf, labelOf, type ObjectRef } from '../model/object-ref.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';

/** By API group: Jobs, and the kinds that do not go away by themselves. Claims, workloads and Services have checks of their own. */
const WATCHED: Readonly<Record<string, readonly string[]>> = {
  '': ['ConfigMap', 'Secret', 'ServiceAccount'],
  batch: ['CronJob', 'Job'],
  'rbac.authorization.k8s.io': ['Role', 'RoleBinding'],
  'networking.k8s.io': ['Ingress', 'NetworkPolicy'],
  'gateway.networking.k8s.io': ['HTTPRoute'],
  'velero.io': ['Schedule'],
};

/** What the run has created or unpaused on the target's cluster, and what is gone, paused or failed now. No pod shows that. */
export async function broughtFindings(brought: readonly ObjectRef[], kube: KubeReader): Promise<Finding[]> {
  const watched = brought.filter(
    ({ endpoint, apiVersion = 'v1', kind }) => endpoint === 'cluster' && WATCHED[groupOf(apiVersion)]?.includes(kind),
  );
  const found = await pLimit(8).map(watched, async (ref): Promise<Finding[]> => {
    const { apiVersion = 'v1', kind, namespace = '', name } = ref;
    const wrong = wrongWith(kind, await kube.get({ apiVersion, kind, namespace, name }));
    const look = `kubectl get ${kind.toLowerCase()} -n ${namespace}`;
    return wrong === undefined ? [] : [{ state: 'bad', text: `${labelOf(ref)} ${wrong}`, look }];
  });
  return found.flat();
}

function wrongWith(kind: string, live: KubeObject | undefined): string | undefined {
  if (kind === 'Job')
    return listAt(live, 'status', 'conditions').some(isFailure) ? 'was created by this run, and has failed' : undefined;
  if (!live) return 'was brought back by this run, and is gone again';
  const { deletionTimestamp, annotations = {} } = live.metadata;
  if (deletionTimestamp !== undefined) return 'was brought back by this run, and is being deleted';
  // what another run has paused is under STILL OFF
  const isPaused = fieldOf(live, 'spec', 'paused') === true && annotations[HOLD_NOTES.field] === undefined;
  return isPaused ? 'was started by this run, and somebody has paused it. It takes no backup' : undefined;
}

function isFailure(condition: unknown): boolean {
  return textAt(condition, 'type') === 'Failed' && textAt(condition, 'status') === 'True';
}

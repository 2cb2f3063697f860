import { listAt, numberAt, textAt } from '../../inventory/fields.ts';
import { unlessForbidden } from '../../inventory/unless-forbidden.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';

/**
 * A warning, where the Deployment of Velero has no ready pod. Its storage locations still say Available then.
 * Undefined where it runs, or where no such Deployment can be seen.
 */
export async function serverDown(kube: KubeReader, namespace: string): Promise<string | undefined> {
  const servers = (await unlessForbidden(kube.list('apps/v1', 'Deployment', { namespace }), [])).filter(isServer);
  return servers.length === 0 || servers.some((one) => (numberAt(one, 'status', 'readyReplicas') ?? 0) > 0)
    ? undefined
    : `Velero has no ready pod, so it makes no backup and no restore. Once it runs, it deletes expired backups, unless their storage is read-only. See why: kubectl get deployments,pods -n ${namespace}`;
}

/** `velero install`, the Helm chart and OADP all give the container this name. */
function isServer(deployment: KubeObject): boolean {
  return listAt(deployment, 'spec', 'template', 'spec', 'containers').some((one) => textAt(one, 'name') === 'velero');
}

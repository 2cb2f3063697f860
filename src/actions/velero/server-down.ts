import { listAt, numberAt, textAt } from '../../inventory/fields.ts';
import { unlessForbidden } from '../../inventory/unless-forbidden.ts';
import type { Planned } from '../../model/action.ts';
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

/** A stop does not show the warnings of its plan. A Velero that does not run reads no backups from its storage. */
export function withCause(planned: Planned, down: string | undefined): Planned {
  return planned.effect === 'blocked' && down !== undefined ? { ...planned, next: [...planned.next, down] } : planned;
}

/** A warning about a Restore that is under way. Velero works on one at a time (vmware-tanzu/velero#2983). */
export function busyText(restores: readonly KubeObject[]): string | undefined {
  const busy = restores.find((one) => textAt(one, 'status', 'phase') === 'InProgress');
  return (
    busy &&
    `Restore ${busy.metadata.name} of backup ${textAt(busy, 'spec', 'backupName') ?? '?'} is in progress. The restore of this run may wait for it, and skips the objects that it creates`
  );
}

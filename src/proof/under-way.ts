import { isAboutToSync } from '../inventory/acting.ts';
import { fieldOf, listAt, numberAt, textAt } from '../inventory/fields.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { prunedFindings } from './pruned.ts';

/** What looks well now, and is about to go. `applications` deploy to this namespace. */
export async function underWayFindings(
  namespace: string,
  applications: readonly KubeObject[],
  kube: KubeReader,
): Promise<Finding[]> {
  return [
    ...(await prunedFindings(namespace, applications, kube)),
    ...(await setFindings(namespace, applications.filter(isAboutToSync), kube)),
  ];
}

/** A StatefulSet that is being deleted, that scales down, or that a sync may scale down. */
async function setFindings(namespace: string, syncing: readonly KubeObject[], kube: KubeReader): Promise<Finding[]> {
  if ((await kube.resource('apps/v1', 'StatefulSet')) === undefined) return [];
  const listed = await kube.facts('apps/v1', 'StatefulSet', { namespace }, (one) =>
    isLeaving(one) || deletesWhenScaled(one) ? [one] : [],
  );
  return listed.flat().flatMap((set): Finding[] => {
    const { name } = set.metadata;
    const why = reasonOf(set, syncing);
    const look = `kubectl get statefulset -n ${namespace} ${name}`;
    return why === undefined
      ? []
      : [{ state: 'unseen', text: `StatefulSet ${namespace}/${name} ${why}`, mayCome: true, look }];
  });
}

function reasonOf(set: KubeObject, syncing: readonly KubeObject[]): string | undefined {
  if (isLeaving(set)) return 'is being deleted';
  const [has = 0, wants = 1] = ['status', 'spec'].map((part) => numberAt(set, part, 'replicas'));
  const then = 'the claims of the members that go are DELETED (whenScaled: Delete)';
  if (has > wants) return `scales down from ${has} to ${wants}, and ${then}`;
  const by = syncing.find((one) => differsIn(one, set));
  if (!by) return undefined;
  const { name } = by.metadata;
  const last = fieldOf(by, 'status', 'operationState');
  const hasFailed = ['Failed', 'Error'].includes(textAt(last, 'phase') ?? '');
  const sync = hasFailed
    ? `the last sync of Application ${name} has failed (${textAt(last, 'message') ?? ''})`
    : `Application ${name} syncs it`;
  return `differs from Git, and ${sync}. If a sync writes fewer replicas, ${then}`;
}

function isLeaving({ metadata }: KubeObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

function deletesWhenScaled(set: KubeObject): boolean {
  const policy = textAt(set, 'spec', 'persistentVolumeClaimRetentionPolicy', 'whenScaled');
  return policy === 'Delete' && listAt(set, 'spec', 'volumeClaimTemplates').length > 0;
}

function differsIn(application: KubeObject, { kind, metadata: { namespace, name } }: KubeObject): boolean {
  const wanted = Object.entries({ kind, namespace, name, status: 'OutOfSync' });
  return listAt(application, 'status', 'resources').some((one) =>
    wanted.every(([key, value]) => textAt(one, key) === value),
  );
}

import { appliedCommits, comparedCommits } from '../inventory/commits.ts';
import { isActing } from '../inventory/acting.ts';
import { fieldOf, listAt, numberAt, textAt } from '../inventory/fields.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';

const ARGO = 'argoproj.io/v1alpha1';

/** What looks well now, and is about to lose claims: a StatefulSet that is being deleted, that scales down, or that a sync may scale down. */
export async function underWayFindings(namespace: string, kube: KubeReader): Promise<Finding[]> {
  if ((await kube.resource('apps/v1', 'StatefulSet')) === undefined) return [];
  const listed = await kube.facts('apps/v1', 'StatefulSet', { namespace }, (one) =>
    isLeaving(one) || deletesWhenScaled(one) ? [one] : [],
  );
  const sets = listed.flat();
  const syncing = sets.length === 0 ? [] : await aboutToSync(kube);
  return sets.flatMap((set): Finding[] => {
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
  return by && `differs from Git, and Application ${by.metadata.name} syncs it. If Git has fewer replicas, ${then}`;
}

function isLeaving({ metadata }: KubeObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

function deletesWhenScaled(set: KubeObject): boolean {
  const policy = textAt(set, 'spec', 'persistentVolumeClaimRetentionPolicy', 'whenScaled');
  return policy === 'Delete' && listAt(set, 'spec', 'volumeClaimTemplates').length > 0;
}

/** Without `selfHeal`, Argo CD syncs each commit once. Only Applications on this cluster are looked at, where they may be listed. */
async function aboutToSync(kube: KubeReader): Promise<KubeObject[]> {
  if ((await kube.resource(ARGO, 'Application')) === undefined) return [];
  const listed = kube.facts(ARGO, 'Application', {}, (one) => {
    const heals = fieldOf(one, 'spec', 'syncPolicy', 'automated', 'selfHeal') === true;
    const isDue = isActing(one) && (heals || comparedCommits(one).join() !== appliedCommits(one).join());
    return isDue || fieldOf(one, 'operation') ? [one] : [];
  });
  return (await unlessForbidden(listed, [])).flat();
}

function differsIn(application: KubeObject, { kind, metadata: { namespace, name } }: KubeObject): boolean {
  const wanted = Object.entries({ kind, namespace, name, status: 'OutOfSync' });
  return listAt(application, 'status', 'resources').some((one) =>
    wanted.every(([key, value]) => textAt(one, key) === value),
  );
}

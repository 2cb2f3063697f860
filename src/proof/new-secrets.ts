import pLimit from 'p-limit';
import { claimFactsOf } from '../inventory/claim.ts';
import { isMadeAfter } from '../inventory/lately.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeObject, KubeReader } from '../ports/read-world.ts';
import { hasClaim, type Workload } from './workloads.ts';

const RESTORED = 'velero.io/restore-name';

/**
 * Secrets that somebody made between the incident start and a restore, where their workload has restored data. Velero does not replace an object
 * that is there (velero docs: restore-reference), and a chart often makes a new random password. One that you may not read is named elsewhere.
 */
export async function newSecretFindings(
  namespace: string,
  workloads: readonly Workload[],
  since: string | undefined,
  kube: KubeReader,
): Promise<Finding[]> {
  const users = workloads.filter(({ needs }) => needs.some(({ kind }) => kind === 'Secret'));
  if (users.length === 0 || since === undefined) return [];
  const claims = await kube.facts('v1', 'PersistentVolumeClaim', { namespace }, claimFactsOf);
  const restored = claims.filter(
    ({ restoredBy, createdAt }) => restoredBy !== undefined && isMadeAfter(createdAt, since),
  );
  const used = users.flatMap((one) => {
    const claim = restored.find(({ name }) => hasClaim(one, name) || one.mounts.includes(name));
    return claim ? one.needs.flatMap((need) => (need.kind === 'Secret' ? [[need.name, claim] as const] : [])) : [];
  });
  const found = await pLimit(8).map(new Map(used), async ([name, claim]): Promise<Finding[]> => {
    const secret = await unlessForbidden(kube.get({ apiVersion: 'v1', kind: 'Secret', namespace, name }), undefined);
    if (!secret || !isMadeBetween(secret, since, claim.createdAt)) return [];
    const text = `Secret ${namespace}/${name} was made after the incident start, and Velero has not restored it. A password or key in it may not fit the restored data of claim ${claim.name}. If it does not fit, save a copy of it. Then delete it, and make it again with the old values`;
    return [{ state: 'unseen', text, look: `kubectl describe secret -n ${namespace} ${name}` }];
  });
  return found.flat();
}

/** One with an owner gets its values from there, as that of a SealedSecret or an ExternalSecret does. */
function isMadeBetween({ metadata }: KubeObject, since: string, restoredAt = ''): boolean {
  const { creationTimestamp = '', labels = {}, ownerReferences = [] } = metadata;
  const isOwn = labels[RESTORED] === undefined && ownerReferences.length === 0;
  return isOwn && isMadeAfter(creationTimestamp, since) && Date.parse(creationTimestamp) <= Date.parse(restoredAt);
}

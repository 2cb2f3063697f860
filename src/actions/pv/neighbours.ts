import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { ifSeen } from '../../inventory/unless-forbidden.ts';
import { shortRun } from '../../model/short-run.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';

const NAMED = 5;

/**
 * A deletion may go further than the person knows. Names the other namespaces in which a claim is being deleted, or is gone, while its volume
 * has policy Delete. Sentences without a last full stop; undefined where none is seen.
 */
export async function neighboursText(
  namespace: string,
  volumes: readonly PvFacts[],
  kube: KubeReader,
  run: string | undefined,
): Promise<string | undefined> {
  const exposed = volumes.filter(({ claim, policy }) => claim && claim.namespace !== namespace && policy === 'Delete');
  if (exposed.length === 0) return undefined;
  // rights often end at one namespace
  const [claims, namespaces] = await Promise.all([
    ifSeen(kube.facts('v1', 'PersistentVolumeClaim', {}, (claim) => isLeaving(claim) && claim.metadata.uid)),
    // the claims of a namespace are deleted only after its pods
    ifSeen(kube.facts('v1', 'Namespace', {}, ({ metadata }) => metadata.deletionTimestamp && metadata.name)),
  ]);
  const [leaving, going] = [new Set(claims), new Set(namespaces)];
  const hit = exposed.filter(
    ({ claim, phase }) =>
      ['Released', 'Failed'].includes(phase) || leaving.has(claim?.uid ?? '') || going.has(claim?.namespace ?? ''),
  );
  const names = [...new Set(hit.flatMap(({ claim }) => claim?.namespace ?? []))].toSorted();
  if (names[0] === undefined) return deletedText(exposed);
  const more = names.length > NAMED ? ` and ${names.length - NAMED} more` : '';
  const beside = run === undefined ? '' : `. While this run is open, add --alongside ${shortRun(run)} --because "…"`;
  return `disks of namespace ${names.slice(0, NAMED).join(', ')}${more} are about to be DELETED with their claims, or are gone by now. If that is not meant, run keep-volumes for ${names.length > 1 ? 'each' : 'it'} now${beside}`;
}

/** A StatefulSet with `whenScaled: Delete` gives the claim to the pod that it is about to delete. The claim of an ephemeral volume has another name. */
function isLeaving({ metadata: { name, deletionTimestamp, ownerReferences = [] } }: KubeObject): boolean {
  return (
    deletionTimestamp !== undefined ||
    ownerReferences.some((one) => one.kind === 'Pod' && name.endsWith(`-${one.name}`))
  );
}

/** `kubectl delete pv --all` leaves each volume Terminating, for as long as its claim stays. */
function deletedText(exposed: readonly PvFacts[]): string | undefined {
  const names = [...new Set(exposed.flatMap(({ terminating, claim }) => (terminating && claim?.namespace) || []))];
  if (names.length === 0) return undefined;
  const more = names.length > NAMED ? ` and ${names.length - NAMED} more` : '';
  return `somebody has deleted PersistentVolumes of namespace ${names.toSorted().slice(0, NAMED).join(', ')}${more} too. They have policy Delete, so their disks go with their claims. After this run, run keep-volumes for ${names.length > 1 ? 'each' : 'it'}`;
}

import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { isDrctlError } from '../../model/errors.ts';
import { CANNOT_SEE, type KubeReader } from '../../ports/read-world.ts';

const NAMED = 5;

/**
 * A deletion may go further than the person knows. Names the other namespaces in which a claim is being deleted, or is gone, while its volume
 * has policy Delete. Sentences without a last full stop; undefined where none is seen.
 */
export async function neighboursText(
  namespace: string,
  volumes: readonly PvFacts[],
  kube: KubeReader,
): Promise<string | undefined> {
  const exposed = volumes.filter(({ claim, policy }) => claim && claim.namespace !== namespace && policy === 'Delete');
  if (exposed.length === 0) return undefined;
  const leaving = await leavingClaims(kube);
  const hit = exposed.filter(
    ({ claim, phase }) => ['Released', 'Failed'].includes(phase) || leaving.has(claim?.uid ?? ''),
  );
  const names = [...new Set(hit.flatMap(({ claim }) => claim?.namespace ?? []))].toSorted();
  if (names[0] === undefined) return undefined;
  const more = names.length > NAMED ? ` and ${names.length - NAMED} more` : '';
  return `disks of namespace ${names.slice(0, NAMED).join(', ')}${more} are about to be DELETED with their claims. If that is not meant, run keep-volumes for ${names.length > 1 ? 'each' : 'it'} now`;
}

/** Their uids. Rights often end at one namespace, and this look must not stop its protection. */
async function leavingClaims(kube: KubeReader): Promise<Set<string | undefined>> {
  try {
    return new Set(
      await kube.facts('v1', 'PersistentVolumeClaim', {}, ({ metadata }) => metadata.deletionTimestamp && metadata.uid),
    );
  } catch (error) {
    if (isDrctlError(error, CANNOT_SEE)) return new Set();
    throw error;
  }
}

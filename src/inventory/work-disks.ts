import type { CloudReader, CloudVolume } from '../ports/disks.ts';
import { isThere } from './disks.ts';
import { isMadeAfter } from './lately.ts';

/** Where Velero usually runs. */
const HOMES = ['velero', 'openshift-adp'];

/** What Kubernetes adds to a `generateName`. */
const GENERATED = /-[bcdfghj-np-tv-xz24-9]{5}$/;

/** A volume populator names its claim after the uid of the real one (kubernetes-csi/lib-volume-populator). */
const PRIME = /^(?:vs-)?prime-[\da-f-]{36}$/;

/**
 * Velero's data mover and volume populators fill a volume through a claim of their own, and then hand it to the real claim. So the tags
 * of its disk name a claim that never used it (velero#10540).
 */
export function isMadeForWorkClaim({ madeFor: { namespace = '', name = '' } }: Pick<CloudVolume, 'madeFor'>): boolean {
  return PRIME.test(name) || (HOMES.includes(namespace) && GENERATED.test(name));
}

/** Disks that the data mover has restored before the disaster, and that none of `named` has. For a backup, it makes its disk from a snapshot. */
export async function movedDisksIn(
  cloud: CloudReader,
  named: readonly { readonly handle?: string | undefined }[],
  since: string | undefined,
): Promise<CloudVolume[]> {
  const found = await Promise.all(HOMES.map((namespace) => cloud.volumes({ madeFor: { namespace } })));
  const known = new Set(named.map(({ handle }) => handle));
  return found
    .flat()
    .filter((one) => isThere(one) && isMadeForWorkClaim(one) && one.snapshotId === undefined)
    .filter(({ id, createTime }) => !known.has(id) && !isMadeAfter(createTime, since));
}

/** Where one of `moved` may have replaced one of the disks that claims get by their tags. Sentences without a last full stop. */
export function movedDiskText(moved: readonly CloudVolume[], taken: readonly CloudVolume[]): string | undefined {
  const later = moved.filter((one) => taken.some((old) => mayReplace(one, old)));
  const [first] = later;
  const old = first && taken.find((one) => mayReplace(first, one));
  if (!first || !old) return undefined;
  const more = later.length > 1 ? ` (and to ${later.length - 1} more)` : '';
  const { namespace = '', name = '' } = old.madeFor;
  return `Velero seems to have restored a claim to ${first.id} at ${first.createTime.slice(0, 16)}Z${more}. No tag says which claim. That disk may have NEWER data than ${old.id} of ${namespace}/${name}, or than another disk. Find out whose it is, then: --choose ${namespace}/CLAIM=VOLUME`;
}

/** The data of a disk that was made from a snapshot may be older than that disk. */
function mayReplace(moved: CloudVolume, old: CloudVolume): boolean {
  const isLater = old.snapshotId !== undefined || Date.parse(moved.createTime) > Date.parse(old.createTime);
  const areNamed = moved.clusters.length > 0 && old.clusters.length > 0;
  return (
    isLater && moved.sizeGiB >= old.sizeGiB && (!areNamed || moved.clusters.some((one) => old.clusters.includes(one)))
  );
}

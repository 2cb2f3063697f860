import { claimIn } from '../../inventory/strays.ts';
import { claimsOfContents, contentsOf } from '../../inventory/volume-snapshots.ts';
import type { CloudReader, CloudSnapshot } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** A VolumeSnapshotContent names this snapshot, and the cloud does not show it. */
export interface Vanished {
  readonly id: string;
  readonly claim: string;
  /** When its content was made. RFC 3339, or empty. */
  readonly time: string;
}

/** Those of one namespace, the newest first. `objects` have the VolumeSnapshots and their contents. */
export async function vanishedIn(
  namespace: string,
  objects: readonly KubeObject[],
  cloud: CloudReader,
): Promise<Vanished[]> {
  const [claims, contents] = [claimsOfContents(namespace, objects), contentsOf(namespace, objects)];
  if (claims.size === 0) return [];
  for (const { id } of await cloud.snapshots({ ids: [...claims.keys()] })) claims.delete(id);
  return [...claims]
    .map(([id, claim]) => ({ id, claim, time: contents.get(id)?.metadata.creationTimestamp ?? '' }))
    .toSorted((a, b) => b.time.localeCompare(a.time));
}

/** A person who knows of last night's VolumeSnapshot expects its data. One sentence or none, without a last full stop. */
export function vanishedText(used: readonly CloudSnapshot[], vanished: readonly Vanished[]): string[] {
  const taken = new Map(used.map((one) => [claimIn(one)?.name, one.startTime]));
  const [first, ...others] = vanished.filter(
    ({ claim, time }) => Date.parse(time) > Date.parse(taken.get(claim) ?? ''),
  );
  if (!first) return [];
  const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
  return [
    `A later VolumeSnapshot of ${first.claim} names ${first.id}${more}, which EC2 does not show. It may be in the Recycle Bin of EC2`,
  ];
}

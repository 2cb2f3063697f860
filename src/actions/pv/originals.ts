import pLimit from 'p-limit';
import { isMadeAfter } from '../../inventory/lately.ts';
import { ownerOf } from '../../inventory/match.ts';
import { type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Situation } from '../../model/action.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { KubeObject, ReadWorld } from '../../ports/read-world.ts';

/**
 * A disk from a snapshot has the filesystem of its original. By the id of each such disk that has no PersistentVolume: that of its original,
 * where the cluster or a dump has it. A copied snapshot names no original: then the only old volume of the claim counts.
 */
export async function originalsOf(
  disks: readonly CloudVolume[],
  { pvs, dumped }: { readonly pvs: readonly PvFacts[]; readonly dumped: readonly KubeObject[] },
  world: ReadWorld,
  { endpoint, impactAt }: Situation,
): Promise<Map<string, KubeObject>> {
  const ofEbs = pvs.filter(({ handle }) => ec2VolumeIdOf(handle) !== undefined);
  const byDisk = new Map(ofEbs.map((pv) => [ec2VolumeIdOf(pv.handle), pv]));
  const copies = disks.filter(({ id, snapshotId }) => snapshotId !== undefined && !byDisk.has(id));
  if (copies.length === 0 || ofEbs.length + dumped.length === 0) return new Map();
  const snapshots = await world.cloud.snapshots({ ids: copies.flatMap(({ snapshotId }) => snapshotId ?? []) });
  const sources = new Map(snapshots.flatMap(({ id, volumeId, isCopied }) => (isCopied ? [] : [[id, volumeId]])));
  const byClaim = Map.groupBy(
    ofEbs.filter(({ createdAt }) => !isMadeAfter(createdAt, impactAt)),
    ({ claim }) => `${claim?.namespace ?? ''}/${claim?.name ?? ''}`,
  );
  const dumps = new Map(dumped.map((one) => [pvFactsOf(one).handle, one]));
  const found = await pLimit(8).map(copies, async (disk) => {
    const source = sources.get(disk.snapshotId ?? '');
    const dump = source === undefined ? undefined : dumps.get(source);
    if (dump) return [[disk.id, dump] as const];
    const [pv, other] = source === undefined ? (byClaim.get(ownerOf(disk) ?? '') ?? []) : [byDisk.get(source)];
    if (!pv || other) return [];
    const object = await world.kube(endpoint).get({ apiVersion: 'v1', kind: 'PersistentVolume', name: pv.name });
    return object ? [[disk.id, object] as const] : [];
  });
  return new Map(found.flat());
}

import type { PvFacts } from '../inventory/persistent-volume.ts';
import type { Finding } from '../model/proof.ts';
import type { CloudVolume } from '../ports/disks.ts';
import { diskOf } from './ground.ts';

/** The scheduler only says that no node matches. This says why: one pod cannot mount disks of two zones. */
export function splitFindings(
  namespace: string,
  pods: readonly { readonly name: string; readonly claims: readonly string[] }[],
  volumes: readonly PvFacts[],
  disks: readonly CloudVolume[] = [],
): Finding[] {
  const bound = volumes.filter(({ phase, claim }) => phase === 'Bound' && claim?.namespace === namespace);
  const byDisk = new Map(disks.map(({ id, zone }) => [id, zone]));
  const zones = new Map(bound.map((one) => [one.claim?.name, byDisk.get(diskOf(one))]));
  return pods.flatMap(({ name, claims }): Finding[] => {
    const placed = claims.filter((claim) => zones.get(claim) !== undefined);
    if (new Set(placed.map((claim) => zones.get(claim))).size < 2) return [];
    const each = placed.map((claim) => `${claim} is in ${zones.get(claim) ?? ''}`).join(', ');
    const text = `Pod ${namespace}/${name} cannot start, because its disks are in different zones: ${each}. One of them may be the wrong disk, or a copy in the wrong zone. Name the right disk, or a copy of it in the other zone: drctl resume --choose ${namespace}/CLAIM=VOLUME`;
    return [{ state: 'bad', text, look: 'drctl volumes' }];
  });
}

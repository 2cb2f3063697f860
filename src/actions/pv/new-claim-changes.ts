import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { ClaimFacts } from '../../inventory/claim.ts';
import type { OwnVolume } from '../../inventory/candidate.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import type { Situation } from '../../model/action.ts';
import type { Change } from '../../model/change.ts';
import { deleteObject } from '../../changes/index.ts';
import { claimRef } from './rebind-changes.ts';

/** The claim goes, its volume stays: policy Retain is read back by the door right before (promise 4). `next` is the volume that it gets then. */
export function deleteNewClaim(
  live: ClaimFacts,
  { pv, cloud }: OwnVolume,
  { endpoint }: Situation,
  next?: PvFacts,
): Change {
  const isSame = next !== undefined && isSameFolder(pv, next);
  // a disk that EC2 does not have any more cannot be kept: nobody is to miss it later
  const handle = ec2VolumeIdOf(pv.handle) === undefined ? pv.handle : cloud?.id;
  return deleteObject({
    object: claimRef(endpoint, live.namespace, live.name, live.uid),
    proof: {
      volume: pv.name,
      uid: pv.uid,
      policy: 'Retain',
      ...(handle !== undefined && { handle }),
      ...(isSame && { sameAs: next.name }),
    },
    because: `made after the incident start, on the new volume ${pv.name} (${handle ?? 'disk not seen'}), which is kept`,
  });
}

/** A provisioner may name the folder after the claim. The drivers of NFS and SMB then put it into `subDir`, and their handles still differ. */
function isSameFolder(one: PvFacts, other: PvFacts): boolean {
  if (one.address !== other.address || one.driver !== other.driver) return false;
  return (
    (one.handle !== undefined && one.handle === other.handle) || /\bsubdir=[^\s$]+(?: |$)/i.test(one.address ?? '')
  );
}

/** One that nothing was ever made for; the door reads back that this is still so. */
export function deleteWaitingClaim(live: ClaimFacts, { endpoint }: Situation): Change {
  return deleteObject({
    object: claimRef(endpoint, live.namespace, live.name, live.uid),
    proof: { unbound: true },
    because: 'made after the incident start, and still without a volume',
  });
}

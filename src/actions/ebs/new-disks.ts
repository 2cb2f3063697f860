import { snapshotUsedBy } from '../../changes/ec2-create-volume.ts';
import { claimIn } from '../../inventory/strays.ts';
import type { Planned, Situation } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';
import type { CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import { isOwnCopy } from './own-copies.ts';

/** EC2 may still give up a disk that it is creating (fact 82). A PersistentVolume that is made before then would name a disk that is gone. */
export function waitForNew(disks: readonly CloudVolume[], situation: Situation): Planned | undefined {
  const items = disks
    .filter((disk) => disk.state === 'creating' && isOwnCopy(disk, situation))
    .map((disk) => ({
      key: claimIn(disk)?.name ?? disk.id,
      changes: [],
      ready: 0,
      because: `EC2 still creates ${disk.id}`,
    }));
  if (items.length === 0) return undefined;
  return { effect: 'changes', items, because: `EC2 still creates ${counted(items.length, 'volume')}` };
}

/** Where the step has just made a disk from one of these snapshots, and needs one again. */
export function vanishedText(snapshots: readonly CloudSnapshot[], { justDone }: Situation): string | undefined {
  const used = new Set(justDone?.().map(snapshotUsedBy));
  const again = snapshots.find(({ id }) => used.has(id));
  return (
    again &&
    `EC2 does not show the volume that was just made from ${again.id}. It deletes one at once if you may not use its KMS key. Check that right before you say yes`
  );
}

import { claimIn } from '../../inventory/strays.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import type { CloudVolume } from '../../ports/disks.ts';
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

/**
 * Items whose disk the step has just asked for only wait. EC2 may show that disk late, or have deleted it (fact 82).
 * After a resume or an answer, the step asks EC2 once more.
 */
export function onceOnly(items: readonly Item[], { justDone }: Situation): Item[] {
  const asked = new Set(justDone?.().map(({ body }) => body['token']));
  return items.map((item) => {
    const [change] = item.changes;
    if (!change || !asked.has(change.body['token'])) return item;
    const because = `EC2 does not show the new volume ${change.object.name}. It deletes one at once if you may not use its KMS key. Get that right, then resume`;
    return { key: item.key, changes: [], ready: 0, because };
  });
}

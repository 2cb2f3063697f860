import { volumeFromSnapshot } from '../../changes/index.ts';
import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { sourceTagOf } from '../../inventory/cluster-note.ts';
import { bytesOf, gibOf } from '../../inventory/quantity.ts';
import { claimIn } from '../../inventory/strays.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { digestOf, shortDigest } from '../../model/digest.ts';
import { DRIVER_MAY_USE, OWNER_TAGS, STEP_TAG, USED_AS_TAG } from '../../model/owner-tags.ts';
import type { CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import { isOwnCopy } from './own-copies.ts';

/** A claim, and the snapshot from which its disk is made. */
export interface Found {
  readonly claim: ExpectedClaim;
  readonly snapshot: CloudSnapshot;
}

export function newDiskFor(found: Found, zone: string, situation: Situation): Item {
  const { claim, snapshot } = found;
  const { namespace, name } = claim;
  const usedAs = snapshot.tags[USED_AS_TAG];
  const tags = {
    [OWNER_TAGS.namespace]: namespace,
    [OWNER_TAGS.name]: name,
    [STEP_TAG]: situation.address,
    ...sourceTagOf(snapshot),
    ...(usedAs !== undefined && { [USED_AS_TAG]: usedAs }),
    ...DRIVER_MAY_USE,
  };
  const size = grownSizeOf(found);
  // the same in the plan that was reviewed, another one after the next disaster. EC2 refuses a token that comes again with another size
  const request = [situation.address, situation.impactAt ?? '', namespace, name, snapshot.id, ...(size ? [size] : [])];
  const token = shortDigest(digestOf(request));
  const because = `for claim ${namespace}/${name}, as it was ${snapshot.isCopied ? 'before' : 'at'} ${snapshot.startTime}`;
  const spec = { snapshotId: snapshot.id, zone, ...(size !== undefined && { sizeGiB: size }), tags, token, because };
  return { key: name, changes: [volumeFromSnapshot(spec)], ready: 1, because };
}

/** GiB that the claim asks for, where its snapshot is smaller. Such a claim may have grown since. */
function grownSizeOf({ claim, snapshot }: Found): number | undefined {
  const asked = gibOf(bytesOf(claim.request ?? '') ?? 0);
  return asked > (snapshot.sizeGiB ?? Infinity) ? asked : undefined;
}

/** For the plan (fact 85). */
export function grownText(found: readonly Found[]): string[] {
  const [first, ...others] = found.filter((one) => grownSizeOf(one) !== undefined);
  if (!first) return [];
  const { claim, snapshot } = first;
  const more = others.length === 0 ? '' : ` The same holds for ${others.length} more.`;
  return [
    `${claim.name} asks for ${claim.request ?? ''}, and ${snapshot.id} has ${snapshot.sizeGiB ?? '?'} GiB. The disk gets the size of the claim.${more} The EBS CSI driver grows a filesystem when it mounts the disk. It does not grow a partition`,
  ];
}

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

import { isDrctlError } from '../model/errors.ts';
import { HELD_FOR_TAG, HOLD_TAG } from '../model/owner-tags.ts';
import type { CloudReader, CloudVolume } from '../ports/disks.ts';

/**
 * The disks on which `ebs/mark` has noted a claim, as if they had been made for that claim. Without a cloud: none.
 * drctl may have seen a wrong claim on such a disk. So the note is a reason to stop, to take a snapshot or to offer the disk, and never to bind it.
 */
export async function heldDisksIn(cloud: CloudReader): Promise<CloudVolume[]> {
  const held = await cloud.volumes({ tagged: HELD_FOR_TAG }).catch((error: unknown) => {
    if (isDrctlError(error, 'NotConfigured')) return [];
    throw error;
  });
  return held.flatMap((disk) => {
    // anybody may write a tag, and this one comes to screens
    const [, namespace, name] = /^([a-z\d-]+)\/([a-z\d.-]+)$/.exec(disk.tags[HELD_FOR_TAG] ?? '') ?? [];
    return namespace === undefined || name === undefined ? [] : { ...disk, madeFor: { namespace, name } };
  });
}

/** Another cluster of the account may have a claim of the same name. Empty for a disk without the do-not-delete tag. */
export function protectorNote({ tags }: Pick<CloudVolume, 'tags'>): string {
  const [, target] = /^([\w.-]+)\//.exec(tags[HOLD_TAG] ?? '') ?? [];
  return target === undefined ? '' : ` (protected by a run on target ${target})`;
}

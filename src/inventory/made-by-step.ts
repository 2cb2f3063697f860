import { CHANGE_TAG, STEP_TAG } from '../model/owner-tags.ts';
import type { CloudVolume } from '../ports/disks.ts';

/**
 * Whether a step of drctl has made this disk, and so has judged its snapshot. Somebody who makes a disk from one of drctl's snapshots may copy its tags.
 * The disk then also has the tag that drctl gives only to snapshots.
 */
export function isMadeByStep({ tags }: Pick<CloudVolume, 'tags'>): boolean {
  return STEP_TAG in tags && !(CHANGE_TAG in tags);
}

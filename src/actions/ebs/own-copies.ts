import { isRestored } from '../../inventory/new-volumes.ts';
import type { Situation } from '../../model/action.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import { STEP_TAG } from '../../model/owner-tags.ts';

/**
 * Whether `ebs/restore` has made this disk for this target. One incident can hit two clusters of one account: the disk that was made for the other
 * one has the tags of the same claim. One from before the incident counts under any target: a new cluster has a new one.
 */
export function isOwnCopy(disk: CloudVolume, situation: Pick<Situation, 'target' | 'impactAt'>): boolean {
  const step = disk.tags[STEP_TAG];
  return step !== undefined && (step.startsWith(`${situation.target}/`) || !isRestored(disk, situation));
}

import type { OwnedSnapshot } from '../../inventory/disks.ts';
import type { Match } from '../../inventory/match.ts';
import { isRestored } from '../../inventory/new-volumes.ts';
import type { Planned, Situation } from '../../model/action.ts';
import { newestOfEach } from './choose-snapshot.ts';
import { isOwnCopy } from './own-copies.ts';

/**
 * An earlier run has made a disk from a snapshot that a person chose, and was aborted. The disk has the tags of the claim, but the choice may have
 * been the reason for the abort. So drctl asks again where the claim has a snapshot of its own. `own` are those.
 */
export function askAboutEarlierChoice(
  { claim, candidates, live }: Match,
  own: readonly OwnedSnapshot[],
  situation: Situation,
): Planned | undefined {
  const [copy, ...others] = candidates.flatMap(({ cloud }) => cloud ?? []);
  if (!copy || others.length > 0 || live || claim.chosen !== undefined) return undefined;
  if (!isOwnCopy(copy, situation) || !isRestored(copy, situation)) return undefined;
  const snapshots = own.map(({ snapshot }) => snapshot).filter(({ volumeId }) => volumeId !== copy.id);
  if (snapshots.length === 0 || snapshots.some(({ id }) => id === copy.snapshotId)) return undefined;
  const of = `${claim.namespace}/${claim.name}`;
  return {
    effect: 'blocked',
    because: `drctl has made ${copy.id} for claim ${of} from ${copy.snapshotId ?? ''}. Nothing ties that snapshot to the claim, and the claim has another one`,
    next: [
      ...newestOfEach(snapshots).map(
        ({ id, startTime }) => `if ${id} of ${startTime.slice(0, 16)}Z is right: --choose ${of}=${id}`,
      ),
      `if ${copy.id} is right: --choose ${of}=${copy.id}`,
    ],
    lasting: true,
  };
}

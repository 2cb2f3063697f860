import { givingUp } from '../pv/blocked-claims.ts';
import type { OwnedSnapshot } from '../../inventory/disks.ts';
import { isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { BOUND_TAG, MOVED_TAGS } from '../../model/owner-tags.ts';
import { type Choice, newestOfEach } from './choose-snapshot.ts';

/**
 * `ebs/snapshot` has seen a claim on a disk that was made for another one. Its own tags may then lead to a disk that it left long ago.
 * `all` are the snapshots of the namespace.
 */
export function askAboutMoved(
  choices: readonly Choice[],
  all: readonly OwnedSnapshot[],
  situation: Situation,
): Planned | undefined {
  // with the note of ebs/note-claim, a person has said whose it is
  const open = all.flatMap(({ snapshot }) => (snapshot.tags[MOVED_TAGS.name] === undefined ? snapshot : []));
  const byClaim = Map.groupBy(open, ({ tags }) => tags[BOUND_TAG]);
  for (const { claim, only, several = [] } of choices) {
    const of = `${claim.namespace}/${claim.name}`;
    const moved = newestOfEach(byClaim.get(of) ?? []).filter(({ madeFor }) => madeFor.name !== claim.name);
    const [first] = moved;
    if (!first || claim.chosen !== undefined) continue;
    const giveUp = !only && several.length === 0 ? [givingUp(claim)] : [];
    if (giveUp.some((guard) => isOverridden(guard, situation))) continue;
    return {
      effect: 'blocked',
      because: `when ${first.id} was taken, claim ${of} had ${first.volumeId}, which was made for another claim. Somebody may have moved its data there`,
      next: [
        ...moved.map(
          ({ id, volumeId, startTime }) => `if ${volumeId} was its disk, as of ${startTime}: --choose ${of}=${id}`,
        ),
        ...(only ? [only] : several).map(
          ({ id, volumeId }) => `if ${volumeId} is right, which was made for it: --choose ${of}=${id}`,
        ),
      ],
      guards: giveUp,
      lasting: true,
    };
  }
  return undefined;
}

import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { clusterNote } from '../../inventory/cluster-note.ts';
import { isThere } from '../../inventory/disks.ts';
import { isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { BOUND_TAG, MOVED_TAGS } from '../../model/owner-tags.ts';
import type { CloudReader, CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import { givingUp } from '../pv/blocked-claims.ts';
import { type Choice, newestOfEach } from './choose-snapshot.ts';
import { isOfOtherCluster } from './own-copies.ts';

/** `ebs/snapshot` has seen this claim on a disk that was made for another claim. */
export interface MovedDisk {
  readonly claim: ExpectedClaim;
  /** The snapshot that says so. */
  readonly noted: CloudSnapshot;
  /** The id of that disk. If it is gone, the id of its newest snapshot. */
  readonly newest: string;
}

/** Finds such disks for these claims. A disk may have been made in any namespace. */
export async function movedDisksOf(
  claims: readonly ExpectedClaim[],
  cloud: CloudReader,
  situation: Situation,
): Promise<MovedDisk[]> {
  if (claims.length === 0) return [];
  // with the note of ebs/note-claim, a person has said whose it is
  const open = (await cloud.snapshots({ tagged: BOUND_TAG })).filter(
    (one) => one.tags[MOVED_TAGS.name] === undefined && !isOfOtherCluster(one, situation),
  );
  const byClaim = Map.groupBy(open, ({ tags }) => tags[BOUND_TAG]);
  const found = claims.flatMap((claim) =>
    newestOfEach(byClaim.get(`${claim.namespace}/${claim.name}`) ?? []).map((noted) => ({ claim, noted })),
  );
  const ids = found.flatMap(({ noted }) => (noted.isCopied ? [] : noted.volumeId));
  const [disks, all] =
    ids.length === 0 ? [[], []] : await Promise.all([cloud.volumes({ ids }), cloud.snapshots({ from: ids })]);
  const newest = new Map([
    ...newestOfEach(all.filter(({ state }) => state === 'completed')).map(
      ({ volumeId, id }) => [volumeId, id] as const,
    ),
    ...disks.filter(isThere).map(({ id }) => [id, id] as const),
  ]);
  return found.map((one) => ({ ...one, newest: newest.get(one.noted.volumeId) ?? one.noted.id }));
}

/** The tags of such a claim may lead to a disk that it left long ago. `tagged` has the old disks, by the name of their claim. */
export function askAboutMoved(
  all: readonly MovedDisk[],
  choices: readonly Choice[],
  tagged: ReadonlyMap<string, CloudVolume>,
  situation: Situation,
): Planned | undefined {
  for (const [claim, moved] of Map.groupBy(all, (one) => one.claim)) {
    const disk = tagged.get(claim.name);
    // a dump wins over tags
    if ((claim.chosen ?? claim.dumpedOn) !== undefined || moved.every(({ newest }) => newest === disk?.id)) continue;
    const { only, several = [] } = choices.find((one) => one.claim.name === claim.name) ?? {};
    const own = [disk ?? only ?? several].flat();
    const guards = own.length === 0 ? [givingUp(claim)] : [];
    if (guards.some((guard) => isOverridden(guard, situation))) continue;
    const of = `${claim.namespace}/${claim.name}`;
    return {
      effect: 'blocked',
      because: `drctl has seen claim ${of} on a disk that was made for another claim. Somebody may have moved its data there, or it was a mistake`,
      next: [
        ...moved.map(
          ({ noted: { volumeId, startTime, clusters }, newest }) =>
            `it was on ${volumeId}${clusters.map((name) => ` of cluster ${name}`).join(' and')} at ${startTime.slice(0, 16)}Z. If that disk is right: --choose ${of}=${newest}`,
        ),
        ...own.map(
          (one) =>
            `the tags of ${one.id}${clusterNote(one)} name this claim. If that is right: --choose ${of}=${one.id}`,
        ),
      ],
      guards,
      lasting: true,
    };
  }
  return undefined;
}

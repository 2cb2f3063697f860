import { tagResource } from '../../changes/index.ts';
import { type Disk, isTaken } from '../../inventory/disks.ts';
import { notedClaimOf } from '../../inventory/noted-disks.ts';
import { claimIn } from '../../inventory/strays.ts';
import type { Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { currentTag } from '../../model/old-names.ts';
import { HOLD_TAG, isHeldBy, LAST_CLAIM_TAG } from '../../model/owner-tags.ts';

/** The do-not-delete tag as it is on the volume, also under the name that earlier versions gave it. */
export function tagOf({ tags }: Disk['volume']): readonly [key: string, value: string] | undefined {
  return Object.entries(tags).find(([key]) => currentTag(key) === HOLD_TAG);
}

/** `namespace/claim`, or the id of a disk that nothing ties to a claim. Where no volume is bound to its claim, this one may be what it waits for. */
export function claimOf({ pv, volume }: Pick<Disk, 'pv' | 'volume'>): string {
  const claim = pv?.claim ?? (tagOf(volume) && notedClaimOf(volume)) ?? claimIn(volume);
  return claim ? `${claim.namespace}/${claim.name}` : volume.id;
}

/** The claim on the disk, where its tags do not name that claim. Once somebody deletes the PersistentVolume, nothing else says whose data this is. */
export function noteOf(disk: Disk, namespace: string): string | undefined {
  const [claim, tagged] = [disk.pv?.claim, claimIn(disk.volume)];
  const isSaid = claim?.namespace === tagged?.namespace && claim?.name === tagged?.name;
  return claim?.namespace === namespace && !isSaid ? claimOf(disk) : undefined;
}

/**
 * Disks that were given to another claim since this target noted one. They get a new note, unless that claim may have come with the
 * incident: it may then be a wrong one, and the old note is the last trace of the right one.
 */
export function newNotes(
  disks: readonly Disk[],
  namespace: string,
  { target, impactAt, now }: Pick<Situation, 'target' | 'impactAt'> & { readonly now: number },
): { readonly items: Item[]; readonly warning?: string } {
  const moved = disks.flatMap((disk) => {
    const { volume, pv } = disk;
    const [old, claim] = [volume.tags[LAST_CLAIM_TAG], claimOf(disk)];
    if (pv?.phase !== 'Bound' || pv.claim?.namespace !== namespace) return [];
    if (old === undefined || old === claim || !isHeldBy(target, volume.tags)) return [];
    // Kubernetes tells since 1.29 when a volume was bound
    const isLate = pv.phaseSince === undefined || isTaken(pv, { impactAt, now });
    return { id: volume.id, old, claim, noted: notedClaimOf(volume), isLate };
  });
  const items = moved
    .filter(({ isLate }) => !isLate)
    .map(({ id, old, claim }): Item => {
      const [set, before] = [{ [LAST_CLAIM_TAG]: claim }, { [LAST_CLAIM_TAG]: old }];
      const changes = [tagResource({ resource: { kind: 'Volume', id }, set, before })];
      return { key: id, changes, ready: 1, because: `claim ${claim} is on ${id} now` };
    });
  const [first, ...more] = moved.filter(({ isLate, noted }) => isLate && noted);
  if (!first) return { items };
  const others = more.length === 0 ? '' : ` The same holds for ${more.length} more.`;
  const renew = `aws ec2 create-tags --resources ${first.id} --tags Key=${LAST_CLAIM_TAG},Value=${first.claim}`;
  return {
    items,
    warning: `Claim ${first.claim} is on ${first.id} now, but drctl saw claim ${first.old} there. It keeps that note.${others} If the new claim is right: ${renew}`,
  };
}

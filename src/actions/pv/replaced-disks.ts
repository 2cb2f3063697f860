import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { isMadeAfter, mayBeGivenUp } from '../../inventory/lately.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { successorsOf } from '../../inventory/successors.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Planned } from '../../model/action.ts';
import type { CloudReader } from '../../ports/disks.ts';

/**
 * By the id of a disk: the copies that may have replaced it. Not of a disk whose PersistentVolume shows that its claim had it until the disaster.
 * `known` are the PersistentVolumes of the cluster, and `dumped` those of the manifests.
 */
export function replacementsIn(
  { cloud: seen, claims }: Survey,
  { known, dumped }: Readonly<Record<'known' | 'dumped', readonly PvFacts[]>>,
  cloud: CloudReader,
  impactAt: string | undefined,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const disksOf = (pvs: readonly PvFacts[]) => new Set(pvs.map(({ handle }) => ec2VolumeIdOf(handle)));
  // what somebody has made or bound since shows nothing of the time before
  const rebound = new Set(claims.filter((one) => isMadeAfter(one.createdAt, impactAt)).map((one) => one.volumeName));
  const isLate = ({ name, createdAt }: PvFacts): boolean => isMadeAfter(createdAt, impactAt) || rebound.has(name);
  const inUse = disksOf(known.filter((pv) => !mayBeGivenUp(pv, impactAt) && !isLate(pv)));
  const doubted = (seen?.volumes ?? []).filter(({ id }) => !inUse.has(id));
  return successorsOf(doubted, [...known, ...dumped], cloud, impactAt);
}

/** Once users write to the old disk, the data of the claim is on two. So a person says which is right before. */
export function askAboutCopy(
  found: readonly { readonly claim: ExpectedClaim; readonly disk: string | undefined }[],
  replacements: ReadonlyMap<string, readonly string[]>,
): Planned | undefined {
  const given = new Set(found.map(({ disk }) => disk));
  const doubted = found.flatMap(({ claim: { namespace, name, chosen }, disk = '' }) => {
    const copies = (replacements.get(disk) ?? []).filter((one) => !given.has(one));
    return copies.length === 0 || chosen !== undefined ? [] : { of: `${namespace}/${name}`, disk, copies };
  });
  const [first] = doubted;
  if (!first) return undefined;
  const { of, disk, copies } = first;
  const more = doubted.length > 1 ? ` (and ${doubted.length - 1} more)` : '';
  return {
    effect: 'blocked',
    because: `claim ${of} had ${disk}, and somebody copied its data to ${copies.join(' and ')} before the disaster: if the claim was moved to a copy, the newer data is there${more}`,
    next: [
      `look at them: aws ec2 describe-volumes --volume-ids ${disk} ${copies.join(' ')}`,
      ...copies.map((copy) => `if the claim was moved to ${copy}: --choose ${of}=${copy}`),
      `if it was not: --choose ${of}=${disk}`,
    ],
    lasting: true,
  };
}

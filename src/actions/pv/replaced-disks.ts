import type { ExpectedClaim } from '../../inventory/candidate.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { successorsOf } from '../../inventory/successors.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Planned } from '../../model/action.ts';
import type { CloudReader } from '../../ports/disks.ts';

/**
 * By the id of a disk without a PersistentVolume: a copy that may have replaced it. `known` are the PersistentVolumes of the cluster, and `dumped`
 * those of the manifests: a copy that one of them names has its own claim.
 */
export async function replacementsIn(
  { cloud: seen }: Survey,
  { known, dumped }: Readonly<Record<'known' | 'dumped', readonly PvFacts[]>>,
  cloud: CloudReader,
  impactAt: string | undefined,
): Promise<ReadonlyMap<string, string>> {
  const disksOf = (pvs: readonly PvFacts[]) => new Set(pvs.map(({ handle }) => ec2VolumeIdOf(handle)));
  const [taken, named] = [disksOf(known), disksOf([...known, ...dumped])];
  const bare = (seen?.volumes ?? []).flatMap(({ id }) => (taken.has(id) ? [] : id));
  return new Map([...(await successorsOf(bare, cloud, impactAt))].filter(([, copy]) => !named.has(copy)));
}

/** Once users write to the old disk, the data of the claim is on two. So a person says which is right before. */
export function askAboutCopy(
  found: readonly { readonly claim: ExpectedClaim; readonly disk: string | undefined }[],
  replacements: ReadonlyMap<string, string>,
): Planned | undefined {
  const given = new Set(found.map(({ disk }) => disk));
  const doubted = found.flatMap(({ claim: { namespace, name, chosen }, disk = '' }) => {
    const copy = replacements.get(disk);
    return copy === undefined || chosen !== undefined || given.has(copy)
      ? []
      : { of: `${namespace}/${name}`, disk, copy };
  });
  const [first] = doubted;
  if (!first) return undefined;
  const { of, disk, copy } = first;
  const more = doubted.length > 1 ? ` (and ${doubted.length - 1} more)` : '';
  return {
    effect: 'blocked',
    because: `somebody made ${copy} from ${disk} of claim ${of} before the disaster: if the claim was moved to that copy, the newer data is there${more}`,
    next: [
      `look at both: aws ec2 describe-volumes --volume-ids ${disk} ${copy}`,
      `if the claim was moved: --choose ${of}=${copy}`,
      `if it was not: --choose ${of}=${disk}`,
    ],
    lasting: true,
  };
}

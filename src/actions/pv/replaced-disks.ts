import type { ExpectedClaim } from '../../inventory/candidate.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { successorsOf } from '../../inventory/successors.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Planned } from '../../model/action.ts';
import type { CloudReader } from '../../ports/disks.ts';

/**
 * By the id of a disk: a copy that may have replaced it. Not of a disk whose PersistentVolume shows that its claim had it until the disaster.
 * `known` are the PersistentVolumes of the cluster, and `dumped` those of the manifests: a copy that one of them names has its own claim.
 */
export async function replacementsIn(
  { cloud: seen }: Survey,
  { known, dumped }: Readonly<Record<'known' | 'dumped', readonly PvFacts[]>>,
  cloud: CloudReader,
  impactAt: string | undefined,
): Promise<ReadonlyMap<string, string>> {
  const disksOf = (pvs: readonly PvFacts[]) => new Set(pvs.map(({ handle }) => ec2VolumeIdOf(handle)));
  const inUse = disksOf(known.filter((pv) => !mayBeGivenUp(pv, impactAt)));
  const named = disksOf([...known, ...dumped]);
  const doubted = (seen?.volumes ?? []).filter(({ id }) => !inUse.has(id));
  return new Map([...(await successorsOf(doubted, cloud, impactAt))].filter(([, copy]) => !named.has(copy)));
}

/** Kubernetes cuts its times off to whole seconds. */
const SECOND = 1_000;

function mayBeGivenUp({ phase, phaseSince = '' }: PvFacts, impactAt = ''): boolean {
  return phase === 'Released' && !(Date.parse(phaseSince) + SECOND > Date.parse(impactAt));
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
    because: `claim ${of} had ${disk}, and somebody made the copy ${copy} of its data before the disaster: if the claim was moved to that copy, the newer data is there${more}`,
    next: [
      `look at both: aws ec2 describe-volumes --volume-ids ${disk} ${copy}`,
      `if the claim was moved: --choose ${of}=${copy}`,
      `if it was not: --choose ${of}=${disk}`,
    ],
    lasting: true,
  };
}

import type { ClaimFacts } from '../inventory/claim.ts';
import { notedClaimOf } from '../inventory/noted-disks.ts';
import { OF_CLAIM } from '../inventory/persistent-volume.ts';
import type { Finding } from '../model/proof.ts';
import type { CloudVolume } from '../ports/disks.ts';
import type { Indexed } from './ground.ts';

/** The note of `ebs/mark` says that another claim was on this disk, or that this claim was on another disk. */
export function againstNotes(claim: ClaimFacts, disk: CloudVolume, at: Indexed): Finding | undefined {
  const name = `${claim.namespace}/${claim.name}`;
  if (at.chosen.has(name)) return undefined;
  const other = labelOn(disk);
  if (other !== undefined && other !== name && at.choices[name] !== `${OF_CLAIM}${other}`)
    return {
      state: 'unseen',
      text: `Claim ${name} is on volume ${disk.id}, where drctl has seen claim ${other}. Look into it. If it is right: --choose ${name}=${disk.id}`,
      look: `aws ec2 describe-volumes --volume-ids ${disk.id}`,
    };
  const left = at.bare.get(claim.name)?.find((one) => labelOn(one.disk) === name)?.disk.id;
  if (left === undefined) return undefined;
  return {
    state: 'unseen',
    text: `Claim ${name} is on volume ${disk.id}, and drctl has seen it on ${left}, which is unused. Say which is right: --choose ${name}=${left}, or --choose ${name}=${disk.id}`,
    look: `aws ec2 describe-volumes --volume-ids ${left} ${disk.id}`,
  };
}

function labelOn(disk: CloudVolume): string | undefined {
  const noted = notedClaimOf(disk);
  return noted && `${noted.namespace}/${noted.name}`;
}

import type { Candidate, ExpectedClaim } from '../../inventory/candidate.ts';
import { clusterText } from '../../inventory/cluster-note.ts';
import { hasCopiedTags } from '../../inventory/disk-owner.ts';
import type { Match } from '../../inventory/match.ts';
import { isOfOtherClaim, otherClaimText } from '../../inventory/other-claim.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { commandLine } from '../../model/quote.ts';
import type { CloudVolume } from '../../ports/disks.ts';

/** Which volume is right, only a person can say. One whose disk EC2 does not have is not offered. */
export function chooseLines({ claim, candidates, setAside }: Match): readonly string[] {
  const isSeen = candidates.some(({ cloud }) => cloud !== undefined);
  const there = candidates.filter(({ pv, cloud }) => !isSeen || cloud || ec2VolumeIdOf(pv?.handle) === undefined);
  // the one that is older is most often right, and one that was made for another claim seldom
  const isOthers = ({ cloud }: Candidate): number => Number(isOfOtherClaim(cloud, claim));
  const oldestFirst = there.toSorted((a, b) => isOthers(a) - isOthers(b) || madeAt(a).localeCompare(madeAt(b)));
  const newer = new Set(setAside.map(nameOf));
  const lines = oldestFirst.map((one) => {
    // the id of a disk does not tell two PersistentVolumes on it apart
    const isShared = there.some((other) => other !== one && nameOf(other) === nameOf(one));
    const name = (isShared ? one.pv?.name : undefined) ?? nameOf(one);
    return `if ${newer.has(nameOf(one)) ? 'the NEW volume ' : ''}${name}${madeText(one, claim)} is right: --choose ${claim.namespace}/${claim.name}=${name}`;
  });
  const [only] = there;
  if (there.length === 1 && only?.cloud && mayBeOthers(only)) lines.push(ownCopyLine(only.cloud));
  // one handle may stand for two addresses
  const dump = claim.dumps?.get(claim.dumpedOn ?? '');
  if (
    dump?.address !== undefined &&
    candidates.every(({ pv }) => pv?.name !== dump.name && pv?.address !== dump.address)
  )
    lines.push(
      `if ${dump.name} of the manifests (${dump.address}) is right: --choose ${claim.namespace}/${claim.name}=${dump.name}`,
    );
  if (lines.length > 0) return lines;
  return ['see what each disk is: drctl volumes', ...(claim.chosen === undefined ? [] : [AFTER_ACCEPT])];
}

/** A step that a person has accepted as it is, or skipped, is not looked at again. */
const AFTER_ACCEPT =
  'if the choice is right, and you have skipped or accepted the step that makes its PersistentVolume, end this run. Then start a new one with the same --choose: drctl abort RUN --because REASON';

/** `--choose` with the snapshot would take this very disk: it counts as the one that was made from it. */
function ownCopyLine({ zone, snapshotId = '' }: CloudVolume): string {
  const flags = ['--availability-zone', zone, '--volume-type', 'gp3', '--snapshot-id', snapshotId];
  return `if another cluster uses it, and its snapshot is still there, make a disk of your own. Then give the new id to --choose: ${commandLine(['aws', 'ec2', 'create-volume', ...flags])}`;
}

function mayBeOthers({ pv, cloud }: Candidate): boolean {
  return !pv && cloud !== undefined && hasCopiedTags(cloud);
}

function madeAt({ pv, cloud }: Candidate): string {
  return cloud?.createTime ?? pv?.createdAt ?? '';
}

function madeText(one: Candidate, claim: ExpectedClaim): string {
  const whose = clusterText(one.cloud);
  const said = whose === undefined ? '' : `, ${whose}`;
  const tagged = mayBeOthers(one) ? `${said}, restored by Velero, perhaps for another cluster` : said;
  const copy = one.cloud?.snapshotId === undefined ? '' : ` from ${one.cloud.snapshotId}`;
  const used =
    one.pv?.phase === 'Bound'
      ? ', Bound now'
      : (one.cloud?.attachments.map(({ instance }) => `, attached to ${instance}`).join('') ?? '');
  const raw = one.pv?.volumeMode === 'Block' ? ', used raw' : '';
  return madeAt(one) === ''
    ? ''
    : ` (made ${madeAt(one).slice(0, 16)}Z${otherClaimText(one.cloud, claim)}${copy}${tagged}${raw}${used})`;
}

export function nameOf({ pv, cloud }: Candidate): string {
  return cloud?.id ?? pv?.name ?? '';
}

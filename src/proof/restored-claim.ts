import { backupLabelOf } from '../inventory/backup-label.ts';
import type { ClaimFacts } from '../inventory/claim.ts';
import { gotNoBytes, isRestoredByStep } from '../inventory/file-restores.ts';
import { isMadeByStep } from '../inventory/made-by-step.ts';
import type { Finding } from '../model/proof.ts';
import { backupEndOf, diskOf, type Indexed, isSince } from './ground.ts';

/** The text of a claim that has the data of a backup. `claimFindings` counts these. */
export const RESTORED = 'restored';

/**
 * A backup that ended after the disaster may hold what was left, or made anew. An expired one tells no time any more. None has what was
 * written last: where the old volume is there, it is the better one.
 */
export function restoredFinding(claim: ClaimFacts, at: Indexed): Finding {
  const { namespace, name, restoredBy } = claim;
  const own = at.waiting.get(name);
  // a step has asked about a volume that had lost its claim before the backup
  const isEarlier =
    isRestoredByStep(claim) && Date.parse(own?.phaseSince ?? '') < Date.parse(backupEndOf(claim, at) ?? '');
  if (own && !isEarlier && !at.chosen.has(`${namespace}/${name}`)) {
    const text = `Claim ${namespace}/${name} has the data of a backup or snapshot, and its old volume ${own.name} waits, with what was written until the disaster. To take that one: --choose ${namespace}/${name}=${own.name}`;
    return { state: 'bad', text, look: `kubectl describe pv ${own.name}` };
  }
  const bare = at.bare.get(name)?.[0]?.disk.id;
  // a step has asked about that disk before it restored
  if (bare !== undefined && !at.chosen.has(`${namespace}/${name}`) && !isRestoredByStep(claim)) {
    const text = `Claim ${namespace}/${name} has the data of a backup or snapshot, and its old disk ${bare} is there, without a PersistentVolume. That one may have newer data. Say which is right: --choose ${namespace}/${name}=${bare}, or --choose ${namespace}/${name}=${claim.volumeName ?? ''}`;
    return { state: 'unseen', text, look: `aws ec2 describe-volumes --volume-ids ${bare}` };
  }
  if (at.since === undefined && !isJudged(claim, at)) {
    const text = `Claim ${namespace}/${name} has the data of a backup or snapshot, which may be from after the disaster, and empty. Nobody said when the disaster began (--incident-start)`;
    return { state: 'unseen', text };
  }
  if (restoredBy === undefined) return besideFileBackup(claim, at) ?? { state: 'ok', text: RESTORED };
  const ended = backupEndOf(claim, at) ?? '';
  if (ended === '' && at.since !== undefined) {
    const unknown = `Claim ${namespace}/${name} was restored by ${restoredBy}. Whether its backup is from before the disaster cannot be read any more`;
    const told = isRestoredByStep(claim) ? '. The report of the run that made this restore has its time' : '';
    return { state: 'unseen', text: `${unknown}${told}` };
  }
  if (!isSince(ended, at))
    return (
      ofOtherNamespace(claim, at) ??
      ofNeighbour(claim, at) ??
      withoutBytes(claim, at) ?? { state: 'ok', text: RESTORED }
    );
  const text = `Claim ${namespace}/${name} was restored from a backup that ended at ${ended}, after the disaster began`;
  // the label of a claim does not say in which namespace Velero runs
  const look = `kubectl get restores.velero.io -A --field-selector metadata.name=${restoredBy} -o yaml`;
  return { state: 'bad', text, look };
}

/** Whether a step, or a person, has taken this copy for the right one. */
function isJudged(claim: ClaimFacts, { pvs, disks, chosen }: Indexed): boolean {
  const pv = pvs.get(claim.volumeName ?? '');
  const disk = pv && disks?.get(diskOf(pv));
  return isRestoredByStep(claim) || chosen.has(`${claim.namespace}/${claim.name}`) || (!!disk && isMadeByStep(disk));
}

/** Of a restore by hand: `--from-schedule` takes the newest backup of that Schedule, also one of another cluster. A step has asked about such a backup. */
function ofNeighbour(claim: ClaimFacts, { neighbours, pvs, since }: Indexed): Finding | undefined {
  const backup = backupLabelOf(claim, pvs.get(claim.volumeName ?? ''), since);
  if (backup === undefined || isRestoredByStep(claim) || !neighbours.has(backup)) return undefined;
  const text = `Claim ${claim.namespace}/${claim.name} may have the data of ANOTHER CLUSTER. This cluster did not make backup ${backup}: Velero found it in a bucket that this cluster also uses. If you want the data of that cluster, answer "accept"`;
  return { state: 'unseen', text, look: `velero backup describe ${backup}` };
}

/** Of a restore by hand with `--namespace-mappings`. A choice of the volume says nothing about that. */
function ofOtherNamespace(claim: ClaimFacts, { mapped }: Indexed): Finding | undefined {
  const from = isRestoredByStep(claim) ? undefined : mapped.get(claim.restoredBy ?? '');
  if (from === undefined) return undefined;
  const text = `Claim ${claim.namespace}/${claim.name} may have the data of ANOTHER NAMESPACE: restore ${claim.restoredBy ?? ''} has put ${from} into ${claim.namespace}. If you want that data, answer "accept"`;
  return { state: 'unseen', text, look: `velero restore describe ${claim.restoredBy ?? ''}` };
}

/** The disk comes from a snapshot in the cloud, and Velero has copied the files of the claim later. */
function besideFileBackup({ namespace, name, volumeName = '' }: ClaimFacts, at: Indexed): Finding | undefined {
  const pv = at.pvs.get(volumeName);
  const taken = pv && at.sources.get(diskOf(pv))?.taken;
  const last = at.fileBackups.get(name)?.at(-1);
  if (!pv || !taken || !last || last.time <= Date.parse(taken) || at.chosen.has(`${namespace}/${name}`))
    return undefined;
  const text = `Claim ${namespace}/${name} has the data of a snapshot of ${taken.slice(0, 16)}Z. Backup ${last.backup} of Velero has newer files of it, of ${new Date(last.time).toISOString().slice(0, 16)}Z: restore that before it expires. If the snapshot is enough: --choose ${namespace}/${name}=${diskOf(pv)}`;
  return { state: 'unseen', text, look: `velero backup describe ${last.backup} --details` };
}

/** Also of a restore by a step: one claim may have got nothing, while the others have their files. */
function withoutBytes(claim: ClaimFacts, { files, pvs }: Indexed): Finding | undefined {
  const { namespace, name, restoredBy = '', volumeName = '' } = claim;
  if (!gotNoBytes(claim, files, pvs.get(volumeName)?.createdAt ?? '')) return undefined;
  const text = `Claim ${namespace}/${name} may be EMPTY: Velero reports no bytes for its files in restore ${restoredBy}. Look for old data in the volume. If it has none, restore an earlier backup. That is not needed if it was empty before the disaster`;
  const look = `kubectl get podvolumerestores.velero.io,datadownloads.velero.io -A -l velero.io/restore-name=${restoredBy}`;
  return { state: 'unseen', text, look };
}

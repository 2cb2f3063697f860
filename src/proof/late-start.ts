import type { ClaimFacts } from '../inventory/claim.ts';
import { isMadeAfter, LATELY } from '../inventory/lately.ts';
import { isProvisioned } from '../inventory/provisioned.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { isOnDisk } from '../inventory/same-disk.ts';
import type { Finding } from '../model/proof.ts';
import { diskOf, type Indexed, isSince } from './ground.ts';

/**
 * People often give the time at which they noticed the disaster. A claim that was made again before that time looks untouched, and its empty volume looks old.
 * So a claim that got its volume in the week before is doubted, if anything shows that it had another one. `besideSnapshot` does the same by snapshots.
 */
export function afterEarlierVolume(claim: ClaimFacts, pv: PvFacts, at: Indexed): Finding | undefined {
  const name = `${claim.namespace}/${claim.name}`;
  const disk = at.disks?.get(diskOf(pv));
  const isOwn = isProvisioned(pv);
  const made = (isOwn ? (disk?.createTime ?? pv.createdAt) : claim.createdAt) ?? '';
  const isFilled = (disk?.snapshotId ?? disk?.clonedFrom ?? claim.dataSource ?? claim.restoredBy) !== undefined;
  const isRecent = !isSince(made, at) && Date.parse(at.since ?? '') - Date.parse(made) < LATELY;
  if (at.chosen.has(name) || isFilled || !isRecent) return undefined;
  // a person who has put the claim on an existing volume may have left another one on purpose
  const earlier = dumpedText(name, pv, at) ?? (isOwn ? leftText(claim, pv, made, at) : undefined);
  if (earlier === undefined) return undefined;
  const text = `Claim ${name} ${isOwn ? 'began empty on' : 'was put on'} ${pv.name} at ${made.slice(0, 19)}Z, and ${earlier}. If the incident began before that time, abort this run, and run again with an earlier --incident-start. If ${pv.name} is right: --choose ${name}=${pv.name}`;
  return { state: 'unseen', text, look: `kubectl describe pv ${pv.name}` };
}

function dumpedText(claim: string, pv: PvFacts, { uses }: Indexed): string | undefined {
  const other = uses.byClaim
    .get(claim)
    ?.find(({ volume, handle }) => volume !== pv.name && (handle === undefined || !isOnDisk(pv, handle)));
  return other && `the manifests say that it was on ${other.handle ?? other.volume}`;
}

function leftText({ name }: ClaimFacts, pv: PvFacts, made: string, at: Indexed): string | undefined {
  const left = at.left.get(name)?.find((one) => diskOf(one) !== diskOf(pv) && isMadeAfter(made, one.createdAt));
  if (left) return `its earlier volume ${left.name} is unused`;
  const bare = at.bare.get(name)?.find(({ disk }) => isMadeAfter(made, disk.createTime));
  if (bare) return `the older disk ${bare.disk.id} has its tags too`;
  const copied = at.snapshotted.get(name)?.find(({ handle }) => !isOnDisk(pv, handle));
  if (copied) return `a VolumeSnapshot shows that it was on ${copied.handle}`;
  const backup = at.fileBackups.get(name)?.findLast(({ time }) => time < Date.parse(made));
  return backup && `backup ${backup.backup} has its files from before that`;
}

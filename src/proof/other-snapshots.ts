import type { ClaimFacts } from '../inventory/claim.ts';
import { ofDiskBefore } from '../inventory/copies.ts';
import { type DiskScope, snapshotsOfNamespace } from '../inventory/disks.ts';
import { isRestoredByStep } from '../inventory/file-restores.ts';
import { LATELY, RECENT } from '../inventory/lately.ts';
import { laterCopies } from '../inventory/later-life.ts';
import { isMadeByStep } from '../inventory/made-by-step.ts';
import { STEP_TAG } from '../model/owner-tags.ts';
import type { Finding } from '../model/proof.ts';
import type { CloudVolume } from '../ports/disks.ts';
import type { ReadWorld } from '../ports/read-world.ts';
import { type Ground, type Indexed, isSince } from './ground.ts';

/** By the name of a claim: the snapshots of its volumes. Nothing is read unless one of the disks is in doubt. `volumes` are all of the cluster. */
export async function snapshotsBeside(
  disks: readonly CloudVolume[],
  { namespace, volumes, now, rebound }: Pick<Ground, 'namespace' | 'volumes' | 'now' | 'rebound'>,
  world: ReadWorld,
  { since, ...where }: Pick<DiskScope, 'endpoint' | 'cluster'> & { readonly since: string | undefined },
): Promise<Ground['snapshots']> {
  if (!disks.some((disk) => rebound.size > 0 || isInDoubt(disk, { now, ...(since !== undefined && { since }) })))
    return new Map();
  const found = await snapshotsOfNamespace(namespace, volumes, world, where);
  // where nothing tells the name of this cluster, one that is named may be staging
  const own = found.filter(({ owner, snapshot }) => owner.is === 'target' || snapshot.clusters.length === 0);
  return Map.groupBy(
    own.map(({ snapshot }) => snapshot),
    ({ madeFor }) => madeFor.name ?? '',
  );
}

/** It was made from a snapshot since the disaster, or it was made in the days before. Of a copy that an earlier run has made, a person has seen the snapshot. */
function isInDoubt({ createTime, snapshotId, tags }: CloudVolume, at: Pick<Indexed, 'since' | 'now'>): boolean {
  if (isSince(createTime, at)) return snapshotId !== undefined;
  if (snapshotId !== undefined)
    return Date.parse(at.since ?? '') - Date.parse(createTime) < (STEP_TAG in tags ? RECENT : LATELY);
  return Date.parse(createTime) > (at.since === undefined ? at.now : Date.parse(at.since)) - LATELY;
}

/** The claim is on a disk that looks right, and one of its snapshots from before the disaster may have better data. */
export function besideSnapshot(claim: ClaimFacts, disk: CloudVolume, at: Indexed): Finding | undefined {
  const name = `${claim.namespace}/${claim.name}`;
  if (at.chosen.has(name) || isRestoredByStep(claim)) return undefined;
  if (!isInDoubt(disk, at)) return besideLaterDisk(claim, disk, at);
  const [newest] = (at.snapshots.get(claim.name) ?? [])
    .filter(({ startTime, state, isCopied }) => state === 'completed' && !isCopied && !isSince(startTime, at))
    .filter(({ volumeId }) => volumeId !== disk.id)
    // without a time, a later one may be of a new volume that was set aside
    .filter(({ startTime }) => at.since !== undefined || Date.parse(startTime) <= Date.parse(disk.createTime))
    .toSorted((a, b) => b.startTime.localeCompare(a.startTime));
  if (!newest) return undefined;
  const doubt = (why: string, shown = newest): Finding => ({
    state: 'unseen',
    text: `Claim ${name} is on volume ${disk.id}, ${why}. If the volume is right: --choose ${name}=${disk.id}`,
    look: `aws ec2 describe-snapshots --snapshot-ids ${shown.id}`,
  });
  const other = `${newest.id} of ${newest.startTime.slice(0, 16)}Z`;
  // people give the time at which they noticed, or that of a second deletion
  const then =
    at.since === undefined
      ? 'say when it began with --incident-start'
      : 'it began earlier than --incident-start says. Then abort this run, and run again with an earlier time';
  if (disk.snapshotId !== undefined) {
    const source = at.sources.get(disk.id);
    if (Date.parse(newest.startTime) > Date.parse(source?.taken ?? ''))
      return doubt(`made from ${disk.snapshotId}. Snapshot ${other} has newer data of this claim`);
    const before = source && !isMadeByStep(disk) && ofDiskBefore(source, at.snapshots.get(claim.name) ?? []);
    if (!before) return undefined;
    const why = `a copy of ${source.disk ?? ''}, which may have begun empty. Snapshot ${before.id} is of the volume that the claim had before: if the disaster took that one, ${then}`;
    return doubt(why, before);
  }
  if (Date.parse(newest.startTime) > Date.parse(disk.createTime))
    return doubt(
      `made at ${disk.createTime.slice(0, 16)}Z. Snapshot ${other} is later, and of another volume of this claim`,
    );
  return doubt(
    `made empty at ${disk.createTime.slice(0, 16)}Z. Snapshot ${other} is of the volume that it had before: if the disaster took that one, ${then}`,
  );
}

/** The claim was put on an old disk by hand, or by a new PersistentVolume. ebs/restore asks by the same rule, but a runbook may lack that step. */
function besideLaterDisk(
  { namespace, name, volumeName = '' }: ClaimFacts,
  disk: CloudVolume,
  at: Indexed,
): Finding | undefined {
  if (!at.rebound.has(volumeName) || isSince(disk.createTime, at)) return undefined;
  const known = { snapshots: at.snapshots.get(name) ?? [], impactAt: at.since };
  const [later] = laterCopies({ cloud: disk, attachments: [] }, { namespace, name }, known);
  return (
    later && {
      state: 'unseen',
      text: `Claim ${namespace}/${name} was put on volume ${disk.id} after the incident start. Snapshot ${later.id} is of ${later.volumeId}, which it may have had later. If the volume is right: --choose ${namespace}/${name}=${disk.id}`,
      look: `aws ec2 describe-snapshots --snapshot-ids ${later.id}`,
    }
  );
}

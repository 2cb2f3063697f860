import type { ClaimFacts } from '../inventory/claim.ts';
import { backupTimesIn, fileRestoresIn } from '../inventory/file-restores.ts';
import { isMadeAfter } from '../inventory/lately.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import type { Finding } from '../model/proof.ts';
import type { VolumeBefore } from '../model/volume-before.ts';
import type { CloudVolume } from '../ports/disks.ts';
import type { KubeReader } from '../ports/read-world.ts';
import { diskOf } from './ground.ts';
import { refusedFinding } from './refused.ts';

interface Place {
  readonly claims: readonly ClaimFacts[];
  readonly volumes: readonly PvFacts[];
  readonly disks: readonly CloudVolume[] | undefined;
}

const UNLISTED = refusedFinding(
  'Velero has restored files over old data',
  'PodVolumeRestores or DataDownloads',
  'podvolumerestores.velero.io,datadownloads.velero.io',
);

/** Velero restores files into whatever volume a restored pod mounts, also into one that has survived. The claim gets no label for that. */
export async function overwrittenFindings(
  { claims, volumes, disks = [] }: Place,
  since: string | undefined,
  kube: KubeReader,
  before: readonly VolumeBefore[],
): Promise<Finding[]> {
  const restores =
    since === undefined || claims.length === 0 ? [] : await unlessForbidden(fileRestoresIn(kube), undefined);
  if (!restores) return [UNLISTED];
  const late = restores.filter(({ endedAt, phase }) => phase === 'InProgress' || isMadeAfter(endedAt, since));
  if (late.length === 0) return [];
  const byClaim = new Map(late.map(({ claim, restore }) => [claim, restore]));
  const disksMade = new Map(disks.map(({ id, createTime }) => [id, createTime]));
  const made = new Map(volumes.map((pv) => [pv.name, disksMade.get(diskOf(pv)) ?? pv.createdAt]));
  // the claim may have been deleted since, and made again on the same volume
  const earlier = new Map(before.map(({ name, goneUid }) => [name, goneUid]));
  const restoreOf = ({ uid, volumeName = '' }: ClaimFacts) =>
    byClaim.get(uid) ?? byClaim.get(earlier.get(volumeName) ?? '');
  const hit = claims.filter(
    (one) => restoreOf(one) !== undefined && !isMadeAfter(made.get(one.volumeName ?? ''), since),
  );
  const endOf = await unlessForbidden(backupTimesIn(kube), () => undefined);
  return [...Map.groupBy(hit, (one) => restoreOf(one) ?? '')].map(([restore, [first, ...more]]) => {
    const end = endOf(restore, undefined);
    const which = `claim ${first?.namespace ?? ''}/${first?.name ?? ''}${more.length > 0 ? ` and ${more.length} more` : ''}`;
    const text = `Restore ${restore} of Velero has put files${end ? ` of ${end.slice(0, 16)}Z` : ''} into the old volume of ${which}. They may have replaced newer data`;
    return {
      state: 'unseen',
      text,
      exchanged: text,
      look: `kubectl get podvolumerestores.velero.io -A -l velero.io/restore-name=${restore}`,
    };
  });
}

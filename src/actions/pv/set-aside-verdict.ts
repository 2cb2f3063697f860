import type { Candidate, OwnVolume } from '../../inventory/candidate.ts';
import type { ClaimFacts } from '../../inventory/claim.ts';
import { isClone, isNewer, isRestored } from '../../inventory/new-volumes.ts';
import type { Match } from '../../inventory/match.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { type Guard, isOverridden, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';

/** What is to become of one claim, and why. */
export type Verdict =
  | { readonly is: 'gone' | 'restored' }
  /** `on` absent: nothing was made for it yet. */
  | { readonly is: 'new'; readonly live: ClaimFacts; readonly on?: OwnVolume }
  | {
      readonly is: 'refused';
      readonly because: string;
      readonly guard?: Guard;
      readonly survives?: true;
      /** It is on a volume from before the incident start. */
      readonly isOld?: true;
    };

/**
 * Only what is proven to be empty is given up: EC2 shows its volume, and made it after the incident start, from nothing. And only
 * where no older volume of the claim survives, for then pv/rebind has better than a backup. A volume that EC2 does not show
 * is gone: that it is asked in the right place, the new volume beside it proves, which must be shown.
 */
export function verdictOf(match: Match, survey: Survey, situation: Situation): Verdict {
  const { impactAt = '' } = situation;
  const { live, candidates } = match;
  if (!live) return { is: 'gone' };
  // one that has just been made for it, and that the claim does not name yet, is to be kept as well
  const on = candidates.find(({ pv }) =>
    live.volumeName === undefined ? pv?.claim?.uid === live.uid : pv?.name === live.volumeName,
  );
  if (on?.cloud?.snapshotId !== undefined) return { is: 'restored' };
  // a populator fills a volume that EC2 made from nothing
  if (live.dataSource !== undefined) return { is: 'restored' };
  const because = doubtOf(live, on, survey, impactAt);
  const isOld = on?.cloud !== undefined && !live.terminating && !isNewer(on, { impactAt });
  if (because !== undefined) return { is: 'refused', because, ...(isOld && { isOld }) };
  const older = olderOf(match, on, survey, impactAt);
  if (older !== undefined) return { is: 'refused', because: older, survives: true };
  const filled = filledGuard(live, on);
  if (filled && !isOverridden(filled, situation))
    return {
      is: 'refused',
      because: `Restore ${live.restoredBy ?? ''} of Velero made it: its data may be on its new volume, or on its way there. Look, and say so if it is empty`,
      guard: filled,
    };
  return { is: 'new', live, ...(on?.pv && { on: { ...on, pv: on.pv } }) };
}

/** EC2 tells of a volume from no snapshot, whether Velero has put files in or not (fact 75). */
function filledGuard({ namespace, name, restoredBy }: ClaimFacts, on: Candidate | undefined): Guard | undefined {
  if (restoredBy === undefined) return undefined;
  const evidence = digestOf({ restoredBy, volume: on?.cloud?.id ?? null });
  return { name: 'restored', object: `${namespace}/${name}`, evidence, overridable: true };
}

function doubtOf(live: ClaimFacts, on: Candidate | undefined, { cloud }: Survey, impactAt: string): string | undefined {
  if (!cloud) return 'cannot see when its volume was made: the target names no AWS endpoint';
  if (!on?.pv)
    return live.volumeName === undefined
      ? undefined
      : `it names ${live.volumeName}, but no PersistentVolume of that name is there for it: nothing proves what would be given up`;
  const id = on.cloud?.id ?? on.pv.handle ?? 'no EC2 volume';
  if (!on.cloud) return `cannot see when the volume of ${on.pv.name} was made: EC2 does not show ${id}`;
  if (isClone(on)) return `${on.cloud.id} is a clone of another volume, and may have data`;
  if (!isNewer(on, { impactAt }))
    return `it is on ${on.pv.name} (${id}), made at ${on.cloud.createTime}, before the incident start that was given, ${impactAt}: either it has the data, or the disaster began earlier`;
  if (on.pv.claim?.uid !== live.uid)
    return `${on.pv.name} (${id}) is not bound to it, but to another claim of its name`;
  return undefined;
}

/** A volume of that claim with data that may be its own. */
function olderOf(
  { candidates }: Match,
  on: Candidate | undefined,
  survey: Survey,
  impactAt: string,
): string | undefined {
  // velero/restore has a person remove the PersistentVolume that an earlier try has left, and keep its disk
  const isLeftOver = ({ pv, cloud }: Candidate): boolean =>
    !pv && cloud !== undefined && isRestored(cloud, { impactAt });
  const older = candidates.filter(
    (one) => one !== on && !isNewer(one, { impactAt }) && !isLost(one, survey) && !isLeftOver(one),
  );
  if (older.length === 0) return undefined;
  const names = older.map(({ pv, cloud }) => {
    const made = cloud ? `, made at ${cloud.createTime}` : '';
    return `${pv?.name ?? 'no PersistentVolume'} (${cloud?.id ?? pv?.handle ?? '?'}${made}${pv ? `, ${pv.phase}` : ''})`;
  });
  return `an older volume of it survives: ${names.join(', ')}. It may have newer data than any backup`;
}

/** Only its object is left: EC2 was asked and has no such volume. */
function isLost({ pv, cloud }: Candidate, survey: Survey): boolean {
  return cloud === undefined && survey.cloud !== undefined && ec2VolumeIdOf(pv?.handle) !== undefined;
}

import type { Problem } from '../../inventory/candidate.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import { laterCopies } from '../../inventory/later-life.ts';
import type { Match } from '../../inventory/match.ts';
import type { Situation } from '../../model/action.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';

/**
 * Nothing shows that the disk was in use when the disaster began: it was Released before, or its PersistentVolume is new and from no dump.
 * An earlier life of the application may have left it, or a test of a backup.
 */
export function isIdle({ claim, own }: Match, { impactAt }: Situation): boolean {
  if (claim.chosen !== undefined || !own?.cloud || own.pv.phase === 'Bound') return false;
  if (isMadeAfter(own.pv.createdAt, impactAt))
    return claim.dumpedOn !== own.pv.name && !isMadeAfter(own.cloud.createTime, impactAt);
  if (own.pv.phase !== 'Released') return false;
  return impactAt === undefined || Date.parse(own.pv.phaseSince ?? '') < Date.parse(impactAt);
}

/** Its newest data may be on a volume that is gone, and in a snapshot of that. */
export function laterProblems(match: Match, copies: readonly CloudSnapshot[], situation: Situation): Problem[] {
  const { claim, own } = match;
  if (!own || !isIdle(match, situation)) return [];
  const [first] = laterCopies(own, claim, { snapshots: copies, impactAt: situation.impactAt }).toSorted((a, b) =>
    b.startTime.localeCompare(a.startTime),
  );
  if (!first) return [];
  const idle =
    own.pv.phase === 'Released'
      ? `is in no use since ${own.pv.phaseSince ?? '?'}, and`
      : 'is new, so nothing shows that its disk was in use. Snapshot';
  const text = `${own.pv.name} ${idle} ${first.id} was taken of another volume of ${claim.namespace}/${claim.name} at ${first.startTime}: that one may have newer data`;
  const choose = `--choose ${claim.namespace}/${claim.name}`;
  const next = [
    `if the snapshot is right, restore it with ebs/restore, as namespace-deleted does: ${choose}=${first.id}`,
    `if the volume is right: ${choose}=${own.cloud?.id ?? own.pv.name}`,
  ];
  return [{ code: 'two-volumes', text, next }];
}

import type { Problem } from '../../inventory/candidate.ts';
import { laterCopies } from '../../inventory/later-life.ts';
import type { Match } from '../../inventory/match.ts';
import type { Situation } from '../../model/action.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';

/** Released before the disaster, as far as that is known: an earlier life of the application may have left it. */
export function isIdle({ claim, own }: Match, { impactAt }: Situation): boolean {
  if (claim.chosen !== undefined || !own?.cloud || own.pv.phase !== 'Released') return false;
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
  const text = `${own.pv.name} is in no use since ${own.pv.phaseSince ?? '?'}, and ${first.id} was taken of another volume of ${claim.namespace}/${claim.name} at ${first.startTime}: that one may have newer data`;
  return [{ code: 'two-volumes', text }];
}

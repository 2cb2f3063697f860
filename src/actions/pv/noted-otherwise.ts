import type { Match } from '../../inventory/match.ts';
import { noteProblems } from '../../inventory/note-problems.ts';
import type { Survey } from '../../inventory/survey.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { CloudVolume } from '../../ports/disks.ts';

/** A claim that is Pending takes a new PersistentVolume at once. So none is made against the note of `ebs/mark`, unless a person names the disk. */
export function blockedByNote(
  found: readonly { readonly match: Match; readonly bare: { readonly disk?: CloudVolume | undefined } }[],
  survey: Survey,
  { impactAt }: Situation,
): Planned | undefined {
  const [first, ...more] = found.flatMap(({ match: { claim }, bare: { disk } }) => {
    if (!disk || claim.chosen !== undefined) return [];
    const choice = `look at what is on ${disk.id}. If it is right: --choose ${claim.namespace}/${claim.name}=${disk.id}`;
    return noteProblems({ cloud: disk }, claim, survey, { impactAt }).map((one) => ({ next: [choice], ...one }));
  });
  if (!first) return undefined;
  const others = more.length > 0 ? ` (and ${more.length} more)` : '';
  return { effect: 'blocked', because: `${first.text}${others}`, next: first.next };
}

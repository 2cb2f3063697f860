import { isMadeAfter, LATELY } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import type { Situation } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';

/** A run keeps its incident start. */
export const START_EARLIER =
  'If the incident began before that, end this run, and start a new one with an earlier --incident-start: drctl abort RUN --because REASON';

/**
 * People often give the time at which they noticed the disaster. Claims that were made again before that time have two old volumes then, and
 * one earlier time answers for all of them. Returns a sentence without its full stop.
 */
export function lateStartText(contested: readonly Match[], { impactAt }: Situation): string | undefined {
  if (impactAt === undefined) return undefined;
  const times = contested.flatMap(({ candidates, live }) => {
    const used = candidates.find(({ pv }) => pv !== undefined && pv.name === live?.volumeName);
    const made = used?.cloud?.createTime ?? used?.pv?.createdAt;
    if (made === undefined || used?.cloud?.snapshotId !== undefined) return [];
    const hasOlder = candidates.some(({ cloud, pv }) => isMadeAfter(made, cloud?.createTime ?? pv?.createdAt));
    const isRecent = !isMadeAfter(made, impactAt) && Date.parse(impactAt) - Date.parse(made) < LATELY;
    return hasOlder && isRecent ? made : [];
  });
  const [first] = times.toSorted();
  return (
    first &&
    `${counted(times.length, 'claim')} got a new volume before the incident start, the first at ${first.slice(0, 19)}Z`
  );
}

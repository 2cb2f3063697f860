import { SECOND } from '../../inventory/lately.ts';
import type { Situation } from '../../model/action.ts';
import { holdMarksIn } from '../../model/hold-mark.ts';
import type { ApplicationFacts } from './survey.ts';

/** How often this step has asked Argo CD to compare an Application. */
export type Requests = (one: ApplicationFacts) => number;

/** A request from before a rest of the run does not count, nor one of another run: a commit may have come since. */
export function requestsOf({ justDone }: Situation): Requests {
  const byUid = Map.groupBy(justDone?.().filter(({ onlyAsks }) => onlyAsks) ?? [], ({ object }) => object.uid);
  return ({ uid }) => byUid.get(uid)?.length ?? 0;
}

/** An Application may have waited for others since its comparison. */
const YOUNG_MS = 30_000;

/**
 * Whether the comparison is recent enough to go by. Argo CD writes down when one began (argo-cd controller/appcontroller.go,
 * processAppRefreshQueueItem), and that of a large repository takes minutes. So the second one may be older: else an unfreeze
 * would ask for ever.
 */
export function isFresh({ refreshing, comparedAt }: ApplicationFacts, requests: number, now: number): boolean {
  if (requests !== 1) return requests > 1;
  return refreshing || comparedAt === undefined || now - comparedAt < YOUNG_MS;
}

/** Argo CD takes a request off when it has compared. If its last comparison is older than the freeze all the same, somebody else took it off. */
export function isComparedSinceFreeze({ comparedAt, annotations }: ApplicationFacts, now: number): boolean {
  // a time that has not come yet was written by a clock that is fast
  const times = Object.values(holdMarksIn(annotations))
    .map(({ at = '' }) => Date.parse(at))
    .filter((at) => at <= now);
  return comparedAt === undefined || times.length === 0 || comparedAt + SECOND >= Math.min(...times);
}

import type { PvFacts } from './persistent-volume.ts';

export const HOUR = 3_600_000;

/** Where nobody said when the disaster began, it was within this time. */
export const LATELY = 7 * 86_400_000;

/** Disks are copied once a day or more often: of one that was given up before, there is no copy of the last days. */
export const RECENT = 2 * 86_400_000;

/**
 * A copy that is newer than this time is of a disk that was still in use at `began`. `copies` are the times of the copies around it: where their job runs
 * once a week, they tell when it last did. All times are in ms since 1970.
 */
export function recentFrom(began: number, copies: readonly number[]): number {
  const lastJob = copies.reduce((last, time) => (time <= began && time > last ? time : last), 0);
  return (lastJob > began - LATELY - RECENT ? lastJob : began) - RECENT;
}

/** The time that a person gives for the beginning is often that at which they noticed: an hour more counts. */
export function isReleasedSince(
  { phaseSince }: Pick<PvFacts, 'phaseSince'>,
  { since, now }: { readonly since?: string; readonly now: number },
): boolean {
  const began = since === undefined ? now - LATELY : Date.parse(since);
  return phaseSince === undefined || Date.parse(phaseSince) + HOUR >= began;
}

/**
 * Whether something was made after the disaster began. A person says that time to the second at best: what was made within that second may well
 * be from before.
 */
export function isMadeAfter(time: string | undefined, start: string | undefined): boolean {
  const began = Date.parse(start ?? '');
  return Date.parse(time ?? '') > (began % 1_000 === 0 ? began + 999 : began);
}

/** Kubernetes cuts its times off to whole seconds. */
export const SECOND = 1_000;

/** Whether the claim may have left this volume before the disaster. Of a Released one without a time, nothing tells that it has not. */
export function mayBeGivenUp({ phase, phaseSince = '' }: PvFacts, impactAt = ''): boolean {
  return phase === 'Released' && !(Date.parse(phaseSince) + SECOND > Date.parse(impactAt));
}

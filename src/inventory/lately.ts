import { STEP_TAG } from '../model/owner-tags.ts';
import type { CloudSnapshot } from '../ports/disks.ts';
import type { PvFacts } from './persistent-volume.ts';

export const HOUR = 3_600_000;

/** Where nobody said when the disaster began, it was within this time. */
export const LATELY = 7 * 86_400_000;

/** Disks are copied once a day or more often: of one that was given up before, there is no copy of the last days. */
export const RECENT = 2 * 86_400_000;

/** A snapshot, as far as its age goes. */
interface Copy {
  /** In ms since 1970. */
  readonly time: number;
  /** The claim or the disk that it was taken of. */
  readonly of: string;
  /** That claim is still there. */
  readonly isLiving?: boolean;
}

/**
 * The copies whose disks may have been in use at `began`, in ms since 1970. Those of the last two days count. A job may also run once a week. That shows in the
 * time between the last two copies of a disk, or in the last copies of the claims that are still there.
 */
export function recentAmong<T>(all: readonly T[], began: number, copyOf: (one: T) => Copy): T[] {
  const before = all
    .map(copyOf)
    .filter(({ time }) => time <= began)
    .toSorted((a, b) => b.time - a.time);
  const lastJob = before.find(({ time, isLiving }) => isLiving && time > began - LATELY - RECENT)?.time ?? began;
  const byOrigin = Map.groupBy(before, ({ of }) => of);
  return all.filter((one) => {
    const { time, of } = copyOf(one);
    const [last, earlier] = byOrigin.get(of) ?? [];
    const period = last && earlier ? Math.min(last.time - earlier.time, LATELY) : 0;
    return time > lastJob - RECENT || time > began - period - RECENT / 2;
  });
}

/** The same for snapshots in the cloud. `living` are the names of the claims that are still there. drctl's own snapshots tell nothing of a job. */
export function recentSnapshots(
  snapshots: readonly CloudSnapshot[],
  began: number,
  living: ReadonlySet<string> = new Set(),
): CloudSnapshot[] {
  return recentAmong(snapshots, began, ({ id, startTime, tags, madeFor: { name = id } }) => ({
    time: Date.parse(startTime),
    ...(STEP_TAG in tags ? { of: id } : { of: name, isLiving: living.has(name) }),
  }));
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

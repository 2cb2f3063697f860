import type { CloudSnapshot, CloudVolume } from '../ports/disks.ts';
import { DISK_MADE_TAG } from './copies.ts';
import { isMadeAfter } from './lately.ts';
import { claimIn } from './strays.ts';

/** What snapshots tell of a disk that a claim had before the incident start. Times are in ms since 1970. */
export interface DiskLife {
  readonly id: string;
  readonly claim: string;
  /** It was made then, or earlier: the first snapshots of a disk that is gone may have expired. */
  readonly first: number;
  /** Its last snapshot. */
  readonly last: number;
}

/** Snapshots of one schedule start a little apart, in any order. In ms. */
export const SLACK = 300_000;

/** By the name of the claim. `disks` are those that are still there. */
export function diskLives(
  snapshots: readonly CloudSnapshot[],
  disks: readonly CloudVolume[],
  impactAt: string | undefined,
): Map<string, DiskLife[]> {
  const there = new Map(disks.map(({ id, createTime }) => [id, createTime]));
  const byDisk = Map.groupBy(
    snapshots.filter(({ isCopied }) => !isCopied),
    ({ volumeId }) => volumeId,
  );
  const all = [...byDisk].flatMap(([id, own]) => {
    const [made] = own.map((one) => there.get(id) ?? one.tags[DISK_MADE_TAG] ?? one.startTime).toSorted();
    const [claim] = own.flatMap((one) => claimIn(one)?.name ?? []);
    const last = Math.max(...own.map(({ startTime }) => Date.parse(startTime)));
    return claim && made && !isMadeAfter(made, impactAt) ? { id, claim, first: Date.parse(made), last } : [];
  });
  return Map.groupBy(all, ({ claim }) => claim);
}

/**
 * Whether the claim may have left this disk for another one of `lives` by the time `until`. `made` is RFC 3339. Without it, either of two disks that
 * were there side by side may be the later one.
 */
export function mayBeReplaced(
  id: string,
  made: string | undefined,
  lives: readonly DiskLife[] = [],
  until = Infinity,
): boolean {
  const own = lives.find((one) => one.id === id);
  return lives
    .filter((other) => other !== own && other.first < until + SLACK)
    .some((other) =>
      made === undefined ? own !== undefined && other.last + SLACK > own.first : other.first > Date.parse(made),
    );
}

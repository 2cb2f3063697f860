import type { OwnedSnapshot } from '../../inventory/disks.ts';
import type { Match } from '../../inventory/match.ts';
import { claimIn } from '../../inventory/strays.ts';

/**
 * Finds the snapshots that can tell something about one claim: its own, and all of the disks that it has or had. They keep their order.
 * So ten thousand claims do not each go through all snapshots.
 */
export function snapshotIndex(all: readonly OwnedSnapshot[]): (match: Match) => OwnedSnapshot[] {
  const numbered = all.map((one, at) => ({ one, at, disk: one.snapshot.isCopied ? undefined : one.snapshot.volumeId }));
  const byClaim = Map.groupBy(numbered, ({ one }) => claimIn(one.snapshot)?.name);
  const byDisk = Map.groupBy(numbered, ({ disk }) => disk);
  return ({ claim, candidates }) => {
    const own = byClaim.get(claim.name) ?? [];
    const disks = new Set([
      ...own.map(({ one }) => one.snapshot.volumeId),
      ...candidates.flatMap(({ cloud }) => cloud?.id ?? []),
    ]);
    const found = new Set([...own, ...[...disks].flatMap((id) => byDisk.get(id) ?? [])]);
    return [...found].toSorted((a, b) => a.at - b.at).map(({ one }) => one);
  };
}

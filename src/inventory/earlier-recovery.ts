import { STEP_TAG } from '../model/owner-tags.ts';
import type { CloudReader, CloudSnapshot, CloudVolume } from '../ports/disks.ts';
import { RECENT } from './lately.ts';
import { claimIn } from './strays.ts';
import type { Survey } from './survey.ts';

/**
 * By the id of a disk: an older disk of the same claim that an earlier recovery had beside it, and whose tags name another cluster.
 * That recovery has most likely put the claim back on the older disk. A disk keeps its cluster tag when it moves, so the tags lead to the wrong one.
 * The trace is that one step of drctl has taken snapshots of both. It takes none of a disk that is surely another cluster's.
 */
export async function rivalsOfEarlierRecovery(
  { cloud: seen }: Pick<Survey, 'cloud'>,
  cloud: CloudReader,
): Promise<ReadonlyMap<string, CloudVolume>> {
  const theirs = Map.groupBy(seen?.elsewhere ?? [], (disk) => claimIn(disk)?.name);
  const pairs = (theirs.size === 0 ? [] : (seen?.volumes ?? [])).flatMap((disk) =>
    (theirs.get(claimIn(disk)?.name ?? '') ?? [])
      .filter(({ createTime }) => Date.parse(createTime) < Date.parse(disk.createTime))
      .map((older) => [disk.id, older] as const),
  );
  if (pairs.length === 0) return new Map();
  const from = [...new Set(pairs.flatMap(([id, older]) => [id, older.id]))];
  const taken = Map.groupBy(await cloud.snapshots({ from, tagged: STEP_TAG }), ({ volumeId }) => volumeId);
  const of = (id: string) => taken.get(id) ?? [];
  return new Map(
    pairs.filter(([id, older]) => of(id).some((one) => of(older.id).some((other) => isOneRun(one, other)))),
  );
}

/** The tag names no run, and two clusters may have had targets of one name. A run may have paused between two snapshots. */
function isOneRun(one: CloudSnapshot, other: CloudSnapshot): boolean {
  const apart = Math.abs(Date.parse(one.startTime) - Date.parse(other.startTime));
  return one.tags[STEP_TAG] === other.tags[STEP_TAG] && apart < RECENT;
}

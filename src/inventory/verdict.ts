import { isUnfinished } from './disks.ts';
import { isReleasedSince, isMadeAfter, LATELY } from './lately.ts';
import { isMadeByStep } from './made-by-step.ts';
import type { InventoryRow } from './inventory.ts';
import type { PvFacts } from './persistent-volume.ts';
import type { Survey } from './survey.ts';
import { notedClaimOf } from './noted-disks.ts';

/** What somebody who has lost data wants to know of a disk. */
export type DiskState = 'has the data' | 'new' | 'missing' | "another cluster's" | 'in doubt';

export interface DiskVerdict {
  readonly state: DiskState;
  /** What was looked at. */
  readonly because: string;
}

interface When {
  /** RFC 3339: when the disaster began, if anybody said so. */
  readonly impactAt?: string;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** Ids of disks that are copies of empty ones. */
  readonly copies: ReadonlySet<string>;
  /** By the id of a copy that was made since the incident start, or lately: the other clusters whose data its snapshot has. */
  readonly foreign?: ReadonlyMap<string, readonly string[]>;
  /** By the id of a disk: why another disk or snapshot may have the data of its claim. */
  readonly rivals?: ReadonlyMap<string, string>;
  /** By the id of a disk: a snapshot of another disk of its claim, which may have better data. */
  readonly later: ReadonlyMap<string, { readonly id: string }>;
  /** By the id of a disk that began empty shortly before the incident start: a snapshot of the disk that its claim had before. */
  readonly earlier?: ReadonlyMap<string, { readonly id: string }>;
}

/** Of each volume that was seen, in the order of `rows`. Nobody looks into a disk: what EC2 tells of it decides. */
export function verdictsOf(
  rows: readonly InventoryRow[],
  { cloud, volumes, strayed = [] }: Survey,
  when: When,
): DiskVerdict[] {
  const idle = new Map(
    volumes.flatMap((pv) => (isIdleSince(pv, when) ? [[pv.name, pv.phaseSince ?? ''] as const] : [])),
  );
  const disks = new Map([...(cloud?.volumes ?? []), ...(cloud?.elsewhere ?? [])].map((one) => [one.id, one]));
  const noted = new Set(cloud?.noted?.map(({ id }) => id));
  const theirs = new Set(cloud?.elsewhere?.map(({ id }) => id));
  const untimed = when.impactAt === undefined ? '; --incident-start tells which is new' : '';
  const unless = cloud?.isNameless ? '. That may be this cluster: drctl does not know its name' : '';
  const unclear = new Set(cloud?.unclear);
  const isNew = ({ volume, made }: InventoryRow): boolean =>
    (disks.get(volume)?.snapshotId === undefined || when.copies.has(volume)) && isMadeAfter(made, when.impactAt);
  const older = Map.groupBy(
    rows.filter((one) => one.claim !== '' && one.certainty !== 'gone' && !isNew(one)),
    ({ claim }) => claim,
  );
  return rows.map((row): DiskVerdict => {
    const { volume, claim, certainty, made, taggedOwner } = row;
    const disk = disks.get(volume);
    if (certainty === 'gone') return { state: 'missing', because: 'EC2 has no such volume' };
    if (disk && theirs.has(volume))
      return {
        state: "another cluster's",
        because: `made for ${taggedOwner === '-' ? '' : `${taggedOwner} in `}cluster ${disk.clusters.join(' and ')}${unless}`,
      };
    if (!disk && noted.has(volume)) return { state: 'in doubt', because: 'only a note of drctl names this claim' };
    if (!disk) return { state: 'in doubt', because: 'no cloud was asked about it' };
    if (isUnfinished(disk)) return { state: 'in doubt', because: `its state in EC2 is ${disk.state}` };
    const taken = strayed.find(({ name }) => name === row.pv)?.claim;
    if (taken) return { state: 'in doubt', because: `claim ${taken.namespace}/${taken.name} has it now` };
    const later = when.later.get(volume);
    if (isNew(row)) {
      const more = later && !older.has(claim) ? `. ${later.id} is of an earlier disk` : '';
      return { state: 'new', because: `made after the incident start; it may hold newer data${more}` };
    }
    if (taggedOwner !== '-' && claim !== '' && taggedOwner !== claim)
      return { state: 'in doubt', because: `made for ${taggedOwner}` };
    const from = when.foreign?.get(volume);
    if (from) return { state: 'in doubt', because: `a copy of data of cluster ${from.join(' and ')}` };
    const others = (older.get(claim)?.length ?? 1) - 1;
    const hint =
      unclear.has(volume) && disk.clusters.length > 0 ? `; of cluster ${disk.clusters.join(' and ')}` : untimed;
    if (others > 0) return { state: 'in doubt', because: `one of ${others + 1} for this claim${hint}` };
    const seen = notedClaimOf(disk);
    if (seen && claim !== '' && claim !== `${seen.namespace}/${seen.name}`)
      return { state: 'in doubt', because: `drctl has seen claim ${seen.namespace}/${seen.name} on it` };
    if (unclear.has(volume) && disk.clusters.length > 0)
      return { state: 'in doubt', because: `made for cluster ${disk.clusters.join(' and ')}` };
    if (later) return { state: 'in doubt', because: `${later.id} is of a later one` };
    const earlier = when.earlier?.get(volume);
    if (earlier) return { state: 'in doubt', because: `began empty; ${earlier.id} is of the disk before it` };
    const rival = when.rivals?.get(volume);
    if (rival !== undefined) return { state: 'in doubt', because: rival };
    const since = idle.get(row.pv);
    if (since !== undefined && !isReleasedSince({ phaseSince: since }, { since: when.impactAt ?? '', now: when.now }))
      return { state: 'in doubt', because: `without a claim since ${since.slice(0, 16).replace('T', ' ')}Z` };
    // people give the time at which they noticed
    if (since !== undefined && disk.snapshotId === undefined)
      return {
        state: 'has the data',
        because: `lost its claim at ${since.slice(11, 16)}Z, just before the incident start`,
      };
    // a snapshot may be of an empty disk, unless a step has judged it
    if (when.impactAt === undefined && Date.parse(made) > when.now - LATELY && !isMadeByStep(disk))
      return { state: 'in doubt', because: 'young; when did it begin? (--incident-start)' };
    if (disk.snapshotId !== undefined) return { state: 'has the data', because: `restored from ${disk.snapshotId}` };
    return {
      state: 'has the data',
      because: when.impactAt === undefined ? 'the only one, and old' : 'from before the disaster',
    };
  });
}

/** Released before the disaster: its claim was deleted before, too. */
function isIdleSince({ phase, phaseSince }: PvFacts, { impactAt }: When): boolean {
  if (phase === 'Bound' || phaseSince === undefined || impactAt === undefined) return false;
  return Date.parse(phaseSince) + 1_000 < Date.parse(impactAt);
}

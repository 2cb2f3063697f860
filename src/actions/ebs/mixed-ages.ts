import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { listAt, textAt } from '../../inventory/fields.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { siblingsOf, surplusOf } from '../../inventory/operators/members.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';

interface Restored {
  readonly claim: ExpectedClaim;
  readonly snapshot: CloudSnapshot;
  /** Where somebody else has made the disk already. */
  readonly disk?: CloudVolume;
}

/** A claim that still has its old volume. */
interface Kept {
  readonly name: string;
  /** Absent: it is no disk of EC2. */
  readonly id?: string;
  /** Its data was copied after the incident start. */
  readonly isCopy?: true;
  /** RFC 3339: when the volume lost its claim. */
  readonly releasedAt?: string | undefined;
}

interface Seen {
  readonly survey: Survey;
  readonly objects: readonly KubeObject[];
  /** By the name of a claim: the disk that a choice or the manifests give it. */
  readonly named: ReadonlyMap<string, CloudVolume>;
  /** All claims that get data from a snapshot, whoever makes the disk. */
  readonly all: readonly Restored[];
}

interface Conflict extends Restored {
  readonly because: string;
  readonly next: readonly string[];
}

/**
 * Older data on one claim can harm the newer data of its database. `blocked` until a person has chosen that snapshot, or has accepted a disk
 * that somebody made from it. The harm is then among the `warnings`. `disks` are the old disks in EC2, by claim.
 */
export function mixedAges(
  restored: readonly Restored[],
  disks: ReadonlyMap<string, { readonly id: string }>,
  seen: Seen,
  situation: Situation,
): { readonly blocked?: Planned; readonly warnings: readonly string[] } {
  const { objects } = seen;
  const kept = keptIn(restored, disks, seen, situation);
  const databases = objects.filter(
    (one) => operatorOf(one) && restored.some(({ claim }) => operatorOf(one)?.marksOf(one, claim.name)),
  );
  // a snapshot of after the incident start has all that its disk had
  const isWhole = ({ snapshot }: Restored): boolean =>
    !snapshot.isCopied && isMadeAfter(snapshot.startTime, situation.impactAt);
  const whole = seen.all
    .filter(isWhole)
    .map(({ claim, disk }): Kept => ({ name: claim.name, isCopy: true, ...(disk && { id: disk.id }) }));
  const all = databases.flatMap((database) => [
    ...conflictsIn(database, restored.filter(isWhole), kept, objects),
    ...conflictsIn(
      database,
      restored.filter((one) => !isWhole(one)),
      [...kept, ...whole],
      objects,
    ),
  ]);
  const warnings = [
    ...all.slice(0, 1).map(({ because }) => because),
    ...databases.flatMap(archiveText),
    ...(all.length > 0 ? [] : memberText(restored, kept, objects)),
  ];
  const open = all.filter((one) => one.claim.chosen !== one.snapshot.id && !isOverridden(guardOf(one), situation));
  const [first] = open;
  if (!first) return { warnings };
  const stop = { effect: 'blocked', because: first.because, next: first.next, lasting: true } as const;
  // a choice of the snapshot would make a second disk, and leave the one that is there unused
  if (first.disk) return { warnings, blocked: { ...stop, guards: [guardOf(first)] } };
  const flags = new Set(open.map(({ claim, snapshot }) => `--choose ${claim.namespace}/${claim.name}=${snapshot.id}`));
  const next = [...first.next, `to take the snapshot as it is: ${[...flags].join(' ')}`];
  return { warnings, blocked: { ...stop, next } };
}

function guardOf({ claim, snapshot }: Restored): Guard {
  const object = `${claim.namespace}/${claim.name}`;
  return {
    name: 'older-data',
    object,
    evidence: digestOf([snapshot.id]),
    overridable: true,
    means: 'To take the restored disk as it is',
  };
}

function keptIn(
  restored: readonly Restored[],
  disks: ReadonlyMap<string, { readonly id: string }>,
  { survey: { volumes }, objects, named }: Seen,
  { impactAt }: Situation,
): Kept[] {
  const released = new Map(
    volumes.flatMap(({ phase, handle, phaseSince }) => (phase === 'Released' ? [[handle, phaseSince] as const] : [])),
  );
  const dumped = objects.filter(({ kind }) => kind === 'PersistentVolume').map(pvFactsOf);
  const others = [...volumes, ...dumped].flatMap(({ claim, handle, createdAt }): Kept[] =>
    claim &&
    claim.namespace === restored[0]?.claim.namespace &&
    !ec2VolumeIdOf(handle) &&
    !isMadeAfter(createdAt, impactAt)
      ? [{ name: claim.name, releasedAt: released.get(handle) }]
      : [],
  );
  const replaced = new Set(restored.map(({ claim }) => claim.name));
  const old = new Map([...[...named].filter(([, disk]) => !isMadeAfter(disk.createTime, impactAt)), ...disks]);
  return [...[...old].map(([name, { id }]) => ({ name, id, releasedAt: released.get(id) })), ...others].filter(
    ({ name }) => !replaced.has(name),
  );
}

function conflictsIn(
  database: KubeObject,
  restored: readonly Restored[],
  kept: readonly Kept[],
  objects: readonly KubeObject[],
): Conflict[] {
  const { harmOfOlder, marksOf } = operatorOf(database) ?? {};
  const own = kept.filter(({ name }) => marksOf?.(database, name));
  return restored
    .filter(({ claim }) => marksOf?.(database, claim.name))
    .flatMap((one) => [
      ...own.flatMap((other) => {
        const harm = harmOfOlder?.(database, [one.claim.name, other.name], objects);
        const next = [`look for its disk: drctl volumes --namespace ${one.claim.namespace}`];
        return harm === undefined ? [] : { ...one, because: `${factsOf(database, one, other)}. ${harm}`, next };
      }),
      ...staleLeader(database, one, own),
    ]);
}

/**
 * Patroni's record of the leader goes with the database, so the member that starts first can become the leader. The others then follow it, and
 * `pg_rewind` takes from them what it does not have (patroni#2175).
 */
function staleLeader(database: KubeObject, one: Restored, kept: readonly Kept[]): Conflict[] {
  const turnOf = ({ name }: { readonly name: string }): number =>
    operatorOf(database)?.turnOf?.(database, name) ?? Infinity;
  const [first] = kept.filter((other) => turnOf(other) < Infinity).toSorted((a, b) => turnOf(a) - turnOf(b));
  if (!first || turnOf(one.claim) === Infinity || first.id === one.snapshot.volumeId) return [];
  const isFirst = turnOf(one.claim) <= turnOf(first);
  if (!isFirst && !isBefore(first, one)) return [];
  const { namespace, name } = one.claim;
  const because = `${factsOf(database, one, first)}. If the member with the older data starts first, it can become the leader of ${database.kind} ${database.metadata.name}, and the other one loses what is newer`;
  const copy = [
    `if ${first.name} has the newer data, copy its disk: aws ec2 create-snapshot --volume-id ${first.id ?? ''}`,
    `then name the new snapshot: --choose ${namespace}/${name}=SNAPSHOT`,
  ];
  return [
    {
      ...one,
      because,
      next:
        isFirst && first.id !== undefined ? copy : [`see the age of each disk: drctl volumes --namespace ${namespace}`],
    },
  ];
}

/** Nothing tells for sure which has the newer data: a disk may be of a member that was removed long ago. */
function factsOf(database: KubeObject, one: Restored, other: Kept): string {
  const { claim, snapshot } = one;
  return [
    `Claim ${claim.namespace}/${claim.name} has a snapshot of ${snapshot.startTime}, and ${other.name} ${other.isCopy ? 'has one of after the incident start' : 'still has its disk'}`,
    ...(isBefore(other, one)
      ? [`That disk lost its claim at ${other.releasedAt ?? ''}, BEFORE the snapshot, and may have the older data`]
      : []),
    ...(surplusOf(database, [other.name]).length > 0 ? [`The manifest has no member for ${other.name}`] : []),
  ].join('. ');
}

function isBefore({ releasedAt = '' }: Kept, { snapshot }: Restored): boolean {
  return Date.parse(releasedAt) < Date.parse(snapshot.startTime);
}

function archiveText(database: KubeObject): string[] {
  return operatorOf(database)?.mayArchive?.(database)
    ? [
        `${database.kind} ${database.metadata.name} may have NEWER data in its WAL archive, which drctl does not read. Restore from that, or keep a copy: the old database may write over it`,
      ]
    : [];
}

/** A warning where the volumes of one member would be of different moments, such as its data and its log. Empty where none would. */
function memberText(restored: readonly Restored[], kept: readonly Kept[], objects: readonly KubeObject[]): string[] {
  const ages = new Map([
    ...kept.map(({ name }) => [name, 'now'] as const),
    ...restored.map(({ claim, snapshot }) => [claim.name, snapshot.startTime] as const),
  ]);
  const owners = objects.filter((one) => operatorOf(one) ?? templatesOf(one).length > 1);
  for (const owner of owners)
    for (const [name, age] of ages) {
      const other = besideOf(owner, name, objects).find((one) => (ages.get(one) ?? age) !== age);
      if (other !== undefined)
        return [`${name} and ${other} are used together, and get data of different moments: it may not fit together`];
    }
  return [];
}

function templatesOf(set: KubeObject): string[] {
  return listAt(set, 'spec', 'volumeClaimTemplates').map(
    (one) => `${textAt(one, 'metadata', 'name') ?? ''}-${set.metadata.name}-`,
  );
}

function besideOf(owner: KubeObject, claim: string, objects: readonly KubeObject[]): readonly string[] {
  if (operatorOf(owner)) return siblingsOf(owner, claim, objects);
  const all = templatesOf(owner).map((stem) => `${stem}${claim.split('-').at(-1) ?? ''}`);
  return all.includes(claim) ? all : [];
}

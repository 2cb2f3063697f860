import { z } from 'zod';
import { claimFactsOf } from '../../inventory/claim.ts';
import { isAssumed } from '../../inventory/disk-owner.ts';
import { counted } from '../../model/counted.ts';
import { currentTag } from '../../model/old-names.ts';
import { commandLine } from '../../model/quote.ts';
import { sourcesOf } from '../../inventory/copies.ts';
import { snapshotsOfNamespace, type Disk, type NamespaceDisks } from '../../inventory/disks.ts';
import { isRestored } from '../../inventory/new-volumes.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import { notedClaimOf, otherProtectorOf } from '../../inventory/noted-disks.ts';
import { claimIn } from '../../inventory/strays.ts';
import { unlessForbidden } from '../../inventory/unless-forbidden.ts';
import { HOLD_TAG, LAST_CLAIM_TAG, RAW, STEP_TAG, USED_AS_TAG } from '../../model/owner-tags.ts';
import { defineAction, type Planned, type Situation } from '../../model/action.ts';
import { type KubeReader, type ReadWorld, targetTime } from '../../ports/read-world.ts';
import { tagResource } from '../../changes/index.ts';
import { mindOf } from '../minds.ts';
import { claimOf, newNotes, noteOf, tagOf } from './claim-note.ts';
import {
  diskReads,
  disksToProtect,
  doubtsEvidence,
  doubtsOf,
  hasNoVolume,
  onlySnapshots,
  withoutDisks,
} from './disks.ts';
import { goneText, unreservedTexts } from './loose-disks.ts';

const input = z.strictObject({
  namespace: z
    .string()
    .min(1)
    .describe(
      'The volumes of all PVs whose claimRef is in this namespace, and those made for its claims whose PV is gone',
    ),
  state: z.enum(['held', 'released']).default('held').describe('held: tagged; released: the tag is taken away'),
});

type Input = z.infer<typeof input>;

interface Seen extends NamespaceDisks {
  readonly only?: readonly string[];
  /** Ids of the disks whose claims are being deleted. */
  readonly going: readonly string[];
  /** Ids of disks that were copied. A claim uses the copy. */
  readonly copied: readonly string[];
  /** Where the namespace has no volume any more: how many snapshots of its volumes are left. */
  readonly snapshots: number;
  /** Milliseconds, by the clock of the target. */
  readonly now: number;
}

/** On one disk, without those of AWS itself (EC2 user guide, "Tag restrictions"). */
const MOST_TAGS = 50;

const BESIDE = ' beside ';

/**
 * Says on each EC2 volume that it must not be touched: a volume whose claim is gone looks unused to everybody who tidies up.
 * The tag is advisory: it only stops tools and people that look for it. Only what is surely this cluster's is tagged.
 */
export const ebsMark = defineAction<ReadWorld, Input, Seen>({
  name: 'ebs/mark',
  summary: 'Tag each volume as being recovered, so that nobody deletes it',
  kind: 'converge',
  input,
  establishes: 'mark',
  mayProtect: ({ state }) => state === 'held',
  undoneBy: (given) =>
    given['state'] === 'released' ? undefined : { uses: 'ebs/mark', with: { ...given, state: 'released' } },
  touches: ({ namespace }) => [
    { endpoint: 'aws', verbs: ['CreateTags', 'DeleteTags'], kinds: ['Volume'], worst: 'safe' },
    ...diskReads(namespace),
  ],
  observe,
  plan,
});

async function observe({ namespace, state }: Input, world: ReadWorld, situation: Situation, only?: readonly string[]) {
  const found = await disksToProtect(namespace, world, situation, only);
  const used = found.disks.flatMap(({ pv, volume }) => (state === 'released' && pv?.phase === 'Bound' ? volume : []));
  const copied = [...(await sourcesOf(used, world.cloud)).values()].flatMap(({ disk }) => disk ?? []);
  const snapshots =
    state === 'held' && !only && hasNoVolume(found)
      ? (await snapshotsOfNamespace(namespace, [], world, situation)).length
      : 0;
  const leaving = used.length > 0 ? await leavingClaims(namespace, world.kube(situation.endpoint)) : new Set();
  const going = found.disks.flatMap(({ pv, volume }) => (leaving.has(pv?.claim?.name) ? volume.id : []));
  return { ...found, going, copied, snapshots, now: targetTime(world), ...(only && { only }) };
}

/** Names of the claims that are being deleted, alone or with their namespace. They stay Bound until their pods end. */
async function leavingClaims(namespace: string, kube: KubeReader): Promise<ReadonlySet<string | undefined>> {
  const [place, claims] = await Promise.all([
    unlessForbidden(kube.get({ apiVersion: 'v1', kind: 'Namespace', name: namespace }), undefined),
    kube.facts('v1', 'PersistentVolumeClaim', { namespace }, claimFactsOf),
  ]);
  const isAll = place?.metadata.deletionTimestamp !== undefined;
  return new Set(claims.flatMap(({ name, terminating }) => (isAll || terminating ? name : [])));
}

function plan(given: Input, seen: Seen, situation: Situation): Planned {
  const { disks, gone, drivers, only, copied, snapshots, now } = seen;
  if (snapshots > 0) return onlySnapshots(given.namespace, snapshots);
  const isHold = given.state === 'held';
  const doubts = isHold ? doubtsOf(disks, 'cluster unknown, not tagged') : '';
  const evidence = isHold ? doubtsEvidence(disks) : [];
  const near = disks.filter(({ owner }) => owner.is !== 'other');
  if (near.length + gone.length === 0 && !isHold)
    return { effect: 'satisfied', because: `no volume of ${given.namespace} is on EC2` };
  if (near.length + gone.length === 0 && only === undefined)
    return withoutDisks(given.namespace, drivers, doubts, disks);
  const tagged = near.filter((disk) => (isHold ? mayHold(disk, situation) : isHeld(disk, situation)));
  const going = new Set(seen.going);
  const used = near.filter(({ pv, volume }) => pv?.phase === 'Bound' && !going.has(volume.id));
  const home = new Map(used.map((disk) => [claimOf(disk), disk.volume]));
  // a copy does not have what was written after its snapshot
  const isAhead = ({ volume, pv }: Disk): boolean => pv?.phase !== 'Bound' && copied.includes(volume.id);
  const isFree = (disk: Disk): boolean =>
    isOver(disk, home.get(claimOf(disk)), situation) && !isAhead(disk) && !isLent(disk, given.namespace);
  const wrong = tagged.filter((disk) => isHold || isFree(disk));
  const off = isHold ? wrong : wrong.filter((disk) => mayLetGo(disk, situation));
  const others = wrong.length - off.length;
  const waiting = tagged.length - wrong.length;
  const restored = isHold
    ? near.filter(({ owner, volume }) => owner.is === 'target' && !tagOf(volume)).length - off.length
    : 0;
  const left = [
    restored === 0 ? '' : `; not tagged: ${counted(restored, 'volume')} restored since the incident start`,
    others === 0 ? '' : `; ${others} more stay tagged for the run beside this one`,
    waiting === 0
      ? ''
      : `; ${waiting} whose claims have no volume, or a newer one, keep the tag: their data may still be needed`,
  ].join('');
  const count = isHold
    ? near.filter(({ owner, volume }) => owner.is === 'target' && tagOf(volume)).length + off.length
    : near.filter(({ volume }) => !tagOf(volume)).length + off.length;
  const { items: notes, warning } = newNotes(isHold ? near : [], given.namespace, { ...situation, now });
  const kept = isHold ? [] : tagged.filter((disk) => !isFree(disk));
  const notice = mindOf(
    isHold ? warning : keptText(kept),
    ...(isHold
      ? [goneText(gone, given.namespace), ...unreservedTexts(near, given.namespace), untaggedText(disks)]
      : [ofOthersText(near, situation)]),
  );
  const mind = { ...notice, ...againstUndo(kept) };
  if (off.length === 0 && notes.length > 0)
    return {
      effect: 'changes',
      items: notes,
      ...mind,
      because: `the note on ${counted(notes.length, 'volume')} names another claim`,
    };
  if (off.length === 0)
    return {
      effect: 'satisfied',
      ...mind,
      because: `${count} volumes ${isHold ? 'have the' : 'have no'} do-not-delete tag${left}${doubts}`,
    };
  const items = off.map((disk) => ({
    key: disk.volume.id,
    changes: [changeOf(disk, given.namespace, markOf(situation))],
    ready: 1,
    because: `${disk.volume.id} of claim ${claimOf(disk)}: ${isHold ? 'nobody shall delete it' : 'its recovery is over'}`,
  }));
  const because = `${items.length} of ${count} volumes ${isHold ? 'lack' : 'still have'} the do-not-delete tag${left}${doubts}`;
  return {
    effect: 'changes',
    items: [...items, ...notes],
    because,
    ...mind,
    ...(waiting > 0 && { isPartial: true as const }),
    ...(evidence.length > 0 && { evidence }),
  };
}

/** The claim may have been deleted on purpose. Then only a person can end the protection of its disk. */
function keptText(disks: readonly Disk[]): string | undefined {
  const [first, ...more] = disks.toSorted((a, b) => Number(isBorrowed(a)) - Number(isBorrowed(b)));
  if (!first) return undefined;
  const { id } = first.volume;
  const kept = more.length === 0 ? '1 volume keeps' : `${more.length + 1} volumes keep`;
  const others = more.length === 0 ? '' : `, and ${more.length} more that drctl volumes lists`;
  if (isBorrowed(first))
    return `${kept} the do-not-delete tag: claim ${claimOf(first)} uses ${id}, whose tags name another claim${more.length === 0 ? '' : ` (and ${more.length} more like it)`}. If that is as it should be: ${untagLine(first.volume)}`;
  return `${kept} the do-not-delete tag, because no claim is back on that data: ${id} of claim ${ownerOfData(first)}${others}. If nobody needs its data any more: ${untagLine(first.volume)}`;
}

/** A claim of another namespace uses it. It may be a copy: Velero gives that the tags of its original. */
function isBorrowed(disk: Disk): boolean {
  const tagged = claimIn(disk.volume);
  return (
    disk.pv?.phase === 'Bound' &&
    ownerOfData(disk) === claimOf(disk) &&
    tagged !== undefined &&
    tagged.namespace !== disk.pv?.claim?.namespace
  );
}

function againstUndo([first, ...more]: readonly Disk[]): { readonly ifAtOnce?: string } {
  if (!first) return {};
  const others = more.length === 0 ? '' : ` (and ${more.length} more)`;
  const fact = isBorrowed(first)
    ? `claim ${claimOf(first)} uses ${first.volume.id}, whose tags name another claim`
    : `no claim is back on ${first.volume.id} of claim ${ownerOfData(first)}`;
  return {
    ifAtOnce: `${fact}${others}. If this undo takes its tags off, that disk has no protection, and drctl may not find it again`,
  };
}

/** The title of the step may say that every volume gets the tag. */
function untaggedText(disks: readonly Disk[]): string | undefined {
  const assumed = disks.flatMap(({ volume, owner }) => (isAssumed(owner) ? volume.id : []));
  const [first, ...more] = [
    ...disks.flatMap(({ volume, owner }) => (owner.is === 'unclear' ? volume.id : [])),
    ...assumed,
  ];
  if (first === undefined) return undefined;
  const names = `${first}${more.length === 0 ? '' : ` and ${more.length} more`}`;
  const each = more.length === 0 ? '' : 'Check each of them; drctl volumes lists them. ';
  const isNamed = disks.some(({ volume, owner }) => owner.is === 'unclear' && volume.clusters.length > 0);
  const taken = isNamed
    ? 'To tag the disks of a cluster that this one has replaced, run this with --lost-cluster NAME. '
    : '';
  const theirs =
    assumed.length === 0
      ? ''
      : `Probably of another cluster, by the tags: ${assumed.length} of these. A recovery takes no snapshot of such a disk. `;
  return `NOT tagged, since nobody can tell its cluster: ${names}. ${theirs}${taken}${each}If it is yours, and has no snapshot yet: ${commandLine(['aws', 'ec2', 'create-snapshot', '--volume-id', first])}`;
}

/**
 * Whether `disk` may lose its tag. `used` is the disk that its claim is on. `used` counts only if it was made for that claim: Kubernetes gives out
 * any volume that is free, and drctl then tags that one too. If `used` was made later, it does not have all the data of `disk`, unless `disk`
 * began empty in the disaster. `disk` also keeps its tag while its note names one claim, and another claim uses it.
 */
function isOver(disk: Disk, used: Disk['volume'] | undefined, { impactAt }: Situation): boolean {
  const { volume, pv } = disk;
  if (!used) return false;
  if (used.id === volume.id) return ownerOfData(disk) === claimOf(disk) || pv?.movedFrom !== undefined;
  const { namespace = '', name = '' } = used.madeFor;
  if (`${namespace}/${name}` !== claimOf(disk) || ownerOfData(disk) !== claimOf(disk)) return false;
  // somebody has restored it for the claim, which is still on a disk that began empty
  if (volume.snapshotId !== undefined && used.snapshotId === undefined && pv?.phase !== 'Released') return false;
  // it began empty in the disaster, and the claim has been restored since
  if (volume.snapshotId === undefined && used.snapshotId !== undefined && isMadeAfter(volume.createTime, impactAt))
    return true;
  return Date.parse(used.createTime) <= Date.parse(volume.createTime);
}

/** The claim that its note names. Without a note: the claim that is on it, or the one in its tags if its volume is Released. */
function ownerOfData(disk: Disk): string {
  const noted = notedClaimOf(disk.volume) ?? (disk.pv?.phase === 'Released' ? claimIn(disk.volume) : undefined);
  return noted ? `${noted.namespace}/${noted.name}` : claimOf(disk);
}

/** Somebody looks at it from another namespace: its own claim is not back on it. That holds whichever of the two namespaces the step is for. */
function isLent({ pv, volume }: Disk, namespace: string): boolean {
  if (!pv?.claim || pv.movedFrom !== undefined) return false;
  const homes = [notedClaimOf(volume), claimIn(volume)].flatMap((one) => one?.namespace ?? []);
  return pv.claim.namespace !== namespace || (homes.length > 0 && !homes.includes(namespace));
}

/** No one takes a volume that was just restored for a leftover, unless it has lost its claim again. */
function mayHold({ volume, owner, pv }: Disk, situation: Situation): boolean {
  return (
    owner.is === 'target' && tagOf(volume) === undefined && (pv?.phase === 'Released' || !isRestored(volume, situation))
  );
}

/** A mark of this target counts also where the cluster of the disk has become unclear. */
function isHeld(disk: Disk, situation: Situation): boolean {
  const [, mark] = tagOf(disk.volume) ?? [];
  const isOwn = disk.owner.is === 'target' && otherProtectorOf(disk.volume, situation) === undefined;
  return mark !== undefined && (isOwn || mark.startsWith(`${situation.target}/`));
}

function ofOthersText(disks: readonly Disk[], situation: Situation): string | undefined {
  const [first, ...more] = disks.filter((disk) => disk.pv && otherProtectorOf(disk.volume, situation));
  if (!first) return undefined;
  const others = more.length === 0 ? '' : ` and ${more.length} more`;
  return `Target ${otherProtectorOf(first.volume, situation) ?? ''} has tagged ${first.volume.id}${others}, so that tag stays. End the protection on that target. If that target no longer exists: ${untagLine(first.volume)}`;
}

function untagLine(volume: Disk['volume']): string {
  const keys = Object.keys(marksOn(volume)).map((key) => `Key=${key}`);
  return commandLine(['aws', 'ec2', 'delete-tags', '--resources', volume.id, '--tags', ...keys]);
}

/** A run that goes beside another (`--alongside`) says so: neither takes away what the other has tagged. */
function markOf({ address, beside }: Situation): string {
  return beside === undefined ? address : `${address}${BESIDE}${beside}`;
}

function mayLetGo({ volume }: Disk, { run, beside }: Situation): boolean {
  const [, of] = (tagOf(volume)?.[1] ?? '').split(BESIDE);
  return beside === undefined ? of === undefined || of !== run : of === beside;
}

/** What this action has put on a disk. A disk that drctl has made got the note of its use from its snapshot, and keeps it. */
function marksOn({ tags }: Disk['volume']): Record<string, string> {
  const keys = [HOLD_TAG, LAST_CLAIM_TAG, ...(STEP_TAG in tags ? [] : [USED_AS_TAG])];
  return Object.fromEntries(Object.entries(tags).filter(([key]) => keys.includes(currentTag(key))));
}

function changeOf(disk: Disk, namespace: string, mark: string) {
  const { id, tags } = disk.volume;
  const resource = { kind: 'Volume' as const, id };
  if (tagOf(disk.volume)) {
    const remove = marksOn(disk.volume);
    return tagResource({ resource, remove, before: remove });
  }
  const note = noteOf(disk, namespace);
  // once its PersistentVolume is gone, a raw disk would be taken for a filesystem, and formatted
  const notes = [
    ...(disk.isRaw ? [[USED_AS_TAG, RAW] as const] : []),
    ...(note === undefined ? [] : [[LAST_CLAIM_TAG, note] as const]),
  ];
  const room = MOST_TAGS - 1 - Object.keys(tags).filter((key) => !key.startsWith('aws:')).length;
  const set = { [HOLD_TAG]: mark, ...Object.fromEntries(notes.slice(0, Math.max(0, room))) };
  return tagResource({
    resource,
    set,
    before: Object.fromEntries(Object.keys(set).map((key) => [key, tags[key] ?? null])),
  });
}

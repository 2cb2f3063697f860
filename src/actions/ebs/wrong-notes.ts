import { tagResource } from '../../changes/index.ts';
import { choicesIn } from '../../inventory/choices.ts';
import { type Disk, disksIn, snapshotsOfNamespace } from '../../inventory/disks.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { namedOriginals } from '../../inventory/successors.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { EARLIER_CLAIM_TAG, LAST_CLAIM_TAG, MOVED_TAGS } from '../../model/owner-tags.ts';
import type { CloudReader, CloudVolume, Noted } from '../../ports/disks.ts';
import type { ReadWorld } from '../../ports/read-world.ts';

/** A note of `ebs/note-claim` that a later choice has corrected. It would hide the disk from its own claim, and lead this one back to it. */
export interface WrongNote {
  /** The name of the claim that is on another disk now. */
  readonly claim: string;
  /** The id of the disk that it was on. That may be gone. */
  readonly disk: string;
  /** The disk and those of its snapshots that have the note. */
  readonly resources: readonly (Pick<Noted, 'tags'> & { readonly kind: 'Volume' | 'Snapshot'; readonly id: string })[];
}

/** `bound` are the disks that claims are on. A disk that any claim uses keeps its note, and so does one whose data the chosen disk may have. */
export async function wrongNotes(
  namespace: string,
  bound: readonly Disk[],
  pvs: readonly PvFacts[],
  world: ReadWorld,
  situation: Situation,
): Promise<WrongNote[]> {
  const { endpoint, cluster, choices } = situation;
  const names = new Set(Object.keys(choicesIn(namespace, choices)));
  const chosen = new Map(
    bound.flatMap(({ pv, volume }) => (pv?.claim && names.has(pv.claim.name) ? [[pv.claim.name, volume]] : [])),
  );
  if (chosen.size === 0) return [];
  const [disks, snapshots] = await Promise.all([
    disksIn(world.cloud, pvs, { endpoint, cluster, namespace, claims: [...chosen.keys()], ids: [], asked: [] }),
    snapshotsOfNamespace(namespace, pvs, world, situation),
  ]);
  const used = new Set(pvs.flatMap(({ phase, handle }) => (phase === 'Bound' ? ec2VolumeIdOf(handle) : [])));
  const ours = new Set(disks.flatMap(({ volume, owner }) => (owner.is === 'target' ? volume.id : [])));
  const there = new Set(disks.map(({ volume }) => volume.id));
  const noting = (one: Noted & { id: string }, kind: 'Volume' | 'Snapshot', disk: string) => {
    const claim = one.tags[MOVED_TAGS.namespace] === namespace ? one.tags[MOVED_TAGS.name] : undefined;
    return claim === undefined || used.has(disk) ? [] : [{ claim, disk, kind, id: one.id, tags: one.tags }];
  };
  const noted = [
    ...snapshots.flatMap(({ snapshot, owner }) => {
      const { volumeId, isCopied } = snapshot;
      const isOurs = there.has(volumeId) ? ours.has(volumeId) : owner.is === 'target';
      return isOurs && !isCopied ? noting(snapshot, 'Snapshot', volumeId) : [];
    }),
    ...disks.flatMap(({ volume }) => (ours.has(volume.id) ? noting(volume, 'Volume', volume.id) : [])),
  ];
  const wrong = [...Map.groupBy(noted, ({ claim }) => claim)].map(async ([claim, all]) => {
    const now = chosen.get(claim);
    const sources = now && (await lineageOf(now, world.cloud));
    return [...Map.groupBy(all, ({ disk }) => disk)].flatMap(([disk, those]) =>
      !sources || sources.includes(disk) ? [] : { claim, disk, resources: those },
    );
  });
  return (await Promise.all(wrong)).flat();
}

/**
 * The ids of a disk and of all disks from which its data was copied. Undefined where drctl cannot follow the way to its start: a disk or
 * a snapshot is gone, or a snapshot does not name its disk.
 */
async function lineageOf(disk: CloudVolume, cloud: CloudReader): Promise<string[] | undefined> {
  const found = new Map([[disk.id, disk]]);
  // a Map gives what is added while it is read
  for (const one of found.values()) {
    const [snapshot] = one.snapshotId === undefined ? [] : await cloud.snapshots({ ids: [one.snapshotId] });
    if (one.snapshotId !== undefined && (!snapshot || snapshot.isCopied)) return undefined;
    const ids = [...new Set([...namedOriginals(one), ...(snapshot ? [snapshot.volumeId] : [])])];
    const sources = ids.length === 0 ? [] : await cloud.volumes({ ids });
    if (sources.length < ids.length) return undefined;
    for (const source of sources) found.set(source.id, source);
  }
  return [...found.keys()];
}

/** The Changes that take such a note off, and put back what `ebs/mark` had noted before it. */
export function withoutNote({ claim, disk, resources }: WrongNote, namespace: string): Item {
  const note = { [MOVED_TAGS.namespace]: namespace, [MOVED_TAGS.name]: claim };
  const changes = resources.flatMap(({ kind, id, tags }) => {
    const [last, earlier] = [tags[LAST_CLAIM_TAG], tags[EARLIER_CLAIM_TAG]];
    const resource = { kind, id };
    const all = { ...note, ...(earlier !== undefined && { [EARLIER_CLAIM_TAG]: earlier }) };
    const off = tagResource({ resource, remove: all, before: all });
    if (last !== `${namespace}/${claim}` || earlier === undefined) return off;
    // first, since only the note leads to this disk again after a crash
    return [tagResource({ resource, set: { [LAST_CLAIM_TAG]: earlier }, before: { [LAST_CLAIM_TAG]: last } }), off];
  });
  const because = `claim ${namespace}/${claim} is on another disk now`;
  return { key: `${disk} ${claim}`, changes, ready: changes.length, because };
}

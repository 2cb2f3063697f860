import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { isOfOldVolume } from '../../inventory/copies.ts';
import { isThere, type OwnedSnapshot } from '../../inventory/disks.ts';
import type { DumpedClaim } from '../../inventory/dumped-claims.ts';
import { isMadeAfter, mayBeGivenUp } from '../../inventory/lately.ts';
import { ownerOf } from '../../inventory/match.ts';
import { isNewer, isRestored } from '../../inventory/new-volumes.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';
import { looseCopies, type LooseCopy } from '../../inventory/successors.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Situation } from '../../model/action.ts';
import type { CloudReader, CloudSnapshot, CloudVolume } from '../../ports/disks.ts';
import { newestOfEach } from './choose-snapshot.ts';
import { isOwnCopy } from './own-copies.ts';

/**
 * What ties a disk to a claim. `snapshot`: it was taken of that disk, and has the claim's tags. `copy`: it was made from the claim's data.
 * `volume name`: the claim, or its manifest, names a PersistentVolume, and the driver has written that name on it.
 * `earlier`: a dump shows that the claim had left it. That counts only where its later disk is gone.
 * `late copy`: it has the claim's tags, and somebody else has made it since the disaster.
 */
export type Tie =
  'PersistentVolume' | 'manifests' | 'tags' | 'snapshot' | 'copy' | 'late copy' | 'volume name' | 'earlier';

/**
 * A disk with data, or the newest snapshot of one that is gone. `user` is another claim that a PersistentVolume or the manifests
 * give the disk to. `isKnown`: the snapshot is tied to the claim by itself.
 */
export type Holder =
  | { readonly by: Tie; readonly disk: CloudVolume; readonly user?: string }
  | { readonly by: 'gone disk'; readonly snapshot: CloudSnapshot; readonly isKnown: boolean; readonly user?: string };

/** All that may have the last data of one claim. */
export interface Holders {
  readonly claim: ExpectedClaim;
  readonly all: readonly Holder[];
  /** The disk or the PersistentVolume that the manifests give to the claim, where no such disk is there. */
  readonly gone?: string;
}

interface Sources {
  readonly survey: Survey;
  /** All of the cluster. */
  readonly pvs: readonly PvFacts[];
  /** Of all namespaces. */
  readonly dumped: readonly DumpedClaim[];
  /** Dumped volumes that had lost their claims. */
  readonly earlier?: readonly DumpedClaim[];
  readonly snapshots: readonly OwnedSnapshot[];
}

/** A disk, which may be gone, and a claim as `namespace/name`. */
interface Pair {
  readonly id: string;
  readonly of: string;
  readonly by: Tie;
}

/**
 * Follows each trace from the name of a claim: PersistentVolumes, manifests, tags, snapshots, and the copies that were made of these. Claims are
 * left out for which a person has chosen, or whose PersistentVolume shows which disk they had until the disaster.
 */
export async function holdersOf(
  claims: readonly ExpectedClaim[],
  sources: Sources,
  cloud: CloudReader,
  situation: Situation,
): Promise<Holders[]> {
  const { impactAt } = situation;
  const settled = settledIn(sources, situation);
  const open = claims.filter((one) => one.chosen === undefined && !settled.has(keyOf(one)));
  if (open.length === 0 || !sources.survey.cloud) return [];
  const named = pairsIn(sources, situation);
  const keys = new Set(open.map(keyOf));
  const inAccount = await cloud.volumes({});
  const lost = lostVolumesOf(open, sources);
  const byName = [lost, namedByClaims(keys, sources)].flatMap((one) => byVolumeName(one, inAccount, sources.snapshots));
  const own = [...named.filter(({ of }) => keys.has(of)), ...byName];
  const there = new Set(inAccount.filter(isThere).map(({ id }) => id));
  const earlier = earlierPairs(own, sources, there);
  const pairs = [...own, ...copiesOf(own, sources, await looseCopies(inAccount, cloud, impactAt)), ...earlier];
  const disks = await disksAmong(pairs, sources.survey, cloud);
  const left = await snapshotsLeft(pairs.flatMap(({ id }) => (disks.has(id) ? [] : id)), cloud, impactAt); // prettier-ignore
  const known = new Map(sources.snapshots.map(({ snapshot }) => [snapshot.id, ownerOf(snapshot)]));
  // who has a disk now, or had it when the manifests were written, counts more than for whom it was made
  const users = new Map(named.filter(isSaid).toReversed().map(({ id, of }) => [id, of])); // prettier-ignore
  const byClaim = Map.groupBy(pairs, ({ of }) => of);
  return open.map((claim) => {
    const mine = byClaim.get(keyOf(claim)) ?? [];
    const all = [...Map.groupBy(mine, ({ id }) => id)].flatMap(([id, [first]]): Holder[] => {
      const [disk, snapshot] = [disks.get(id), left.get(id)];
      if (!first || (disk && isOfRecovery(disk, situation))) return [];
      const user = isSaid(first) ? undefined : users.get(id);
      if (disk && user === undefined) return [{ by: first.by, disk }];
      if (disk && user !== undefined) return first.by === 'copy' ? [] : [{ by: first.by, disk, user }];
      if (snapshot && user !== undefined && user !== keyOf(claim))
        return first.by === 'copy' ? [] : [{ by: 'gone disk', snapshot, isKnown: false, user }];
      return snapshot ? [{ by: 'gone disk', snapshot, isKnown: known.get(snapshot.id) === keyOf(claim) }] : [];
    });
    const said = mine.filter(({ by }) => by === 'manifests' || by === 'volume name');
    // two dumps may name two disks: a snapshot of the one says nothing of the other
    const missing = said.filter(({ id }) => !disks.has(id));
    const withoutCopy = missing.find(({ id }) => !left.has(id)) ?? missing[0];
    const gone = said.length > 0 ? withoutCopy?.id : unfoundOf(lost.get(keyOf(claim)), all);
    return { claim, all: withoutRestored(all), ...(gone !== undefined && { gone }) };
  });
}

function keyOf({ namespace, name }: Pick<ExpectedClaim, 'namespace' | 'name'>): string {
  return `${namespace}/${name}`;
}

/** A disk that was just made from a snapshot stands for that snapshot, unless another claim has it. */
function withoutRestored(all: readonly Holder[]): Holder[] {
  const used = all.flatMap((one) => (one.by === 'late copy' && one.user === undefined ? one.disk.snapshotId : []));
  return all.filter((one) => 'disk' in one || !used.includes(one.snapshot.id));
}

/** Made since the disaster: empty, or by this step. */
function isOfRecovery(disk: CloudVolume, situation: Situation): boolean {
  const isSince = isMadeAfter(disk.createTime, situation.impactAt);
  return isSince && ((disk.snapshotId ?? disk.clonedFrom) === undefined || isOwnCopy(disk, situation));
}

function isSaid({ by }: Pair): boolean {
  return by === 'PersistentVolume' || by === 'manifests';
}

/** Claims whose PersistentVolume was in use until the disaster, or was made for them since, and is on a disk with data. */
function settledIn({ survey: { volumes, cloud } }: Sources, when: Pick<Situation, 'impactAt'>): Set<string> {
  const filled = cloud?.volumes.filter((one) => isThere(one) && !isNewer({ cloud: one, attachments: [] }, when));
  const ids = new Set(filled?.map(({ id }) => id));
  return new Set(
    volumes.flatMap((pv) => {
      const id = ec2VolumeIdOf(pv.handle);
      return pv.claim && !mayBeGivenUp(pv, when.impactAt) && (id === undefined || ids.has(id)) ? keyOf(pv.claim) : [];
    }),
  );
}

/** The surest first. */
function pairsIn({ survey, pvs, dumped, snapshots }: Sources, when: Situation): Pair[] {
  const pair = (by: Tie, id: string | undefined, of: string | undefined): Pair[] =>
    id === undefined || of === undefined ? [] : [{ by, id, of }];
  return [
    ...pvs.flatMap(({ handle, claim }) => pair('PersistentVolume', ec2VolumeIdOf(handle), claim && keyOf(claim))),
    ...dumped.flatMap((one) => pair('manifests', one.disk, keyOf(one))),
    ...(survey.cloud?.volumes ?? []).flatMap((one) =>
      pair(isRestored(one, when) ? 'late copy' : 'tags', one.id, ownerOf(one)),
    ),
    ...snapshots.flatMap(({ snapshot: one }) =>
      pair('snapshot', one.isCopied ? undefined : one.volumeId, ownerOf(one)),
    ),
  ];
}

/** `there` are the ids of all disks that exist. */
function earlierPairs(own: readonly Pair[], { earlier = [] }: Sources, there: ReadonlySet<string>): Pair[] {
  const withoutDisk = new Set(own.flatMap(({ by, id, of }) => (by === 'manifests' && !there.has(id) ? of : [])));
  return earlier.flatMap(({ disk: id = '', ...claim }): Pair[] =>
    there.has(id) && withoutDisk.has(keyOf(claim)) ? [{ by: 'earlier', id, of: keyOf(claim) }] : [],
  );
}

/** By claim: the PersistentVolume that a driver had made for it, where only the manifest of the claim still names it. */
function lostVolumesOf(claims: readonly ExpectedClaim[], { pvs, dumped }: Sources): Map<string, string> {
  const there = new Set([...pvs.map(({ name }) => name), ...dumped.map(({ volume }) => volume)]);
  return new Map(
    claims.flatMap((one) =>
      one.dumpedOn?.startsWith('pvc-') && !there.has(one.dumpedOn) ? [[keyOf(one), one.dumpedOn]] : [],
    ),
  );
}

/** The same where a claim of the cluster names it: Velero, or a person with a dump, has brought the claim back without its volume. */
function namedByClaims(keys: ReadonlySet<string>, { pvs, dumped, survey }: Sources): Map<string, string> {
  const there = new Set([...pvs.map(({ name }) => name), ...dumped.map(({ volume }) => volume)]);
  return new Map(
    survey.claims.flatMap(({ volumeName, ...claim }) =>
      volumeName !== undefined && !there.has(volumeName) && keys.has(keyOf(claim)) ? [[keyOf(claim), volumeName]] : [],
    ),
  );
}

function byVolumeName(
  lost: ReadonlyMap<string, string>,
  disks: readonly CloudVolume[],
  snapshots: Sources['snapshots'],
): Pair[] {
  const claims = new Map([...lost].map(([of, volume]) => [volume, of]));
  const taken = snapshots.flatMap(({ snapshot }) => (snapshot.isCopied ? [] : { ...snapshot, id: snapshot.volumeId }));
  return [...disks, ...taken].flatMap(({ id, madeFor: { pv = '' } }) => {
    const of = claims.get(pv);
    return of === undefined ? [] : { by: 'volume name', id, of };
  });
}

/** Nothing has the name of that volume. This speaks against a holder only if its tags name another one. */
function unfoundOf(volume: string | undefined, all: readonly Holder[]): string | undefined {
  return all.some((one) => ('disk' in one ? one.disk : one.snapshot).madeFor.pv !== undefined) ? volume : undefined;
}

function copiesOf(pairs: readonly Pair[], { snapshots }: Sources, loose: readonly LooseCopy[]): Pair[] {
  const byDisk = Map.groupBy(pairs, ({ id }) => id);
  const bySnapshot = new Map(snapshots.map(({ snapshot }) => [snapshot.id, ownerOf(snapshot)]));
  return loose.flatMap(({ copy, way, originals }) =>
    [
      ...way.flatMap(({ id }) => bySnapshot.get(id) ?? []),
      ...originals.flatMap((id) => byDisk.get(id) ?? []).map(({ of }) => of),
    ].map((of) => ({ by: 'copy' as const, id: copy.id, of })),
  );
}

/** Those that are there, by id. */
async function disksAmong(pairs: readonly Pair[], seen: Survey, cloud: CloudReader): Promise<Map<string, CloudVolume>> {
  const known = seen.cloud?.volumes ?? [];
  const asked = new Set(known.map(({ id }) => id));
  const ids = [...new Set(pairs.map(({ id }) => id))].filter((id) => !asked.has(id));
  const others = ids.length === 0 ? [] : await cloud.volumes({ ids });
  return new Map([...known, ...others].filter(isThere).map((one) => [one.id, one]));
}

/** By the id of a disk that is gone: its newest snapshot with data from before the disaster, whatever its tags say. */
async function snapshotsLeft(
  gone: readonly string[],
  cloud: CloudReader,
  impactAt: string | undefined,
): Promise<Map<string, CloudSnapshot>> {
  const found = gone.length === 0 ? [] : await cloud.snapshots({ from: [...new Set(gone)] });
  const usable = [...Map.groupBy(found, ({ volumeId }) => volumeId).values()].flatMap((all) =>
    all.filter((one) => ['completed', 'pending'].includes(one.state) && isOfOldVolume(one, all, impactAt)),
  );
  return new Map(newestOfEach(usable).map((one) => [one.volumeId, one]));
}

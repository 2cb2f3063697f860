import type { ClaimFacts } from '../inventory/claim.ts';
import type { Source } from '../inventory/copies.ts';
import type { DumpedClaim } from '../inventory/dumped-claims.ts';
import { claimIn, type Stray } from '../inventory/strays.ts';
import { isThere, taggedSnapshots } from '../inventory/disks.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { ec2VolumeIdOf } from '../inventory/volume-handle.ts';
import type { PodFacts } from '../inventory/workloads.ts';
import type { Finding } from '../model/proof.ts';
import type { CloudReader, CloudVolume } from '../ports/disks.ts';
import { isReleasedSince, LATELY, recentSnapshots } from '../inventory/lately.ts';
import { movedDisksIn, movedDiskText } from '../inventory/work-disks.ts';
import type { KubeReader } from '../ports/read-world.ts';
import { isSince } from './ground.ts';
import { onlyBackedUp } from './only-backed-up.ts';
import { type Scratch, wasScratch } from './scratch.ts';

interface Place {
  readonly namespace: string;
  readonly claims: readonly Pick<ClaimFacts, 'name'>[];
  readonly scratch: readonly Scratch[];
  /** All of the cluster. */
  readonly volumes: readonly PvFacts[];
  /** Those of its volumes. Absent: no cloud was asked. */
  readonly disks: readonly CloudVolume[] | undefined;
  /** Disks of the namespace that no claim has. */
  readonly strays: readonly Stray[];
  /** Claims that PersistentVolumes of the manifests name. */
  readonly dumped: readonly DumpedClaim[];
  /** RFC 3339: when the disaster began, or the run where nobody said that. */
  readonly since: string;
  readonly isSaid: boolean;
  /** RFC 3339: when the run began. */
  readonly began: string | undefined;
  /** Handles of the volumes that this run has set aside: it tells of them itself. */
  readonly setAside: readonly string[];
  /** Claims, with their namespace, that a person has given up. */
  readonly givenUp: readonly string[];
  /** By claim, with its namespace: what a person has chosen for it. */
  readonly choices: Readonly<Record<string, string>>;
  /** By the id of a disk that was made from a snapshot. */
  readonly sources: ReadonlyMap<string, Source>;
  /** Milliseconds since the epoch. */
  readonly now: number;
}

/** What was there before the disaster, and what no claim and no manifest names any more. */
export async function missingFindings(all: Place, cloud: CloudReader, kube: KubeReader): Promise<Finding[]> {
  const lasts = ({ claim }: { readonly claim?: { readonly namespace: string; readonly name: string } }): boolean =>
    claim?.namespace !== all.namespace || !wasScratch(claim.name, all.scratch);
  const dumped = all.dumped.filter((claim) => lasts({ claim }));
  const place = { ...all, dumped, volumes: all.volumes.filter(lasts), strays: all.strays.filter(lasts) };
  return [
    ...youngerThanSaid(place),
    ...leftAside(place),
    ...withoutObject(place),
    ...onlyDumped(place),
    ...onlyObject(place),
    ...(await onlyCopied(place, cloud)),
    ...(await onlyBackedUp(place, kube)),
    ...(await besideRestored(place, cloud)),
  ];
}

/**
 * A disk that was made for a claim which is not there, and whose PersistentVolume is gone. Where those of the other claims went in the disaster
 * too, it was in use like them. Where they did not, somebody may have left it behind long ago: that is told, and holds nothing up.
 */
function withoutObject({ namespace, claims, volumes, disks = [], strays, since, isSaid, now }: Place): Finding[] {
  const there = new Set(claims.map(({ name }) => name));
  const others = volumes.filter(({ claim }) => claim?.namespace === namespace);
  // a volume that somebody made just before the run is no witness of the time before the disaster
  const before = isSaid ? since : new Date(now - LATELY).toISOString();
  const isKept = ({ createdAt = '' }: PvFacts): boolean => !isSince(createdAt, { since: before });
  const old = new Set(disks.flatMap(({ id, createTime }) => (isSince(createTime, { since: before }) ? [] : id)));
  // a standby has old volumes of its own, beside those that were made again for the disks of the lost cluster
  const isOlder = others.some(isKept) && others.every((pv) => isKept(pv) || !old.has(ec2VolumeIdOf(pv.handle) ?? ''));
  return strays
    .filter(({ pv, claim }) => !pv && !there.has(claim.name))
    .map(({ claim: { name }, disk: { id } }) => ({
      state: isOlder ? 'ok' : 'unseen',
      ...(isOlder && {
        exchanged: `Claim ${namespace}/${name} is not back. Its disk ${id} is there, and nothing uses it`,
      }),
      text: `Disk ${id} was made for claim ${namespace}/${name}, which is not there. ${isOlder ? 'The other claims have kept their PersistentVolumes, so it may be left from an earlier time. ' : ''}If it was in use, its data is missing: the run needs a manifest that makes this claim (for a member: enough replicas), and its namespace as a parameter. If the claim has another name now: --choose ${namespace}/NEW-CLAIM=${id}. Look: drctl volumes --namespace ${namespace}`,
      look: `aws ec2 describe-volumes --volume-ids ${id}`,
    }));
}

/** Volumes of the manifests whose claims nobody has made. A program may make one later, as for a user who logs in. */
function onlyDumped({ namespace, claims, volumes, dumped, choices, sources }: Place): Finding[] {
  const there = new Set(claims.map(({ name }) => name));
  const made = new Set(volumes.map(({ name }) => name));
  const users = new Map(
    volumes.flatMap(({ name, handle, phase, claim }) => {
      const own = ec2VolumeIdOf(handle) ?? name;
      if (phase !== 'Bound' || !claim) return [];
      return [own, sources.get(own)?.disk ?? own].map((one) => [one, `${claim.namespace}/${claim.name}`] as const);
    }),
  );
  return dumped
    .filter((one) => one.namespace === namespace && !there.has(one.name))
    .flatMap(({ name, volume, disk }): Finding[] => {
      const user = users.get(disk ?? volume);
      // a person has given it to a claim of another name
      if (user !== undefined && user in choices) return [];
      const unused = made.has(volume)
        ? `. ${volume} of the manifests waits for it, until its program makes the claim. To make it now: --choose ${namespace}/${name}=${volume}`
        : `, and neither is ${volume}, which the manifests have for it`;
      const why =
        user === undefined ? unused : `. The manifests give it ${disk ?? volume}, and claim ${user} has that data now`;
      return [
        { state: 'unseen', text: `Claim ${namespace}/${name} is not there${why}`, look: `kubectl get pv ${volume}` },
      ];
    });
}

/** Made after the time that a person gave, and in use until a later one: the disaster began later, or somebody has set it aside. */
function youngerThanSaid({ namespace, claims, volumes, since, isSaid, now, dumped, givenUp }: Place): Finding[] {
  if (!isSaid) return [];
  const there = new Set([...claims, ...dumped.filter((one) => one.namespace === namespace)].map(({ name }) => name));
  return volumes
    .filter(({ claim, phase }) => phase !== 'Bound' && claim?.namespace === namespace && !there.has(claim.name))
    .filter((pv) => isSince(pv.createdAt ?? '', { since }) && isReleasedSince(pv, { since, now }))
    .map((pv) => ({
      state: givenUp.includes(`${namespace}/${pv.claim?.name ?? ''}`) ? 'ok' : 'unseen',
      text: `${pv.name} was made after ${since}, and used by claim ${namespace}/${pv.claim?.name ?? ''}, which is not there. If the disaster began later, its data is missing`,
      look: `kubectl describe pv ${pv.name}`,
    }));
}

/**
 * Made after the incident start, and used by a claim that is on another volume now. If that time is too early, the newest data is there. An old
 * disk under a new PersistentVolume counts if the claim has left it during the run.
 */
function leftAside({ namespace, claims, volumes, disks, since, isSaid, began, setAside }: Place): Finding[] {
  if (!isSaid) return [];
  const there = new Set(claims.map(({ name }) => name));
  const made = new Map(disks?.filter(isThere).map(({ id, createTime }) => [id, createTime]));
  const told = new Set([
    ...setAside,
    ...volumes.flatMap(({ phase, handle }) => (phase === 'Bound' ? (handle ?? []) : [])),
  ]);
  const isNew = ({ handle }: PvFacts): boolean => isSince(made.get(ec2VolumeIdOf(handle) ?? '') ?? '', { since });
  const onNew = new Set(volumes.flatMap((pv) => (pv.phase === 'Bound' && isNew(pv) ? (pv.claim?.name ?? []) : [])));
  const names = volumes
    .filter(({ claim, phase }) => phase !== 'Bound' && claim?.namespace === namespace && there.has(claim.name))
    // an old disk beside a new one is no leftover: the finding of its claim offers it
    .filter((pv) => isNew(pv) || !onNew.has(pv.claim?.name ?? ''))
    .filter(({ handle = '', createdAt = '', phase, phaseSince = '' }) => {
      const id = ec2VolumeIdOf(handle);
      const isLeft = phase === 'Released' && began !== undefined && isSince(phaseSince, { since: began });
      const madeAt = id === undefined || (isLeft && made.has(id)) ? createdAt : (made.get(id) ?? '');
      return !told.has(handle) && isSince(madeAt, { since });
    })
    .map(({ name }) => name);
  if (names.length === 0) return [];
  const which = `${names.slice(0, 3).join(', ')}${names.length > 3 ? ` and ${names.length - 3} more` : ''}`;
  const text = `If anything was written to ${which} after the incident start, it is still there. No claim uses that data`;
  return [{ state: 'ok', text, exchanged: text }];
}

/** Its PersistentVolume was in use until the disaster, and EC2 does not have the disk any more. */
function onlyObject({ namespace, claims, volumes, disks, since, isSaid, now }: Place): Finding[] {
  if (!disks) return [];
  const there = new Set(claims.map(({ name }) => name));
  const left = new Set(disks.filter(isThere).map(({ id }) => id));
  return volumes.flatMap((pv): Finding[] => {
    const { claim, handle, createdAt = '' } = pv;
    const id = ec2VolumeIdOf(handle);
    if (claim?.namespace !== namespace || there.has(claim.name) || id === undefined || left.has(id)) return [];
    if (isSince(createdAt, { since }) || !isReleasedSince(pv, { now, ...(isSaid && { since }) })) return [];
    const text = `Claim ${namespace}/${claim.name} is not there, and EC2 has no volume ${id}, on which its ${pv.name} is. Only a snapshot may have its data`;
    return [{ state: 'bad', text, look: `aws ec2 describe-snapshots --filters Name=volume-id,Values=${id}` }];
  });
}

/** A claim is on a disk that only its tags led to, and a later one may have replaced that. */
async function besideRestored(
  { namespace, volumes, disks = [], dumped, choices, since }: Place,
  cloud: CloudReader,
): Promise<Finding[]> {
  const said = new Set(dumped.map(({ disk }) => disk));
  const byTags = new Set(
    volumes
      .filter(
        ({ createdAt = '', claim }) =>
          isSince(createdAt, { since }) && !(`${namespace}/${claim?.name ?? ''}` in choices),
      )
      .map(({ handle }) => handle),
  );
  const taken = disks.filter(({ id }) => byTags.has(id) && !said.has(id));
  if (taken.length === 0) return [];
  const text = movedDiskText(await movedDisksIn(cloud, [...volumes, ...dumped], since), taken);
  return text === undefined ? [] : [{ state: 'unseen', text, look: 'drctl volumes' }];
}

/** The disk went with the disaster, and a snapshot of it is left. */
async function onlyCopied(
  { namespace, claims, volumes, disks = [], since, scratch }: Place,
  cloud: CloudReader,
): Promise<Finding[]> {
  const named = new Set([
    ...claims.map(({ name }) => name),
    ...volumes.flatMap(({ claim }) => (claim?.namespace === namespace ? [claim.name] : [])),
  ]);
  const all = await taggedSnapshots(namespace, cloud);
  // a claim of another name has got the data of these disks back
  const used = new Set(
    disks.flatMap(({ snapshotId, createTime }) => (isSince(createTime, { since }) ? snapshotId : [])),
  );
  const restored = new Set(all.flatMap(({ id, volumeId, isCopied }) => (used.has(id) && !isCopied ? volumeId : [])));
  const recent = recentSnapshots(all, Date.parse(since), named).filter((one) => {
    const claim = claimIn(one);
    return (
      claim !== undefined && !named.has(claim.name) && !wasScratch(claim.name, scratch) && !restored.has(one.volumeId)
    );
  });
  if (recent.length === 0) return [];
  const ids = [...new Set(recent.map(({ volumeId }) => volumeId))];
  const left = new Set((await cloud.volumes({ ids })).map(({ id }) => id));
  const newest = new Map(
    recent
      .filter(({ volumeId }) => !left.has(volumeId))
      .toSorted((a, b) => a.startTime.localeCompare(b.startTime))
      .map((one) => [claimIn(one)?.name ?? '', one]),
  );
  return [...newest].map(([name, { id, startTime }]) => ({
    state: 'unseen',
    text: `Claim ${namespace}/${name} is not there, and its disk is gone. Snapshot ${id}, taken at ${startTime}, is left of it. To get it back, run namespace-deleted with a manifest of the claim, or add one to the manifests of this run. Do not apply it yourself: it would get an empty disk`,
    look: `aws ec2 describe-snapshots --snapshot-ids ${id}`,
  }));
}

/** Claims that a person has given up, and that a pod waits for. A StatefulSet makes those of its templates itself. */
export function unmadeFindings(
  { namespace, claims }: Pick<Place, 'namespace' | 'claims'>,
  givenUp: readonly string[],
  pods: readonly Pick<PodFacts, 'name' | 'owner' | 'claims'>[],
): Finding[] {
  const there = new Set(claims.map(({ name }) => name));
  const mounted = pods.flatMap((pod) =>
    pod.claims.filter((name) => !(pod.owner?.kind === 'StatefulSet' && name.endsWith(`-${pod.name}`))),
  );
  return [...new Set(mounted)]
    .filter((name) => !there.has(name) && givenUp.includes(`${namespace}/${name}`))
    .map((name) => ({
      state: 'bad',
      text: `Claim ${namespace}/${name} is given up, and a pod waits for it. drctl creates no empty claim: apply its manifest yourself, without volumeName`,
    }));
}

import { isNamed, type Candidate, type ExpectedClaim } from '../../inventory/candidate.ts';
import { dumpedClaimsIn } from '../../inventory/dumped-claims.ts';
import { lateDumpDoubt } from '../../inventory/late-dumps.ts';
import { isMadeAfter, isReleasedSince, mayBeGivenUp } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import { pvFactsOf, type PvFacts } from '../../inventory/persistent-volume.ts';
import { diskKeysOf } from '../../inventory/same-disk.ts';
import { savedAmong } from '../../inventory/saved-volumes.ts';
import type { Survey } from '../../inventory/survey.ts';
import { ec2VolumeIdOf, isDisk, namesOfVolume } from '../../inventory/volume-handle.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { CloudVolume } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { isOwnCopy } from '../ebs/own-copies.ts';
import { strippedOf } from '../kube/strip.ts';
import { unusedClaimLine } from '../next.ts';

/** One that a claim could have, if it had a PersistentVolume. */
export interface Bare {
  readonly disk?: CloudVolume;
  /** Its PersistentVolume, as the manifests have it. */
  readonly dump?: KubeObject;
}

/**
 * PersistentVolumes that the manifests have and the cluster has not. Shares of other drivers may well have one handle. A Released one is left out
 * where its claim or its disk had another one before the incident start, unless a person chooses it.
 */
export function dumpedIn(
  objects: readonly KubeObject[],
  pvs: readonly PvFacts[],
  situation: Pick<Situation, 'impactAt' | 'choices' | 'saved'>,
): KubeObject[] {
  const { impactAt = '', choices = {} } = situation;
  const names = new Set(pvs.map(({ name }) => name));
  const disks = new Set(pvs.flatMap(({ handle }) => ec2VolumeIdOf(handle) ?? []));
  const keyOf = ({ claim }: PvFacts): string | undefined => claim && `${claim.namespace}/${claim.name}`;
  const all = objects.filter(({ kind }) => kind === 'PersistentVolume').map(pvFactsOf);
  const diskKeyOf = diskKeysOf(all);
  const diskOf = (one: PvFacts): string | undefined => (isDisk(one) ? diskKeyOf(one) : undefined);
  // a dump of after the incident start has the new, empty volume as Bound, and the one with the data as Released
  const inUse = all.filter(
    ({ phase, createdAt = '' }) => phase === 'Bound' && Date.parse(createdAt) < Date.parse(impactAt),
  );
  const bound = Map.groupBy(inUse.filter(keyOf), keyOf);
  const used = new Set(inUse.flatMap((one) => diskOf(one) ?? []));
  const isSaved = savedAmong(situation);
  // the Bound one may be of an older dump
  const mayBeLast = (one: PvFacts): boolean =>
    !isMadeAfter(one.createdAt, impactAt) && (isSaved(one) || !mayBeGivenUp(one, impactAt));
  const isEarlier = (one: PvFacts): boolean => {
    if (one.phase !== 'Released' || mayBeLast(one)) return false;
    const chosen = choices[keyOf(one) ?? ''];
    // the id of a disk means the volume that used it last
    if (used.has(diskOf(one) ?? '')) return chosen !== one.name;
    // a Bound one has taken its place only if that got the claim afterwards
    const isReplaced = (bound.get(keyOf(one)) ?? []).some(
      (other) => !isMadeAfter(one.phaseSince ?? one.createdAt, other.phaseSince ?? other.createdAt),
    );
    return isReplaced && !isNamed({ pv: one }, chosen);
  };
  return objects.filter(
    (one) =>
      one.kind === 'PersistentVolume' &&
      one.apiVersion === 'v1' &&
      !isEarlier(pvFactsOf(one)) &&
      !names.has(one.metadata.name) &&
      !disks.has(ec2VolumeIdOf(pvFactsOf(one).handle) ?? ''),
  );
}

interface Sources {
  readonly dumped: readonly KubeObject[];
  readonly movedAway: ReadonlyMap<string, string>;
  readonly survey: Survey;
}

export interface Indexed extends Sources {
  /** The dumped volumes that name this claim, or that it or a choice names. */
  readonly dumpsFor: (claim: ExpectedClaim) => KubeObject[];
  readonly disks: ReadonlyMap<string, CloudVolume>;
}

/** For `barestOf`: ten thousand claims do not each go through all dumps. */
export function indexed<Given extends Sources>(sources: Given): Given & Indexed {
  const keyed = sources.dumped.flatMap((dump) => {
    const pv = pvFactsOf(dump);
    const claim = pv.claim ? [`${pv.claim.namespace}/${pv.claim.name}`] : [];
    return [...claim, ...namesOfVolume(pv)].map((key) => ({ key, dump }));
  });
  const byKey = Map.groupBy(keyed, ({ key }) => key);
  return {
    ...sources,
    disks: new Map(sources.survey.cloud?.volumes.map((disk) => [disk.id, disk])),
    dumpsFor: (claim: ExpectedClaim) => {
      const { namespace, name, chosen = '' } = claim;
      const found = [`${namespace}/${name}`, askedFor(claim) ?? '', chosen].flatMap((key) => byKey.get(key) ?? []);
      return [...new Set(found.map(({ dump }) => dump))];
    },
  };
}

/** By the id of a disk: the claim of another namespace that the manifests give it to. Tags still name the claim for which a disk was made. */
export function movedAwayIn(
  dumped: readonly KubeObject[],
  manifests: readonly KubeObject[],
  namespace: string,
): ReadonlyMap<string, string> {
  const asking = new Map(dumpedClaimsIn(manifests, namespace).map((one) => [one.volume, one]));
  return new Map(
    dumped.map(pvFactsOf).flatMap(({ name, handle, claim = asking.get(name) }) => {
      const id = ec2VolumeIdOf(handle);
      return id !== undefined && claim && claim.namespace !== namespace
        ? [[id, `${claim.namespace}/${claim.name}`]]
        : [];
    }),
  );
}

/** One sentence about the first such disk that has the tags of one of these claims, and that nobody has chosen for it. */
export function movedAwayText(matches: readonly Match[], movedAway: ReadonlyMap<string, string>): string | undefined {
  const [text] = matches.flatMap(({ claim: { namespace, name, chosen }, candidates }) =>
    candidates.flatMap(({ cloud: { id = '' } = {} }) =>
      movedAway.has(id) && id !== chosen
        ? `${id} has the tags of claim ${namespace}/${name}, but the manifests give it to ${movedAway.get(id) ?? ''}. It may have the data of that one, so this step leaves it alone`
        : [],
    ),
  );
  return text;
}

/**
 * The only one, or the one that a person chose. `several`: names for `--choose`, since the manifests name one of them and pv/rebind does not
 * see it. Where something else answers to the claim, pv/rebind asks which.
 */
export function barestOf(
  { claim, candidates, setAside }: Match,
  { dumpsFor, disks: byId, movedAway, survey: { cloud, volumes, strayed = [] } }: Indexed,
  situation: Situation,
): { readonly only?: Bare; readonly several?: readonly string[] } {
  const { impactAt } = situation;
  const left = candidates.filter((one) => !setAside.includes(one));
  const disks = left.flatMap(({ pv, under, cloud: disk }) => (pv || under || !disk ? [] : [disk]));
  const { chosen } = claim;
  const dumps = dumpsFor(claim).flatMap((dump): Bare[] => {
    const { claim: of, handle } = pvFactsOf(dump);
    const isOwn = of
      ? (of.namespace === claim.namespace && of.name === claim.name) || dump.metadata.name === chosen
      : dump.metadata.name === askedFor(claim) || (chosen !== undefined && isNamed(asCandidate({ dump }), chosen));
    if (!isOwn) return [];
    const disk = byId.get(handle ?? '');
    // its disk may be gone as well
    return disk ? [{ dump, disk }] : cloud && ec2VolumeIdOf(handle) !== undefined ? [] : [{ dump }];
  });
  const known = new Set(dumps.map(({ disk }) => disk?.id));
  const tagged = disks.filter(({ id }) => !known.has(id) && (id === chosen || !movedAway.has(id)));
  const all = [...dumps, ...tagged.map((disk): Bare => ({ disk }))];
  if (chosen !== undefined) {
    // a person may know of any disk whose it is, also without a tag
    const isUsed = (id: string): boolean => [...volumes, ...strayed].some(({ handle }) => handle === id);
    const free = cloud?.volumes.find(({ id }) => id === chosen && !isUsed(id));
    const named = all.filter((one) => isNamed(asCandidate(one), chosen, impactAt));
    const objects = named.flatMap(({ dump }) => dump?.metadata.name ?? []);
    if (objects.length > 1 && !objects.includes(chosen)) return { several: objects };
    const only = named.find(({ dump }) => dump?.metadata.name === chosen) ?? named[0] ?? (free && { disk: free });
    return only ? { only } : {};
  }
  if (left.length > disks.length) {
    const live = left.filter(({ cloud: disk }) => !disk || !disks.includes(disk));
    const isOpen = dumps.length > 0 && live.every((one) => mayNotBeLast(one, dumps, impactAt));
    return isOpen ? { several: [...namesOf(all), ...live.flatMap(({ pv }) => pv?.name ?? [])] } : {};
  }
  const [only] = all;
  if (all.length > 1) return dumps.length > 0 ? { several: namesOf(all) } : {};
  // a copy has the tags of what it was made from: unless ebs/restore made it, a person says whether it is right
  const isCopy = only?.disk?.snapshotId !== undefined && !isOwnCopy(only.disk, situation) && !only.dump;
  return only && !isCopy ? { only } : {};
}

/** Whether a dumped volume may have the last data of a claim, although the cluster has this other one for it. */
function mayNotBeLast({ pv, cloud }: Candidate, dumps: readonly Bare[], impactAt: string | undefined): boolean {
  if (!pv) return false;
  // somebody has written a PersistentVolume for the same disk
  if (isDisk(pv) && dumps.every((one) => volumeIn(one) === pv.handle)) return false;
  // the claim was made anew since, or may have been, on a volume of which no cloud says that it is empty
  if (!cloud && (impactAt === undefined || isMadeAfter(pv.createdAt, impactAt))) return true;
  const isLater = ({ createdAt }: PvFacts): boolean => pv.phase !== 'Bound' && isMadeAfter(createdAt, pv.createdAt);
  return dumps
    .flatMap(({ dump }) => (dump ? pvFactsOf(dump) : []))
    .filter(
      ({ handle, createdAt }) => (handle === undefined || handle !== pv.handle) && !isMadeAfter(createdAt, impactAt),
    )
    .some((dump) => mayBeGivenUp(pv, impactAt) || isLater(dump));
}

/** Blocked where the only dump for a claim is of a volume that was not in use at the disaster: an earlier deletion has left it, or it came later. */
export function staleDump(
  { claim }: Match,
  { dump, disk }: Bare,
  { impactAt }: Situation,
  now: number,
): Planned | undefined {
  const pv = dump && pvFactsOf(dump);
  if (!pv || claim.chosen !== undefined) return undefined;
  const isReleased = pv.phase === 'Released' || pv.phase === 'Failed';
  // a claim may be dumped later than the volumes; against a Bound one, only a dump of before the disaster counts
  const said = (isReleased || claim.wasOn === claim.dumpedOn ? claim.wasOn : undefined) || pv.name;
  const isRecent = !isReleased || isReleasedSince(pv, { now, ...(impactAt !== undefined && { since: impactAt }) });
  const late = disk ? undefined : lateDumpDoubt(pv, impactAt);
  if (said === pv.name && isRecent && late === undefined) return undefined;
  const name = `${claim.namespace}/${claim.name}`;
  const why = said === pv.name ? ` since ${pv.phaseSince ?? ''}` : `, and give the claim ${said}`;
  return {
    effect: 'blocked',
    because:
      late === undefined
        ? `${pv.name} may have old data of ${name}: the manifests ${isReleased ? `show it as ${pv.phase}` : 'have it'}${why}`
        : `the volume of claim ${name} is in doubt: ${late}`,
    next: [
      'if the claim had another volume, add its PersistentVolume to the manifests, and resume with --accept-definition --because "…"',
      ...(isRecent ? [] : [unusedClaimLine(`claim ${name}`)]),
      `if ${pv.name} is right: --choose ${name}=${pv.name}`,
    ],
    lasting: true,
  };
}

/** The PersistentVolume that the manifest of a claim names, or selects by its labels. */
function askedFor({ wasOn, origin, dumpedOn }: ExpectedClaim): string | undefined {
  return wasOn ?? (origin?.['selector'] === undefined ? undefined : dumpedOn);
}

function asCandidate({ disk, dump }: Bare): Candidate {
  return { attachments: [], ...(disk && { cloud: disk }), ...(dump && { pv: pvFactsOf(dump) }) };
}

/** The same for two that cannot both be used. Several PersistentVolumes may be on one file share, but not on one disk. */
export function volumeIn(bare: Bare): string {
  const pv = bare.dump && pvFactsOf(bare.dump);
  return (pv && isDisk(pv) ? pv.handle : undefined) ?? nameOfBare(bare);
}

/** Two dumped volumes of one disk differ only by their own names. */
function namesOf(all: readonly Bare[]): string[] {
  return [...Map.groupBy(all, nameOfBare)].flatMap(([name, same]) =>
    same.length === 1 ? name : same.map(({ dump }) => dump?.metadata.name ?? name),
  );
}

/** By which `--choose` knows it. */
function nameOfBare({ disk, dump }: Bare): string {
  return disk?.id ?? dump?.metadata.name ?? '';
}

/** By the name of its claim: the dump that names the claim, or that the claim names. */
export function earlierIn(
  dumped: readonly KubeObject[],
  claims: readonly ExpectedClaim[],
  namespace: string,
): Map<string, KubeObject> {
  const asking = new Map(claims.map((claim) => [askedFor(claim), claim.name]));
  return new Map(
    dumped.flatMap((one) => {
      const { claim } = pvFactsOf(one);
      const name = claim ? claim.namespace === namespace && claim.name : asking.get(one.metadata.name);
      return name ? [[name, one] as const] : [];
    }),
  );
}

/** A dumped PersistentVolume, kept and reserved for its claim. One that is written by hand often names no claim: its claim names it. */
export function keptOf(dump: KubeObject, { namespace, name }: ExpectedClaim): KubeObject {
  const stripped = strippedOf(dump);
  const { spec } = stripped as unknown as { readonly spec: object };
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name };
  return { ...stripped, spec: { ...spec, claimRef, persistentVolumeReclaimPolicy: 'Retain' } };
}

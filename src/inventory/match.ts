import { isMadeByStep } from './made-by-step.ts';
import type { CloudVolume } from '../ports/disks.ts';
import {
  type Candidate,
  type Certainty,
  type ExpectedClaim,
  type NewClaims,
  isNamed,
  type OwnVolume,
  type Problem,
  type UnaskedData,
} from './candidate.ts';
import type { ClaimFacts } from './claim.ts';
import { isClone, isNewer, isYounger } from './new-volumes.ts';
import type { PvFacts } from './persistent-volume.ts';
import { problemsOf, type Question } from './problems.ts';
import { diskKeysOf } from './same-disk.ts';
import type { AttachmentFacts, Survey } from './survey.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';
import type { PodFacts, SetFacts } from './workloads.ts';

export interface Match {
  readonly claim: ExpectedClaim;
  readonly candidates: readonly Candidate[];
  /** The one volume, if there is exactly one or a person chose. */
  readonly own?: OwnVolume;
  /** A claim of that name that exists now. */
  readonly live?: ClaimFacts;
  /** Where that claim is on a volume made after the incident start, which may be swapped for its own: the volume to be kept. */
  readonly newer?: OwnVolume;
  /** Volumes made for this claim after the incident start: never its own, always kept. */
  readonly setAside: readonly Candidate[];
  readonly certainty: Certainty;
  /** Where none answers to the claim: volumes that are for no claim, and that nothing ties to another. */
  readonly free: readonly PvFacts[];
  /** Where it has none: old volumes of claims that nothing asks for. The claim may have had such a name before. */
  readonly unasked: readonly PvFacts[];
  /** The same with disks and snapshots, where a step has looked at them. */
  readonly earlier?: readonly UnaskedData[];
  /** The target has no cloud account: only Kubernetes tells of its disks. */
  readonly isCloudless?: true;
  /** The pods that use that claim, where a step has looked at them. */
  readonly users?: readonly PodFacts[];
  /** All pods of the namespace that are not ready, where a step has looked at them. */
  readonly unready?: readonly PodFacts[];
  /** The StatefulSet of those pods, while it runs. */
  readonly set?: SetFacts;
  /** Every reason not to use `own`; empty means usable. */
  readonly problems: readonly Problem[];
}

/**
 * Which volume belongs to which claim. The PV's claimRef decides, and the tags in EC2 must agree. Age and size never
 * decide (facts 7 and 8). Where new claims are swapped, volumes that EC2 made after the incident start do not count, and
 * exactly one must be left.
 */
export function matchVolumes(survey: Survey, expected: readonly ExpectedClaim[], when: When = {}): Match[] {
  const indexed = indexOf(survey);
  const [releasedLast] = survey.volumes
    .flatMap(({ phase, phaseSince }) => (phase === 'Released' && phaseSince !== undefined ? [phaseSince] : []))
    .toSorted((a, b) => b.localeCompare(a));
  const asked = new Set(expected.map(({ namespace, name }) => `${namespace}/${name}`));
  const told = { ...when, asked, ...(releasedLast !== undefined && { releasedLast }) };
  const matches = expected.map((claim) => matchOne(claim, survey, indexed, told));
  const unasked = survey.volumes.filter(
    (pv) =>
      pv.claim && !asked.has(`${pv.claim.namespace}/${pv.claim.name}`) && !isNewer(candidateOf(pv, indexed), when),
  );
  const byVolume = Map.groupBy(matches, ({ own }) => own?.pv.name);
  const reserved = new Set(
    [...survey.volumes, ...(survey.strayed ?? [])].flatMap(({ name, claim }) => (claim ? name : [])),
  );
  return matches.map((found) => {
    const { unpaired } = found.claim;
    // what a person has chosen for another claim is free no more, nor what the cluster has given to one
    const match = {
      ...found,
      ...(unpaired && { claim: { ...found.claim, unpaired: unpaired.filter((name) => !reserved.has(name)) } }),
      free: found.free.filter(({ name }) => !byVolume.has(name)),
      unasked: found.own
        ? []
        : unasked.filter(({ name, claim }) => claim?.namespace === found.claim.namespace && !byVolume.has(name)),
    };
    const wanted = match.own ? (byVolume.get(match.own.pv.name) ?? []) : [];
    if (wanted.length < 2) return match;
    const names = wanted.map(({ claim }) => claim.name).join(' and ');
    const text = `${match.own?.cloud?.id ?? match.own?.pv.name ?? ''} would go to ${names}, and one volume takes one claim`;
    return { ...match, problems: [...match.problems, { code: 'two-claims' as const, text }] };
  });
}

interface When {
  readonly impactAt?: string;
  readonly newClaims?: NewClaims;
  readonly releasedLast?: string;
}

function matchOne(
  claim: ExpectedClaim,
  survey: Survey,
  indexed: Indexed,
  when: When & Pick<Question, 'asked'>,
): Omit<Match, 'unasked'> {
  const live = indexed.live.get(`${claim.namespace}/${claim.name}`);
  const all = candidatesOf(claim, indexed);
  const candidates = claim.chosen === undefined ? withoutDead(all, live) : all;
  const chosen =
    claim.chosen === undefined ? [] : candidates.filter((one) => isNamed(one, claim.chosen, when.impactAt));
  const setAside = candidates.filter(
    (one) =>
      !chosen.includes(one) &&
      when.newClaims === 'replace' &&
      (chosen.length > 0 || !isClone(one)) &&
      (isNewer(one, when) || (chosen.length > 0 && isYounger(one, when))) &&
      (chosen.length > 0 || !isFilled(one, live)),
  );
  const picked = claim.chosen === undefined ? candidates.filter((one) => !setAside.includes(one)) : chosen;
  const only = picked.length === 1 ? picked[0] : undefined;
  const own = only?.pv ? { ...only, pv: only.pv } : undefined;
  const newer = own && live && newVolumeOf(live, setAside);
  const problems = problemsOf({
    claim,
    candidates: claim.chosen === undefined ? picked : candidates,
    setAside,
    survey,
    sharers: own ? indexed.sharersOf(own.pv) : [],
    asked: when.asked,
    mode: when.newClaims ?? 'ask',
    ...(own && { own }),
    ...(live && { live }),
    ...(newer && { newer }),
    ...(when.impactAt !== undefined && { impactAt: when.impactAt }),
    ...(when.releasedLast !== undefined && { releasedLast: when.releasedLast }),
  });
  return {
    claim,
    candidates,
    setAside,
    certainty: certaintyOf(picked, own && !isDoubted(own, live, problems), claim),
    problems,
    free: candidates.length > 0 ? [] : (survey.strayed ?? []).filter((pv) => mayBe(pv, claim)),
    ...(own && { own }),
    ...(live && { live }),
    ...(newer && { newer }),
    ...(!survey.cloud && { isCloudless: true }),
  };
}

/** The PersistentVolume of a disk that is gone stays Released. It does not count once the claim is on a disk that drctl has restored after it. */
function withoutDead(all: readonly Candidate[], live: ClaimFacts | undefined): readonly Candidate[] {
  const disk = all.find(({ pv }) => pv?.phase === 'Bound' && pv.name === live?.volumeName)?.cloud;
  if (disk?.snapshotId === undefined || !isMadeByStep(disk)) return all;
  const isDead = ({ pv, cloud }: Candidate): boolean =>
    !cloud && ec2VolumeIdOf(pv?.handle) !== undefined && Date.parse(pv?.createdAt ?? '') < Date.parse(disk.createTime);
  return all.filter((one) => !isDead(one));
}

function mayBe({ claim: of, handle, storageClass }: PvFacts, claim: ExpectedClaim): boolean {
  const fits = claim.storageClass === undefined || claim.storageClass === storageClass;
  return !of && fits && ec2VolumeIdOf(handle) === undefined;
}

/** The claim on it was restored: a person has to say which of its volumes has the data. */
function isFilled({ pv }: Candidate, live: ClaimFacts | undefined): boolean {
  const isRestored = live?.restoredBy !== undefined || live?.dataSource !== undefined;
  return isRestored && pv !== undefined && pv.name === live.volumeName;
}

/** Something speaks against the volume itself. A claim that is on another volume does not. */
function isDoubted({ pv }: OwnVolume, live: ClaimFacts | undefined, problems: readonly Problem[]): boolean {
  const isElsewhere = live?.volumeName !== undefined && live.volumeName !== pv.name;
  return problems.some(
    ({ code }) => code === 'owner' || code === 'no-volume' || (code === 'new-claim' && !isElsewhere),
  );
}

function certaintyOf(picked: readonly Candidate[], isOwn: boolean | undefined, { chosen }: ExpectedClaim): Certainty {
  if (isOwn) return chosen === undefined ? 'certain' : 'chosen';
  return picked.length === 0 ? 'none' : 'contested';
}

/** Bound both ways to this very claim: the volume's PV names its uid, the claim names the PV. */
function newVolumeOf(live: ClaimFacts, setAside: readonly Candidate[]): OwnVolume | undefined {
  const found = setAside.find(({ pv }) => pv?.name === live.volumeName && pv?.claim?.uid === live.uid);
  return found?.pv && { ...found, pv: found.pv };
}

interface Indexed {
  readonly byClaim: ReadonlyMap<string, readonly PvFacts[]>;
  readonly byHandle: ReadonlyMap<string, readonly PvFacts[]>;
  /** All on the disk of this one, itself included. */
  readonly sharersOf: (pv: PvFacts) => readonly PvFacts[];
  readonly byName: ReadonlyMap<string, readonly PvFacts[]>;
  readonly live: ReadonlyMap<string, ClaimFacts>;
  readonly cloudById: ReadonlyMap<string, CloudVolume>;
  readonly cloudByOwner: ReadonlyMap<string, readonly CloudVolume[]>;
  readonly attachments: ReadonlyMap<string, readonly AttachmentFacts[]>;
  /** By EC2 id. */
  readonly strayed: ReadonlyMap<string, readonly PvFacts[]>;
}

/** Two thousand claims are matched in one pass: every lookup below is by key. */
function indexOf(survey: Survey): Indexed {
  const cloud = (survey.cloud?.volumes ?? []).filter((volume) => !GONE.has(volume.state));
  const all = [...survey.volumes, ...(survey.strayed ?? [])];
  const diskOf = diskKeysOf(all);
  const byDisk = groupBy(all, diskOf);
  return {
    sharersOf: (pv) => byDisk.get(diskOf(pv) ?? '') ?? [],
    byClaim: groupBy(survey.volumes, (pv) => pv.claim && `${pv.claim.namespace}/${pv.claim.name}`),
    byHandle: groupBy(all, (pv) => pv.handle),
    byName: groupBy(all, (pv) => pv.name),
    live: new Map(survey.claims.map((claim) => [`${claim.namespace}/${claim.name}`, claim])),
    cloudById: new Map(cloud.map((volume) => [volume.id, volume])),
    cloudByOwner: groupBy(cloud, ownerOf),
    attachments: groupBy(survey.attachments, (attachment) => attachment.volume),
    strayed: groupBy(survey.strayed ?? [], (pv) => ec2VolumeIdOf(pv.handle)),
  };
}

const GONE: ReadonlySet<string> = new Set(['deleting', 'deleted']);

/** `namespace/name` of the claim that a volume was made for, as EC2 recorded it. */
export function ownerOf({ madeFor: { namespace, name } }: Pick<CloudVolume, 'madeFor'>): string | undefined {
  return namespace === undefined || name === undefined ? undefined : `${namespace}/${name}`;
}

function candidatesOf(claim: ExpectedClaim, indexed: Indexed): Candidate[] {
  const key = `${claim.namespace}/${claim.name}`;
  const byPv = (indexed.byClaim.get(key) ?? []).map((pv): Candidate => candidateOf(pv, indexed));
  const chosen = chosenOf(claim, byPv, indexed);
  const known = new Set([...byPv, ...chosen].flatMap(({ cloud }) => cloud?.id ?? []));
  const byTag = (indexed.cloudByOwner.get(key) ?? []).filter((volume) => !known.has(volume.id));
  return [...byPv, ...chosen, ...byTag.map((cloud) => strayedOf(cloud, indexed))];
}

/**
 * A person may choose any volume that is free, also one that is reserved for another claim: that of an earlier name, for example. Where no
 * volume names the claim any more, a dump of the claim may name its volume.
 */
function chosenOf(
  { chosen: said, wasOn }: ExpectedClaim,
  already: readonly Candidate[],
  indexed: Indexed,
): Candidate[] {
  const chosen = said ?? (already.length === 0 ? wasOn : undefined);
  if (chosen === undefined || already.some((one) => isNamed(one, chosen))) return [];
  const named = [
    indexed.byName.get(chosen) ?? [],
    indexed.byHandle.get(chosen) ?? [],
    indexed.strayed.get(chosen) ?? [],
  ];
  const free = new Set(named.flat().filter(({ phase, claim }) => phase !== 'Bound' && (said !== undefined || !claim)));
  return [...free].map((pv) => candidateOf(pv, indexed));
}

/**
 * Somebody has taken the claimRef off, to make the volume available again: the tags of its disk say whose it was. Not where another
 * PersistentVolume is on it too, nor of a copy: that has the tags of what it was made from.
 */
function strayedOf(cloud: CloudVolume, indexed: Indexed): Candidate {
  const over = indexed.strayed.get(cloud.id) ?? indexed.byHandle.get(cloud.id) ?? [];
  const [pv, ...others] = over;
  const isFree = pv !== undefined && !pv.claim && others.length === 0 && cloud.snapshotId === undefined;
  if (isFree) return candidateOf(pv, indexed);
  return { cloud, attachments: [], ...(pv && { under: pv }) };
}

function candidateOf(pv: PvFacts, indexed: Indexed): Candidate {
  const id = ec2VolumeIdOf(pv.handle);
  const cloud = id === undefined ? undefined : indexed.cloudById.get(id);
  return { pv, attachments: indexed.attachments.get(pv.name) ?? [], ...(cloud && { cloud }) };
}

function groupBy<T>(values: readonly T[], keyOf: (value: T) => string | undefined): Map<string, readonly T[]> {
  const groups = new Map<string, T[]>();
  for (const value of values) {
    const key = keyOf(value);
    if (key === undefined) continue;
    const group = groups.get(key);
    if (group) group.push(value);
    else groups.set(key, [value]);
  }
  return groups;
}

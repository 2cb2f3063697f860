import { isBoundByHand } from '../../inventory/bound-by-hand.ts';
import { textAt, textsAt } from '../../inventory/fields.ts';
import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { DISK_MADE_TAG } from '../../inventory/copies.ts';
import { isMadeAfter, RECENT } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import type { Adoption, Operator } from '../../inventory/operators/operator.ts';
import { OPERATORS, operatorOf } from '../../inventory/operators/index.ts';
import { isMemberOf, missingMembersOf } from '../../inventory/operators/members.ts';
import type { Survey } from '../../inventory/survey.ts';
import { sourcesBefore } from '../../inventory/volume-snapshots.ts';
import { STEP_TAG } from '../../model/owner-tags.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { isOnOwnVolume } from './rebind-item.ts';

/** A database whose operator takes over claims only while its resource is new. */
export interface Adopted {
  readonly name: string;
  readonly operator: Operator;
  readonly adoption: Adoption;
  readonly claims: readonly string[];
  readonly members: readonly string[];
  /** How many more members its manifest asks for, or a dump or recent snapshots show. Any of them may have been the primary. */
  readonly missing: number;
  /** Members without a volume of which there are snapshots. */
  readonly copied: readonly string[];
  /** Members without a volume that a dump has. */
  readonly dumped: readonly string[];
  /** Of several members. Absent: nobody knows it. */
  readonly primary?: string;
  /** One that is called the primary, and is none of the members: no volume of it was found. */
  readonly absent?: string;
  /** Members that a dump calls the primary, where drctl does not go by that dump. */
  readonly doubted?: readonly string[];
  /** Who says so. */
  readonly by: string;
}

interface Known {
  /** All claims of the step, also when only some are looked at. */
  readonly all: readonly ExpectedClaim[];
  readonly matches: readonly Match[];
  /** Of the manifests. */
  readonly databases: readonly KubeObject[];
  /** What a person chose, by claim or database. */
  readonly chosen: Readonly<Record<string, string>>;
  /** Names of the claims that have snapshots from before the incident start, by the time of their last one. */
  readonly copied?: ReadonlyMap<string, string>;
  /** Names of the claims that dumped volumes had. */
  readonly dumped?: readonly string[];
  readonly impactAt?: string | undefined;
}

/** Named by the manifests, or by labels of the claims. */
export function adoptedOf(known: Known): Adopted[] {
  const { all, matches, databases } = known;
  const marked = matches.flatMap(({ live, own }) => [live?.labels, own?.pv.claimMarks?.labels]);
  return OPERATORS.flatMap((operator) => {
    const { adoption } = operator;
    if (!adoption) return [];
    const described = databases.filter((one) => operatorOf(one) === operator);
    const said = described.map(({ metadata }) => metadata.name);
    const labelled = [...all.map(({ labels }) => labels), ...marked].flatMap(
      (labels) => labels?.[adoption.database] ?? [],
    );
    return [...new Set([...said, ...labelled])].flatMap((name): Adopted[] => {
      const claims = all.filter((claim) =>
        isMemberOf({ apiVersion: operator.versions[0], kind: operator.kind, metadata: { name } }, claim),
      );
      // the log of a member whose data is gone cannot be the primary
      const members = claims
        .flatMap((claim) => (adoption.memberOf(claim.name) === claim.name ? claim.name : []))
        .toSorted();
      const own = described.filter(({ metadata }) => metadata.name === name);
      const isAbsent = (one: string): boolean =>
        isOf(name, one, operator) && adoption.memberOf(one) === one && !all.some((claim) => claim.name === one);
      const dumped = known.dumped?.filter(isAbsent) ?? [];
      const recent = lastCopied(known, (claim) => isOf(name, claim, operator)).filter(isAbsent);
      const found = {
        dumped,
        name,
        operator,
        adoption,
        claims: claims.map((claim) => claim.name),
        members,
        missing: Math.max(dumped.length, recent.length, ...own.map((one) => missingMembersOf(one, members))),
        copied: [...(known.copied?.keys() ?? [])].filter(isAbsent),
        by: 'nobody',
      };
      const said = primaryOf(found, known);
      const isClear = members.length === 0 || (members.length + found.missing === 1 && said.absent === undefined);
      return claims.length === 0 ? [] : [isClear ? found : { ...found, ...said }];
    });
  });
}

/** What a person says counts first, then what the manifests say of the time before, then claims that are on their old volumes. Nothing is guessed. */
function primaryOf(database: Adopted, known: Known): Pick<Adopted, 'primary' | 'absent' | 'doubted' | 'by'> {
  const { name, operator, adoption, claims, members } = database;
  const isOwn = (claim: { readonly name: string }): boolean => claims.includes(claim.name);
  // who makes a claim by hand may copy its role from any old dump
  const live = known.matches
    .filter((one) => isOnOwnVolume(one) && !isBoundByHand(one.live, known))
    .flatMap((one) => one.live ?? []);
  const { named, doubted } = dumpedPrimaries(database, known);
  const said = {
    // a member of another database may have a claim of this name
    'a person': known.all.some((one) => one.name === name && one.chosen !== undefined)
      ? []
      : (known.chosen[name] ?? []),
    'the manifests': named,
    'its claims': primariesIn(live.filter(isOwn), adoption),
  };
  const [by, names] = Object.entries(said).find(([, found]) => found.length > 0) ?? ['nobody', []];
  const later = names.length === 0 ? copiedLast(database, known) : undefined;
  if (later !== undefined) return { by: BY_SNAPSHOTS, absent: later };
  const [primary, ...others] = new Set([names].flat());
  if (primary === undefined || others.length > 0 || !isOf(name, primary, operator)) return { by, doubted };
  return members.includes(primary) ? { by, primary } : { by, absent: primary };
}

/**
 * The primaries that dumps name. A dump of a database that was made after the incident start does not count. None counts if one is seen to be out
 * of date: it lacks a member, or a person had to choose the volume of its primary. In a switchover, a dump names two.
 */
function dumpedPrimaries(
  { name, operator, adoption, claims, members, copied, dumped: ofVolumes }: Adopted,
  { all, databases, impactAt }: Known,
): { readonly named: string[]; readonly doubted: string[] } {
  const own = all.filter((one) => claims.includes(one.name) && !isMadeAfter(one.madeAt, impactAt));
  const exported = databases
    .filter((one) => operatorOf(one) === operator && one.metadata.name === name)
    .filter(({ metadata }) => !isMadeAfter(metadata.creationTimestamp, impactAt));
  const named = [
    ...primariesIn(own, adoption),
    ...exported.flatMap((one) =>
      ['currentPrimary', 'targetPrimary'].flatMap((field) => textAt(one, 'status', field) || []),
    ),
  ];
  const dumped = [
    ...own.flatMap((one) => (one.madeAt === undefined ? [] : one.name)),
    ...exported.flatMap((one) => textsAt(one, 'status', 'instanceNames')),
  ];
  // a new member gets the next number, so one with a higher number came after the dump
  const last = Math.max(...[...dumped, ...named].map((one) => numberOf(adoption.memberOf(one))));
  const lacksMember =
    (dumped.length > 0 && members.some((one) => !dumped.includes(one))) ||
    [...copied, ...ofVolumes].some((one) => numberOf(one) > last);
  const isDoubted = own.some((one) => one.chosen !== undefined && named.includes(one.name));
  // a primary without a volume has a question of its own
  const doubted = lacksMember || isDoubted ? members.filter((one) => named.includes(one)) : [];
  return { named: named.filter((one) => !doubted.includes(one)), doubted };
}

function numberOf(member: string): number {
  return Number(/\d+$/.exec(member)?.[0] ?? 0);
}

export const BY_SNAPSHOTS = 'its snapshots';

/** A member without a volume whose snapshot is newer than those of all that have one. These may be left from an earlier time. */
function copiedLast(
  { name, operator, adoption, members }: Adopted,
  { copied = new Map<string, string>() }: Known,
): string | undefined {
  const own = [...copied]
    .filter(([claim]) => isOf(name, claim, operator) && adoption.memberOf(claim) === claim)
    // a snapshot without a time does not show that a member is up to date
    .filter(([claim, at]) => at !== UNDATED || !members.includes(claim));
  const [newest] = own.toSorted(([, a], [, b]) => b.localeCompare(a));
  const isRecent = ([claim, at]: readonly [string, string]): boolean =>
    members.includes(claim) && Date.parse(newest?.[1] ?? '') - Date.parse(at) < ONE_ROUND;
  return newest && !own.some(isRecent) ? newest[0] : undefined;
}

/** Claims that were copied in the last days of a database. A schedule also copies a disk that nobody uses, so any of them may have had the data. */
function lastCopied({ copied = new Map<string, string>() }: Known, isOwn: (claim: string) => boolean): string[] {
  const own = [...copied].filter(([claim, at]) => isOwn(claim) && at !== UNDATED);
  const newest = Math.max(...own.map(([, at]) => Date.parse(at)));
  return own.flatMap(([claim, at]) => (newest - Date.parse(at) < RECENT ? claim : []));
}

/** A schedule takes the snapshots of all members within this many milliseconds. */
const ONE_ROUND = 3_600_000;

/** A dump without times may be the latest. */
const UNDATED = '9999-01-01T00:00:00Z';

/**
 * By claim: the time of its last snapshot, in the cloud or in the manifests. drctl also copies idle disks, so its own snapshots count only
 * where the disk is gone. A snapshot from after the incident start counts as undated, if its disk is gone and may have been an old one.
 */
export function lastCopies(
  namespace: string,
  {
    copies,
    manifests,
    survey,
  }: { readonly survey: Survey; readonly copies: readonly CloudSnapshot[]; readonly manifests: readonly KubeObject[] },
  impactAt: string | undefined,
): Map<string, string> {
  const there = new Set(survey.cloud?.volumes.map(({ id }) => id));
  const inCloud = copies
    .filter(({ tags, volumeId }) => tags[STEP_TAG] === undefined || !there.has(volumeId))
    .filter(
      ({ startTime, volumeId, tags }) =>
        !isMadeAfter(startTime, impactAt) || (!there.has(volumeId) && !isMadeAfter(tags[DISK_MADE_TAG], impactAt)),
    )
    .map(({ madeFor: { name }, startTime }) => ({ name, at: isMadeAfter(startTime, impactAt) ? UNDATED : startTime }))
    .flatMap(({ name, at }) => (name === undefined ? [] : [[name, at] as const]));
  const dated = new Set(copies.map(({ volumeId }) => volumeId));
  const dumped = sourcesBefore(manifests, namespace, impactAt)
    .filter(({ handle }) => !dated.has(handle))
    .map(({ claim, time }) => [claim, time ?? UNDATED] as const);
  return new Map([...inCloud, ...dumped].toSorted(([, a], [, b]) => a.localeCompare(b)));
}

function isOf(database: string, claim: string, { versions, kind, marksOf }: Operator): boolean {
  return marksOf({ apiVersion: versions[0], kind, metadata: { name: database } }, claim) !== undefined;
}

/** The members that the labels of these claims call the primary. */
export function primariesIn(
  claims: readonly Pick<ExpectedClaim, 'name' | 'labels'>[],
  { role, memberOf }: Adoption,
): string[] {
  return claims.flatMap(({ name, labels: all = {} }) => {
    const said = role.map((key) => all[key]).find((value) => value !== undefined);
    return said === 'primary' ? memberOf(name) : [];
  });
}

/** The claims of such a database each say whether their member is the primary, whatever a claim that was made meanwhile says. */
export function withRoles(matches: readonly Match[], databases: readonly Adopted[]): Match[] {
  return matches.map((match) => {
    const { claim } = match;
    const found = databases.find(({ claims }) => claims.includes(claim.name));
    if (found?.primary === undefined) return match;
    const role = found.adoption.memberOf(claim.name) === found.primary ? 'primary' : 'replica';
    const roles = Object.fromEntries(found.adoption.role.map((key) => [key, role]));
    return { ...match, claim: { ...claim, labels: { ...claim.labels, ...roles } } };
  });
}

import { clusterNote } from '../../inventory/cluster-note.ts';
import { evidenceOf, rowsOf } from '../../inventory/inventory.ts';
import type { Problem, ProblemCode } from '../../inventory/candidate.ts';
import type { Match } from '../../inventory/match.ts';
import { madeEarlyText } from '../../inventory/operators/members.ts';
import type { Survey } from '../../inventory/survey.ts';
import { counted } from '../../model/counted.ts';
import { claimIn } from '../../inventory/strays.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { CloudSnapshot, Noted } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { ec2VolumeIdOf, namesOfVolume } from '../../inventory/volume-handle.ts';
import { mindOf } from '../minds.ts';
import { SAY_IMPACT } from '../next.ts';
import { renamedSetLines } from './earlier-names.ts';
import { lateStartText, START_EARLIER } from './late-start.ts';
import { unblockLines } from './unblock.ts';

/**
 * What a person may know better about: a size that was changed by hand, tags of a claim that was deleted long ago, which disk of an earlier name has the last data, nodes that are on their way.
 * Which volume it is, what is on it and who holds it is never overridden. To override `no-volume` is to give the claim up.
 */
const OVERRIDABLE: ReadonlySet<ProblemCode> = new Set(['size', 'owner', 'outdated', 'no-node', 'failed']);

/** One guard a claim and kind of problem; its evidence is all that was found of that kind, numbers and names included. */
export function guardsOf({ claim, problems, own }: Match): Guard[] {
  return [...new Set(problems.map(({ code }) => code))].map((code) => {
    if (code === 'no-volume') return givingUp(claim);
    return {
      name: code,
      object: `${claim.namespace}/${claim.name}`,
      evidence: digestOf({ volume: own?.pv.handle ?? null, found: problems.filter((one) => one.code === code) }),
      overridable: own !== undefined && OVERRIDABLE.has(code),
    };
  });
}

/** Its evidence never changes: a claim that was given up gets a new volume, and stays given up. */
export function givingUp({ namespace, name }: { readonly namespace: string; readonly name: string }): Guard {
  return {
    name: 'no-volume',
    object: `${namespace}/${name}`,
    evidence: digestOf('no-volume'),
    overridable: true,
    means: 'To give up what such a claim had',
  };
}

/** What no override passes is told first: the rest may wait until that is done. */
function hardestFirst(one: Problem, other: Problem): number {
  return Number(OVERRIDABLE.has(one.code)) - Number(OVERRIDABLE.has(other.code));
}

/**
 * Whether an earlier step of a recovery may end this problem: it makes disks from snapshots, makes their PersistentVolumes,
 * and sets new claims aside. The plan warns of every other problem. `goneText` tells of a claim of which nothing is left.
 */
function mayEndByItself({ code }: Problem, { claim, live, own }: Match, snapshots: readonly CloudSnapshot[]): boolean {
  if (code === 'new-claim') return live !== undefined;
  if (code !== 'volume-gone') return code === 'no-volume' || code === 'no-pv';
  const disk = ec2VolumeIdOf(own?.pv.handle);
  return snapshots.some((one) => one.volumeId === disk || claimIn(one)?.name === claim.name);
}

/** Only another choice or another target ends these, so the plan says them before anything is stopped. */
const LASTING: ReadonlySet<ProblemCode> = new Set(['two-claims', 'cannot-see-volume']);

const TIMED: ReadonlySet<ProblemCode> = new Set(['two-volumes', 'new-claim']);

/** How many next lines are shown: one claim's are most often those of the others. */
const SHOWN = 4;

/** Advice is worked out for so many claims: only a few lines are shown, and each compares a name with all earlier ones. */
const ADVISED = 50;

/** For so many claims the commands are shown together. */
const AT_ONCE = 12;

/** Claims whose chosen volume another of them is on. */
function crossedAmong(contested: readonly Match[]): Match[] {
  const held = contested.filter(({ problems: [one], live }) => one?.code === 'held' && live?.phase === 'Bound');
  const used = new Set(
    held.flatMap(({ live, candidates }) =>
      candidates.flatMap(({ pv }) => (pv && pv.name === live?.volumeName ? namesOfVolume(pv) : [])),
    ),
  );
  const crossed = held.filter(({ claim }) => used.has(claim.chosen ?? ''));
  return crossed.length > 1 ? crossed : [];
}

/** Of one claim all or none: who sees one of two volumes would take it for the only one. */
function nextLines(first: readonly string[], ofClaims: readonly (readonly string[])[]): string[] {
  const lines = new Set(first);
  for (const own of ofClaims) {
    const left = own.filter((line) => !lines.has(line));
    if (lines.size > 0 && lines.size + left.length > SHOWN) break;
    for (const line of left) lines.add(line);
  }
  return [...lines];
}

/** The plan warns of these. Earlier steps make volumes of disks and snapshots, so only a backup of files can still bring such a claim. */
function goneText(contested: readonly Match[], left: readonly Noted[], theirs: readonly Noted[]): string | undefined {
  const { namespace, dumps } = contested[0]?.claim ?? {};
  const dumped = [...(dumps?.values() ?? [])].flatMap(({ claim }) => (claim?.namespace === namespace ? claim : []));
  const copied = new Set([...left.map(claimIn), ...dumped].map((claim) => claim?.name));
  const [first, ...others] = contested
    .filter(({ problems, candidates, live }) => problems[0]?.code === 'no-volume' && candidates.length === 0 && !live)
    .filter(({ claim }) => !copied.has(claim.name) && claim.chosen === undefined && claim.dumpedOn === undefined);
  if (!first) return undefined;
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  const other = theirs.find((one) => claimIn(one)?.name === first.claim.name);
  const apart = other ? `, except a snapshot of another cluster${clusterNote(other)}` : '';
  return `drctl has found no volume, disk or snapshot of claim ${first.claim.namespace}/${first.claim.name}${more}${apart}. The run may stop there, until you name a volume or give that data up`;
}

interface Seen {
  readonly survey: Survey;
  readonly copies: readonly CloudSnapshot[];
  readonly copiesElsewhere: readonly CloudSnapshot[];
  readonly databases: readonly KubeObject[];
}

/** `volumes` and `snapshots` are all of the namespace. */
export function blocked(
  found: readonly Match[],
  { survey: { volumes, cloud }, copies: snapshots, copiesElsewhere, databases }: Seen,
  situation: Situation,
  all: readonly Match[],
): Planned {
  const contested = found.map((match) => ({
    ...match,
    problems: match.problems.toSorted(hardestFirst),
  }));
  const guards = contested.flatMap(guardsOf).filter((guard) => !isOverridden(guard, situation));
  const problems = contested.flatMap((match) =>
    match.problems.map(({ code, text }) => [`${match.claim.namespace}/${match.claim.name}`, code, text]),
  );
  // one command overrides them all, so each kind is told
  const kinds = [...Map.groupBy(problems, ([, code]) => code).values()].map(([one]) => one?.[2] ?? '');
  const told = guards.every(({ overridable }) => overridable) ? kinds : kinds.slice(0, 1);
  const more = new Set(problems.map(([, , text]) => text)).size - told.length;
  // an earlier step may still make the PersistentVolume of what was chosen
  const [stubborn, ...further] = contested
    .filter(({ claim, candidates }) => claim.chosen === undefined || candidates.length > 0)
    .flatMap((match) => match.problems.find((one) => !mayEndByItself(one, match, snapshots)) ?? []);
  const besides =
    further.length > 0 ? ` (and ${counted(further.length, 'more claim')}, with this or another problem)` : '';
  // which volume is new, that time tells for all claims at once
  const isTimeless =
    situation.impactAt === undefined && contested.some(({ problems: [one] }) => one && TIMED.has(one.code));
  const renewed = contested.flatMap(({ claim, live, setAside }) => (live && setAside[0] ? claim.name : []));
  const leaving = contested.filter(({ problems: [one] }) => one?.code === 'terminating' && !one.next).slice(0, AT_ONCE);
  const crossed = crossedAmong(contested).slice(0, AT_ONCE);
  const late = lateStartText(contested, situation);
  return {
    effect: 'blocked',
    guards,
    // `mayEndByItself` has decided that for each problem
    needsNoWarning: true,
    ...(contested.some((match) => match.problems.some(({ code }) => LASTING.has(code))) && { lasting: true }),
    ...mindOf(
      onNewVolumesText(all),
      goneText(contested, [...snapshots, ...(cloud?.elsewhere ?? []), ...(cloud?.noted ?? [])], copiesElsewhere),
      stubborn && `The claims may not come back without your help: ${stubborn.text}${besides}`,
      late && `${late}. If the incident began before that, give an earlier --incident-start`,
    ),
    next: [
      ...(late ? [`${late}. ${START_EARLIER}`] : []),
      ...databases.flatMap((one) => madeEarlyText(one, renewed) ?? []),
      ...renamedSetLines(contested),
      ...nextLines(
        isTimeless ? [SAY_IMPACT] : [],
        contested
          .slice(0, ADVISED)
          .map((match) => unblockLines(match, volumes, situation, crossed.includes(match) ? crossed : leaving)),
      ),
    ],
    because: `${told.join('. Also: ')}${more > 0 ? ` (and ${more} more)` : ''}`,
    evidence: [
      { title: 'What speaks against it', columns: ['claim', 'code', 'finding'], rows: problems },
      evidenceOf('Side by side', contested.flatMap(rowsOf)),
    ],
  };
}

/** A claim that names a volume never gets another one. To begin empty, it has to be made anew. */
export function blockedByGivenUp(matches: readonly Match[]): Planned | undefined {
  const stuck = matches.flatMap(({ own, live }) =>
    !own && live?.volumeName && live.phase !== 'Bound' && !live.terminating ? live : [],
  );
  const [first] = stuck;
  if (!first) return undefined;
  const { namespace, name, phase, volumeName = '' } = first;
  return {
    effect: 'blocked',
    because: `claim ${namespace}/${name} is given up, but it is ${phase} and still names ${volumeName}. So it gets no new volume`,
    next: [
      'if its manifest has a volumeName, take that out, and resume with --accept-definition --because "…"',
      `delete it, so that it is made anew, empty: kubectl -n ${namespace} delete pvc ${stuck.map((one) => one.name).join(' ')}`,
    ],
  };
}

/** A plan shows no Changes of a step that is blocked, so it would not tell of the damage, nor of what mends it. */
function onNewVolumesText(all: readonly Match[]): string | undefined {
  const count = all.filter(({ live, newer, setAside }) => live && (newer ?? setAside[0])).length;
  if (count === 0) return undefined;
  return `${counted(count, 'claim')} ${count === 1 ? 'is on a NEW volume' : 'are on NEW volumes'}. A claim gets its old data back only if its pods stop, and it is deleted and made again`;
}

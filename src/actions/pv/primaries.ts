import { textAt, textsAt } from '../../inventory/fields.ts';
import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import type { Adoption, Operator } from '../../inventory/operators/operator.ts';
import { OPERATORS, operatorOf } from '../../inventory/operators/index.ts';
import { sourcesBefore } from '../../inventory/volume-snapshots.ts';
import type { Planned } from '../../model/action.ts';
import { groupOf } from '../../model/object-ref.ts';
import { STEP_TAG } from '../../model/owner-tags.ts';
import type { Evidence } from '../../model/question.ts';
import { commandLine } from '../../model/quote.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { snapshotsOf } from '../next.ts';
import { isBoundByHand } from './rebind-changes.ts';
import { isOnOwnVolume } from './rebind-item.ts';

/** A database whose operator takes over claims only while its resource is new. */
export interface Adopted {
  readonly name: string;
  readonly operator: Operator;
  readonly adoption: Adoption;
  readonly claims: readonly string[];
  readonly members: readonly string[];
  /** Of several members. Absent: nobody knows it. */
  readonly primary?: string;
  /** One that is called the primary, and is none of the members: no volume of it was found. */
  readonly absent?: string;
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
  readonly impactAt?: string | undefined;
}

/** Named by the manifests, or by labels of the claims. */
export function adoptedOf(known: Known): Adopted[] {
  const { all, matches, databases } = known;
  const marked = matches.flatMap(({ live, own }) => [live?.labels, own?.pv.claimMarks?.labels]);
  return OPERATORS.flatMap((operator) => {
    const { adoption } = operator;
    if (!adoption) return [];
    const said = databases.filter((one) => operatorOf(one) === operator).map(({ metadata }) => metadata.name);
    const labelled = [...all.map(({ labels }) => labels), ...marked].flatMap(
      (labels) => labels?.[adoption.database] ?? [],
    );
    return [...new Set([...said, ...labelled])].flatMap((name): Adopted[] => {
      const claims = all.filter((claim) => isOf(name, claim.name, operator));
      // the log of a member whose data is gone cannot be the primary
      const members = claims
        .flatMap((claim) => (adoption.memberOf(claim.name) === claim.name ? claim.name : []))
        .toSorted();
      const found = {
        name,
        operator,
        adoption,
        claims: claims.map((claim) => claim.name),
        members,
        by: 'nobody',
      };
      const said = primaryOf(found, known);
      const isClear = members.length === 0 || (members.length === 1 && said.absent === undefined);
      return claims.length === 0 ? [] : [isClear ? found : { ...found, ...said }];
    });
  });
}

/** What a person says counts first, then what the manifests say of the time before, then claims that are on their old volumes. Nothing is guessed. */
function primaryOf(
  { name, operator, adoption, claims, members }: Omit<Adopted, 'by'>,
  known: Known,
): Pick<Adopted, 'primary' | 'absent' | 'by'> {
  const isOwn = (claim: { readonly name: string }): boolean => claims.includes(claim.name);
  // who makes a claim by hand may copy its role from any old dump
  const live = known.matches
    .filter((one) => isOnOwnVolume(one) && !isBoundByHand(one.live, known))
    .flatMap((one) => one.live ?? []);
  const said = {
    // a member of another database may have a claim of this name
    'a person': known.all.some((one) => one.name === name && one.chosen !== undefined)
      ? []
      : (known.chosen[name] ?? []),
    'the manifests': dumpedPrimaries({ name, operator, adoption, claims, members }, known),
    'its claims': primariesIn(live.filter(isOwn), adoption),
  };
  const [by, names] = Object.entries(said).find(([, found]) => found.length > 0) ?? ['nobody', []];
  const later = names.length === 0 ? copiedLast({ name, operator, adoption, members }, known) : undefined;
  if (later !== undefined) return { by: BY_SNAPSHOTS, absent: later };
  const [primary, ...others] = new Set([names].flat());
  if (primary === undefined || others.length > 0 || !isOf(name, primary, operator)) return { by };
  return members.includes(primary) ? { by, primary } : { by, absent: primary };
}

/**
 * The primaries that dumps name. A dump of a database that was made after the incident start does not count. None counts if one is seen to be out
 * of date: it lacks a member, or a person had to choose the volume of its primary. In a switchover, a dump names two.
 */
function dumpedPrimaries(
  { name, operator, adoption, claims, members }: Omit<Adopted, 'by'>,
  { all, databases, impactAt }: Known,
): string[] {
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
  const lacksMember = dumped.length > 0 && members.some((one) => !dumped.includes(one));
  const isDoubted = own.some((one) => one.chosen !== undefined && named.includes(one.name));
  // a primary without a volume has a question of its own
  return lacksMember || isDoubted ? named.filter((one) => !members.includes(one)) : named;
}

const BY_SNAPSHOTS = 'its snapshots';

/** A member without a volume whose snapshot is newer than those of all that have one. These may be left from an earlier time. */
function copiedLast(
  { name, operator, adoption, members }: Pick<Adopted, 'name' | 'operator' | 'adoption' | 'members'>,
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

/** A schedule takes the snapshots of all members within this many milliseconds. */
const ONE_ROUND = 3_600_000;

/** A dump without times may be the latest. */
const UNDATED = '9999-01-01T00:00:00Z';

/** By claim: the time of its last snapshot before the incident start, in the cloud or in the manifests. Snapshots that drctl took do not count. */
export function lastCopies(
  namespace: string,
  { copies, manifests }: { readonly copies: readonly CloudSnapshot[]; readonly manifests: readonly KubeObject[] },
  impactAt: string | undefined,
): Map<string, string> {
  const inCloud = copies
    .filter(({ startTime, tags }) => tags[STEP_TAG] === undefined && !isMadeAfter(startTime, impactAt))
    .flatMap(({ madeFor: { name }, startTime }) => (name === undefined ? [] : [[name, startTime] as const]));
  const dated = new Set(copies.map(({ volumeId }) => volumeId));
  const dumped = sourcesBefore(manifests, namespace, impactAt)
    .filter(({ handle }) => !dated.has(handle))
    .map(({ claim, time }) => [claim, time ?? UNDATED] as const);
  return new Map([...inCloud, ...dumped].toSorted(([, a], [, b]) => a.localeCompare(b)));
}

function isOf(database: string, claim: string, { versions, kind, marksOf }: Operator): boolean {
  return marksOf({ apiVersion: versions[0], kind, metadata: { name: database } }, claim) !== undefined;
}

function primariesIn(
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

/** Of these, databases whose claims are still to be made. */
function openOf(matches: readonly Match[], databases: readonly Adopted[]): Adopted[] {
  const open = matches.filter((match) => !isOnOwnVolume(match)).map(({ claim }) => claim.name);
  return databases.filter(({ claims }) => claims.some((name) => open.includes(name)));
}

/**
 * Blocked where the resource of a database is there before its claims: the operator would begin an empty database on the old volume of
 * a claim that it does not know (fact 79). `running`: names of those that are there.
 */
export function tooLate(
  namespace: string,
  matches: readonly Match[],
  databases: readonly Adopted[],
  running: readonly string[],
): Planned | undefined {
  const there = openOf(matches, databases).find(({ name }) => running.includes(name));
  if (!there) return undefined;
  const { name, operator } = there;
  const { kind, versions } = operator;
  const resource = `${operator.resource}.${groupOf(versions[0])}`;
  return {
    effect: 'blocked',
    because: `${kind} ${namespace}/${name} is there already. Its operator takes over claims only while that is new, and may begin an empty database on their old volumes`,
    next: [
      `if it runs with its data: leave it, its operator replaces members itself`,
      `if it is the old one, write down its primary first. drctl asks for it later: ${commandLine(['kubectl', '-n', namespace, 'get', resource, name, '-o', 'yaml'])}`,
      `if it began empty, or has lost all its claims: delete it once its volumes have policy Retain, and make it again after this step: ${commandLine(['kubectl', '-n', namespace, 'delete', resource, name])}`,
    ],
    lasting: true,
  };
}

/** Blocked until a person says which member was the primary; undefined where all is known. `running`: names of the databases that are there. */
export function askPrimary(
  namespace: string,
  matches: readonly Match[],
  databases: readonly Adopted[],
  running: readonly string[],
): Planned | undefined {
  const open = openOf(matches, databases);
  const unclear = databases
    .filter((one) => open.includes(one) || !running.includes(one.name))
    .find(({ members, primary, absent }) => absent !== undefined || (members.length > 1 && primary === undefined));
  if (!unclear) return undefined;
  const { name, claims, adoption } = unclear;
  const rows = matches
    .filter(({ claim }) => claims.includes(claim.name))
    .map(({ claim, own }) => [
      adoption.memberOf(claim.name),
      claim.name,
      own?.cloud?.id ?? own?.pv.handle ?? '?',
      own?.pv.capacity ?? '?',
      own?.cloud?.createTime ?? own?.pv.createdAt ?? '?',
      own?.pv.phaseSince ?? '?',
    ]);
  return {
    effect: 'blocked',
    ...questionOf(namespace, unclear),
    lasting: true,
    evidence: [
      {
        title: `Members of ${namespace}/${name}. No volume tells which one was the primary`,
        columns: ['member', 'claim', 'volume', 'size', 'made', 'in no use since'],
        rows,
      },
    ],
  };
}

/**
 * Blocked where a person or a dump names the primary, and the claims have other roles. The operator goes by the claims. Once it runs, it
 * moves the role itself. `running`: names of the databases that are there.
 */
export function otherPrimary(
  namespace: string,
  matches: readonly Match[],
  databases: readonly Adopted[],
  running: readonly string[],
): Planned | undefined {
  for (const { name, by, primary, claims, adoption } of databases) {
    const made = matches.filter(isOnOwnVolume).flatMap(({ live }) => (live && claims.includes(live.name) ? live : []));
    const isRight = ({ name: claim }: { readonly name: string }): boolean => adoption.memberOf(claim) === primary;
    const roleOf = (claim: (typeof made)[number]): string => (isRight(claim) ? 'primary' : 'replica');
    const wrong = made.filter((claim) => primariesIn([claim], adoption).length > 0 !== isRight(claim));
    if (primary === undefined || running.includes(name) || wrong.length === 0) continue;
    const [labelled = 'MEMBER'] = primariesIn(wrong, adoption);
    const commands = [...Map.groupBy(wrong, roleOf)].map(([role, some]) =>
      commandLine([
        'kubectl',
        '-n',
        namespace,
        'label',
        '--overwrite',
        'pvc',
        ...some.map((one) => one.name),
        ...adoption.role.map((key) => `${key}=${role}`),
      ]),
    );
    return {
      effect: 'blocked',
      because: `${saying(by)} that ${primary} was the primary of database ${namespace}/${name}, and its claims were made with other roles. Its operator goes by the claims`,
      next: [
        `if that is right, correct the claims, and resume: ${commands.join(' && ')}`,
        `if another member was the primary: --choose ${namespace}/${name}=${labelled}`,
      ],
      lasting: true,
    };
  }
  return undefined;
}

/** Possible losses, as sentences: somebody has brought a database back by hand, and it runs with another primary than it had. */
export function changedPrimaries(
  matches: readonly Match[],
  databases: readonly Adopted[],
  when: Pick<Known, 'impactAt'>,
): string[] {
  return databases.flatMap(({ name, claims, adoption, by, absent, primary = absent }) => {
    const made = matches.flatMap(({ live }) =>
      live && claims.includes(live.name) && isBoundByHand(live, when) ? live : [],
    );
    const [now] = primariesIn(made, adoption);
    return primary === undefined || now === undefined || now === primary
      ? []
      : `Database ${name} runs with ${now} as its primary, and ${saying(by)} that it was ${primary}. What only ${primary} had may be lost`;
  });
}

function saying(by: string): string {
  return by === 'a person' ? 'a person says' : `${by} say`;
}

/** The primary may be a member of which no volume was found. Then each of the others may lack the newest data. */
function questionOf(namespace: string, { name, members, absent, by }: Adopted): { because: string; next: string[] } {
  const database = `${namespace}/${name}`;
  if (absent === undefined)
    return {
      because: `which member of database ${database} was its primary? Its operator would take the last one, which may lack the newest data`,
      next: [
        ...members.map((member) => `if ${member} was the primary: --choose ${database}=${member}`),
        `if it was none of these: --choose ${database}=MEMBER`,
      ],
    };
  return {
    because: `${by === BY_SNAPSHOTS ? `${absent} may have the newest snapshot` : `${saying(by)} that ${absent} was the primary`} of database ${database}, and drctl has found no volume of that member. The others may lack the newest data`,
    next: [
      by === BY_SNAPSHOTS
        ? snapshotsOf(namespace)
        : `look for it; it may be under another claim: drctl volumes --namespace ${namespace}`,
      `if you find its volume, or a snapshot: --choose ${namespace}/${absent}=VOLUME`,
      `if its volume is not on EC2, add a PersistentVolume for claim ${absent} to the manifests: --accept-definition --because "…"`,
      ...members.map(
        (member) => `to go on with ${member}, and without what only ${absent} had: --choose ${database}=${member}`,
      ),
    ],
  };
}

export function primaryEvidence(databases: readonly Adopted[]): Evidence[] {
  const rows = databases.flatMap(({ name, primary, by }) => (primary === undefined ? [] : [[name, primary, by]]));
  return rows.length === 0
    ? []
    : [{ title: 'The primary of each database', columns: ['database', 'primary', 'said by'], rows }];
}

/** For the plan: a dump tells the primary of the day on which it was made. One sentence without a full stop. */
export function primaryText(namespace: string, databases: readonly Adopted[]): string | undefined {
  const texts = databases.flatMap(({ name, primary, by }) =>
    primary === undefined || by !== 'the manifests'
      ? []
      : `Member ${primary} was the primary of database ${namespace}/${name} when the manifests were exported. If another member was the last one: --choose ${namespace}/${name}=MEMBER`,
  );
  return texts.length === 0 ? undefined : texts.join('. ');
}

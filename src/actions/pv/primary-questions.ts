import { isBoundByHand } from '../../inventory/bound-by-hand.ts';
import { isOfOldVolume } from '../../inventory/copies.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { Planned, Situation } from '../../model/action.ts';
import { groupOf } from '../../model/object-ref.ts';
import type { Evidence } from '../../model/question.ts';
import { commandLine } from '../../model/quote.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import { newestOfEach } from '../ebs/choose-snapshot.ts';
import { snapshotsOf } from '../next.ts';
import { type Adopted, BY_SNAPSHOTS, primariesIn } from './primaries.ts';
import { isOnOwnVolume } from './rebind-item.ts';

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
  const { name, operator, claims } = there;
  const { kind, versions } = operator;
  const resource = `${operator.resource}.${groupOf(versions[0])}`;
  const own = matches.filter(({ claim }) => claims.includes(claim.name));
  const moved = own.filter((one) => one.own && ![undefined, one.own.pv.name].includes(one.live?.volumeName));
  const isAnew = moved.length > 0 && !own.some(isOnOwnVolume);
  const state = isAnew
    ? `, and may be EMPTY: none of its claims is on its old volume, and ${moved.length} ${moved.length === 1 ? 'is on another volume' : 'are on other volumes'}`
    : '';
  const [leave, note, remove] = [
    `if it runs with its data: leave it, its operator replaces members itself`,
    `if it is the old one, write down its primary first. drctl asks for it later: ${commandLine(['kubectl', '-n', namespace, 'get', resource, name, '-o', 'yaml'])}`,
    `if it began empty, or needs the data of a claim that it has lost: delete it once its volumes have policy Retain, and make it again after this step: ${commandLine(['kubectl', '-n', namespace, 'delete', resource, name])}`,
  ];
  return {
    effect: 'blocked',
    because: `${kind} ${namespace}/${name} is there already${state}. Its operator takes over claims only while that is new, and may begin an empty database on their old volumes`,
    next: isAnew ? [remove, leave] : [leave, note, remove],
    lasting: true,
  };
}

/** Blocked until a person says which member was the primary; undefined where all is known. `running`: names of the databases that are there. */
export function askPrimary(
  namespace: string,
  matches: readonly Match[],
  databases: readonly Adopted[],
  { running, copies }: { readonly running: readonly string[]; readonly copies: readonly CloudSnapshot[] },
  { impactAt }: Pick<Situation, 'impactAt'>,
): Planned | undefined {
  const open = openOf(matches, databases);
  const unclear = databases
    .filter((one) => open.includes(one) || !running.includes(one.name))
    .find(
      ({ members, missing, primary, absent }) =>
        absent !== undefined || (members.length > 0 && members.length + missing > 1 && primary === undefined),
    );
  if (!unclear) return undefined;
  const { name, claims, adoption } = unclear;
  const { because, next } = questionOf(namespace, unclear, copies, impactAt);
  const rows = matches
    .filter(({ claim }) => claims.includes(claim.name))
    .map(({ claim, own }) => [
      adoption.memberOf(claim.name),
      claim.name,
      own?.cloud?.id ?? own?.pv.handle ?? '?',
      own?.pv.capacity ?? '?',
      own?.cloud?.createTime ?? (isMadeAfter(own?.pv.createdAt, impactAt) ? undefined : own?.pv.createdAt) ?? '?',
    ]);
  return {
    effect: 'blocked',
    because,
    next: [...doubtedLines(unclear), ...dumpedLines(namespace, unclear, matches), ...next],
    // An earlier step may bring a missing member back. Asked before that, a person would name another primary.
    ...(unclear.absent === undefined && unclear.missing === 0
      ? { lasting: true as const }
      : {
          mind: `A member of database ${namespace}/${name} has no PersistentVolume yet. The run may ask which member was its primary`,
        }),
    evidence: [
      {
        title: `Members of ${namespace}/${name}. No volume tells which one was the primary`,
        columns: ['member', 'claim', 'volume', 'size', 'made'],
        rows,
      },
    ],
  };
}

function doubtedLines({ doubted = [] }: Adopted): string[] {
  return doubted.map(
    (member) =>
      `a dump names ${member} as the primary. That dump may be out of date: it lacks a member that has a volume or a snapshot, or the volume of ${member} had to be chosen`,
  );
}

/** The snapshots of such a member may have no tags. The id of its disk finds them. */
function dumpedLines(namespace: string, { dumped }: Adopted, [first]: readonly Match[]): string[] {
  return [...(first?.claim.dumps?.values() ?? [])].flatMap(({ claim, handle }) => {
    const id = ec2VolumeIdOf(handle);
    return claim?.namespace === namespace && dumped.includes(claim.name) && id !== undefined
      ? `a dump also has member ${claim.name}, on ${id}. See its snapshots: aws ec2 describe-snapshots --filters Name=volume-id,Values=${id}`
      : [];
  });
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

/**
 * Possible losses, as sentences: a database runs with another primary than it had. Somebody has brought it back by hand, or has named the
 * primary too late. Its claims look the same after a switchover, which loses nothing.
 */
export function changedPrimaries(
  matches: readonly Match[],
  databases: readonly Adopted[],
  when: Pick<Situation, 'impactAt'>,
): string[] {
  return databases.flatMap(({ name, claims, adoption, by, absent, primary = absent }) => {
    const made = matches.flatMap(({ live }) => (live && claims.includes(live.name) ? live : []));
    const byHand = made.filter((one) => isBoundByHand(one, when));
    const [now] = primariesIn(by === 'a person' ? made : byHand, adoption);
    if (primary === undefined || now === undefined || now === primary) return [];
    const what =
      byHand.length > 0 ? 'What' : 'A choice changes nothing once the database is there. If yours came that late, what';
    return `Database ${name} runs with ${now} as its primary, and ${saying(by)} that it was ${primary}. ${what} only ${primary} had may be lost`;
  });
}

function saying(by: string): string {
  return by === 'a person' ? 'a person says' : `${by} say`;
}

/** The primary may be a member of which no volume was found. Then each of the others may lack the newest data. */
function questionOf(
  namespace: string,
  { name, members, missing, copied, absent, by }: Adopted,
  copies: readonly CloudSnapshot[],
  impactAt: string | undefined,
): { because: string; next: string[] } {
  const database = `${namespace}/${name}`;
  if (absent === undefined && missing > 0)
    return {
      because: `which member of database ${database} was its primary? drctl has found the volumes of only ${members.length} of the ${members.length + missing} members that it may have had. A missing one may have newer data`,
      next: [
        `look for the others: drctl volumes --namespace ${namespace}`,
        ...copied
          .slice(-missing)
          .map((member) => `if it was ${member}, which has a snapshot: --choose ${database}=${member}`),
        `if you find the volume of another member: --choose ${namespace}/MEMBER=VOLUME`,
        ...members.map(
          (member) => `if ${member} was the primary, or you go on with it: --choose ${database}=${member}`,
        ),
      ],
    };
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
      copied.includes(absent)
        ? snapshotsOf(namespace)
        : `look for it; it may be under another claim: drctl volumes --namespace ${namespace}`,
      ...newestOfEach(copies.filter(({ madeFor, state }) => madeFor.name === absent && state === 'completed')).map(
        (one) => {
          const doubt = isOfOldVolume(one, copies, impactAt) ? '' : ', perhaps of a NEW, empty disk';
          return `if ${one.id} is right (taken ${one.startTime.slice(0, 16)}Z${doubt}): --choose ${namespace}/${absent}=${one.id}`;
        },
      ),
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

/** For the plan and the question. A dump tells the primary of the day on which it was made. One sentence without a full stop. */
export function primaryText(
  namespace: string,
  databases: readonly Adopted[],
  running: readonly string[],
): string | undefined {
  const texts = databases.flatMap(({ name, primary, by }) =>
    primary === undefined || running.includes(name)
      ? []
      : by !== 'the manifests'
        ? `Member ${primary} becomes the primary of database ${namespace}/${name}, as ${saying(by)}`
        : `Member ${primary} was the primary of database ${namespace}/${name} when the manifests were exported. If another member was the last one: --choose ${namespace}/${name}=MEMBER`,
  );
  return texts.length === 0 ? undefined : texts.join('. ');
}

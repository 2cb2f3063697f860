import { type DataAge, mayBeOlder } from '../../inventory/data-age.ts';
import { SLACK } from '../../inventory/disk-lives.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { siblingsOf, surplusOf } from '../../inventory/operators/members.ts';
import { ec2VolumeIdOf } from '../../inventory/volume-handle.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** A database of a known operator, with the age of each of its claims. */
export interface Members {
  readonly namespace: string;
  readonly database: KubeObject;
  readonly own: readonly DataAge[];
  /** Where the operator is told which member is to lead. */
  readonly primary: string | undefined;
  readonly manifests: readonly KubeObject[];
}

interface Conflict {
  /** Sentences without a last full stop. */
  readonly because: string;
  readonly next: readonly string[];
}

type Pair = readonly [older: DataAge, newer: DataAge];

/** The ways in which older data may harm newer data of this database. */
export function conflictsIn(members: Members): Conflict[] {
  return [olderLeader(members) ?? [], olderPart(members) ?? []].flat();
}

/** One of `some` that may be older than one of `others`, and the newest of those. */
export function olderPair(some: readonly DataAge[], others: readonly DataAge[], slack: number): Pair | undefined {
  const newest = others.toSorted((a, b) => b.latest - a.latest || b.earliest - a.earliest || 0);
  for (const older of some) {
    const newer = newest.find(({ source }) => source !== older.source);
    if (newer && mayBeOlder(older, newer, slack)) return [older, newer];
  }
  return undefined;
}

export function factsOf([older, newer]: Pair): string {
  return `Claim ${older.claim} ${older.text}, and ${newer.claim} ${newer.text}`;
}

/**
 * Replicas follow their leader, and `pg_rewind` takes from them what it does not have (patroni#2175). Patroni's record of the leader goes with
 * the database, so the member that starts first can become the leader.
 */
function olderLeader(members: Members): Conflict | undefined {
  const { namespace, database, own, primary } = members;
  const { adoption, turnOf } = operatorOf(database) ?? {};
  const turn = ({ claim }: DataAge): number => turnOf?.(database, claim) ?? Infinity;
  const all = own.filter((one) => (adoption ? adoption.memberOf(one.claim) === one.claim : turn(one) < Infinity));
  const first = Math.min(...all.map(turn));
  const leaders = all.filter((one) => (adoption ? one.claim === primary : turn(one) === first));
  const pair = olderPair(leaders, all, SLACK);
  if (!pair) return undefined;
  const leads = adoption ? 'is named as the primary' : 'can become the leader';
  const harm = `${pair[0].claim} ${leads} of ${database.kind} ${namespace}/${database.metadata.name}. The other members lose what it does not have`;
  const doubt = doubtAbout(pair, members);
  const look =
    'compare the two first: run pg_controldata on a copy of each, and read the time of the latest checkpoint';
  return {
    because: [factsOf(pair), harm, doubt ?? []].flat().join('. '),
    next: [...(doubt === undefined ? [] : [look]), ...leaderLines(pair, members)],
  };
}

/** Why the second of the pair may have the older data after all. Undefined where it is known to be newer. */
function doubtAbout([older, newer]: Pair, { database, own, manifests }: Members): string | undefined {
  const claims = own.map(({ claim }) => claim);
  const why = surplusOf(database, claims, manifests).includes(newer.claim)
    ? `: the manifest has fewer members, and ${newer.claim} may be left from an earlier time`
    : newer.isAssumed && `: nothing shows that ${newer.claim} was in use until the incident`;
  return why || newer.earliest <= older.latest ? `drctl cannot tell which is newer${why ?? ''}` : undefined;
}

function leaderLines([older, newer]: Pair, { namespace, database }: Members): string[] {
  const { adoption, groupsOf } = operatorOf(database) ?? {};
  const ifNewer = `if ${newer.claim} has the newer data`;
  if (adoption)
    return [`${ifNewer}, make it the primary: --choose ${namespace}/${database.metadata.name}=${newer.claim}`];
  if (groupsOf)
    return [
      `${ifNewer}, ${withoutMemberText(older.claim)}`,
      `if it has the older data, do the same without ${newer.claim}`,
    ];
  const choose = `--choose ${namespace}/${older.claim}=`;
  // ebs/restore gives no claim a snapshot whose tags name another one
  if (newer.source.startsWith('snap-') && newer.latest < Infinity)
    return [
      `${ifNewer}, make a second disk of it, in a zone with a node: aws ec2 create-volume --snapshot-id ${newer.source} --volume-type gp3 --availability-zone ZONE`,
      `then give that disk to ${older.claim}: ${choose}VOLUME`,
    ];
  const disk = ec2VolumeIdOf(newer.volume);
  return disk === undefined
    ? [`${ifNewer}, copy its volume in your storage system. Then name the PersistentVolume of the copy: ${choose}PV`]
    : [
        `${ifNewer}, copy its disk: aws ec2 create-snapshot --volume-id ${disk}`,
        `then give the copy to ${older.claim}: ${choose}SNAPSHOT`,
      ];
}

/** kube/apply stops where a database has more claims than members, and prints the command that leaves one out. */
function withoutMemberText(claim: string): string {
  return `start without the member of ${claim}. First set the replicas in the manifest to the number of the others. Then override this stop, with --accept-definition. Leave that member out when drctl asks`;
}

/** Older data that does harm without leading: the log of a member, or the controller of a Kafka. */
function olderPart(members: Members): Conflict | undefined {
  const { namespace, database, own, primary, manifests } = members;
  const { harmOfOlder, adoption } = operatorOf(database) ?? {};
  // a replica that cannot start does not harm its primary
  const judged = own.filter(({ claim }) => primary === undefined || adoption?.memberOf(claim) === primary);
  for (const older of judged)
    for (const newer of judged.filter(
      (one) => mayBeOlder(older, one, SLACK) || isOfTwoMembers([older, one], members),
    )) {
      const harm = harmOfOlder?.(database, [older.claim, newer.claim], manifests);
      if (harm === undefined) continue;
      const next = [
        `look for other data of ${older.claim}: drctl volumes --namespace ${namespace}`,
        `if you find a later volume of it: --choose ${namespace}/${older.claim}=VOLUME`,
        ...otherMemberLines(older, members),
        `to go back in time, and give up the newer data, name snapshots of one time: --choose ${namespace}/CLAIM=SNAPSHOT`,
      ];
      return { because: `${factsOf([older, newer])}. ${harm}`, next };
    }
  return undefined;
}

/** One volume of a member is a copy from another member, and the other one is its own. */
function isOfTwoMembers([one, other]: Pair, { database, own, manifests }: Members): boolean {
  const isBorrowed = (age: DataAge): boolean => own.some((third) => third !== age && third.volume === age.source);
  return isBorrowed(one) !== isBorrowed(other) && siblingsOf(database, one.claim, manifests).includes(other.claim);
}

function otherMemberLines({ claim }: DataAge, { namespace, database, primary }: Members): string[] {
  if (primary !== undefined)
    return [`if another member is whole, make it the primary: --choose ${namespace}/${database.metadata.name}=MEMBER`];
  return operatorOf(database)?.turnOf ? [`if another member is whole, ${withoutMemberText(claim)}`] : [];
}

import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { ownerOf } from '../../inventory/match.ts';
import type { Survey } from '../../inventory/survey.ts';
import { isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { counted } from '../../model/counted.ts';
import { MOVED_TAGS, OWNER_TAGS } from '../../model/owner-tags.ts';
import { givingUp } from '../pv/blocked-claims.ts';
import type { Holder, Holders, Tie } from './holders.ts';

const TIES: Readonly<Record<Tie, string>> = {
  PersistentVolume: 'its PersistentVolume is Released',
  manifests: 'the manifests name it',
  tags: 'it has the tags of the claim',
  snapshot: 'a snapshot of the claim was taken of it',
  copy: 'somebody copied data of the claim to it',
  'volume name': 'it was made as the PersistentVolume that the claim or its manifest names',
  earlier: 'a dump shows that the claim had it earlier',
  'late copy': 'somebody made it after the incident start, perhaps for another cluster',
};

/**
 * One question with every answer, before a disk is made or bound. A person who is shown only some of the answers takes the right one to be among
 * them. Where a later question has all of them, that one is asked instead.
 */
export function askWhichHolder(claims: readonly Holders[], survey: Pick<Survey, 'cloud'> = {}): Planned | undefined {
  const doubted = claims.filter(isTangled);
  const [first] = doubted;
  if (!first) return undefined;
  const of = `${first.claim.namespace}/${first.claim.name}`;
  const more = doubted.length > 1 ? ` (and ${counted(doubted.length - 1, 'more claim')})` : '';
  return {
    effect: 'blocked',
    because: `${whyOf(first, of)}${more}`,
    next: [
      ...newestFirst(first).map((one) => `if ${idOf(one)} is right (${textOf(one)}): --choose ${of}=${idOf(one)}`),
      ...atOnce(doubted),
      ...(first.gone === undefined ? [] : ['if none is right, look for a backup: velero backup get']),
    ],
    lasting: true,
    ...(doubted.every((one) => isOnlyElsewhere(one, survey)) && {
      guards: doubted.map(({ claim }) => givingUp(claim)),
    }),
    evidence: [
      {
        title: 'Disks and snapshots that could be right',
        columns: ['claim', 'disk or snapshot', 'what is known'],
        rows: doubted.flatMap((all) => newestFirst(all).map((one) => [all.claim.name, idOf(one), textOf(one)])),
      },
    ],
  };
}

/** Without the claims of which only disks of other clusters, or snapshots of other claims, were found, and which a person has given up. */
export function withoutGivenUp<
  Seen extends { holders: readonly Holders[]; expected: readonly ExpectedClaim[]; survey: Survey },
>(seen: Seen, situation: Situation): Seen {
  const left = seen.holders.filter(
    (one) => isOnlyElsewhere(one, seen.survey) && isOverridden(givingUp(one.claim), situation),
  );
  if (left.length === 0) return seen;
  const names = new Set(left.map(({ claim }) => claim.name));
  const holders = seen.holders.filter(({ claim }) => !names.has(claim.name));
  return { ...seen, holders, expected: seen.expected.filter(({ name }) => !names.has(name)) };
}

/** Then none of the answers may be right. */
function isOnlyElsewhere({ claim, all }: Holders, { cloud }: Pick<Survey, 'cloud'>): boolean {
  const isTheirs = (one: Holder): boolean =>
    (!('disk' in one) && one.user !== undefined) || cloud?.elsewhere?.some(({ id }) => id === idOf(one)) === true;
  return claim.chosen === undefined && all.length > 0 && all.every(isTheirs);
}

/** The other questions know disks with tags or a PersistentVolume, or else one such disk and the known snapshots. */
function isTangled({ claim, all, gone }: Holders): boolean {
  const disks = all.flatMap((one) => ('disk' in one ? one : []));
  const snapshots = all.flatMap((one) => ('disk' in one ? [] : one));
  const tiedBy = (...ties: Tie[]): boolean => disks.some(({ by }) => ties.includes(by));
  if (tiedBy('snapshot', 'copy', 'volume name') || snapshots.some(({ isKnown }) => !isKnown)) return true;
  if (gone !== undefined && all.length > 0)
    return disks.length > 0 || snapshots.every(({ snapshot }) => snapshot.volumeId !== gone);
  const isTaken = disks.some(({ user }) => user !== undefined);
  if (snapshots.length === 0) return tiedBy('manifests') && (tiedBy('PersistentVolume') || isTaken);
  // no later question sees a disk that only a dump ties to the claim
  const isPassed = ({ by, disk }: (typeof disks)[number]): boolean =>
    by === 'manifests' &&
    ownerOf(disk) !== `${claim.namespace}/${claim.name}` &&
    snapshots.some(({ snapshot }) => Date.parse(snapshot.startTime) > Date.parse(disk.createTime));
  // the dump may be of another cluster, which has claims of the same names
  const isForeign = ({ by, disk: { clusters } }: (typeof disks)[number]): boolean =>
    by === 'manifests' &&
    clusters.length > 0 &&
    snapshots.some(({ snapshot }) => snapshot.clusters.some((name) => !clusters.includes(name)));
  return (
    disks.some((one) => isPassed(one) || isForeign(one)) ||
    disks.length > 1 ||
    isTaken ||
    disks.some(({ by, disk }) => ['tags', 'late copy'].includes(by) && disk.snapshotId !== undefined)
  );
}

/** More claims make the command too long to read. */
const AT_ONCE = 12;

/** One command, where each claim has only one answer, and nothing speaks against it. */
function atOnce(doubted: readonly Holders[]): string[] {
  if (doubted.length < 2 || doubted.length > AT_ONCE) return [];
  if (doubted.some(({ all, gone }) => all.length > 1 || gone !== undefined)) return [];
  const choices = doubted.flatMap(({ claim, all }) =>
    all.map((one) => `--choose ${claim.namespace}/${claim.name}=${idOf(one)}`),
  );
  return [`if the disk that was found for each claim is right: ${choices.join(' ')}`];
}

function whyOf({ all, gone }: Holders, of: string): string {
  const ids = all.map(idOf).join(', ');
  if (gone !== undefined)
    return `the manifests say that ${of} was on ${gone}, and no such disk is found. Its data may be on ${ids}`;
  const [only, ...more] = all.map((one) => ('disk' in one ? one.disk : one.snapshot));
  if (!only || more.length > 0) return `nothing tells which has the last data of ${of}: ${ids}`;
  if (ownerOf(only) !== of) return `only ${ids} may have data of ${of}, and it does not have the tags of that claim`;
  const cluster = only.clusters.length === 0 ? '' : `, and of cluster ${only.clusters.join(' and ')}`;
  return `only ${ids} may have data of ${of}. It has the tags of that claim${cluster}`;
}

function newestFirst({ all }: Holders): Holder[] {
  return all.toSorted((a, b) => Date.parse(timeOf(b)) - Date.parse(timeOf(a)));
}

function idOf(one: Holder): string {
  return 'disk' in one ? one.disk.id : one.snapshot.id;
}

function timeOf(one: Holder): string {
  return 'disk' in one ? one.disk.createTime : one.snapshot.startTime;
}

function textOf(one: Holder): string {
  const { clusters } = 'disk' in one ? one.disk : one.snapshot;
  const time = `${timeOf(one).slice(0, 16)}Z`;
  const cluster = clusters.length === 0 ? '' : `; cluster ${clusters.join(' and ')}`;
  const user = one.user === undefined ? '' : `, but ${one.user} has used it`;
  if (!('disk' in one)) return `taken ${time} of ${one.snapshot.volumeId}, which is gone${user}${cluster}`;
  const from = one.disk.snapshotId === undefined ? '' : ` from ${one.disk.snapshotId}`;
  const on = one.disk.attachments.map(({ instance }) => `; attached to ${instance}`).join('');
  return `made ${time}${from}; ${tieText(one)}${user}${cluster}${on}`;
}

/** A note of `ebs/note-claim` counts as the tags of the claim, but the choice behind it may have been wrong. */
function tieText({ by, disk: { tags } }: Extract<Holder, { readonly disk: unknown }>): string {
  if (by !== 'tags' || tags[MOVED_TAGS.name] === undefined) return TIES[by];
  const first = tags[OWNER_TAGS.name];
  const madeFor = first === undefined ? '' : `; it was made for ${tags[OWNER_TAGS.namespace] ?? ''}/${first}`;
  return `a person once gave it to this claim${madeFor}`;
}

import type { Problem, UnaskedData } from '../../inventory/candidate.ts';
import { snapshotsOfNamespace } from '../../inventory/disks.ts';
import type { Match } from '../../inventory/match.ts';
import { memberEndOf, wordsShared } from '../../inventory/member-names.ts';
import type { Survey } from '../../inventory/survey.ts';
import { hasUnaskedData, unaskedDataIn } from '../../inventory/unasked-data.ts';
import type { Situation } from '../../model/action.ts';
import type { ReadWorld } from '../../ports/read-world.ts';
import { isOnOwnVolume } from './rebind-item.ts';

/** Of earlier names, for one claim. */
const SHOWN = 2;
/** More claims make the command too long to read. */
const AT_ONCE = 12;

/** Upgrades of charts and operators give claims other names. This reads what is left under such names, where a claim has no volume, or is to get a chosen one. */
export async function earlierDataOf(
  namespace: string,
  { survey, matches }: { readonly survey: Survey; readonly matches: readonly Match[] },
  world: ReadWorld,
  situation: Situation,
): Promise<UnaskedData[]> {
  const asking = { namespace, asked: new Set(matches.map(({ claim }) => claim.name)), impactAt: situation.impactAt };
  const isNeeded = matches.some(lacksVolume) || (matches.some(isToMove) && hasUnaskedData(survey, asking));
  if (!isNeeded) return [];
  const snapshots = (await snapshotsOfNamespace(namespace, survey.volumes, world, situation)).map(
    (one) => one.snapshot,
  );
  return unaskedDataIn(survey, snapshots, asking, world);
}

/** Also where it has only a new one, of which no cloud says whether it is empty. */
function lacksVolume({ problems }: Match): boolean {
  return problems.some(({ code }) => code === 'no-volume');
}

/** `from:` has its own checks. */
function isToMove(match: Match): boolean {
  return match.claim.chosen !== undefined && match.claim.from === undefined && !isOnOwnVolume(match);
}

/**
 * The same matches, where each claim without a volume knows the earlier data that may be its own. A person who pastes a choice
 * may only mean the earlier name. So a chosen disk that may be out of date gets a problem.
 */
export function withEarlierData(matches: readonly Match[], all: readonly UnaskedData[]): readonly Match[] {
  if (all.length === 0) return matches;
  const diskOf = ({ own }: Match): string | undefined => own?.cloud?.id ?? own?.pv.name;
  const given = new Set(matches.flatMap((match) => [diskOf(match), match.claim.chosen]));
  const free = all.filter(({ disk, id }) => !given.has(disk) && !given.has(id));
  const byDisk = new Map(all.flatMap((one) => (one.kind === 'snapshot' ? [] : [[one.disk, one] as const])));
  return matches.map((match) => {
    if (!match.own || lacksVolume(match)) return { ...match, earlier: free };
    const chosen = isToMove(match) ? byDisk.get(diskOf(match) ?? '') : undefined;
    return chosen?.doubt === undefined
      ? match
      : { ...match, problems: [...match.problems, outdated(match, chosen, free)] };
  });
}

function outdated(match: Match, { was, disk, doubt = '' }: UnaskedData, free: readonly UnaskedData[]): Problem {
  const { name } = match.claim;
  return {
    code: 'outdated',
    text: `${disk}, which is chosen for ${name}, may not have the last data of claim ${was}: ${doubt}`,
    next: likeliestFirst(free.filter((one) => one.was === was)).map((one) => offerOf(match, one)),
  };
}

/** The likeliest earlier names come first. Each is shown with all its volumes, so that a reader does not think that there is only one. */
export function renamedLines(match: Match): string[] {
  const names = earlierOf(match);
  const lines = names.slice(0, SHOWN).flatMap((all) => all.map((one) => offerOf(match, one)));
  const more = names.length - SHOWN;
  return more > 0 ? [...lines, `${more} more could be right: drctl volumes`] : lines;
}

/** It may be the claim of another application, which runs on it. */
const HELD = 'that claim is still there, and may be in use';

function offerOf(match: Match, one: UnaskedData): string {
  const { was, kind, id, disk, handle, cluster, doubt, isHeld } = one;
  // where no cloud shows the disk, its PersistentVolume may have been made again
  const dump = id === disk ? match.claim.dumps?.get(id) : undefined;
  const madeAt = (dump?.handle === handle ? dump?.createdAt : undefined) ?? one.madeAt;
  const made = madeAt === '' ? [] : `${kind === 'snapshot' ? 'taken' : 'made'} ${madeAt.slice(0, 16)}Z`;
  const facts = [made, cluster ?? [], isHeld ? HELD : [], doubt === undefined ? [] : `BUT ${doubt}`].flat().join('; ');
  const what = kind === 'snapshot' ? 'of which a snapshot is left' : `whose ${kind} is there`;
  return `if it was called ${was} before, ${what}${facts === '' ? '' : ` (${facts})`}: ${choiceOf(match, one)}`;
}

/** One command for all claims of a set that has another name now. None unless just one volume, without a doubt, fits each claim. */
export function renamedSetLines(matches: readonly Match[]): string[] {
  if (matches.length < 2 || matches.length > AT_ONCE) return [];
  const pairs = matches.flatMap((match) => {
    const names = earlierOf(match);
    const ofTemplate = names.filter(([one]) => partsOf(one?.was).template === partsOf(match.claim.name).template);
    const [one, ...others] = (ofTemplate.length > 0 ? ofTemplate : names).flatMap(withoutSpareCopies);
    const isOpen =
      match.problems[0]?.code === 'no-volume' && match.candidates.every((each) => match.setAside.includes(each));
    const isSure = one && others.length === 0 && one.doubt === undefined && one.kind !== 'snapshot';
    return isOpen && isSure && isSameMember(match, one) ? [{ match, one }] : [];
  });
  const [first] = pairs;
  if (!first || new Set(pairs.map(({ one }) => one)).size < matches.length) return [];
  const count = (names: readonly string[]): number => new Set(names.map((name) => name.replace(/-\d+$/, ''))).size;
  const names = pairs.map(({ match, one }) => ({ now: partsOf(match.claim.name), was: partsOf(one.was) }));
  // between the claims of different sets, a shared word shows nothing
  const isOneSet =
    names.every(({ now, was }) => now.template === was.template) &&
    count(names.map(({ now }) => now.pod)) === 1 &&
    count(names.map(({ was }) => was.pod)) === 1;
  if (!isOneSet && count(pairs.map(({ one }) => one.was)) > 1) return [];
  const others = new Set(matches.flatMap((match) => earlierOf(match).map(([one]) => partsOf(one?.was).pod)));
  const facts = [...new Set(pairs.flatMap(({ one }) => [one.cluster ?? [], one.isHeld ? HELD : []].flat()))]
    .map((one) => ` (${one})`)
    .join('');
  if (count([...others]) > 1) return [];
  const choices = pairs.map(({ match, one }) => choiceOf(match, one)).join(' ');
  return [
    `if ${first.match.claim.name} was called ${first.one.was}${facts} before, and the others likewise: ${choices}`,
  ];
}

/** Snapshots of a disk that is gone do not compete with a volume without a doubt. */
function withoutSpareCopies(all: readonly UnaskedData[]): readonly UnaskedData[] {
  return all[0]?.doubt === undefined ? all.filter((one, at) => at === 0 || one.kind !== 'snapshot') : all;
}

/** By earlier name, the likeliest first. */
function earlierOf(match: Match): UnaskedData[][] {
  const { claim, earlier = [] } = match;
  // the disk of another member has that member's data. So where some have the number of this one, no other number counts
  const hasOwn = earlier.some((one) => isSameMember(match, one));
  const fitting = earlier.filter((one) => !hasOwn || isSameMember(match, one) || !memberEndOf(one.was));
  const byName = Map.groupBy(fitting, ({ was }) => was);
  const { template } = partsOf(claim.name);
  // where the same pod had a claim of this template, its other claims have other data, such as its log
  const isOfOther = (was: string): boolean =>
    partsOf(was).template !== template && byName.has(`${template}-${partsOf(was).pod}`);
  // a release with another name changes one word in the middle, and the word for the service stays
  const by = (likeness: typeof wordsShared, a: string, b: string): number =>
    likeness(claim.name, b) - likeness(claim.name, a);
  return [...byName]
    .filter(([was]) => !isOfOther(was))
    .toSorted(([a, ofA], [b, ofB]) => by(wordsShared, a, b) || by(commonStart, a, b) || newest(ofB) - newest(ofA))
    .map(([, all]) => likeliestFirst(all));
}

/** Milliseconds since the epoch. A snapshot of an older disk may have been taken later, so it does not count. */
function newest(all: readonly UnaskedData[]): number {
  return Math.max(0, ...all.flatMap(({ kind, madeAt }) => (kind === 'snapshot' ? [] : Date.parse(madeAt) || [])));
}

/** Those with a doubt come last, and among them the snapshots. */
function likeliestFirst(all: readonly UnaskedData[]): UnaskedData[] {
  const rank = ({ doubt, kind }: UnaskedData): number => (doubt === undefined ? 0 : kind === 'snapshot' ? 2 : 1);
  return all.toSorted((a, b) => rank(a) - rank(b) || b.madeAt.localeCompare(a.madeAt));
}

/** A StatefulSet names a claim TEMPLATE-POD. The first word stands for the template. */
function partsOf(claim = ''): { readonly template: string; readonly pod: string } {
  const [template = '', ...rest] = claim.split('-');
  return { template, pod: rest.join('-') };
}

function isSameMember({ claim }: Match, { was }: UnaskedData): boolean {
  const end = memberEndOf(claim.name)?.end;
  return end !== undefined && was.endsWith(end);
}

/** Up to a long number: that two time stamps begin alike says nothing. */
function commonStart(name: string, other: string): number {
  const one = name.replace(/\d{4}.*/, '');
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return length;
}

function choiceOf({ claim }: Match, { id }: UnaskedData): string {
  return `--choose ${claim.namespace}/${claim.name}=${id}`;
}

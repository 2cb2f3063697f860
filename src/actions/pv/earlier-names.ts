import type { Match } from '../../inventory/match.ts';
import { memberEndOf, wordsShared } from '../../inventory/member-names.ts';
import type { PvFacts } from '../../inventory/persistent-volume.ts';

const SHOWN = 2;
/** More claims make the command too long to read. */
const AT_ONCE = 12;

/** Upgrades of charts and operators give claims other names: the data is on the volume of the earlier one. The likeliest comes first. */
export function renamedLines(match: Match): string[] {
  const earlier = earlierOf(match);
  const lines = earlier
    .slice(0, SHOWN)
    .map(
      (pv) =>
        `if it was called ${pv.claim?.name ?? ''} before, whose old volume ${pv.phase === 'Bound' ? 'is there' : 'waits'}: ${choiceOf(match, pv)}`,
    );
  const more = earlier.length - SHOWN;
  if (earlier.length === 0) return bareLines(match);
  return more > 0 ? [...lines, `${more} more could be right: drctl volumes`] : lines;
}

/**
 * A pod may have a claim for its data and one for its log. Where it had both before, too, each claim is offered only the volume of its own template.
 * That needs the same templates on both sides: between the claims of different pods, a shared word shows nothing.
 */
export function withOwnTemplate(matches: readonly Match[]): Match[] {
  const wanted = new Set(matches.map(({ claim }) => claim.name));
  return matches.map((match) => {
    const { template, pod } = partsOf(match.claim.name);
    const earlier = new Set(match.unasked.map(({ claim }) => claim?.name));
    const isOfOther = (pv: PvFacts): boolean => {
      const was = partsOf(pv.claim?.name);
      return was.template !== template && wanted.has(`${was.template}-${pod}`) && earlier.has(`${template}-${was.pod}`);
    };
    return match.unasked.some(isOfOther) ? { ...match, unasked: match.unasked.filter((pv) => !isOfOther(pv)) } : match;
  });
}

/** A StatefulSet names a claim TEMPLATE-POD. The first word stands for the template. */
function partsOf(claim = ''): { readonly template: string; readonly pod: string } {
  const [template = '', ...rest] = claim.split('-');
  return { template, pod: rest.join('-') };
}

/** The same where only the disk of the earlier claim is left. */
function bareLines({ claim, unaskedDisks }: Match): string[] {
  const end = memberEndOf(claim.name)?.end;
  const own = unaskedDisks.filter(({ madeFor: { name = '' } }) => end !== undefined && name.endsWith(end));
  const disks = mostAlikeFirst(claim.name, own.length > 0 ? own : unaskedDisks, ({ madeFor }) => madeFor.name);
  // to show only some of many would suggest that the right one is among them
  return (disks.length > SHOWN ? [] : disks).map(
    ({ id, madeFor: { name = '' }, clusters }) =>
      `if it was called ${name} before, whose old disk is there${clusters.map((one) => ` (cluster ${one})`).join('')}: --choose ${claim.namespace}/${claim.name}=${id}`,
  );
}

/** One command for all members of a set that has another name now. None unless each has just one old volume with its own number. */
export function renamedSetLines(matches: readonly Match[]): string[] {
  const pairs = matches.flatMap((match) => {
    const [pv, ...others] = earlierOf(match);
    const isOpen =
      match.problems[0]?.code === 'no-volume' && match.candidates.every((one) => match.setAside.includes(one));
    return isOpen && pv && others.length === 0 && isSameMember(match, pv) ? [{ match, pv }] : [];
  });
  const [first] = pairs;
  const isWhole = new Set(pairs.map(({ pv }) => pv)).size === matches.length;
  if (!first || !isWhole || pairs.length < 2 || pairs.length > AT_ONCE) return [];
  const count = (names: readonly string[]): number => new Set(names.map((one) => one.replace(ORDINAL, ''))).size;
  const names = pairs.map(({ match, pv }) => ({ now: partsOf(match.claim.name), was: partsOf(pv.claim?.name) }));
  const isOneSet =
    names.every(({ now, was }) => now.template === was.template) &&
    count(names.map(({ now }) => now.pod)) + count(names.map(({ was }) => was.pod)) === 2;
  if (!isOneSet && count(pairs.map(({ pv }) => pv.claim?.name ?? '')) > 1) return [];
  const choices = pairs.map(({ match, pv }) => choiceOf(match, pv)).join(' ');
  return [
    `if ${first.match.claim.name} was called ${first.pv.claim?.name ?? ''} before, and the others likewise: ${choices}`,
  ];
}

const ORDINAL = /-\d+$/;

/** The disk of another member has that member's data. So where some have the number of this one, only those count. */
function earlierOf(match: Match): PvFacts[] {
  const own = match.unasked.filter((pv) => isSameMember(match, pv));
  return mostAlikeFirst(match.claim.name, own.length > 0 ? own : match.unasked, (pv) => pv.claim?.name);
}

/** A release with another name changes one word in the middle, and the word for the service stays. */
function mostAlikeFirst<T>(claim: string, all: readonly T[], nameOf: (one: T) => string | undefined): T[] {
  const by = (likeness: typeof wordsShared, a: T, b: T): number =>
    likeness(claim, nameOf(b) ?? '') - likeness(claim, nameOf(a) ?? '');
  return all.toSorted((a, b) => by(wordsShared, a, b) || by(commonStart, a, b));
}

function isSameMember({ claim }: Match, pv: PvFacts): boolean {
  const end = memberEndOf(claim.name)?.end;
  return end !== undefined && pv.claim?.name.endsWith(end) === true;
}

function commonStart(one: string, other: string): number {
  let length = 0;
  while (length < one.length && one[length] === other[length]) length += 1;
  return length;
}

function choiceOf({ claim }: Match, pv: PvFacts): string {
  return `--choose ${claim.namespace}/${claim.name}=${pv.name}`;
}

import { isDeepStrictEqual } from 'node:util';
import { patchObject } from '../changes/index.ts';
import type { Situation } from '../model/action.ts';
import type { Change, Hole } from '../model/change.ts';
import {
  EARLIER_HOLDER,
  firstStopOf,
  holdMarkOf,
  holderOf,
  holdKeyOf,
  type HoldMark,
  holdMarksIn,
  holdTextOf,
  isHoldKeyOf,
  releasedMarksIn,
  namespacesOfMark,
} from '../model/hold-mark.ts';
import type { Json } from '../model/json.ts';
import type { ObjectRef } from '../model/object-ref.ts';
import { shortRun } from '../model/short-run.ts';

type Annotations = Readonly<Record<string, string>>;
/** By its uid: a later object of that name is not meant. */
export type KnownObject = ObjectRef & { readonly uid: string };
type Whose = Pick<Situation, 'cluster' | 'target' | 'run' | 'beside' | 'about' | 'included' | 'named'>;

/** The namespace for which a run stops things: its parameter `namespace`, or else the only one that its steps name. */
function aboutOf({ about, named = [] }: Whose): string | undefined {
  return about ?? (named.length === 1 ? named[0] : undefined);
}

/** Whose an object is that drctl has stopped. */
export interface Holders {
  /** This run may let it go. */
  readonly ours: boolean;
  /** It stays stopped until this run, or a later one about the same namespace, lets it go. */
  readonly joined: boolean;
  /** Everybody else who holds it, as a person is told of them. */
  readonly others: readonly string[];
}

/** `by` is the `target/step` in the note on it: a drctl that wrote no marks yet left nothing else. */
export function holdersOf(annotations: Annotations, by: string | undefined, whose: Whose): Holders {
  const marks = holdMarksIn(annotations);
  if (Object.keys(marks).length === 0) {
    const ours = whose.beside === undefined && (by === undefined || by.startsWith(`${whose.target}/`));
    return { ours, joined: ours, others: ours ? [] : [by ?? `${whose.target}/earlier`] };
  }
  const own = ownKeys(annotations, whose);
  const others = Object.keys(marks).filter((key) => !own.includes(key));
  const mark = whose.cluster && marks[keyOf(whose.cluster.uid, whose)];
  const namesAll = mark !== undefined && (whose.named ?? []).every((one) => namespacesOfMark(mark).includes(one));
  const joined = whose.cluster === undefined ? own.length > 0 : namesAll;
  return { ours: own.length > 0, joined, others: others.toSorted().map((key) => holderOf(marks[key] ?? { by: '' })) };
}

function keyOf(cluster: string, whose: Whose): string {
  const { beside, run } = whose;
  const about = aboutOf(whose);
  if (beside === undefined) return holdKeyOf(cluster, about);
  return holdKeyOf(cluster, run === undefined || about === undefined ? run : `${about}.${shortRun(run)}`);
}

/**
 * The marks that this run may take away. A run about one namespace takes the mark of that namespace, and those of its includes: another one may still be lost. If
 * there is none, and the object is stopped for one namespace only, a run without a namespace takes that mark; and a run about a namespace
 * takes a mark without one, unless that mark lists only other namespaces. Each can do so once.
 */
function ownKeys(annotations: Annotations, whose: Whose): string[] {
  const found = ofCluster(holdMarksIn(annotations), whose);
  const about = aboutOf(whose);
  const isIncluded = (mark: HoldMark): boolean => whose.included?.some((one) => one === mark.for) === true;
  const exact = found.filter(([, mark]) => mark.for === about || isIncluded(mark));
  if (exact.length > 0 || whose.beside !== undefined) return exact.map(([key]) => key);
  const hasLetGo = ofCluster(releasedMarksIn(annotations), whose).some(([, mark]) => mark.for === about);
  const namespaces = new Set(found.map(([, mark]) => mark.for));
  const isMeant = ([, mark]: readonly [string, HoldMark]): boolean =>
    about === undefined || (mark.for === undefined && (mark.forAll?.includes(about) ?? true));
  const isClear = namespaces.size === 1 && found.every(isMeant);
  return isClear && !hasLetGo ? found.map(([key]) => key) : [];
}

function ofCluster(
  marks: Readonly<Record<string, HoldMark>>,
  whose: Whose,
): (readonly [key: string, mark: HoldMark])[] {
  const { cluster, target } = whose;
  return Object.entries(marks).filter(([key, mark]) => {
    const isCluster = cluster !== undefined && isHoldKeyOf(key, cluster.uid);
    // A person may say that the earlier cluster of this target is gone. That word frees nothing of another target.
    const isLost = cluster?.lost?.some((id) => isHoldKeyOf(key, id)) === true;
    const isTarget = (key === EARLIER_HOLDER || isLost) && mark.by.startsWith(`${target}/`);
    return (isCluster || isTarget) && mayLetGo(mark, whose);
  });
}

/**
 * Runs on a cluster follow one another, and a later one lets go what an earlier one has stopped. Two that go at once
 * (`--alongside`) do not: neither starts what the other still needs stopped.
 */
function mayLetGo(mark: HoldMark, { run, beside }: Whose): boolean {
  if (beside !== undefined) return mark.run === run;
  return mark.beside === undefined || mark.beside !== run;
}

/** The annotations by which a step holds an object, or lets go: for the body of a Change, and for its two sides. */
export interface HoldFields {
  readonly patch: Readonly<Record<string, Json>>;
  readonly before: Readonly<Record<string, Json>>;
  readonly after: Readonly<Record<string, Json>>;
}

/** A situation, and what a freeze adds to its marks. */
export type Holding = Situation & Pick<HoldMark, 'knownAs'>;

/** The door adds run and time: no plan can know them. */
const WRITTEN: Hole = { $knownAfter: 'it is written' };

/**
 * The mark of the run on the target's cluster. Empty if the target is not pinned. The run that ends the hold reads from the mark
 * what it must check. So a mark that is written again keeps its namespaces. It notes the earlier times too, unless this run
 * is about a later incident of all these namespaces.
 */
export function holdFields(annotations: Annotations, situation: Holding): HoldFields {
  const { cluster, address, beside, named = [], knownAs = [], impactAt } = situation;
  const about = aboutOf(situation);
  if (!cluster) return { patch: {}, before: {}, after: {} };
  const key = keyOf(cluster.uid, situation);
  const old = holdMarksIn(annotations)[key];
  const all = [...new Set([...named, ...(old?.forAll ?? [])])].toSorted();
  const isOver =
    Date.parse(impactAt ?? '') > Date.parse(old?.at ?? '') && all.every((one) => one === about || named.includes(one));
  const mark = {
    by: address,
    ...(beside !== undefined && { beside }),
    ...(about !== undefined && { for: about }),
    ...(all.some((one) => one !== about) && { forAll: all }),
    ...(knownAs.length > 0 && { knownAs }),
    ...(impactAt !== undefined && { since: impactAt }),
    ...(old && !isOver && { earlier: firstStopOf(old) }),
  };
  return {
    patch: { [key]: holdTextOf(mark) },
    before: { [key]: annotations[key] ?? null },
    after: { [key]: { ...WRITTEN } },
  };
}

/** Its own marks taken away, and those of others who have let go before. */
export function releaseFields(annotations: Annotations, whose: Whose): HoldFields {
  const keys = [...ownKeys(annotations, whose), ...Object.keys(releasedMarksIn(annotations))];
  const gone = Object.fromEntries(keys.map((key) => [key, null]));
  return { patch: gone, before: Object.fromEntries(keys.map((key) => [key, annotations[key] ?? null])), after: gone };
}

/** What a release leaves stopped, for the end of its step: empty where there is none. */
export function leftStopped(holders: readonly (Holders | undefined)[]): string {
  const left = holders.filter((one) => one && !one.ours && one.others.length > 0);
  const names = [...new Set(left.flatMap((one) => one?.others ?? []))];
  return left.length === 0 ? '' : `; ${left.length} of them stay stopped: ${names.join(', ')} still needs that`;
}

/**
 * A run may start again what was stopped for other namespaces than its own. This names those namespaces, so that the person who says
 * yes can check them first. Empty where there is none.
 */
export function stoppedFor(held: readonly Annotations[], whose: Whose): string {
  const marks = held.flatMap((one) => ownKeys(one, whose).flatMap((key) => holdMarksIn(one)[key] ?? []));
  const names = [...new Set(marks.flatMap(namespacesOfMark))].filter((one) => one !== aboutOf(whose)).toSorted();
  return names.length === 0
    ? ''
    : `; stopped for ${names.join(', ')}: go on only if nothing is recovered there any more`;
}

/** What a run gives up when it lets go of something. */
export interface Stake {
  /** The namespace of the run, and those for which the marks were set that it takes away. */
  readonly atStake: readonly string[];
  /** When the first of these marks was set, in ms since 1970. The incident start was before that. */
  readonly stoppedAt?: number;
  /** RFC 3339. That of the run, or else the first that these marks have noted. */
  readonly impactAt?: string;
  /** Where marks were written twice, and the run has no incident start: the first stop and the last. Each may be an incident of its own. */
  readonly otherIncidents?: readonly Incident[];
}

type Incident = Pick<Stake, 'stoppedAt' | 'impactAt'>;

export function stakeIn(
  held: readonly { readonly annotations: Annotations }[],
  whose: Whose & Pick<Situation, 'impactAt'>,
): Stake {
  const marks = held.flatMap(({ annotations }) =>
    ownKeys(annotations, whose).flatMap((key) => holdMarksIn(annotations)[key] ?? []),
  );
  const main = incidentOf(marks);
  const stops = marks
    .flatMap((one) => (one.earlier && whose.impactAt === undefined ? [one.earlier, one] : []))
    .toSorted((a, b) => Date.parse(a.at ?? '') - Date.parse(b.at ?? ''));
  const others = [stops[0], stops.at(-1)].flatMap((one) => (one ? incidentOf([one]) : []));
  return {
    atStake: [...new Set([aboutOf(whose) ?? [], ...marks.map(namespacesOfMark)].flat())].toSorted(),
    ...main,
    ...(whose.impactAt !== undefined && { impactAt: whose.impactAt }),
    ...(others.length > 0 && { otherIncidents: others.filter((one) => !isDeepStrictEqual(one, main)) }),
  };
}

/** The earliest times of these stops. */
function incidentOf(stops: readonly Pick<HoldMark, 'at' | 'since'>[]): Incident {
  const [at, since] = [firstOf(stops.map((one) => one.at)), firstOf(stops.map((one) => one.since))];
  return { ...(at !== undefined && { stoppedAt: Date.parse(at) }), ...(since !== undefined && { impactAt: since }) };
}

/** The earliest of these times. Anybody can write an annotation, so a text that is no time does not count. */
function firstOf(texts: readonly (string | undefined)[]): string | undefined {
  const times = texts.map((text) => Date.parse(text ?? '')).filter((time) => !Number.isNaN(time));
  return times.length === 0 ? undefined : new Date(times.reduce((a, b) => Math.min(a, b))).toISOString();
}

/** The other namespaces of this cluster for which any of these objects stays stopped. */
export function protectedBeside(all: readonly { readonly annotations: Annotations }[], whose: Whose): string[] {
  const names = all.flatMap(({ annotations }) => {
    const own = ownKeys(annotations, whose);
    return ofCluster(holdMarksIn(annotations), whose).flatMap(([key, mark]) =>
      own.includes(key) ? [] : namespacesOfMark(mark),
    );
  });
  return [...new Set(names)].filter((one) => one !== aboutOf(whose) && !whose.included?.includes(one)).toSorted();
}

/** A protection does not hold what was made after it. `started` names what a release switches on, and `namespaces` are from `protectedBeside`. */
export function unheldText(started: readonly string[], namespaces: readonly string[]): string | undefined {
  const [[first, ...more], [namespace]] = [started, namespaces];
  if (first === undefined || namespace === undefined) return undefined;
  const what = `${first}${more.length === 0 ? '' : ` and ${more.length} more`}`;
  return `This switches on ${what}, which the protection of ${namespaces.join(' and ')} does not hold. To keep that off, say no. Then run protect-data again with --param namespace=${namespace}`;
}

/** One more cluster needs an object that others have stopped: it stays stopped until all have let go. */
export function joinHold(
  object: KnownObject,
  annotations: Annotations,
  { others }: Holders,
  situation: Holding,
): Change {
  const { patch, before, after } = holdFields(annotations, situation);
  const isMarked = Object.keys(holdMarksIn(annotations)).length > 0;
  const earlier = isMarked ? {} : { [EARLIER_HOLDER]: holdTextOf({ by: others[0] ?? '' }) };
  return patchObject({
    object,
    type: 'merge',
    patch: { metadata: { uid: object.uid, annotations: { ...patch, ...earlier } } },
    before: { metadata: { annotations: { ...before, ...(!isMarked && { [EARLIER_HOLDER]: null }) } } },
    after: { metadata: { annotations: { ...after, ...earlier } } },
    risk: 'safe',
    because: `${others.join(', ') || 'an earlier run'} has stopped it already: it stays so until no run needs it`,
  });
}

/**
 * The target's mark is taken away, and nothing else, while others hold the object. Their marks are tested in the same write:
 * were two to let go at once, each would otherwise leave it to the other to switch it on.
 */
export function letGo(
  object: KnownObject,
  annotations: Annotations,
  { others }: Holders,
  situation: Situation,
): Change {
  const own = ownKeys(annotations, situation);
  const theirs = Object.keys(holdMarksIn(annotations)).filter((key) => !own.includes(key));
  // only a later run on the same cluster could let go once more
  const isShared = theirs.some((key) => situation.cluster !== undefined && isHoldKeyOf(key, situation.cluster.uid));
  const left = Object.fromEntries(
    own.map((key) => [key, isShared ? releasedText(annotations[key] ?? '', situation) : null]),
  );
  const before = Object.fromEntries(own.map((key) => [key, annotations[key] ?? null]));
  return patchObject({
    object,
    type: 'json',
    patch: [
      { op: 'test', path: '/metadata/uid', value: object.uid },
      ...theirs.map((key) => ({ op: 'test', path: annotationPath(key), value: annotations[key] ?? '' })),
      ...Object.entries(left).map(([key, value]) =>
        value === null
          ? { op: 'remove', path: annotationPath(key) }
          : { op: 'replace', path: annotationPath(key), value },
      ),
    ],
    before: { metadata: { annotations: before } },
    after: { metadata: { annotations: left } },
    risk: 'safe',
    because: `it stays stopped: ${others.join(', ')} still needs that`,
  });
}

/** For whom it was, and that they need it no more. */
function releasedText(text: string, situation: Situation): string {
  const about = aboutOf(situation);
  return holdTextOf({ ...holdMarkOf(text), ...(about !== undefined && { for: about }), released: true });
}

function annotationPath(key: string): string {
  return `/metadata/annotations/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`;
}

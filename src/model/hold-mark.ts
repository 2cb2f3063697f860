import type { Change } from './change.ts';
import { digestOf, shortDigest } from './digest.ts';
import { isJsonObject, type Json, type JsonObject } from './json.ts';

/**
 * What drctl stops may be stopped for several clusters at once: one Argo CD serves many. So each cluster puts a mark of its
 * own on the object, in an annotation of its own: nobody has to rewrite a list that others write as well. Only who takes the
 * last mark away switches the object on again.
 */
const PREFIX = 'holder.drctl/';

/** What a step has taken away stands beside the marks, so that it can be given back when the journal is lost. */
export const HOLD_NOTES = {
  /** Of an Application its auto-sync, of a controller of Argo CD how many there were. */
  freeze: 'drctl/freeze',
  /** A field of Velero or Flux: paused, suspended, read-only. */
  field: 'drctl/held',
  members: 'drctl/rebind-replicas',
} as const;

/** On an Application that is to be switched on again: Argo CD was asked to compare it first. */
export const UNFREEZING = 'drctl/unfreeze';

/** On a claim: the step of `pv/rebind` that made or touched it. It keeps a nudge from being planned twice. */
export const REBOUND = 'drctl/rebind';

/** A label: with the policy of `kube/guard`, Kubernetes refuses to delete what bears it. Only a person changes it. */
export const GUARDED = 'drctl/guarded';

/** The end of the `kubectl label` command with which a person allows the deletion of one object. */
export const UNGUARD = `${GUARDED}=false --overwrite`;

/** For a holder of whom only the name is known: a drctl that wrote no marks yet. */
export const EARLIER_HOLDER = `${PREFIX}earlier`;

/** For what lives on the target's own cluster, where nobody else can need it stopped: members of an application. */
export const ONLY_HOLDER = `${PREFIX}here`;

/** Who holds an object. Run and time are there once the door has sent it. */
export interface HoldMark {
  /** `target/step`, or the step alone. */
  readonly by: string;
  readonly run?: string;
  /** RFC 3339, UTC. */
  readonly at?: string;
  /** The namespace that the run was about: to let go for one says nothing of another. */
  readonly for?: string;
  /** The namespaces that the steps of the run name, where `for` is not all of them. Whoever lets go checks them all. */
  readonly forAll?: readonly string[];
  /** Of a freeze: the names and addresses by which Argo CD knows the cluster of this mark, as far as drctl or a person could tell. */
  readonly knownAs?: readonly string[];
  /** RFC 3339: the incident start of that run. A later run without `--incident-start` uses this one. */
  readonly since?: string;
  /** `at` and `since` of the first mark that this one has replaced. Nobody knows whether that was the same incident. */
  readonly earlier?: Pick<HoldMark, 'at' | 'since'>;
  /** It was let go while others needed the object. It stays until the last one lets go, so that nobody lets go twice. */
  readonly released?: true;
  /** The unfinished run beside which that run went (`--alongside`): to let go for the one says nothing of the other. */
  readonly beside?: string;
}

/**
 * The annotation of one cluster, by the uid of its namespace kube-system. Its runs about one namespace follow one another, and share
 * it; one that goes beside another has its own. `part`: that namespace, or that run.
 */
export function holdKeyOf(kubeSystemUid: string, part?: string): string {
  const key = `${PREFIX}${kubeSystemUid.slice(0, 8)}`;
  if (part === undefined) return key;
  // a name after the slash has at most 63 characters, and two namespaces may differ only in what is cut off
  return `${key}.${part.length <= 50 ? part : `${shortDigest(digestOf(part)).slice(0, 8)}.${part.slice(-45)}`}`;
}

/** Whether an annotation is part of a hold that only drctl can end: a mark, or what was taken away. */
export function isHoldNote(key: string): boolean {
  return key.startsWith(PREFIX) || key === HOLD_NOTES.freeze || key === HOLD_NOTES.field;
}

export function isHoldKeyOf(key: string, kubeSystemUid: string): boolean {
  const shared = holdKeyOf(kubeSystemUid);
  return key === shared || key.startsWith(`${shared}.`);
}

/** The id of the cluster in the key of a mark, as screens show it. Undefined where the key names no cluster. */
export function clusterOfHoldKey(key: string): string | undefined {
  const isNamed = key.startsWith(PREFIX) && key !== EARLIER_HOLDER && key !== ONLY_HOLDER;
  return isNamed ? key.slice(PREFIX.length).split('.')[0] : undefined;
}

export function holdTextOf(mark: HoldMark): string {
  return JSON.stringify(mark);
}

type Annotations = Readonly<Record<string, string>>;

/** All marks by which an object is held, by their annotation. One that nobody can read still holds. */
export function holdMarksIn(annotations: Annotations = {}): Readonly<Record<string, HoldMark>> {
  return Object.fromEntries(allMarksIn(annotations).filter(([, mark]) => mark.released !== true));
}

/** Marks of those who have let go already. */
export function releasedMarksIn(annotations: Annotations): Readonly<Record<string, HoldMark>> {
  return Object.fromEntries(allMarksIn(annotations).filter(([, mark]) => mark.released === true));
}

function allMarksIn(annotations: Annotations): (readonly [string, HoldMark])[] {
  const marks = Object.entries(annotations).filter(([key]) => key.startsWith(PREFIX));
  return marks.map(([key, text]) => [key, holdMarkOf(text)]);
}

/** Whether a Change takes a mark of a hold from its object. */
export function endsHold({ after }: Pick<Change, 'after'>): boolean {
  return Object.entries(annotationsIn(after)).some(isTakenAway);
}

/** Whether a Change takes marks from an object and nothing else: others hold it still. */
export function isLeftToOthers({ after }: Pick<Change, 'after'>): boolean {
  const written = Object.entries(annotationsIn(after));
  return Object.keys(after ?? {}).length === 1 && written.length > 0 && written.every(isTakenAway);
}

/** Whether a Change writes nothing but marks that `stop` would set too. It may also note an earlier holder. */
export function onlyJoins({ after }: Pick<Change, 'after'>, stop: Pick<Change, 'after'>): boolean {
  const isSet = (mark: readonly [string, Json]): boolean => mark[0].startsWith(PREFIX) && !isTakenAway(mark);
  const meant = new Set(Object.entries(annotationsIn(stop.after)).flatMap((mark) => (isSet(mark) ? mark[0] : [])));
  const written = Object.entries(annotationsIn(after));
  const isMeant = (mark: readonly [string, Json]): boolean =>
    isSet(mark) && (meant.has(mark[0]) || mark[0] === EARLIER_HOLDER);
  const isAll = JSON.stringify(after) === JSON.stringify({ metadata: { annotations: annotationsIn(after) } });
  return isAll && meant.size > 0 && written.length > 0 && written.every(isMeant);
}

/** Whether a Change takes its mark from an object and switches it on. */
export function isLastToLetGo(change: Pick<Change, 'after'>): boolean {
  return endsHold(change) && !isLeftToOthers(change);
}

/**
 * Who else holds an object that a Change is about to switch on, and takes its mark from: an undo of a freeze knows only what
 * its own run did.
 */
export function stillHeldBy({ after }: Pick<Change, 'after'>, annotations: Readonly<Record<string, string>>): string[] {
  if (!isLastToLetGo({ after })) return [];
  const taken = Object.entries(annotationsIn(after)).filter(isTakenAway);
  const left = Object.entries(holdMarksIn(annotations)).filter(([key]) => !taken.some(([one]) => one === key));
  return left.map(([, mark]) => holderOf(mark));
}

/** When the object was first stopped under this mark, and the incident start that was known then. */
export function firstStopOf(mark: HoldMark): Pick<HoldMark, 'at' | 'since'> {
  return timesOf({ ...(mark.earlier ?? { at: mark.at, since: mark.since }) });
}

/** The namespaces for which it holds its object. */
export function namespacesOfMark(mark: HoldMark): readonly string[] {
  return [...new Set([mark.for ?? [], mark.forAll ?? []].flat())];
}

/** As a person is told of it: the step, and the run where it is known. */
export function holderOf(mark: HoldMark): string {
  const [{ by, run }, namespaces] = [mark, namespacesOfMark(mark)];
  const about = namespaces.length === 0 ? by : `${by} for ${namespaces.join(' and ')}`;
  return run === undefined ? about : `${about} (run ${run})`;
}

function annotationsIn(fields: Json): JsonObject {
  const metadata = isJsonObject(fields) ? (fields['metadata'] ?? null) : null;
  const annotations = isJsonObject(metadata) ? (metadata['annotations'] ?? null) : null;
  return isJsonObject(annotations) ? annotations : {};
}

function isTakenAway([key, value]: readonly [string, Json]): boolean {
  return (
    key.startsWith(PREFIX) && (value === null || (typeof value === 'string' && holdMarkOf(value).released === true))
  );
}

/** Of a mark, and of a note that an older drctl has left without one. */
export function holdMarkOf(text: string): HoldMark {
  const { by, run, at, beside, for: namespace, forAll, knownAs, since, earlier, released } = objectOf(text);
  return {
    by: typeof by === 'string' ? by : 'unknown',
    ...(typeof run === 'string' && { run }),
    ...timesOf({ at, since }),
    ...(typeof beside === 'string' && { beside }),
    ...(typeof namespace === 'string' && { for: namespace }),
    ...(Array.isArray(forAll) && { forAll: forAll.filter((one) => typeof one === 'string') }),
    ...(Array.isArray(knownAs) && { knownAs: knownAs.filter((one) => typeof one === 'string') }),
    ...(isJsonObject(earlier) && { earlier: timesOf(earlier) }),
    ...(released === true && { released }),
  };
}

function timesOf({ at, since }: Readonly<Record<string, Json | undefined>>): Pick<HoldMark, 'at' | 'since'> {
  return { ...(typeof at === 'string' && { at }), ...(typeof since === 'string' && { since }) };
}

function objectOf(text: string): JsonObject {
  try {
    const value = JSON.parse(text) as Json;
    return isJsonObject(value) ? value : {};
  } catch {
    return {};
  }
}

/**
 * The patch with run and time in each mark that has none. A plan must come out the same twice and is made before there is a
 * run, so only the door can know them. A mark that is put back keeps its own.
 */
export function withRunInMarks(patch: Json, { by, run, at }: Required<Pick<HoldMark, 'by' | 'run' | 'at'>>): Json {
  const metadata = isJsonObject(patch) ? patch['metadata'] : undefined;
  if (!isJsonObject(patch) || !isJsonObject(metadata) || !isJsonObject(metadata['annotations'])) return patch;
  const annotations = Object.entries(metadata['annotations']).map(([key, value]): [string, Json] => {
    const isMark = key.startsWith(PREFIX) && key !== EARLIER_HOLDER && typeof value === 'string';
    return [key, isMark ? JSON.stringify({ by, run, at, ...objectOf(value) }) : value];
  });
  return { ...patch, metadata: { ...metadata, annotations: Object.fromEntries(annotations) } };
}

import type { Match } from '../../inventory/match.ts';
import type { ClaimFacts } from '../../inventory/claim.ts';
import { unsaidZone } from '../../inventory/placement.ts';
import type { Survey } from '../../inventory/survey.ts';
import type { ClaimMarks, PvFacts } from '../../inventory/persistent-volume.ts';
import { retainLine } from '../../model/retain-line.ts';
import type { Situation } from '../../model/action.ts';
import type { Change, Item } from '../../model/change.ts';
import { dropMarks, giveMarks, lostMarks, marksOf, noteMarks } from './claim-marks.ts';
import { noteMove } from './moved-claims.ts';
import { deleteNewClaim } from './new-claim-changes.ts';
import { adoptClaim, confirmPv, isNudged, makeClaim, nudgeClaim, releasePv, sayZone } from './rebind-changes.ts';
import { retainPv } from './retain-change.ts';

export interface NamespaceFacts {
  readonly terminating: boolean;
}

/** What a claim's item needs to know beyond its own match. */
export interface ClaimContext {
  readonly namespace: NamespaceFacts | undefined;
  readonly nodes: Survey['nodes'];
  /** Shared Changes that stand in this item: workloads stopped before it, and started after all. */
  readonly stops: readonly Change[];
  readonly starts: readonly Change[];
  /** Every claim of the step is on its own volume. */
  readonly allOnOwn: boolean;
  /** What still wants the new claim. */
  readonly heldBy: string | undefined;
  readonly situation: Situation;
}

/** What one claim still needs, in order; undefined when it is Bound to its own volume, both ways, and nothing else is due. */
export function rebindItem(match: Match, around: ClaimContext): Item | undefined {
  const { own, claim, newer } = match;
  if (!own) return undefined;
  const zone = unsaidZone(own, around.nodes);
  const placed = zone === undefined ? [] : [sayZone(own.pv, zone, around.situation)];
  const marks = marksBetween(match);
  const first = [
    ...placed,
    ...noteMove(claim, own.pv, around.situation),
    ...keepChosen(match, around),
    ...keepMarks(match, marks, around),
    ...keepNewVolume(match, around),
    ...around.stops,
  ];
  const isMade = isOnOwnVolume(match);
  const then = isMade ? [] : remaining(match, own.pv, around.situation);
  const lost = isMade && match.live && own.pv.claimMarks ? lostMarks(own.pv, match.live) : undefined;
  const drops = [
    ...(lost && match.live ? [giveMarks(match.live, lost, around.situation)] : []),
    ...(marks ? [dropMarks(own.pv, marks, around.situation)] : []),
  ];
  const changes = first.concat(then, drops, around.starts);
  if (changes.length === 0 && isMade) return undefined;
  const from = newer ? `, now on ${newer.pv.name} (${newer.cloud?.id ?? newer.pv.handle ?? '?'})` : '';
  const facts = [own.pv.handle ?? '?', own.pv.capacity ?? '?', own.cloud?.zone ?? own.pv.zone ?? 'no zone'];
  // V8 keeps each part of a template apart, which takes more memory than a joined text
  const of = [`${claim.namespace}/${claim.name}`, 'on', own.pv.name, `(${facts.join(', ')})${from}`].join(' ');
  const { ready, wait } = readiness(match, own.pv, first.length + (isMade ? drops.length : 0), then, around);
  // the live view has one line, and the pod that is in the way must fit on it
  const short = wait === around.heldBy ? claim.name : undefined;
  return { key: claim.name, changes, ready, because: wait === undefined ? of : `${short ?? of}: ${wait}` };
}

/** The PV has the claim's uid, the claim has the PV's name, and both are Bound (fact 40). */
export function isOnOwnVolume({ own, live }: Pick<Match, 'own' | 'live'>): boolean {
  return (
    own !== undefined &&
    live !== undefined &&
    !live.terminating &&
    live.volumeName === own.pv.name &&
    own.pv.claim?.uid === live.uid &&
    own.pv.phase === 'Bound' &&
    live.phase === 'Bound'
  );
}

interface Readiness {
  readonly ready: number;
  readonly wait?: string;
}

function readiness(match: Match, pv: PvFacts, first: number, then: readonly Change[], around: ClaimContext): Readiness {
  const { live, newer, claim } = match;
  if (isOnOwnVolume(match)) {
    if (first > 0) return { ready: first };
    if (around.allOnOwn) return { ready: around.starts.length };
    return { ready: 0, wait: 'waits for the other claims to be on their volumes, to start what was stopped' };
  }
  const wait = waitFor(pv, live, around.namespace, claim.namespace);
  // a claim that somebody deleted is held by the pods that are to be stopped
  if (first > 0 && (wait === undefined || live?.terminating)) return { ready: first };
  if (wait !== undefined) {
    const holder = live?.terminating && around.heldBy !== undefined ? `; ${around.heldBy}` : '';
    return { ready: 0, wait: `${wait}${holder}` };
  }
  if (newer && live && around.heldBy !== undefined) return { ready: 0, wait: around.heldBy };
  if (newer && live) return { ready: 1 };
  if (then.length === 0) return { ready: 0, wait: 'waits for both to be Bound' };
  return { ready: readyOf(pv, then) };
}

/** Of a claim that is deleted and made again: from it, and once it is gone, from its volume. */
function marksBetween({ own, live, newer, claim }: Match): ClaimMarks | undefined {
  return own?.pv.claimMarks ?? (newer && live ? marksOf(live, claim) : undefined);
}

function keepMarks(match: Match, marks: ClaimMarks | undefined, { situation }: ClaimContext): Change[] {
  const { own } = match;
  if (!own || !marks) return [];
  return own.pv.claimMarks ? [] : [noteMarks(own.pv, marks, situation)];
}

/** What a person has chosen may be of another claim, or of none: no earlier step has kept it. */
function keepChosen(match: Match, { situation }: ClaimContext): Change[] {
  const { own, claim } = match;
  if (!own || claim.chosen === undefined) return [];
  const { pv } = own;
  if (isOnOwnVolume(match)) return pv.boundByController === undefined ? [] : [confirmPv(pv, situation)];
  const because = `keep ${pv.name}, which a person chose for ${claim.namespace}/${claim.name}`;
  return pv.policy === 'Retain' ? [] : [retainPv(pv, situation.endpoint, because)];
}

/** A new volume is kept before its claim goes, whatever became of the claim meanwhile. */
function keepNewVolume({ newer, claim }: Match, { situation }: ClaimContext): Change[] {
  if (!newer || newer.pv.policy === 'Retain') return [];
  const because = `keep the new volume of ${claim.namespace}/${claim.name} as well: somebody may have written to it`;
  return [retainPv(newer.pv, situation.endpoint, because)];
}

/** A reason to hold everything back, which the world itself will end. */
function waitFor(
  pv: PvFacts,
  live: ClaimFacts | undefined,
  namespace: NamespaceFacts | undefined,
  name: string,
): string | undefined {
  if (live?.terminating)
    return `waits for the old claim to be gone; it is held by ${live.finalizers.join(', ') || 'nothing'}`;
  // Retain first, then the uid: with policy Delete a wrong uid destroys the volume (facts 1 and 41).
  if (pv.policy !== 'Retain')
    return `waits for ${pv.name} to be kept; its policy is ${pv.policy}: pv/retain comes first. Or by hand: ${retainLine(pv.name)}`;
  if (!namespace)
    return `waits for namespace ${name} to exist: a step with kube/apply makes it, or kubectl create namespace ${name}`;
  if (namespace.terminating) return `waits for the old namespace ${name} to be gone and made again`;
  // The PV must be Released first: without its uid a Bound PV makes its claim Lost (fact 37).
  if (pv.claim?.uid !== undefined && pv.claim.uid !== live?.uid && pv.phase !== 'Released' && pv.phase !== 'Failed')
    return `waits for ${pv.name} to be Released; it is ${pv.phase}`;
  return undefined;
}

function remaining(match: Match, pv: PvFacts, situation: Situation): Change[] {
  const { live, claim, newer } = match;
  const changes: Change[] = [];
  if (newer && live && !live.terminating) changes.push(deleteNewClaim(live, newer, situation, pv));
  const gone = !live || live.terminating || newer !== undefined;
  const isOthers = pv.claim !== undefined && (pv.claim.name !== claim.name || pv.claim.namespace !== claim.namespace);
  const mustForget = isOthers || (pv.claim?.uid !== undefined && (gone || pv.claim.uid !== live.uid));
  if (gone) {
    if (!pv.claim || mustForget || pv.boundByController !== undefined) changes.push(releasePv(pv, claim, situation));
    changes.push(makeClaim(claim, pv, marksBetween(match) ?? {}, situation));
    return changes;
  }
  // The claim waits already. It gets its volumeName first, so that no empty volume is provisioned meanwhile (fact 38).
  if (live.volumeName === undefined) changes.push(adoptClaim(live, pv, situation));
  if (!pv.claim || mustForget) changes.push(releasePv(pv, claim, situation));
  if (live.phase !== 'Bound' && !isNudged(live, situation)) changes.push(nudgeClaim(live, pv, situation));
  return changes;
}

/** After the PV has forgotten the uid it becomes Available within moments; a claim made before that waits up to 15 s. */
function readyOf(pv: PvFacts, changes: readonly Change[]): number {
  const release = changes.findIndex(({ object }) => object.kind === 'PersistentVolume');
  if (release >= 0) return release + 1;
  return pv.phase === 'Available' || pv.phase === 'Bound' ? changes.length : 0;
}

import type { Match } from '../../inventory/match.ts';
import { isRestored, isYounger } from '../../inventory/new-volumes.ts';
import { isProvisioned } from '../../inventory/provisioned.ts';
import type { PodFacts, SetFacts } from '../../inventory/workloads.ts';
import type { Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { counted } from '../../model/counted.ts';
import { otherDisks } from '../next.ts';
import { isOnOwnVolume } from './rebind-item.ts';

/** Why pv/rebind has something to do, for its plan and its question. `items` is the number of claims that need a Change. */
export function whyRebind(
  namespace: string,
  matches: readonly Match[],
  items: number,
  situation: Situation,
): { because: string; wrong?: string; ifNo?: string } {
  const newer = matches.filter((match) => match.newer).length;
  const off = matches.filter((match) => !isOnOwnVolume(match)).length;
  if (off === 0) return { because: `${items} of ${matches.length} claims need something more` };
  return {
    because: offText(off, newer, matches.length),
    wrong: `${newer > 0 ? newText(off, newer) : goneText(off)}. ${leftText(matches, newer > 0, situation)}`,
    ifNo: otherDisks(namespace),
  };
}

function offText(off: number, newer: number, all: number): string {
  if (newer === off) return `${off} of ${all} claims are on new volumes, and not on their old ones`;
  return `${off} of ${all} claims are not on their volume${newer > 0 ? `; ${newer} are on new volumes` : ''}`;
}

function newText(off: number, newer: number): string {
  const others = off - newer;
  const more = others === 0 ? '' : `, and ${others} more ${others === 1 ? 'is' : 'are'} on no volume`;
  return `${counted(newer, 'claim')} ${newer === 1 ? 'is on a NEW volume' : 'are on NEW volumes'}${more}`;
}

function goneText(count: number): string {
  return count === 1 ? '1 claim is gone, or on no volume' : `${count} claims are gone, or on no volume`;
}

function leftText(matches: readonly Match[], hasNewer: boolean, situation: Situation): string {
  const off = matches.filter((match) => !isOnOwnVolume(match));
  const copies = off.filter(({ own }) => own?.cloud && isRestored(own.cloud, situation)).length;
  if (copies > 0) return `${counted(copies, 'claim')} would get a volume that was made from a snapshot`;
  if (hasNewer) return 'The OLD volumes are still there';
  return off.length === 1 ? 'Its OLD volume is still there' : 'Their OLD volumes are still there';
}

/** Without a cloud nobody can tell here whether these are empty. They were restored, or a person has given up what they had. */
export function youngText(matches: readonly Match[], situation: Situation): string {
  const young = matches.filter(
    ({ own, claim }) => own && claim.chosen === undefined && isYounger(own, situation) && isProvisioned(own.pv),
  );
  return young.length === 0 ? '' : `; of these volumes, ${young.length} may be new and empty`;
}

export function boundText(claims: number): string {
  return claims === 1 ? '1 claim is Bound to its own volume' : `${claims} claims are Bound, each to its own volume`;
}

/** This step stops only StatefulSets. Other pods may run already. They can write to the old data before a person has looked at it. */
export function stillRunningText(pods: readonly PodFacts[]): string | undefined {
  const [first, ...more] = pods.filter(
    ({ owner, ended, leaving }) => owner?.kind !== 'StatefulSet' && !ended && !leaving,
  );
  if (!first) return undefined;
  const which = `pod ${first.name}${more.length === 0 ? '' : ` and ${more.length} more`}`;
  // a plan says this before earlier steps have stopped any of them
  return `Users may write to the old volumes as soon as these are back, through pods that still run then. Running now: ${which}`;
}

/** This step stops sets, and a deployer with self-healing starts them again. The run then stops half-way. */
export function deployedText(
  sets: readonly SetFacts[],
  items: readonly Item[],
  situation: Situation,
): string | undefined {
  const stopped = new Set(
    items.flatMap(({ changes }) => changes.flatMap(({ object }) => (object.kind === 'StatefulSet' ? object.name : []))),
  );
  const set = sets.find(({ name, deployer }) => deployer !== undefined && stopped.has(name));
  return set && !situation.includesFreeze
    ? `${set.deployer ?? ''} deploys StatefulSet ${set.name}, and may start it again while this step needs it stopped. Run protect-data first, if nobody has`
    : undefined;
}

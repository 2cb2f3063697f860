import { isBoundByHand } from '../../inventory/bound-by-hand.ts';
import { type DataAge, dataAgeOf, type Origins } from '../../inventory/data-age.ts';
import { diskLives, SLACK } from '../../inventory/disk-lives.ts';
import { stemsOf } from '../../inventory/future-pods.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import type { Match } from '../../inventory/match.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { LEFT_OUT, siblingsOf } from '../../inventory/operators/members.ts';
import type { Survey } from '../../inventory/survey.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import { STEP_TAG } from '../../model/owner-tags.ts';
import type { CloudSnapshot } from '../../ports/disks.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { conflictsIn, factsOf, olderPair } from './age-conflicts.ts';
import type { Adopted } from './primaries.ts';
import { isOnOwnVolume } from './rebind-item.ts';

interface Seen {
  readonly matches: readonly Match[];
  readonly manifests: readonly KubeObject[];
  readonly survey: Pick<Survey, 'volumes' | 'cloud'>;
  /** Snapshots of disks of the namespace. */
  readonly copies: readonly CloudSnapshot[];
  readonly adopted: readonly Adopted[];
  /** Names of those of `adopted` that are there. */
  readonly running: readonly string[];
  /** Absent where only some claims were looked at: nothing is compared then. */
  readonly origins?: Origins;
}

export interface AgeVerdict {
  readonly blocked?: Planned;
  /** Possible losses that do not stop the step, or that a person has accepted. Sentences without a last full stop. */
  readonly warnings: readonly string[];
}

/**
 * Older data on one claim can destroy the newer data of its database. This is the only place that compares their ages. It judges the volumes that
 * the claims really get, and so it does not matter who made or chose these, or when.
 */
export function mixedAges(namespace: string, seen: Seen, situation: Situation): AgeVerdict {
  const warnings: string[] = [];
  const lives = diskLives(withoutCrossed(seen), seen.survey.cloud?.volumes ?? [], situation.impactAt);
  const known = seen.origins && { ...seen.origins, lives, volumes: seen.survey.volumes, impactAt: situation.impactAt };
  const members = seen.matches.filter(({ live }) => live?.labels[LEFT_OUT] !== 'true');
  const ages = known ? members.flatMap((one) => dataAgeOf(one, known) ?? []) : [];
  if (ages.every(({ earliest, source, volume }) => earliest === Infinity && source === volume)) return { warnings };
  const here = seen.manifests.filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace);
  for (const database of here.filter(operatorOf)) {
    const { name } = database.metadata;
    const own = ages.filter(({ claim }) => operatorOf(database)?.marksOf(database, claim));
    const { primary } = seen.adopted.find((one) => one.name === name) ?? {};
    const conflicts = conflictsIn({ namespace, database, own, primary, manifests: here });
    const because = conflicts.map((one) => one.because).join('. ');
    const guard = guardOf(`${namespace}/${name}`, own, primary);
    if (conflicts.length > 0 && !isOverridden(guard, situation) && !isDecided(database, seen, situation)) {
      const next = conflicts.flatMap((one) => one.next);
      const rows = own.map(({ claim, text }) => [claim, text]);
      const evidence = [{ title: `The data of ${guard.object}`, columns: ['claim', 'age'], rows }];
      return { warnings, blocked: { effect: 'blocked', because, next, evidence, guards: [guard], lasting: true } };
    }
    // the last screen repeats this, and kube/apply lets a person leave a member out in between
    const { groupsOf, turnOf } = operatorOf(database) ?? {};
    const unless = groupsOf && turnOf ? 'Unless you leave out the member with the older data: ' : '';
    warnings.push(...(conflicts.length > 0 ? [`${unless}${because}`] : databaseWarning(database, own, here)));
  }
  return { warnings: [...new Set([...warnings, ...setWarnings(here, ages)])] };
}

/** A snapshot of drctl's names the claim that had its disk during the recovery. Where that was a mistake, it tells nothing of the time before. */
function withoutCrossed({ copies, matches }: Seen): CloudSnapshot[] {
  const users = new Map(matches.map(({ claim, own }) => [own?.cloud?.id, claim.name]));
  return copies.filter(
    ({ tags, volumeId, madeFor: { name } }) => tags[STEP_TAG] === undefined || (users.get(volumeId) ?? name) === name,
  );
}

/** The operator has taken its primary, or this step has bound the claims, and so somebody was asked before. */
function isDecided(database: KubeObject, { matches, running }: Seen, situation: Situation): boolean {
  const { adoption, marksOf } = operatorOf(database) ?? {};
  if (adoption) return running.includes(database.metadata.name);
  return matches
    .filter(({ claim, own }) => own && marksOf?.(database, claim.name))
    .every(
      (one) =>
        isOnOwnVolume(one) &&
        isMadeAfter(one.live?.createdAt, situation.impactAt) &&
        !isBoundByHand(one.live, situation),
    );
}

function guardOf(object: string, own: readonly DataAge[], primary = ''): Guard {
  const evidence = digestOf([primary, ...own.map(({ claim, volume }) => `${claim}=${volume}`).toSorted()]);
  return { name: 'older-data', object, evidence, overridable: true, means: 'To take these volumes as they are' };
}

function databaseWarning(database: KubeObject, own: readonly DataAge[], manifests: readonly KubeObject[]): string[] {
  const { adoption, turnOf } = operatorOf(database) ?? {};
  const parts = own.map((one) => {
    const siblings = siblingsOf(database, one.claim, manifests);
    return own.filter((other) => other === one || siblings.includes(other.claim));
  });
  // a replica of PostgreSQL with older data does no harm
  return warningOf(parts, (adoption ?? turnOf) ? [] : own);
}

/** drctl does not know whether the members of a plain StatefulSet copy from each other. */
function setWarnings(manifests: readonly KubeObject[], ages: readonly DataAge[]): string[] {
  const byStem = Map.groupBy(ages, ({ claim }) => claim.replace(/\d+$/, ''));
  const all = manifests.flatMap((set) => {
    const own = stemsOf(set).flatMap((stem) => byStem.get(stem) ?? []);
    return warningOf([...Map.groupBy(own, ({ claim }) => claim.split('-').at(-1)).values()], own);
  });
  return all.length > SHOWN ? [...all.slice(0, SHOWN), `More StatefulSets like these: ${all.length - SHOWN}`] : all;
}

const SHOWN = 3;

/** `parts` has the claims of each member, and `all` those of all members. */
function warningOf(parts: readonly (readonly DataAge[])[], all: readonly DataAge[]): string[] {
  const within = parts.map((some) => olderPair(some, some, 0)).find((pair) => pair !== undefined);
  if (within) return [`${factsOf(within)}. One member uses both, and data of different moments may not fit together`];
  const between = olderPair(all, all, SLACK);
  return between
    ? [`${factsOf(between)}. If the other members follow the one with the older data, they lose what is newer`]
    : [];
}

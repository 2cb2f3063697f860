import { dumpedClaimsIn } from '../../inventory/dumped-claims.ts';
import { isMadeAfter, isReleasedSince } from '../../inventory/lately.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { lacksMember } from '../../inventory/operators/members.ts';
import { pvFactsOf } from '../../inventory/persistent-volume.ts';
import { savedAmong } from '../../inventory/saved-volumes.ts';
import type { Situation } from '../../model/action.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { withoutGivenAway } from './dump-choices.ts';

/**
 * The dumped and saved volumes of a namespace that have lost their claims in this disaster, as a dump of before would show them. One without
 * a time does not count if its claim, or each member of its database, has a Bound one. `now` is in ms since 1970.
 */
export function releasedLately(
  namespace: string,
  objects: readonly KubeObject[],
  situation: Situation,
  now: number,
): KubeObject[] {
  const { impactAt } = situation;
  const bound = new Set(oldClaimsIn(namespace, objects, impactAt));
  const whole = objects.filter((one) => operatorOf(one) && !lacksMember(one, [...bound], objects));
  const isSaved = savedAmong(situation);
  return objects.flatMap((one) => {
    const pv = one.kind === 'PersistentVolume' ? pvFactsOf(one) : undefined;
    if (pv?.claim?.namespace !== namespace || !['Released', 'Failed'].includes(pv.phase)) return [];
    if (!isReleasedSince(pv, { now, ...(impactAt !== undefined && { since: impactAt }) })) return [];
    const { name } = pv.claim;
    const isReplaced = bound.has(name) || whole.some((database) => operatorOf(database)?.marksOf(database, name));
    return isReplaced && pv.phaseSince === undefined && !isSaved(pv) ? [] : { ...one, status: { phase: 'Bound' } };
  });
}

/**
 * Names of the claims that had a volume until the disaster, as far as dumps tell. No manifest names the claims of an operator, so ebs/restore,
 * pv/rebuild and pv/rebind all learn them here. A volume that a person has given to another claim does not count.
 */
export function dumpedMembers(
  namespace: string,
  objects: readonly KubeObject[],
  situation: Situation,
  now: number,
): string[] {
  const kept = withoutGivenAway(objects, situation);
  return oldClaimsIn(namespace, [...kept, ...releasedLately(namespace, kept, situation, now)], situation.impactAt);
}

function oldClaimsIn(namespace: string, objects: readonly KubeObject[], impactAt: string | undefined): string[] {
  const old = objects.filter(({ metadata }) => !isMadeAfter(metadata.creationTimestamp, impactAt));
  return [...new Set(dumpedClaimsIn(old, namespace).flatMap((one) => (one.namespace === namespace ? one.name : [])))];
}

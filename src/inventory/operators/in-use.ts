import { HOUR } from '../lately.ts';
import type { PvFacts } from '../persistent-volume.ts';

/**
 * The volumes of one database that its members were on when the disaster began. An operator replaces members, and their volumes stay
 * behind where the policy is Retain. Where nobody said when it began, or none was in use then, all of them count.
 */
export function inUseAt(volumes: readonly PvFacts[], impactAt: string | undefined): readonly PvFacts[] {
  if (impactAt === undefined) return volumes;
  // a person may give a time that is late: then the last one that was released says when it was
  const released = volumes.flatMap(({ phase, phaseSince }) => (phase === 'Bound' ? [] : (phaseSince ?? [])));
  const last = Math.max(...released.map((time) => Date.parse(time)), 0);
  const isKnown = last === 0 || volumes.some(({ phase }) => phase === 'Bound');
  const end = isKnown ? Date.parse(impactAt) : Math.min(last, Date.parse(impactAt));
  const used = volumes.filter(
    ({ phase, phaseSince }) => phase === 'Bound' || phaseSince === undefined || Date.parse(phaseSince) + HOUR >= end,
  );
  return used.length > 0 ? used : volumes;
}

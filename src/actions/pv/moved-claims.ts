import { patchObject } from '../../changes/index.ts';
import type { ExpectedClaim } from '../../inventory/candidate.ts';
import { isMadeAfter } from '../../inventory/lately.ts';
import { MOVED_FROM, type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import type { Planned, Situation } from '../../model/action.ts';
import type { Change } from '../../model/change.ts';
import type { ReadWorld } from '../../ports/read-world.ts';

/** By the name of a claim: what it was called before, as `NAME` or `NAMESPACE/NAME`. */
export type From = Readonly<Record<string, string>>;

/** The same, each with its namespace. */
export function earlierNames(namespace: string, from: From = {}): Map<string, string> {
  return new Map(Object.entries(from).map(([name, was]) => [name, was.includes('/') ? was : `${namespace}/${was}`]));
}

export interface Moved {
  readonly claims: ExpectedClaim[];
  /** Where an earlier name leads to no volume, or to several. */
  readonly unclear?: Planned;
}

/** Chooses for each claim the one volume of its earlier name. A choice of a person wins. A volume from after the incident start is never taken. */
export async function withEarlierVolumes(
  claims: ExpectedClaim[],
  earlier: ReadonlyMap<string, string>,
  world: ReadWorld,
  { endpoint, impactAt }: Situation,
): Promise<Moved> {
  if (earlier.size === 0) return { claims };
  const known = new Set(claims.map(({ name }) => name));
  const stranger = [...earlier.keys()].find((name) => !known.has(name));
  if (stranger !== undefined) {
    const because = `"from" names ${stranger}, which is no claim of this step`;
    return {
      claims,
      unclear: { effect: 'blocked', because, next: ['correct the name in the runbook'], lasting: true },
    };
  }
  const pvs = await world.kube(endpoint).facts('v1', 'PersistentVolume', {}, pvFactsOf);
  const byClaim = Map.groupBy(pvs, ({ claim }) => `${claim?.namespace ?? ''}/${claim?.name ?? ''}`);
  const doubts: Planned[] = [];
  const resolved = claims.map((claim) => {
    const from = earlier.get(claim.name);
    if (from === undefined || claim.chosen !== undefined) return claim;
    const moved = (byClaim.get(`${claim.namespace}/${claim.name}`) ?? []).filter(({ movedFrom }) => movedFrom === from);
    const all = moved.length > 0 ? moved : (byClaim.get(from) ?? []);
    const [only, ...others] = all.filter(({ createdAt = '' }) => !isMadeAfter(createdAt, impactAt));
    if (only && others.length === 0) return { ...claim, from, chosen: only.name };
    doubts.push(askWhich(claim, from, all));
    return claim;
  });
  const [unclear] = doubts;
  return { claims: resolved, ...(unclear && { unclear }) };
}

function askWhich({ namespace, name }: ExpectedClaim, from: string, all: readonly PvFacts[]): Planned {
  const count =
    all.length < 2 ? 'no PersistentVolume from before the incident start is' : `${all.length} PersistentVolumes are`;
  return {
    effect: 'blocked',
    because: `${count} for claim ${from}, whose volume ${namespace}/${name} is to get`,
    next: [
      ...all.map(
        (pv) => `if ${pv.name} (made ${pv.createdAt ?? '?'}) is right: --choose ${namespace}/${name}=${pv.name}`,
      ),
      'see all that survived: drctl volumes',
    ],
  };
}

/** Once its claimRef names the new claim, only this note tells a later look that the volume is the one of the earlier name. */
export function noteMove({ from }: ExpectedClaim, pv: PvFacts, { endpoint }: Situation): Change[] {
  if (from === undefined || pv.movedFrom === from) return [];
  const noted = (value: string | null) => ({ annotations: { [MOVED_FROM]: value } });
  return [
    patchObject({
      object: { endpoint, apiVersion: 'v1', kind: 'PersistentVolume', name: pv.name, uid: pv.uid },
      type: 'merge',
      patch: { metadata: { uid: pv.uid, ...noted(from) } },
      before: { metadata: noted(pv.movedFrom ?? null) },
      after: { metadata: noted(from) },
      risk: 'safe',
      because: `note that ${pv.name} was the volume of ${from}`,
    }),
  ];
}

import type { KubeObject } from '../ports/read-world.ts';
import type { OwnVolume, Use } from './candidate.ts';
import { textAt } from './fields.ts';
import { isMadeAfter } from './lately.ts';
import { type PvFacts, pvFactsOf } from './persistent-volume.ts';

/** By the name of a claim of the namespace: what all dumps show of its volumes before the incident start. */
export function usesIn(
  objects: readonly KubeObject[],
  namespace: string,
  impactAt: string | undefined,
): ReadonlyMap<string, readonly Use[]> {
  const volumes = objects.filter(({ kind }) => kind === 'PersistentVolume').map(pvFactsOf);
  const handles = new Map(volumes.map(({ name, handle }) => [name, handle]));
  const ofVolumes = volumes.flatMap((pv): Use[] => {
    if (pv.claim?.namespace !== namespace) return [];
    const isUndated = (pv.createdAt ?? pv.phaseSince) === undefined && !isLeft(pv);
    return [
      { claim: pv.claim.name, volume: pv.name, handle: pv.handle, at: isUndated ? Infinity : lastUseOf(pv, impactAt) },
    ];
  });
  const ofClaims = objects.flatMap(({ kind, metadata, spec, status }): Use[] => {
    const volume = kind === 'PersistentVolumeClaim' ? textAt(spec, 'volumeName') : undefined;
    if (!volume || (metadata.namespace ?? namespace) !== namespace || textAt(status, 'phase') === 'Pending') return [];
    const at = metadata.creationTimestamp ? timeOf(metadata.creationTimestamp, impactAt) : Infinity;
    return [{ claim: metadata.name, volume, handle: handles.get(volume), at }];
  });
  return Map.groupBy(
    [...ofVolumes, ...ofClaims].filter(({ at }) => at > 0),
    ({ claim }) => claim,
  );
}

/**
 * The last time at which a volume is known to have had its claim, up to the incident start. In ms since 1970, and 0 where it tells none.
 * Kubernetes before 1.29 does not say since when a volume is in its phase: then only its birth is known.
 */
function lastUseOf(pv: PvFacts, impactAt: string | undefined): number {
  const { createdAt, phase, phaseSince } = pv;
  if (isMadeAfter(createdAt, impactAt)) return 0;
  if (phaseSince === undefined || !isLeft(pv))
    return Math.max(timeOf(createdAt, impactAt), phase === 'Bound' ? timeOf(phaseSince, impactAt) : 0);
  // the next volume may get the claim within the same second
  return (timeOf(phaseSince, impactAt) || Date.parse(impactAt ?? '')) - 1;
}

function isLeft({ phase }: PvFacts): boolean {
  return phase === 'Released' || phase === 'Failed';
}

function timeOf(time: string | undefined, impactAt: string | undefined): number {
  return isMadeAfter(time, impactAt) ? 0 : Date.parse(time ?? '') || 0;
}

/**
 * The other volumes that a claim may have had after this one, the last first. The cluster alone does not tell: somebody may have applied an
 * old dump, or restored an old copy of etcd. Both pv/rebind and the last look ask this.
 */
export function laterUses(
  { pv, cloud }: Pick<OwnVolume, 'pv' | 'cloud'>,
  uses: readonly Use[],
  impactAt: string | undefined,
): Use[] {
  const isOwn = ({ volume, handle }: Use): boolean =>
    volume === pv.name || (handle === undefined ? volume === cloud?.madeFor.pv : handle === pv.handle);
  const own = uses
    .filter(isOwn)
    .map(({ at }) => at)
    .filter(Number.isFinite);
  const until = Math.max(lastUseOf(pv, impactAt), timeOf(cloud?.createTime, impactAt), ...own);
  return uses
    .filter((one) => !isOwn(one) && one.at >= until)
    .toSorted((a, b) => b.at - a.at)
    .filter((one, index, all) => all.findIndex(({ volume }) => volume === one.volume) === index);
}

/** A sentence without its full stop. `claim` is `namespace/name`. */
export function laterUseText(claim: string, volume: string, later: Use): string {
  if (later.at === Infinity) return `${volume} may have old data: a manifest gives ${later.volume} to claim ${claim}`;
  const time = `${new Date(later.at).toISOString().slice(0, 16)}Z`;
  return `${volume} may have old data: a dump shows that claim ${claim} had ${later.volume} at ${time}`;
}

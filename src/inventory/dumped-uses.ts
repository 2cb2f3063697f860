import type { KubeObject } from '../ports/read-world.ts';
import type { OwnVolume, Use, Uses } from './candidate.ts';
import { textAt } from './fields.ts';
import { isMadeAfter } from './lately.ts';
import { type PvFacts, pvFactsOf } from './persistent-volume.ts';
import { isOnDisk } from './same-disk.ts';
import { ec2VolumeIdOf, isDisk } from './volume-handle.ts';
import { snapshotSourcesIn } from './volume-snapshots.ts';

/** Which claim had which volume before the incident start, by all dumps. `fallback` is the namespace of a claim whose manifest has none. */
export function usesIn(objects: readonly KubeObject[], fallback: string, impactAt: string | undefined): Uses {
  const volumes = objects.filter(({ kind }) => kind === 'PersistentVolume').map(pvFactsOf);
  const handles = new Map(volumes.map(({ name, handle }) => [name, handle]));
  const ofVolumes = volumes.flatMap((pv): Use[] => {
    const { claim, name, handle } = pv;
    return claim
      ? [
          {
            claim: `${claim.namespace}/${claim.name}`,
            volume: name,
            handle,
            at: lastUseOf(pv, impactAt),
          },
        ]
      : [];
  });
  const ofClaims = objects.flatMap(({ kind, metadata, spec, status }): Use[] => {
    const volume = kind === 'PersistentVolumeClaim' ? textAt(spec, 'volumeName') : undefined;
    if (!volume || textAt(status, 'phase') === 'Pending') return [];
    const { namespace = fallback, name, creationTimestamp } = metadata;
    const at = creationTimestamp ? timeOf(creationTimestamp, impactAt) : Infinity;
    return [{ claim: `${namespace}/${name}`, volume, handle: handles.get(volume), at }];
  });
  const names = new Map(volumes.map(({ name, handle }) => [handle, name]));
  const ofSnapshots = snapshotSourcesIn(objects, fallback).map(({ namespace, claim, handle, time }): Use => ({
    claim: `${namespace}/${claim}`,
    volume: names.get(handle) ?? handle,
    handle,
    at: time ? timeOf(time, impactAt) : Infinity,
    ...(!names.has(handle) && { isBare: true }),
  }));
  const all = [...ofVolumes, ...ofClaims, ...ofSnapshots].filter(({ at }) => at > 0);
  // a dump without a claim tells the format too, and that of the last use wins
  const formatted = volumes.filter(formatOf).toSorted((a, b) => lastUseOf(a, impactAt) - lastUseOf(b, impactAt) || 0);
  return {
    formats: new Map(formatted.map((pv) => [pv.handle, formatOf(pv)])),
    byClaim: Map.groupBy(all, ({ claim }) => claim),
    byVolume: Map.groupBy(all, ({ volume }) => volume),
    byHandle: Map.groupBy(all, ({ handle }) => handle),
  };
}

/** For `Uses.formats`. */
export function formatOf({ volumeMode, fsType, partition }: PvFacts): string | undefined {
  const format = volumeMode === 'Block' ? volumeMode : fsType;
  return partition === undefined ? format : `${format ?? 'ext4'} on partition ${partition}`;
}

/** For `Use.at`. It is 0 where the dump shows no use before the incident start. */
function lastUseOf(pv: PvFacts, impactAt: string | undefined): number {
  const { createdAt, phase, phaseSince } = pv;
  if (isMadeAfter(createdAt, impactAt)) return 0;
  if (phase !== 'Released' && phase !== 'Failed')
    return (createdAt ?? phaseSince) === undefined ? Infinity : boundAt(pv, impactAt);
  // the next volume may get the claim within the same second
  return phaseSince === undefined
    ? boundAt(pv, impactAt)
    : (timeOf(phaseSince, impactAt) || Date.parse(impactAt ?? '')) - 1;
}

/** Kubernetes before 1.29 does not say since when a volume is in its phase. Then the time counts at which it was made. */
function boundAt({ createdAt, phase, phaseSince }: PvFacts, impactAt: string | undefined): number {
  return Math.max(timeOf(createdAt, impactAt), phase === 'Bound' ? timeOf(phaseSince, impactAt) : 0);
}

function timeOf(time: string | undefined, impactAt: string | undefined): number {
  return isMadeAfter(time, impactAt) ? 0 : Date.parse(time ?? '') || 0;
}

/**
 * What may have come after the claim (`namespace/name`) had this volume: it had another volume, or another claim had this one. The last comes
 * first. The cluster alone does not tell: somebody may have applied an old dump, or restored an old copy of etcd.
 */
export function laterUses(
  claim: string,
  { pv, cloud }: Pick<OwnVolume, 'pv' | 'cloud'>,
  { byClaim, byVolume, byHandle }: Uses,
  impactAt: string | undefined,
): Use[] {
  const isOwn = ({ claim: user, volume, handle }: Use): boolean =>
    user === claim &&
    (volume === pv.name || (handle === undefined ? volume === cloud?.madeFor.pv : isOnDisk(pv, handle)));
  // several claims may share a file system
  const ofDisk = isDisk(pv) ? byHandle.get(pv.handle ?? '') : [];
  const ofVolume = byVolume.get(pv.name)?.filter(({ handle = pv.handle }) => handle === pv.handle);
  const uses = [byClaim.get(claim), ofVolume, ofDisk].flatMap((some) => some ?? []);
  const own = uses.filter(isOwn).map(({ at }) => at);
  // When the live volume was released does not count. pv/rebind changes that time, and must not come to another answer half-way.
  const until = Math.max(boundAt(pv, impactAt), timeOf(cloud?.createTime, impactAt), ...own.filter(Number.isFinite));
  const later = uses.filter((one) => !isOwn(one) && one.at >= until).toSorted((a, b) => b.at - a.at);
  return later.filter((one) => later.find(({ volume }) => volume === one.volume) === one);
}

/** What `--choose` takes for that volume. Undefined where too little is known to make its PersistentVolume. */
export function choiceOf({ volume, handle, isBare }: Use): string | undefined {
  return ec2VolumeIdOf(handle) ?? (handle === undefined || isBare ? undefined : volume);
}

/** A sentence without its full stop. */
export function laterUseText(claim: string, volume: string, later: Use): string {
  const doubt =
    later.claim === claim
      ? `${volume} may be the wrong volume`
      : `${volume} of claim ${claim} may have the data of another claim`;
  const what = later.claim === claim ? later.volume : 'it';
  if (later.at === Infinity) return `${doubt}: a manifest gives ${what} to claim ${later.claim}`;
  return `${doubt}: a dump shows that claim ${later.claim} had ${what} at ${new Date(later.at).toISOString().slice(0, 16)}Z`;
}

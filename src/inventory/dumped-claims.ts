import type { KubeObject } from '../ports/read-world.ts';
import { textAt } from './fields.ts';
import { definedOf, pvFactsOf } from './persistent-volume.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';

/** The claim of a PersistentVolume of the manifests. A program or an operator may have made it. */
export interface DumpedClaim {
  readonly namespace: string;
  readonly name: string;
  readonly volume: string;
  /** The id of its EC2 volume, where it has one. */
  readonly disk?: string;
  /** What its driver calls its disk. */
  readonly handle?: string;
}

/**
 * Of volumes that were Bound when they were dumped, or that somebody has written by hand. Such a volume often names no claim: its claim names it.
 * `fallback` is the namespace of a claim whose manifest has none.
 */
export function dumpedClaimsIn(objects: readonly KubeObject[], fallback?: string): DumpedClaim[] {
  const ofKind = (kind: string) => objects.filter((one) => one.apiVersion === 'v1' && one.kind === kind);
  const asking = new Map(
    ofKind('PersistentVolumeClaim').map((one) => [textAt(one, 'spec', 'volumeName'), one.metadata]),
  );
  return ofKind('PersistentVolume')
    .filter((one) => (textAt(one, 'status', 'phase') ?? 'Bound') === 'Bound')
    .map(pvFactsOf)
    .flatMap(({ name: volume, claim, handle }) => {
      const { namespace = fallback, name } = claim ?? asking.get(volume) ?? {};
      if (namespace === undefined || name === undefined) return [];
      return [{ namespace, name, volume, ...definedOf({ disk: ec2VolumeIdOf(handle), handle }) }];
    });
}

/** By `namespace/name` of a claim: the PersistentVolume that it names in the manifests, or else the one that names it there. */
export function volumesByClaim(objects: readonly KubeObject[], fallback: string): ReadonlyMap<string, string> {
  const naming = objects.flatMap(({ kind, metadata: { namespace = fallback, name }, spec }) => {
    const volume = kind === 'PersistentVolumeClaim' ? textAt(spec, 'volumeName') : undefined;
    return volume ? [{ namespace, name, volume }] : [];
  });
  const all = [...dumpedClaimsIn(objects, fallback), ...naming];
  return new Map(all.map(({ namespace, name, volume }) => [`${namespace}/${name}`, volume]));
}

import type { Situation } from '../model/action.ts';
import { isDrctlError } from '../model/errors.ts';
import type { KubeObject, ReadWorld } from '../ports/read-world.ts';
import { choicesIn } from './choices.ts';
import { fieldOf, textAt } from './fields.ts';
import { selects } from './label-selector.ts';
import { isMadeAfter } from './lately.ts';
import { readManifests } from './manifests.ts';
import { definedOf, type PvFacts, pvFactsOf } from './persistent-volume.ts';
import { withSaved } from './saved-volumes.ts';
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
 * Of volumes that were Bound when they were dumped, or that somebody has written by hand. Such a volume often names no claim: its claim names it, or selects it.
 * `fallback` is the namespace of a claim whose manifest has none.
 */
export function dumpedClaimsIn(objects: readonly KubeObject[], fallback?: string): DumpedClaim[] {
  const ofKind = (kind: string) => objects.filter((one) => one.apiVersion === 'v1' && one.kind === kind);
  const claims = ofKind('PersistentVolumeClaim');
  const asking = new Map([
    ...selectedBy(claims, ofKind('PersistentVolume')),
    ...claims.map((one) => [textAt(one, 'spec', 'volumeName'), one.metadata] as const),
  ]);
  return ofKind('PersistentVolume')
    .filter((one) => (textAt(one, 'status', 'phase') ?? 'Bound') === 'Bound')
    .map(pvFactsOf)
    .flatMap(({ name: volume, claim, handle }) => {
      const { namespace = fallback, name } = claim ?? asking.get(volume) ?? {};
      if (namespace === undefined || name === undefined) return [];
      return [{ namespace, name, volume, ...definedOf({ disk: ec2VolumeIdOf(handle), handle }) }];
    });
}

/** Each volume that one claim finds by its labels, where neither has another partner. */
function selectedBy(claims: readonly KubeObject[], volumes: readonly KubeObject[]) {
  const pairs = claims.flatMap(({ metadata, spec }) => {
    const selector = fieldOf(spec, 'selector');
    if (selector === undefined || textAt(spec, 'volumeName')) return [];
    const [only, ...more] = volumes.filter(
      (one) => fieldOf(one, 'spec', 'claimRef') === undefined && selects(selector, one.metadata.labels ?? {}),
    );
    return only && more.length === 0 ? [[only.metadata.name, metadata] as const] : [];
  });
  return [...Map.groupBy(pairs, ([volume]) => volume).values()].flatMap((all) => (all.length === 1 ? all : []));
}

/** Of volumes that had lost their claims when they were dumped. */
export function earlierClaimsIn(objects: readonly KubeObject[]): DumpedClaim[] {
  const left = objects.filter((one) => ['Released', 'Failed'].includes(textAt(one, 'status', 'phase') ?? ''));
  return dumpedClaimsIn(left.map((one) => ({ ...one, status: { phase: 'Bound' } })));
}

/**
 * By `namespace/name` of a claim: the PersistentVolume that it names in the manifests, or else the one that names it there.
 * With `impactAt`, a dump does not count that shows a claim made or bound after that time: it only repeats what somebody did since.
 */
export function volumesByClaim(
  objects: readonly KubeObject[],
  fallback: string,
  impactAt?: string,
): ReadonlyMap<string, string> {
  const isLate = ({ metadata, status }: KubeObject): boolean =>
    isMadeAfter(metadata.creationTimestamp, impactAt) ||
    isMadeAfter(textAt(status, 'lastPhaseTransitionTime'), impactAt);
  const late = new Set(pairsIn(objects.filter(isLate), fallback).map(String));
  return new Map(pairsIn(objects, fallback).filter((pair) => !late.has(String(pair))));
}

function pairsIn(objects: readonly KubeObject[], fallback: string): [claim: string, volume: string][] {
  const naming = objects.flatMap(({ kind, metadata: { namespace = fallback, name }, spec }) => {
    const volume = kind === 'PersistentVolumeClaim' ? textAt(spec, 'volumeName') : undefined;
    return volume ? [{ namespace, name, volume }] : [];
  });
  const all = [...dumpedClaimsIn(objects, fallback), ...naming];
  return all.map(({ namespace, name, volume }) => [`${namespace}/${name}`, volume]);
}

/** The manifests, and what runs have saved. Manifests that cannot be read are left out: protection does not wait, and later steps say so. */
export async function dumpedObjects(
  manifests: string | undefined,
  world: ReadWorld,
  situation: Pick<Situation, 'baseDir' | 'saved'>,
): Promise<KubeObject[]> {
  const files =
    manifests === undefined
      ? []
      : await readManifests(world, manifests, situation.baseDir).catch((error: unknown) => {
          if (isDrctlError(error)) return [];
          throw error;
        });
  return withSaved(
    files.map(({ object }) => object),
    situation,
  );
}

/**
 * The PersistentVolumes among the objects that are for claims of the namespace, whatever their phase, or that a person has chosen for one.
 * With `unpaired`, also those that are tied to no claim: a claim of any namespace may find them by their labels.
 */
export function dumpedVolumesOf(
  namespace: string,
  objects: readonly KubeObject[],
  { choices }: Pick<Situation, 'choices'>,
  { unpaired = false } = {},
): PvFacts[] {
  const named = new Set(
    dumpedClaimsIn(objects, namespace).flatMap((one) => (one.namespace === namespace ? one.volume : [])),
  );
  const paired = new Set(volumesByClaim(objects, namespace).values());
  const chosen = new Set(Object.values(choicesIn(namespace, choices)));
  return objects
    .filter(({ kind }) => kind === 'PersistentVolume')
    .map(pvFactsOf)
    .filter(
      ({ name, claim }) =>
        (claim ? claim.namespace === namespace : unpaired && !paired.has(name)) || named.has(name) || chosen.has(name),
    );
}

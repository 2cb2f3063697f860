import type { Duplicate } from './explain.ts';
import { listed } from './listed.ts';

/** The least harmful first. */
const NATURES: readonly Duplicate['nature'][] = ['copy', 'conflict', 'redefinition'];

/**
 * Whether a finding was there before a change: the same object, in no more places and clusters, deployed no more often, no less sure, no less alike, and breaking no build that worked; or the same files, whose
 * objects have another name by now. A finding may stand for several objects: each of them was there.
 */
export function wasThere(before: readonly Duplicate[], now: readonly Duplicate[]): (one: Duplicate) => boolean {
  const byObject = new Map<string, Duplicate[]>();
  for (const old of before) for (const name of namesOf(old)) byObject.set(name, [...(byObject.get(name) ?? []), old]);
  const byFiles = Map.groupBy(before, filesOf);
  const nowByFiles = Map.groupBy(now, filesOf);
  const objectsIn = (some: readonly Duplicate[] = []): number => some.flatMap(namesOf).length;
  const isNoWorse = (old: Duplicate, one: Duplicate): boolean =>
    old.occurrences.length >= one.occurrences.length &&
    old.clusters.length >= one.clusters.length &&
    one.clusters.every((cluster) => old.clusters.some((was) => isOneCluster(was, cluster))) &&
    deployedOf(old) >= deployedOf(one) &&
    (old.isRefused || !one.isRefused) &&
    NATURES.indexOf(old.nature) >= NATURES.indexOf(one.nature) &&
    (old.certainty === 'duplicate' || one.certainty === 'possible');
  return (one) =>
    namesOf(one).every((name) => (byObject.get(name) ?? []).some((old) => isNoWorse(old, one))) ||
    (objectsIn(byFiles.get(filesOf(one))) >= objectsIn(nowByFiles.get(filesOf(one))) &&
      (byFiles.get(filesOf(one)) ?? []).some((old) => isNoWorse(old, one)));
}

/** A cluster is named by the folder at which it begins. With another bootstrap that can be a folder further down, or up. */
function isOneCluster(one: string, other: string): boolean {
  return `/${one}/`.includes(`/${other}/`) || `/${other}/`.includes(`/${one}/`);
}

/** A finding may be headed by an object that collided before. Then it says what is new: other objects, or other places. */
export function withNewNamed(before: readonly Duplicate[]): <T extends Duplicate>(one: T) => T {
  const old = new Set(before.flatMap(namesOf));
  const oldPlaces = new Set(before.flatMap((one) => one.occurrences.map((at) => placeOf(one, at))));
  return (one) => {
    const [head = '', ...others] = namesOf(one);
    if (!old.has(head)) return one;
    const added = others.filter((name) => !old.has(name)).map((name) => name.split('\0').at(-1) ?? '');
    const fresh = one.occurrences.filter((at) => !oldPlaces.has(placeOf(one, at)));
    const said = [
      ...(added.length > 0 ? [`This one is old. What is new is the same for ${listed(added)}`] : []),
      ...(fresh.length > 0
        ? [`New in this change: ${listed([...new Set(fresh.map(({ owner, file }) => owner ?? file))])}`]
        : []),
    ];
    return { ...one, because: [...said, ...one.because] };
  };
}

function placeOf(one: Duplicate, { file, owner }: Duplicate['occurrences'][number]): string {
  return [namesOf(one)[0], file, owner].join('\0');
}

/** A collision that nobody deploys does no harm yet. */
function deployedOf({ occurrences }: Duplicate): number {
  return occurrences.filter(({ owner }) => owner !== undefined && !owner.startsWith('kustomization ')).length;
}

function namesOf({ place, group, kind, namespace, name, alsoAs }: Duplicate): string[] {
  return [namespace ? `${namespace}/${name}` : name, ...alsoAs].map((one) => [place, group, kind, one].join('\0'));
}

function filesOf({ group, kind, occurrences }: Duplicate): string {
  return [group, kind, ...occurrences.map(({ file, written }) => `${file} ${written ?? ''}`).sort()].join('\0');
}

import { belowAmong } from '../duplicates/below.ts';
import { labelOf, syncedBy } from '../duplicates/deployments.ts';
import { clusterNameOf, hasPlainName } from '../duplicates/identity.ts';
import { isManaged } from '../duplicates/managed.ts';
import type { Manifest } from '../duplicates/manifest.ts';
import { placeIn, prunedOf, takenFrom, WITH_ITS_SET, withNamespaces, type Pruned } from '../duplicates/prune.ts';
import { isSet } from '../duplicates/sets.ts';
import { mapsAt } from '../duplicates/spelled.ts';
import { valuesOf, type Scan } from './scan-manifests.ts';

/**
 * What an owner deployed goes or stays with the owner, whatever becomes of its folder. It goes where the owner has a finalizer or prunes. A Namespace
 * or a definition takes along the data and the owners that need it. `judged` have a new owner or a second one, and stay as they were found. What takes data along comes first.
 */
export async function withOwners(
  before: Scan,
  given: readonly Pruned[],
  judged: ReadonlySet<Manifest>,
): Promise<Pruned[]> {
  const below = belowAmong(before.manifests);
  const found = withKeptSets(given, judged, below);
  const inside = insideAmong(before.manifests);
  // an owner that is kept goes on pruning what leaves its folder
  const deleted = found.filter(({ guard }) => guard === undefined).map(({ manifest }) => manifest);
  const children = new Set(deleted.flatMap((manifest) => below(manifest).filter((one) => one !== manifest)));
  // nothing goes with a FluxInstance, so what leaves the repository below it is judged by itself
  const owned = allBelow(children, (one) => (syncedBy(one) ? [] : below(one)));
  // a Set and a Map also give what is added while they are read
  const reached = new Set([...owned, ...deleted.flatMap(inside)]);
  for (const one of reached) for (const next of [...below(one), ...inside(one)]) reached.add(next);
  const values = await valuesOf([...reached], before);
  // a root is often defined below one of its own children. In such a circle the deletion begins where the owner stays
  const beginsCircle = (one: Manifest): boolean =>
    below(one).includes(one) || (!children.has(one) && allBelow(below(one), below).has(one));
  const isTop = ({ manifest }: Pruned): boolean =>
    !owned.has(manifest) || judged.has(manifest) || beginsCircle(manifest);
  const all = new Map(found.filter(isTop).map((one) => [one.manifest, one]));
  for (const { manifest, takes, guard } of all.values()) {
    if (guard !== undefined || (takes === undefined && !isSet(manifest)) || syncedBy(manifest)) continue;
    const because = `it goes with ${labelOf(manifest)}`;
    for (const one of below(manifest).filter((each) => hasPlainName(each) || each.deploys)) {
      const along = prunedOf(one, values.get(one), because, true);
      // a mark against pruning does not keep it from this. Taken out and put in, it is read again by this loop
      const isReopened = all.get(one)?.guard !== undefined && along.guard === undefined && all.delete(one);
      if (isReopened || (!all.has(one) && !judged.has(one))) all.set(one, along);
    }
    for (const one of inside(manifest).filter((each) => !all.has(each))) {
      const { guard: _, ...pruned } = prunedOf(one, values.get(one), `it goes with ${manifest.kind} ${manifest.name}`);
      all.set(one, pruned);
    }
  }
  const rows = Map.groupBy(onceInCluster([...all.values()]), rowOf);
  return withNamespaces([...rows.values()].flatMap((same) => same.slice(0, 1))).toSorted(
    (a, b) => rankOf(a) - rankOf(b),
  );
}

function allBelow(first: Iterable<Manifest>, below: (one: Manifest) => readonly Manifest[]): Set<Manifest> {
  const found = new Set(first);
  for (const one of found) for (const next of below(one)) found.add(next);
  return found;
}

/**
 * An ApplicationSet that has left Git and is kept by its mark goes on making its Applications. What its generators will find in the
 * repository is not known, since the set is no longer read.
 */
function withKeptSets(
  found: readonly Pruned[],
  judged: ReadonlySet<Manifest>,
  below: (deployer: Manifest) => readonly Manifest[],
): Pruned[] {
  const kept = found.filter(
    ({ manifest, guard }) =>
      manifest.kind === 'ApplicationSet' && guard?.endsWith('=confirm') === false && !judged.has(manifest),
  );
  const sets = new Map(kept.flatMap(({ manifest }) => below(manifest).map((one) => [one, manifest] as const)));
  return found.map((one) => {
    const set = sets.get(one.manifest);
    if (!set) return one;
    return JSON.stringify(mapsAt(set.deploys?.['spec'], 'generators')).includes('"git":')
      ? { ...one, because: `${labelOf(set)} stays, and deletes it only if its git generator no longer finds it` }
      : { ...one, guard: WITH_ITS_SET };
  });
}

/** Gives the deployed data and owners in a Namespace, or those of the kind that a definition makes; nothing for all other objects. */
function insideAmong(manifests: readonly Manifest[]): (holder: Manifest) => readonly Manifest[] {
  const weighty = manifests.filter(
    (one) =>
      isManaged(one.owner) &&
      hasPlainName(one) &&
      one.namespace !== undefined &&
      !['Namespace', 'PersistentVolume', 'CustomResourceDefinition', 'GitRepository'].includes(one.kind) &&
      (one.deploys ?? one.installs ?? takenFrom(one)) !== undefined,
  );
  const byPlace = Map.groupBy(weighty, (one) => placeIn(one, one.namespace));
  return (holder) => {
    if (holder.kind === 'CustomResourceDefinition')
      return weighty.filter((one) => placeIn(one) === placeIn(holder) && isDefinedBy(holder, one));
    return holder.kind === 'Namespace' && holder.group === '' ? (byPlace.get(placeIn(holder, holder.name)) ?? []) : [];
  };
}

/** The name of a definition is the plural of its kind, and its group. */
function isDefinedBy({ name }: Manifest, { kind, group }: Manifest): boolean {
  const word = kind.toLowerCase();
  return [word, `${word}s`, `${word}es`, word.replace(/y$/, 'ies')].some((plural) => name === `${plural}.${group}`);
}

/** A list that nobody uses also leads to an object, and to no cluster. That is no second deletion. */
function onceInCluster(all: readonly Pruned[]): Pruned[] {
  const keyOf = ({ manifest: { file, ordinal, namespace, name }, guard }: Pruned): string =>
    [file, ordinal, namespace, name, guard].join('\0');
  const placed = new Set(all.filter(({ manifest }) => clusterNameOf(manifest) !== '').map(keyOf));
  return all.filter((one) => clusterNameOf(one.manifest) !== '' || !placed.has(keyOf(one)));
}

/** One object may be reached in two ways. Files that nobody deploys may be for different clusters. */
function rowOf({ manifest, guard }: Pruned): string {
  const { file, group, kind, namespace, name, owner } = manifest;
  return [placeIn(manifest, namespace), isManaged(owner) ? '' : file, group, kind, name, guard].join('\0');
}

/** Data itself, then what takes something along; what is kept comes last. */
function rankOf({ manifest: { kind }, takes, guard }: Pruned): number {
  if (guard !== undefined && !guard.endsWith('=confirm')) return 3;
  if (takes === undefined) return 2;
  return kind === 'PersistentVolumeClaim' || kind === 'Namespace' ? 0 : 1;
}

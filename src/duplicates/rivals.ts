import { applicationTargetOf } from './application.ts';
import { isSameLabel } from './deployments.ts';
import { isArgoObject, type Surroundings } from './identity.ts';
import type { Given, Manifest, Owner } from './manifest.ts';
import { isManaged } from './managed.ts';
import { identityKey } from './moves.ts';

/** Kustomizations that are one thing for several clusters, by label: each has the name of the first of them. */
export type Variants = ReadonlyMap<string, string>;

/**
 * Overlays of one base that keep its names and namespace are for different clusters: in one cluster they would be the same
 * objects. Known by this: at least half of what the smaller one builds, the other builds from the same files. Folders
 * `overlays/NAME` say so themselves. Only for kustomizations that nobody in the input deploys; of the others it is said where
 * they go.
 */
export function variantsOf(manifests: readonly Manifest[], surroundings: Surroundings): Variants {
  const sizes = new Map<string, number>();
  const firsts = new Map<string, string>();
  const shared = new Map<string, Map<string, number>>();
  for (const one of manifests) {
    if (one.owner?.tool !== 'kustomize') continue;
    const { label } = one.owner;
    sizes.set(label, (sizes.get(label) ?? 0) + 1);
    const key = `${sourceOf(one)}\0${identityKey(one, surroundings)}`;
    const first = firsts.get(key);
    if (first === undefined) firsts.set(key, label);
    else if (first !== label) {
      const counts = shared.get(first) ?? new Map<string, number>();
      shared.set(first, counts.set(label, (counts.get(label) ?? 0) + 1));
    }
  }
  const next = new Map<string, string>();
  const lastOf = (label: string): string => {
    let at = label;
    for (let to = next.get(at); to !== undefined; to = next.get(at)) at = to;
    return at;
  };
  const join = (first: string, label: string): void => {
    const [one, other] = [lastOf(first), lastOf(label)];
    if (one !== other) next.set(other, one);
  };
  for (const [first, others] of shared)
    for (const [label, count] of others)
      if (2 * count >= Math.min(sizes.get(first) ?? 0, sizes.get(label) ?? 0)) join(first, label);
  const [overlay, ...overlays] = [...sizes.keys()].filter((label) => overlayIn(label) !== undefined);
  for (const label of overlays) join(overlay ?? label, label);
  return new Map([...sizes.keys()].map((label) => [label, lastOf(label)]));
}

/** The environment of a kustomization in `overlays/NAME`. Those of one name, of several applications, go together. */
function overlayIn(label: string): string | undefined {
  return /(?:^|[ /])overlays\/(.+)$/.exec(label)?.[1];
}

/** The place in the input from which an object comes, whatever name it gets. */
export function sourceOf({ file, ordinal }: Manifest): string {
  return `${file}\0${ordinal}`;
}

/**
 * Of manifests of one identity, those that can be in one cluster together, each place in the input once. Two definitions of one
 * Application are alternatives, as are variants of a kustomization. One manifest that two Applications hold counts twice, and so
 * does one that a kustomization takes up twice.
 */
export function rivalsAmong(manifests: readonly Manifest[], variants: Variants): readonly Manifest[] {
  // one Argo CD may read the overlays of several clusters, as it may read their folders
  const isArgo = manifests.some(isArgoObject);
  const nameOf = ({ owner }: Manifest): string | undefined =>
    owner && ((isArgo ? undefined : variants.get(owner.label)) ?? fullLabelOf(owner, manifests));
  const together = clustersOf(manifests)
    .map((cluster) => manifests.filter((one) => isIn(cluster, one)))
    .map((some) =>
      [...Map.groupBy(some, nameOf)].flatMap(([name, same]) => (name === undefined ? same : largestOf(same))),
    )
    .reduce((most, some) => (some.length > most.length ? some : most), []);
  return [...Map.groupBy(together, sourceOf).values()].flatMap((same) => {
    const managed = same.filter((one) => isManaged(one.owner));
    if (managed.length > 0) return managed;
    const twice = [...Map.groupBy(same, ({ owner }) => owner)].find(([owner, own]) => owner && own.length > 1)?.[1];
    return twice ?? [...new Map(same.toReversed().map((one) => [targetIn(one), one])).values()];
  });
}

/** An Application that names no namespace is the one of that name which does. */
function fullLabelOf({ label, tool }: Owner, manifests: readonly Manifest[]): string {
  if (tool !== 'argocd' || label.includes('/')) return label;
  const labels = manifests.flatMap(({ owner }) => owner?.label ?? []);
  return labels.find((other) => other.includes('/') && isSameLabel(label, other)) ?? label;
}

/** All ways to fill in the variables of paths: each is a cluster. Without any there is one. */
function clustersOf(manifests: readonly Manifest[]): readonly Given[] {
  const ways = new Map(
    manifests.flatMap(({ owner }) => (owner?.given ? [[JSON.stringify(owner.given), owner.given]] : [])),
  );
  return ways.size === 0 ? [{}] : [...ways.values()];
}

function isIn(cluster: Given, { owner }: Manifest): boolean {
  return Object.entries(owner?.given ?? {}).every(([name, value]) => (cluster[name] ?? value) === value);
}

/** Two overlays that send one Application to two places redefine it; any other object of one file is the same. */
function targetIn({ kind, deploys }: Manifest): string {
  if (kind !== 'Application' || !deploys) return '';
  const { destination, sources } = applicationTargetOf(deploys);
  return JSON.stringify([destination, sources.map(({ repoURL, path }) => [repoURL, path])]);
}

function largestOf(manifests: readonly Manifest[]): readonly Manifest[] {
  const sideOf = ({ owner }: Manifest) => (owner?.tool === 'kustomize' ? (overlayIn(owner.label) ?? owner) : owner);
  const byOwner = [...Map.groupBy(manifests, sideOf).values()];
  return byOwner.reduce((largest, one) => (one.length > largest.length ? one : largest));
}

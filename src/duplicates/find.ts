import { dirname } from 'node:path/posix';
import { whyOneCluster } from './cluster-names.ts';
import { labelOf } from './deployments.ts';
import { clusterNameOf, hasPlainName, homeOf, identityOf, isArgoObject, type Surroundings } from './identity.ts';
import { isManaged } from './managed.ts';
import type { Manifest, Owner } from './manifest.ts';
import { scopeOf, type DefinedScopes } from './scope.ts';
import { rivalsAmong, sourceOf, variantsOf, type Variants } from './rivals.ts';

/** Manifests that are, or may be, one object. */
export interface Collision {
  /** The cluster, as far as the input tells clusters apart. */
  readonly place: string;
  readonly group: string;
  readonly kind: string;
  /** `` for cluster-scoped kinds; undefined where it is that of whoever applies the manifest. */
  readonly namespace: string | undefined;
  readonly name: string;
  readonly manifests: readonly Manifest[];
  /** Whether it hangs on a namespace that some of them leave open. */
  readonly byOpenNamespace: boolean;
  /** Whether they are one only if their kind has no namespace, which is not known. */
  readonly byOpenScope: boolean;
  /** Set where they are one only if two clusters of the input are one: why that may be. */
  readonly byOpenCluster?: string;
  /** Whether nothing but the missing namespace speaks for it: counted, and not reported. */
  readonly isApart: boolean;
  /** Other names and namespaces under which the same manifests meet: overlays of one base. */
  readonly alsoAs: readonly string[];
  /** Where the same manifests meet in several clusters: their folders or destinations. Else empty. */
  readonly clusters: readonly string[];
  /** The first owner in each of the overlays and clusters that it stands for. */
  readonly owners: readonly Owner[];
}

/** Every group of manifests with one identity, in the order in which the first of each stands in the input. */
export function findCollisions(manifests: readonly Manifest[], surroundings: Surroundings): Collision[] {
  const variants = variantsOf(manifests, surroundings);
  const { scopes } = surroundings;
  const all = eachOnce([
    ...sharedNames(manifests, surroundings).flatMap((members) => [
      ...collisionsAmong(members, variants),
      ...acrossNamespaces(members, variants, scopes),
    ]),
    ...acrossClusters(manifests, surroundings, variants),
  ]);
  return withoutMade(all);
}

/** An ApplicationSet that two owners hold is one set, and makes each Application once. The finding is about the set. */
function withoutMade(collisions: readonly Collision[]): Collision[] {
  const sets = new Set(
    collisions.flatMap(({ kind, manifests }) => (kind === 'ApplicationSet' ? manifests.map(labelOf) : [])),
  );
  return collisions.filter(({ manifests }) => {
    const made = new Set(manifests.map(({ madeBy, file, ordinal }) => [madeBy, file, ordinal].join('\0')));
    return made.size > 1 || !sets.has(manifests[0]?.madeBy ?? '');
  });
}

/** Objects of two owners whose clusters may be one under two names. Most inputs have no such owners. */
function acrossClusters(manifests: readonly Manifest[], surroundings: Surroundings, variants: Variants): Collision[] {
  const deployed = Map.groupBy(
    manifests.filter((one) => isManaged(one.owner) && !isArgoObject(one) && hasPlainName(one) && !one.unrendered),
    ({ root, owner }) => [root, owner?.tool, owner?.server, owner?.home].join('\0'),
  );
  const clusters = [...deployed.values()];
  const memberOf = (manifest: Manifest): Member => ({ manifest, ...identityOf(manifest, surroundings) });
  const keyOf = ({ manifest, namespace }: Member): string =>
    [manifest.root, manifest.group, manifest.kind, namespace, manifest.name].join('\0');
  return clusters.flatMap((ours, at) =>
    clusters.slice(at + 1).flatMap((theirs) => {
      const [one, other] = [ours[0]?.owner, theirs[0]?.owner];
      const byOpenCluster = one && other && whyOneCluster(one, other);
      if (byOpenCluster === undefined) return [];
      const known = new Map(ours.map(memberOf).map((member) => [keyOf(member), member]));
      return theirs.map(memberOf).flatMap((member) => {
        const twin = known.get(keyOf(member));
        if (!twin || member.namespace === undefined) return [];
        return collisionOf([twin, member], member.namespace, variants).map((found) => ({ ...found, byOpenCluster }));
      });
    }),
  );
}

interface Member {
  readonly manifest: Manifest;
  readonly place: string;
  readonly namespace: string | undefined;
}

/** Those that have place, group, kind and name in common: most names stand once, and are let go at once. */
function sharedNames(manifests: readonly Manifest[], surroundings: Surroundings): Member[][] {
  const byName = new Map<string, Member[]>();
  for (const manifest of manifests) {
    const { place, namespace } = identityOf(onSharedServer(manifest), surroundings);
    const member = hasPlainName({ name: manifest.name, namespace }) ? '' : manifest.member;
    if (member === undefined) continue;
    const key = [place, manifest.group, manifest.kind, manifest.name, member].join('\0');
    const members = byName.get(key);
    if (members) members.push({ manifest, place, namespace });
    else byName.set(key, [{ manifest, place, namespace }]);
  }
  return [...byName.values()].filter((members) => members.length > 1);
}

/** One whose path stands for several folders reads another one in each cluster. */
function onSharedServer(one: Manifest): Manifest {
  const { owner } = one;
  return owner?.sharedServer === undefined || owner.oneOf
    ? one
    : { ...one, owner: { ...owner, server: owner.sharedServer } };
}

function collisionsAmong(members: readonly Member[], variants: Variants): Collision[] {
  const byNamespace = Map.groupBy(members, (member) => member.namespace);
  const open = byNamespace.get(undefined) ?? [];
  byNamespace.delete(undefined);
  const known = [...byNamespace].flatMap(([namespace, same]) => collisionOf(same, namespace, variants));
  return open.length === 0 ? known : [...known, ...withoutNamespace(members, open, variants)];
}

/** Owners that set different namespaces hold one object, if its kind has none: of a custom kind only the cluster knows. */
function acrossNamespaces(members: readonly Member[], variants: Variants, scopes: DefinedScopes): Collision[] {
  const open = members.filter(({ manifest }) => manifest.isPerhapsClusterScoped);
  const [first] = open;
  if (!first || new Set(open.map(({ namespace }) => namespace)).size < 2) return [];
  if (scopeOf(first.manifest.group, first.manifest.kind, scopes) !== 'unknown') return [];
  return collisionOf(open, undefined, variants, { byOpenScope: true });
}

/**
 * Without a namespace, what lies in one folder goes to one, and perhaps to that of its neighbours which name theirs. Other
 * folders may go elsewhere: environments often lie side by side like that. Argo CD has one namespace for its own objects.
 */
function withoutNamespace(members: readonly Member[], open: readonly Member[], variants: Variants): Collision[] {
  const byFolder = Map.groupBy(open, folderOf);
  const together = [...byFolder.values()].flatMap((same) => collisionOf(same, undefined, variants));
  const near = members.filter((member) => byFolder.has(folderOf(member)));
  const isNear = near.some((member) => member.namespace !== undefined);
  const isApart = near.length < members.length || byFolder.size > 1;
  return [
    ...together,
    ...(isNear ? collisionOf(near, undefined, variants, { byOpenNamespace: true }) : []),
    ...(isApart && !isNear ? collisionOf(members, undefined, variants, { isApart: true }) : []),
  ];
}

/** All templates of a chart go to the namespace of its release, in whatever folder they lie. */
function folderOf({ manifest }: Member): string {
  return isArgoObject(manifest) ? '' : (manifest.owner?.label ?? manifest.unrendered?.folder ?? dirname(manifest.file));
}

function collisionOf(
  members: readonly Member[],
  namespace: string | undefined,
  variants: Variants,
  { byOpenNamespace = false, byOpenScope = false, isApart = false } = {},
): Collision[] {
  const rivals = new Set(
    rivalsAmong(
      members.map((member) => member.manifest),
      variants,
    ),
  );
  const left = members.filter(({ manifest }) => rivals.has(manifest));
  const isOpen = !byOpenNamespace || new Set(left.map((member) => member.namespace === undefined)).size > 1;
  if (left.length < 2 || !isOpen) return [];
  const manifests = left.map((member) => member.manifest);
  const { group = '', kind = '', name = '' } = manifests[0] ?? {};
  const place = left[0]?.place ?? '';
  return [
    {
      place,
      group,
      kind,
      namespace,
      name,
      manifests,
      byOpenNamespace,
      byOpenScope,
      isApart,
      alsoAs: [],
      clusters: [],
      owners: [],
    },
  ];
}

/** Two manifests of one base meet in each overlay: that is one thing to repair. Where owners share an object, each object has owners of its own. */
function eachOnce(collisions: readonly Collision[]): Collision[] {
  const nameOf = ({ namespace, name }: Collision): string => (namespace ? `${namespace}/${name}` : name);
  const sources = (one: Collision): string => {
    const { manifests, byOpenNamespace, byOpenScope, isApart } = one;
    const isShared = new Set(manifests.flatMap(({ owner }) => (isManaged(owner) ? owner.label : []))).size > 1;
    return [byOpenNamespace, byOpenScope, isApart, isShared && nameOf(one), ...manifests.map(sourceOf).sort()].join(
      '\0',
    );
  };
  return [...Map.groupBy(collisions, sources).values()].flatMap((all) => {
    // a kustomization that nobody deploys must not stand for one that is deployed
    const first = all.find(({ manifests }) => isManaged(manifests[0]?.owner)) ?? all[0];
    if (!first) return [];
    // in another cluster it has the same name
    const names = new Set(all.map(nameOf));
    names.delete(nameOf(first));
    const clusters = [...new Set(all.map(clusterOf))].toSorted();
    const owners = all.flatMap(({ manifests }) => manifests[0]?.owner ?? []);
    return [{ ...first, owners, alsoAs: [...names], clusters: clusters.length > 1 ? clusters : [] }];
  });
}

function clusterOf({ manifests: [one] }: Collision): string {
  return one ? clusterNameOf(one) || homeOf(one) || one.root : '';
}

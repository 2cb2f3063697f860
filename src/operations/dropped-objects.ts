import { normalize } from 'node:path/posix';
import { isPutAway } from '../duplicates/apart.ts';
import { belowAmong } from '../duplicates/below.ts';
import { deploymentsOf, labelOf } from '../duplicates/deployments.ts';
import { hasPlainName, homeOf, type Surroundings } from '../duplicates/identity.ts';
import { isManaged, overlayOf } from '../duplicates/managed.ts';
import type { Manifest, Owner } from '../duplicates/manifest.ts';
import { identityKey } from '../duplicates/moves.ts';
import { isOfSet } from '../duplicates/prune.ts';
import { isSet, ofSameSet } from '../duplicates/sets.ts';
import { knownKind } from '../model/kube-kinds.ts';
import type { Scan } from './scan-manifests.ts';

/** An object that its owner drops, although the repository may still have it. */
export interface Leaving {
  readonly manifest: Manifest;
  readonly because: string;
  readonly isOwnerDeleted?: boolean;
}

/**
 * What had several owners, of which one no longer has it: that one deletes it, if it was the last to apply it, though the others still
 * need it (facts 57 and 58).
 */
export function droppedByOne(
  before: Scan,
  after: Scan,
  surroundings: Surroundings,
  isPrunable: (one: Manifest) => boolean,
): Leaving[] {
  // an owner that nobody deploys does not change when its manifest goes
  const there = new Set(after.manifests.filter((one) => one.deploys).map(labelOf));
  const gone = before.manifests.filter((one) => one.deploys && !there.has(labelOf(one)));
  const unmoved = new Set(gone.filter((one) => !isPrunable(one)).map(labelOf));
  const deleted = new Set(gone.map(labelOf));
  const deletes = ({ label, prunes, cascades, tool }: Owner): boolean =>
    !unmoved.has(label) && (deleted.has(label) ? cascades : prunes || tool === 'argocd');
  const later = Map.groupBy(after.manifests, (one) => identityKey(one, surroundings));
  const earlier = Map.groupBy(before.manifests, (one) => identityKey(one, surroundings));
  return [...earlier].flatMap(([key, were]) => {
    const owners = new Set(were.flatMap(({ owner }) => owner?.label ?? []));
    const left = new Set((later.get(key) ?? []).flatMap(({ owner }) => owner?.label ?? []));
    const [still] = [...left].filter((label) => owners.has(label));
    const manifest = were.find(({ owner }) => owner && !left.has(owner.label) && deletes(owner));
    if (still === undefined || !manifest?.owner) return [];
    const isOwnerDeleted = deleted.has(manifest.owner.label);
    const isOpen = manifest.namespace === undefined && knownKind(manifest.kind, manifest.group)?.namespaced === true;
    const because = `${manifest.owner.label} held it too, and ${isOwnerDeleted ? 'is deleted' : 'drops it'}; ${still} still needs it${isOpen ? ', if both deploy to one namespace' : ''}`;
    return [{ manifest, because, isOwnerDeleted }];
  });
}

/** An owner that lies in its own folder, and no longer finds itself there, prunes itself. Its file is still in the repository. */
export function droppedByItself(before: Scan, after: Scan): Leaving[] {
  const keyOf = ({ root, file, kind, name }: Manifest): string => [root, file, kind, name].join('\0');
  const later = Map.groupBy(
    after.manifests.filter((one) => one.deploys),
    keyOf,
  );
  return before.manifests
    .filter((one) => one.deploysItself && !isPutAway(one))
    .filter((one) => later.get(keyOf(one))?.every((now) => !now.deploysItself))
    .flatMap((one) => {
      const [owner] = deploymentsOf(one).map((deployment) => deployment.owner);
      const hasParent = later.get(keyOf(one))?.some((now) => isManaged(now.owner));
      const because = `it is no longer in the folder that it deploys, and so prunes itself${hasParent ? ', unless its other owner has applied it last' : ''}`;
      return owner && (owner.tool === 'argocd' || owner.prunes) ? [{ manifest: { ...one, owner }, because }] : [];
    });
}

/** The sync in which an owner prunes itself also prunes all else that has left its folder. For that it needs no finalizer. */
export function inSameSync(gone: readonly Manifest[], dropping: readonly Leaving[]): Manifest[] {
  const owners = dropping.flatMap(({ manifest }) => manifest.owner ?? []);
  return gone.filter(({ owner }) => owners.some(({ label, home }) => label === owner?.label && home === owner.home));
}

/** An ApplicationSet deletes an Application that it no longer makes, also where another set makes one of that name for another cluster. */
export function droppedBySet(before: Scan, after: Scan): Leaving[] {
  const fileAfter = filesOfSets(before.manifests, after.manifests);
  const made = Map.groupBy(after.manifests.filter(isOfSet), (one) => `${one.file} ${one.madeBy} ${one.name}`);
  const built = new Set(after.manifests.filter(isSet).map((one) => `${overlayOf(one)} ${labelOf(one)}`));
  // that another overlay still makes it says nothing of this one
  const isKeptBy = (was: Manifest, one: Manifest): boolean =>
    overlayOf(was) === undefined || overlayOf(one) === overlayOf(was) || !built.has(`${overlayOf(was)} ${was.madeBy}`);
  const isOfSame = ofSameSet(before.manifests, after.manifests);
  return before.manifests
    .filter(
      (one) => isOfSet(one) && (hasPlainName(one) || (one.member !== undefined && isOfSame(one))) && !isPutAway(one),
    )
    .flatMap((manifest) => {
      const files = fileAfter(manifest);
      const isMade = files.some((file) =>
        made.get(`${file} ${manifest.madeBy} ${manifest.name}`)?.some((one) => isKeptBy(manifest, one)),
      );
      if (files.length === 0 || isMade) return [];
      const isElsewhere = files.some((file) => made.has(`${file} ${manifest.madeBy} ${manifest.name}`));
      const where = isElsewhere
        ? ` in ${overlayOf(manifest)}. Another overlay keeps its own: to tell their objects apart, give --root DIR for each`
        : '';
      return [{ manifest, because: `${manifest.madeBy} of ${files[0]} no longer makes it${where}` }];
    });
}

/** Where the set of an Application stands after a change: in the same file, else in those that it has moved to. */
function filesOfSets(before: readonly Manifest[], after: readonly Manifest[]): (one: Manifest) => string[] {
  const were = new Set(before.filter(isSet).map((one) => `${one.file} ${labelOf(one)}`));
  const sets = Map.groupBy(after.filter(isSet), labelOf);
  return (one) => {
    const namesakes = sets.get(one.madeBy ?? '') ?? [];
    if (namesakes.some(({ file }) => file === one.file)) return [one.file];
    return namesakes
      .filter((set) => !were.has(`${set.file} ${labelOf(set)}`) && !isPutAway(set))
      .filter((set) => set.root === one.root && homeOf(set) === homeOf(one))
      .map(({ file }) => file);
  };
}

/** A Kustomization of Flux that gets a second definition with another path. With that path it prunes what only the first folder has. */
export function droppedByRedefinition(before: Scan, after: Scan, surroundings: Surroundings): Leaving[] {
  const keyOf = (one: Manifest): string => identityKey(one, surroundings);
  const [earlier, later] = [before, after].map(({ manifests }) =>
    Map.groupBy(
      manifests.filter((one) => one.kind === 'Kustomization' && isManaged(one.owner) && hasPlainName(one)),
      keyOf,
    ),
  );
  const [wasBelow, isBelow] = [belowAmong(before.manifests), belowAmong(after.manifests)];
  return [...(earlier ?? [])].flatMap(([key, [old, ...more]]) => {
    const [path] = (old ? deploymentsOf(old) : []).map((one) => normalize(`${one.path}/`));
    const are = (later?.get(key) ?? []).flatMap(deploymentsOf);
    const added = are.find((one) => normalize(`${one.path}/`) !== path && one.owner.prunes);
    if (!old || more.length > 0 || !added || !are.some((one) => normalize(`${one.path}/`) === path)) return [];
    const now = Map.groupBy(isBelow(old), keyOf);
    const because = `${labelOf(old)} is also defined with the path ${added.path}, which does not have it`;
    // what the new folder has as well is there once more
    return [...Map.groupBy(wasBelow(old), keyOf)].flatMap(([name, all]) =>
      (now.get(name)?.length ?? 0) > all.length ? [] : all.map((manifest) => ({ manifest, because })),
    );
  });
}

/** An Application whose manifest gives way to an ApplicationSet. Its owner no longer finds the manifest, and prunes it unless the set has been faster. */
export function takenOverBySet(before: Scan, after: Scan, surroundings: Surroundings): Leaving[] {
  const applicationsIn = ({ manifests }: Scan): Manifest[] => manifests.filter(({ kind }) => kind === 'Application');
  const later = Map.groupBy(applicationsIn(after), (one) => identityKey(one, surroundings));
  return applicationsIn(before).flatMap((manifest) => {
    const { owner } = manifest;
    const are = later.get(identityKey(manifest, surroundings)) ?? [];
    const isTaken = are.length > 0 && are.every((one) => isOfSet(one) && one.owner?.label === owner?.label);
    return isTaken && !isOfSet(manifest) && isManaged(owner) && (owner.tool === 'argocd' || owner.prunes)
      ? [{ manifest, because: `${are[0]?.madeBy} makes it now, and ${owner.label} can delete it first` }]
      : [];
  });
}

/**
 * Those of `gone` whose Application leaves its set, while another one takes its name. Argo CD knows objects by that name: the new Application
 * prunes what the old one has left behind (fact 58).
 */
export function ofNamesakes(gone: readonly Manifest[], leaving: readonly Leaving[], after: Scan): Manifest[] {
  const there = new Set(after.manifests.filter((one) => one.deploys).map(labelOf));
  const taken = new Set(
    leaving.flatMap(({ manifest }) => (isOfSet(manifest) && there.has(labelOf(manifest)) ? labelOf(manifest) : [])),
  );
  return gone.filter(({ owner }) => taken.has(owner?.label ?? ''));
}

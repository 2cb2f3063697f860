import { belowAmong } from '../duplicates/below.ts';
import { isPutAway } from '../duplicates/apart.ts';
import { deploymentsOf, labelOf, type Deployment } from '../duplicates/deployments.ts';
import { isFoundBy } from '../duplicates/generators.ts';
import { homeOf } from '../duplicates/identity.ts';
import { isManaged } from '../duplicates/managed.ts';
import type { Manifest } from '../duplicates/manifest.ts';
import { isOfSet, takenFrom, takenWith } from '../duplicates/prune.ts';
import { revisionsOf } from '../duplicates/revisions.ts';
import { isSet } from '../duplicates/sets.ts';
import { mapsAt } from '../duplicates/spelled.ts';
import type { Leaving } from './dropped-objects.ts';
import type { Scan } from './scan-manifests.ts';
import { folderAfter } from './stuck-owners.ts';
import { filesLeft } from './unjudged-changes.ts';

/**
 * An owner gets its new settings, or is deleted, only when the owner above it syncs. Until then it reads the new commit with its old settings,
 * and deletes what it no longer finds. Returns only what holds data: the rest is made again.
 */
export async function syncedFirst(before: Scan, after: Scan): Promise<Leaving[]> {
  return [
    ...(await inOldFolders(before, after)),
    ...withOldSettings(before, after),
    ...(await byOldGenerators(before, after)),
  ];
}

function holdsData(one: Manifest): boolean {
  return one.deploys
    ? takenWith(one, one.deploys) !== undefined
    : (one.installs ?? one.ownsClaims ?? takenFrom(one)) !== undefined;
}

function ownersIn({ manifests }: Scan): Manifest[] {
  return manifests.filter((one) => one.deploys && (isManaged(one.owner) || !isPutAway(one)));
}

function placeOf({ owner, path }: Deployment): string {
  return [owner.label, owner.home, path].join('\0');
}

async function inOldFolders(before: Scan, after: Scan): Promise<Leaving[]> {
  const still = new Set(after.manifests.flatMap(deploymentsOf).map(placeOf));
  const below = belowAmong(before.manifests);
  const changed = new Set<Manifest>();
  for (const owner of ownersIn(before))
    for (const old of deploymentsOf(owner).filter((one) => one.owner.prunes && !still.has(placeOf(one))))
      if ((await folderAfter(old.path, before, after)) === 'there') changed.add(owner);
  const files = await filesLeft([...changed].flatMap(below), after);
  return [...changed].flatMap((owner) => {
    const [were, are] = [namesBuilt(owner, before), namesBuilt(owner, after)];
    // where a folder was not read again, only the files that are left can tell
    const hasLeft = (one: Manifest): boolean =>
      were && are && !one.made ? were.has(nameOf(one)) && !are.has(nameOf(one)) : !files.has(one.file);
    const because = `${labelOf(owner)} can first sync its old folder, which no longer has it${owner.kind === 'Application' ? ' (if nothing is left there, only with allowEmpty or by hand)' : ''}`;
    return below(owner).flatMap((manifest) =>
      manifest !== owner && holdsData(manifest) && hasLeft(manifest) ? { manifest, because } : [],
    );
  });
}

/** The folder stays, and only the new settings find the object there: `components` of Flux, or `directory` of Argo CD. */
function withOldSettings(before: Scan, after: Scan): Leaving[] {
  const keyOf = (one: Manifest): string => JSON.stringify([deploymentsOf(one).map(placeOf), revisionsOf(one)]);
  const specOf = ({ deploys }: Manifest): string => JSON.stringify(deploys?.['spec']);
  const later = Map.groupBy(ownersIn(after), keyOf);
  const changed = ownersIn(before).flatMap((owner) => {
    const are = later.get(keyOf(owner)) ?? [];
    const prunes = deploymentsOf(owner).some((one) => one.owner.prunes);
    return prunes && are[0] && are.every((one) => specOf(one) !== specOf(owner)) ? { owner, now: are[0] } : [];
  });
  if (changed.length === 0) return [];
  const [wasBelow, isBelow] = [belowAmong(before.manifests), belowAmong(after.manifests)];
  return changed.flatMap(({ owner, now }) => {
    const [were, are] = [namesBuilt(owner, before), namesBuilt(owner, after)];
    const refuses = after.placements.get(owner.root)?.refuses;
    if (!were || !are || deploymentsOf(owner).some((old) => refuses?.(owner, old))) return [];
    const kept = new Set(isBelow(now).map(({ kind, name }) => `${kind} ${name}`));
    // a name with a variable is filled in to the same one, or the cluster refuses it and nothing is pruned
    const open = new Set(
      [...are].flatMap((name) => (name.includes('${') && !were.has(name) ? name.split(' ')[0] : [])),
    );
    const because = `${labelOf(owner)} can first sync the new commit with its old settings, which no longer find it`;
    return wasBelow(owner)
      .filter((one) => holdsData(one) && !one.made && kept.has(`${one.kind} ${one.name}`) && !open.has(one.kind))
      .filter((one) => were.has(nameOf(one)) && !are.has(nameOf(one)) && !are.has(`${one.kind} ${one.name}`))
      .map((manifest) => ({ manifest, because }));
  });
}

/** What an owner builds of the files of a scan. Undefined where one of its folders is not among them. */
function namesBuilt(owner: Manifest, { placements }: Scan): ReadonlySet<string> | undefined {
  const built = deploymentsOf(owner).map((old) => placements.get(owner.root)?.builtBy(old));
  return built.includes(undefined) ? undefined : new Set(built.flatMap((all = []) => all.map(nameOf)));
}

/** As kustomize builds it, before Flux fills in a variable. */
function nameOf({ kind, name, unfilled }: Manifest): string {
  return `${kind} ${unfilled?.replace(/^[^/]*\//, '') ?? name}`;
}

/** What a git generator finds has moved together with its pattern. */
async function byOldGenerators(before: Scan, after: Scan): Promise<Leaving[]> {
  const keyOf = (one: Manifest): string => [one.root, homeOf(one), one.madeBy, one.name].join('\0');
  const later = Map.groupBy(after.manifests.filter(isOfSet), keyOf);
  const sets = Map.groupBy(before.manifests.filter(isSet), (one) => `${one.file} ${labelOf(one)}`);
  const found: Leaving[] = [];
  for (const manifest of ownersIn(before).filter((one) => isOfSet(one) && holdsData(one))) {
    const places = (later.get(keyOf(manifest)) ?? []).flatMap(({ foundAt = [] }) => foundAt);
    const generators = (sets.get(`${manifest.file} ${manifest.madeBy}`) ?? []).flatMap(({ deploys }) =>
      mapsAt(deploys?.['spec'], 'generators'),
    );
    if (!later.has(keyOf(manifest)) || (places.length > 0 && places.every((path) => isFoundBy(generators, path))))
      continue;
    const left = await Promise.all(
      (manifest.foundAt ?? []).map(async (path) => (await after.hasFolder(path)) || after.hasFile(path)),
    );
    const because = `${manifest.madeBy} can first read the new commit with its old generators, which no longer find it`;
    if (left.includes(false)) found.push({ manifest, because });
  }
  return found;
}

import { basename, dirname, join } from 'node:path/posix';
import { isPutAway } from '../duplicates/apart.ts';
import { dataKindsIn, dependenciesIn } from '../duplicates/chart-folders.ts';
import { deploymentsOf, labelOf, ownerOf } from '../duplicates/deployments.ts';
import { isManaged } from '../duplicates/managed.ts';
import type { Manifest, Owner } from '../duplicates/manifest.ts';
import type { Move } from '../duplicates/moves.ts';
import { readFrom } from '../duplicates/place.ts';
import { takenFrom } from '../duplicates/prune.ts';
import { isChartFile } from '../duplicates/roles.ts';
import { isTrue, mapOf } from '../duplicates/spelled.ts';
import type { Scan } from './scan-manifests.ts';

/** Owners that could not be built before, and can now. They do at once all that has been committed since their last sync. */
export function mendedIn(before: Scan, after: Scan): string[] {
  const mended = after.manifests
    .flatMap(deploymentsOf)
    .filter((one) => before.stuck.has(readFrom(one)) && !after.stuck.has(readFrom(one)));
  return [...new Set(mended.flatMap(({ owner }) => (owner.prunes || owner.cascades ? owner.label : [])))];
}

/**
 * Applications or Kustomizations of one name with different paths may be in different clusters, where nothing tells drctl so. An object that one of them loses
 * then seems to stay, since the other one has it. So each folder is also compared with itself: returns the data and the deployers that it lacks now.
 */
export function lostByNamesakes(before: Scan, after: Scan): Manifest[] {
  const keyOf = (one: Manifest): string => [labelOf(one), ...deploymentsOf(one).map(({ path }) => path)].join('\0');
  const deployers = before.manifests.filter((one) => mayPrune(one) && (isManaged(one.owner) || !isPutAway(one)));
  const still = new Set(after.manifests.filter(mayPrune).map(keyOf));
  return [...Map.groupBy(deployers, namesakeOf).values()]
    .map((all) => [...new Map(all.map((one) => [keyOf(one), one])).values()])
    .flatMap((all) => (all.length > 1 ? all.filter((one) => still.has(keyOf(one))) : []))
    .flatMap((one) =>
      deploymentsOf(one).flatMap((deployment) => {
        const [were, are] = [before, after].map(({ placements }) => placements.get(one.root)?.builtBy(deployment));
        if (!were || !are || after.stuck.has(readFrom(deployment))) return [];
        const left = new Set(are.map(keyOf));
        return were.filter(
          (was) => (was.deploys ?? was.installs ?? takenFrom(was)) !== undefined && !left.has(keyOf(was)),
        );
      }),
    );
}

function mayPrune(one: Manifest): boolean {
  return one.kind === 'Application' || (one.kind === 'Kustomization' && workingAs(one).some(({ prunes }) => prunes));
}

/** Kustomizations in the folders of two clusters are known to be apart. */
function namesakeOf(one: Manifest): string {
  const [owner] = one.kind === 'Kustomization' ? workingAs(one) : [];
  return [labelOf(one), owner?.home, owner?.cluster, owner?.server].join('\0');
}

/** Owners that go on after a pause, or begin to prune or to force. They do at once what earlier commits have asked for. */
export function armedAmong(kept: readonly Move[]): string[] {
  const deployers = kept.filter(({ after }) => after.deploys && (isManaged(after.owner) || !isPutAway(after)));
  return [...Map.groupBy(deployers, ({ after }) => after)].flatMap(([after, moves]) => {
    const [owner] = workingAs(after);
    const were = moves.flatMap(({ before }) => workingAs(before));
    // Flux forgets what leaves Git while it does not prune; Argo CD finds it by its mark
    const hasPruned = were.some(({ tool, prunes }) => prunes || tool === 'flux');
    const isArmed = (owner?.prunes && !hasPruned) || (owner?.forces && !were.some(({ forces }) => forces));
    return isArmed ? [labelOf(after)] : [];
  });
}

function workingAs(one: Manifest): Owner[] {
  if (one.kind === 'Application') return [ownerOf(one)];
  return isTrue(mapOf(one.deploys?.['spec'])['suspend']) ? [] : deploymentsOf(one).map(({ owner }) => owner);
}

/** Those of which there are fewer than before. */
export function fewerIn(before: readonly string[], after: readonly string[]): string[] {
  const left = Map.groupBy(after, (one) => one);
  return [...Map.groupBy(before, (one) => one)].flatMap(([one, all]) =>
    all.length > (left.get(one)?.length ?? 0) ? [one] : [],
  );
}

/** Templates of charts that made data, and are gone. Those without an expression are objects, and judged as such. */
export async function goneTemplates(before: Scan, after: Scan): Promise<string[]> {
  // a file that stays is no template any more once its `Chart.yaml` is gone
  const left = new Set(templatesIn(after));
  const found: string[] = [];
  for (const shown of templatesIn(before).filter((one) => !left.has(one))) {
    const text = await before.reread(shown).catch(() => '');
    const kinds = text.includes('{{') ? dataKindsIn(text) : [];
    if (kinds.length > 0 && !(await isMoved(shown, text, before, after))) found.push(`${shown} (${kinds.join(', ')})`);
  }
  return found;
}

/** Objects of a chart whose file has got its first expression. The file still names their kind. They are probably still there, but drctl cannot read them. */
export async function newlyTemplated(gone: readonly Manifest[], after: Scan): Promise<ReadonlySet<Manifest>> {
  const templates = new Set(templatesIn(after));
  const found = new Set<Manifest>();
  for (const one of gone.filter(({ file, unrendered }) => unrendered && templates.has(file))) {
    const text = await after.reread(one.file).catch(() => '');
    if (!one.deploys && text.includes('{{') && text.split(/\W+/).includes(one.kind)) found.add(one);
  }
  return found;
}

function templatesIn({ files, unrendered }: Scan): string[] {
  const folders = unrendered.map(({ folder }) => join(folder, 'templates/'));
  return files.flatMap(({ shown }) => (folders.some((one) => shown.startsWith(one)) ? shown : []));
}

/** With its whole chart: a new file of a chart of the same name has the same text. A chart is named by its folder, or by its `Chart.yaml`. */
async function isMoved(file: string, text: string, before: Scan, after: Scan): Promise<boolean> {
  const [, folder = '', inner = file] = /^(.*\/)(templates\/.*|Chart\.yaml)$/.exec(file) ?? [];
  const old = new Set(before.files.map(({ shown }) => shown));
  const read = (scan: Scan, path: string): Promise<string> => scan.reread(path).catch(() => '');
  const nameIn = async (scan: Scan, chart: string): Promise<string | undefined> =>
    /^name:\s*(\S+)/m.exec(await read(scan, `${chart}Chart.yaml`))?.[1];
  const name = await nameIn(before, folder);
  for (const { shown } of after.files.filter((one) => !old.has(one.shown) && `/${one.shown}`.endsWith(`/${inner}`))) {
    const chart = shown.slice(0, -inner.length);
    const isSame =
      basename(chart) === basename(folder) || (name !== undefined && name === (await nameIn(after, chart)));
    if (isSame && (await read(after, shown)) === text) return true;
  }
  return false;
}

/** Dependencies that a chart no longer has. What they made was never seen. */
export async function goneDependencies(before: Scan, after: Scan): Promise<string[]> {
  const found: string[] = [];
  for (const { shown } of before.files.filter((one) => isChartFile(one.shown))) {
    const [was, is] = await Promise.all([before, after].map((scan) => scan.reread(shown).catch(() => undefined)));
    if (was === undefined || is === undefined || (is === '' && (await isMoved(shown, was, before, after)))) continue;
    // charts of `apiVersion: v1` list them beside it
    const [had = '', has = ''] = await Promise.all(
      [before, after].map((scan) => scan.reread(join(dirname(shown), 'requirements.yaml')).catch(() => '')),
    );
    found.push(
      ...fewerIn([was, had].flatMap(dependenciesIn), [is, has].flatMap(dependenciesIn)).map(
        (name) => `dependency ${name} of ${shown}`,
      ),
    );
  }
  return found;
}

/** Those whose file is gone, or has another text. One in an untouched file only seems to be gone, because its owner cannot be built. */
export async function inChangedFiles(gone: readonly Manifest[], before: Scan, after: Scan): Promise<Manifest[]> {
  const found: Manifest[] = [];
  for (const [file, all] of Map.groupBy(gone, (one) => one.file)) {
    const [was, is] = await Promise.all([before, after].map((scan) => scan.reread(file).catch(() => undefined)));
    if (is === undefined || is !== was) found.push(...all);
  }
  return found;
}

/** Of objects whose file cannot be read: those whose name stands in it less often than before. */
export async function leftBrokenFiles(broken: readonly Manifest[], before: Scan, after: Scan): Promise<Manifest[]> {
  const found: Manifest[] = [];
  for (const [file, all] of Map.groupBy(broken, (one) => one.file)) {
    const texts = await Promise.all([before, after].map((scan) => scan.reread(file).catch(() => '')));
    const [was = [], is = []] = texts.map((text) => text.split(/[^\w.-]+/));
    const count = (words: readonly string[], { name, written = name }: Manifest): number =>
      words.filter((word) => word === written).length;
    found.push(...all.filter((one) => count(is, one) < count(was, one)));
  }
  return found;
}

/** Applications whose set computes their place from parameters, of which one has changed. */
export function recomputedAmong(kept: readonly Move[]): Manifest[] {
  return [...Map.groupBy(kept, ({ before }) => before)].flatMap(([before, moves]) =>
    moves.every(({ after }) => after.computedFrom !== undefined && after.computedFrom !== before.computedFrom)
      ? [before]
      : [],
  );
}

/** Which files of these manifests are still in the repository. One outside of what was named is only read while something deploys it. */
export async function filesLeft(manifests: readonly Manifest[], after: Scan): Promise<ReadonlySet<string>> {
  const left = new Set(after.files.map(({ shown }) => shown));
  for (const file of new Set(manifests.map((one) => one.file)))
    if (!left.has(file) && (await after.hasFile(file))) left.add(file);
  return left;
}

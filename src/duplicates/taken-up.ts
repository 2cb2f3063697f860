import type { Kustomization } from './kustomization.ts';
import type { Manifest } from './manifest.ts';

/** What an owner builds: a folder, and components that the object `by` names itself. */
export interface Built {
  readonly by: string;
  readonly folder: string;
  readonly components: readonly string[];
}

type Folders = ReadonlyMap<string, Pick<Kustomization, 'file' | 'resources' | 'components' | 'naming'>>;

/** A file with a list, and the folder that it builds. */
interface List {
  readonly file: string;
  readonly folder: string;
}

/**
 * Which lists bring one file to its owner more than once, as a sentence: one of them is to be mended, and neither may be near the file.
 * Undefined where only one does. `objectsOf` gives what the kustomization of a folder builds.
 */
export function takenUpTwice(
  { file, ordinal, kind, name, namespace, earlier = [] }: Manifest,
  built: readonly Built[],
  kustomizations: readonly Kustomization[],
  objectsOf: (folder: string) => readonly Manifest[],
): string | undefined {
  const folders: Folders = new Map(kustomizations.map((one) => [one.folder, one]));
  const lists = new Map<string, List[]>();
  const reached = new Set<string>();
  const enter = (path: string, by: List): void => {
    lists.set(path, [...(lists.get(path) ?? []), by]);
    reached.add(path);
  };
  for (const { by, folder, components } of built) {
    for (const top of topsOf(folder, folders)) reached.add(top);
    for (const path of components) enter(path, { file: by, folder });
  }
  // a Set gives what is added while it is read
  for (const folder of reached) {
    const one = folders.get(folder);
    for (const path of one ? [...one.resources, ...one.components] : []) enter(path, { file: one?.file ?? '', folder });
  }
  const called = new Set([name, ...earlier.map((one) => one.name)]);
  const givesOtherName = (folder: string): boolean => {
    const copies = objectsOf(folder).filter((one) => one.file === file && one.ordinal === ordinal);
    return copies.length > 0 && !copies.some((one) => called.has(one.name));
  };
  const passed = new Set<string>();
  for (let at: string | undefined = file; at !== undefined && !passed.has(at);) {
    passed.add(at);
    const all: readonly List[] = lists.get(at) ?? [];
    if (all.length > 1) {
      // one that puts the object into another namespace, or gives it another name, has no part in it
      const same = all.filter(
        ({ folder }) =>
          ['', kind === 'Namespace' ? name : namespace].includes(folders.get(folder)?.naming.namespace ?? '') &&
          !givesOtherName(folder),
      );
      const names = new Set((same.length > 1 ? same : all).map((one) => one.file));
      return names.size === 1
        ? `${at} stands more than once in ${[...names].join()}`
        : `${at} is taken up by ${[...names].join(' and by ')}`;
    }
    at = all[0]?.folder;
  }
  return undefined;
}

/** For a folder without a kustomization Flux writes one, with the outermost of those below it. */
function topsOf(folder: string, folders: Folders): string[] {
  if (folders.has(folder)) return [folder];
  const isIn = (inner: string, outer: string): boolean =>
    inner !== outer && (outer === '.' || inner.startsWith(`${outer}/`));
  const below = [...folders.keys()].filter((one) => isIn(one, folder));
  return below.filter((one) => !below.some((other) => isIn(one, other)));
}

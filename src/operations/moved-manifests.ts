import { dirname, join, relative, resolve, sep } from 'node:path';
import { textAt } from '../inventory/fields.ts';
import { DrctlError } from '../model/errors.ts';
import type { ReadWorld, SourceFile } from '../ports/read-world.ts';

/**
 * A colleague has the manifests of a run under another path. This reads them at `here`, and gives them the absolute `paths` that the run
 * knows, so that they are compared as usual. Throws `FilesUnreadable` where none can be read, and `BadChoice` where the run reads no manifests.
 */
export async function movedManifests(
  paths: readonly string[],
  here: string,
  world: Pick<ReadWorld, 'files'>,
): Promise<SourceFile[]> {
  const [first] = paths;
  if (first === undefined)
    throw new DrctlError('BadChoice', 'user', `--manifests ${here}: this run reads no manifests`, {
      nextSteps: ['leave --manifests out'],
    });
  const [then, now] = [rootOf(first, paths), resolve(here)];
  const read = paths.map((path) => world.files(join(now, relative(then, path))));
  // a run may have begun without one of its paths. Where another one is missing, the comparison says so
  const found = await Promise.all(read.map((files) => files.catch(unlessMissing)));
  if (found.flat().length === 0) await read[0];
  return found.flat().map((file) => ({ ...file, path: join(then, relative(now, file.path)) }));
}

/**
 * `files` were read at `here`. A path without any of them cannot be read in the world that this returns. Its old place may still be
 * there, and the accepted run no longer has it.
 */
export function withoutOldPlace(
  world: ReadWorld,
  paths: readonly string[],
  files: readonly string[],
  here: string,
): ReadWorld {
  const missing = paths.filter((path) => !files.some((file) => isWithin(file, path)));
  const refusal = (path: string) =>
    new DrctlError('FilesUnreadable', 'user', `--manifests ${here} has nothing in place of ${path}`, {
      nextSteps: ['add these manifests there, and resume with --manifests, --accept-definition and --because'],
    });
  return {
    ...world,
    files: (path) => (missing.includes(resolve(path)) ? Promise.reject(refusal(path)) : world.files(path)),
  };
}

function isWithin(path: string, folder: string): boolean {
  return relative(folder, path).split(sep)[0] !== '..';
}

function unlessMissing(error: unknown): readonly SourceFile[] {
  if (error instanceof Error && textAt(error.cause, 'code') === 'ENOENT') return [];
  throw error;
}

/** The deepest of `path` and its parents that has all of `paths`. */
function rootOf(path: string, paths: readonly string[]): string {
  const hasAll = paths.every((one) => isWithin(one, path));
  return hasAll ? path : rootOf(dirname(path), paths);
}

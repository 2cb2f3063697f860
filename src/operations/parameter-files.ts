import { join, normalize, relative } from 'node:path/posix';
import { plainOf } from '../duplicates/deploying.ts';
import { isRead, type ParameterFile } from '../duplicates/generators.ts';
import type { Manifest } from '../duplicates/manifest.ts';
import { parseText } from '../duplicates/parse.ts';
import { textOf } from '../duplicates/spelled.ts';
import { isJsonObject, type Json } from '../model/json.ts';
import type { ManifestFiles } from '../ports/manifest-files.ts';

/** The files that ApplicationSets among these manifests make their Applications from (`git.files`), wherever they lie in the repository. */
export async function parameterFilesOf(
  manifests: readonly Manifest[],
  given: readonly string[],
  from: ManifestFiles,
): Promise<readonly ParameterFile[]> {
  const sets = manifests.filter(({ kind, deploys }) => kind === 'ApplicationSet' && deploys);
  // what an outer generator fills in is not known yet
  const patterns = [
    ...new Set(
      sets.flatMap(({ deploys = null }) => patternsIn(deploys)).map((one) => one.replaceAll(/\{\{.*?\}\}/g, '*')),
    ),
  ];
  const paths = given.filter((path) => path !== '-');
  if (patterns.length === 0 || paths.length === 0) return [];
  const around = await Promise.all(paths.map((path) => from.repository(path)));
  const tops = [...new Set(around.flatMap((one) => one.tops.slice(0, 1)))];
  const found = new Map<string, ParameterFile>();
  for (const top of tops) {
    const folders = new Set(patterns.map((pattern) => join(top, pattern.replace(/\/?[^/]*[{*?[].*$/, ''))));
    const { files } = await from.list([...folders]);
    for (const file of files) {
      const path = relative(top, normalize(file.shown));
      if (found.has(path) || !patterns.some((pattern) => isRead(path, pattern))) continue;
      const text = await from.read(file).catch(() => '');
      found.set(path, { path, sets: setsIn(text) });
    }
  }
  return [...found.values()];
}

/** `files` of each generator, also of those in a `matrix` or a `merge`. */
function patternsIn(value: Json): string[] {
  if (Array.isArray(value)) return value.flatMap((one: Json) => patternsIn(one));
  if (!isJsonObject(value)) return [];
  const { git } = value;
  const files = isJsonObject(git) && Array.isArray(git['files']) ? git['files'] : [];
  return [
    ...files.flatMap((one: Json) => (isJsonObject(one) ? (textOf(one['path']) ?? []) : [])),
    ...Object.values(value).flatMap(patternsIn),
  ];
}

/** One set, or a list of them (argo-cd docs, "Git Generator: Files"). An empty file is one set too, with its path alone (argo-cd, issue 12895). */
function setsIn(text: string): ParameterFile['sets'] {
  const value = plainOf(parseText(text).documents[0]?.value ?? null) ?? {};
  return (Array.isArray(value) ? value : [value]).filter(isJsonObject);
}

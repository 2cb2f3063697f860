import { dirname, normalize } from 'node:path/posix';
import { deploymentsOf } from './deployments.ts';
import type { Kustomization } from './kustomization.ts';
import type { Manifest } from './manifest.ts';

/** Editors and other tools keep JSON with comments, which only they can read. A manifest says what it is. */
export function isToolJson(file: string, text: string): boolean {
  return file.endsWith('.json') && !text.includes('"apiVersion"');
}

/**
 * Tells the files in folders that begin with a dot (`.vscode`, `.github`, `.archive`), below what drctl was asked to read. They belong to tools,
 * unless a kustomization outside of them, or something that deploys their folder names them.
 */
export function toolFilesAmong(
  given: readonly string[],
  kustomizations: Iterable<Kustomization>,
  manifests: readonly Manifest[],
): (file: string) => boolean {
  const isHidden = (file: string): boolean =>
    given.every(
      (path) => file !== path && HIDDEN.test(isWithin(file, path) ? file.slice(path === '.' ? 0 : path.length) : file),
    );
  const byFolder = new Map([...kustomizations].map((one) => [one.folder, one]));
  const named = new Set([...byFolder.values()].flatMap(({ file, folder }) => (isHidden(file) ? [] : [folder])));
  // a Set gives what is added while it is read
  for (const path of named) {
    const one = byFolder.get(path);
    for (const next of one ? [one.file, ...one.resources, ...one.components, ...one.parts] : []) named.add(next);
  }
  const deployed = manifests.flatMap(deploymentsOf).map(({ path }) => normalize(`/${path}`));
  return (file) => {
    if (!isHidden(file) || named.has(normalize(file))) return false;
    return !deployed.some((path) => HIDDEN.test(path) && `/${dirname(file)}/`.includes(`${path.replace(/\/$/, '')}/`));
  };
}

const HIDDEN = /(?:^|\/)\.[^./][^/]*(?:\/|$)/;

function isWithin(file: string, path: string): boolean {
  return path === '.' || file.startsWith(`${path.replace(/\/$/, '')}/`);
}

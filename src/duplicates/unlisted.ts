import { dirname } from 'node:path/posix';
import type { NotRead } from '../ports/manifest-files.ts';
import { isArchived } from './apart.ts';
import { isArgoObject } from './identity.ts';
import type { Kustomization } from './kustomization.ts';
import { foldersAround } from './layout.ts';
import type { Manifest } from './manifest.ts';
import type { Parts } from './parts.ts';

const OLD = /(?:^|\/)(?:old|unused)\//;

/**
 * Objects in plain folders below a kustomization that knows nothing of these folders. It does not build them. But an owner that is not in the
 * input, such as one that a chart makes, may read such a folder by itself. `loose` are the files that nobody in the input deploys.
 */
export function unlistedAmong(
  loose: readonly string[],
  parts: Parts,
  kustomizations: readonly Kustomization[],
): { readonly unlisted: readonly Manifest[]; readonly notSeen: readonly NotRead[] } {
  const named = kustomizations.flatMap((one) => [one.file, ...one.resources, ...one.parts, ...one.commentedOut]);
  const known = new Set(named.flatMap((path) => [path, dirname(path)]));
  const unlisted = loose
    .filter((file) => parts.isLeftOut(file) && !known.has(dirname(file)) && !isArchived(file) && !OLD.test(file))
    .flatMap(parts.objectsOf)
    .filter((one) => !isArgoObject(one) && one.unrendered === undefined);
  const above = Map.groupBy(unlisted, ({ file }) => foldersAround(file).findLast(parts.isKustomization));
  const notSeen = kustomizations.flatMap(({ file, folder }) => {
    const [first, ...others] = new Set(above.get(folder)?.map((one) => dirname(one.file)));
    const which = `${first ?? ''}${others.length > 0 ? ` and ${others.length} more` : ''}`;
    return first === undefined ? [] : { file, line: 1, reason: `it does not name these folders, and nothing here deploys them: ${which}` }; // prettier-ignore
  });
  return { unlisted, notSeen };
}

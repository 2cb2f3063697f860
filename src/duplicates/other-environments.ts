import { environmentFolderOf } from './apart.ts';
import { folderOf } from './alike.ts';
import { deploymentsOf } from './deployments.ts';
import { isManaged } from './managed.ts';
import type { Manifest } from './manifest.ts';

/**
 * Objects of environments in which nobody in the input deploys anything. Their deployer may be elsewhere, so a namesake in another
 * environment says nothing of them. Without those that are `judged` already.
 */
export function inUndeployedEnvironments(manifests: readonly Manifest[], judged: readonly Manifest[]): Manifest[] {
  const keyOf = ({ file, ordinal, owner }: Manifest): string => [file, ordinal, owner?.label].join('\0');
  const known = new Set(judged.flatMap((one) => (isManaged(one.owner) ? [] : keyOf(one))));
  const read = [
    ...new Set([
      ...manifests.flatMap(({ owner, file }) => (isManaged(owner) ? file : [])),
      ...manifests.flatMap(deploymentsOf).map(({ path }) => `${path}/`.replace(/^\.?\//, '')),
    ]),
  ];
  const loose = manifests.filter((one) => !isManaged(one.owner) && !known.has(keyOf(one)));
  return [...Map.groupBy(loose, (one) => environmentFolderOf(folderOf(one)))].flatMap(([folder, all]) =>
    folder === undefined || read.some((path) => path.startsWith(`${folder}/`)) ? [] : all,
  );
}

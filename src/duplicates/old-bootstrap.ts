import { normalize } from 'node:path/posix';
import type { Manifest, Owner } from './manifest.ts';

/**
 * `flux bootstrap` without `--path` writes a Kustomization for the whole repository, and a later one with a path leaves that file there. A cluster has only one
 * of the two, and the outer one cannot be built: it reads both. Tells why manifests that meet only through the outer one may never meet.
 */
export function oldBootstrapAmong(
  manifests: readonly Manifest[],
): (colliding: readonly Manifest[]) => string | undefined {
  const firsts = [...new Set(manifests.flatMap(({ owner }) => (owner?.begins === undefined ? [] : [owner])))];
  const innerOf = (outer: Owner | undefined): Owner | undefined =>
    outer?.begins === undefined ? undefined : firsts.find((one) => one.label === outer.label && isBelow(one, outer));
  return (colliding) => {
    const outer = colliding.map(({ owner }) => owner).filter(innerOf);
    const inner = innerOf(outer[0]);
    if (!inner || colliding.length - outer.length > 1) return undefined;
    return `${inner.label} is defined for ${folderOf(inner)} and for a folder around it. The outer one may be an old one that no cluster has`;
  };
}

function isBelow(inner: Owner, outer: Owner): boolean {
  const [one, other] = [folderOf(inner), folderOf(outer)];
  return one !== other && (other === '' || one.startsWith(`${other}/`));
}

function folderOf({ begins }: Owner): string {
  return normalize(`/${begins}/`).slice(1, -1);
}

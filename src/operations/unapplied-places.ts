import type { Kustomization } from '../duplicates/kustomization.ts';
import type { Manifest } from '../duplicates/manifest.ts';
import { mapOf } from '../duplicates/spelled.ts';
import type { ValueSource } from '../duplicates/steering.ts';
import type { Unread } from '../duplicates/unread.ts';

export interface Readers {
  /** `` for a file that is not there. */
  readonly textOf: (path: string) => Promise<string>;
  readonly valuesOf: (manifests: readonly Manifest[]) => Promise<ReadonlyMap<Manifest, unknown>>;
}

/**
 * For each kustomization, all that goes into the places of deployers by a way that drctl does not apply. drctl cannot tell the place, but it can
 * tell that it changes. One without any has an entry too: the first use is a change as well.
 */
export async function unappliedPlaces(
  kustomizations: readonly Kustomization[],
  manifests: readonly Manifest[],
  readers: Readers,
): Promise<Unread[]> {
  const found: Unread[] = [];
  for (const { file, steering } of kustomizations) {
    const parts = steering.map(({ text }) => text);
    for (const source of steering.flatMap(({ sources }) => sources))
      parts.push(...(await valuesFor(source, kustomizations, manifests, readers)));
    found.push({ what: `a name, path or destination that ${file} sets`, by: '', how: parts.join('\0') });
  }
  return found;
}

/** Of each object that may be the source: as it is written, as it is deployed, or as a kustomization generates or patches it. */
async function valuesFor(
  { kind, name, field }: ValueSource,
  kustomizations: readonly Kustomization[],
  manifests: readonly Manifest[],
  { textOf, valuesOf }: Readers,
): Promise<string[]> {
  // the source may be named with its prefix and suffix
  const isMeant = (one: string): boolean => name === '' || name.includes(one);
  const objects = manifests.filter((one) => [one.kind, ''].includes(kind) && isMeant(one.written ?? one.name));
  const [first = '', ...path] = field.split('.');
  const values = [...(await valuesOf(objects))].map(([{ file }, value]) => {
    const part = mapOf(value)[first];
    return `${file} ${JSON.stringify(mapOf(part)[path.join('.')] ?? part)}`;
  });
  const makers = kustomizations.flatMap(({ generators }) => generators.filter((one) => isMeant(one.name)));
  const files = await Promise.all(makers.flatMap((one) => one.files).map(textOf));
  return [...new Set([...values, ...makers.map(({ text }) => text), ...files])].toSorted();
}

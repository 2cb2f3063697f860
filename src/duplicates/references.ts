import type { Comparison, Difference } from './compare.ts';
import type { Manifest } from './manifest.ts';

/**
 * kustomize gives a prefix and a suffix also to fields that name another object, such as `serviceAccountName` (its `nameReference`
 * transformer). drctl does not. So two names that differ by just these are no difference.
 */
export function withoutReferences(found: Comparison, manifests: readonly Manifest[]): Comparison {
  const isRenamed = ({ path, values }: Difference): boolean => {
    const names = manifests.map((one, at) => [values[at], renamed(values[at], one)]);
    return /name$/i.test(path) && (names[0] ?? []).some((name) => names.every((both) => both.includes(name)));
  };
  const differences = found.differences.filter((one) => !isRenamed(one));
  return { ...found, differences, same: found.same || (differences.length === 0 && !found.more) };
}

function renamed(value: string | undefined, { name, earlier = [] }: Manifest): string | undefined {
  const written = earlier[0]?.name;
  return value === undefined || written === undefined ? value : name.replace(written, () => value);
}

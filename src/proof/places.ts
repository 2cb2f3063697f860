import type { RecoveredPlace } from '../model/proof.ts';

export interface Place extends RecoveredPlace {
  /** Nobody said that something was deleted there: only its claims, and what the manifests name, are looked at. */
  readonly isNamedOnly?: true;
}

/** What was applied to other namespaces than those of the run is looked at as well. */
export function withNamed(
  places: readonly RecoveredPlace[],
  named: readonly { readonly namespace?: string }[],
): readonly Place[] {
  const [first] = places;
  const known = new Set(places.map(({ namespace }) => namespace));
  const others = new Set(named.flatMap(({ namespace }) => namespace ?? []).filter((one) => !known.has(one)));
  return first
    ? [...places, ...[...others].map((namespace) => ({ ...first, namespace, isNamedOnly: true as const }))]
    : places;
}

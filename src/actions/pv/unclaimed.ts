import { isCustom } from '../../inventory/custom-kinds.ts';
import { fieldOf, textAt } from '../../inventory/fields.ts';
import { selects } from '../../inventory/label-selector.ts';
import { operatorOf } from '../../inventory/operators/index.ts';
import { type PvFacts, pvFactsOf } from '../../inventory/persistent-volume.ts';
import { type Guard, isOverridden, type Planned, type Situation } from '../../model/action.ts';
import { digestOf } from '../../model/digest.ts';
import type { KubeObject } from '../../ports/read-world.ts';

/** Volumes of the manifests that get no object, because nothing says whose they are. One that a dump shows as Available had no data. */
export function unclaimedIn(
  { dumped, manifests }: { readonly dumped: readonly KubeObject[]; readonly manifests: readonly KubeObject[] },
  used: readonly (string | undefined)[],
): PvFacts[] {
  const named = new Set([...used, ...manifests.map((one) => textAt(one, 'spec', 'volumeName'))]);
  return dumped
    .map(pvFactsOf)
    .filter(
      ({ claim, phase, name, handle = name }) =>
        !claim && phase !== 'Available' && !named.has(name) && !named.has(handle),
    );
}

export function unclaimedText([first, ...more]: readonly PvFacts[], namespace: string): string | undefined {
  if (!first) return undefined;
  const others = more.length > 0 ? ` (and ${more.length} more)` : '';
  return `PersistentVolume ${first.name}${others} of the manifests is NOT made: no claim of the manifests names it. If it has the data of a claim, say so before that starts empty: --choose ${namespace}/CLAIM=${first.name}`;
}

/**
 * A template names or selects such a volume, and only its controller knows the name of the claim. That claim would stay Pending. drctl makes no
 * volume without a claim, because any other claim could take it.
 */
export function blockedByTemplate(
  unclaimed: readonly PvFacts[],
  manifests: readonly KubeObject[],
  namespace: string,
  situation: Situation,
): Planned | undefined {
  if (unclaimed.length === 0) return undefined;
  for (const manifest of manifests) {
    const { kind, metadata } = manifest;
    if ((metadata.namespace ?? namespace) !== namespace) continue;
    for (const { name } of askedBy(manifest, unclaimed)) {
      const means = 'To go on without that volume';
      const guard: Guard = { name: 'unclaimed', object: name, evidence: digestOf(name), overridable: true, means };
      if (isOverridden(guard, situation)) continue;
      return {
        effect: 'blocked',
        because: `${kind} ${metadata.name} asks for PersistentVolume ${name}, and drctl does not know the name of the claim that it makes`,
        next: [namingLine(manifest, namespace, name)],
        guards: [guard],
        lasting: true,
      };
    }
  }
  return undefined;
}

/** By name, or by a selector. `pv/rebind` knows the claims of Kubernetes' own kinds, and offers what their selectors fit. */
function askedBy({ apiVersion, kind, spec }: KubeObject, volumes: readonly PvFacts[]): PvFacts[] {
  const names = new Set([...JSON.stringify(spec ?? {}).matchAll(/"volumeName":"([^"]+)"/g)].map(([, name]) => name));
  const selectors = isCustom(apiVersion, kind) ? claimSelectorsIn(spec) : [];
  return volumes.filter(
    ({ name, labels }) => names.has(name) || (labels && selectors.some((one) => selects(one, labels))),
  );
}

/** The spec of a claim is known by its request for storage. */
function claimSelectorsIn(value: unknown): unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  const selector =
    fieldOf(value, 'resources', 'requests', 'storage') === undefined ? undefined : fieldOf(value, 'selector');
  return selector === undefined ? Object.values(value).flatMap(claimSelectorsIn) : [selector];
}

function namingLine(manifest: KubeObject, namespace: string, volume: string): string {
  const first = `${manifest.metadata.name}-1`;
  return operatorOf(manifest)?.marksOf(manifest, first) === undefined
    ? `name that claim. A StatefulSet calls it TEMPLATE-SET-0: --choose ${namespace}/CLAIM=${volume}`
    : `if it has the data of its first member: --choose ${namespace}/${first}=${volume}`;
}

import { textAt } from '../../inventory/fields.ts';
import { cloudNativePg } from '../../inventory/operators/cloudnative-pg.ts';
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
 * A template names such a volume, and only its controller knows the name of the claim. That claim would stay Pending. drctl makes no
 * volume without a claim, because any other claim could take it.
 */
export function blockedByTemplate(
  unclaimed: readonly PvFacts[],
  manifests: readonly KubeObject[],
  namespace: string,
  situation: Situation,
): Planned | undefined {
  if (unclaimed.length === 0) return undefined;
  const volumes = new Set(unclaimed.map(({ name }) => name));
  for (const manifest of manifests) {
    const { kind, metadata, spec } = manifest;
    if ((metadata.namespace ?? namespace) !== namespace) continue;
    for (const [, name = ''] of JSON.stringify(spec ?? {}).matchAll(/"volumeName":"([^"]+)"/g)) {
      const means = 'To go on without that volume';
      const guard: Guard = { name: 'unclaimed', object: name, evidence: digestOf(name), overridable: true, means };
      if (!volumes.has(name) || isOverridden(guard, situation)) continue;
      return {
        effect: 'blocked',
        because: `${kind} ${metadata.name} asks for PersistentVolume ${name}, and drctl does not know the name of the claim that it makes`,
        next: [`name that claim. ${namingOf(manifest)}: --choose ${namespace}/CLAIM=${name}`],
        guards: [guard],
        lasting: true,
      };
    }
  }
  return undefined;
}

/** Which member and which of its volumes it is, only a person knows. */
function namingOf(manifest: KubeObject): string {
  const { name } = manifest.metadata;
  if (manifest.kind === 'PostgresCluster')
    return `Its operator calls it ${name}-SET-XXXX-pgdata, where SET is the instance set and XXXX are any four letters`;
  return operatorOf(manifest) === cloudNativePg
    ? `Its operator calls the claims of its members ${name}-1, ${name}-2, and those for the WAL ${name}-1-wal`
    : 'A StatefulSet calls it TEMPLATE-SET-0';
}

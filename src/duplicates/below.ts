import { deploymentsOf, labelOf } from './deployments.ts';
import type { Manifest, Owner } from './manifest.ts';

/** Gives what an Application or Kustomization deploys itself, or what an ApplicationSet makes. */
export function belowAmong(manifests: readonly Manifest[]): (deployer: Manifest) => readonly Manifest[] {
  const deployed = Map.groupBy(manifests, ({ root, owner, madeBy }) =>
    owner && madeBy === undefined ? keyOf(root, owner.oneOf ?? owner) : '',
  );
  const made = Map.groupBy(manifests, ({ madeBy }) => madeBy);
  return (deployer) => [
    ...deploymentsOf(deployer).flatMap(({ owner }) => deployed.get(keyOf(deployer.root, owner)) ?? []),
    ...(made.get(labelOf(deployer)) ?? []).filter(
      ({ file, owner }) => file === deployer.file && owner?.home === deployer.owner?.home,
    ),
  ];
}

/** Each cluster of a repository may have a Kustomization of the same name. */
function keyOf(root: string, { label, home, server, cluster }: Owner): string {
  return [root, label, home, server, cluster].join('\0');
}

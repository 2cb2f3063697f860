import type { ClusterView } from '../consequences/cluster-view.ts';
import { dataOf } from '../consequences/data.ts';
import type { Thing } from '../consequences/thing.ts';
import { writtenBackOf } from '../inventory/deployed.ts';
import { textAt } from '../inventory/fields.ts';
import { counted } from '../model/counted.ts';
import { volumeOf } from './disks.ts';
import { inManifest, keepDiskOf } from './mends.ts';

export interface Keeping {
  /** Commands and changes in Git after which the disks outlive their claims. */
  readonly fix: readonly string[];
  /** A sentence with a space before it, where a deployer may set a policy back. Else empty. */
  readonly doubt: string;
}

/** For claims that are about to go. */
export function keepingOf(claims: readonly Thing[], view: ClusterView): Keeping {
  const patches = claims
    .filter((claim) => dataOf(claim, view) === 'lost')
    .map(({ object }) => keepDiskOf(textAt(object, 'spec', 'volumeName') ?? ''));
  const { fix, doubt } = keepingInGit(claims.flatMap((claim) => volumeOf(claim, view) ?? []));
  return { fix: [...patches, ...fix], doubt };
}

/** A patch of the policy lasts only until the manifest of the volume is applied again. That manifest may have left Git by now. */
export function keepingInGit(volumes: readonly Thing[]): Keeping {
  const deployed = volumes.filter(({ object }) => writtenBackOf(object));
  const [first] = deployed;
  if (!first) return { fix: [], doubt: '' };
  return {
    fix: [`so that the policy is not set back: ${inManifest(deployed)}, if that is still there`],
    doubt: ` ${writtenBackOf(first.object)?.by ?? ''} has applied ${counted(deployed.length, 'volume')}. If it applies the policy Delete again, the disk goes all the same.`,
  };
}

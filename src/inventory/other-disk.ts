import { commandLine } from '../model/quote.ts';
import type { ExpectedClaim, OwnVolume, Problem } from './candidate.ts';
import type { ClaimFacts } from './claim.ts';
import { isMadeAfter } from './lately.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';

/**
 * The manifests have the PersistentVolume of a claim under its name, and on another disk. Somebody may have restored the data there, and
 * corrected the manifest: Kubernetes never moves a PersistentVolume to another disk. A disk that was restored since the disaster differs from its
 * manifest for a known reason.
 */
export function otherDiskProblems(
  { pv, cloud }: OwnVolume,
  claim: ExpectedClaim,
  live: ClaimFacts | undefined,
  impactAt: string | undefined,
): Problem[] {
  const [said, is] = [claim.handles?.get(pv.name), pv.handle].map((one) => ec2VolumeIdOf(one) ?? one);
  const isCopy = cloud?.snapshotId !== undefined || pv.restoredFrom !== undefined;
  const isRestored = isCopy && (impactAt === undefined || isMadeAfter(cloud?.createTime ?? pv.createdAt, impactAt));
  if (said === undefined || is === undefined || said === is || claim.chosen !== undefined || isRestored) return [];
  const name = `${claim.namespace}/${claim.name}`;
  const remove = [
    ...(live ? [commandLine(['kubectl', '-n', claim.namespace, 'delete', 'pvc', claim.name])] : []),
    commandLine(['kubectl', 'delete', 'pv', pv.name]),
  ];
  return [
    {
      code: 'two-volumes',
      text: `PersistentVolume ${pv.name} of claim ${name} is on ${is}, and its manifest says ${said}`,
      next: [
        `if the data is on ${is}: --choose ${name}=${pv.name}`,
        cloud
          ? `if it is on ${said}: --choose ${name}=${said}`
          : `if it is on ${said}, remove what names the other disk, and pv/rebuild follows the manifest: ${remove.join(' && ')}`,
      ],
    },
  ];
}

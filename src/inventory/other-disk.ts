import { commandLine } from '../model/quote.ts';
import type { ExpectedClaim, OwnVolume, Problem } from './candidate.ts';
import type { ClaimFacts } from './claim.ts';
import { laterUses, laterUseText } from './dumped-uses.ts';
import { isMadeAfter } from './lately.ts';
import { isNewer, isProvisioned, isYounger } from './new-volumes.ts';
import { ec2VolumeIdOf } from './volume-handle.ts';

/**
 * The manifests have the PersistentVolume of a claim under its name, and on another disk. Somebody may have restored the data there, and
 * corrected the manifest: Kubernetes never moves a PersistentVolume to another disk. A disk that was restored since the disaster differs from its
 * manifest for a known reason.
 */
export function otherDiskProblems(
  own: OwnVolume,
  claim: ExpectedClaim,
  live: ClaimFacts | undefined,
  impactAt: string | undefined,
): Problem[] {
  const { pv, cloud } = own;
  const [said, is] = [claim.handles?.get(pv.name), pv.handle].map((one) => ec2VolumeIdOf(one) ?? one);
  if (said === undefined || is === undefined || said === is || claim.chosen !== undefined || isRestored(own, impactAt))
    return [];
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

/** A dump shows the claim on another volume, later than on this one. Other rules judge a volume that is new or restored. */
export function laterUseProblems(own: OwnVolume, claim: ExpectedClaim, impactAt: string | undefined): Problem[] {
  const when = impactAt === undefined ? {} : { impactAt };
  const isNew = isNewer(own, when) || (isYounger(own, when) && isProvisioned(own.pv));
  if (!claim.uses || claim.chosen !== undefined || isNew || isRestored(own, impactAt)) return [];
  const later = laterUses(own, claim.uses, impactAt);
  if (!later[0]) return [];
  const name = `${claim.namespace}/${claim.name}`;
  const next = later.map(({ volume, handle }) =>
    handle === undefined
      ? `if ${volume} is right, add its PersistentVolume to the manifests, and resume with --accept-definition --because "…"`
      : `if ${volume} is right: --choose ${name}=${volume}`,
  );
  const text = laterUseText(name, own.pv.name, later[0]);
  return [
    {
      code: 'two-volumes',
      text,
      next: [...next, `if ${own.pv.name} is right: --choose ${name}=${own.cloud?.id ?? own.pv.name}`],
    },
  ];
}

function isRestored({ pv, cloud }: OwnVolume, impactAt: string | undefined): boolean {
  const isCopy = cloud?.snapshotId !== undefined || pv.restoredFrom !== undefined;
  return isCopy && (impactAt === undefined || isMadeAfter(cloud?.createTime ?? pv.createdAt, impactAt));
}

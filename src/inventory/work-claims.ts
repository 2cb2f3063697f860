import type { KubeObject } from '../ports/read-world.ts';

/** They make a claim for one run of a backup or restore, or as a cache, and delete it themselves. */
const MAKERS = new Set(['ReplicationSource', 'DataUpload', 'DataDownload']);

/** Whether a backup program works on this claim: VolSync, or the data mover of Velero. It holds nothing that is not elsewhere too. */
export function isWorkClaim({ metadata: { ownerReferences = [], labels = {} } }: KubeObject): boolean {
  return ownerReferences.some(({ kind }) => MAKERS.has(kind)) || labels['volsync.backube/cleanup'] !== undefined;
}

/** Whether it is a generic ephemeral volume: Kubernetes names that after its pod. */
export function isOfOnePod({ metadata: { name, ownerReferences = [] } }: KubeObject): boolean {
  return ownerReferences.some((owner) => owner.kind === 'Pod' && name.startsWith(`${owner.name}-`));
}

import { lastFileBackups } from '../inventory/file-backups.ts';
import type { PvFacts } from '../inventory/persistent-volume.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import type { Finding } from '../model/proof.ts';
import type { KubeReader } from '../ports/read-world.ts';
import { type Scratch, wasScratch } from './scratch.ts';
import { refusedFinding } from './refused.ts';

interface Place {
  readonly namespace: string;
  readonly claims: readonly { readonly name: string }[];
  readonly scratch: readonly Scratch[];
  /** All of the cluster. */
  readonly volumes: readonly PvFacts[];
  /** Claims, with their namespace, that a person has given up. */
  readonly givenUp: readonly string[];
  /** RFC 3339: when the disaster began. */
  readonly since: string;
}

/** Claims that went with their disks, and whose files Velero had copied in the last days before. That copy expires. */
export function onlyBackedUp(place: Place, kube: KubeReader): Promise<Finding[]> {
  const refused = refusedFinding(
    `a claim of ${place.namespace} is gone whose files Velero has`,
    'Backups, PodVolumeBackups or DataUploads',
    'backups.velero.io,podvolumebackups.velero.io,datauploads.velero.io',
  );
  return unlessForbidden(findingsOf(place, kube), [refused]);
}

async function findingsOf(
  { namespace, claims, volumes, givenUp, since, scratch }: Place,
  kube: KubeReader,
): Promise<Finding[]> {
  const all = await lastFileBackups(namespace, Date.parse(since), kube);
  const newest = [...new Map(all.map((one) => [one.claim, one])).values()];
  const known = new Set([
    ...givenUp,
    ...claims.map(({ name }) => `${namespace}/${name}`),
    ...volumes.flatMap(({ claim, movedFrom }) => [claim && `${claim.namespace}/${claim.name}`, movedFrom]),
  ]);
  return newest
    .filter(({ claim }) => !wasScratch(claim, scratch))
    .map(({ claim, backup }) => [`${namespace}/${claim}`, backup] as const)
    .filter(([claim]) => !known.has(claim))
    .map(([claim, backup]) => ({
      state: 'unseen',
      text: `Claim ${claim} is not there. Backup ${backup} of Velero has its files, and may be the last copy. If the claim was in use, restore it before that backup expires`,
      look: `velero backup describe ${backup} --details`,
    }));
}

import type { ClaimFacts } from '../inventory/claim.ts';
import { fieldOf } from '../inventory/fields.ts';
import { lastFileBackups } from '../inventory/file-backups.ts';
import { backupTimesIn, fileRestoresIn } from '../inventory/file-restores.ts';
import { neighboursBackups } from '../inventory/found-backups.ts';
import { unlessForbidden } from '../inventory/unless-forbidden.ts';
import { csiObjects, sourcesBefore } from '../inventory/volume-snapshots.ts';
import { isJsonObject } from '../model/json.ts';
import { veleroLabel } from '../model/velero-label.ts';
import type { Recovered } from '../ports/prover.ts';
import type { KubeReader } from '../ports/read-world.ts';
import type { Ground } from './ground.ts';

type Copies = Pick<Ground, 'files' | 'backups' | 'neighbours' | 'mapped' | 'fileBackups' | 'snapshotted'>;

/** What Velero and the VolumeSnapshots tell of these claims. Other findings say where a list is forbidden. */
export async function copiesOfClaims(
  { namespace, claims }: { readonly namespace: string; readonly claims: readonly ClaimFacts[] },
  { since, backupEnds }: Pick<Recovered, 'since' | 'backupEnds'>,
  kube: KubeReader,
): Promise<Copies> {
  const isRestored = claims.some(({ restoredBy }) => restoredBy !== undefined);
  const isDated = since !== undefined && claims.length > 0;
  const fileBackups = isDated ? await unlessForbidden(lastFileBackups(namespace, Date.parse(since), kube), []) : [];
  const snapshots = isDated ? ((await csiObjects(namespace, kube)) ?? []) : [];
  return {
    files: isRestored ? await fileRestoresIn(kube) : [],
    backups: isRestored ? await backupTimesIn(kube, backupEnds) : () => undefined,
    neighbours: isRestored ? await neighboursBackups(kube) : new Set(),
    mapped: new Map(isRestored ? await mappedInto(namespace, kube) : []),
    fileBackups: Map.groupBy(fileBackups, ({ claim }) => claim),
    snapshotted: Map.groupBy(sourcesBefore(snapshots, namespace, since), ({ claim }) => claim),
  };
}

/** The label of each Restore that puts another namespace into this one, with that namespace (velero docs: restore reference). */
async function mappedInto(namespace: string, kube: KubeReader): Promise<(readonly [string, string])[]> {
  if ((await kube.resource('velero.io/v1', 'Restore')) === undefined) return [];
  const found = await kube.facts('velero.io/v1', 'Restore', {}, (restore) => {
    const mapping = fieldOf(restore, 'spec', 'namespaceMapping');
    return Object.entries(isJsonObject(mapping) ? mapping : {}).flatMap(([from, to]) =>
      to === namespace && from !== namespace ? [[veleroLabel(restore.metadata.name), from] as const] : [],
    );
  });
  return found.flat();
}

import { createObject } from '../../changes/index.ts';
import { BACKUP_ENDED, OWN_RESTORE } from '../../inventory/file-restores.ts';
import type { Situation } from '../../model/action.ts';
import type { Item } from '../../model/change.ts';
import { digestOf, shortDigest } from '../../model/digest.ts';
import type { JsonObject } from '../../model/json.ts';
import { resourceOf } from '../../model/kube-kinds.ts';
import type { KubeObject } from '../../ports/read-world.ts';
import { type BackupFacts, VELERO_API } from './survey.ts';

/** What a step asks Velero to restore. */
interface Asked {
  readonly namespace: string;
  readonly veleroNamespace: string;
  readonly volumes: 'never' | 'restore-data';
  readonly include?: readonly string[] | undefined;
  readonly exclude: readonly string[];
  readonly selector?: Readonly<Record<string, string>> | undefined;
}

/** One name for one step, disaster and choice of objects: asked for twice, it is made once. A step that was corrected makes another one. */
export function restoreNameOf(given: Asked, situation: Situation): string {
  return `${stemOf(given, situation)}${shortDigest(digestOf(filtersOf(given))).slice(0, 4)}`;
}

function stemOf({ namespace }: Asked, { address, impactAt = '' }: Situation): string {
  return `${OWN_RESTORE}${shortDigest(digestOf([address, namespace, impactAt])).slice(0, 8)}`;
}

/** Whether this step has restored other objects before, for the same disaster. Its `expect` may then be there, though Velero has more to bring. */
export function wasCorrected(restores: readonly KubeObject[], given: Asked, situation: Situation): boolean {
  const [stem, own] = [stemOf(given, situation), restoreNameOf(given, situation)];
  return restores.some(({ metadata: { name } }) => name.startsWith(stem) && name !== own);
}

/**
 * Orders for a restore by an operator, as `perconaxtradbclusterrestores`. Velero makes them without their status, and the operator would restore
 * its old backup once more. Velero matches such patterns with `plural.group` (velero: pkg/util/collections, `globStringSet`).
 */
const ORDERS = ['', 'job', 'session', 'action'].map((ending) => `*restore${ending}s.*`);

function filtersOf({ namespace, volumes, include, exclude, selector }: Asked): JsonObject {
  const excluded = volumes === 'never' ? ['PersistentVolume', 'PersistentVolumeClaim'].map(resourceOf) : [];
  return {
    includedNamespaces: [namespace],
    excludedResources: [...new Set([...excluded, ...exclude])],
    restorePVs: volumes === 'restore-data',
    ...(include && { includedResources: [...include] }),
    ...(selector && { labelSelector: { matchLabels: { ...selector } } }),
  };
}

/** Makes the Restore of the backup with that name. */
export function restoreItem(given: Asked, backup: BackupFacts, because: string, situation: Situation): Item {
  const name = restoreNameOf(given, situation);
  const orders = given.include === undefined || given.include.includes('*') ? ORDERS : [];
  const annotations = {
    'drctl/step': situation.address,
    ...(backup.endedAt !== undefined && { [BACKUP_ENDED]: backup.endedAt }),
  };
  const manifest: KubeObject = {
    apiVersion: VELERO_API,
    kind: 'Restore',
    metadata: { name, namespace: given.veleroNamespace, annotations },
    spec: { backupName: backup.name, ...filtersOf({ ...given, exclude: [...given.exclude, ...orders] }) },
  };
  const change = createObject({ endpoint: situation.endpoint, manifest, risk: 'opaque', because });
  return { key: `Restore ${name}`, changes: [change], ready: 1, because };
}

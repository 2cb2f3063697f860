import { operatorOver } from '../applied-again.ts';
import { fieldOf, listAt, numberAt, textAt, textsAt } from '../../inventory/fields.ts';
import { isFound } from '../../inventory/found-backups.ts';
import { matchesGlob } from '../../model/glob.ts';
import type { KubeObject, KubeReader } from '../../ports/read-world.ts';
import { HELD } from '../held-field.ts';
import { type BackupScope, backupScopeOf } from './backup-scope.ts';

export const VELERO_API = 'velero.io/v1';
const SCHEDULE_LABEL = 'velero.io/schedule-name';

/** An operator may have installed it elsewhere, as OADP does. */
export const WHERE_VELERO =
  'if Velero lives in another namespace, end this run, and begin it anew with --param veleroNamespace=NAMESPACE. If Velero is gone, use --param velero=false. See where it lives: kubectl get backupstoragelocations.velero.io -A';

export interface BackupFacts {
  readonly name: string;
  readonly schedule?: string;
  readonly phase: string;
  /** RFC 3339: what the data is as of. Never the object's age, which begins anew with each look into the bucket. */
  readonly startedAt?: string;
  /** Its object is younger than the backup itself: Velero found it in the storage location, where another cluster may have put it. */
  readonly isFound?: true;
  /** RFC 3339: until then it took in what was there. */
  readonly endedAt?: string;
  readonly expiration?: string;
  readonly items?: number;
  readonly location: string;
  /** Empty: all. */
  readonly namespaces: readonly string[];
  /** Left out all the same. */
  readonly excluded: readonly string[];
  /** How many volumes it has a copy of: snapshots, and what a data mover took. */
  readonly copies: number;
  /** How many of these a plugin for a cloud has taken. Absent: none. */
  readonly snapshots?: number;
  /** Files of volumes are backed up by default: how many, the backup does not say. */
  readonly hasFiles: boolean;
  readonly errors: number;
  readonly scope: BackupScope;
}

export interface ScheduleFacts {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  /** `spec.paused` as it reads; null where it is not there. */
  readonly pausedField: boolean | null;
  /** As `operatorOver` gives it. */
  readonly operator?: string | undefined;
  readonly held?: string;
  readonly annotations: Readonly<Record<string, string>>;
  readonly namespaces: readonly string[];
  readonly excluded: readonly string[];
  /** Where its backups go; absent: where one goes that names no location. */
  readonly location?: string;
}

export interface LocationFacts {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly readOnly: boolean;
  /** `spec.accessMode` as it reads; null where it is not there, which means ReadWrite. */
  readonly accessMode: string | null;
  readonly available: boolean;
  /** `BUCKET` or `BUCKET/PREFIX`. */
  readonly bucket?: string | undefined;
  /** `spec.default`: where a backup goes that names no location. */
  readonly isDefault: boolean;
  /** As `operatorOver` gives it. */
  readonly operator?: string | undefined;
  readonly held?: string;
  readonly annotations: Readonly<Record<string, string>>;
}

/** Without its definitions no Velero runs in a cluster: it makes no backup, and deletes none. */
export async function isInstalled(kube: KubeReader): Promise<boolean> {
  return (await kube.resource(VELERO_API, 'BackupStorageLocation')) !== undefined;
}

export const NOT_INSTALLED = {
  effect: 'satisfied',
  because: 'Velero is not installed',
} as const;

export async function backupsIn(kube: KubeReader, namespace: string): Promise<BackupFacts[]> {
  return (await kube.list(VELERO_API, 'Backup', { namespace })).map(backupFactsOf);
}

export function backupFactsOf(object: KubeObject): BackupFacts {
  const schedule = object.metadata.labels?.[SCHEDULE_LABEL];
  const startedAt = textAt(object, 'status', 'startTimestamp');
  const endedAt = textAt(object, 'status', 'completionTimestamp');
  const expiration = textAt(object, 'status', 'expiration');
  const items = numberAt(object, 'status', 'progress', 'itemsBackedUp');
  return {
    name: object.metadata.name,
    ...(schedule !== undefined && { schedule }),
    phase: textAt(object, 'status', 'phase') ?? 'New',
    ...(startedAt !== undefined && { startedAt }),
    ...(endedAt !== undefined && { endedAt }),
    ...(isFound(object) && { isFound: true as const }),
    ...(expiration !== undefined && { expiration }),
    ...(items !== undefined && { items }),
    location: textAt(object, 'spec', 'storageLocation') ?? 'default',
    namespaces: namespacesOf(listAt(object, 'spec', 'includedNamespaces')),
    excluded: textsAt(object, 'spec', 'excludedNamespaces'),
    copies: copiesOf(object),
    snapshots: numberAt(object, 'status', 'volumeSnapshotsCompleted') ?? 0,
    hasFiles: fieldOf(object, 'spec', 'defaultVolumesToFsBackup') === true,
    errors: numberAt(object, 'status', 'errors') ?? 0,
    scope: backupScopeOf(object),
  };
}

/** A snapshot by CSI is an operation of its plugin too, and counted twice (velero docs: backup status; csi plugin, VolumeSnapshot action). */
function copiesOf(object: KubeObject): number {
  const [own = 0, csi = 0, operations = 0] = ['volumeSnapshots', 'csiVolumeSnapshots', 'backupItemOperations'].map(
    (what) => numberAt(object, 'status', `${what}Completed`),
  );
  return own + Math.max(csi, operations);
}

export async function schedulesIn(kube: KubeReader, namespace: string): Promise<ScheduleFacts[]> {
  return (await kube.list(VELERO_API, 'Schedule', { namespace })).map((object) => {
    const { annotations = {} } = object.metadata;
    const held = annotations[HELD];
    const location = textAt(object, 'spec', 'template', 'storageLocation');
    return {
      annotations,
      ...(location !== undefined && { location }),
      name: object.metadata.name,
      namespace: object.metadata.namespace ?? '',
      uid: object.metadata.uid ?? '',
      pausedField: booleanAt(object, 'paused'),
      operator: operatorOver(object),
      ...(held !== undefined && { held }),
      namespaces: namespacesOf(textsAt(object, 'spec', 'template', 'includedNamespaces')),
      excluded: textsAt(object, 'spec', 'template', 'excludedNamespaces'),
    };
  });
}

export async function locationsIn(kube: KubeReader, namespace: string): Promise<LocationFacts[]> {
  return (await kube.list(VELERO_API, 'BackupStorageLocation', { namespace })).map((object) => {
    const { annotations = {} } = object.metadata;
    const held = annotations[HELD];
    return {
      annotations,
      name: object.metadata.name,
      namespace: object.metadata.namespace ?? '',
      uid: object.metadata.uid ?? '',
      accessMode: textAt(object, 'spec', 'accessMode') ?? null,
      readOnly: textAt(object, 'spec', 'accessMode') === 'ReadOnly',
      available: textAt(object, 'status', 'phase') === 'Available',
      bucket: bucketOf(object),
      isDefault: fieldOf(object, 'spec', 'default') === true,
      operator: operatorOver(object),
      ...(held !== undefined && { held }),
    };
  });
}

function bucketOf(location: KubeObject): string | undefined {
  const parts = ['bucket', 'prefix'].flatMap(
    (field) => textAt(location, 'spec', 'objectStorage', field)?.split('/') ?? [],
  );
  return parts.filter((part) => part !== '').join('/') || undefined;
}

function booleanAt(object: KubeObject, field: string): boolean | null {
  const value = fieldOf(object, 'spec', field);
  return typeof value === 'boolean' ? value : null;
}

/** Whether a backup, or what makes backups, is about this namespace. */
export function concerns(
  { namespaces, excluded = [] }: { readonly namespaces: readonly string[]; readonly excluded?: readonly string[] },
  namespace: string,
): boolean {
  // since 1.18 both may be patterns (velero docs: namespace-glob-patterns)
  const isIn = (names: readonly string[]): boolean => names.some((one) => matchesGlob(namespace, one));
  return (namespaces.length === 0 || isIn(namespaces)) && !isIn(excluded);
}

function namespacesOf(list: readonly unknown[]): string[] {
  const names = list.filter((one) => typeof one === 'string');
  return names.includes('*') ? [] : names;
}

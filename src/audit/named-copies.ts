import type { ClusterView } from '../consequences/cluster-view.ts';
import type { Thing } from '../consequences/thing.ts';
import { fieldOf, listAt, numberAt, textAt } from '../inventory/fields.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { homeOfBucket } from './bucket-claims.ts';
import { doubtOfDriver, isOnItsDisk, keyOfClaim, volumeOf } from './disks.ts';
import { doubtOfStorage, homeOf } from './served.ts';

/** A copy of one disk that its namespace does not take along. */
export interface Copy {
  /** `Backup nightly`. */
  readonly by: string;
  /** Milliseconds since the epoch: what the data is as of. */
  readonly at: number;
  /** It names the disk itself, so it counts whichever claim was on that disk then. */
  readonly isOfDisk?: boolean;
  /** Why it may not have this disk, or may not outlive it; a sentence. */
  readonly doubt?: string | undefined;
  /** Namespaces with which it goes: its storage runs there, or an object there deletes it. */
  readonly homes?: readonly (string | undefined)[];
}

/** A kind whose objects are copies, and say of what. */
interface CopyKind {
  readonly group: string;
  readonly kind: string;
  /** Undefined where it has not ended well, or goes with its namespace. */
  readonly at: (copy: KubeObject, view: ClusterView) => number | undefined;
  readonly doubt?: (copy: KubeObject, view: ClusterView) => string | undefined;
  /** Of its storage, where a claim of any namespace may be copied there. */
  readonly url?: (copy: KubeObject) => string | undefined;
  /** What the handle of a VolumeSnapshotContent calls this copy: see `holdersIn`. */
  readonly handle?: (copy: KubeObject) => string | undefined;
  /** One of the marks by which a claim is known: see `marksOf`. */
  readonly of: (copy: KubeObject) => string | undefined;
}

const SNAPSHOTS = 'snapshot.storage.k8s.io';
const POSTGRES = 'postgresql.cnpg.io';

/** Others than Velero. To add one: its group and kind here and in `reads.ts`. */
const KINDS: readonly CopyKind[] = [
  {
    group: SNAPSHOTS,
    kind: 'VolumeSnapshotContent',
    // with policy Delete it goes with its VolumeSnapshot, and that with its namespace
    at: (content, view) =>
      textAt(content, 'spec', 'deletionPolicy') === 'Retain' &&
      fieldOf(content, 'status', 'readyToUse') === true &&
      !isOnItsDisk(textAt(content, 'spec', 'driver'), textAt(content, 'status', 'snapshotHandle')?.split('://')[0])
        ? takenAt(content, view)
        : undefined,
    doubt: (content) => doubtOfDriver(textAt(content, 'spec', 'driver')),
    handle: handleOf,
    of: (content) => `disk ${textAt(content, 'spec', 'source', 'volumeHandle')}`,
  },
  {
    group: POSTGRES,
    kind: 'Backup',
    // what it made by snapshot stands for itself (cloudnative-pg docs: backup_volumesnapshot)
    at: (backup, view) =>
      textAt(backup, 'status', 'phase') === 'completed' &&
      textAt(backup, 'spec', 'method') !== 'volumeSnapshot' &&
      !isStoredBeside(backup, view)
        ? timeAt(backup, 'status', 'startedAt')
        : undefined,
    doubt: (backup, view) =>
      storedAt(backup, 'endpointURL', view)
        .map((url) => doubtOfStorage(url, backup.metadata.namespace ?? '', view))
        .find((one) => one !== undefined),
    of: (backup) => `database ${backup.metadata.namespace}/${textAt(backup, 'spec', 'cluster', 'name')}`,
  },
  {
    group: 'volsync.backube',
    kind: 'ReplicationSource',
    at: (source, view) => {
      const { namespace } = source.metadata;
      const address = textAt(source, 'spec', 'rsyncTLS', 'address') ?? textAt(source, 'spec', 'rsync', 'address');
      return homeOf(address, view, namespace)?.namespace === namespace ? undefined : syncedAsOf(source);
    },
    doubt: doubtOfVolSync,
    of: (source) => `claim ${source.metadata.namespace}/${textAt(source, 'spec', 'sourcePVC')}`,
  },
  {
    group: 'longhorn.io',
    kind: 'Backup',
    at: (backup) =>
      textAt(backup, 'status', 'state') === 'Completed' ? timeAt(backup, 'status', 'snapshotCreatedAt') : undefined,
    doubt: doubtOfTarget,
    url: shareOf,
    handle: ({ metadata }) => metadata.name,
    of: (backup) => `disk ${textAt(backup, 'status', 'volumeName')}`,
  },
];

const UNITS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000 };

/** A run takes its snapshot or clone once, and keeps it while it tries again, for days if need be. Only then does it write the time (volsync#1042). */
function syncedAsOf(source: KubeObject): number | undefined {
  const ended = timeAt(source, 'status', 'lastSyncTime');
  const isDirect = /"copyMethod":"(?:Direct|None)"/.test(JSON.stringify(source['spec']));
  const parts = [...(textAt(source, 'status', 'lastSyncDuration') ?? '').matchAll(/([\d.]+)([a-zµ]+)/g)];
  const took = parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNITS[unit] ?? 0), 0);
  return ended === undefined || isDirect ? ended : ended - took;
}

/** Longhorn keeps its list of backups while it cannot reach their storage (longhorn#6491). */
function doubtOfTarget(backup: KubeObject, view: ClusterView): string | undefined {
  const name = backup.metadata.labels?.['backup-target'] ?? textAt(backup, 'status', 'backupTargetName') ?? 'default';
  const target = view.ofKind('longhorn.io', 'BackupTarget').find(({ object }) => object.metadata.name === name);
  return fieldOf(target?.object, 'status', 'available') === false
    ? `Longhorn cannot reach its backup target ${name}: the backup may be gone.`
    : undefined;
}

function doubtOfVolSync(source: KubeObject): string | undefined {
  // it counts such a run as successful (volsync: mover-restic/entry.sh)
  if (textAt(source, 'status', 'latestMoverStatus', 'logs')?.includes('skipping backup'))
    return 'VolSync found the claim empty, and stored nothing. Look whether it is empty.';
  const claims = listAt(source, 'spec', 'restic', 'moverVolumes').flatMap(
    (one) => textAt(one, 'volumeSource', 'persistentVolumeClaim', 'claimName') ?? [],
  );
  return claims.length === 0 ? undefined : `Its repository may be on claim ${claims.join(' or ')} of this namespace.`;
}

/** The file server of a backup by Longhorn. The address of an S3 storage is in a Secret. */
export function shareOf(backup: KubeObject): string | undefined {
  const url = textAt(backup, 'status', 'url') ?? '';
  return /^(?:nfs|cifs):/.test(url) ? url : undefined;
}

/** Longhorn writes `bak://VOLUME/BACKUP`, formerly `bs://`: the last part is the name of its Backup. */
function handleOf(content: KubeObject): string | undefined {
  const handle = textAt(content, 'status', 'snapshotHandle') ?? textAt(content, 'spec', 'source', 'snapshotHandle');
  return handle?.replace(/^(?:bak|bs):\/\/.*\//, '');
}

/**
 * By handle: the contents that delete that copy when their VolumeSnapshot goes. It does not help that another object keeps the
 * same copy (longhorn#5802, velero#4945).
 */
function holdersIn(view: ClusterView): ReadonlyMap<string | undefined, readonly Thing[]> {
  const deleting = view
    .ofKind(SNAPSHOTS, 'VolumeSnapshotContent')
    .filter(({ object }) => textAt(object, 'spec', 'deletionPolicy') !== 'Retain' && handleOf(object) !== undefined);
  return Map.groupBy(deleting, ({ object }) => handleOf(object));
}

/** By the mark of what they are of. */
export function namedCopiesIn(view: ClusterView): ReadonlyMap<string, readonly Copy[]> {
  const copies = KINDS.flatMap((kind) => copiesOf(kind, view));
  return Map.groupBy(copies, ({ mark }) => mark);
}

function copiesOf(
  { group, kind, at, of, doubt, url, handle }: CopyKind,
  view: ClusterView,
): (Copy & { mark: string })[] {
  const held = holdersIn(view);
  return view.ofKind(group, kind).flatMap(({ object }) => {
    const [mark, time] = [of(object), at(object, view)];
    const { name, deletionTimestamp } = object.metadata;
    if (mark === undefined || time === undefined || deletionTimestamp !== undefined) return [];
    const holders = held.get(handle?.(object)) ?? [];
    const homes = [
      homeOf(url?.(object), view)?.namespace,
      ...holders.map((one) => textAt(one.object, 'spec', 'volumeSnapshotRef', 'namespace')),
    ];
    return {
      mark,
      by: `${kind} ${name}`,
      at: time,
      isOfDisk: mark.startsWith('disk '),
      doubt: doubt?.(object, view),
      homes,
    };
  });
}

/** The claim itself, its disk as its driver calls it, and the database that it belongs to. */
export function marksOf(claim: Thing, view: ClusterView): string[] {
  return [
    `claim ${keyOfClaim(claim)}`,
    `disk ${textAt(volumeOf(claim, view)?.object, 'spec', 'csi', 'volumeHandle') ?? ''}`,
    `database ${claim.object.metadata.namespace}/${databaseOf(claim)}`,
  ];
}

/** The cluster of CloudNativePG whose instance uses this claim. People put its label on other claims too, for example on one for dumps. */
export function databaseOf({ object: { metadata } }: Thing): string | undefined {
  const { name, labels = {}, ownerReferences = [] } = metadata;
  const owner = ownerReferences.find(({ apiVersion }) => apiVersion.startsWith(`${POSTGRES}/`))?.name;
  const database = labels['cnpg.io/cluster'] ?? owner;
  const isNumbered = name.startsWith(`${database}-`) && /^\d/.test(name.slice(`${database}-`.length));
  return isNumbered || owner !== undefined || labels['cnpg.io/pvcRole'] !== undefined ? database : undefined;
}

/** Its bucket is served from its own namespace, or claimed there. */
function isStoredBeside(backup: KubeObject, view: ClusterView): boolean {
  const { namespace } = backup.metadata;
  return [
    ...storedAt(backup, 'endpointURL', view).map((url) => homeOf(url, view, namespace)?.namespace),
    ...storedAt(backup, 'destinationPath', view).map((path) => homeOfBucket(path, view)),
  ].includes(namespace);
}

/** A backup by the Barman plugin has its address and its bucket in an ObjectStore, and not in its status. */
function storedAt(
  backup: KubeObject,
  field: 'endpointURL' | 'destinationPath',
  view: ClusterView,
): (string | undefined)[] {
  const stores = view
    .ofKind('barmancloud.cnpg.io', 'ObjectStore')
    .filter(({ object }) => object.metadata.namespace === backup.metadata.namespace)
    .map(({ object }) => textAt(object, 'spec', 'configuration', field));
  return [textAt(backup, 'status', field), ...(textAt(backup, 'spec', 'method') === 'plugin' ? stores : [])];
}

function takenAt(content: KubeObject, view: ClusterView): number | undefined {
  // the content has it in nanoseconds
  const nanoseconds = numberAt(content, 'status', 'creationTime');
  if (nanoseconds !== undefined) return nanoseconds / 1e6;
  const name = textAt(content, 'spec', 'volumeSnapshotRef', 'name') ?? '';
  const namespace = textAt(content, 'spec', 'volumeSnapshotRef', 'namespace') ?? '';
  const snapshot = view.find({
    endpoint: 'cluster',
    object: { apiVersion: `${SNAPSHOTS}/v1`, kind: 'VolumeSnapshot', metadata: { name, namespace } },
  });
  return timeAt(snapshot?.object, 'status', 'creationTime');
}

function timeAt(object: unknown, ...path: readonly string[]): number | undefined {
  const time = Date.parse(textAt(object, ...path) ?? '');
  return Number.isNaN(time) ? undefined : time;
}

import { backupFactsOf, concerns, type BackupFacts } from '../actions/velero/survey.ts';
import type { ClusterView } from '../consequences/cluster-view.ts';
import type { Thing } from '../consequences/thing.ts';
import { backupToDelete } from '../inventory/deletion-requests.ts';
import { fieldOf, numberAt, textAt } from '../inventory/fields.ts';
import { hasNoBytes } from '../inventory/copied-bytes.ts';
import { counted } from '../model/counted.ts';
import { veleroLabel } from '../model/velero-label.ts';
import type { KubeObject } from '../ports/read-world.ts';
import { homeOfBucket } from './bucket-claims.ts';
import { canBeCopied, claimKey, disksIn, hasSnapshotsOnItsDisk, keyOfClaim, madeAt, volumeOf } from './disks.ts';
import { isLeftOut } from './left-out.ts';
import { homeOf } from './served.ts';

/** A backup by Velero that has ended, though perhaps with errors. */
export interface DatedBackup extends BackupFacts {
  /** Milliseconds since the epoch: what the data is as of. */
  readonly at: number;
  /** Copies of volumes, those of files included. */
  readonly disks: number;
  /** Why nothing can be restored from it. */
  readonly trouble?: string;
  /** Another cluster may have made it, of a namespace of the same name. */
  readonly isForeign: boolean;
  /** The namespaces in which its storage runs, or its bucket is claimed: it goes with each. */
  readonly homes?: readonly (string | undefined)[];
  /** Of its storage, where that is not the usual one of its provider. */
  readonly url?: string;
  /** By the key of a claim: copies that say which disk they are of. */
  readonly named: ReadonlySet<string>;
  /** Claims whose files it began to copy, without success. No snapshot that it counts is of them. */
  readonly broken: ReadonlySet<string>;
  /** Claims of `named` in which it found no file. It also says so where it looked in the wrong place (velero#4700). */
  readonly empty: ReadonlySet<string>;
  /** Copies that do not say it. */
  readonly unnamed: number;
  /** Disks of which these can be. */
  readonly countable: number;
  /** Why their number may be right although it has skipped a disk. */
  readonly miscount?: string;
  /** Volumes of which it tried to make a copy, and has none. */
  readonly failed: number;
  readonly object: KubeObject;
}

/** One that failed in part has what it says it has (velero docs: api-types/backup). */
const ENDED = new Set(['Completed', 'PartiallyFailed']);

/** The newest first. `hidden` has the kinds that cannot be read, as `velero.io/Schedule`. */
export function backupsIn(view: ClusterView, hidden: ReadonlyMap<string, string>): DatedBackup[] {
  const isForeign = foreignIn(view, !hidden.has('velero.io/Schedule'));
  const claims = new Map(disksIn(view).map((claim) => [keyOfClaim(claim), claim]));
  const begun = ['PodVolumeBackup', 'DataUpload']
    .flatMap((kind) => view.ofKind('velero.io', kind))
    // Velero also copies the files of an emptyDir, and names no claim then
    .filter((one) => one.object.kind === 'DataUpload' || claimIn(one) !== undefined)
    .filter((one) => !isOfAnotherClaim(one, claims));
  const parts = Map.groupBy(begun, ({ object }) => object.metadata.labels?.['velero.io/backup-name']);
  const disks = disksIn(view).filter((claim) => canBeCopied(claim, view));
  const drivers = new Set(disks.map((claim) => textAt(volumeOf(claim, view)?.object, 'spec', 'csi', 'driver')));
  return view
    .ofKind('velero.io', 'Backup')
    .flatMap((one): DatedBackup[] => {
      const facts = backupFactsOf(one.object);
      const at = Date.parse(facts.startedAt ?? '');
      const isOver = Date.parse(facts.expiration ?? '') < view.now;
      if (Number.isNaN(at) || isOver || !ENDED.has(facts.phase)) return [];
      const own = parts.get(veleroLabel(facts.name)) ?? [];
      const copies = copiesIn(facts, own.filter(isCompleted));
      const failing = own.filter((part) => !isCompleted(part));
      // a volume whose files are to be copied gets no snapshot; one that was to be moved away has had one
      const byFiles = new Set(failing.filter(({ object }) => object.kind === 'PodVolumeBackup').map(claimIn));
      const countable = disks
        .filter((claim) => includes({ ...facts, at, object: one.object }, claim, view))
        .filter((claim) => !copies.named.has(keyOfClaim(claim)) && !byFiles.has(keyOfClaim(claim))).length;
      return [
        {
          ...facts,
          ...placeOf(one, view, !hidden.has('velero.io/BackupStorageLocation')),
          ...(isToBeDeleted(one, view) && { trouble: 'somebody has asked for its deletion' }),
          isForeign: isForeign(facts),
          ...copies,
          at,
          broken: new Set(failing.flatMap((part) => claimIn(part) ?? [])),
          empty: new Set(own.filter(({ object }) => hasNoBytes(object)).flatMap((part) => claimIn(part) ?? [])),
          countable,
          ...miscountOf(one, copies.unnamed > countable && drivers.size > 1),
          failed: failedIn(one),
          object: one.object,
        },
      ];
    })
    .toSorted((a, b) => b.at - a.at);
}

/**
 * Velero also lists the backups that it finds in a storage location. One of them is of another cluster, or may be, where this cluster had made
 * its own before, cannot write to that location, or has no such Schedule.
 */
function foreignIn(view: ClusterView, areSchedulesKnown: boolean): (backup: BackupFacts) => boolean {
  const objectsOf = (kind: string): KubeObject[] => view.ofKind('velero.io', kind).map(({ object }) => object);
  const own = objectsOf('Backup')
    .map(backupFactsOf)
    .filter(({ isFound }) => isFound !== true);
  const readOnly = objectsOf('BackupStorageLocation').filter((one) => textAt(one, 'spec', 'accessMode') === 'ReadOnly');
  const schedules = new Set(objectsOf('Schedule').map(({ metadata }) => metadata.name));
  return ({ isFound, startedAt = '', location, schedule }) =>
    isFound === true &&
    (own.some((one) => one.startedAt !== undefined && one.startedAt < startedAt) ||
      readOnly.some(({ metadata }) => metadata.name === location) ||
      (areSchedulesKnown && schedule !== undefined && !schedules.has(schedule)));
}

function isToBeDeleted({ object: { metadata } }: Thing, view: ClusterView): boolean {
  const asksForIt = ({ object }: Thing): boolean => backupToDelete(object) === metadata.name;
  return metadata.deletionTimestamp !== undefined || view.ofKind('velero.io', 'DeleteBackupRequest').some(asksForIt);
}

function isCompleted({ object }: Thing): boolean {
  return textAt(object, 'status', 'phase') === 'Completed';
}

/** What moved a snapshot away is counted by the backup too; what copied files is not. */
function copiesIn({ copies }: BackupFacts, parts: readonly Thing[]): Pick<DatedBackup, 'disks' | 'named' | 'unnamed'> {
  const keys = parts.map(claimIn);
  const named = new Set(keys.filter((key) => key !== undefined));
  const moved = parts.filter(({ object }) => object.kind === 'DataUpload').length;
  const disks = Math.max(copies, moved) + parts.length - moved;
  return { disks, named, unnamed: disks - named.size };
}

/** The claim that a part of a backup is of: a DataUpload names it, and a PodVolumeBackup has it as an annotation. */
function claimIn({ object }: Thing): string | undefined {
  const name = textAt(object, 'spec', 'sourcePVC') ?? object.metadata.annotations?.['velero.io/pvc-name'];
  const namespace = textAt(object, 'spec', 'sourceNamespace') ?? textAt(object, 'spec', 'pod', 'namespace');
  return name === undefined || namespace === undefined ? undefined : claimKey(namespace, name);
}

/** It names a claim of this name with another uid. A claim that Velero has restored has a new uid, and the same data. */
function isOfAnotherClaim(part: Thing, claims: ReadonlyMap<string, Thing>): boolean {
  const uid = part.object.metadata.labels?.['velero.io/pvc-uid'];
  const claim = claims.get(claimIn(part) ?? '')?.object.metadata;
  return (
    part.object.kind === 'PodVolumeBackup' &&
    uid !== undefined &&
    claim !== undefined &&
    claim.uid !== uid &&
    claim.labels?.['velero.io/restore-name'] === undefined
  );
}

/**
 * The number also has snapshots of claims that were deleted since, and with `includeClusterResources` of every volume of the cluster. Velero 1.18
 * warns of a disk that it skips, and ends as Completed. `isMixed`: there are more snapshots than disks, and a plugin may know only one of the drivers.
 */
function miscountOf({ object }: Thing, isMixed: boolean): Pick<DatedBackup, 'miscount'> {
  const warnings = numberAt(object, 'status', 'warnings') ?? 0;
  if (warnings > 0) return { miscount: `has ${counted(warnings, 'warning')}, and Velero warns when it skips a disk` };
  return isMixed ? { miscount: 'has snapshots of other volumes too, and Velero may skip the disks of one driver' } : {};
}

function failedIn({ object }: Thing): number {
  const missing = ['volumeSnapshots', 'csiVolumeSnapshots'].map((kind) => {
    const [tried = 0, done = 0] = ['Attempted', 'Completed'].map((how) => numberAt(object, 'status', `${kind}${how}`));
    return Math.max(0, tried - done);
  });
  return missing.reduce((sum, one) => sum + one, 0);
}

function placeOf(
  { object }: Thing,
  view: ClusterView,
  areLocationsKnown: boolean,
): Pick<DatedBackup, 'trouble' | 'homes' | 'url'> {
  const name = textAt(object, 'spec', 'storageLocation') ?? 'default';
  const location = view
    .ofKind('velero.io', 'BackupStorageLocation')
    .find(({ object: { metadata } }) => metadata.name === name && metadata.namespace === object.metadata.namespace);
  if (!location) return areLocationsKnown ? { trouble: `storage location ${name} is gone` } : {};
  if (textAt(location.object, 'status', 'phase') === 'Unavailable')
    return { trouble: `storage location ${name} cannot be reached` };
  const url = textAt(location.object, 'spec', 'config', 's3Url');
  const bucket = textAt(location.object, 'spec', 'objectStorage', 'bucket');
  const homes = [homeOf(url, view, object.metadata.namespace)?.namespace, homeOfBucket(bucket, view)];
  return { homes, ...(url !== undefined && { url }) };
}

/**
 * Velero says of most snapshots how many it has, not of which disks. So they count only where there is one for each disk that it was
 * to copy, and none has failed.
 */
export function hasCopy(backup: DatedBackup, claim: Thing, view: ClusterView): boolean {
  const { namespace } = claim.object.metadata;
  if (
    backup.trouble !== undefined ||
    backup.isForeign ||
    backup.homes?.includes(namespace) ||
    !wasThere(backup, claim, view)
  )
    return false;
  // the backup has come to this claim, whatever drctl makes of its selector
  if (backup.named.has(keyOfClaim(claim))) return true;
  if (backup.broken.has(keyOfClaim(claim)) || isLeftOut(backup.object, claim, view)) return false;
  return canBeCopied(claim, view) && isWhole(backup) && !staysOnDisk(backup, claim, view);
}

/** Whether the snapshot that it has of this claim is kept inside the storage of the disk itself. */
export function staysOnDisk({ object }: DatedBackup, claim: Thing, view: ClusterView): boolean {
  return fieldOf(object, 'spec', 'snapshotMoveData') !== true && hasSnapshotsOnItsDisk(claim, object, view);
}

export function isWhole({ failed, unnamed, countable }: DatedBackup): boolean {
  return failed === 0 && unnamed > 0 && unnamed >= countable;
}

/** Whether the disk was there, and is what the backup is to have. */
function includes(
  backup: Pick<DatedBackup, 'at' | 'namespaces' | 'excluded' | 'object'>,
  claim: Thing,
  view: ClusterView,
): boolean {
  return wasThere(backup, claim, view) && !isLeftOut(backup.object, claim, view);
}

function wasThere(
  backup: Pick<DatedBackup, 'at' | 'namespaces' | 'excluded'>,
  claim: Thing,
  view: ClusterView,
): boolean {
  return concerns(backup, claim.object.metadata.namespace ?? '') && madeAt(claim, view) <= backup.at;
}

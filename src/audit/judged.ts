import { withVeleroNamespace } from '../actions/velero/commands.ts';
import { backupFactsOf, concerns } from '../actions/velero/survey.ts';
import { dataOf } from '../consequences/data.ts';
import type { Thing } from '../consequences/thing.ts';
import { fieldOf, textAt } from '../inventory/fields.ts';
import { isJsonObject } from '../model/json.ts';
import type { ClusterView } from '../consequences/cluster-view.ts';
import { counted } from '../model/counted.ts';
import { formatDuration } from '../model/duration.ts';
import { canBeCopied, disksIn, doubtOfDriver, keyOfClaim, madeAt, mayBeSkipped, volumeOf } from './disks.ts';
import { isLeftOut, staysOutOfFiles, lacksVolumes } from './left-out.ts';
import { type Copy, databaseOf, marksOf } from './named-copies.ts';
import type { Seen } from './seen.ts';
import { doubtOfStorage } from './served.ts';
import { type DatedBackup, hasCopy, staysOnDisk } from './velero-copies.ts';
import { whyNone } from './schedule-trouble.ts';

/** A day, and the time that the next backup takes. */
const RECENT = 26 * 3_600_000;

export interface Judged {
  /** Each of the disks has a copy of late, or nobody can tell. */
  readonly isCopied: boolean;
  /** The same, and it is known. */
  readonly isSafe: boolean;
  readonly text: string;
}

/** Whether these disks of one namespace have copies that do not go with it. Each is judged by the newest copy of its own. */
export function judged(claims: readonly Thing[], seen: Seen): Judged {
  const found = claims.map((claim) => ({ claim, copy: copyOf(claim, seen) }));
  const oldest = found.flatMap(({ copy }) => copy ?? []).toSorted((a, b) => a.at - b.at)[0];
  const isRecent = oldest !== undefined && seen.view.now - oldest.at < RECENT;
  const missing = found.flatMap(({ claim, copy }) => (copy ? [] : [claim]));
  const absent = isRecent ? missing.filter((claim) => !waits(claim, seen)) : missing;
  const [first] = absent;
  const doubt = found.map(({ copy }) => copy?.doubt).find((one) => one !== undefined);
  if (first !== undefined) {
    const blind = whyBlind(first, seen);
    if (blind !== undefined) return { isCopied: true, isSafe: false, text: `Whether a backup has them, ${blind}.` };
    const some = absent.length < claims.length ? `${absent.length} of them ${absent.length === 1 ? 'has' : 'have'} no known copy: ${namesOf(absent)}. ` : claims.length > 1 ? 'None of them has a known copy. ' : ''; // prettier-ignore
    const rest = doubt === undefined ? '' : ` The copy of another disk is in doubt. ${doubt}`;
    return { isCopied: false, isSafe: false, text: `${some}${whyNot(first, seen)}${rest}` };
  }
  if (!oldest) return { isCopied: true, isSafe: true, text: '' };
  const age = `${oldest.by}, is ${formatDuration(Math.max(0, seen.view.now - oldest.at))} old`;
  const young = missing.length === 0 ? '' : ` ${counted(missing.length, 'newer disk')} ${missing.length === 1 ? 'has' : 'have'} no copy yet: ${namesOf(missing)}.`; // prettier-ignore
  const text = `${claims.length === 1 ? 'Its newest copy' : 'The oldest of their copies'}, ${age}.${young}`;
  if (doubt === undefined) return { isCopied: isRecent, isSafe: isRecent, text };
  return { isCopied: isRecent, isSafe: false, text: `${text} ${doubt}` };
}

/** Why a kind cannot be read that may be a copy of this claim. Without copies of files and moved snapshots, a good backup of Velero looks empty. */
function whyBlind(claim: Thing, { hidden, backups, view }: Seen): string | undefined {
  const { namespace = '' } = claim.object.metadata;
  const mayHave = backups.some(
    (one) => concerns(one, namespace) && one.trouble === undefined && !one.isForeign && !one.homes?.includes(namespace),
  );
  const kinds = ['Backup', ...(mayHave ? ['PodVolumeBackup', 'DataUpload'] : [])];
  const driver = textAt(volumeOf(claim, view)?.object, 'spec', 'csi', 'driver');
  return [
    ...kinds.map((kind) => `velero.io/${kind}`),
    'volsync.backube/ReplicationSource',
    ...(driver === undefined ? [] : ['snapshot.storage.k8s.io/VolumeSnapshotContent']),
    ...(driver === 'driver.longhorn.io' ? ['longhorn.io/Backup'] : []),
    ...(databaseOf(claim) === undefined ? [] : ['postgresql.cnpg.io/Backup']),
  ]
    .map((kind) => hidden.get(kind))
    .find((why) => why !== undefined);
}

function doubtOf(
  { name, object, named, empty, url, phase, miscount }: DatedBackup,
  claim: Thing,
  { snapshots, view }: Seen,
): string | undefined {
  const key = keyOfClaim(claim);
  const describe = withVeleroNamespace(`velero backup describe ${name} --details`, object.metadata.namespace ?? '');
  if (empty.has(key))
    return `Backup ${name} reports no data of claim ${claim.object.metadata.name}. Look whether the claim is empty.`;
  if (named.has(key) && fieldOf(object, 'spec', 'snapshotMoveData') !== true && lacksVolumes(object))
    return `Backup ${name} has the files, but leaves claims or PersistentVolumes out. A restore from it fails, or its claim stays Pending.`;
  // only the number of its snapshots speaks for this disk, and a policy that drctl does not read chooses the disks (velero docs: resource-filtering)
  if (fieldOf(object, 'spec', 'resourcePolicy') !== undefined && !named.has(key) && !snapshots.has(key))
    return `Backup ${name} has a volume policy, which may leave disks out: see ${describe}.`;
  // the count also has snapshots of claims that were deleted since
  if (phase === 'PartiallyFailed' && !named.has(key) && !snapshots.has(key))
    return `Backup ${name} has failed in part, and does not say which disks it has: see ${describe}.`;
  if (miscount !== undefined && !named.has(key) && !snapshots.has(key))
    return `Backup ${name} ${miscount}. It does not say which disks it has: see ${describe}.`;
  if (!named.has(key) && !snapshots.has(key) && mayBeSkipped(claim, object, view))
    return `Backup ${name} has only snapshots by the plugin of a cloud, which may not know the driver of claim ${claim.object.metadata.name}: see ${describe}.`;
  const isSnapshot = !named.has(key) && fieldOf(object, 'spec', 'snapshotMoveData') !== true;
  const driver = isSnapshot ? textAt(volumeOf(claim, view)?.object, 'spec', 'csi', 'driver') : undefined;
  return doubtOfDriver(driver) ?? doubtOfStorage(url, claim.object.metadata.namespace ?? '', view);
}

const INSTANCE = 'cnpg.io/instanceName';

function labelOf({ object }: Thing, key: string): string | undefined {
  return object.metadata.labels?.[key];
}

function copyOf(claim: Thing, seen: Seen): Copy | undefined {
  return ownCopyOf(claim, seen) ?? copyOfInstance(claim, seen);
}

/** CloudNativePG takes snapshots of one instance, and recovers all from it. That needs each disk of that instance (cloudnative-pg#9053). */
function copyOfInstance(claim: Thing, seen: Seen): Copy | undefined {
  if (databaseOf(claim) === undefined) return undefined;
  const members = disksIn(seen.view)
    .filter(({ object }) => object.metadata.namespace === claim.object.metadata.namespace)
    .filter((one) => databaseOf(one) === databaseOf(claim) && labelOf(one, INSTANCE) !== undefined);
  return [...Map.groupBy(members, (one) => labelOf(one, INSTANCE)).values()]
    .flatMap((disks) => {
      const copies = disks.flatMap((one) => ownCopyOf(one, seen) ?? []);
      return copies.length === disks.length ? copies.toSorted((a, b) => a.at - b.at).slice(0, 1) : [];
    })
    .toSorted((a, b) => b.at - a.at)[0];
}

function ownCopyOf(claim: Thing, seen: Seen): Copy | undefined {
  const { view, backups, copies, snapshots } = seen;
  const backup = backups.find((one) => hasCopy(one, claim, view) && !isGone(one, claim, snapshots));
  const made = madeAt(claim, view);
  const all = [
    ...(backup ? [{ by: `Backup ${backup.name}`, at: backup.at, doubt: doubtOf(backup, claim, seen) }] : []),
    ...marksOf(claim, view)
      .flatMap((mark) => copies.get(mark) ?? [])
      .filter(({ homes = [] }) => !homes.includes(claim.object.metadata.namespace))
      .filter((copy) => !isSnapshotGone(copy, claim, snapshots)),
  ];
  const own = all.filter(({ at, isOfDisk = false }) => isOfDisk || at >= made).toSorted((a, b) => b.at - a.at);
  return own.find(({ at, doubt }) => doubt === undefined && view.now - at < RECENT) ?? own[0];
}

/** The clocks of a cluster and of its cloud may differ by this much. */
const SKEW = 5 * 60_000;

/** Velero goes on counting a snapshot that somebody has deleted. What it has copied into its bucket needs none. */
function isGone({ at, named, object }: DatedBackup, claim: Thing, snapshots: Seen['snapshots']): boolean {
  if (named.has(keyOfClaim(claim)) || fieldOf(object, 'spec', 'snapshotMoveData') === true) return false;
  return isSnapshotGone({ at, isOfDisk: true }, claim, snapshots);
}

/** A copy that names an EC2 volume is a snapshot. Its object in the cluster stays ready when somebody deletes it in EC2. */
function isSnapshotGone(
  { at, isOfDisk }: Pick<Copy, 'at' | 'isOfDisk'>,
  claim: Thing,
  snapshots: Seen['snapshots'],
): boolean {
  return isOfDisk === true && (snapshots.get(keyOfClaim(claim)) ?? at) < at - SKEW;
}

/** `shop/data`: disks that would be lost, and of which there is no copy yet. That is no finding, since the next backup has them. */
export function youngIn(seen: Seen): string[] {
  return disksIn(seen.view)
    .filter((claim) => claim.object.metadata.deletionTimestamp === undefined && dataOf(claim, seen.view) === 'lost')
    .filter((claim) => !copyOf(claim, seen) && waits(claim, seen))
    .map(keyOfClaim)
    .toSorted();
}

/** Made since the last backup, and a Schedule will make a next one that has it. */
function waits(claim: Thing, { view, backups }: Seen): boolean {
  const newest = backups.find((one) => concerns(one, claim.object.metadata.namespace ?? ''));
  if (!newest || madeAt(claim, view) <= newest.at) return false;
  // what stays out of the files needs a snapshot, and nothing shows that this Velero can take one
  if (newest.hasFiles && newest.copies === 0 && staysOutOfFiles(claim, view)) return false;
  return canBeCopied(claim, view) && view.ofKind('velero.io', 'Schedule').some((one) => willCopy(one, claim, view));
}

function willCopy(schedule: Thing, claim: Thing, view: ClusterView): boolean {
  const { object } = schedule;
  const template = fieldOf(object, 'spec', 'template');
  if (fieldOf(object, 'spec', 'paused') === true || !isJsonObject(template) || whyNone(schedule, view)) return false;
  const next = { ...object, spec: template };
  const hasDisks =
    template['snapshotVolumes'] !== false ||
    (template['defaultVolumesToFsBackup'] === true && !staysOutOfFiles(claim, view));
  return (
    hasDisks && concerns(backupFactsOf(next), claim.object.metadata.namespace ?? '') && !isLeftOut(next, claim, view)
  );
}

function namesOf(claims: readonly Thing[]): string {
  const names = claims.map(({ object }) => object.metadata.name);
  return names.length > 3 ? `${names.slice(0, 3).join(', ')} and others` : names.join(', ');
}

/** One of all namespaces may select only another application. It counts where no other one selects a disk of this namespace. */
export function newestBackupOf(namespace: string, { backups, view }: Seen): Seen['backups'][number] | undefined {
  const own = backups.filter((one) => concerns(one, namespace));
  if (own.length < 2) return own[0];
  const claims = view
    .ofKind('', 'PersistentVolumeClaim')
    .filter(({ object }) => object.metadata.namespace === namespace);
  return own.find(({ object }) => claims.some((claim) => !isLeftOut(object, claim, view))) ?? own[0];
}

/** By the newest backup that should have it. */
function whyNot(claim: Thing, seen: Seen): string {
  const { view, snapshots, copies } = seen;
  const { namespace = '', name } = claim.object.metadata;
  const gone = marksOf(claim, view)
    .flatMap((mark) => copies.get(mark) ?? [])
    .find((copy) => isSnapshotGone(copy, claim, snapshots));
  if (gone) return `${gone.by} says that it has a copy of claim ${name}, but EC2 does not have that snapshot.`;
  const newest = newestBackupOf(namespace, seen);
  if (!newest) {
    const isTried = view
      .ofKind('postgresql.cnpg.io', 'Backup')
      .some(({ object }) => object.metadata.namespace === namespace);
    const why = isTried
      ? ' One of CloudNativePG counts only if it has completed, and is stored outside the namespace and its buckets.'
      : '';
    const hasSnapshot = view
      .ofKind('snapshot.storage.k8s.io', 'VolumeSnapshot')
      .some(({ object }) => object.metadata.namespace === namespace && textAt(object, 'spec', 'source', 'persistentVolumeClaimName') === name); // prettier-ignore
    const more = hasSnapshot
      ? ' Its VolumeSnapshot counts only if it is ready, all its contents have deletionPolicy Retain, and it is not kept on the disk itself.'
      : '';
    return `No backup of claim ${name} is known here that would outlive the namespace.${why}${more}`;
  }
  const its = `The newest backup of ${namespace}, ${newest.name},`;
  if (newest.isForeign) return `${its} was probably made on another cluster, and may have the data of that cluster.`;
  if (newest.broken.has(keyOfClaim(claim))) return `${its} has not copied claim ${name}: that part did not complete.`;
  if (newest.disks === 0) return `${its} has no copy of any disk.`;
  if (newest.trouble !== undefined) return `${its} cannot be restored: ${newest.trouble}.`;
  if (newest.homes?.includes(namespace)) return `${its} lies in this namespace or in a bucket of it, and goes with it.`;
  if (madeAt(claim, view) > newest.at) return `${its} is older than claim ${name} or its disk.`;
  if (isLeftOut(newest.object, claim, view))
    return `${its} leaves claim ${name} out by its selector, its kinds or the label velero.io/exclude-from-backup. drctl judges this by the labels of today.`;
  if (!canBeCopied(claim, view))
    return `${its} has no copy of the files of claim ${name}, and its volume can have no snapshot.`;
  if (staysOnDisk(newest, claim, view))
    return `${its} has only a snapshot of ${name} inside the storage of that disk. It may go with the disk.`;
  if (isGone(newest, claim, snapshots)) return `${its} has no copy of claim ${name}: EC2 does not have that snapshot.`;
  if (newest.unnamed === 0) return `${its} has copies of other disks, and none of claim ${name}.`;
  const all = newest.countable + newest.named.size;
  return `${its} has copies of only ${Math.min(newest.disks, all - 1)} of the ${counted(all, 'disk')} in its namespaces, and does not say of which.`;
}

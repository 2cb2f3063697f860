import { backupToDelete } from '../../inventory/deletion-requests.ts';
import { fieldOf, numberAt, textAt, textsAt } from '../../inventory/fields.ts';
import { isFound } from '../../inventory/found-backups.ts';
import { isUnfinishedBackup } from '../../inventory/unfinished-backup.ts';
import { matchesGlob } from '../../model/glob.ts';
import { holdMarksIn, namespacesOfMark } from '../../model/hold-mark.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { ConsequenceRule, ObjectEvent, Reaction } from '../rule.ts';
import { isKind, nameOf, type Thing } from '../thing.ts';
import { mayStart, startedBy } from './started.ts';
import { bringsLocations } from './restores.ts';

const GROUP = 'velero.io';

/**
 * Velero deletes a backup, its snapshots included, once `status.expiration` is over; and it takes backups out of the cluster
 * that its storage location no longer holds (velero.io/docs/main/how-velero-works, "Set a backup to expire", "Object storage sync").
 */
export const veleroBackups: ConsequenceRule = {
  name: 'velero-backups',
  controller: 'Velero',
  foresees: 'a backup goes when it expires, when its storage location is another one, or goes',
  concerns: (change) =>
    mayStart(change) ||
    (change.object.apiVersion?.startsWith(`${GROUP}/`) === true &&
      (change.object.kind === 'BackupStorageLocation' ||
        change.object.kind === 'Restore' ||
        (change.object.kind === 'Backup' && change.before !== null))),
  react(event, view) {
    if (/velero\/velero\b|"name":"velero"/.test(startedBy(event)))
      return view
        .ofKind(GROUP, 'BackupStorageLocation')
        .filter(({ object }) => textAt(object, 'spec', 'accessMode') !== 'ReadOnly')
        .flatMap((location) => [...onceActive(location, view, 'Velero runs again'), ...unlisted(location, view)]);
    const thing = event.was ?? event.is;
    if (thing && isKind(thing, GROUP, 'Backup')) return [...expired(event), ...moved(event), ...begunAgain(event)];
    if (thing && isKind(thing, GROUP, 'BackupStorageLocation'))
      return [...lostWithLocation(event, view), ...opensBucket(event, view), ...givenUp(event, view)];
    if (event.is && isKind(event.is, GROUP, 'Restore'))
      return [...overwritten(event.is, view), ...(event.was ? [] : reopened(event.is))];
    return [];
  },
};

/** With `existingResourcePolicy: update` it writes over objects that are there (velero.io/docs/main/restore-reference). */
function overwritten(restore: Thing, view: ClusterView): Reaction[] {
  if (textAt(restore.object, 'spec', 'existingResourcePolicy') !== 'update') return [];
  const [claim] = view.ofKind('', 'PersistentVolumeClaim');
  const through = `${nameOf(restore)} writes over whatever is there and in the backup, and what that leads to is not known here`;
  return claim ? [{ thing: claim, through, data: 'unknown', may: true }] : [];
}

function expired({ was, is }: ObjectEvent): Reaction[] {
  if (!was || !is) return [];
  const [before, after] = [was, is].map((one) => textAt(one.object, 'status', 'expiration'));
  // without an expiration Velero keeps it
  if (after === undefined || after === before) return [];
  if (before !== undefined && Date.parse(after) >= Date.parse(before)) return [];
  return [{ thing: is, through: `Velero deletes a backup that expires, and this one would expire at ${after}` }];
}

/** Velero takes a backup in phase New for one that it has to make, and gives it a new expiration (backup_controller.go, `prepareBackupRequest`). */
function begunAgain({ was, is }: ObjectEvent): Reaction[] {
  const [before, after] = [was, is].map((one) => textAt(one?.object, 'status', 'phase') ?? 'New');
  if (!was || !is || before === after) return [];
  return [
    { thing: is, through: `in phase ${after ?? ''} Velero may make it anew, delete it, or refuse to restore it` },
  ];
}

/** The new location may be writable, or not have it. */
function moved({ was, is }: ObjectEvent): Reaction[] {
  const [before, after] = [was, is].map((one) => textAt(one?.object, 'spec', 'storageLocation') ?? 'default');
  if (!was || !is || before === after) return [];
  return [
    {
      thing: is,
      through: `Velero deletes it once it has expired in storage location ${after ?? ''}, or is not found there`,
    },
  ];
}

function lostWithLocation({ was, is }: ObjectEvent, view: ClusterView): Reaction[] {
  if (!was) return is ? overdue(is, view, `${nameOf(is)} is there`) : [];
  if (is && isOpened(was, is) && !isMoved(was, is)) {
    const gone = overdue(was, view, `${nameOf(was)} is writable`);
    // no reason to keep the location closed for ever, and it may be the last copy: a person decides
    // of two doubts about a backup the first is told
    const asked = [...lastCopies(was, atStake(was, view), view), ...(isHeld(was) ? gone : [])];
    return [...(isHeld(was) ? [] : gone), ...asked.map(askedAbout)];
  }
  // once the mark of a namespace is gone, the run that opens the location knows nothing of it
  if (is && !isMoved(was, is))
    return lastCopies(
      was,
      heldFor(was).filter((one) => !heldFor(is).includes(one)),
      view,
    ).map(askedAbout);
  const through = is
    ? `Velero forgets backups that are no longer in ${nameOf(was)}. The files stay in the old bucket, but no restore can use them. Make a second location instead`
    : `it is kept in ${nameOf(was)}. The files stay in the bucket, but no restore can use them without that location`;
  return backupsIn(was, view).map((thing) => ({ thing, through }));
}

/** What Velero deletes at once when it can work on a writable location again, and the last copies that it would delete soon. */
function onceActive(location: Thing, view: ClusterView, once: string): Reaction[] {
  const gone = overdue(location, view, once);
  const soon = lastCopies(location, atStake(location, view), view);
  return [
    ...gone,
    ...soon.filter(({ thing }) => !gone.some((one) => one.thing.object === thing.object)).map(askedAbout),
  ];
}

/** Velero could not reach the bucket, and gets other credentials or settings for it. */
function isMended(was: Thing, is: Thing): boolean {
  const accessOf = ({ object: { spec } }: Thing) =>
    ['credential', 'config', 'objectStorage'].map((field) => fieldOf(spec, field));
  return textAt(was.object, 'status', 'phase') === 'Unavailable' && !same(accessOf(was), accessOf(is));
}

function askedAbout(reaction: Reaction): Reaction {
  return { ...reaction, data: 'unknown', may: true };
}

/** A location becomes read-only under a backup that Velero still writes. `velero/location` waits for that by itself. */
function givenUp({ was, is }: ObjectEvent, view: ClusterView): Reaction[] {
  if (!was || !is || !isOpened(is, was)) return [];
  const through = `Velero still writes it, and may give it up once ${nameOf(was)} is read-only`;
  return backupsIn(was, view)
    .filter(({ object }) => isUnfinishedBackup(textAt(object, 'status', 'phase')))
    .map((thing) => ({ thing, through, data: 'unknown', may: true }));
}

/** A location is made, pointed at another bucket, or made writable; or Velero begins to read its bucket. */
function opensBucket({ was, is }: ObjectEvent, view: ClusterView): Reaction[] {
  // what drctl has made read-only, it opens again without a question
  if (!is || (textAt(is.object, 'spec', 'accessMode') === 'ReadOnly' && !(was && isHeld(was)))) return [];
  if (!was || isMoved(was, is)) return [unknownBackups(is)];
  // what drctl has made read-only, Velero had open before
  if (isOpened(was, is) && !isHeld(was)) return unlisted(was, view);
  if (isMended(was, is) && textAt(is.object, 'spec', 'accessMode') !== 'ReadOnly')
    return [...onceActive(was, view, 'it reaches the bucket').map(askedAbout), ...unlisted(was, view)];
  return isSyncOff(was) && !isSyncOff(is) ? [unknownBackups(is)] : [];
}

/** With a period of 0, Velero does not look for backups in the bucket (velero.io/docs/main/api-types/backupstoragelocation). */
function isSyncOff({ object }: Thing): boolean {
  return /^[^1-9]+$/.test(textAt(object, 'spec', 'backupSyncPeriod') ?? '');
}

/** Only a backup that lies in the bucket shows that Velero has been there. `lastSyncedTime` may be that of an earlier bucket. */
function unlisted(location: Thing, view: ClusterView): Reaction[] {
  const isStored = ({ object }: Thing): boolean =>
    /^(?:Completed|PartiallyFailed)$/.test(textAt(object, 'status', 'phase') ?? '');
  return backupsIn(location, view).some(isStored) ? [] : [unknownBackups(location)];
}

/** A location comes back as it was in the backup: writable, though somebody may have made it read-only since. */
function reopened(restore: Thing): Reaction[] {
  const through = `${nameOf(restore)} may bring back a storage location that is writable, and Velero deletes the backups in it that have expired. Make the location by hand, with accessMode: ReadOnly`;
  return bringsLocations(restore) ? [{ ...unknownBackups(restore), through }] : [];
}

/** Velero makes a Backup for each one that it finds in a bucket, and then treats it as its own. */
function unknownBackups({ endpoint, object }: Thing): Reaction {
  const { name, namespace = '' } = object.metadata;
  return {
    thing: { endpoint, object: { apiVersion: `${GROUP}/v1`, kind: 'Backup', metadata: { namespace, name: '*' } } },
    through: `the bucket of storage location ${name} may hold backups that this cluster does not list yet, and Velero deletes those that have expired. Give it accessMode: ReadOnly until you have seen them`,
    data: 'unknown',
    may: true,
  };
}

function isMoved(was: Thing, is: Thing): boolean {
  return !same(placeOf(was), placeOf(is));
}

/** These settings say how Velero talks to its bucket, and not which one that is (velero-plugin-for-aws: backupstoragelocation.md). */
const HOW = new Set([
  ...['caCert', 'caCertRef', 'insecureSkipTLSVerify', 'checksumAlgorithm', 'signatureVersion', 'publicUrl'],
  ...['kmsKeyId', 'serverSideEncryption', 'tagging'],
]);

/** Any other setting may lead to another bucket. */
function placeOf({ object: { spec } }: Thing): unknown {
  const settings = ['objectStorage', 'config'].map((field) =>
    Object.entries(fieldOf(spec, field) ?? {})
      .filter(([key]) => !HOW.has(key))
      .toSorted(([a], [b]) => a.localeCompare(b)),
  );
  return [fieldOf(spec, 'provider'), ...settings];
}

function isOpened(was: Thing, is: Thing): boolean {
  const [before, after] = [was, is].map(({ object }) => textAt(object, 'spec', 'accessMode'));
  return before === 'ReadOnly' && after !== 'ReadOnly';
}

/** Whether drctl itself made it read-only. */
function isHeld({ object }: Thing): boolean {
  return Object.keys(object.metadata.annotations ?? {}).some((key) => key.startsWith('drctl/'));
}

const HELD_KINDS = [
  [GROUP, 'BackupStorageLocation'],
  [GROUP, 'Schedule'],
  ['argoproj.io', 'Application'],
] as const;

const WEEK = 7 * 86_400_000;

/** The namespaces for which drctl holds this object. */
function heldFor({ object }: Thing): string[] {
  return Object.values(holdMarksIn(object.metadata.annotations)).flatMap(namespacesOfMark);
}

function namespacesIn(view: ClusterView): Set<string> {
  return new Set(view.ofKind('', 'Namespace').map(({ object }) => object.metadata.name));
}

/** The namespaces that drctl has protected, and those that a backup of the location names and that are gone. */
function atStake(location: Thing, view: ClusterView): string[] {
  const there = namespacesIn(view);
  // a location that was made anew has lost the marks of earlier runs
  const held = [location, ...HELD_KINDS.flatMap(([group, kind]) => view.ofKind(group, kind))];
  const gone = backupsIn(location, view)
    .flatMap(({ object }) => textsAt(object, 'spec', 'includedNamespaces'))
    .filter((name) => /^[a-z\d-]+$/.test(name) && !there.has(name));
  return [...held.flatMap(heldFor), ...gone];
}

/**
 * The backups that expire within a week, and may be the last copy of one of these namespaces.
 * While the namespace has no claim, all count.
 * Once it has one, others may still be gone or empty. So a backup then counts unless a later one replaces it.
 */
function lastCopies(location: Thing, namespaces: readonly string[], view: ClusterView): Reaction[] {
  if (namespaces.length === 0) return [];
  const there = namespacesIn(view);
  const hasClaims = new Set(view.ofKind('', 'PersistentVolumeClaim').map(({ object }) => object.metadata.namespace));
  const births = birthsIn(view);
  return [...new Set(namespaces)].flatMap((namespace) => {
    const own = backupsIn(location, view).filter((one) => includes(one, namespace));
    const check = hasClaims.has(namespace)
      ? 'Check that each claim has its data'
      : 'It has no claim now. Check that it should have none';
    const why = there.has(namespace)
      ? `may be the last copy of the old data of namespace ${namespace}. ${check}: drctl volumes`
      : `namespace ${namespace} is not back yet`;
    const lead = (thing: Thing): string =>
      isFound(thing.object) ? 'Velero has found it in the storage, so it may be of ANOTHER cluster. It' : 'it';
    const when = (thing: Thing): string => (expiryOf(thing) <= view.now ? 'has expired' : 'expires within a week');
    return (hasClaims.has(namespace) ? unreplaced(own, namespace, births) : own)
      .filter((thing) => expiryOf(thing) < view.now + WEEK)
      .toSorted((a, b) => expiryOf(a) - expiryOf(b))
      .map((thing) => ({ thing, through: `${lead(thing)} ${when(thing)}, and ${why}` }));
  });
}

function includes({ object }: Thing, namespace: string): boolean {
  const included = textsAt(object, 'spec', 'includedNamespaces');
  return included.length === 0 || included.some((name) => matchesGlob(namespace, name));
}

/**
 * The next backup of its schedule replaces one, unless it has failed, holds less, or was told to hold something else. Nor does it if something of the namespace was made
 * between the two: then it may be a backup of empty disks.
 */
function unreplaced(backups: readonly Thing[], namespace: string, births: readonly Birth[]): Thing[] {
  const bySchedule = Map.groupBy(
    backups.filter((one) => expiryOf(one) > 0 && !textAt(one.object, 'status', 'phase')?.startsWith('Failed')),
    (one) => {
      const schedule = one.object.metadata.labels?.[`${GROUP}/schedule-name`];
      // another cluster that writes into the same storage may have a Schedule of that name
      return schedule === undefined ? one : `${schedule} ${isFound(one.object)}`;
    },
  );
  const replaces = (next: Thing | undefined, one: Thing): boolean => {
    if (!next || !same(scopeOf(next), scopeOf(one))) return false;
    const between = births.filter(({ time }) => startOf(one) < time && time <= startOf(next));
    const added = new Set(
      between.flatMap(({ claim, namespace }) =>
        claim !== undefined && includes(next, namespace) ? `${namespace}/${claim}` : [],
      ),
    );
    return holdsAsMuch(next, one, added.size) && !between.some((birth) => birth.namespace === namespace);
  };
  return [...bySchedule.values()].flatMap((all) =>
    all
      .toSorted((a, b) => startOf(a) - startOf(b) || expiryOf(a) - expiryOf(b))
      .filter((one, at, sorted) => !replaces(sorted[at + 1], one)),
  );
}

/** What a backup was told to hold, and how. */
function scopeOf({ object }: Thing): [string, unknown][] {
  const spec = Object.entries(fieldOf(object, 'spec') ?? {});
  return spec.filter(([field]) => field !== 'ttl').toSorted(([a], [b]) => a.localeCompare(b));
}

interface Birth {
  readonly namespace: string;
  /** In ms since 1970. */
  readonly time: number;
  /** The name of the claim, or of the one that the volume is for. */
  readonly claim: string | undefined;
}

/** When namespaces, claims and volumes were made. A volume still tells of a claim that somebody has deleted since. */
function birthsIn(view: ClusterView): Birth[] {
  return ['Namespace', 'PersistentVolumeClaim', 'PersistentVolume']
    .flatMap((kind) => view.ofKind('', kind))
    .map(({ object }) => ({
      namespace:
        object.kind === 'Namespace'
          ? object.metadata.name
          : (object.metadata.namespace ?? textAt(object, 'spec', 'claimRef', 'namespace') ?? ''),
      time: Date.parse(object.metadata.creationTimestamp ?? ''),
      claim:
        object.kind === 'PersistentVolumeClaim' ? object.metadata.name : textAt(object, 'spec', 'claimRef', 'name'),
    }));
}

/**
 * A Backup does not count its copies of file systems. Without snapshots, only its errors and its number of objects tell that one is missing.
 * `added` claims were made or got a volume between the two: their snapshots would hide those that are missing.
 * A snapshot that failed in `one` and succeeded in `next` would hide a missing one too. So `next` needs as many as `one` has tried.
 */
function holdsAsMuch(next: Thing, one: Thing, added: number): boolean {
  const sizeOf = (backup: Thing): number =>
    snapshotsIn(one) > 0 ? snapshotsIn(backup) : (numberAt(backup.object, 'status', 'progress', 'itemsBackedUp') ?? 0);
  return (
    !isUnfinishedBackup(textAt(next.object, 'status', 'phase')) &&
    errorsIn(next) <= errorsIn(one) &&
    sizeOf(next) >= Math.max(sizeOf(one), snapshotsIn(one, 'Attempted')) + added
  );
}

function errorsIn({ object }: Thing): number {
  return numberAt(object, 'status', 'errors') ?? Number(textAt(object, 'status', 'phase') === 'PartiallyFailed');
}

function snapshotsIn({ object }: Thing, counter: 'Completed' | 'Attempted' = 'Completed'): number {
  return (
    (numberAt(object, 'status', `volumeSnapshots${counter}`) ?? 0) +
    (numberAt(object, 'status', `csiVolumeSnapshots${counter}`) ?? 0)
  );
}

function startOf({ object }: Thing): number {
  return Date.parse(textAt(object, 'status', 'startTimestamp') ?? '');
}

/** In ms since 1970. NaN where it never expires. */
function expiryOf({ object }: Thing): number {
  return Date.parse(textAt(object, 'status', 'expiration') ?? '');
}

/** Backups that have expired, or for which a DeleteBackupRequest waits. */
function overdue(location: Thing, view: ClusterView, once: string): Reaction[] {
  const requested = view.ofKind(GROUP, 'DeleteBackupRequest').map(({ object }) => backupToDelete(object));
  return backupsIn(location, view).flatMap((thing): Reaction[] => {
    if (expiryOf(thing) <= view.now) return [{ thing, through: `it has expired, and Velero deletes it once ${once}` }];
    const through = `a DeleteBackupRequest waits for it, and Velero may carry that out once ${once}`;
    return requested.includes(thing.object.metadata.name) ? [{ thing, through, guess: true }] : [];
  });
}

export function backupsIn(location: Thing, view: ClusterView): Thing[] {
  const { name, namespace } = location.object.metadata;
  return view
    .ofKind(GROUP, 'Backup')
    .filter(
      ({ endpoint, object }) =>
        endpoint === location.endpoint &&
        object.metadata.namespace === namespace &&
        (textAt(object, 'spec', 'storageLocation') ?? 'default') === name,
    );
}

function same(a: unknown, b: unknown): boolean {
  return JSON.stringify(a ?? null) === JSON.stringify(b ?? null);
}

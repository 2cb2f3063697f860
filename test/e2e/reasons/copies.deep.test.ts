import { type Blog, nextSecond } from './blog.ts';
import { bindOnDisk, dropFiles, withFiles } from './files.ts';
import { claimOn, tagsOf } from './objects.ts';
import { tryEach } from './trial.ts';

const FILES = { tags: tagsOf('files') };
const RESTORED = 'labels: {velero.io/restore-name: by-hand, velero.io/backup-name: nightly}';
const hoursAgo = (hours: number): string => new Date(Date.now() - hours * 3_600_000).toISOString();

/** Only the snapshot `name` is left of a disk. */
async function onlySnapshot(blog: Blog, name: string, tags = FILES.tags): Promise<void> {
  await blog.makeDisk('gone', { tags });
  await blog.makeSnapshot(name, 'gone', tags);
  await blog.deleteDisk('gone');
}

const nightly = (blog: Blog) => onlySnapshot(blog, 'nightly');

/** Somebody makes a disk from that snapshot, and puts the claim on it. */
async function restore(blog: Blog, snapshot: string, metadata = ''): Promise<void> {
  await blog.makeDisk(`${snapshot}-copy`, { from: snapshot });
  await bindOnDisk(blog, `${snapshot}-copy`, metadata);
}

const restoreNightly = (blog: Blog) => restore(blog, 'nightly');

function backup(ended: string): string {
  return `{kind: Backup, metadata: {name: nightly, namespace: blog}, status: {phase: Completed, completionTimestamp: '${ended}'}}`;
}

const VOLUME_SNAPSHOT =
  '{kind: VolumeSnapshot, metadata: {name: nightly}, spec: {source: {persistentVolumeClaimName: files}}}';

async function ownWithSnapshot(blog: Blog): Promise<void> {
  await blog.makeDisk('own', FILES);
  await blog.makeSnapshot('nightly', 'own', FILES.tags);
}

tryEach([
  {
    name: 'only a snapshot is left of a claim',
    says: /files is not there, and its disk is gone. Snapshot snap-/,
    before: ownWithSnapshot,
    cause: (blog) => blog.deleteDisk('own'),
    mend: restoreNightly,
  },
  {
    name: 'the disk was made from the snapshot of another claim',
    says: /which was taken of the volume of claim blog\/logs/,
    async before(blog) {
      await blog.makeDisk('own', FILES);
      await blog.makeDisk('logs', { tags: tagsOf('logs') });
      await blog.makeSnapshot('other', 'logs', tagsOf('logs'));
    },
    cause: (blog) => restore(blog, 'other'),
    async mend(blog) {
      await dropFiles(blog, 'other-copy');
      await bindOnDisk(blog, 'own');
    },
  },
  {
    name: 'nothing ties the snapshot to the claim',
    says: /Nothing says that this is a snapshot of this claim/,
    before: (blog) => onlySnapshot(blog, 'nightly', {}),
    cause: restoreNightly,
    mend: 'choose',
  },
  {
    name: 'the claim has the data of a snapshot, and its old volume waits',
    says: /has the data of a backup or snapshot, and its old volume own waits/,
    async before(blog) {
      await ownWithSnapshot(blog);
      await bindOnDisk(blog, 'own');
    },
    async cause(blog) {
      await blog.remove('PersistentVolumeClaim', 'files');
      await restoreNightly(blog);
    },
    async mend(blog) {
      await blog.remove('PersistentVolumeClaim', 'files');
      await blog.patch('PersistentVolume', 'own', '{spec: {claimRef: {uid: null, resourceVersion: null}}}');
      await blog.make(claimOn('files', 'own'));
    },
  },
  {
    name: 'the claim has the data of a snapshot, and its old disk is there',
    says: /its old disk vol-\w+ is there, without a PersistentVolume/,
    before: ownWithSnapshot,
    cause: restoreNightly,
    mend: 'choose',
  },
  {
    name: 'another snapshot has newer data',
    says: /has newer data of this claim/,
    async before(blog) {
      await blog.makeDisk('gone', FILES);
      await blog.makeSnapshot('weekly', 'gone', FILES.tags);
      await nextSecond();
      await blog.makeSnapshot('nightly', 'gone', FILES.tags);
      await blog.deleteDisk('gone');
    },
    cause: (blog) => restore(blog, 'weekly'),
    async mend(blog) {
      await dropFiles(blog, 'weekly-copy');
      await restoreNightly(blog);
    },
  },
  {
    name: 'a snapshot is of a disk that had just replaced another one',
    says: /which may have begun empty/,
    async before(blog) {
      await onlySnapshot(blog, 'weekly');
      await nextSecond();
      await nightly(blog);
    },
    cause: restoreNightly,
    mend: 'choose',
  },
  {
    name: 'a later snapshot is of another volume of the claim',
    says: /is later, and of another volume of this claim/,
    async before(blog) {
      await blog.makeDisk('own', FILES);
      await nextSecond();
      await nightly(blog);
    },
    cause: (blog) => bindOnDisk(blog, 'own'),
    mend: 'choose',
  },
  {
    name: 'the disk was made empty after the last snapshot of the claim',
    says: /it began earlier than --incident-start says/,
    async before(blog) {
      await nightly(blog);
      await nextSecond();
      await blog.makeDisk('own', FILES);
    },
    cause: (blog) => bindOnDisk(blog, 'own'),
    mend: 'choose',
  },
  {
    name: 'nothing tells when the backup of a restored claim was taken',
    says: /Whether its backup is from before the disaster cannot be read any more/,
    before: nightly,
    cause: (blog) => restore(blog, 'nightly', RESTORED),
    mend: (blog) => blog.make(backup(hoursAgo(2))),
  },
  {
    name: 'a claim was restored from a backup of after the disaster',
    says: /restored from a backup that ended at/,
    async before(blog) {
      await blog.define('Backup');
      await nightly(blog);
    },
    async cause(blog) {
      await blog.make(backup(hoursAgo(0)));
      await restore(blog, 'nightly', RESTORED);
    },
    mend: 'accept',
  },
  {
    name: 'only a backup of its files is left of a claim',
    says: /Backup nightly of Velero has its files/,
    before: (blog) => blog.define('Backup', 'PodVolumeBackup'),
    async cause(blog) {
      const metadata =
        '{name: part, labels: {velero.io/backup-name: nightly}, annotations: {velero.io/pvc-name: files}}';
      const part = `{kind: PodVolumeBackup, metadata: ${metadata}, spec: {pod: {namespace: blog}}, status: {phase: Completed}}`;
      await blog.make(backup(hoursAgo(2)), part);
    },
    async mend(blog) {
      await blog.makeDisk('filled');
      await bindOnDisk(blog, 'filled', RESTORED);
      const spec = '{targetVolume: {namespace: blog, pvc: files}}';
      await blog.make(
        `{kind: PodVolumeRestore, metadata: {name: part, ${RESTORED}}, spec: ${spec}, status: {phase: Completed}}`,
      );
    },
  },
  {
    name: 'somebody has restored the files of a claim, and Velero reports no bytes',
    says: /Claim blog\/files may be EMPTY/,
    before: (blog) => blog.define('Backup', 'PodVolumeRestore'),
    async cause(blog) {
      await blog.makeDisk('filled');
      await bindOnDisk(blog, 'filled', RESTORED);
      const spec = '{targetVolume: {namespace: blog, pvc: files}}';
      const part = `{kind: PodVolumeRestore, metadata: {name: part, ${RESTORED}}, spec: ${spec}, status: {phase: Completed, progress: {}}}`;
      await blog.make(backup(hoursAgo(2)), part);
    },
    mend: 'accept',
  },
  {
    name: 'Velero has put files into an old volume',
    says: /has put files into the old volume of claim blog\/files/,
    async before(blog) {
      await blog.define('PodVolumeRestore');
      await withFiles(blog);
    },
    async cause(blog) {
      const uid = /"uid":"([^"]+)"/.exec(await blog.textOf('PersistentVolumeClaim', 'files'))?.[1] ?? '';
      const labels = `{velero.io/restore-name: by-hand, velero.io/pvc-uid: ${uid}}`;
      const status = `{phase: Completed, completionTimestamp: '${hoursAgo(0)}'}`;
      await blog.make(`{kind: PodVolumeRestore, metadata: {name: part, labels: ${labels}}, status: ${status}}`);
    },
    mend: 'accept',
  },
  {
    name: 'a VolumeSnapshot is of a claim that is not there',
    says: /files is not there. The cluster has a VolumeSnapshot of it/,
    async before(blog) {
      await blog.define('VolumeSnapshot', 'VolumeSnapshotContent');
      await blog.makeDisk('own', FILES);
    },
    cause: (blog) => blog.make(VOLUME_SNAPSHOT),
    mend: (blog) => bindOnDisk(blog, 'own'),
  },
  {
    name: 'only the content of a VolumeSnapshot is left of a claim',
    says: /A VolumeSnapshot of blog has left snapshot/,
    async before(blog) {
      await blog.define('VolumeSnapshot', 'VolumeSnapshotContent');
      await blog.makeDisk('own');
      await blog.makeSnapshot('nightly', 'own');
    },
    cause(blog) {
      const spec = `{source: {volumeHandle: ${blog.id('own')}}, volumeSnapshotRef: {namespace: blog, name: nightly}}`;
      return blog.make(
        `{kind: VolumeSnapshotContent, metadata: {name: left}, spec: ${spec}, status: {snapshotHandle: ${blog.id('nightly')}}}`,
      );
    },
    mend: (blog) => bindOnDisk(blog, 'own'),
  },
  {
    name: 'VolumeSnapshots may not be listed',
    says: /You may not list VolumeSnapshots/,
    before: (blog) => blog.define('VolumeSnapshot', 'VolumeSnapshotContent'),
    cause: (blog) => blog.place.fault({ resource: 'volumesnapshots' }, { status: { code: 403 } }),
    mend: (blog) => blog.place.control.call('faults.clear'),
  },
  {
    name: 'the claim was put on a disk of long ago, and a snapshot is of a later one',
    says: /was put on volume vol-\w+ after the incident start. Snapshot/,
    async before(blog) {
      await blog.makeDisk('own', FILES);
      await blog.place.control.call('volumes.age', { days: 30 });
      await nightly(blog);
    },
    cause: (blog) => bindOnDisk(blog, 'own'),
    mend: 'choose',
  },
  {
    name: 'a new volume that the run has set aside is gone',
    says: /1 new volume that was set aside, to be kept, is gone/,
    early: (blog) => blog.remakeClaim(),
    async cause(blog) {
      const { items } = await blog.api.list({ group: '', version: 'v1', resource: 'persistentvolumes' });
      const aside = items.find(({ metadata }) => metadata.name !== blog.volume)?.metadata.name ?? '';
      await blog.patch('PersistentVolume', aside, '{spec: {persistentVolumeReclaimPolicy: Delete}}');
      await blog.untilSays('PersistentVolume', aside, '"gone"');
    },
    mend: 'accept',
  },
]);

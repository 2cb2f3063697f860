import { AttachVolumeCommand, DetachVolumeCommand, RunInstancesCommand } from '@aws-sdk/client-ec2';
import { nodes } from '../../../src/sandbox/control/place.ts';
import { type Blog, nextSecond } from './blog.ts';
import { bind, bindOnDisk, dropFiles, withFiles } from './files.ts';
import { claim, claimOn, ebs, inZone, onPremises, pod, reservedFor, tagsOf, volume } from './objects.ts';
import { tryEach } from './trial.ts';

const FILES = { tags: tagsOf('files') };
const nothing = () => undefined;
const ownDisk = (blog: Blog) => blog.makeDisk('own', FILES);
const on = (disk: string) => (blog: Blog) => bindOnDisk(blog, disk);
const labelNode = (zone: string) => (blog: Blog) =>
  blog.patch(
    'Node',
    nodes.find((one) => one.zone === 'eu-central-1c')?.name ?? '',
    `{metadata: {labels: {topology.kubernetes.io/zone: ${zone}}}}`,
  );

/** The claim leaves one disk for another. */
const moved = (from: string, to: string) => async (blog: Blog) => {
  await dropFiles(blog, from);
  await bindOnDisk(blog, to);
};

/** Two disks were made for the claim, one after the other. */
async function twoDisks(blog: Blog): Promise<void> {
  await blog.makeDisk('first', FILES);
  await nextSecond();
  await blog.makeDisk('second', FILES);
}

/** A PersistentVolume of the manifests, as `kubectl get -o yaml` wrote it. */
function dumped(name: string, source: string, created = '2020-01-01T00:00:00Z'): string {
  return volume(name, `${reservedFor('files')}, ${source}`, { metadata: `creationTimestamp: '${created}'` });
}

/** This cluster takes the place of `old`, and has had a volume of its own for the claim. */
const standby = (sourceOf: (blog: Blog) => string) => ({
  async before(blog: Blog) {
    await ownDisk(blog);
    await blog.make(volume('own', `${reservedFor('files')}, ${sourceOf(blog)}`));
  },
  flags: (blog: Blog) => [
    '--incident-start',
    blog.start,
    '--lost-cluster',
    'old',
    '--choose',
    `blog/data-db-0=${blog.volume}`,
  ],
  async cause(blog: Blog) {
    await blog.make(claimOn('files', 'own'));
    await blog.volumeOf('files');
  },
  mend: 'choose' as const,
});

const OTHER_MACHINE = { MinCount: 1, MaxCount: 1, ImageId: 'ami-1', Placement: { AvailabilityZone: 'eu-central-1a' } };

tryEach([
  {
    name: 'EC2 refuses to show the disk',
    says: /cannot see EC2 volumes/,
    cause: (blog) => blog.place.fault({ verb: 'DescribeVolumes' }, { status: { code: 403 } }),
    mend: (blog) => blog.place.control.call('faults.clear'),
  },
  {
    name: 'EC2 does not have the disk of a claim',
    says: /EC2 has no volume vol-0123456789abcdef0, which claim blog\/files needs/,
    before: ownDisk,
    cause: (blog) => bind(blog, 'typo', ebs('vol-0123456789abcdef0')),
    mend: moved('typo', 'own'),
  },
  {
    name: 'a claim is gone, and so is the disk of its volume',
    says: /files is not there, and EC2 has no volume/,
    before: withFiles,
    async cause(blog) {
      await blog.remove('PersistentVolumeClaim', 'files');
      await blog.deleteDisk('own');
    },
    mend: 'accept',
  },
  {
    name: 'no node is in the zone of the disk',
    says: /in zone eu-central-1c, where no node is/,
    async before(blog) {
      await blog.makeDisk('own', { ...FILES, zone: 'eu-central-1c' });
      await bind(blog, 'own', ebs(blog.id('own'), inZone('eu-central-1c')));
    },
    cause: labelNode('eu-central-1b'),
    mend: labelNode('eu-central-1c'),
  },
  {
    name: 'the disk was made for another claim',
    says: /which was made for claim blog\/logs/,
    async before(blog) {
      await ownDisk(blog);
      await blog.makeDisk('other', { tags: tagsOf('logs') });
    },
    cause: on('other'),
    mend: moved('other', 'own'),
  },
  {
    name: 'the disk is of another cluster',
    says: /has data of cluster staging/,
    before: (blog) => blog.makeDisk('staging', { tags: { ...FILES.tags, 'kubernetes.io/cluster/staging': 'owned' } }),
    cause: on('staging'),
    mend: 'choose',
  },
  {
    name: 'somebody copied the disk before the disaster',
    says: /Somebody copied its data to/,
    async before(blog) {
      await ownDisk(blog);
      await blog.makeSnapshot('moved', 'own');
      await blog.makeDisk('encrypted', { from: 'moved' });
    },
    cause: on('own'),
    mend: 'choose',
  },
  {
    name: 'a newer disk has the tags of the claim too',
    says: /first may have old data: the newer disk/,
    before: twoDisks,
    cause: on('first'),
    mend: moved('first', 'second'),
  },
  {
    name: 'the earlier volume of a claim is unused',
    says: /files is on second, and its earlier volume first is unused/,
    async before(blog) {
      await twoDisks(blog);
      await bindOnDisk(blog, 'first');
    },
    async cause(blog) {
      await blog.remove('PersistentVolumeClaim', 'files');
      await bindOnDisk(blog, 'second');
    },
    mend: 'choose',
  },
  {
    name: 'the claim had another volume until the disaster',
    says: /files is on second, and its volume until the disaster was/,
    async before(blog) {
      await twoDisks(blog);
      await bindOnDisk(blog, 'first');
    },
    cause: moved('first', 'second'),
    mend: 'choose',
  },
  {
    name: 'the manifests give the claim another disk',
    says: /the manifests say that it was on vol-/,
    before: twoDisks,
    manifests: (blog) => [dumped('first', ebs(blog.id('first')))],
    cause: on('second'),
    mend: 'choose',
  },
  {
    name: 'a later dump has the claim on another volume',
    says: /may be the wrong volume: a dump shows/,
    before: (blog) => blog.make(volume('first', `${reservedFor('files')}, ${onPremises('first')}`)),
    manifests: (blog) => [dumped('second', onPremises('second'), blog.start)],
    async cause(blog) {
      await blog.make(claimOn('files', 'first'));
      await blog.volumeOf('files');
    },
    mend: 'choose',
  },
  {
    name: 'the dump says that the volume was made after the incident start',
    says: /its dump says that image was made at/,
    manifests: () => [dumped('image', onPremises('image'), new Date().toISOString())],
    cause: (blog) => bind(blog, 'image', onPremises('image')),
    mend: 'choose',
  },
  {
    name: 'the manifests have a volume of a claim that is not there',
    says: /files is not there, and neither is own, which the manifests have for it/,
    before: ownDisk,
    manifests: (blog) => [dumped('own', ebs(blog.id('own')))],
    cause: nothing,
    mend: on('own'),
  },
  {
    name: 'the claim was put on another volume shortly before the incident start',
    says: /If the incident began before that time/,
    async before(blog) {
      await twoDisks(blog);
      await bindOnDisk(blog, 'second');
    },
    manifests: (blog) => [dumped('first', ebs(blog.id('first')))],
    cause: nothing,
    mend: 'choose',
  },
  {
    name: 'drctl has seen another claim on the disk',
    says: /where drctl has seen claim blog\/logs/,
    before: (blog) => blog.makeDisk('noted', { tags: { 'drctl/last-claim': 'blog/logs' } }),
    cause: on('noted'),
    mend: 'choose',
  },
  {
    name: 'drctl has seen the claim on another disk',
    says: /and drctl has seen it on vol-\w+, which is unused/,
    async before(blog) {
      await blog.makeDisk('noted', { tags: { 'drctl/last-claim': 'blog/files' } });
      await nextSecond();
      await ownDisk(blog);
    },
    cause: on('own'),
    mend: 'choose',
  },
  {
    name: 'Velero has moved some claim to a later disk',
    says: /Velero seems to have restored a claim to/,
    async before(blog) {
      await ownDisk(blog);
      await nextSecond();
      const tags = { ...tagsOf('restore-20270101000000-x7k2p'), 'kubernetes.io/created-for/pvc/namespace': 'velero' };
      await blog.makeDisk('moved', { tags });
    },
    cause: on('own'),
    mend: { flags: (blog) => ['--choose', `blog/files=${blog.id('own')}`] },
  },
  {
    name: 'a volume is new, and nobody said when the disaster began',
    says: /Nobody said when the disaster began/,
    flags: (blog) => ['--choose', `blog/data-db-0=${blog.volume}`],
    cause: nothing,
    mend: { flags: (blog) => ['--incident-start', blog.start] },
  },
  {
    name: 'the disks of a pod are in two zones',
    says: /its disks are in different zones/,
    async before(blog) {
      await withFiles(blog);
      await blog.makeDisk('logs', { tags: tagsOf('logs'), zone: 'eu-central-1b' });
      await blog.make(volume('logs', ebs(blog.id('logs'), inZone('eu-central-1b'))), claimOn('logs', 'logs'));
      await blog.volumeOf('logs');
    },
    cause: (blog) => blog.make(pod('both', ['files', 'logs'])),
    mend: (blog) => blog.remove('Pod', 'both'),
  },
  {
    name: 'another machine has the disk of a pod',
    says: /Pod blog\/reader waits on node .* is attached to i-/,
    before: withFiles,
    async cause(blog) {
      const InstanceId = (await blog.ec2.send(new RunInstancesCommand(OTHER_MACHINE))).Instances?.[0]?.InstanceId;
      await blog.ec2.send(new AttachVolumeCommand({ InstanceId, VolumeId: blog.id('own'), Device: '/dev/sdf' }));
      await blog.make(pod('reader', ['files']));
    },
    mend: (blog) => blog.ec2.send(new DetachVolumeCommand({ VolumeId: blog.id('own') })),
  },
  {
    name: 'somebody has torn the disk of a Ready pod from its machine',
    says: /Pod blog\/reader runs on node .* is not attached there/,
    before: withFiles,
    async cause(blog) {
      await blog.make(pod('reader', ['files']));
      await blog.untilSays('Pod', 'reader', '"phase":"Running"');
      await blog.ec2.send(new DetachVolumeCommand({ VolumeId: blog.id('own'), Force: true }));
    },
    mend: (blog) => blog.remove('Pod', 'reader'),
  },
  {
    name: 'this cluster had the disk before the other one was lost',
    says: /which this cluster had before old was lost/,
    ...standby((blog) => ebs(blog.id('own'))),
  },
  {
    name: 'this cluster had the volume before the other one was lost, and no cloud tells of it',
    says: /is on own, which this cluster had before old was lost/,
    ...standby(() => onPremises('own')),
  },
  {
    name: 'a disk has lost its claim and its volume, like all others',
    says: /was made for claim blog\/files, which is not there/,
    before: ownDisk,
    async cause(blog) {
      const old = await blog.textOf('PersistentVolume', blog.volume);
      const [id = '', zone = ''] = [/vol-\w+/, /eu-central-1[a-c]/].map((pattern) => pattern.exec(old)?.[0]);
      await blog.patch('StatefulSet', 'db', '{spec: {replicas: 0}}');
      await blog.remove('PersistentVolumeClaim', 'data-db-0');
      await blog.remove('PersistentVolume', blog.volume);
      const inClass = 'storageClassName: gp3';
      await blog.make(
        volume('again', `${inClass}, ${ebs(id, inZone(zone))}`),
        claim('data-db-0', `${inClass}, volumeName: again`),
      );
      await blog.patch('StatefulSet', 'db', '{spec: {replicas: 1}}');
    },
    mend: on('own'),
  },
]);

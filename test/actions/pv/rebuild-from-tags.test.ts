import { expect, it } from 'vitest';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { ec2Snapshot, ec2VolumeFor, nodeObject } from '../../inventory/objects.ts';
import type { Ec2Snapshot } from '../../inventory/still-world.ts';
import { changesIn, planIn } from '../planning.ts';

const [USUAL, AUTO] = ['ebs.csi.aws.com', 'ebs.csi.eks.amazonaws.com'];
const CLAIM = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'uploads', namespace: 'shop' },
  spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'disks', resources: { requests: { storage: '1Gi' } } },
};

/** The disk of shop/uploads is left, and nothing else. */
function planWith(manifest: JsonObject, provisioner = USUAL, tags = {}, snapshots: Ec2Snapshot[] = []) {
  const disk = ec2VolumeFor('vol-0', 'uploads');
  const disks = { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: 'disks' }, provisioner };
  const still = {
    objects: [nodeObject(), disks],
    volumes: [{ ...disk, tags: { ...disk.tags, ...tags } }],
    snapshots,
    files: [{ path: '/runbooks/m/all.yaml', text: JSON.stringify(manifest) }],
  };
  const cluster = { uid: 'new-0000', servers: [], hasArgocd: false, lost: ['prod-1'] };
  return planIn(pvRebuild, { namespace: 'shop', manifests: 'm' }, still, { cluster });
}

/** The last volume of the claim had a filesystem, and its disk is gone. */
const EARLIER = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'last' },
  spec: {
    volumeMode: 'Filesystem',
    claimRef: { namespace: 'shop', name: 'uploads' },
    csi: { driver: USUAL, volumeHandle: 'vol-8' },
  },
};

const pod = (claimName: string) => ({ volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] });
const mounting = (kind: string, spec: JsonObject, namespace = 'shop') => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name: 'web', namespace },
  spec,
});

it.each([
  ['Deployment', { template: { spec: pod('uploads') } }],
  ['CronJob', { jobTemplate: { spec: { template: { spec: pod('uploads') } } } }],
])('asks for the manifest of a claim that only a %s names, where its disk is left', async (kind, spec) => {
  expect(await planWith(mounting(kind, spec))).toMatchObject({
    effect: 'blocked',
    next: [expect.stringContaining('add a manifest of that claim'), expect.anything()],
  });
});

it.each([
  ['has no disk', 'cache', 'shop'],
  ['is of another namespace', 'uploads', 'blog'],
])('does not ask about a mounted claim that %s', async (_, claim, namespace) => {
  const planned = await planWith(mounting('Deployment', { template: { spec: pod(claim) } }, namespace));
  expect(planned.effect).toBe('satisfied');
});

it.each([
  [AUTO, {}, true],
  [AUTO, { 'eks:eks-cluster-name': 'prod-1' }, true],
  [USUAL, {}, false],
])('a volume of %s over a disk with %j gets the command that tags it: %s', async (driver, tags, isSaid) => {
  const planned = await planWith(CLAIM, driver, tags);
  expect(planned.effect).toBe('changes');
  expect(JSON.stringify(planned).includes('create-tags --resources vol-0 --tags Key=eks:eks-cluster-name')).toBe(
    isSaid,
  );
});

it.each<[string, JsonObject, string]>([
  [
    'of the snapshot that the disk was made from',
    { sourceVolumeMode: 'Block', source: { snapshotHandle: 'snap-1' } },
    'Block',
  ],
  ['that was taken of the disk', { sourceVolumeMode: 'Block', source: { volumeHandle: 'vol-0' } }, 'Block'],
  ['of another disk', { sourceVolumeMode: 'Block', source: { volumeHandle: 'vol-9' } }, 'Filesystem'],
  ['of a filesystem', { sourceVolumeMode: 'Filesystem', source: { snapshotHandle: 'snap-1' } }, 'Filesystem'],
])('fact 9: the manifests have an earlier volume with a filesystem, and a content %s', async (_, spec, volumeMode) => {
  const content = {
    apiVersion: 'snapshot.storage.k8s.io/v1',
    kind: 'VolumeSnapshotContent',
    metadata: { name: 'c' },
    spec,
  };
  const disks = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'disks' },
    provisioner: USUAL,
  };
  const still = {
    objects: [nodeObject(), disks],
    volumes: [{ ...ec2VolumeFor('vol-0', 'uploads'), snapshotId: 'snap-1' }],
    files: [CLAIM, EARLIER, content].map((one, at) => ({ path: `/runbooks/m/${at}.yaml`, text: JSON.stringify(one) })),
  };
  const choices = { 'shop/uploads': 'vol-0' };
  const [made] = changesIn(await planIn(pvRebuild, { namespace: 'shop', manifests: 'm' }, still, { choices }));
  expect(made?.after).toMatchObject({ spec: { volumeMode } });
});

it.each([
  ['xfs', { volumeMode: 'Filesystem', csi: { fsType: 'xfs' } }],
  ['block', { volumeMode: 'Block' }],
])('the note that a disk was used as %s goes before its claim and its class', async (usedAs, spec) => {
  const tags = { 'drctl/used-as': usedAs };
  expect(changesIn(await planWith(CLAIM, USUAL, tags))).toMatchObject([{ after: { spec } }]);
  const ofSnapshot = await planWith(CLAIM, USUAL, {}, [ec2Snapshot('snap-1', 'vol-0', { tags })]);
  expect(changesIn(ofSnapshot)).toMatchObject([{ after: { spec } }]);
});

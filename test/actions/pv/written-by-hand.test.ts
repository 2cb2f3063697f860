import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import {
  claimObject,
  ec2Snapshot,
  ec2Volume,
  ec2VolumeFor,
  namespaceObject,
  nodeObject,
  pvObject,
} from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const IMPACT = { impactAt: '2026-11-20T10:00:00Z' };
const STEP = { namespace: 'shop', manifests: 'm' };
const CLASSES = Object.entries({ gp3: 'ext4', big: 'xfs' }).map(([name, type]): KubeObject => ({
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name, annotations: { 'storageclass.kubernetes.io/is-default-class': String(name === 'gp3') } },
  provisioner: 'ebs.csi.aws.com',
  parameters: { 'csi.storage.k8s.io/fstype': type },
}));
const objects = [nodeObject(), ...CLASSES];

const filesOf = (...all: object[]) => [
  { path: '/runbooks/m/a.yaml', text: all.map((one) => JSON.stringify(one)).join('\n---\n') },
];
const claim = (spec: object, annotations = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'home', annotations },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } }, ...spec },
});
/** As in Git: the volume names no claim, and the claim names the volume. */
const staticOf = (storageClassName: string) =>
  filesOf(claim({ storageClassName, volumeName: 'homes' }), {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'homes' },
    spec: { storageClassName, csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0a1', fsType: 'xfs' } },
  });

it('the snapshot of a static volume is found by the manifests', async () => {
  const snapshots = [ec2Snapshot('snap-1', 'vol-0a1', { startTime: '2026-11-20T03:00:00Z', tags: {} })];
  const planned = await planIn(ebsRestore, STEP, { objects, snapshots, files: staticOf('') }, IMPACT);
  expect(changesIn(planned)).toMatchObject([{ body: { snapshotId: 'snap-1' } }]);
});

it.each(['', 'gp3', 'manual'])('its new disk keeps the filesystem of the old one: class "%s"', async (name) => {
  const volumes = [ec2VolumeFor('vol-0b2', 'home', { snapshotId: 'snap-1' })];
  const choices = { 'shop/home': 'vol-0b2' };
  const planned = await planIn(pvRebuild, STEP, { objects, volumes, files: staticOf(name) }, { choices });
  expect(changesIn(planned)).toMatchObject([
    {
      after: { spec: { storageClassName: name, csi: { volumeHandle: 'vol-0b2', fsType: 'xfs' } } },
    },
  ]);
});

it('without a class and without such a manifest, nobody guesses the filesystem', async () => {
  const still = { objects, volumes: [ec2VolumeFor('vol-0', 'home')], files: filesOf(claim({ storageClassName: '' })) };
  expect(blockedBecause(await planIn(pvRebuild, STEP, still))).toContain('which filesystem shop/home has');
});

it('the old annotation names the class of a claim', async () => {
  const files = filesOf(claim({}, { 'volume.beta.kubernetes.io/storage-class': 'big' }));
  const planned = await planIn(pvRebuild, STEP, { objects, volumes: [ec2VolumeFor('vol-0', 'home')], files });
  expect(changesIn(planned)).toMatchObject([{ after: { spec: { storageClassName: 'big', csi: { fsType: 'xfs' } } } }]);
});

it('a snapshot from after the incident start is offered, where its disk is gone', async () => {
  const late = ec2VolumeFor('vol-0', 'home', { createTime: '2026-11-20T10:30:00Z' });
  const still = {
    objects,
    snapshots: [ec2Snapshot('snap-1', 'vol-0', { tags: late.tags })],
    files: filesOf(claim({})),
  };
  expect(await planIn(ebsRestore, STEP, still, IMPACT)).toMatchObject({
    effect: 'blocked',
    next: [expect.stringContaining('--choose shop/home=snap-1')],
  });
  expect((await planIn(ebsRestore, STEP, { ...still, volumes: [late] }, IMPACT)).effect).toBe('satisfied');
});

it.each([
  [1, /patch pv pv-new pv-of-1 /],
  [9, /namespace=="shop".*xargs/],
])('before advice that stops a set, the disks of its %i other members are kept', async (members, command) => {
  const others = Array.from({ length: members }, (_, at) =>
    pvObject({
      name: `pv-of-${at + 1}`,
      claim: `shop/data-kafka-${at + 1}`,
      handle: `vol-${at + 1}`,
      phase: 'Bound',
      policy: 'Delete',
    }),
  );
  const on = pvObject({ name: 'pv-new', handle: 'vol-new', uid: 'new-uid', phase: 'Bound', policy: 'Delete' });
  const found = await planIn(
    pvRebind,
    { namespace: 'shop', claims: ['data-kafka-0'], newClaims: 'replace', choose: { 'data-kafka-0': 'pv-0' } },
    {
      objects: [
        namespaceObject(),
        nodeObject(),
        pvObject({ policy: 'Retain' }),
        on,
        claimObject({ volumeName: 'pv-new' }),
        ...others,
      ],
      volumes: [ec2Volume(), ec2Volume('vol-new', { createTime: '2026-11-01T00:00:00.000Z' })],
    },
    IMPACT,
  );
  const [before] = ('next' in found ? found.next : []).join('\n').split('--replicas=0');
  expect(before).toMatch(command);
});

it('before advice to free a disk from another claim, that disk is kept', async () => {
  const taken = pvObject({ claim: 'rescue/look', phase: 'Bound', policy: 'Delete' });
  const still = { objects: [namespaceObject(), nodeObject(), taken], volumes: [ec2VolumeFor('vol-0', 'home')] };
  const found = await planIn(pvRebind, { namespace: 'shop', claims: ['home'] }, still, IMPACT);
  expect(('next' in found ? found.next : []).join('\n')).toMatch(/patch pv pv-0 .*once that claim is gone/s);
});

const ebs = (volumeHandle: string, more = {}) => ({ csi: { driver: 'ebs.csi.aws.com', volumeHandle, ...more } });
const gce = (more = {}) => ({ gcePersistentDisk: { pdName: 'home', ...more } });

it.each([
  [ebs('vol-0', { volumeAttributes: { partition: '1' } }), ebs('vol-0'), 'ext4 on partition 1'],
  [{ awsElasticBlockStore: { volumeID: 'vol-0', partition: 2 } }, ebs('vol-0'), 'ext4 on partition 2'],
  [gce({ partition: 1 }), gce(), 'ext4 on partition 1'],
  [gce({ fsType: 'xfs' }), gce(), 'xfs'],
  [{ ...gce(), volumeMode: 'Block' }, { ...gce(), accessModes: ['ReadWriteMany'] }, 'Block'],
  [{ ...gce(), volumeMode: 'Block' }, gce({ pdName: 'restored' }), 'Block'],
  [ebs('vol-gone', { fsType: 'xfs' }), ebs('vol-0'), 'xfs'],
])('a volume that was dumped as %j is not used as %j', async (was, is, format) => {
  const [before, after] = ['2026-01-01T00:00:00Z', '2026-11-20T10:30:00Z'];
  const volume = (source: object, creationTimestamp: string, phase: string): KubeObject => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: phase.toLowerCase(), creationTimestamp },
    spec: { ...source, claimRef: { namespace: 'shop', name: 'home' } },
    status: { phase },
  });
  const still = {
    objects: [...objects, namespaceObject(), volume(is, after, 'Available')],
    volumes: 'csi' in is ? [ec2VolumeFor('vol-0', 'home', { snapshotId: 'snap-1', createTime: after })] : [],
    files: filesOf(claim({}), volume(was, before, 'Bound')),
  };
  expect(JSON.stringify(await planIn(pvRebind, STEP, still, IMPACT))).toContain(`the manifests say ${format}.`);
});

import { describe, expect, it } from 'vitest';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { Situation } from '../../../src/model/action.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, ec2Snapshot, ec2Volume, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';
import type { Ec2Volume } from '../../inventory/still-world.ts';

const LOST = 'data-kafka-0';
const OLD_PV = { 'kubernetes.io/created-for/pv/name': 'pvc-1' };

function classObject(name: string, more: Record<string, unknown> = {}): KubeObject {
  const metadata = { name, annotations: { 'storageclass.kubernetes.io/is-default-class': String(name === 'gp3') } };
  return { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata, provisioner: 'ebs.csi.aws.com', ...more };
}

interface World {
  disks?: readonly Ec2Volume[];
  snapshots?: readonly ReturnType<typeof ec2Snapshot>[];
  objects?: readonly KubeObject[];
  /** Of the claim's manifest. */
  spec?: Record<string, unknown>;
  manifests?: readonly KubeObject[];
  situation?: Partial<Situation>;
}

function planFor({
  disks = [ec2VolumeFor('vol-0', LOST)],
  objects = [],
  spec,
  manifests = [],
  snapshots = [],
  situation,
}: World) {
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: LOST },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } }, ...spec },
  };
  const text = [claim, ...manifests].map((one) => JSON.stringify(one)).join('\n---\n');
  return planIn(
    pvRebuild,
    { namespace: 'shop', manifests: 'm' },
    {
      objects: [nodeObject(), classObject('gp3'), ...objects],
      volumes: disks,
      snapshots,
      files: [{ path: '/runbooks/m/a.yaml', text }],
    },
    situation,
  );
}

describe('pv/rebuild: a disk whose PersistentVolume is gone', () => {
  it('gets one again, of its old name, kept and reserved for its claim', async () => {
    const disk = ec2VolumeFor('vol-0', LOST);
    const [made, ...more] = changesIn(await planFor({ disks: [{ ...disk, tags: { ...disk.tags, ...OLD_PV } }] }));
    expect(more).toEqual([]);
    expect(made).toMatchObject({ kind: 'kube/create', risk: 'safe', object: { name: 'pvc-1' } });
    expect(made?.after).toMatchObject({
      spec: {
        capacity: { storage: '10Gi' },
        volumeMode: 'Filesystem',
        persistentVolumeReclaimPolicy: 'Retain',
        storageClassName: 'gp3',
        claimRef: { namespace: 'shop', name: LOST },
        csi: { driver: 'ebs.csi.aws.com', volumeHandle: 'vol-0', fsType: 'ext4' },
      },
    });
    expect(JSON.stringify(made?.after)).not.toContain('"uid"');
  });

  it('takes filesystem, mount options and driver from the class of the claim', async () => {
    const fast = classObject('fast', {
      provisioner: 'kubernetes.io/aws-ebs',
      parameters: { fsType: 'xfs' },
      mountOptions: ['noatime'],
    });
    const [made] = changesIn(await planFor({ objects: [fast], spec: { storageClassName: 'fast' } }));
    expect(made?.after).toMatchObject({
      spec: { mountOptions: ['noatime'], csi: { driver: 'ebs.csi.aws.com', fsType: 'xfs' } },
    });
  });

  it('leaves a block device without a filesystem', async () => {
    const [made] = changesIn(await planFor({ spec: { volumeMode: 'Block' } }));
    expect(made?.after).toMatchObject({ spec: { volumeMode: 'Block', csi: { volumeHandle: 'vol-0' } } });
    expect(JSON.stringify(made?.after)).not.toContain('fsType');
  });

  it('takes another name where somebody else has the old one', async () => {
    const disk = ec2VolumeFor('vol-0', LOST);
    const other = pvObject({ name: 'pvc-1', claim: 'blog/data', handle: 'vol-9', phase: 'Bound' });
    const disks = [{ ...disk, tags: { ...disk.tags, ...OLD_PV } }];
    expect(changesIn(await planFor({ disks, objects: [other] }))).toMatchObject([{ object: { name: 'vol-0' } }]);
  });

  it('is as a dump has it, without its dead claim and never to be deleted', async () => {
    const dump = pvObject({ name: 'from-dump', policy: 'Delete', storageClass: 'gone', boundByController: true });
    const [made] = changesIn(await planFor({ manifests: [dump] }));
    expect(made?.after).toMatchObject({
      metadata: { name: 'from-dump' },
      spec: { storageClassName: 'gone', persistentVolumeReclaimPolicy: 'Retain', claimRef: { name: LOST } },
    });
    expect(JSON.stringify(made?.after)).not.toMatch(/old-uid|bound-by-controller/);
  });

  it('is not being deleted, though it was when it was dumped', async () => {
    const dump = pvObject({ name: 'from-dump' });
    const metadata = {
      ...dump.metadata,
      deletionTimestamp: '2026-11-20T10:00:00Z',
      finalizers: ['kubernetes.io/pv-protection'],
    };
    const [made] = changesIn(await planFor({ manifests: [{ ...dump, metadata }] }));
    expect(made?.after).toMatchObject({ metadata: { name: 'from-dump' } });
    expect(JSON.stringify(made?.after)).not.toContain('deletionTimestamp');
  });

  it('needs no cloud for a dump of another driver', async () => {
    const dump = pvObject({ name: 'nfs-0', driver: 'nfs.csi.k8s.io', handle: 'server/share#0' });
    expect(changesIn(await planFor({ disks: [], manifests: [dump] }))).toMatchObject([{ object: { name: 'nfs-0' } }]);
  });
});

describe('pv/rebuild: what it leaves alone', () => {
  const nothing = { effect: 'satisfied' };

  it('a claim that has a PersistentVolume, whatever else has its tags', async () => {
    expect(await planFor({ objects: [pvObject({ handle: 'vol-0' })] })).toMatchObject(nothing);
    const disks = [ec2VolumeFor('vol-0', LOST), ec2VolumeFor('vol-1', LOST)];
    expect(await planFor({ disks, objects: [pvObject({ handle: 'vol-0' })] })).toMatchObject(nothing);
  });

  it('two disks of one claim, until a person says which', async () => {
    const disks = [ec2VolumeFor('vol-0', LOST), ec2VolumeFor('vol-1', LOST)];
    expect(await planFor({ disks })).toMatchObject(nothing);
    const situation = { choices: { [`shop/${LOST}`]: 'vol-1' } };
    expect(changesIn(await planFor({ disks, situation }))).toMatchObject([{ object: { name: 'vol-1' } }]);
  });

  it('a copy, until a person says that it is right', async () => {
    const disks = [ec2VolumeFor('vol-0', LOST, { snapshotId: 'snap-1' })];
    expect(await planFor({ disks })).toMatchObject(nothing);
    const situation = { choices: { [`shop/${LOST}`]: 'vol-0' } };
    expect(changesIn(await planFor({ disks, situation }))).toHaveLength(1);
  });

  it('a disk that was made empty since the disaster', async () => {
    const disks = [ec2VolumeFor('vol-0', LOST, { createTime: '2026-11-20T11:00:00Z' })];
    expect(await planFor({ disks, situation: { impactAt: '2026-11-20T10:00:00Z' } })).toMatchObject(nothing);
  });

  it('a dump of a disk that EC2 does not have', async () => {
    expect(await planFor({ disks: [], manifests: [pvObject({ name: 'dead', handle: 'vol-dead' })] })).toMatchObject(
      nothing,
    );
  });
});

describe('pv/rebuild: disks that may be of somebody else', () => {
  it('makes nothing over a disk that a strange machine uses', async () => {
    const attachments = [{ instance: 'i-0strange', state: 'attached' }];
    const text = blockedBecause(
      await planFor({ disks: [ec2VolumeFor('vol-0', LOST, { state: 'in-use', attachments })] }),
    );
    expect(text).toContain('vol-0 is in use by i-0strange');
    expect(text).toContain('aws ec2 detach-volume --volume-id vol-0');
  });

  it('asks where a dump and the tags name two volumes', async () => {
    const manifests = [pvObject({ name: 'from-dump', handle: 'vol-1' })];
    const disks = [ec2VolumeFor('vol-0', LOST), ec2VolumeFor('vol-1', 'data-other')];
    const text = blockedBecause(await planFor({ disks, manifests }));
    expect(text).toContain(`--choose shop/${LOST}=vol-0`);
    expect(text).toContain(`--choose shop/${LOST}=vol-1`);
    const situation = { choices: { [`shop/${LOST}`]: 'vol-1' } };
    expect(changesIn(await planFor({ disks, manifests, situation }))).toMatchObject([
      { object: { name: 'from-dump' } },
    ]);
  });

  it('takes any free disk that a person names, also one without a tag', async () => {
    const disks = [{ ...ec2VolumeFor('vol-7', 'data-old-name'), tags: {} }];
    const situation = { choices: { [`shop/${LOST}`]: 'vol-7' } };
    expect(changesIn(await planFor({ disks, situation }))).toHaveLength(1);
    const used = pvObject({ name: 'pv-7', claim: 'shop/other', handle: 'vol-7', phase: 'Bound' });
    expect(await planFor({ disks, situation, objects: [used] })).toMatchObject({ effect: 'satisfied' });
    // also one that is in use in another namespace
    const theirs = pvObject({ name: 'pv-7', claim: 'blog/data', handle: 'vol-7', phase: 'Bound' });
    expect(await planFor({ disks, situation, objects: [theirs] })).toMatchObject({ effect: 'satisfied' });
  });

  it('makes each share of a dump, where they have one handle', async () => {
    const share = { driver: 'efs.csi.aws.com', handle: 'fs-1' };
    const there = pvObject({ name: 'efs-0', claim: 'shop/data-there', ...share, phase: 'Bound' });
    const manifests = [pvObject({ name: 'efs-1', ...share })];
    expect(changesIn(await planFor({ disks: [], objects: [there], manifests }))).toHaveLength(1);
  });
});

describe('pv/rebuild: what nobody says is asked', () => {
  const disk = ec2VolumeFor('vol-0', LOST);
  const disks = [{ ...disk, tags: { ...disk.tags, KubernetesCluster: 'prod-old' } }];
  const cluster = { uid: 'u', servers: [], hasArgocd: true };

  it('whether this cluster takes the place of the one that a disk names', async () => {
    const text = blockedBecause(await planFor({ disks }));
    expect(text).toContain('cluster prod-old');
    expect(text).toContain('--lost-cluster prod-old');
    const told = { cluster: { ...cluster, lost: ['prod-old'] } };
    expect(changesIn(await planFor({ disks, situation: told }))).toHaveLength(1);
    const pinned = { ...cluster, eksArn: 'arn:aws:eks:eu-west-1:1:cluster/prod-new' };
    expect(blockedBecause(await planFor({ disks, situation: { cluster: pinned } }))).toContain('prod-old');
    const manifests = [pvObject({ name: 'from-dump' })];
    expect(blockedBecause(await planFor({ disks, manifests, situation: { cluster: pinned } }))).toContain('prod-old');
    const other = { cluster: { ...cluster, lost: ['staging'] } };
    expect(blockedBecause(await planFor({ disks, situation: other }))).toContain('prod-old');
  });

  it('but not for the disk of another cluster, where the lost one has a snapshot of the claim, or a person names one', async () => {
    const situation = { cluster: { ...cluster, lost: ['prod'] } };
    expect(blockedBecause(await planFor({ disks, situation }))).toContain('only if prod was a mistake');
    const ofBoth = [
      { ...disk, tags: { ...disk.tags, KubernetesCluster: 'prod-old', 'kubernetes.io/cluster/prod': 'owned' } },
    ];
    expect(blockedBecause(await planFor({ disks: ofBoth, situation }))).not.toContain('and not of prod');
    const snapshots = [ec2Snapshot('snap-1', 'vol-gone', { tags: { ...disk.tags, KubernetesCluster: 'prod' } })];
    expect(await planFor({ disks, snapshots, situation })).toMatchObject({ effect: 'satisfied' });
    const choices = { [`shop/${LOST}`]: 'snap-2' };
    expect(await planFor({ disks, situation: { ...situation, choices } })).toMatchObject({ effect: 'satisfied' });
  });

  it('asks where that cluster is said to be lost, and a machine still uses another disk of it', async () => {
    const ofLost = (id: string, name: string, more: object = {}): Ec2Volume => {
      const disk = ec2VolumeFor(id, name, more);
      return { ...disk, tags: { ...disk.tags, KubernetesCluster: 'prod-old' } };
    };
    const used = ofLost('vol-7', 'books', { state: 'in-use', attachments: [{ instance: 'i-77', state: 'attached' }] });
    const disks = [ofLost('vol-0', LOST), used];
    const situation = { cluster: { uid: 'u', servers: [], hasArgocd: false, lost: ['prod-old'] } };
    const planned = await planFor({ disks, situation });
    expect(blockedBecause(planned)).toContain('cluster prod-old may not be lost');
    const [guard] = planned.effect === 'blocked' ? (planned.guards ?? []) : [];
    const overrides = guard ? [{ guard: 'lives:prod-old', evidence: guard.evidence }] : [];
    expect((await planFor({ disks, situation: { ...situation, overrides } })).effect).toBe('changes');
  });

  it('which class says how a disk is used', async () => {
    expect(blockedBecause(await planFor({ spec: { storageClassName: 'fast' } }))).toContain('no such StorageClass');
    const local = classObject('local', { provisioner: 'rancher.io/local-path' });
    const foreign = await planFor({ objects: [local], spec: { storageClassName: 'local' } });
    expect(blockedBecause(foreign)).toContain('rancher.io/local-path');
  });

  it('whether a claim has a filesystem that only its name is known of', async () => {
    const still = { objects: [classObject('gp3')], volumes: [disk] };
    const input = { namespace: 'shop', claims: [LOST] };
    expect(blockedBecause(await planIn(pvRebuild, input, still))).toContain(
      'whether shop/data-kafka-0 has a filesystem',
    );
    const withLive = (phase: string, volumeName?: string) =>
      planIn(pvRebuild, input, { ...still, objects: [...still.objects, claimObject({ phase, volumeName })] });
    // it had its volume, and finds it again only under the name that it asks for
    expect(changesIn(await withLive('Lost', 'pvc-asked'))).toMatchObject([{ object: { name: 'pvc-asked' } }]);
    // written since, perhaps by somebody who did not know: a block device would be formatted
    expect(blockedBecause(await withLive('Pending'))).toContain('has a filesystem');
  });
});

it('warns in a note, which no screen leaves out, that a disk may be of another cluster', async () => {
  const situation = { cluster: { uid: 'u', servers: [], hasArgocd: false } };
  expect(await planFor({ situation })).toMatchObject({ mind: expect.stringContaining('would be written over') });
});

it.each([
  [
    'its disk names another claim',
    [ec2VolumeFor('vol-0', LOST, {}, { 'drctl/last-claim': 'blog/data' })],
    'claim blog/data',
  ],
  [
    'another disk names the claim',
    [ec2VolumeFor('vol-0', LOST), ec2Volume('vol-7', { tags: { 'drctl/last-claim': `shop/${LOST}` } })],
    'seen it on vol-7',
  ],
])('makes no PersistentVolume where the note on %s', async (_, disks, text) => {
  expect(blockedBecause(await planFor({ disks }))).toContain(text);
});

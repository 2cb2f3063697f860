import { describe, expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2Volume, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const gp3 = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'gp3' },
  provisioner: 'ebs.csi.aws.com',
};
const around = [namespaceObject(), nodeObject(), gp3];
const claim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'repos' },
  spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3', resources: { requests: { storage: '10Gi' } } },
};
const files = [{ path: '/runbooks/m/a.yaml', text: JSON.stringify(claim) }];
const given = { namespace: 'shop', manifests: 'm' };

describe('a disk with the tags of another cluster, under a PersistentVolume from a dump of that cluster', () => {
  const [OLD, START, LATE] = ['2026-03-01T00:00:00Z', '2026-11-20T10:00:00Z', '2026-11-20T11:00:00Z'];
  const tagsOf = (cluster: string, pv: string) => ({
    [`kubernetes.io/cluster/${cluster}`]: 'owned',
    'kubernetes.io/created-for/pv/name': pv,
  });
  const writtenAt = (creationTimestamp: string, pv: KubeObject) => ({
    ...pv,
    metadata: { ...pv.metadata, creationTimestamp },
  });
  const own = writtenAt(OLD, pvObject({ name: 'pv-own', handle: 'vol-own', claim: 'misc/db', phase: 'Bound' }));
  const volumes = [
    ec2VolumeFor('vol-0', 'repos', { createTime: OLD }, tagsOf('prod', 'pv-0')),
    ec2Volume('vol-own', { createTime: OLD, tags: tagsOf('staging', 'pv-own') }),
  ];
  const dumped = pvObject({ claim: 'shop/repos', uid: undefined, phase: 'Available' });
  const cluster = { uid: 'u', servers: [], hasArgocd: true };
  const STOPPED = { effect: 'blocked', guards: [{ name: 'cluster-tag', object: 'prod' }] };

  it.each([
    ['with an incident start', { impactAt: START }],
    ['without one', {}],
    [
      'on a cluster with an ARN',
      { impactAt: START, cluster: { ...cluster, eksArn: 'arn:aws:eks:r:1:cluster/staging' } },
    ],
  ])('pv/rebind stops, %s', async (_, told) => {
    const objects = [...around, own, writtenAt(LATE, dumped)];
    expect(await planIn(pvRebind, given, { objects, volumes, files }, told)).toMatchObject(STOPPED);
  });

  it.each([
    ['this cluster has made a disk of its own', own],
    ['all its PersistentVolumes are younger than their disks', writtenAt('2026-10-01T00:00:00Z', own)],
  ])('pv/rebind stops at one of before the incident start that no claim has had, where %s', async (_, other) => {
    const still = { objects: [...around, other, dumped], volumes, files };
    expect(await planIn(pvRebind, given, still, { impactAt: START })).toMatchObject(STOPPED);
  });

  it('pv/rebind goes on where that cluster is lost, and not because the volume is Released', async () => {
    const still = (pv: KubeObject) => ({ objects: [...around, own, pv], volumes, files });
    const lost = { impactAt: START, cluster: { ...cluster, lost: ['prod'] } };
    expect((await planIn(pvRebind, given, still(writtenAt(LATE, dumped)), lost)).effect).toBe('changes');
    const used = pvObject({ claim: 'shop/repos', phaseSince: '2026-11-20T10:01:00Z' });
    expect(await planIn(pvRebind, given, still(used), { impactAt: START })).toMatchObject(STOPPED);
  });

  it.each([
    ['pv-0', 'blocked'],
    ['vol-0', 'changes'],
  ])('a person has chosen %s', async (choice, effect) => {
    const still = { objects: [...around, own, dumped], volumes, files };
    expect((await planIn(pvRebind, given, still, { choices: { 'shop/repos': choice } })).effect).toBe(effect);
  });

  it('a new cluster without disks of its own takes only those of the lost one', async () => {
    const [told, still] = [
      { cluster: { ...cluster, lost: ['old'] } },
      { objects: [...around, dumped], volumes, files },
    ];
    expect(await planIn(pvRebind, given, still, told)).toMatchObject(STOPPED);
  });

  it.each([
    ['nothing', {}, STOPPED],
    ['the volume of the dump', { choices: { 'shop/repos': 'pv-0' } }, STOPPED],
    ['the disk', { choices: { 'shop/repos': 'vol-0' } }, { effect: 'changes' }],
    ['the lost cluster', { cluster: { ...cluster, lost: ['prod'] } }, { effect: 'changes' }],
  ])('pv/rebuild on a cluster without disks, where a person has named %s', async (_, told, planned) => {
    const dump = { path: '/runbooks/m/pv.yaml', text: JSON.stringify(writtenAt(OLD, dumped)) };
    const still = { objects: around, volumes, files: [...files, dump] };
    expect(await planIn(pvRebuild, given, still, { impactAt: START, ...told })).toMatchObject(planned);
  });

  it('kube/apply stops before it makes a claim that a free volume on it would get', async () => {
    const free = pvObject({ claim: undefined, phase: 'Available' });
    const step = { path: 'm', namespace: 'shop', allow: ['PersistentVolumeClaim'] };
    expect(await planIn(kubeApply, step, { objects: [...around, own, free], volumes, files })).toMatchObject(STOPPED);
  });

  it('kube/apply stops before it makes the PersistentVolume, or a claim for it', async () => {
    const pv = [{ path: '/runbooks/m/pv.yaml', text: JSON.stringify(dumped) }];
    const step = { path: 'm', namespace: 'shop', allow: ['PersistentVolume', 'PersistentVolumeClaim'] };
    expect(await planIn(kubeApply, step, { objects: [...around, own], volumes, files: pv })).toMatchObject(STOPPED);
    expect(await planIn(kubeApply, step, { objects: [...around, own, dumped], volumes, files })).toMatchObject(STOPPED);
  });
});

it.each([
  ['Bound', 'Delete', 'ebs.csi.aws.com', [{ name: 'two-volumes', overridable: false }]],
  ['Released', 'Delete', 'rbd.csi.ceph.com', [{ name: 'two-volumes', overridable: false }]],
  ['Bound', 'Retain', 'ebs.csi.aws.com', [{ name: 'two-volumes', overridable: true }]],
  ['Released', 'Retain', 'ebs.csi.aws.com', undefined],
  ['Bound', 'Retain', 'efs.csi.aws.com', undefined],
] as const)(
  'kube/apply and a second PersistentVolume beside one that is %s, with %s, of %s',
  async (phase, policy, driver, guards) => {
    const second = pvObject({ name: 'second', claim: 'shop/repos', driver });
    const still = {
      objects: [...around, pvObject({ claim: 'old/repos', phase, policy, driver })],
      volumes: [ec2VolumeFor('vol-0', 'repos')],
      files: [{ path: '/runbooks/m/pv.yaml', text: JSON.stringify(second) }],
    };
    const planned = await planIn(kubeApply, { path: 'm', allow: ['PersistentVolume'] }, still);
    expect(planned).toMatchObject(guards ? { effect: 'blocked', guards } : { effect: 'changes' });
  },
);

it('kube/apply stops before it makes two PersistentVolumes on one disk', async () => {
  const text = ['a', 'b'].map((name) => JSON.stringify(pvObject({ name, claim: `shop/${name}` }))).join('\n---\n');
  const still = {
    objects: around,
    volumes: [ec2VolumeFor('vol-0', 'a')],
    files: [{ path: '/runbooks/m/pv.yaml', text }],
  };
  const planned = await planIn(kubeApply, { path: 'm', allow: ['PersistentVolume'] }, still);
  expect(blockedBecause(planned)).toContain('PersistentVolume b would be on the same disk as a. The pods');
});

it.each([
  ['has a cluster tag', { 'kubernetes.io/cluster/prod': 'owned' }, {}, 'blocked'],
  ['has one, and a person has chosen', { 'kubernetes.io/cluster/prod': 'owned' }, { 'shop/repos': 'vol-0' }, 'changes'],
  ['has none either', {}, {}, 'changes'],
])('pv/rebuild and a disk without a cluster tag, where its neighbour %s', async (_, tags, choices, effect) => {
  const neighbour = pvObject({ name: 'pv-1', handle: 'vol-1', claim: 'shop/logs' });
  const volumes = [ec2VolumeFor('vol-0', 'repos'), ec2VolumeFor('vol-1', 'logs', {}, tags)];
  const planned = await planIn(pvRebuild, given, { objects: [...around, neighbour], volumes, files }, { choices });
  expect(planned).toMatchObject({ effect, ...(effect === 'blocked' && { guards: [{ name: 'no-cluster-tag' }] }) });
});

it('pv/rebuild leaves out a namespace that the manifest of a PersistentVolume has', async () => {
  const dump = pvObject({ claim: 'shop/repos' });
  const text = JSON.stringify({ ...dump, metadata: { ...dump.metadata, namespace: 'shop' } });
  const still = {
    objects: around,
    volumes: [ec2VolumeFor('vol-0', 'repos')],
    files: [...files, { path: '/runbooks/m/pv.yaml', text }],
  };
  const made = changesIn(await planIn(pvRebuild, given, still)).map(({ object }) => [object.name, object.namespace]);
  expect(made).toEqual([['pv-0', undefined]]);
});

it('pv/rebind names a choice for an unknown claim, also where no manifest has a claim', async () => {
  const other = [{ path: '/runbooks/m/a.yaml', text: JSON.stringify(namespaceObject()) }];
  const still = {
    objects: [...around, pvObject({ claim: 'shop/old-0' })],
    volumes: [ec2VolumeFor('vol-0', 'old-0')],
    files: other,
  };
  const planned = await planIn(pvRebind, given, still, { choices: { 'shop/new-0': 'pv-0' } });
  expect(blockedBecause(planned)).toMatch(/--choose names new-0[^]*add a manifest of that claim/);
});

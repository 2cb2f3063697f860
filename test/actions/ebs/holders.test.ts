import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { prove } from '../../../src/proof/index.ts';
import { make } from '../../consequences/objects.ts';
import { claimObject, ec2Snapshot, ec2Volume, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import { type Ec2Volume, stillWorld } from '../../inventory/still-world.ts';
import { overriding } from '../argocd/hub.ts';
import { blockedBecause, planIn } from '../planning.ts';

const impactAt = '2026-11-20T10:00:00Z';
const dumpOf = (...names: string[]) =>
  names.map((name) => ({
    path: `/runbooks/m/${name}.yaml`,
    text: JSON.stringify(make(`v1 PersistentVolumeClaim shop/${name}`, { spec: { volumeName: `pvc-${name}` } })),
  }));
const plan = (names: string[], volumes: Ec2Volume[]) =>
  planIn(
    ebsRestore,
    { namespace: 'shop', manifests: 'm' },
    { objects: [nodeObject()], files: dumpOf(...names), volumes },
    { impactAt },
  );

it('finds disks that have only the name of their PersistentVolume, and offers them in one command', async () => {
  const volumes = ['a', 'b'].map((name) => ec2Volume(`vol-${name}`, { tags: { CSIVolumeName: `pvc-${name}` } }));
  expect(blockedBecause(await plan(['a', 'b'], volumes))).toContain('--choose shop/a=vol-a --choose shop/b=vol-b');
});

it.each([
  ['that volume', { CSIVolumeName: 'pvc-a' }, 'satisfied'],
  ['no volume', {}, 'satisfied'],
  ['another volume', { CSIVolumeName: 'pvc-earlier' }, 'blocked'],
])('the dump of a claim names a volume, and the tags of its only disk name %s', async (_, tags, effect) => {
  const volumes = [ec2VolumeFor('vol-a', 'a', {}, tags)];
  expect(await plan(['a'], volumes)).toMatchObject({ effect });

  const pv = pvObject({ name: 'by-hand', claim: 'shop/a', uid: 'new-uid', phase: 'Bound', handle: 'vol-a' });
  const made = { ...pv, metadata: { ...pv.metadata, creationTimestamp: '2026-11-20T11:00:00Z' } };
  const objects = [nodeObject(), made, claimObject({ name: 'a', volumeName: 'by-hand' })];
  const places = [{ endpoint: 'cluster', namespace: 'shop' }] as const;
  const world = stillWorld({ objects, volumes, files: dumpOf('a') });
  const findings = await prove({ places, manifests: ['/runbooks/m'], since: impactAt }, world);
  expect(findings.some(({ text }) => text.includes('the manifests say that it was on pvc-a'))).toBe(
    effect === 'blocked',
  );
});

it('offers the snapshot of the lost cluster, where a dump names the disk of another cluster', async () => {
  const theirs = ec2VolumeFor('vol-0', 'a', {}, { KubernetesCluster: 'staging' });
  const snapshots = [
    ec2Snapshot('snap-1', 'vol-1', {
      tags: { ...theirs.tags, KubernetesCluster: 'prod' },
      startTime: '2026-11-20T03:00:00Z',
    }),
  ];
  const dump = [make('v1 PersistentVolumeClaim shop/a'), pvObject({ claim: 'shop/a', phase: 'Bound' })];
  const files = dump.map((one, at) => ({ path: `/runbooks/m/${at}.yaml`, text: JSON.stringify(one) }));
  const still = { objects: [nodeObject()], files, volumes: [theirs], snapshots };
  const cluster = { uid: 'u', servers: [], hasArgocd: false, lost: ['prod'] };
  const planned = await planIn(ebsRestore, { namespace: 'shop', manifests: 'm' }, still, { impactAt, cluster });
  expect(blockedBecause(planned)).toContain('which is gone; cluster prod): --choose shop/a=snap-1');
});

it('lets a person give up a claim of which only the disk of another cluster is found', async () => {
  const theirs = ec2VolumeFor('vol-a', 'a', {}, { KubernetesCluster: 'staging' });
  const snapshots = [ec2Snapshot('snap-a', 'vol-a', { tags: ec2VolumeFor('vol-a', 'a').tags })];
  const files = [{ path: '/runbooks/m/a.yaml', text: JSON.stringify(make('v1 PersistentVolumeClaim shop/a')) }];
  const still = { objects: [nodeObject()], files, volumes: [theirs], snapshots };
  const told = { impactAt, cluster: { uid: 'u', servers: [], hasArgocd: false, lost: ['prod'] } };
  const asked = await planIn(ebsRestore, { namespace: 'shop', manifests: 'm' }, still, told);
  expect(blockedBecause(asked)).toContain('only vol-a may have data');
  const given = { ...told, ...overriding(asked, 'no-volume:shop/a') };
  expect((await planIn(ebsRestore, { namespace: 'shop', manifests: 'm' }, still, given)).effect).toBe('satisfied');
});

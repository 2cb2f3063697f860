import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import {
  ec2Snapshot,
  ec2Volume,
  ec2VolumeFor,
  namespaceObject,
  nodeObject,
  pvObject,
} from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const TOLD = { impactAt: '2026-11-21T10:00:00Z' };
const given = { namespace: 'shop', manifests: 'm' };
const gp3 = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'gp3' },
  provisioner: 'ebs.csi.aws.com',
};
const objects = [namespaceObject(), nodeObject(), gp3];
const { tags } = ec2VolumeFor('vol-old', 'files', {}, { 'kubernetes.io/created-for/pv/name': 'pvc-1' });
const snapshots = [ec2Snapshot('snap-old', 'vol-old', { tags })];

function claimOf(more: JsonObject = {}, namespace = 'shop'): KubeObject {
  const spec = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'gp3',
    resources: { requests: { storage: '10Gi' } },
  };
  const metadata = { name: 'files', namespace };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: { ...spec, ...more } };
}

const filesOf = (...all: KubeObject[]) =>
  all.map((one, at) => ({ path: `/runbooks/m/${at}.yaml`, text: JSON.stringify(one) }));
const dumped = (options: Parameters<typeof pvObject>[0]) =>
  pvObject({ phase: 'Bound', claim: 'shop/files', ...options });

it.each([
  ['names a volume that is not there', [claimOf({ volumeName: 'static' })], 'PersistentVolume static'],
  [
    'is on a volume of another driver',
    [claimOf(), dumped({ name: 'efs', driver: 'efs.csi.aws.com', handle: 'fs-1' })],
    'PersistentVolume efs',
  ],
  [
    'has given that disk away',
    [claimOf(), dumped({ claim: 'archive/files', handle: 'vol-old' })],
    'archive/files has used it',
  ],
])(
  'ebs/restore asks before it takes the snapshot of a claim that, by the manifests, %s',
  async (_, manifests, text) => {
    const planned = await planIn(ebsRestore, given, { objects, snapshots, files: filesOf(...manifests) }, TOLD);
    expect(planned.effect).toBe('blocked');
    expect(JSON.stringify(planned)).toContain(text);
  },
);

it('does not ask where the manifest names the volume of that snapshot', async () => {
  const files = filesOf(claimOf({ volumeName: 'pvc-1' }));
  expect((await planIn(ebsRestore, given, { objects, snapshots, files }, TOLD)).effect).toBe('changes');
});

it.each([
  ['snap-wrong', 'blocked'],
  ['snap-old', 'satisfied'],
])('a disk that an earlier run has made from %s', async (snapshotId, effect) => {
  const made = { snapshotId, createTime: '2026-11-21T11:00:00Z' };
  const volumes = [ec2VolumeFor('vol-copy', 'files', made, { 'drctl/step': 'prod/restore' })];
  const all = [...snapshots, ec2Snapshot('snap-wrong', 'vol-test', { tags: {} })];
  const still = { objects, snapshots: all, volumes, files: filesOf(claimOf()) };
  expect((await planIn(ebsRestore, given, still, { ...TOLD, target: 'prod' })).effect).toBe(effect);
});

it('pv/rebuild stops at a dumped volume that failed long before the incident', async () => {
  const pv = dumped({ driver: 'driver.longhorn.io', handle: 'h', phase: 'Failed', phaseSince: '2026-06-01T00:00:00Z' });
  const planned = await planIn(pvRebuild, given, { objects, files: filesOf(claimOf(), pv) }, TOLD);
  expect(blockedBecause(planned)).toContain('show it as Failed');
});

it.each([
  ['another namespace names it', [claimOf(), claimOf({ volumeName: 'static' }, 'billing')], 'vol-old'],
  ['the claim selects another one', [claimOf({ selector: { matchLabels: { disk: 'files' } } })], 'vol-new'],
])(
  'pv/rebuild does not give a claim the disk with its tags, where the manifests have a free volume, and %s',
  async (_, claims, handle) => {
    const pv = dumped({ name: 'static', claim: undefined, handle, labels: { disk: 'files' } });
    const volumes = [ec2VolumeFor('vol-old', 'files'), ec2Volume('vol-new', { tags: {} })];
    const planned = await planIn(pvRebuild, given, { objects, volumes, files: filesOf(...claims, pv) }, TOLD);
    expect(JSON.stringify(planned.effect === 'changes' ? planned.items : [])).not.toContain('"volumeHandle":"vol-old"');
  },
);

it('pv/rebuild makes the volume that a claim selects by its labels', async () => {
  const pv = dumped({ name: 'static', claim: undefined, handle: 'vol-new', labels: { disk: 'files' } });
  const files = filesOf(claimOf({ selector: { matchLabels: { disk: 'files' } } }), pv);
  const planned = await planIn(
    pvRebuild,
    given,
    { objects, volumes: [ec2Volume('vol-new', { tags: {} })], files },
    TOLD,
  );
  expect(changesIn(planned).map(({ object }) => object.name)).toEqual(['static']);
});

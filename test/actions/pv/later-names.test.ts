import { expect, it } from 'vitest';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { ec2VolumeFor, nodeObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const LATER = '2026-06-01T00:00:00Z';
const storage = { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: 'gp3' }, provisioner: 'ebs.csi.aws.com' }; // prettier-ignore

function planFor(claim: string, other: string, createTime: string, choices = {}) {
  const spec = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'gp3',
    resources: { requests: { storage: '10Gi' } },
  };
  const template = { spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: claim } }] } };
  const text = [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: claim }, spec },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: { template } },
  ]
    .map((one) => JSON.stringify(one))
    .join('\n---\n');
  const world = {
    objects: [nodeObject(), storage],
    volumes: [ec2VolumeFor('vol-a', claim), ec2VolumeFor('vol-b', other, { createTime })],
    files: [{ path: '/runbooks/m/a.yaml', text }],
  };
  return planIn(pvRebuild, { namespace: 'shop', manifests: 'm' }, world, { choices });
}

it.each([
  ['uploads', 'uploads-new', LATER, 'blocked'],
  ['uploads', 'gp3-uploads', LATER, 'blocked'],
  ['backup-1', 'backup-7', LATER, 'blocked'],
  ['uploads', 'uploads-old', '2025-06-01T00:00:00Z', 'changes'],
  ['uploads', 'cache', LATER, 'changes'],
])('claim %s has a disk by its tags, beside one of %s, made at %s: %s', async (claim, other, made, effect) => {
  expect(await planFor(claim, other, made)).toMatchObject({ effect });
});

it.each(['vol-a', 'vol-b'])('both choices of that question lead on: %s', async (chosen) => {
  expect(JSON.stringify(await planFor('uploads', 'uploads-new', LATER))).toContain(`--choose shop/uploads=${chosen}`);
  const planned = await planFor('uploads', 'uploads-new', LATER, { 'shop/uploads': chosen });
  expect(planned).toMatchObject({ items: [{ changes: [{ after: { spec: { csi: { volumeHandle: chosen } } } }] }] });
});

import { expect, it } from 'vitest';
import type { Bare } from '../../../src/actions/pv/bare-disks.ts';
import { otherDriverText } from '../../../src/actions/pv/dump-notes.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { planIn } from '../planning.ts';

const [USUAL, AUTO] = ['ebs.csi.aws.com', 'ebs.csi.eks.amazonaws.com'];

it.each([
  [USUAL, [AUTO], true],
  [AUTO, [USUAL], true],
  [USUAL, [AUTO, USUAL], false],
  [USUAL, ['kubernetes.io/aws-ebs'], false],
  [USUAL, [], false],
  ['efs.csi.aws.com', [AUTO], false],
])('a dumped volume of %s, beside classes of %j, gets a note: %s', (driver, provisioners, isNoted) => {
  const spec = { csi: { driver, volumeHandle: 'vol-0' } };
  const bare = { dump: { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'pv-0' }, spec } } as Bare;
  const classes = provisioners.map((provisioner) => ({ name: 'gp3', provisioner, mountOptions: [], isDefault: false }));
  expect(otherDriverText([{ bare }], classes) !== undefined).toBe(isNoted);
});

it.each([
  ['Recycle', {}, true],
  ['Delete', {}, true],
  ['Retain', {}, false],
  [undefined, {}, false],
  ['Delete', { phase: 'Bound' }, false],
])('a manifest with policy %s and status %j will undo Retain: %s', async (policy, status, isTold) => {
  const spec = {
    persistentVolumeReclaimPolicy: policy,
    nfs: { server: 'nas', path: '/files' },
    claimRef: { namespace: 'shop', name: 'files' },
  };
  const text = JSON.stringify({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'files' },
    spec,
    status,
  });
  const world = { objects: [], files: [{ path: '/m/pv.json', text }] };
  const planned = await planIn(pvRebuild, { namespace: 'shop', manifests: '/m' }, world);
  expect(planned.mind?.includes('the next apply')).toBe(isTold);
});

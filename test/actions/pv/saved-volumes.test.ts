import { expect, it } from 'vitest';
import { ebsMark } from '../../../src/actions/ebs/mark.ts';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import { ec2Volume, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { changesIn, planIn } from '../planning.ts';

it.each([
  ['ebs.csi.aws.com', 'Delete', 'vol-0'],
  ['ebs.csi.aws.com', 'Retain', 'vol-0'],
  ['driver.longhorn.io', 'Delete', 'disk-7'],
])('a Terminating volume of %s with policy %s is made again as it was', async (driver, policy, volumeHandle) => {
  const csi = { driver, volumeHandle, fsType: 'xfs' };
  const { metadata, spec, ...rest } = pvObject({ claim: 'shop/files' });
  const pv = {
    ...rest,
    metadata: { ...metadata, deletionTimestamp: '2026-11-20T10:00:00Z' },
    spec: { ...(spec as object), csi, persistentVolumeReclaimPolicy: policy },
  };
  const kept = changesIn(await planIn(pvRetain, { namespace: 'shop' }, { objects: [pv] }));
  const run = { saved: () => kept.flatMap(({ saves }) => (saves ? [saves] : [])) };
  const after = { objects: [namespaceObject(), nodeObject()], volumes: [ec2Volume('vol-0', { tags: {} })] };
  const again = await planIn(pvRetain, { namespace: 'shop' }, { objects: [pv] }, run);
  expect(again.effect).toBe(policy === 'Retain' ? 'satisfied' : 'changes');
  const { tags } = ec2VolumeFor('vol-0', 'files');
  const snapshots = [{ id: 'snap-0', volumeId: 'vol-0', state: 'completed', startTime: '2026-11-20T11:00:00Z', tags }];
  const restore = await planIn(ebsRestore, { namespace: 'shop', claims: ['files'] }, { ...after, snapshots }, run);
  expect(restore.effect).toBe(volumeHandle === 'vol-0' ? 'satisfied' : 'blocked');
  for (const scope of [{ namespace: 'shop' }, { names: [metadata.name] }])
    expect(await planIn(pvRetain, scope, after, run)).toMatchObject({
      effect: 'satisfied',
      mind: expect.stringContaining(`${volumeHandle}, xfs`) as string,
    });
  expect(await planIn(pvRetain, { namespace: 'blog' }, after, run)).toMatchObject({ effect: 'blocked' });
  const marked = await planIn(ebsMark, { namespace: 'shop', state: 'held' }, after, run);
  expect(marked.effect === 'changes').toBe(volumeHandle === 'vol-0');
  const made = changesIn(await planIn(pvRebuild, { namespace: 'shop', claims: ['files'] }, after, run));
  expect(made).toMatchObject([{ after: { spec: { csi, persistentVolumeReclaimPolicy: 'Retain' } } }]);
  const renamed = { ...run, choices: { 'shop/uploads': metadata.name } };
  expect(changesIn(await planIn(pvRebuild, { namespace: 'shop', claims: ['uploads'] }, after, renamed))).toMatchObject([
    { after: { spec: { csi, claimRef: { name: 'uploads' } } } },
  ]);
  expect(await planIn(pvRebuild, { namespace: 'shop', claims: ['files', 'uploads'] }, after, renamed)).toMatchObject({
    effect: 'blocked',
  });
});

import { expect, it } from 'vitest';
import { ebsMark } from '../../../src/actions/ebs/mark.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import { ec2Volume, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { changesIn, planIn } from '../planning.ts';

it.each([
  ['ebs.csi.aws.com', 'vol-0'],
  ['driver.longhorn.io', 'disk-7'],
])('a Terminating volume of %s that goes after pv/retain is made again as it was', async (driver, volumeHandle) => {
  const csi = { driver, volumeHandle, fsType: 'xfs' };
  const { metadata, spec, ...rest } = pvObject({ claim: 'shop/files' });
  const pv = {
    ...rest,
    metadata: { ...metadata, deletionTimestamp: '2026-11-20T10:00:00Z' },
    spec: { ...(spec as object), csi, persistentVolumeReclaimPolicy: 'Delete' },
  };
  const kept = changesIn(await planIn(pvRetain, { namespace: 'shop' }, { objects: [pv] }));
  const run = { saved: () => kept.flatMap(({ saves }) => (saves ? [saves] : [])) };
  const after = { objects: [namespaceObject(), nodeObject()], volumes: [ec2Volume('vol-0', { tags: {} })] };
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

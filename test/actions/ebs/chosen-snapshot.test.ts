import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import { ec2Snapshot, ec2Volume, nodeObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

it.each([
  ['shop/files', 'satisfied'],
  ['blog/files', 'blocked'],
])('with only a snapshot that is chosen for %s, the protection of shop is %s', async (claim, effect) => {
  const still = { snapshots: [ec2Snapshot('snap-1', 'vol-gone', { tags: {} })] };
  for (const action of [pvRetain, ebsSnapshot])
    expect((await planIn(action, { namespace: 'shop' }, still, { choices: { [claim]: 'snap-1' } })).effect).toBe(
      effect,
    );
});

const takenAt = (id: string, hour: number) =>
  ec2Snapshot(id, 'vol-0', { tags: {}, startTime: `2026-11-20T0${hour}:00:00Z` });

it.each([
  ['vol-0, which is still there', [ec2Volume('vol-0', { tags: {} })], []],
  ['snap-2 is a later snapshot', [], [takenAt('snap-2', 2)]],
])('before and after it restores a chosen snapshot, drctl says: %s', async (text, volumes, later) => {
  const still = { objects: [nodeObject()], volumes, snapshots: [takenAt('snap-1', 1), ...later] };
  const given = { namespace: 'shop', claims: ['files'], choose: { files: 'snap-1' } };
  const said = expect.stringContaining(text) as string;
  expect(await planIn(ebsRestore, given, still, { impactAt: '2026-11-20T10:00:00Z' })).toMatchObject({
    mind: said,
    lost: said,
  });
});

const TOLD = { impactAt: '2026-11-20T10:00:00Z' };

it('one snapshot that is chosen for two claims stops the step', async () => {
  const given = { namespace: 'shop', claims: ['a', 'b'], choose: { a: 'snap-1', b: 'snap-1' } };
  const planned = await planIn(ebsRestore, given, { objects: [nodeObject()], snapshots: [takenAt('snap-1', 1)] }, TOLD);
  expect(planned.effect).toBe('blocked');
  expect(planned.because).toContain('snap-1 is chosen for shop/a and shop/b');
});

it.each([
  ['2026-11-20T05:00:00Z', true],
  ['2026-11-19T05:00:00Z', false],
])('a VolumeSnapshot of %s whose snapshot is gone is named: %s', async (creationTimestamp, isNamed) => {
  const [apiVersion, metadata] = ['snapshot.storage.k8s.io/v1', { namespace: 'shop', name: 'night' }];
  const objects = [
    nodeObject(),
    { apiVersion, kind: 'VolumeSnapshot', metadata, spec: { source: { persistentVolumeClaimName: 'files' } } },
    {
      apiVersion,
      kind: 'VolumeSnapshotContent',
      metadata: { name: 'content', creationTimestamp },
      spec: { volumeSnapshotRef: metadata },
      status: { snapshotHandle: 'snap-9' },
    },
  ];
  const given = { namespace: 'shop', claims: ['files'], choose: { files: 'snap-1' } };
  const planned = await planIn(ebsRestore, given, { objects, snapshots: [takenAt('snap-1', 1)] }, TOLD);
  expect(JSON.stringify(planned).includes('names snap-9')).toBe(isNamed);
});

it('one snapshot that is chosen in two namespaces stops the step', async () => {
  const choices = { 'shop/a': 'snap-1', 'blog/a': 'snap-1' };
  const planned = await planIn(
    ebsRestore,
    { namespace: 'shop', claims: ['a'] },
    { objects: [nodeObject()], snapshots: [takenAt('snap-1', 1)] },
    { ...TOLD, choices },
  );
  expect(planned.because).toContain('snap-1 is chosen for shop/a and blog/a');
});

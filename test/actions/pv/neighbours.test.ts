import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, ec2Volume, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, planIn } from '../planning.ts';

it.each([
  ['Delete', 'Bound', true, [], true],
  ['Delete', 'Bound', false, [], false],
  ['Retain', 'Bound', true, [], false],
  ['Delete', 'Released', false, ['PersistentVolumeClaim'], true],
])(
  'a volume of another namespace: %s, %s, claim in deletion: %s',
  async (policy, phase, terminating, forbidden, isTold) => {
    const objects = [
      pvObject({ claim: 'blog/files' }),
      pvObject({ name: 'other', handle: 'vol-1', uid: 'theirs', policy, phase }),
      claimObject({ uid: 'theirs', terminating }),
    ];
    const { effect, mind = '' } = await planIn(pvRetain, { namespace: 'blog' }, { objects, forbidden });
    expect(effect).toBe('satisfied');
    expect(mind.includes('disks of namespace shop are about to be DELETED')).toBe(isTold);
  },
);

it('names the other namespace also where the given one has lost all its volumes', async () => {
  const objects = [pvObject({ name: 'other', handle: 'vol-1', policy: 'Delete', phase: 'Released' })];
  const { effect, mind } = await planIn(pvRetain, { namespace: 'blog' }, { objects });
  expect([effect, mind]).toEqual(['blocked', expect.stringContaining('disks of namespace shop are about to be')]);
});

it.each([{ terminating: true }, { phase: 'Failed' }])('a stop at %j first says how to keep the disk', async (state) => {
  const pv = pvObject({ claim: 'blog/old', policy: 'Delete', driver: 'rbd.csi.ceph.com', ...state });
  const input = { namespace: 'shop', claims: ['data'], from: { data: 'blog/old' } };
  const planned = await planIn(pvRebind, input, { objects: [namespaceObject(), nodeObject(), pv], noCloud: true });
  expect(blockedBecause(planned).split('\n')[1]).toMatch(/^first keep the disk.*pv-0.*Retain/);
});

const withMetadata = (one: KubeObject, more: object): KubeObject => ({
  ...one,
  metadata: { ...one.metadata, ...more },
});
const ofPod = (name: string) =>
  withMetadata(claimObject({ uid: 'theirs' }), { ownerReferences: [{ kind: 'Pod', name }] });

it.each([
  [
    'whose namespace is being deleted',
    withMetadata(namespaceObject(), { deletionTimestamp: '2026-11-20T10:00:00Z' }),
    true,
  ],
  ['of a member that is scaled away', ofPod('kafka-0'), true],
  ['of an ephemeral volume', ofPod('data'), false],
])('a claim next door %s', async (_, object, isTold) => {
  const other = pvObject({ name: 'other', handle: 'vol-1', uid: 'theirs', policy: 'Delete', phase: 'Bound' });
  const { mind = '' } = await planIn(
    pvRetain,
    { namespace: 'blog' },
    { objects: [pvObject({ claim: 'blog/files' }), other, object] },
  );
  expect(mind.includes('about to be DELETED')).toBe(isTold);
});

it.each([
  ['beside another one', {}, [pvObject()], true],
  ['as the last one', {}, [], true],
  ['with policy Retain', { policy: 'Retain' }, [pvObject()], false],
  ['and its disk is there', { handle: 'vol-5' }, [pvObject()], false],
  ['in another namespace', { namespace: 'blog' }, [pvObject()], false],
])('a volume went after the run began, %s', async (_, more, objects, isLost) => {
  const went = { name: 'pv-9', handle: 'vol-9', namespace: 'shop', claim: 'files', policy: 'Delete', ...more };
  const planned = await planIn(
    pvRetain,
    { namespace: 'shop' },
    { objects, volumes: [ec2Volume('vol-5', { tags: {} })] },
    { before: () => Promise.resolve([went]) },
  );
  expect(planned.effect).toBe('satisfied');
  expect(JSON.stringify(planned).includes('too late for shop/files (vol-')).toBe(isLost);
});

it.each([
  ['is gone', { volumes: [] }, true],
  ['is being deleted', { volumes: [ec2Volume('vol-0', { state: 'deleting' })] }, true],
  ['is there', { volumes: [ec2Volume()] }, false],
  ['cannot be seen', { noCloud: true }, false],
])('the object of a volume was kept after its claim went, and its disk %s', async (_, cloud, isLost) => {
  const was = { name: 'pv-0', handle: 'vol-0', namespace: 'shop', claim: 'files', policy: 'Delete' };
  const before = () => Promise.resolve([was]);
  const planned = await planIn(pvRetain, { namespace: 'shop' }, { objects: [pvObject()], ...cloud }, { before });
  expect(JSON.stringify(planned).includes('EC2 does not show the disk of shop/files')).toBe(isLost);
});

it('a second volume on a disk in use is a danger to the claim that uses it', async () => {
  const objects = [pvObject({ phase: 'Bound' }), pvObject({ name: 'look', claim: 'debug/copy', policy: 'Delete' })];
  const { mind } = await planIn(pvRetain, { namespace: 'shop' }, { objects });
  expect(mind).toMatch(/^look has policy Delete, and is on the disk of shop\/data-kafka-0/);
});

it('names the volumes that somebody has deleted, here and in other namespaces', async () => {
  const deleted = { terminating: true, phase: 'Bound', policy: 'Delete' };
  const objects = [
    pvObject({ ...deleted, claim: 'blog/files', policy: 'Retain' }),
    pvObject({ ...deleted, name: 'other', handle: 'vol-1' }),
  ];
  const { mind } = await planIn(pvRetain, { namespace: 'blog' }, { objects });
  expect(mind).toMatch(/deleted PersistentVolumes of namespace shop too.*pv-0 Terminating/);
});

import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import { claimObject, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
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

it.each([{ terminating: true }, { phase: 'Failed' }])('a stop at %j first says how to keep the disk', async (state) => {
  const pv = pvObject({ claim: 'blog/old', policy: 'Delete', driver: 'rbd.csi.ceph.com', ...state });
  const input = { namespace: 'shop', claims: ['data'], from: { data: 'blog/old' } };
  const planned = await planIn(pvRebind, input, { objects: [namespaceObject(), nodeObject(), pv], noCloud: true });
  expect(blockedBecause(planned).split('\n')[1]).toMatch(/^first keep the disk.*pv-0.*Retain/);
});

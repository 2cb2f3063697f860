import { expect, it } from 'vitest';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import { claimObject, pvObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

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

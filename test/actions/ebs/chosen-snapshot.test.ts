import { expect, it } from 'vitest';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import { ec2Snapshot } from '../../inventory/objects.ts';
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

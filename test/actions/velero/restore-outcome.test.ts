import { expect, it } from 'vitest';
import { outcomeOf } from '../../../src/actions/velero/restore-outcome.ts';
import { velero } from '../../inventory/objects.ts';

it.each([
  ['Completed', undefined],
  ['PartiallyFailed', expect.stringContaining('velero restore describe r --details') as string],
])('a restore that ended %s with all that is expected', (phase, mind) => {
  const looked = {
    missing: [],
    others: [],
    claims: [],
    expect: [],
    namespace: 'shop',
    veleroNamespace: 'velero',
    now: 0,
  };
  const planned = outcomeOf(velero('Restore', 'r', { status: { phase } }), looked);
  expect([planned.effect, planned.mind]).toEqual(['satisfied', mind]);
});

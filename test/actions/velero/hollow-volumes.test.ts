import { expect, it } from 'vitest';
import { hollowAmong, withoutDisks } from '../../../src/actions/velero/survivors.ts';
import { pvFactsOf } from '../../../src/inventory/persistent-volume.ts';
import { pvObject } from '../../inventory/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';

it.each([
  [false, 'kubectl delete pv pv-0'],
  [true, 'see which finalizer holds it: kubectl describe pv pv-0'],
])('a volume without its disk stops a restore, also one that is being deleted: %s', async (terminating, advice) => {
  const hollow = await hollowAmong([{ ...pvFactsOf(pvObject()), terminating }], [], stillWorld({ volumes: [] }));
  const planned = withoutDisks(hollow, new Map([['data-kafka-0', 'vol-0']]), { title: '', columns: [], rows: [] });
  expect(planned).toMatchObject({ effect: 'blocked', next: [expect.stringContaining(advice)] });
});

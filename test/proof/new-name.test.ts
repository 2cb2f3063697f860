import { expect, it } from 'vitest';
import type { ClaimFacts } from '../../src/inventory/claim.ts';
import { pvFactsOf } from '../../src/inventory/persistent-volume.ts';
import { newNameText } from '../../src/proof/new-name.ts';
import { pvObject } from '../inventory/objects.ts';

const RELEASED = '2026-11-01T10:00:00Z';
const old = { ...pvFactsOf(pvObject({ name: 'pv-old' })), phaseSince: RELEASED };

/** Which of these claims is offered the old volume. Their own volumes were made at `createdAt`. */
function offered(name: string, names: readonly string[], createdAt = RELEASED, waits = ''): string | undefined {
  const claims = names.map((one) => ({ namespace: 'shop', name: one, volumeName: one }) as ClaimFacts);
  const made = { ...old, name: 'pvc-uid', claim: { namespace: 'shop', name: 'any', uid: 'uid' } };
  const pvs = new Map(names.map((one) => [one, { ...made, createdAt }]));
  return /--choose shop\/(\S+)=pv-old/.exec(
    newNameText(name, old, claims, { pvs, waiting: new Map([[waits, old]]) }),
  )?.[1];
}

it.each([
  ['tube-data', ['tube', 'uploads'], 'tube'],
  ['wal-tick-tsdb-0', ['storage-tick-0', 'wal-tick-0', 'wal-tick-1'], 'wal-tick-0'],
  ['data-db-1', ['data-db-0'], undefined],
  ['data-mysql-0', ['data-redis-0'], undefined],
  ['data-shop-mysql-0', ['data-shop-redis-0'], undefined],
  ['tube-data', ['tube-a', 'tube-b'], undefined],
])('the last look offers the volume of %s only to the claim that has most of its name', (name, names, wanted) => {
  expect(offered(name, names)).toBe(wanted);
});

it('the last look offers no other volume to a claim that has old data of its own', () => {
  expect(offered('tube-data', ['tube'], '2026-06-01T00:00:00Z')).toBeUndefined();
  expect(offered('tube-data', ['tube'], RELEASED, 'tube')).toBeUndefined();
});

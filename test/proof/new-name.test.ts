import { expect, it } from 'vitest';
import type { ClaimFacts } from '../../src/inventory/claim.ts';
import type { PvFacts } from '../../src/inventory/persistent-volume.ts';
import { newNameText } from '../../src/proof/new-name.ts';

const pv = { name: 'pv-old', createdAt: '2026-06-01T00:00:00Z' } as PvFacts;
const claim = (name: string, createdAt = '2026-11-01T00:00:00Z') =>
  ({ namespace: 'shop', name, createdAt }) as ClaimFacts;

it.each([
  ['tube-data', [claim('tube'), claim('uploads')], 'tube'],
  ['wal-tick-tsdb-0', [claim('storage-tick-0'), claim('wal-tick-0'), claim('wal-tick-1')], 'wal-tick-0'],
  ['data-db-1', [claim('data-db-0')], undefined],
  ['data-db-0', [claim('logs-web-0')], undefined],
  ['tube-data', [claim('tube', '2026-01-01T00:00:00Z')], undefined],
  ['tube-data', [claim('tube-a'), claim('tube-b')], undefined],
])('the last look offers the volume of %s only to a younger claim that is most like it', (name, claims, offered) => {
  expect(/--choose shop\/(\S+)=pv-old/.exec(newNameText(name, pv, claims))?.[1]).toBe(offered);
});

import { expect, it } from 'vitest';
import { volumesBefore } from '../../src/proof/volumes-before.ts';
import { pvObject } from '../inventory/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { AFTER, BEFORE, look, SINCE, WELL } from './shop.ts';

it.each([
  ['shop/logs', BEFORE, AFTER, 1],
  ['shop/logs', AFTER, AFTER, 1],
  ['blog/data-db-0', BEFORE, AFTER, 1],
  ['shop/data-db-0', AFTER, AFTER, 0],
  ['shop/earlier-name', BEFORE, BEFORE, 0],
])('the disk was under claim %s, by a volume made at %s and bound at %s', async (claim, made, phaseSince, count) => {
  const pv = pvObject({ claim, phase: 'Bound', phaseSince });
  const objects = [{ ...pv, metadata: { ...pv.metadata, creationTimestamp: made } }];
  const before = (await volumesBefore(stillWorld({ objects }), SINCE)) ?? [];
  const found = await look(WELL, [], { before });
  expect(found.filter(({ exchanged }) => exchanged?.includes('may have changed that data'))).toHaveLength(count);
});

it('two claims that share a file system have not crossed', async () => {
  const objects = ['a', 'b'].map((name) =>
    pvObject({ name, claim: `shop/${name}`, phase: 'Bound', phaseSince: AFTER }),
  );
  const before = (await volumesBefore(stillWorld({ objects }), SINCE)) ?? [];
  expect((await look({ objects }, [], { before })).filter(({ exchanged }) => exchanged)).toEqual([]);
});

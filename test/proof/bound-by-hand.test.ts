import { expect, it } from 'vitest';
import { pvObject } from '../inventory/objects.ts';
import { claim, disk, look, OWN_TAGS, volume, wrongIn } from './shop.ts';

it.each([
  [{}, true],
  [OWN_TAGS, false],
])('a disk with the tags %j, which somebody bound before the run, is to be checked: %s', async (tags, isSaid) => {
  const entered = { ...volume, metadata: { ...volume.metadata, creationTimestamp: '2026-11-20T10:05:00Z' } };
  const found = await look({ objects: [claim, entered], volumes: [disk('vol-0', { tags })] }, [], {
    began: '2026-11-20T11:00:00Z',
  });
  expect(JSON.stringify(found).includes('nothing shows whose data it has')).toBe(isSaid);
});

it('a volume whose claimRef somebody took off is called free, and not reserved', async () => {
  const freed = pvObject({ name: 'pv-1', handle: 'vol-1', claim: undefined, phase: 'Available' });
  const found = await look({
    objects: [claim, volume, freed],
    volumes: [disk('vol-0'), disk('vol-1', { tags: OWN_TAGS })],
  });
  expect(wrongIn(found)).toContainEqual(expect.stringContaining('pv-1 is free, and was made for claim shop/data-db-0'));
});

import { expect, it } from 'vitest';
import { claim, disk, look, OWN_TAGS, volume } from './shop.ts';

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

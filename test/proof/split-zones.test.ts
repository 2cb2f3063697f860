import { expect, it } from 'vitest';
import { pvFactsOf } from '../../src/inventory/persistent-volume.ts';
import { splitFindings } from '../../src/proof/split-zones.ts';
import { ec2Volume, pvObject } from '../inventory/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

it.each([
  ['b', ['c0 is in a, c1 is in b']],
  ['a', []],
])('the last look at a pod with disks in the zones a and %s', async (second, texts) => {
  const zones = ['a', second];
  const pvs = zones.map((_, at) => pvFactsOf(pvObject({ claim: `shop/c${at}`, handle: `vol-${at}`, phase: 'Bound' })));
  const { cloud } = stillWorld({ volumes: zones.map((zone, at) => ec2Volume(`vol-${at}`, { zone })) });
  const found = splitFindings('shop', [{ name: 'db', claims: ['c0', 'c1', 'share'] }], pvs, await cloud.volumes({}));
  expect(found.map(({ text }) => text)).toEqual(texts.map((text) => expect.stringContaining(text) as string));
});

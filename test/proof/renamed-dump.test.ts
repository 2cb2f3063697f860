import { expect, it } from 'vitest';
import { prove } from '../../src/proof/index.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { SINCE, volume, WELL, wrongIn } from './shop.ts';

it.each([
  ['by a choice', { 'shop/data-db-0': volume.metadata.name }, []],
  [
    'by accident',
    {},
    ['Claim shop/was is not there. The manifests give it vol-0', 'may have the data of another claim'],
  ],
])('a claim of another name has got a dumped volume %s', async (_, choices, texts) => {
  const dump = { ...volume, spec: { ...(volume['spec'] as object), claimRef: { namespace: 'shop', name: 'was' } } };
  const world = stillWorld({ ...WELL, files: [{ path: '/m/pv.yaml', text: JSON.stringify(dump) }] });
  const places = [{ endpoint: 'cluster', namespace: 'shop' }] as const;
  const found = await prove({ places, manifests: ['/m'], since: SINCE, choices, chosen: Object.keys(choices) }, world);
  expect(wrongIn(found)).toEqual(texts.map((text) => expect.stringContaining(text) as string));
});

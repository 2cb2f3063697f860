import { expect, it } from 'vitest';
import { volumesBefore } from '../../src/proof/volumes-before.ts';
import { pvObject } from '../inventory/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { AFTER, BEFORE, look, SINCE, WELL } from './shop.ts';

it.each([
  [AFTER, 'Bound', AFTER],
  [BEFORE, 'Bound', AFTER],
  [BEFORE, 'Released', '2026-11-20T09:30:00Z'],
])(
  'an incident start that is said late gives the same proof: a volume of %s, %s since %s',
  async (creationTimestamp, phase, phaseSince) => {
    const pv = pvObject({ name: 'other', handle: 'vol-1', claim: 'shop/data-db-0', phase, phaseSince });
    const world = stillWorld({ objects: [{ ...pv, metadata: { ...pv.metadata, creationTimestamp } }] });
    const told = async (since?: string) =>
      look(WELL, [], { before: (await volumesBefore(world, since)) ?? [], chosen: ['shop/data-db-0'] });
    expect(await told()).toEqual(await told(SINCE));
  },
);

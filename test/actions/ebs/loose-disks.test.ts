import { describe, expect, it } from 'vitest';
import { ebsMark } from '../../../src/actions/ebs/mark.ts';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { unfinishedIn } from '../../../src/actions/unfinished.ts';
import { ec2Volume, ec2VolumeFor, pvObject } from '../../inventory/objects.ts';
import { type Still, stillWorld } from '../../inventory/still-world.ts';
import { changesIn, planIn } from '../planning.ts';

const mark = (world: Still, state = 'held') => planIn(ebsMark, { namespace: 'shop', state }, world);
const HELD = { 'drctl/do-not-delete': 'prod-eu/step', 'drctl/held-for': 'shop/data-kafka-0' };

describe('a disk whose tags do not name its claim', () => {
  it('gets a note of that claim with the do-not-delete tag, and loses both together', async () => {
    const objects = [pvObject({ phase: 'Bound' })];
    const tagged = await mark({ objects, volumes: [ec2Volume('vol-0', { tags: {} })] });
    expect(changesIn(tagged)[0]?.after).toEqual({ tags: HELD });
    const released = await mark({ objects, volumes: [ec2Volume('vol-0', { tags: HELD })] }, 'released');
    expect(changesIn(released)[0]?.after).toEqual({ tags: { 'drctl/do-not-delete': null, 'drctl/held-for': null } });
  });

  it('gets only the do-not-delete tag where EC2 has no room for both', async () => {
    const tags = Object.fromEntries(Array.from({ length: 49 }, (_, at) => [`tag-${at}`, '']));
    const tagged = await mark({ objects: [pvObject()], volumes: [ec2Volume('vol-0', { tags })] });
    expect(changesIn(tagged)[0]?.after).toEqual({ tags: { 'drctl/do-not-delete': 'prod-eu/step' } });
  });

  it('counts for the noted claim also where its tags name another one of the namespace', async () => {
    const world = stillWorld({ volumes: [ec2VolumeFor('vol-0', 'cache', {}, HELD)] });
    const { shop } = await unfinishedIn(world, ['shop'], { target: 'prod-eu' });
    expect(shop).toContain('claim shop/data-kafka-0 is not recovered yet');
  });

  it('gets a snapshot once its PersistentVolume is gone', async () => {
    const planned = await planIn(ebsSnapshot, { namespace: 'shop' }, { volumes: [ec2Volume('vol-0', { tags: HELD })] });
    expect(changesIn(planned)).toMatchObject([{ kind: 'ec2/create-snapshot' }]);
  });

  it('a disk with the tags of its claim gets no such note', async () => {
    const tagged = await mark({ objects: [pvObject()], volumes: [ec2Volume()] });
    expect(changesIn(tagged)[0]?.after).toEqual({ tags: { 'drctl/do-not-delete': 'prod-eu/step' } });
  });

  it.each([
    ['shop/data-kafka-0', ['claim shop/data-kafka-0 is not recovered yet']],
    ['blog/data-kafka-0', []],
    ['shop/$(reboot)', []],
  ])('keeps a deployer waiting once its PersistentVolume is gone, by the note %s', async (note, waiting) => {
    const world = stillWorld({ volumes: [ec2Volume('vol-0', { tags: { ...HELD, 'drctl/held-for': note } })] });
    expect(await unfinishedIn(world, ['shop'], { target: 'prod-eu' })).toEqual({ shop: waiting });
  });
});

it.each<[string, Still, string]>([
  ['is gone', { objects: [pvObject()] }, 'EC2 no longer has vol-0'],
  [
    'is free for any claim',
    { objects: [pvObject({ claim: undefined, phase: 'Available' })], volumes: [ec2Volume()] },
    'Reserve it: kubectl patch pv pv-0',
  ],
  [
    'was taken by another team',
    {
      objects: [pvObject({ claim: 'ci/cache', phase: 'Bound', phaseSince: '2026-11-20T11:00:00Z' })],
      volumes: [ec2Volume()],
    },
    'Claim ci/cache has vol-0 now',
  ],
])('ebs/mark warns of a disk that %s', async (_, world, warning) => {
  expect((await mark(world)).mind).toContain(warning);
});

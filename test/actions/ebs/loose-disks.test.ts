import { describe, expect, it } from 'vitest';
import { ebsMark } from '../../../src/actions/ebs/mark.ts';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { unfinishedIn, waitingAnywhere } from '../../../src/actions/unfinished.ts';
import { claimObject, ec2Volume, ec2VolumeFor, pvObject } from '../../inventory/objects.ts';
import { type Still, stillWorld } from '../../inventory/still-world.ts';
import { changesIn, planIn } from '../planning.ts';

const mark = (world: Still, state = 'held') => planIn(ebsMark, { namespace: 'shop', state }, world);
const HELD = { 'drctl/do-not-delete': 'prod-eu/step', 'drctl/last-claim': 'shop/data-kafka-0' };

describe('a disk whose tags do not name its claim', () => {
  it('gets a note of that claim with the do-not-delete tag, and loses both together', async () => {
    const objects = [pvObject({ phase: 'Bound' })];
    const tagged = await mark({ objects, volumes: [ec2Volume('vol-0', { tags: {} })] });
    expect(changesIn(tagged)[0]?.after).toEqual({ tags: HELD });
    const released = await mark({ objects, volumes: [ec2Volume('vol-0', { tags: HELD })] }, 'released');
    expect(changesIn(released)[0]?.after).toEqual({ tags: { 'drctl/do-not-delete': null, 'drctl/last-claim': null } });
  });

  it.each([
    ['Lost', 1],
    ['Pending', 0],
  ])('is found by the name of its PersistentVolume, where that is gone and its claim is %s', async (phase, count) => {
    const objects = [claimObject({ phase, volumeName: 'pvc-1' })];
    const world = { objects, volumes: [ec2Volume('vol-0', { tags: { CSIVolumeName: 'pvc-1' } })] };
    for (const planned of [await mark(world), await planIn(ebsSnapshot, { namespace: 'shop' }, world)])
      expect(planned.effect === 'changes' ? changesIn(planned) : []).toHaveLength(count);
  });

  it('gets only the do-not-delete tag where EC2 has no room for both', async () => {
    const tags = Object.fromEntries(Array.from({ length: 49 }, (_, at) => [`tag-${at}`, '']));
    const tagged = await mark({ objects: [pvObject()], volumes: [ec2Volume('vol-0', { tags })] });
    expect(changesIn(tagged)[0]?.after).toEqual({ tags: { 'drctl/do-not-delete': 'prod-eu/step' } });
  });

  it('counts for the noted claim also where its tags name another one of the namespace', async () => {
    const world = stillWorld({ volumes: [ec2VolumeFor('vol-0', 'cache', {}, HELD)] });
    const { shop } = await unfinishedIn(world, ['shop'], { target: 'prod-eu', atStake: [] });
    expect(shop).toContain('claim shop/data-kafka-0 is not recovered yet');
  });

  it('gets a snapshot once its PersistentVolume is gone', async () => {
    const planned = await planIn(ebsSnapshot, { namespace: 'shop' }, { volumes: [ec2Volume('vol-0', { tags: HELD })] });
    expect(changesIn(planned)).toMatchObject([{ kind: 'ec2/create-snapshot' }]);
    // with the tags of the claim, it would be restored although nobody has named it
    expect(JSON.stringify(changesIn(planned))).not.toContain('pvc/name');
    expect(JSON.stringify(changesIn(planned))).toContain('"drctl/last-claim":"shop/data-kafka-0"');
  });

  it('gets a snapshot once its PersistentVolume has lost its claimRef', async () => {
    const objects = [pvObject({ claim: undefined, phase: 'Available' })];
    const planned = await planIn(
      ebsSnapshot,
      { namespace: 'shop' },
      { objects, volumes: [ec2Volume('vol-0', { tags: HELD })] },
    );
    expect(changesIn(planned)).toMatchObject([{ kind: 'ec2/create-snapshot' }]);
  });

  it('gets a new note when another claim is on it, unless that came after the incident start', async () => {
    const objects = [pvObject({ claim: 'shop/media', phase: 'Bound', phaseSince: '2026-11-20T11:00:00Z' })];
    const world = { objects, volumes: [ec2Volume('vol-0', { tags: HELD })] };
    const at = (impactAt: string) => planIn(ebsMark, { namespace: 'shop', state: 'held' }, world, { impactAt });
    expect(changesIn(await at('2026-11-20T12:00:00Z'))[0]?.after).toEqual({
      tags: { 'drctl/last-claim': 'shop/media' },
    });
    expect(await at('2026-11-20T10:00:00Z')).toMatchObject({ effect: 'satisfied' });
  });

  it('keeps its note beside a recent claim where nobody gave the incident start, and says so', async () => {
    const objects = [pvObject({ claim: 'shop/media', phase: 'Bound', phaseSince: '2026-11-20T11:00:00Z' })];
    const world = { objects, volumes: [ec2Volume('vol-0', { tags: HELD })] };
    const planned = await planIn(ebsMark, { namespace: 'shop', state: 'held' }, world);
    expect(planned.effect).toBe('satisfied');
    expect(planned.mind).toContain('Claim shop/media is on vol-0 now, but drctl saw claim shop/data-kafka-0 there');
  });

  it('is named, with a way out, when it keeps the tag at the end of a protection', async () => {
    const { mind } = await mark({ volumes: [ec2Volume('vol-0', { tags: HELD })] }, 'released');
    expect(mind).toContain('vol-0 of claim shop/data-kafka-0');
    expect(mind).toContain('delete-tags --resources vol-0 --tags Key=drctl/do-not-delete Key=drctl/last-claim');
  });

  it('keeps a deployer waiting that may deploy to any namespace', async () => {
    const world = stillWorld({ volumes: [ec2Volume('vol-0', { tags: HELD })] });
    expect(await waitingAnywhere(world, { target: 'prod-eu', atStake: [] })).toEqual([
      'claim shop/data-kafka-0 is not recovered yet',
    ]);
  });

  it('counts as tagged without its PersistentVolume, and keeps the tag until its claim is back', async () => {
    const world = { volumes: [ec2Volume('vol-0', { tags: HELD })] };
    expect(await mark(world)).toMatchObject({ effect: 'satisfied', because: '1 volumes have the do-not-delete tag' });
    expect((await mark(world, 'released')).mind).toContain('1 volume keeps the do-not-delete tag');
  });

  it('is left alone if another target wrote the note, and a deployer that waits for it names that target', async () => {
    const world = { volumes: [ec2Volume('vol-0', { tags: { ...HELD, 'drctl/do-not-delete': 'west/step' } })] };
    expect(await planIn(ebsSnapshot, { namespace: 'shop' }, world)).toMatchObject({ effect: 'blocked' });
    const { shop } = await unfinishedIn(stillWorld(world), ['shop'], { target: 'prod-eu', atStake: [] });
    expect(shop?.join()).toContain('if vol-0 (protected by a run on target west) is its disk');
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
    const world = stillWorld({ volumes: [ec2Volume('vol-0', { tags: { ...HELD, 'drctl/last-claim': note } })] });
    expect(await unfinishedIn(world, ['shop'], { target: 'prod-eu', atStake: [] })).toEqual({ shop: waiting });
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

it('ebs/mark does not warn of a test copy beside the original', async () => {
  const copy = { name: 'pv-1', handle: 'vol-1', claim: 'test/data-kafka-0', phaseSince: '2026-11-20T11:00:00Z' };
  const objects = [pvObject({ phase: 'Bound' }), pvObject({ ...copy, phase: 'Bound' })];
  const volumes = [ec2Volume(), ec2VolumeFor('vol-1', 'data-kafka-0', { snapshotId: 'snap-1' })];
  expect((await mark({ objects, volumes })).mind).toBeUndefined();
});

it.each<[string, Still, string]>([
  [
    'a claim of another namespace only looks at it',
    {
      objects: [pvObject({ claim: 'shop/look', phase: 'Bound' })],
      volumes: [ec2Volume('vol-0', { tags: { ...HELD, 'drctl/last-claim': 'blog/data' } })],
    },
    'vol-0',
  ],
  [
    'another claim of its namespace is on it',
    { objects: [pvObject({ claim: 'shop/wal', phase: 'Bound' })], volumes: [ec2Volume('vol-0', { tags: HELD })] },
    'vol-0 of claim shop/data-kafka-0',
  ],
  [
    'its claim has got an older volume that was free',
    {
      objects: [pvObject(), pvObject({ name: 'spare', handle: 'vol-1', phase: 'Bound' })],
      volumes: [
        ec2VolumeFor('vol-0', 'data-kafka-0', {}, HELD),
        ec2Volume('vol-1', { createTime: '2020-01-01T00:00:00Z', tags: {} }),
      ],
    },
    'vol-0',
  ],
])('a disk keeps its do-not-delete tag where %s', async (_, world, id) => {
  const planned = await mark(world, 'released');
  expect(planned.effect).toBe('satisfied');
  expect(planned.mind).toContain(id);
});

import { describe, expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { ec2Volume, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import type { Ec2Volume } from '../../inventory/still-world.ts';
import { AFTER, disk, look, SINCE, WELL, wrongIn } from '../../proof/shop.ts';
import { blockedBecause, planIn } from '../planning.ts';

const given = { namespace: 'shop', claims: ['files'] };
const old = ec2VolumeFor('vol-0', 'files');
const ATTACHED = { state: 'in-use', attachments: [{ instance: 'i-old', state: 'attached' }] };
const ground = [namespaceObject(), nodeObject()];

describe('a disk that was copied before the disaster, without a snapshot', () => {
  const plan = (...copies: Partial<Ec2Volume>[]) => {
    const volumes = [old, ...copies.map((one, at) => ec2Volume(`vol-${at + 1}`, { tags: {}, ...one }))];
    return planIn(pvRebuild, given, { objects: ground, volumes }, { impactAt: SINCE });
  };

  it.each<Partial<Ec2Volume>>([
    { clonedFrom: 'vol-0' },
    { tags: { 'maid-origin-volume': 'vol-0' } },
    { tags: { MigratedFrom: 'vol-0' } },
    { clonedFrom: 'vol-0', ...ATTACHED },
    { clonedFrom: 'vol-0', tags: { 'kubernetes.io/created-for/pvc/name': 'files' } },
  ])('is not taken until a person chooses: %j', async (copy) => {
    expect(blockedBecause(await plan(copy))).toContain('copied its data to vol-1');
  });

  it('is offered beside its copy, with the machine that has the copy', async () => {
    const volumes = [old, ec2Volume('vol-1', { tags: {}, clonedFrom: 'vol-0', ...ATTACHED })];
    const planned = await planIn(ebsRestore, given, { objects: ground, volumes }, { impactAt: SINCE });
    expect(JSON.stringify(planned)).toContain('attached to i-old): --choose shop/files=vol-1');
  });

  it.each([
    [{ claim: undefined }, true],
    [{ claim: 'reports/files' }, false],
  ])('is doubted unless the PersistentVolume of the copy has a claim: %j', async (use, isDoubted) => {
    const objects = [...ground, pvObject({ name: 'copy', handle: 'vol-1', ...use })];
    const volumes = [old, ec2Volume('vol-1', { tags: {}, clonedFrom: 'vol-0' })];
    const planned = await planIn(pvRebuild, given, { objects, volumes }, { impactAt: SINCE });
    expect(JSON.stringify(planned).includes('copied its data')).toBe(isDoubted);
  });

  it('is followed over several copies', async () => {
    expect(blockedBecause(await plan({ clonedFrom: 'vol-0' }, { clonedFrom: 'vol-1' }))).toContain('vol-2 and vol-1');
  });

  it('is not confused with the original of other disks', async () => {
    expect(JSON.stringify(await plan({ clonedFrom: 'vol-9' }, { tags: { raid: 'vol-0' } }))).not.toContain('copied');
  });
});

describe('a clone from after the incident start', () => {
  const facts = { clonedFrom: 'vol-0', createTime: AFTER };
  const clone = ec2VolumeFor('vol-1', 'files', facts);
  const plan = (volumes: Ec2Volume[], choices = {}) => {
    const pvs = volumes.map(({ id }) => pvObject({ name: `pv-${id}`, handle: id, claim: 'shop/files' }));
    return planIn(pvRebind, given, { objects: [...ground, ...pvs], volumes }, { impactAt: SINCE, choices });
  };

  it('is not passed over as empty', async () => {
    expect(blockedBecause(await plan([old, clone]))).toContain('vol-1');
  });

  it('is not taken unasked', async () => {
    expect(blockedBecause(await plan([clone]))).toContain('a clone of vol-0');
  });

  it.each(['vol-0', 'vol-1'])('lets a person choose %s', async (id) => {
    expect((await plan([old, clone], { 'shop/files': id })).effect).toBe('changes');
  });

  it('is not called a backup once a person has chosen it', async () => {
    const world = { ...WELL, volumes: [disk('vol-0', { ...facts, clonedFrom: 'vol-9' })] };
    const [found] = await look(world, [], { chosen: ['shop/data-db-0'] });
    expect(found?.text).toContain('0 on old volumes, 1 on clones');
  });

  it('is not proven, and not called empty', async () => {
    const found = await look({ ...WELL, volumes: [disk('vol-0', { ...facts, clonedFrom: 'vol-9' })] });
    expect(wrongIn(found)).toEqual([expect.stringContaining('a clone of vol-9')]);
  });
});

import { describe, expect, it } from 'vitest';
import type { Recovered } from '../../src/ports/prover.ts';
import { ec2Snapshot, pvObject } from '../inventory/objects.ts';
import type { Ec2Volume, Still } from '../inventory/still-world.ts';
import { AFTER, disk, look, OWN_TAGS, WELL, wrongIn } from './shop.ts';

const of = (cluster: string) => ({ ...OWN_TAGS, [`kubernetes.io/cluster/${cluster}`]: 'owned' });
const own = (more: Partial<Ec2Volume>) =>
  disk('vol-0', { ...more, tags: { ...of('new'), 'kubernetes.io/created-for/pv/name': 'pv-0' } });
const old = (more: Partial<Ec2Volume> = {}) => disk('vol-9', { state: 'available', tags: of('lost'), ...more });
const EMPTY = own({ createTime: '2026-11-20T09:30:00Z' });
const COPY = own({ createTime: AFTER, snapshotId: 'snap-1' });
const shotOf = (id: string) => [ec2Snapshot('snap-1', id, { startTime: '2026-11-20T01:00:00Z', tags: OWN_TAGS })];
const heldBy = (state: string): Still => ({
  volumes: [EMPTY, old({ state: 'in-use', attachments: [{ instance: 'i-9', state: 'attached' }] })],
  machines: { 'i-9': state },
});

/** A volume of another namespace tells the name of the new cluster. */
async function doubts({ volumes = [], ...still }: Still, more: Partial<Recovered> = {}): Promise<string[]> {
  const objects = [...(WELL.objects ?? []), pvObject({ name: 'pv-1', handle: 'vol-1', claim: 'logs/store' })];
  const tags = { 'kubernetes.io/cluster/new': 'owned', 'kubernetes.io/created-for/pv/name': 'pv-1' };
  const found = await look({ ...still, objects, volumes: [...volumes, disk('vol-1', { tags })] }, [], more);
  return wrongIn(found).filter((one) => one.includes('--lost-cluster lost'));
}

describe('the old disk of a claim in a cluster that nobody has named', () => {
  it.each<[string, Still]>([
    ['the claim began empty shortly before the incident start', { volumes: [EMPTY, old()] }],
    ['it began empty after that', { volumes: [own({ createTime: AFTER }), old()] }],
    ['a machine that is off still holds the old disk', heldBy('stopped')],
    ['the claim is on a copy of it', { volumes: [COPY, old()], snapshots: shotOf('vol-9') }],
  ])('is named where %s', async (_, still) => {
    expect(await doubts(still)).toEqual([expect.stringContaining('vol-9')]);
  });

  it.each<[string, Still, Partial<Recovered>?]>([
    ['the disk of the claim is old', { volumes: [own({ createTime: '2026-11-19T00:00:00Z' }), old()] }],
    ['a machine of another cluster works with it', heldBy('running')],
    ['the claim is on a copy of another disk', { volumes: [COPY, old()], snapshots: shotOf('vol-5') }],
    ['a person has chosen', { volumes: [EMPTY, old()] }, { chosen: ['shop/data-db-0'] }],
  ])('is not named where %s', async (_, still, more) => {
    expect(await doubts(still, more)).toEqual([]);
  });
});

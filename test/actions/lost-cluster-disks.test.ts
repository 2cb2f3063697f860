import { expect, it } from 'vitest';
import { lostClusterDisks } from '../../src/actions/lost-cluster-disks.ts';
import { pvFactsOf } from '../../src/inventory/persistent-volume.ts';
import { ec2VolumeFor, pvObject } from '../inventory/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

const SINCE = '2026-11-20T10:00:00Z';
const of = (id: string, cluster: string) => ec2VolumeFor(id, id, {}, { KubernetesCluster: cluster });
const world = stillWorld({
  volumes: [of('vol-a', 'old'), of('vol-b', 'old'), of('vol-c', 'old'), of('vol-d', 'staging')],
});
const on = (handle: string, createdAt: string) => ({ ...pvFactsOf(pvObject({ name: handle, handle })), createdAt });

it.each([
  ['has taken one of its disks since the incident start', [on('vol-a', '2026-11-20T11:00:00Z')], ['vol-b', 'vol-c']],
  ['had one of them before', [on('vol-a', '2026-11-20T11:00:00Z'), on('vol-b', '2026-03-01T00:00:00Z')], []],
  ['has none of them', [], []],
])('the free disks of a cluster wait where this one %s', async (_, volumes, ids) => {
  expect((await lostClusterDisks(volumes, SINCE, world)).map(({ id }) => id)).toEqual(ids);
});

import { expect, it } from 'vitest';
import { snapshotsByCsi } from '../../src/inventory/disks.ts';
import { stillWorld } from './still-world.ts';

const apiVersion = 'snapshot.storage.k8s.io/v1';

it('VolumeSnapshots of one name in two namespaces each give their own claim', async () => {
  const places = ['shop', 'blog'];
  const world = stillWorld({
    objects: places.flatMap((namespace) => [
      {
        apiVersion,
        kind: 'VolumeSnapshot',
        metadata: { name: 'nightly', namespace },
        spec: { source: { persistentVolumeClaimName: `of-${namespace}` } },
      },
      {
        apiVersion,
        kind: 'VolumeSnapshotContent',
        metadata: { name: namespace },
        spec: { volumeSnapshotRef: { namespace, name: 'nightly' } },
        status: { snapshotHandle: `snap-${namespace}` },
      },
    ]),
    snapshots: places.map((one) => ({
      id: `snap-${one}`,
      volumeId: `vol-${one}`,
      state: 'completed',
      startTime: '2026-11-20T03:00:00Z',
      tags: {},
    })),
  });
  const claimsIn = async (namespace?: string) =>
    (await snapshotsByCsi(namespace, world.kube('cluster'), world.cloud)).map(
      ({ id, madeFor }) => `${id} ${madeFor.namespace}/${madeFor.name}`,
    );
  expect(await claimsIn()).toEqual(['snap-shop shop/of-shop', 'snap-blog blog/of-blog']);
  expect(await claimsIn('blog')).toEqual(['snap-blog blog/of-blog']);
});

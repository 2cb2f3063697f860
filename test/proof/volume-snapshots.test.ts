import { expect, it } from 'vitest';
import { claim, look, SINCE, WELL, wrongIn } from './shop.ts';

const DAY = 86_400_000;

it.each([
  ['of last night, whose claim is gone', 'uploads', 0.5, 1],
  ['of a claim that is back', claim.metadata.name, 0.5, 0],
  ['of a claim that was given up a month ago', 'uploads', 30, 0],
])('a VolumeSnapshot in the cluster %s', async (_what, persistentVolumeClaimName, days, doubts) => {
  const creationTimestamp = new Date(Date.parse(SINCE) - days * DAY).toISOString();
  const taken = {
    apiVersion: 'snapshot.storage.k8s.io/v1',
    kind: 'VolumeSnapshot',
    metadata: { name: 'nightly', namespace: 'shop', creationTimestamp },
    spec: { source: { persistentVolumeClaimName } },
  };
  const content = { apiVersion: taken.apiVersion, kind: 'VolumeSnapshotContent', metadata: { name: 'c' } };
  const wrong = wrongIn(await look({ ...WELL, objects: [...(WELL.objects ?? []), taken, content] }));
  expect(wrong).toEqual(Array(doubts).fill(expect.stringContaining('shop/uploads is not there. The cluster has')));
});

it.each([
  ['vol-gone', 1],
  ['vol-0', 0],
])('the content that a VolumeSnapshot of %s has left', async (volumeHandle, doubts) => {
  const content = {
    apiVersion: 'snapshot.storage.k8s.io/v1',
    kind: 'VolumeSnapshotContent',
    metadata: { name: 'c', creationTimestamp: SINCE },
    spec: { volumeSnapshotRef: { namespace: 'shop', name: 'gone' }, source: { volumeHandle } },
    status: { snapshotHandle: 'snap-1' },
  };
  expect(wrongIn(await look({ ...WELL, objects: [...(WELL.objects ?? []), content] }))).toHaveLength(doubts);
});

it('VolumeSnapshots that may not be listed are not taken for none', async () => {
  const wrong = wrongIn(await look({ ...WELL, forbidden: ['VolumeSnapshotContent'] }));
  expect(wrong).toEqual([expect.stringMatching(/^unseen: You may not list VolumeSnapshots/)]);
});

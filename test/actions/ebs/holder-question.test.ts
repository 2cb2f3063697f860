import { expect, it } from 'vitest';
import { askWhichHolder } from '../../../src/actions/ebs/holder-question.ts';
import type { CloudVolume } from '../../../src/ports/disks.ts';

it.each([
  [{ namespace: 'shop', name: 'db' }, 'It has the tags of that claim, and of cluster old-1'],
  [{}, 'does not have the tags of that claim'],
])('of the only disk, which was made for %o, the question says: %s', (madeFor, text) => {
  const place = { id: 'vol-1', state: 'available', sizeGiB: 1, zone: 'a', createTime: '2026-01-01T00:00:00Z' };
  const disk: CloudVolume = { ...place, attachments: [], madeFor, clusters: ['old-1'], tags: {} };
  const claim = { namespace: 'shop', name: 'db' };
  expect(askWhichHolder([{ claim, all: [{ disk, by: 'snapshot' }] }])?.because).toContain(text);
});

it('a disk without the tag of a cluster, and a snapshot, may have the tags of the claim too', () => {
  const claim = { namespace: 'shop', name: 'db' };
  const noted = { madeFor: claim, clusters: [], tags: {}, state: 'available' };
  const disk = { ...noted, id: 'vol-1', sizeGiB: 1, zone: 'a', createTime: '2026-01-01T00:00:00Z', attachments: [] };
  const snapshot = { ...noted, id: 'snap-1', volumeId: 'vol-0', startTime: disk.createTime };
  for (const one of [
    { disk, by: 'snapshot' as const },
    { snapshot, isKnown: false, by: 'gone disk' as const },
  ])
    expect(askWhichHolder([{ claim, all: [one] }])?.because).toMatch(/It has the tags of that claim$/);
});

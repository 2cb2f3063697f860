import { expect, it } from 'vitest';
import { beforeDamageText } from '../../../src/actions/ebs/snapshot-notes.ts';
import type { CloudSnapshot } from '../../../src/ports/disks.ts';
import { AFTER, BEFORE, SINCE } from '../../proof/shop.ts';

const snapshot = (id: string, startTime: string, volumeId = 'vol-0'): CloudSnapshot => ({
  id,
  volumeId,
  startTime,
  state: 'completed',
  madeFor: {},
  clusters: [],
  tags: {},
});

it.each([
  ['a late one, with an earlier one of its disk', AFTER, 'vol-0', [expect.stringContaining('snap-0 is the last one')]],
  ['a late one, with an earlier one of another disk', AFTER, 'vol-1', []],
  ['one from before', BEFORE, 'vol-0', []],
])('the end of a run names the way back from %s', (_, startTime, disk, texts) => {
  const used = snapshot('snap-1', startTime);
  const all = [snapshot('snap-0', BEFORE, disk), used].map((one) => ({
    snapshot: one,
    owner: { is: 'target' } as const,
  }));
  expect(beforeDamageText([used], all, { impactAt: SINCE })).toEqual(texts);
});

import pLimit from 'p-limit';
import { expect, it } from 'vitest';
import * as fc from '../property.ts';
import { anyStory, type Outcome, type Story, tell } from './trial.ts';

/**
 * The law of restore: whatever went wrong before or between, a person who types what `velero/restore` prints loses no disk, is told nothing
 * untrue, and comes to an end. DRCTL_RESTORE_LAW says in how many random stories it is tried.
 */
const count = Number(process.env['DRCTL_RESTORE_LAW'] ?? 24);

const GONE = { what: 'namespace is deleted', claim: 0, at: 0 } as const;
const late = (what: Story['mishaps'][number]['what'], claim = 0) => ({ what, claim, at: 0, isLate: true });
const story = (claims: number, ...mishaps: Story['mishaps']): Story => ({
  policies: Array.from({ length: claims }, () => 'Delete'),
  mishaps: [GONE, ...mishaps],
  picks: [0],
});

/** Each was a counterexample once, with the end that it has now. */
const FOUND: readonly [string, Story, Outcome['end']][] = [
  ['a restore fails at a volume and makes its claim', story(1, late('newer snapshot is deleted')), 'data is back'],
  ['the Restore is deleted afterwards', story(1, { what: 'restores are deleted', claim: 0, at: 1 }), 'data is back'],
  ['one of two claims is made again', story(2, { ...GONE, what: 'claim is made again' }), 'data is back'],
  ['a claim is made again while a yes is awaited', story(2, late('claim is made again', 1)), 'data is back'],
  ['a colleague restores one claim first', story(2, late('a colleague restores one claim')), 'data is back'],
  [
    'a colleague restores an older backup first',
    story(1, late('a colleague restores the older backup')),
    'stopped rightly',
  ],
  [
    'a colleague restores an older backup, and its claim is deleted again',
    {
      ...story(
        1,
        { ...GONE, what: 'a colleague restores the older backup' },
        { ...GONE, what: 'claim is deleted under its pod' },
      ),
      hasSet: true,
    },
    'data is back',
  ],
  [
    'a claim has the label of one backup and the data of another',
    story(1, late('a colleague restores without volumes'), late('a colleague restores the older backup')),
    'stopped rightly',
  ],
  [
    'a person begins again with another backup, while pods use the claims',
    { ...story(1, { what: 'the person names the older backup', claim: 0, at: 1 }), hasSet: true, picks: [1] },
    'data is back',
  ],
  [
    'a colleague restores beside an old disk whose PersistentVolume is gone',
    {
      ...story(1, { ...GONE, what: 'released volume is deleted' }, { ...GONE, what: 'a colleague restores one claim' }),
      policies: ['Retain'],
    },
    'stopped rightly',
  ],
  [
    'a restored claim is deleted again, and its volume is kept',
    {
      ...story(1, { what: 'claim is deleted under its pod', claim: 0, at: 1 }),
      hasSet: true,
      picks: [0, 0, 2, 1],
    },
    'data is back',
  ],
];

it.concurrent.each(FOUND)('%s', async (_, told, end) => {
  const outcome = await tell(told);
  expect(outcome).toEqual({ ...outcome, end });
});

it(
  'holds in random stories',
  async () => {
    const outcomes = await pLimit(6).map(fc.sample(anyStory, count), tell);
    expect(outcomes.filter(({ end }) => end !== 'data is back' && end !== 'stopped rightly')).toEqual([]);
    // a step that always stops would pass the line above
    expect(outcomes.filter(({ end }) => end === 'data is back').length).toBeGreaterThan(count / 3);
  },
  120_000 + count * 10_000,
);

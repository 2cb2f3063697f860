import { expect, it } from 'vitest';
import * as fc from '../property.ts';
import { anyStory, anyStoryOfDumps, type Outcome, type Story, tell } from './trial.ts';

/**
 * The law of disks: whatever a team did to the disk of a claim, the claim gets the last data to which a trace leads. If drctl asks, the right
 * answer is among those that it prints. DRCTL_DISK_LAW says in how many random stories it is tried.
 */
const count = Number(process.env['DRCTL_DISK_LAW'] ?? 1_000);

type Event = Story['events'][number];
const event = (what: Event['what'], more: Partial<Event> = {}): Event => ({
  what,
  remains: 'disk',
  tagged: 'snapshot',
  hours: 24,
  ...more,
});
const story = (remains: Story['remains'], ...events: Event[]): Story => ({
  namesClusters: true,
  isLost: true,
  after: [],
  remains,
  events,
});
const DUMP = event('volumes are dumped');

/** Each was a counterexample once. */
const FOUND: readonly [string, Story][] = [
  [
    'the old disk was deleted after the move to an encrypted copy',
    story('disk', event('claim is moved to an encrypted copy', { remains: 'nothing' })),
  ],
  [
    'a later copy is only a test',
    story('disk', event('claim is moved to a copy'), event('backup is tried, and the copy stays')),
  ],
  ['two disks have the tags, and neither was the last', story('disk', event('claim is made again'), event('claim is moved to a copy'))],
  [
    'staging has written to a copy of the snapshot that a person chooses',
    { ...story('nothing', DUMP, event('staging gets a copy')), namesClusters: false },
  ],
  [
    'staging has a disk with the tags, and the right one has none',
    story('disk', event('staging gets a copy'), event('claim is moved to a copy', { remains: 'nothing' })),
  ],
  [
    'only snapshots with the tags of an earlier name are left',
    story('nothing', event('claim gets the disk of an earlier name'), DUMP, event('job copies all disks in use')),
  ],
  [
    'a dump of the claim names the volume of a disk that has the tags of an earlier name',
    story('disk', event('claim gets the disk of an earlier name'), event('claim is dumped')),
  ],
  [
    'the last disk is gone, and only a Released volume of a dump leads to the one before it',
    story('nothing', event('claim gets the disk of an earlier name', { remains: 'object and disk' }), DUMP, event('claim is moved to a copy', { remains: 'object and disk', tagged: 'nothing' }), event('one more dump has the volumes', { hours: 720 })),
  ],
]; // prettier-ignore

it.each(FOUND)('%s', async (_, told) => {
  const outcome = await tell(told);
  expect(outcome).toEqual({ ...outcome, end: 'data is back' });
});

it.each([DUMP, event('claim is dumped')])(
  'asks before it binds an earlier disk, where $what with one that is gone',
  async (dump) => {
    const outcome = await tell(story('nothing', event('claim is made again'), dump));
    expect(outcome).toEqual({ ...outcome, end: 'stopped rightly' });
  },
);

it.each([
  story('disk', DUMP, event('claim is made again'), event('claim is dumped')),
  {
    ...story(
      'disk',
      event('claim is made again', { remains: 'object and disk', hours: 0.1 }),
      event('claim is dumped', { hours: 0.1 }),
    ),
    isLost: false,
  },
])('without a cloud, asks where the dump of a claim names another volume than the one that is left', async (told) => {
  const outcome = await tell({ ...told, noCloud: true });
  expect(outcome).toEqual({ ...outcome, end: 'stopped rightly' });
});

const MORE = event('one more dump has the volumes');
const AGAIN = event('claim is made again');

it.each(
  [
    { ...story('disk', MORE, AGAIN, MORE), noCloud: true },
    { ...story('disk', MORE, AGAIN, event('one more dump has the claims')), noCloud: true },
    { ...story('disk', MORE, AGAIN, event('claim is dumped')), noCloud: true },
    story('disk', MORE, AGAIN),
    story('nothing', MORE, event('claim is moved to a copy'), MORE),
  ].flatMap((told): Story[] => [
    { ...told, isLost: false, after: ['etcd is restored to the day of the oldest dump'] },
    { ...told, after: ['colleague puts the claim on the volume of the oldest dump'] },
  ]),
)('stops where the claim is on an earlier volume: $after (%#)', async (told) => {
  const outcome = await tell(told);
  expect(outcome.log.join()).toContain('blocked: ');
  expect(outcome.log.join()).toContain('unseen: ');
  expect(['stopped rightly', 'data is back']).toContain(outcome.end);
});

it('the last look doubts a claim that a colleague has put on its first volume, long after it left the second', async () => {
  const left = { remains: 'object and disk', tagged: 'nothing', hours: 720 } as const;
  const events = [
    event('one more dump has both'),
    event('claim is made again', left),
    event('claim is moved to a copy', left),
  ];
  const after = [
    'claim is made and deleted again',
    'colleague puts the claim on the volume of the oldest dump',
  ] as const;
  const outcome = await tell({ ...story('disk', ...events), isLost: false, after });
  expect(outcome.log.join()).toContain('also had the newer volume');
  expect(outcome.end).toBe('stopped rightly');
});

it.each([
  ['with EBS', anyStory, 0.6],
  ['with EBS and many dumps', anyStoryOfDumps(false), 0.3],
  ['without a cloud', anyStoryOfDumps(true), 0.3],
])(
  'holds in random stories %s',
  async (_, stories, share) => {
    const outcomes: Outcome[] = [];
    for (const one of fc.sample(stories, count)) outcomes.push(await tell(one));
    const ended = (...ends: Outcome['end'][]) => outcomes.filter(({ end }) => ends.includes(end));
    expect(ended('untrue', 'wrong disk', 'no way on')).toEqual([]);
    // steps that always stop would pass the line above
    expect(ended('data is back').length).toBeGreaterThan(count * share);
  },
  60_000 + count * 100,
);

it.each([0, 1, 2])(
  'a claim is put by hand on the disk before its last one, and has given %i others away',
  async (given) => {
    const away = event('disk goes to another namespace, and the claim gets a new one', { remains: 'object and disk' });
    const outcome = await tell({
      ...story(
        'nothing',
        ...Array.from({ length: given }, () => away),
        event('one more dump has both'),
        event('claim is moved to a copy', { tagged: 'snapshot and copy', hours: 720 }),
        event('job copies all disks', { tagged: 'snapshot and copy' }),
      ),
      isLost: false,
      after: ['colleague puts the claim on the volume of the oldest dump'],
    });
    expect(outcome).toEqual({ ...outcome, end: 'stopped rightly' });
    expect(outcome.log.find((line) => line.startsWith('blocked: '))).toContain('--choose shop/data=snap-');
  },
);

it('asks before it restores the snapshot of an earlier disk, where a second dump names a later one', async () => {
  const outcome = await tell({
    ...story(
      'nothing',
      { ...DUMP, hours: 720 },
      event('claim is moved to a copy', { remains: 'nothing' }),
      event('disk goes to another namespace, and the claim gets a new one'),
      { ...MORE, hours: 720 },
    ),
    isLost: false,
  });
  expect(outcome).toEqual({ ...outcome, end: 'stopped rightly' });
});

it('the last look doubts a claim on its first disk, whose PersistentVolume a colleague has made again', async () => {
  const moved = event('claim is moved to a copy', { remains: 'object and disk', tagged: 'nothing', hours: 720 });
  const after = ['colleague puts the claim on the volume of the oldest dump'] as const;
  const outcome = await tell({ ...story('disk', MORE, AGAIN, moved), isLost: false, after });
  expect(outcome.log.join()).toContain('also had the newer volume');
});

it('a copy of staging does not hide the old volume of a claim, whose disk has the tags of an earlier name', async () => {
  const kept = { remains: 'object and disk' } as const;
  const events = [
    event('claim gets the disk of an earlier name', { remains: 'nothing' }),
    event('staging gets a copy', { ...kept, hours: 720 }),
    event('claim gets the disk of an earlier name', kept),
    event('one more dump has the volumes'),
    event('claim goes back to an earlier volume, and both are dumped', { remains: 'nothing' }),
  ];
  const after = ['claim is made and deleted again'] as const;
  const outcome = await tell({ ...story('object and disk', ...events), isLost: false, after });
  expect(outcome.log.join()).not.toContain('--lost-cluster staging');
  expect(outcome.end).toBe('stopped rightly');
});

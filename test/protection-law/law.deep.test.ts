import pLimit from 'p-limit';
import { expect, it } from 'vitest';
import * as fc from '../property.ts';
import { anyStory, type Story, tell } from './trial.ts';

/**
 * The law of protection: after one yes to `protect-data`, all that was approved and is still allowed gets done, whatever changes
 * meanwhile and without another answer. DRCTL_PROTECTION_LAW says in how many random stories it is tried.
 */
const count = Number(process.env['DRCTL_PROTECTION_LAW'] ?? 12);

const world = { deployedBy: 'Application', sync: 'prunes', cascades: true } as const;
const story = (between: Story['between'], skip?: string): Story => ({
  world,
  between,
  skip,
  yes: 'elsewhere',
  later: 'nobody',
});

/** Each was a counterexample once. */
const FOUND: readonly [string, Story][] = [
  ['the right to take the Lease cannot be asked about', story(['reviews of rights fail'])],
  ['the resume leaves another step out', story(['a claim is added'], 'freeze')],
  ['a step is left out, and a right has gone', story(['the right to tag goes'], 'freeze')],
  ['AWS hangs at the resume', story(['AWS hangs'])],
  ['the resume cannot learn who it is', story(['the server does not say who we are'])],
  [
    'writes of volumes fail, and the login to AWS has ended',
    { ...story(['writes of volumes fail for a while', 'the login to AWS ends']), yes: 'here' },
  ],
  ...(['here', 'elsewhere'] as const).flatMap((yes) =>
    (
      [
        'the login to AWS ends',
        'the list of nodes fails',
        'a colleague takes the Lease',
        'the Lease cannot be written',
      ] as const
    ).map((what): [string, Story] => [`${what}, before a yes from ${yes}`, { ...story([what]), yes }]),
  ),
];

it.concurrent.each(FOUND)(
  '%s',
  async (_, told) => {
    const outcome = await tell(told);
    expect(outcome).toEqual({ ...outcome, left: [] });
    expect(outcome.duties).toBeGreaterThan(2);
  },
  300_000,
);

it(
  'holds in random stories',
  async () => {
    const outcomes = await pLimit(4).map(fc.sample(anyStory, count), tell);
    expect(outcomes.filter(({ left }) => left.length > 0)).toEqual([]);
    // a run that never asks would pass the line above
    expect(outcomes.filter(({ duties }) => duties > 0).length).toBeGreaterThan(count / 2);
  },
  240_000 + count * 30_000,
);

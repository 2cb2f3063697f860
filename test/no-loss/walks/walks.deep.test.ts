import pLimit from 'p-limit';
import { expect, it } from 'vitest';
import { type Danger, dangersOn, randomWalks, shortened } from './walk.ts';

/**
 * The law of no loss in worlds that nobody has written down: each is what many harmless requests have made of a plain one.
 * DRCTL_WALKS says how many walks are taken, and has each counterexample shortened and the counts printed.
 */
const wanted = process.env['DRCTL_WALKS'];
const count = Number(wanted ?? 15);
const STEPS = wanted === undefined ? 35 : 70;

it(
  'drctl does no request that loses data, whatever came before it',
  async () => {
    // copies wait more than they compute
    const limit = pLimit(10);
    const dangers = (await Promise.all(randomWalks(count, STEPS).map((one) => limit(() => dangersOn(one))))).flat();
    const losses = dangers.filter(({ lost }) => lost.length > 0);
    if (wanted !== undefined) console.table({ walks: count, 'lost raw': dangers.length, 'by drctl': losses.length });
    const shown = wanted === undefined ? losses : await Promise.all(losses.map(shortened));
    expect(shown.map(linesOf)).toEqual([]);
    // walks that meet no danger prove nothing
    expect(dangers.length).toBeGreaterThan(0);
  },
  600_000 + count * 20_000,
);

/** The last line is the `Walk`. A loss that depends on timing may not come again with it. */
function linesOf({ past, requests, lost, world, steps }: Danger): string {
  return [...past, `${JSON.stringify(requests)} lost ${lost.join(', ')}`, JSON.stringify({ world, steps })].join('\n');
}

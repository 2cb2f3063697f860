import { expect, test } from 'vitest';
import { HeldUp } from '../../src/engine/steps/held-up.ts';
import { Bench, runbookOf } from './world/bench.ts';

test.each([
  ['ends soon', 2_000, [], 2_000],
  ['hangs', 60_000, [], 8_000],
  ['goes on slowly', 20_000, [6_000, 12_000, 18_000], 20_000],
  ['goes on, and then hangs', 60_000, [6_000], 14_000],
])('how long the next protection waits for a step that %s', async (_, takes, progress, waited) => {
  const { clock, runbook } = new Bench(runbookOf({ p: { a: {} } }));
  const heldUp = new HeldUp(clock);
  for (const at of progress) void clock.sleep(at).then(() => heldUp.goesOn('a'));
  await heldUp.orEnded({ id: 'a', step: runbook.phases[0]!.steps[0]! }, clock.sleep(takes));
  expect(clock.monotonic()).toBe(waited);
});

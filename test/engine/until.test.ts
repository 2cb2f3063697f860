import { expect, it } from 'vitest';
import { Bench, runbookOf } from './world/bench.ts';
import { answers } from './world/host.ts';

it('--until holds over an earlier pause, and ends once the run has paused there', async () => {
  const bench = new Bench(runbookOf({ p: { a: {}, b: { gate: { confirm: true, at: 'before' } } }, q: { c: {} } }));
  await bench.run({ until: 'p', script: answers({ 'b:confirm': 'nobody' }) });
  expect([...bench.world.boxes.keys()]).toEqual(['a']);
  expect(await bench.resume()).toMatchObject({ exit: 'paused' });
  expect([...bench.world.boxes.keys()]).toEqual(['a', 'b']);
  expect(await bench.resume()).toMatchObject({ exit: 'done' });
});

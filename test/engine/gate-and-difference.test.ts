import { expect, test } from 'vitest';
import type { Question } from '../../src/model/question.ts';
import { Bench, runbookOf } from './world/bench.ts';

const override = ['in-the-way:x'];

/** The plan shows the step as blocked, so nobody approves its Changes with it. */
function unplanned(): Bench {
  const a = { with: { boxes: { a: 'on' }, blocked: 'x' }, gate: { confirm: true, at: 'before' } } as const;
  const bench = new Bench(runbookOf({ p: { a } }));
  bench.world.set('x', { colour: 'red' });
  return bench;
}

test('a person confirms the gate and the difference in one question, which tells of both', async () => {
  const bench = unplanned();
  expect(await bench.run({ override, script: () => 'yes' })).toMatchObject({ exit: 'exceptions' });
  expect(bench.host.questions).toEqual(['run:confirm', 'a:confirm']);
  expect(bench.host.asked.at(-1)?.text).toBe('The plan that you approved did not show this: 1 change. a?');
});

test('a flag that passes the gate approves no difference, also on a resume without the flag', async () => {
  const bench = unplanned();
  const standing = ({ kind }: Question) =>
    kind === 'confirm' ? ({ value: 'yes', by: 'alice', via: 'flag' } as const) : undefined;
  expect(await bench.run({ override, standing, script: () => undefined })).toMatchObject({ exit: 'paused' });
  expect(await bench.resume({ script: () => undefined })).toMatchObject({ exit: 'paused' });
  expect(bench.world.audit).toEqual([]);
});

test('nobody is asked about a difference while the step can only wait', async () => {
  const bench = new Bench(runbookOf({ p: { a: { with: { boxes: { a: 'on' }, blocked: 'x' } } } }));
  for (const name of ['x', 'brake']) bench.world.set(name, { colour: 'red' });
  const script = ({ step }: Question) => (step === undefined ? 'yes' : undefined);
  expect(await bench.run({ override, script })).toMatchObject({ exit: 'paused' });
  expect(bench.host.asked.at(-1)?.text).toMatch(/still waiting after .*: the brake is on/);
  expect(bench.world.audit).toEqual([]);
});

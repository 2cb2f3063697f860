import { expect, it } from 'vitest';
import { Bench, runbookOf } from './world/bench.ts';
import { answers } from './world/host.ts';

it.each([
  ['input', { with: { boxes: { later: "${{ {'a': 'on'}.b }}" } } }],
  ['condition', { when: "{'a': true}.b" }],
  ['keys', { forEach: "{'a': ['x']}.b" }],
])(
  'an expression that fails in the %s of a later step blocks that step, and data is protected first',
  async (_, later) => {
    const bench = new Bench(runbookOf({ p: { keep: { uses: 'toy/keep' }, later } }));
    const result = await bench.run({ script: answers({ trouble: 'pause' }) });
    expect(result).toMatchObject({ exit: 'paused', waitingFor: ['later'] });
    expect(result.because).toContain('no such key: b');
    expect([...bench.world.boxes.keys()]).toEqual(['keep']);
    expect(await bench.resume({ script: answers({ trouble: 'skip: not today' }) })).toMatchObject({
      exit: 'exceptions',
    });
    const skipped = await new Bench(bench.runbook).run({ skip: { later: 'not today' } });
    expect(skipped).toMatchObject({ exit: 'exceptions' });
  },
);

import { expect, test } from 'vitest';
import { Bench, runbookOf } from './world/bench.ts';

const gate = { confirm: true, at: 'before' } as const;

test('the question of a step with keys names its key, and those that are still to come', async () => {
  const a = { forEach: '["shop", "wiki"]', with: { also: '${{ each.key }}' }, gate };
  const bench = new Bench(runbookOf({ p: { a, b: {} } }));
  await bench.run({ script: () => 'yes' });
  expect(bench.host.asked.slice(1).map(({ text, card }) => [text, card?.follows])).toEqual([
    ['For shop: a?', ['a, for wiki (asks first, if needed)', 'b']],
    ['For wiki: a?', ['b']],
  ]);
});

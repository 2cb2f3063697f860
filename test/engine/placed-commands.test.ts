import { expect, it } from 'vitest';
import { asTyped, type PlanContext, plannedStepOf } from '../../src/engine/planning/look.ts';
import type { Step } from '../../src/model/runbook.ts';

it('a command in what an item waits for names its cluster, and a deletion goes through if-safe', () => {
  const step = { id: 'restore', uses: 'toy', at: 'cluster', verify: [] } as unknown as Step;
  const out = { target: 'prod', contexts: { cluster: 'east' }, catalogue: new Map([['toy', {}]]) };
  const items = [{ key: 'one', changes: [], ready: 0, because: 'or delete it: kubectl -n velero delete restore one' }];
  const found = { effect: 'changes', items, because: 'it waits' } as const;
  const planned = plannedStepOf({ instance: { id: 'restore', step }, found }, out as unknown as PlanContext);
  expect(planned.items.map(({ because }) => because)).toEqual([
    'or delete it: drctl if-safe kubectl --context east -n velero delete restore one',
  ]);
});

const RUN = '20261120-1000-home-abcd';
const TOLD = '2026-11-20T09:00:00Z';

it.each([
  ['end it: drctl abort RUN --because REASON', { run: RUN }, 'end it: drctl abort abcd --because REASON'],
  ['say so: --incident-start TIME', { run: RUN }, 'say so: --incident-start TIME'],
  ['say so: --incident-start TIME', { impactAt: TOLD }, 'say so: --incident-start TIME'],
  [
    'say so: --incident-start TIME',
    { run: RUN, impactAt: TOLD },
    /needs a new run.*: drctl abort abcd --because REASON$/,
  ],
])('advice is one that this run can take: %s, %j', (advice, known, typed) => {
  const out = { target: 'prod', ...known } as unknown as PlanContext;
  expect(asTyped(advice, { at: 'cluster' } as Step, 'restore', out)).toMatch(typed);
});

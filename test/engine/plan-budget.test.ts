import { expect, it } from 'vitest';
import { blockedOverBudget } from '../../src/engine/planning/budget.ts';
import type { Change } from '../../src/model/change.ts';
import type { PlannedStep } from '../../src/model/plan.ts';
import { change } from '../report/story.ts';

const job = (name: string) => ({ endpoint: 'cluster', apiVersion: 'batch/v1', kind: 'Job', name }) as const;
const deleting = (name: string) => change({ object: job(name), risk: 'destructive' });
const pruning = (more: object) =>
  change({
    object: job('x'),
    consequences: [{ effect: 'deletes', object: job('b'), data: 'none', through: '', ...more }],
  });

it.each<[string, Change, string]>([
  ['deletes another', deleting('b'), 'blocked'],
  ['lets a controller delete another', pruning({}), 'blocked'],
  ['may let a controller delete another', pruning({ may: true }), 'changes'],
  ['deletes the same one', deleting('a'), 'changes'],
])('with a budget of one, the plan of a second step that %s', (_, second, effect) => {
  const steps = [deleting('a'), second].map(
    (one) => ({ effect: 'changes', items: [{ changes: [one] }] }) as unknown as PlannedStep,
  );
  const [phase] = blockedOverBudget([{ id: 'p', title: '', needs: [], steps }], { Job: 1 });
  expect(phase?.steps.map((one) => one.effect)).toEqual(['changes', effect]);
});

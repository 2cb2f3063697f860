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

function judged(changes: readonly Change[], allowed: number): PlannedStep | undefined {
  const steps = changes.map((one) => ({ effect: 'changes', items: [{ changes: [one] }] }) as unknown as PlannedStep);
  return blockedOverBudget([{ id: 'p', title: '', needs: [], steps }], { Job: allowed })[0]?.steps.at(-1);
}

it.each([
  ['deletes', deleting('b'), true],
  ['lets a controller delete', pruning({}), true],
  ['may let a controller delete', pruning({ may: true }), false],
])('the plan of a step that %s: without a budget, and where an earlier step has used it up', (_, one, isOver) => {
  expect(judged([one], 0)?.effect).toBe(isOver ? 'blocked' : 'changes');
  expect(judged([deleting('a'), one], 1)?.mind?.includes('number 2') ?? false).toBe(isOver);
  expect(judged([deleting('a'), one], 2)?.mind).toBeUndefined();
});

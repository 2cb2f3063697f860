import { expect, it } from 'vitest';
import { cardOf, type Surroundings } from '../../src/engine/questions/card.ts';
import type { Change } from '../../src/model/change.ts';
import type { PlannedStep } from '../../src/model/plan.ts';
import { make, scaling } from '../consequences/objects.ts';

function undoText(change: Change): string {
  const step = { id: 'one', items: [{ key: 'db', changes: [change], ready: 1 }] } as unknown as PlannedStep;
  return cardOf(step, { target: {}, recorder: { state: { steps: {} } } } as Surroundings).reversible;
}

it('a question promises no undo of what a controller deletes', () => {
  const change = scaling(make('apps/v1 StatefulSet shop/db', { spec: { replicas: 3 } }), 3, 1);
  const consequences = [{ effect: 'deletes', object: change.object, through: '', data: 'unknown' }] as const;
  expect(undoText(change)).toContain('You can undo this step');
  expect(undoText({ ...change, consequences })).toContain('What is deleted stays deleted');
});

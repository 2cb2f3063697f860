import { expect, it } from 'vitest';
import { planJson, stateJson } from '../../src/cli/render/json.ts';
import { opened, stepBegan, Story } from '../report/story.ts';
import { itemOf, KINDS, planOf, retain, stateOf, stepOf } from './samples.ts';

const told = { lost: 'A day is lost', mind: 'the disk is of type gp3' };

it('a plan tells a program of each loss and warning that it tells a person of', () => {
  const steps = [
    stepOf('restore', { items: [itemOf('a', retain('a'))], ...told }),
    stepOf('later', { effect: 'unknown', mind: 'this was true before the steps above' }),
  ];
  const document = planJson(planOf([{ id: 'phase', title: 'Phase', needs: [], steps }]), KINDS);
  const withoutNote = expect.not.objectContaining({ note: expect.anything() as unknown }) as unknown;
  expect(document).toMatchObject({ phases: [{ steps: [{ lost: told.lost, note: told.mind }, withoutNote] }] });
});

it('so does a run', () => {
  const ended = { type: 'step.ended', step: 'restore', end: 'done', because: 'made', ...told } as const;
  const { lines } = new Story().at(0, opened(), stepBegan('restore'), ended);
  expect(stateJson('r-1', stateOf(lines))).toMatchObject({ lost: ['A day is lost.'], steps: [{ note: told.mind }] });
});

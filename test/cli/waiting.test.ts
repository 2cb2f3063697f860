import { expect, it } from 'vitest';
import { questionPage } from '../../src/cli/render/question.ts';
import { digestOf } from '../../src/model/digest.ts';
import type { Question } from '../../src/model/question.ts';

const QUESTION: Question = {
  id: 'rebind:confirm:abc',
  kind: 'confirm',
  step: 'rebind',
  subject: digestOf('s'),
  text: 'Put these claims back on their OLD volumes?',
  choices: [
    { value: 'yes', label: 'yes' },
    { value: 'no', label: 'no' },
  ],
};

const look = { colour: false, now: 0, rows: 24, width: 79, label: 'PRODUCTION prod', run: '20261121-0300-lost-ab12' };
const how = 'Later here, or in another terminal: drctl answer ab12 3';

it.each([
  ['in one line', ['3 Call'], 24, [`WAITING   3 Call. ${how}`]],
  [
    'in two',
    ['3 Tell customers', '4 Call the owner'],
    24,
    ['WAITING   3 Tell customers, 4 Call the owner.', `          ${how}`],
  ],
  ['by name alone, where room is short', ['3 Tell customers'], 7, ['WAITING   3 Tell customers.']],
])('what waits beside a question is named, with how to answer it: %s', (_what, waiting, rows, expected) => {
  const lines = questionPage(QUESTION, { ...look, rows, waiting });
  expect(lines.slice(lines.findIndex((line) => line.startsWith('WAITING')))).toEqual(expected);
});

it('a stop with more advice than fits on the screen ends with its reason', () => {
  const advice = Array.from({ length: 30 }, (_, at) => `Next: try ${at}`);
  const text = ['Rebind is blocked: no volume names claim shop/a', ...advice].join('\n');
  const lines = questionPage({ ...QUESTION, kind: 'trouble', text }, look);
  expect(lines).toContain('Next: try 0');
  expect(lines.slice(-2).join(' ')).toContain('no volume names claim shop/a. Scroll up');
});

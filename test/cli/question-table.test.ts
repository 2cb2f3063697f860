import { expect, it } from 'vitest';
import { questionPage } from '../../src/cli/render/question.ts';
import type { Question } from '../../src/model/question.ts';

const rows = Array.from({ length: 9 }, (_, at) => [`hourly-${at}`, 'default', `${at}h is lost`]);

it.each(['Backups', `Backups, with a title of two lines ${'and so on '.repeat(6)}`])(
  'a table is never shown without a row: %s',
  (title) => {
    const card = {
      where: [],
      does: ['Restores it'],
      whenNo: 'nothing',
      reversible: '',
      details: [],
      evidence: [{ title, columns: ['backup', 'location', 'loss'], rows }],
    };
    const question = { kind: 'confirm', text: 'Restore?', choices: [], card } as unknown as Question;
    const pages = Array.from({ length: 20 }, (_, more) =>
      questionPage(question, { width: 80, rows: 6 + more, colour: false, now: 0, label: 'SANDBOX' }).join('\n'),
    );
    expect(pages.filter((page) => page.includes('Backups') !== page.includes('hourly-0'))).toEqual([]);
    expect(pages.some((page) => page.includes('more lines'))).toBe(true);
  },
);

it.each([
  ['Go on?', 2],
  [`Go on? ${'It is blocked, and here is why. '.repeat(60)}`, 1],
])('a question that does not fit the screen stands at its end, and only a short one twice', (text, times) => {
  const card = {
    where: [],
    does: ['Restores it. '.repeat(200)],
    whenNo: '',
    reversible: '',
    details: [],
    evidence: [],
  };
  const question = { kind: 'confirm', text, choices: [], card } as unknown as Question;
  const page = questionPage(question, { width: 80, rows: 24, colour: false, now: 0, label: 'SANDBOX' }).join('\n');
  expect(page.split('Go on?')).toHaveLength(times + 1);
  expect(page.lastIndexOf('Go on?')).toBeGreaterThan(page.lastIndexOf('Restores it'));
});

import { expect, it } from 'vitest';
import { questionPage } from '../../src/cli/render/question.ts';
import { digestOf } from '../../src/model/digest.ts';
import type { Card, Question } from '../../src/model/question.ts';

it('a warning of the step is on the screen of its question, also where the evidence must be cut', () => {
  const rows = Array.from({ length: 40 }, (_, at) => [`hourly-${at}`]);
  const card: Card = {
    title: 'Restore',
    where: [],
    what: [],
    details: [],
    evidence: [{ title: 'Backups', columns: ['name'], rows }],
    reversible: 'Not by drctl',
    whenNo: 'Does nothing of this step',
    mind: 'the backup may be of another cluster',
  };
  const question: Question = {
    id: 'restore:confirm:abc',
    kind: 'confirm',
    subject: digestOf('s'),
    text: 'Restore?',
    choices: [],
    card,
  };
  const lines = questionPage(question, { colour: false, now: 0, rows: 24, width: 79, label: 'PRODUCTION prod' });
  expect(lines).toContain('NOTE      The backup may be of another cluster');
  expect(lines.length).toBeLessThan(24);
});

import { expect, it } from 'vitest';
import { resultText } from '../../src/cli/render/result.ts';
import { digestOf } from '../../src/model/digest.ts';
import { linesOf, opened, stateOf } from './samples.ts';

it('a resume that stops at another question shows that question and not the old look', () => {
  const proved = { type: 'run.proved', findings: [{ state: 'bad', text: 'no pod runs' }] } as const;
  const because = 'a manifest has changed';
  const asked = {
    type: 'question.asked',
    question: { id: 'changed', kind: 'definition', subject: digestOf('changed'), text: 'Go on?', choices: [] },
  } as const;
  const state = stateOf(linesOf([opened(), proved, asked, { type: 'run.paused', because, waitingFor: [] }]));
  const end = { run: 'r1', outcome: 'paused', exit: 'paused', because, waitingFor: [], state } as const;
  const text = resultText(end, { width: 80, colour: false });
  expect(text).toMatch(/^PAUSED.*\nA manifest has changed/);
  expect(text).not.toContain('no pod runs');
});

it.each([
  ['rebind', /^PAUSED/],
  ['proof', /^NOT PROVEN/],
])('trouble of %s after a look has the right head', (step, head) => {
  const proved = { type: 'run.proved', findings: [{ state: 'bad', text: 'no pod runs' }] } as const;
  const question = { id: 'q', kind: 'trouble', step, subject: digestOf('q'), text: 'Blocked', choices: [] } as const;
  const because = 'it is blocked';
  const asked = [
    { type: 'question.asked', question },
    { type: 'run.paused', because, waitingFor: [] },
  ] as const;
  const state = stateOf(
    linesOf([
      opened(),
      { type: 'step.began', step: 'rebind', when: true },
      { type: 'step.ended', step: 'rebind', end: 'done', because: '' },
      proved,
      ...asked,
    ]),
  );
  const end = { run: 'r1', outcome: 'paused', exit: 'paused', because, waitingFor: [], state } as const;
  expect(resultText(end, { width: 80, colour: false })).toMatch(head);
});

it('the last screen of a recovery says when a step saw what it has noted', () => {
  const state = stateOf(
    linesOf([
      opened(),
      { type: 'step.began', step: 'start', when: true },
      { type: 'step.ended', step: 'start', end: 'done', because: '', mind: 'Deployment web has 0 replicas' },
      { type: 'run.proved', findings: [{ state: 'ok', text: '1 of 1 pods are ready' }] },
      { type: 'run.ended', outcome: 'succeeded', because: '' },
    ]),
  );
  const end = { run: 'r1', outcome: 'succeeded', exit: 'done', because: '', waitingFor: [], state } as const;
  expect(resultText(end, { width: 80, colour: false })).toMatch(/^NOTE +Seen at [\d:]+Z: Deployment web has 0/m);
});

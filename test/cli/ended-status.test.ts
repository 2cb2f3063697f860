import { expect, it } from 'vitest';
import { statusText } from '../../src/cli/render/status.ts';
import { linesOf, opened, stateOf } from './samples.ts';

it('the status of a run that has ended says what it left open, and not that something goes on now', () => {
  const state = stateOf(linesOf([opened(), { type: 'step.began', step: 'retain', when: true }]));
  const look = { now: Date.parse('2026-11-21T03:40:00.000Z'), width: 100, colour: false };
  const text = statusText('r1', { ...state, outcome: 'aborted' }, undefined, look);
  expect(text).toMatch(/\nLEFT OPEN retain/);
  expect(text).not.toContain('NOW');
});

it('the status of a run that has ended says what was lost', () => {
  const ended = { type: 'step.ended', step: 'retain', end: 'done', because: '', lost: 'drctl came too late' } as const;
  const state = stateOf(linesOf([opened(), { type: 'step.began', step: 'retain', when: true }, ended]));
  const look = { now: Date.parse('2026-11-21T03:40:00.000Z'), width: 100, colour: false };
  expect(statusText('r1', { ...state, outcome: 'succeeded' }, undefined, look)).toMatch(/\nLOST +drctl came too late/);
});

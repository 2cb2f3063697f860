import { expect, it } from 'vitest';
import { foldRun } from '../../src/journal/fold.ts';
import { laterStartText } from '../../src/operations/second-run.ts';
import { opened, Story } from '../report/story.ts';

const impactAt = '2026-11-21T06:00:00.000Z';
const aborted = { ...foldRun(new Story().at(0, opened({ impactAt })).lines), endedAt: '2026-11-21T06:30:00Z' };

it.each([
  ['2026-11-21T06:10:00Z', true],
  ['2026-11-22T06:00:00Z', true],
  [impactAt, false],
  ['2026-11-21T05:00:00Z', false],
  ['2026-12-21T06:00:00Z', false],
  [undefined, false],
])('after an aborted run, the incident start %s gets a warning: %s', (start, isWarned) => {
  expect(laterStartText(aborted, start)?.endsWith(`--incident-start ${impactAt}`) ?? false).toBe(isWarned);
});

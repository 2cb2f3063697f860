import { describe, expect, it } from 'vitest';
import { frameOf } from '../../src/cli/hosts/live-frame.ts';
import { LiveRun } from '../../src/cli/hosts/live-run.ts';
import { outlineOf } from '../../src/cli/hosts/outline.ts';
import { awayText } from '../../src/cli/render/away.ts';
import type { JournalEvent, StepEnd } from '../../src/model/journal.ts';
import type { Runbook } from '../../src/model/runbook.ts';
import { linesOf, opened, stateOf } from './samples.ts';

const steps = ['a', 'b'].map((id) => ({ id, title: id }));
const runbook = { title: 'R', objectives: {}, phases: [{ id: 'p', title: 'Keep', steps }] } as unknown as Runbook;
const LOOK = { width: 80, rows: 24, colour: false, now: 0, spinner: '*', label: '' };

const ran = (step: string, end: StepEnd, when = true): JournalEvent[] => [
  { type: 'step.began', step, when },
  { type: 'step.ended', step, end, because: '' },
];
const ofKeys: JournalEvent[] = [
  { type: 'step.began', step: 'b', when: true, keys: ['x', 'y'] },
  ...[ran('b[x]', 'done'), ran('b[y]', 'skipped')].flat(),
  { type: 'step.ended', step: 'b', end: 'done', because: '' },
];
const listedIn = (page: string) => /^DONE +([^.\n]*)/m.exec(page)?.[1];

function listedLive(run: LiveRun): string | undefined {
  run.hear({ code: 'phase.ended', level: 'info', data: { phase: 'p' } }, 0);
  return listedIn(frameOf(run, LOOK).join('\n'));
}

describe.each([
  ['one step did not apply', [ran('a', 'done'), ran('b', 'satisfied', false)], 'Keep'],
  ['no step applied', [ran('a', 'satisfied', false), ran('b', 'satisfied', false)], undefined],
  ['the only step that applied was skipped', [ran('a', 'skipped'), ran('b', 'satisfied', false)], undefined],
  ['a failed check was accepted', [ran('a', 'done'), ran('b', 'accepted')], 'Keep (with exceptions)'],
  ['one key was skipped', [ran('a', 'done'), ofKeys], 'Keep (with exceptions)'],
])('DONE of a phase in which %s', (_, events, title) => {
  it('after a resume', () => {
    const lines = linesOf([opened(), ...events.flat()]);
    const run = new LiveRun();
    run.expect(outlineOf(runbook, undefined, stateOf(lines)));
    expect([listedIn(awayText(lines, 0, { ...LOOK, runbook })), listedLive(run)]).toEqual([title, title]);
  });

  it('while the run goes on', () => {
    const run = new LiveRun();
    run.expect(outlineOf(runbook, undefined));
    for (const event of events.flat())
      if (event.type === 'step.began' || event.type === 'step.ended') {
        const data = event.type === 'step.began' ? { when: event.when } : { end: event.end };
        run.hear({ code: event.type, level: 'info', step: event.step, data }, 0);
      }
    expect(listedLive(run)).toBe(title);
  });
});

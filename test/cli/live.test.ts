import stringWidth from 'string-width';
import { describe, expect, it } from 'vitest';
import { frameOf, type FrameLook } from '../../src/cli/hosts/live-frame.ts';
import { LiveRun } from '../../src/cli/hosts/live-run.ts';
import { outlineOf, type Outline } from '../../src/cli/hosts/outline.ts';
import { progressText } from '../../src/cli/render/progress.ts';
import type { Notice } from '../../src/ports/host.ts';
import { leftLines, stateOf } from './samples.ts';

const START = Date.parse('2026-11-21T03:00:00.000Z');
const LOOK: FrameLook = { width: 79, rows: 24, colour: false, now: START, spinner: '*', label: 'PRODUCTION prod-eu' };

const OUTLINE: Outline = {
  title: 'A deleted namespace comes home',
  rtoMs: 3_600_000,
  impactAt: '2026-11-21T02:30:00.000Z',
  phases: [
    {
      id: 'protect',
      title: 'Nothing more is lost',
      steps: [
        { id: 'retain', title: 'Keep every volume' },
        { id: 'snapshot', title: 'Snapshot every volume' },
      ],
    },
    {
      id: 'volumes',
      title: 'Every claim back',
      objective: 1_200_000,
      steps: [
        { id: 'rebind', title: 'Point the claims' },
        { id: 'ready', title: 'Members are ready' },
      ],
    },
    { id: 'service', title: 'Back in service', steps: [{ id: 'open', title: 'Everything else' }] },
  ],
};

class Told {
  readonly run = new LiveRun();
  at = START;

  constructor(outline: Outline | null = OUTLINE) {
    if (outline) this.run.expect(outline);
    this.tell('run.opened', { run: 'r1', runbook: 'namespace-deleted', target: 'prod-eu' });
  }

  tell(code: Notice['code'], data: Notice['data'], step?: string): this {
    this.run.hear({ code, level: 'info', data, ...(step !== undefined && { step }) }, this.at);
    return this;
  }

  after(ms: number): this {
    this.at += ms;
    return this;
  }

  frame(look: Partial<FrameLook> = {}): string {
    return frameOf(this.run, { ...LOOK, now: this.at, ...look }).join('\n');
  }
}

function changing(): Told {
  return new Told()
    .tell('phase.began', { phase: 'protect', title: 'Nothing more is lost' })
    .tell('step.began', { title: 'Keep every volume', uses: 'pv/retain' }, 'retain')
    .tell('step.planned', { effect: 'changes', changes: 7 }, 'retain');
}

function doneOne(told: Told, item: string): Told {
  return told
    .tell('change.began', { item, id: item, what: `PersistentVolume ${item}: Delete → Retain` }, 'retain')
    .after(1_000)
    .tell('change.ended', { item, id: item, outcome: 'done' }, 'retain');
}

describe('the live view', () => {
  it('shows the way ahead before anything begins, and the clock against the objective', () => {
    const frame = new Told().frame({ width: 100 });
    expect(frame).toContain('Looking at the target');
    expect(frame).toMatch(/^RUNNING {2}A deleted namespace comes home +PRODUCTION prod-eu, run r1/);
    expect(frame).toContain('30m since incident start, 30m left of 1h');
    expect(frame).toContain('0 of 5 steps done');
    expect(frame).toContain('NEXT      Nothing more is lost, Every claim back, Back in service');
  });

  it('says LATE when the objective is missed', () => {
    expect(new Told().after(2_400_000).frame({ width: 100 })).toContain('LATE, objective 1h');
  });

  it('shows a running step with what is done of how many and what it does now', () => {
    const frame = doneOne(changing(), 'pv-1')
      .tell('change.began', { item: 'pv-2', id: 'x', what: 'PersistentVolume pv-2' }, 'retain')
      .frame();
    expect(frame).toMatch(/NOW +\* Keep every volume +1 of 7, 1s/);
    expect(frame).toContain('PersistentVolume pv-2');
  });

  it('names a finished phase among what is done, but not one whose to-do is open', () => {
    const told = doneOne(changing(), 'pv-1')
      .tell('step.ended', { end: 'done', because: '' }, 'retain')
      .tell('step.began', { title: 'Tell people' }, 'snapshot')
      .tell('task.waiting', { title: 'Tell people', number: 'T1', question: 'q' }, 'snapshot')
      .tell('phase.ended', { phase: 'protect' });
    expect(told.frame()).not.toContain('DONE');
    expect(told.frame()).toContain('TO-DO     T1 Tell people');
    const done = told.tell('step.ended', { end: 'done', because: '' }, 'snapshot').frame();
    expect(done).toContain('DONE      Nothing more is lost');
    expect(done).not.toContain('TO-DO');
  });

  it('says what it waits for, until when, how far and how fast', () => {
    const told = new Told()
      .tell('phase.began', { phase: 'volumes', title: 'v' })
      .tell('step.began', { title: '', uses: '' }, 'ready');
    const wait = (value: number, elapsed: number): Notice['data'] => ({
      because: '1 of 3 members are ready',
      items: 1,
      elapsed,
      limit: 90_000,
      progress: { value, total: 10, unit: 'members', ...(elapsed > 0 && { rate: 0.2, leftMs: 30_000 }) },
    });
    told.tell('step.waiting', wait(2, 0), 'ready').after(10_000).tell('step.waiting', wait(4, 10_000), 'ready');
    const frame = told.frame({ width: 120 });
    expect(frame).toContain('waits: 1 of 3 members are ready');
    expect(frame).toContain('4 of 10 members, 0.2/s, 30s left, until 03:01:30Z (1m 20s)');
  });

  it('keeps the name of what it waits for at 80 columns', () => {
    const because = 'StatefulSet forge/gitea-postgresql is not there yet';
    const progress = { value: 0, total: 1, unit: 'as expected' };
    const told = changing().tell('step.waiting', { because, elapsed: 0, limit: 900_000, progress }, 'retain');
    expect(told.frame({ width: 79 })).toMatch(/gitea-postgresql is not there yet\n +0 of 1 as expected, until/);
  });

  it('shows checks while they are polled, and takes them away with their end', () => {
    const told = changing().tell(
      'check.waiting',
      { check: 'PVC bound', because: '4 of 7', elapsed: 0, within: 120_000 },
      'retain',
    );
    expect(told.frame()).toMatch(/checks: PVC bound: 4 of 7 +until 03:02:00Z \(2m\)/);
    expect(told.tell('check.ended', { check: 'PVC bound', passed: true }, 'retain').frame()).not.toContain('checks:');
  });

  it('shows trouble with the login command until a Change goes through again', () => {
    const told = changing().tell(
      'trouble',
      { because: 'token expired', login: 'aws sso login', elapsed: 1_000, limit: 90_000 },
      'retain',
    );
    expect(told.frame({ width: 160 })).toContain('token expired; given up at 03:01:29Z; log in again: aws sso login');
    expect(doneOne(told, 'pv-1').frame()).not.toContain('token expired');
  });

  it('lets the keys of a forEach take the place of their step', () => {
    const told = new Told().tell('phase.began', { phase: 'volumes', title: 'v' });
    told
      .tell('step.began', { title: 'a', uses: '' }, 'ready[ledger]')
      .tell('step.began', { title: 'b', uses: '' }, 'ready[search]');
    expect(told.frame()).toMatch(/\* a .*\n +\* b /);
    expect(told.frame()).toContain('of 5 steps done');
  });

  it('works without any outline, from the notices alone', () => {
    const told = new Told(null);
    told.tell('phase.began', { phase: 'p', title: 'The only phase' }).tell('step.began', { title: 'S', uses: '' }, 's');
    expect(told.frame()).toContain('* S');
    expect(told.frame()).toContain('RUNNING  namespace-deleted');
  });

  it('says that it drains, instead of how to', () => {
    const told = changing();
    expect(told.frame()).toContain('Ctrl-C: pause after the current change. A step may stay half done.');
    const frame = told.tell('run.draining', { because: 'Ctrl-C: finishing' }).frame();
    expect(frame).toContain('Ctrl-C: finishing');
    expect(frame).toMatch(/^PAUSING/);
  });

  it('on resume knows what had ended before', () => {
    const runbook = {
      title: 'T',
      objectives: {},
      phases: [
        {
          id: 'p',
          title: 'P',
          needs: [],
          steps: [
            { id: 'retain', title: 'R' },
            { id: 'rebind', title: 'B' },
          ],
        },
      ],
    };
    const told = new Told(outlineOf(runbook as never, undefined, stateOf(leftLines())));
    const frame = told
      .tell('phase.began', { phase: 'p', title: 'P' })
      .tell('step.began', { title: 'B', uses: '' }, 'rebind')
      .frame();
    expect(frame).toContain('1 of 2 steps done');
    expect(frame).toContain('* B');
  });
});

describe('the size of the live view', () => {
  function large(): Told {
    const phases = Array.from({ length: 12 }, (_, phase) => ({
      id: `p${phase}`,
      title: `Phase ${phase} with a title that goes on and on and does not want to end on this line at all`,
      steps: Array.from({ length: 9 }, (_, step) => ({
        id: `s${phase}-${step}`,
        title: 'Eine sehr lange Überschrift 日本語 '.repeat(4),
      })),
    }));
    const told = new Told({ ...OUTLINE, phases });
    for (let phase = 0; phase < 6; phase += 1) {
      told.tell('phase.began', { phase: `p${phase}`, title: '' });
      for (let step = 0; step < 3; step += 1) {
        const id = `s${phase}-${step}`;
        told.tell('step.began', { title: '', uses: '' }, id);
        if (phase < 3) told.tell('step.ended', { end: 'done', because: '' }, id);
        else told.tell('step.waiting', { because: 'w '.repeat(80), elapsed: 0, limit: 1_000, items: 1 }, id);
      }
      if (phase < 3) told.tell('phase.ended', { phase: `p${phase}` });
    }
    return told;
  }

  it.each([
    [79, 24],
    [60, 10],
    [199, 50],
    [20, 5],
  ])('at %d columns and %d rows no line is too long, none too many, and the head stays', (width, rows) => {
    const lines = large().frame({ width, rows }).split('\n');
    expect(lines.filter((line) => stringWidth(line) > width)).toEqual([]);
    expect(lines.length).toBeLessThanOrEqual(Math.min(30, Math.max(5, rows - 1)));
    expect(lines.join('\n')).toMatch(/RUNNING|PRODUCTION/);
  });

  it('counts finished and coming phases that do not fit', () => {
    const frame = large().frame({ rows: 24 });
    expect(frame).toMatch(/DONE +Phase 0/);
    expect(frame).toMatch(/NEXT +Phase 6/);
    expect(frame).toMatch(/and \d+ more/);
  });

  it('takes fifty thousand notices and a frame for each hundredth', () => {
    const told = changing();
    for (let at = 0; at < 25_000; at += 1) {
      doneOne(told, `pv-${at}`);
      if (at % 50 === 0) told.frame();
    }
    expect(told.frame()).toContain('25,000 of 25,000');
  });
});

describe('progress', () => {
  it('says what is known, and no time left when it does not move or moves away', () => {
    expect(progressText({ value: 3, unit: '' })).toBe('3');
    expect(progressText({ value: 3, total: 7, unit: 'pods' })).toBe('3 of 7 pods');
    expect(progressText({ value: 3, total: 7, unit: 'pods', rate: -1 })).toBe('3 of 7 pods, 1/s');
    expect(progressText({ value: 12_345, total: 20_000, unit: 'B', rate: 100, leftMs: 77_000 })).toBe(
      '12,345 of 20,000 B, 100/s, 1m 17s left',
    );
  });
});

it('says so when a step that waits for nothing has been silent for long', () => {
  expect(changing().after(10_000).frame()).not.toContain('NO NEWS');
  expect(changing().after(45_000).frame()).toContain('NO NEWS for 45s. If this step is not slow, check your network');
  expect(doneOne(changing().after(45_000), 'a').frame()).not.toContain('NO NEWS');
});

it('says so too when what a step waits for has not been looked at for long', () => {
  const wait = { because: 'waits for Pod etcd-0 to end', items: 1, elapsed: 0, limit: 600_000 };
  const waiting = () => changing().tell('step.waiting', wait, 'retain');
  expect(waiting().after(10_000).frame()).not.toContain('NO NEWS');
  expect(waiting().after(45_000).frame()).toContain('NO NEWS for 45s');
});

import stringWidth from 'string-width';
import { describe, expect, it } from 'vitest';
import { awayText } from '../../src/cli/render/away.ts';
import { evidenceLines } from '../../src/cli/render/evidence.ts';
import { planPage, planText } from '../../src/cli/render/plan.ts';
import { questionDetails, questionPage } from '../../src/cli/render/question.ts';
import { resultText } from '../../src/cli/render/result.ts';
import { runsText } from '../../src/cli/render/runs.ts';
import { statusText } from '../../src/cli/render/status.ts';
import { digestOf } from '../../src/model/digest.ts';
import type { Card, Question } from '../../src/model/question.ts';
import { KINDS, leftLines, linesOf, opened, richPlan, stateOf } from './samples.ts';

const NOW = Date.parse('2026-11-21T03:40:00.000Z');
const WIDTHS = [80, 200];

const CARD: Card = {
  title: 'Point the claims at the volumes that survived',
  where: [
    { name: 'target', value: 'prod-eu (production)' },
    { name: 'cluster', value: '5f3c9a9e-3a63-4e0c-9f47-a1b2c3d4e5f6' },
    { name: 'server', value: 'https://0123456789ABCDEF0123456789ABCDEF.gr7.eu-central-1.eks.amazonaws.com:6443/k8s' },
    { name: 'account', value: '123456789012, eu-central-1' },
  ],
  what: [
    { label: 'kube/patch PersistentVolume', count: 7, risk: 'safe' },
    { label: 'kube/delete PersistentVolumeClaim', count: 1_234, risk: 'destructive' },
  ],
  found: '7 of 7 claims are not on their volume',
  does: ['Deletes 1,234 PersistentVolumeClaims', 'Changes 7 PersistentVolumes'],
  details: Array.from({ length: 9 }, (_, at) => `shop/data-${at} on pvc-0d9c1a4e-77b1-4c0e-8a52-00000000000${at}`),
  evidence: [
    {
      title: 'Claims and their volumes',
      columns: ['claim', 'PV', 'volume', 'size', 'policy', 'tagged owner'],
      rows: Array.from({ length: 7 }, (_, at) => [
        `shop/data-${at}`,
        `pvc-0d9c1a4e-77b1-4c0e-8a52-00000000000${at}`,
        `vol-0aaaaaaaaaaaaaaa${at}`,
        `${at + 1}Gi`,
        'Retain',
        `shop/data-${at}`,
      ]),
    },
  ],
  reversible: 'Not by drctl: what is deleted stays deleted',
  lastBackup: 'snapshot snap-0123 of 02:14Z',
  whenNo: 'Does nothing of this step',
  decideBy: '2026-11-21T03:43:20.000Z',
};

const QUESTION: Question = {
  id: 'rebind:type-target:abc',
  number: '2',
  kind: 'type-target',
  step: 'rebind',
  subject: digestOf('s'),
  text: 'Put these claims back on their OLD volumes?',
  card: CARD,
  choices: [
    { value: 'yes', label: 'yes' },
    { value: 'no', label: 'no' },
  ],
  typed: 'prod-eu',
};

const asked = { colour: false, now: NOW, rows: 24, label: 'PRODUCTION prod-eu', total: 8 };

function question(width: number, more: Partial<Question> = {}, rows = 24): string {
  return `${questionPage({ ...QUESTION, ...more }, { ...asked, width, rows }).join('\n')}\n`;
}

function result(width: number): string {
  const state = stateOf(leftLines());
  return resultText(
    { run: 'r1', outcome: 'unknown', exit: 'unknown', because: 'an outcome is unknown', waitingFor: ['quiet'], state },
    { width, colour: false },
  );
}

function runs(width: number): string {
  const base = { runbook: 'namespace-deleted', target: 'prod-eu', startedAt: '2026-11-21T03:00:00Z', updatedAt: '' };
  return runsText(
    [
      {
        ...base,
        run: '20261121-0300-namespace-deleted-ab12',
        outcome: 'paused',
        drivenBy: null,
        waitingFor: ['rebind'],
      },
      {
        ...base,
        run: '20261121-0300-namespace-deleted-cd34',
        outcome: 'unknown',
        drivenBy: null,
        waitingFor: [],
        broken: `line 7 was changed ${'x'.repeat(90)}`,
      },
    ],
    width,
    NOW,
  );
}

const RENDERED: Record<string, (width: number) => string> = {
  plan: (width) => planText(richPlan(), KINDS, { width, colour: false, now: NOW }),
  'first page': (width) => `${planPage(richPlan(), { width, colour: false, now: NOW }).join('\n')}\n`,
  question,
  'details of a question': (width) => `${questionDetails(QUESTION, { width, colour: false }).join('\n')}\n`,
  away: (width) => awayText(leftLines(), NOW, { width, colour: false }),
  result,
  runs,
  status: (width) => statusText('r1', stateOf(leftLines()), undefined, { now: NOW, width, colour: false }),
};

describe('every page', () => {
  for (const width of WIDTHS)
    it.each(Object.keys(RENDERED))(`%s has no line longer than ${width} columns, and ends with one newline`, (name) => {
      const text = RENDERED[name]?.(width) ?? '';
      expect(text.split('\n').filter((line) => stringWidth(line) > width)).toEqual([]);
      expect(text).toMatch(/[^\n]\n$/);
    });

  it('says the same with and without colour', () => {
    const look = { width: 80, colour: true, now: NOW };
    // oxlint-disable-next-line no-control-regex -- colours are control characters
    const plain = (text: string): string => text.replaceAll(/\u001B\[\d+m/g, '');
    expect(plain(planText(richPlan(), KINDS, look))).toBe(planText(richPlan(), KINDS, { ...look, colour: false }));
    expect(planText(richPlan(), KINDS, look)).toContain('\u001B[');
  });
});

describe('a question', () => {
  it('says on one screen what is asked, what to compare, and what each answer does', () => {
    const lines = question(79).trimEnd().split('\n');
    expect(lines.length).toBeLessThanOrEqual(22);
    expect(lines[0]).toMatch(/^QUESTION 2 of about 8 +PRODUCTION prod-eu {2}03:40Z$/);
    expect(lines[1]).toBe('Put these claims back on their OLD volumes?');
    const text = lines.join('\n');
    expect(text).toContain('YES       Deletes 1,234 PersistentVolumeClaims. Changes 7 PersistentVolumes.');
    expect(text).toContain('NO        Does nothing of this step.');
    expect(text).toContain('UNDO      Not by drctl: what is deleted stays deleted.');
    expect(text).toContain('BACKUP    snapshot snap-0123 of 02:14Z');
    expect(text).toContain('DECIDE BY 03:43Z, 3m 20s left');
  });

  it('never cuts what an answer does: the table gives way, and says so', () => {
    const small = question(79, {}, 18);
    expect(small).toMatch(/\.\.\. \d+ more lines: type \?/);
    expect(small).toContain('UNDO');
    expect(question(79, {}, 8)).not.toContain('CLAIM');
  });

  it('a question names what a yes lets run too, four steps at most', () => {
    const steps = ['Start etcd', 'Start Kafka', 'Start ZooKeeper', 'Start storage', 'Start tasks', 'Start queries'];
    const told = (steps: readonly string[]): string =>
      question(80, { card: { ...CARD, follows: steps } }).replace(/\s+/g, ' ');
    expect(told(steps.slice(0, 2))).toContain('THEN Usually without another question: Start etcd; Start Kafka. NO');
    expect(told(steps)).toContain('Start storage; 2 more steps.');
    expect(question(80)).not.toContain('THEN');
  });

  it('a run that stopped at a question names that one, not an older to-do', () => {
    const task = (step: string): Question => ({ ...QUESTION, id: `${step}:task`, kind: 'task', step });
    const state = stateOf(
      linesOf([
        opened(),
        { type: 'question.asked', question: task('announce') },
        { type: 'question.asked', question: task('look') },
        { type: 'run.paused', because: 'interrupted at a question', waitingFor: ['look'] },
      ]),
    );
    const because = 'interrupted at a question';
    const paused = { run: 'r1', outcome: 'paused', exit: 'paused', because, waitingFor: ['look'], state } as const;
    expect(resultText(paused, { width: 80, colour: false })).toContain('drctl answer r1 T2');
  });

  it('says an overdue decision', () => {
    const late = questionPage(QUESTION, { ...asked, width: 79, now: NOW + 600_000 });
    expect(late.join('\n')).toContain('was due 6m 40s ago');
  });

  it('lists the answers of a choice by their words', () => {
    const choices = [
      { value: 'expire', label: 'They fail' },
      { value: 'skip', label: 'Leave it out', reason: true },
    ];
    const text = question(79, { kind: 'choice', choices });
    expect(text).toContain('expire    They fail');
    expect(text).toContain('skip      Leave it out (asks for a reason)');
  });

  it('from a journal of an earlier version has no sentence about a yes, and still asks', () => {
    const { does: _, found: __, ...card } = CARD;
    expect(question(79, { card })).not.toContain('YES');
  });

  it('has everything that is known behind "?"', () => {
    const text = questionDetails(QUESTION, { width: 100, colour: false }).join('\n');
    expect(text).toContain('5f3c9a9e-3a63-4e0c-9f47-a1b2c3d4e5f6');
    expect(text).toContain('shop/data-8 on pvc-');
  });
});

describe('evidence', () => {
  const evidence = CARD.evidence[0]!;

  it('says once what is the same in every row, and what only repeats another column', () => {
    const wide = evidenceLines(evidence, 200).join('\n');
    expect(wide).toContain('all: policy Retain · tagged owner as claim');
    expect(wide).toMatch(/CLAIM +PV +VOLUME +SIZE\n/);
  });

  it('never cuts an id, however narrow', () => {
    const narrow = evidenceLines(evidence, 70).join('\n');
    for (const row of evidence.rows) for (const cell of row.slice(0, 3)) expect(narrow).toContain(cell);
  });

  it('counts the rows it leaves out', () => {
    const many = { title: 't', columns: ['a'], rows: Array.from({ length: 2_000 }, (_, at) => [`r${at}`]) };
    expect(evidenceLines(many, 80)).toHaveLength(23);
    expect(evidenceLines(many, 80).at(-1)).toContain('1,980 more');
  });
});

describe('the page of a run that is resumed', () => {
  it('says who ran it until when, what is done and open, whose result is not known, and what comes next', () => {
    const text = awayText(leftLines(), NOW, {
      width: 100,
      colour: false,
      runbook: {
        title: 'Restore a deleted namespace',
        phases: [
          { id: 'p', title: 'Keep all volumes', needs: [], steps: [{ id: 'retain' }] as never },
          { id: 'v', title: 'Put claims back', needs: [], steps: [{ id: 'rebind' }] as never },
        ],
      },
    });
    expect(text).toMatch(/^RESUMED {2}Restore a deleted namespace .*PRODUCTION prod-eu, run ab12\n/);
    expect(text).toMatch(/BEFORE +alice on bastion-1, until 03:06Z \(34m ago\)/);
    expect(text).toContain('It was paused: interrupted at a question; it waited for: rebind.');
    expect(text).toMatch(/DONE +Keep all volumes\./);
    expect(text).toMatch(/HALF DONE quiet: the result of 1 change is not known/);
    expect(text).toMatch(/NOT KNOWN quiet: kube\/patch Deployment shop\/web/);
    expect(text).toMatch(/EXCEPTION announce: skipped by alice: the status page is down too/);
    expect(text).toMatch(/NEXT +Put claims back\./);
  });

  it('fits on one screen for a long runbook', () => {
    const steps = Array.from({ length: 30 }, (_, at) => `step-${at}`);
    const done = steps.slice(0, 12).flatMap((step) => [
      { type: 'step.began' as const, step, when: true },
      { type: 'step.ended' as const, step, end: 'done' as const, because: '' },
    ]);
    const phases = steps.map((id) => ({ id, title: `Phase of ${id}`, needs: [], steps: [{ id }] as never }));
    const page = awayText(linesOf([opened(), ...done]), NOW, {
      width: 80,
      colour: false,
      runbook: { title: 'A long one', phases },
    });
    expect(page).toMatch(/DONE +Phase of step-0 · Phase of step-1 · /);
    expect(page).toMatch(/NEXT +Phase of step-12 · /);
    expect(page.split('\n').length).toBeLessThan(24);
  });

  it('says of a killed run that it did not pause, and names each who ran it', () => {
    const killed = awayText(
      linesOf([
        opened(),
        {
          type: 'run.taken',
          driver: { account: 'bob', host: 'laptop', pid: 1 },
          from: 1,
          takeOver: true,
          because: 'alice is asleep',
        },
        { type: 'step.began', step: 'retain', when: true },
      ]),
      NOW,
      { width: 100, colour: false },
    );
    expect(killed).toContain('without pausing');
    expect(killed).toContain('alice on bastion-1, until');
    expect(killed).toContain('bob on laptop, until');
  });

  it('survives a journal of nothing', () => {
    expect(awayText([], NOW, { width: 80, colour: false })).toContain('never opened');
  });
});

describe('the last lines of a run', () => {
  it('name exceptions, what is not known, what is left, and each next command alone on its line', () => {
    const text = result(100);
    expect(text).toMatch(/^PAUSED, A RESULT IS NOT KNOWN {2}namespace-deleted/);
    expect(text).toContain('EXCEPTION announce: skipped by alice');
    expect(text).toContain('nobody knows whether it was performed');
    expect(text).toContain('CLEAN UP  Later: 1 setting.');
    const lines = text.split('\n');
    expect(lines).toContain('drctl resume r1');
    expect(lines).toContain('drctl report r1');
    expect(lines.find((line) => line.startsWith('drctl set-result r1'))).toContain('quiet/web/1');
  });

  const claims = { state: 'ok', text: '7 of 7 claims are Bound' } as const;

  it('of a run that only stopped things, do not speak of a recovery', () => {
    const state = stateOf(
      linesOf([opened(), { type: 'run.ended', outcome: 'succeeded', because: 'every step ended' }]),
    );
    const end = { run: 'r1', outcome: 'succeeded', exit: 'done', because: 'every step ended' } as const;
    expect(resultText({ ...end, waitingFor: [], state }, { width: 80, colour: false })).toMatch(
      /^DONE {2}namespace-deleted/,
    );
  });

  it('of a run whose last look found something wrong, name that first, with the command that shows the cause', () => {
    const bad = { state: 'bad', text: 'StatefulSet shop/db has 0 of 1 pods ready', look: 'kubectl describe pod db-0' };
    const findings = [bad, claims] as const;
    const because = 'nobody is here to answer';
    const paused = { type: 'run.paused', because, waitingFor: ['proof'] } as const;
    const state = stateOf(linesOf([opened(), { type: 'run.proved', findings } as never, paused]));
    const text = resultText(
      { run: 'r1', outcome: 'paused', exit: 'paused', because, waitingFor: ['proof'], state },
      { width: 100, colour: false },
    );
    expect(text).toMatch(
      /^NOT PROVEN {2}namespace-deleted .*\nAll steps are done, but do not announce the recovery yet\./,
    );
    const lines = text.split('\n');
    expect(lines.slice(lines.findIndex((line) => line.includes('BAD'))).slice(0, 4)).toEqual([
      '  BAD  StatefulSet shop/db has 0 of 1 pods ready',
      '  ok   7 of 7 claims are Bound',
      'Find the cause:',
      'kubectl describe pod db-0',
    ]);
    expect(lines).toContain('drctl resume r1');
  });

  it('of a run that recovered, offer no resume', () => {
    const end = { type: 'run.ended' as const, outcome: 'succeeded' as const, because: 'every step ended' };
    const lines = leftLines().slice(0, 5);
    const proved = { type: 'run.proved' as const, findings: [claims] };
    const state = stateOf([...lines, ...linesOf([proved, end], '2026-11-21T03:30:00.000Z')]);
    const text = resultText(
      { run: 'r1', outcome: 'succeeded', exit: 'done', because: 'every step ended', waitingFor: [], state },
      { width: 80, colour: false },
    );
    expect(text).toMatch(/^RECOVERED {2}namespace-deleted/);
    expect(text).toContain('  ok   7 of 7 claims are Bound');
    expect(text).toContain('after the incident start');
    expect(text).not.toContain('resume');
  });

  it('of a run that somebody else took, offer to watch it and nothing else', () => {
    const state = stateOf(leftLines());
    const text = resultText(
      { run: 'r1', outcome: 'running', exit: 'driven', because: 'bob took it', waitingFor: [], state },
      { width: 80, colour: false },
    );
    expect(text).toMatch(/^ANOTHER PROCESS HAS THIS RUN {2}namespace-deleted .*\nBob took it\./);
    expect(text).toContain('\ndrctl status r1 --watch\n');
    expect(text).not.toContain('drctl resume');
  });
});

describe('runs and status', () => {
  it('list what is broken with its reason, and what waits', () => {
    expect(runs(200)).toContain('BROKEN');
    expect(runs(200)).toContain('line 7 was changed');
    expect(runsText([], 80, NOW)).toBe('There are no runs yet.\n');
  });

  it('status says first what it waits for, who runs it, and how to answer', () => {
    const driver = { account: 'alice', host: 'h', boot: 'b', pid: 7, processStart: '1', since: '' };
    const held = { driver, renewedAt: '2026-11-21T03:39:50.000Z', gone: false };
    const text = statusText('r1', stateOf(leftLines()), held, { now: NOW, width: 100, colour: false });
    expect(text).toMatch(/^WAITS FOR YOU {2}namespace-deleted/);
    expect(text).toContain('Runs on h, started by alice');
    expect(text).toContain('EXCEPTION announce: skipped');
    expect(text).toContain('NOT KNOWN the result of quiet/web/1');
    expect(text).toMatch(/\n2 .*open 34m 30s\n/);
    expect(text).toMatch(/\ndrctl answer r1 2\n/);
  });

  it('a run whose process has ended without pausing is interrupted, with the command that continues it', () => {
    const driver = { account: 'alice', host: 'h', boot: 'b', pid: 7, processStart: '1', since: '' };
    const running = stateOf(linesOf([opened(), { type: 'step.began', step: 'retain', when: true }]));
    const gone = { driver, renewedAt: '2026-11-21T03:39:50.000Z', gone: true };
    const text = statusText('r1', running, gone, { now: NOW, width: 100, colour: false });
    expect(text).toMatch(/^INTERRUPTED {2}namespace-deleted/);
    expect(text).toMatch(/has\s+ended without pausing/);
    expect(text).toMatch(/\ndrctl resume r1\n/);
    expect(text).toContain('0 of 2 steps done');
  });
});

import { expect, test } from 'vitest';
import { alone, Approvals } from '../../src/engine/questions/approvals.ts';
import { followersOf } from '../../src/engine/questions/follows.ts';
import type { Risk } from '../../src/model/change.ts';
import type { PlannedStep } from '../../src/model/plan.ts';
import type { Gate, Phase, Step } from '../../src/model/runbook.ts';
import { MemoryPlace } from './world/memory-store.ts';

const BEFORE: Gate = { at: 'before', confirm: true };

function step(id: string, more: Partial<Step> = {}): Step {
  return {
    id,
    phase: 'only',
    title: `do ${id}`,
    uses: 'kube/scale',
    with: {},
    at: 'cluster',
    retry: { attempts: 1, delay: 0 },
    verify: [],
    onFailure: 'ask',
    ...more,
  };
}

function phase(id: string, steps: readonly Step[], needs: readonly string[] = []): Phase {
  return { id, title: id, needs, steps };
}

/** Approved as the plan knew it: with Changes (`known`), or with the worst that it may do (`later`). */
function approved(
  steps: Readonly<Record<string, 'known' | 'task' | 'nothing' | 'look' | { readonly later: Risk }>>,
): Approvals {
  const approvals = new Approvals(new MemoryPlace(() => true).open(Date.now).blobs);
  const planned = Object.entries(steps).map(([id, what]): PlannedStep => {
    const object = {
      endpoint: what === 'task' ? 'person' : 'cluster',
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      name: id,
    } as const;
    const change = {
      kind: 'kube/patch',
      object,
      before: null,
      after: { n: 1 },
      risk: 'safe',
      body: {},
      because: '',
    } as const;
    const later = what === 'look' ? 'safe' : typeof what === 'object' ? what.later : undefined;
    return {
      id,
      phase: 'only',
      title: '',
      uses: '',
      effect: what === 'nothing' ? 'satisfied' : 'changes',
      because: '',
      items: what === 'known' || what === 'task' ? [{ key: id, changes: [change], ready: 1, because: '' }] : [],
      ...(later && {
        envelope: [
          { endpoint: 'cluster', verbs: what === 'look' ? [] : ['patch'], kinds: ['Deployment'], worst: later },
        ],
      }),
    };
  });
  approvals.accept(alone(...planned), 1);
  return approvals;
}

test('a yes lets go on what was approved, up to the next question', () => {
  const phases = [
    phase('only', [step('a', { gate: BEFORE }), step('b'), step('c'), step('d', { gate: BEFORE }), step('e')]),
  ];
  const approvals = approved({ a: 'known', b: 'known', c: 'known', d: 'known', e: 'known' });
  expect(followersOf('a', { phases, steps: {}, approvals })).toEqual(['do b', 'do c']);
});

test('a start that is not planned yet is named; what has nothing to do, and what only looks, is not', () => {
  const phases = [phase('only', [step('a'), step('b'), step('c'), step('d')])];
  const approvals = approved({ a: 'known', b: 'nothing', c: 'look', d: { later: 'safe' } });
  expect(followersOf('a', { phases, steps: {}, approvals })).toEqual(['do d']);
});

test('phases that need this one follow, each up to its own question, and so do those that have not begun and need nothing', () => {
  const phases = [
    phase('one', [step('a')]),
    phase('two', [step('b'), step('c', { gate: BEFORE }), step('d')], ['one']),
    phase('three', [step('e')], ['one']),
    phase('four', [step('f')], ['two']),
    phase('beside', [step('g')]),
  ];
  const approvals = approved({ a: 'known', b: 'known', c: 'known', d: 'known', e: 'known', f: 'known', g: 'known' });
  expect(followersOf('a', { phases, steps: {}, approvals })).toEqual(['do g', 'do b', 'do e']);
});

test('a to-do stops what is due after it, and nothing else', () => {
  const phases = [phase('only', [step('a'), step('tell', { dueBefore: 'c' }), step('b'), step('c')])];
  const approvals = approved({ a: 'known', tell: 'task', b: 'known', c: 'known' });
  expect(followersOf('a', { phases, steps: {}, approvals })).toEqual(['do b']);
});

test('every key of a step that runs once for each counts', () => {
  const phases = [phase('only', [step('a'), step('b', { forEach: 'x' })])];
  expect(followersOf('a', { phases, steps: {}, approvals: approved({ 'b[kafka]': 'known' }) })).toEqual(['do b']);
});

test('what depends on the answer is not named: nobody has given it yet', () => {
  const when = 'steps.a.answer == "expire"';
  const phases = [phase('only', [step('a'), step('expire', { when }), step('start')])];
  const approvals = approved({ a: 'known', expire: 'known', start: 'known' });
  expect(followersOf('a', { phases, steps: {}, approvals })).toEqual(['do start']);
});

test('a step that is done again does not promise to pass the gates after it', () => {
  const phases = [phase('only', [step('restore'), step('bind', { gate: BEFORE }), step('start')])];
  const bind = { id: 'bind', startedAt: '', when: true, changes: [], because: '', end: 'done' } as const;
  const found = followersOf('restore', { phases, steps: { bind }, approvals: approved({ start: 'known' }) });
  expect(found).toEqual([expect.stringMatching(/^do bind.*ask/), 'do start']);
});

test('a step whose condition is false by now is not named', () => {
  const phases = [phase('only', [step('a'), step('b', { when: 'false' }), step('c')])];
  const approvals = approved({ a: 'known', b: 'known', c: 'known' });
  const isLeftOut = ({ when }: Step): boolean => when === 'false';
  expect(followersOf('a', { phases, steps: {}, approvals, isLeftOut })).toEqual(['do c']);
});

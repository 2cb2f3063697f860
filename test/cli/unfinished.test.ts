import { expect, it } from 'vitest';
import { resultText } from '../../src/cli/render/result.ts';
import { unfinishedLines, waitingTexts } from '../../src/cli/render/unfinished.ts';
import { foldRun } from '../../src/journal/fold.ts';
import { titleOfStep } from '../../src/journal/step-title.ts';
import type { Change } from '../../src/model/change.ts';
import type { JournalEvent } from '../../src/model/journal.ts';
import type { Json } from '../../src/model/json.ts';
import { begun, ended, linesOf, opened, retain } from './samples.ts';

const stepTitles = { quorum: 'Wait for the quorum', aside: 'Delete the new claims', look: 'Read one record' };

function after(...events: readonly JournalEvent[]) {
  return foldRun(linesOf([opened({ stepTitles }), ...events]));
}

it('tells a step that was interrupted in its work from one that only waited for a yes', () => {
  const state = after(
    { type: 'step.began', step: 'aside', when: true },
    begun('aside', 'a', retain('pv-1')),
    ended('aside', 'a'),
    begun('aside', 'b', retain('pv-1')),
    { type: 'step.began', step: 'quorum[shop]', when: true },
    { type: 'run.paused', because: '"no"', waitingFor: ['quorum[shop]', 'look'] },
  );
  expect(unfinishedLines(state, 120)).toEqual([
    'HALF DONE Delete the new claims: 1 change done; the result of 1 change is not known. A resume does the rest that was',
    '          approved without asking again. If a deletion was approved, it does that too.',
    'NOT BEGUN Wait for the quorum (shop).',
  ]);
  expect(waitingTexts(state, state.waitingFor)).toEqual(['Read one record.']);
});

it('names a step by its title; one of an old journal by its id', () => {
  const state = after();
  expect(['look', 'look[a[0]]', 'look:undo', 'other[x]'].map((id) => titleOfStep(state, id))).toEqual([
    'Read one record',
    'Read one record (a[0])',
    'Undo: Read one record',
    'other[x]',
  ]);
});

it('names what a half done step has deleted and not made again, and what it has stopped', () => {
  const about = (kind: string, name: string, more: Partial<Change>): Change => ({
    ...retain('pv-1'),
    object: { endpoint: 'cluster', apiVersion: 'v1', kind, namespace: 'shop', name },
    ...more,
  });
  const changes = [
    about('StatefulSet', 'db', { risk: 'disruptive', after: { spec: { replicas: 0 } } }),
    about('PersistentVolumeClaim', 'back', { risk: 'destructive', after: null }),
    about('PersistentVolumeClaim', 'back', { before: null }),
    about('PersistentVolumeClaim', 'gone', { risk: 'destructive', after: null }),
  ];
  const events = changes.flatMap((change, at) => [begun('aside', `c${at}`, change), ended('aside', `c${at}`)]);
  expect(unfinishedLines(after({ type: 'step.began', step: 'aside', when: true }, ...events), 400)[0]).toContain(
    '4 changes done; deleted PersistentVolumeClaim shop/gone; stopped StatefulSet shop/db.',
  );
});

it('a paused run names what it has switched off, and not what it has switched on again', () => {
  const set = (kind: string, name: string, before: Json, to: Json): Change => ({
    ...retain('pv-1'),
    object: { endpoint: 'cluster', apiVersion: 'v1', kind, namespace: 'shop', name },
    before: { spec: before },
    after: { spec: to },
  });
  const changes = [
    set('Application', 'shop', { syncPolicy: { automated: {} } }, { syncPolicy: { automated: null } }),
    set('Schedule', 'hourly', { paused: false }, { paused: true }),
    set('Deployment', 'tasks', { replicas: 1 }, { replicas: 0 }),
    set('Deployment', 'writes', { replicas: 1 }, { replicas: 0 }),
    set('Deployment', 'writes', { replicas: 0 }, { replicas: 1 }),
  ];
  const state = after(
    { type: 'step.began', step: 'aside', when: true },
    ...changes.flatMap((change, at) => [begun('aside', `c${at}`, change), ended('aside', `c${at}`)]),
    { type: 'run.paused', because: 'no', waitingFor: [] },
  );
  const paused = { run: 'r1', outcome: 'paused', exit: 'paused', because: 'no', waitingFor: [], state } as const;
  expect(resultText(paused, { width: 80, colour: false })).toContain(
    'STILL OFF By this run, unless started again since: Argo CD sync, backups, tasks.',
  );
});

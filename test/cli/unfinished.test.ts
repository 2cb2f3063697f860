import { expect, it } from 'vitest';
import { pauseOwner, resumeOwner } from '../../src/actions/set-owners.ts';
import { resultText } from '../../src/cli/render/result.ts';
import { statusText } from '../../src/cli/render/status.ts';
import { unfinishedLines, waitingTexts } from '../../src/cli/render/unfinished.ts';
import { pausableIn } from '../../src/inventory/operators/pausable.ts';
import { foldRun } from '../../src/journal/fold.ts';
import { titleOfStep } from '../../src/journal/step-title.ts';
import type { Change } from '../../src/model/change.ts';
import { digestOf } from '../../src/model/digest.ts';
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
    'NOT DONE  Wait for the quorum (shop): it has changed nothing.',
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
    about('StatefulSet', 'up', { risk: 'disruptive', after: { spec: { replicas: 0 } } }),
    about('StatefulSet', 'up', { after: { spec: { replicas: 2 } } }),
    about('PersistentVolumeClaim', 'back', { risk: 'destructive', after: null }),
    about('PersistentVolumeClaim', 'back', { before: null }),
    about('PersistentVolumeClaim', 'gone', { risk: 'destructive', after: null }),
  ];
  const events = changes.flatMap((change, at) => [begun('aside', `c${at}`, change), ended('aside', `c${at}`)]);
  expect(unfinishedLines(after({ type: 'step.began', step: 'aside', when: true }, ...events), 400)[0]).toContain(
    '6 changes done; deleted PersistentVolumeClaim shop/gone; stopped StatefulSet shop/db.',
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

function lastScreen(...events: readonly JournalEvent[]): string {
  const state = after({ type: 'step.began', step: 'aside', when: true }, ...events, {
    type: 'run.paused',
    because: 'no',
    waitingFor: [],
  });
  const paused = { run: 'r1', outcome: 'paused', exit: 'paused', because: 'no', waitingFor: [], state } as const;
  return resultText(paused, { width: 100, colour: false });
}

it.each([
  ['acid.zalan.do/v1', 'postgresql'],
  ['postgres-operator.crunchydata.com/v1', 'PostgresCluster'],
  ['elasticsearch.k8s.elastic.co/v1', 'Elasticsearch'],
])('a paused run names the operator of %s while it is paused', (apiVersion, kind) => {
  const owners = [pausableIn({ apiVersion, kind, metadata: { name: 'db', namespace: 'shop' } }) ?? []].flat();
  const events = owners
    .flatMap((one) => [...pauseOwner(one, 'cluster'), ...resumeOwner(one, 'cluster')])
    .flatMap((change, at) => [begun('aside', `c${at}`, change), ended('aside', `c${at}`)]);
  expect(lastScreen(...events.slice(0, 2))).toMatch(/STILL OFF .*the operator of db\./);
  expect(lastScreen(...events)).not.toContain('STILL OFF');
});

it('a step whose change was refused says that it was tried', () => {
  const text = lastScreen(begun('aside', 'a', retain('pv-1')), ended('aside', 'a', 'not-performed'));
  expect(text).toContain('NOT DONE  Delete the new claims: it was tried');
});

it('NOT PROVEN tells the known losses before a person accepts it', () => {
  const text = lastScreen(
    { type: 'step.ended', step: 'aside', end: 'done', because: '', lost: 'db-0 has older data' },
    { type: 'run.proved', findings: [{ state: 'bad', text: 'no pod runs' }] },
  );
  expect(text).toMatch(/^NOT PROVEN[^]*\nLOST +db-0 has older data/);
});

it('a run waits for a to-do only when no other step works', () => {
  const question = { id: 'q', kind: 'task', step: 'look', subject: digestOf('q'), text: 'Read', choices: [] } as const;
  const driver = { account: 'alice', host: 'h', boot: 'b', pid: 7, processStart: '1', since: '' };
  const held = { driver, renewedAt: '2026-11-21T03:39:50.000Z', gone: false };
  const status = (...more: JournalEvent[]): string =>
    statusText(
      'r1',
      after({ type: 'step.began', step: 'look', when: true }, { type: 'question.asked', question }, ...more),
      held,
      { now: Date.parse(held.renewedAt), width: 100, colour: false },
    );
  expect(status()).toMatch(/^WAITS FOR YOU/);
  const text = status(
    { type: 'step.began', step: 'quorum', when: true, keys: ['shop'] },
    { type: 'step.began', step: 'quorum[shop]', when: true },
  );
  expect(text).toMatch(/^RUNNING/);
  expect(text.match(/Wait for the quorum/g)).toHaveLength(1);
});

it('a doubt that a choice ends comes with the whole command, and leaves the volume to the person', () => {
  const doubt = 'Claim shop/db-0 began empty on pv-1. If pv-1 is right: --choose shop/db-0=pv-1';
  const text = lastScreen(
    { type: 'step.ended', step: 'aside', end: 'done', because: '' },
    { type: 'run.proved', findings: [{ state: 'unseen', text: doubt }] },
  );
  expect(text).toMatch(/\ndrctl resume \S+ --choose shop\/db-0=VOLUME\n/);
});

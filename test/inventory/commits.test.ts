import { expect, it } from 'vitest';
import { appliedCommits, comparedCommits } from '../../src/inventory/commits.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { make } from '../consequences/objects.ts';

const application = (status: JsonObject) => make('argoproj.io/v1alpha1 Application argocd/shop', { status });

it.each([
  ['Succeeded', ['new']],
  ['Failed', ['good']],
  ['Error', ['good']],
  ['Running', ['good']],
])('after a sync in phase %s, the applied commits are %j', (phase, commits) => {
  const history = [{ revision: 'old' }, { revision: 'good' }];
  const operationState = { phase, syncResult: { revision: 'new' } };
  expect(appliedCommits(application({ history, operationState }))).toEqual(commits);
});

it('tells the commit of each source, and none of an Application that was never compared or synced', () => {
  expect(comparedCommits(application({ sync: { revisions: ['a', 'b'] } }))).toEqual(['a', 'b']);
  expect([comparedCommits(application({})), appliedCommits(application({}))]).toEqual([[], []]);
});

import { expect, test } from 'vitest';
import { isCompared } from '../../src/consequences/rules/argocd-comparison.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { make } from './objects.ts';

const sources = [{ path: 'chart' }, { path: 'values' }];

test.each<[string, JsonObject, boolean]>([
  ['its own sources, as auto-sync names them', { sources, revisions: ['a', 'b'] }, true],
  ['nothing', {}, true],
  ['another source', { sources: [{ path: 'chart' }, { path: 'other' }] }, false],
  ['another revision of one source', { revisions: ['a', 'older'] }, false],
  ['the same revisions in another order', { revisions: ['b', 'a'] }, false],
  ['manifests from a laptop', { manifests: ['{}'] }, false],
])('the comparison tells what a sync prunes that names %s: %j', (_, sync, tells) => {
  const application = make('argoproj.io/v1alpha1 Application argocd/shop', {
    spec: { sources },
    status: { sync: { status: 'Synced', revisions: ['a', 'b'] } },
  });
  expect(isCompared({ endpoint: 'cluster', object: { ...application, operation: { sync } } })).toBe(tells);
});

import { expect, test } from 'vitest';
import { patchObject } from '../../src/changes/index.ts';
import type { Json } from '../../src/model/json.ts';
import { callOf } from '../../src/world/kube/writes.ts';

const object = {
  endpoint: 'cluster',
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  namespace: 'shop',
  name: 'db',
} as const;

function patching(patch: Json) {
  const type = Array.isArray(patch) ? 'json' : 'merge';
  return () => patchObject({ object, type, patch, before: {}, after: {}, risk: 'disruptive', because: 'a test' });
}

test.each<[Json]>([
  [{ metadata: { namespace: null } }],
  [{ metadata: { namespace: '' } }],
  [{ metadata: { name: 'other' } }],
  [{ metadata: { deletionTimestamp: null } }],
  [{ kind: null }],
  [{ apiVersion: 'example.com/v1' }],
  [[{ op: 'remove', path: '/metadata/namespace' }]],
])('a patch cannot make its object another one: %j', (patch) => {
  expect(patching(patch)).toThrow('is not for a patch to change');
});

test('a patch may repeat the name of its object', () => {
  expect(patching({ kind: 'StatefulSet', metadata: { name: 'db', namespace: 'shop' } })).not.toThrow();
});

test('no request is made for an object without a namespace that was judged with one', () => {
  const target = { apiVersion: 'v1', kind: 'Namespace', namespace: 'shop', name: 'shop' };
  const resource = { apiVersion: 'v1', kind: 'Namespace', resource: 'namespaces', namespaced: false, verbs: [] };
  expect(() => callOf({ verb: 'patch', target, type: 'merge', patch: {} }, resource, false)).toThrow('in no namespace');
});

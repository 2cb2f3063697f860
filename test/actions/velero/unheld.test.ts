import { expect, it } from 'vitest';
import { veleroLocation } from '../../../src/actions/velero/location.ts';
import { veleroSchedule } from '../../../src/actions/velero/schedule.ts';
import { holdKeyOf } from '../../../src/model/hold-mark.ts';
import { velero } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const ENDING = { about: 'blog', cluster: { uid: 'cluster-uid', servers: [], hasArgocd: false } };

function held(kind: string, name: string, namespaces: string[], includedNamespaces = ['*']) {
  const object = velero(kind, name, {
    spec: { paused: true, accessMode: 'ReadOnly', template: { includedNamespaces } },
  });
  const annotations: Record<string, string> = { 'drctl/held': '{"paused":null,"accessMode":null}' };
  for (const one of namespaces) annotations[holdKeyOf('cluster-uid', one)] = JSON.stringify({ by: 'a/b', for: one });
  return { ...object, metadata: { ...object.metadata, annotations } };
}

it.each([
  [['shop', 'blog'], ['blog'], /BackupStorageLocation late, which the protection of shop does not hold/],
  [['shop', 'blog'], ['shop', 'blog'], /^$/],
  [['blog'], ['blog'], /^$/],
])('one location is held for %j, and a later one for %j', async (first, late, text) => {
  const objects = [held('BackupStorageLocation', 'first', first), held('BackupStorageLocation', 'late', late)];
  expect((await planIn(veleroLocation, { state: 'as-before' }, { objects }, ENDING)).mind ?? '').toMatch(text);
});

it.each([
  ['*', /Schedule late, which the protection of shop/],
  ['blog', /^$/],
])('a later Schedule backs up %s', async (namespace, text) => {
  const objects = [held('Schedule', 'first', ['shop'], ['shop']), held('Schedule', 'late', ['blog'], [namespace])];
  const planned = await planIn(veleroSchedule, { namespace: 'blog', state: 'as-before' }, { objects }, ENDING);
  expect(planned.mind ?? '').toMatch(text);
});

import { expect, test } from 'vitest';
import { pvRetain } from '../../src/actions/pv/retain.ts';
import { planIn } from '../actions/planning.ts';
import { pvObject } from '../inventory/objects.ts';
import { after, claimed, deleting, make, patching } from './objects.ts';

test.each([
  ['tidb-operator', true],
  ['nebula-operator', true],
  ['a-script', false],
])('policy Retain on a volume of %s is in doubt: %s', async (manager, isDoubted) => {
  const plain = pvObject({ policy: 'Retain', claim: 'shop/db' });
  const volume = { ...plain, metadata: { ...plain.metadata, labels: { 'app.kubernetes.io/managed-by': manager } } };
  const claim = make('v1 PersistentVolumeClaim shop/db', { spec: { volumeName: volume.metadata.name } });
  expect(after([claim, volume], deleting(claim)).some((one) => one.includes('unknown'))).toBe(isDoubted);
  const planned = await planIn(pvRetain, { namespace: 'shop' }, { objects: [volume] });
  expect(JSON.stringify(planned).includes(`${manager} manages pv-0`)).toBe(isDoubted);
});

test.each([
  ['scylla/replace', 'Delete', 1],
  ['scylla/replace', 'Retain', 0],
  ['team/owner', 'Delete', 0],
  ['replace', 'Delete', 0],
] as const)('the label %s on the Service of an operator, with policy %s, gives %i doubts', (label, policy, count) => {
  const owner = make('scylla.scylladb.com/v1 ScyllaCluster shop/db');
  const service = make('v1 Service shop/db-0', { owners: [owner] });
  const objects = [owner, service, ...claimed('data-db-0', policy, { labels: { 'scylla/cluster': 'db' } })];
  expect(after(objects, patching(service, { metadata: { labels: { [label]: '' } } }))).toHaveLength(count);
});

import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { clientOf } from '../cluster/client.ts';
import { applyObjects } from '../cluster/rights.ts';
import { assertCode } from '../e2e/program.ts';
import { RealPlace } from './world/place.ts';

const client = clientOf(inject('cluster'), 'admin');
const merge = 'application/merge-patch+json';
const claim = (name: string) => `/api/v1/namespaces/${place.namespace}/persistentvolumeclaims/${name}`;
let place: RealPlace;

beforeAll(async () => {
  place = await RealPlace.open(inject('cluster'));
  await place.addTarget('admin');
  await applyObjects(client, [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: place.namespace } },
    claimOf('orders'),
  ]);
});

afterAll(async () => {
  await client.request('PATCH', `/api/v1/namespaces/${place.namespace}`, unguarded, merge);
  await place.close();
  await client.close();
});

const unguarded = { metadata: { labels: { 'drctl/guarded': 'false' } } };

function claimOf(name: string) {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name, namespace: place.namespace }, spec };
}

test('a guarded namespace and its claims are deleted by nobody, until somebody sets the label to false', async () => {
  const guard = ['run', 'guard', '--target', 'admin', '--param', `namespace=${place.namespace}`];
  assertCode(await place.run([...guard, '--yes']), 0);
  assertCode(await place.run(['plan', ...guard.slice(1), '--detailed-exitcode']), 0);

  const home = `/api/v1/namespaces/${place.namespace}`;
  for (const [path, command] of [
    [home, `kubectl label namespaces ${place.namespace} drctl/guarded=false --overwrite`],
    [
      claim('orders'),
      `kubectl label persistentvolumeclaims orders -n ${place.namespace} drctl/guarded=false --overwrite`,
    ],
  ] as const) {
    const { status, body } = await client.request('DELETE', path);
    expect([status, JSON.stringify(body)]).toEqual([403, expect.stringContaining(command)]);

    // each way in which a deployment drops the label by accident
    const live = await client.expect<{ metadata: object }>('GET', path);
    for (const [method, body, type] of [
      ['PATCH', { metadata: { labels: null } }, merge],
      ['PATCH', { metadata: { labels: { 'drctl/guarded': null } } }, merge],
      ['PUT', { ...live, metadata: { ...live.metadata, resourceVersion: undefined, labels: { a: 'b' } } }, undefined],
    ] as const) {
      const answer = await client.request(method, path, body, type);
      expect([answer.status, JSON.stringify(answer.body)]).toEqual([403, expect.stringContaining(command)]);
    }
    await client.expect('PATCH', path, { metadata: { labels: { team: 'shop' } } }, merge);
  }

  // what is made later is not guarded: a recovery may swap it
  await applyObjects(client, [claimOf('later')]);
  await client.expect('DELETE', claim('later'));

  // allowed once for the namespace: its claims go with it, guarded or not
  await client.expect('PATCH', home, unguarded, merge);
  await client.expect('DELETE', home);
  await expect.poll(async () => (await client.request('GET', home)).status, { timeout: 60_000 }).toBe(404);
});

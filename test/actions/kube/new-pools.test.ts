import { expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, namespaceObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, planIn } from '../planning.ts';

const apiVersion = 'kafka.strimzi.io/v1beta2';
const kafka = { apiVersion, kind: 'Kafka', metadata: { name: 'db', namespace: 'shop' } };
const pool = (replicas: number, role = 'broker', annotations = {}) => ({
  apiVersion,
  kind: 'KafkaNodePool',
  metadata: { name: 'b', namespace: 'shop', labels: { 'strimzi.io/cluster': 'db' }, annotations },
  spec: { replicas, roles: [role], storage: { type: 'persistent-claim' } },
});
const claims = (...ids: number[]) => ids.map((id) => claimObject({ name: `data-db-b-${id}` }));

function plan(manifest: KubeObject, more: KubeObject[]) {
  const files = [{ path: '/runbooks/m/a.yaml', text: JSON.stringify(manifest) }];
  const objects = [namespaceObject(), kafka, claimObject({ name: 'data-db-other-9' }), ...more];
  return planIn(kubeApply, { path: 'm' }, { objects, files });
}

it.each([
  ['next-node-ids: "[3,4]"', pool(2), claims(3, 4)],
  ['next-node-ids: "[0]"', pool(1, 'broker', { 'strimzi.io/next-node-ids': '[100-199]' }), claims(0)],
  ['has nodes 3, 4, and its claims are of 0, 3', { ...pool(2), status: { nodeIds: [3, 4] } }, claims(0, 3)],
  ['next-node-ids: "[3,5]"', pool(2, 'broker', { 'strimzi.io/next-node-ids': '[3-5]' }), claims(3, 5)],
  ['next-node-ids: "[3,4,5]"', pool(3, 'broker', { 'strimzi.io/next-node-ids': '[3,5]' }), claims(3, 5)],
  ['does not have a place', pool(1), claims(0, 1)],
  ['brokers may then DELETE', pool(1, 'controller'), []],
  ['pv-0 waits for it', pool(1), [pvObject({ claim: 'shop/data-db-b-0' })]],
])('a new pool of a Kafka that is there stops with: %s', async (text, manifest, objects) => {
  expect(blockedBecause(await plan(manifest, objects))).toContain(text);
});

it.each([
  ['names its ids', pool(2, 'broker', { 'strimzi.io/next-node-ids': '[3, 4]' }), claims(3, 4)],
  ['names a range', pool(2, 'broker', { 'strimzi.io/next-node-ids': '[3-4]' }), claims(3, 4)],
  ['names a longer range', pool(2, 'broker', { 'strimzi.io/next-node-ids': '[7, 100-199]' }), claims(7, 100)],
  ['had the lowest ids', pool(2), claims(0, 1)],
  ['never had data', pool(2), [pvObject({ claim: 'shop/data-db-earlier-5' })]],
])('a new pool is made if it %s', async (_, manifest, objects) => {
  expect((await plan(manifest, objects)).effect).toBe('changes');
});

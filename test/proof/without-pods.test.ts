import { expect, it } from 'vitest';
import { look } from './shop.ts';

const CNPG = { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster' };
const CRUNCHY = { apiVersion: 'postgres-operator.crunchydata.com/v1beta1', kind: 'PostgresCluster' };
const KAFKA = { apiVersion: 'kafka.strimzi.io/v1beta2', kind: 'Kafka' };

it.each([
  ['the annotation cnpg.io/hibernation: on', CNPG, { 'cnpg.io/hibernation': 'on' }, {}],
  ['the annotation strimzi.io/pause-reconciliation: true', KAFKA, { 'strimzi.io/pause-reconciliation': 'true' }, {}],
  ['spec.paused: true and spec.shutdown: true', CRUNCHY, {}, { paused: true, shutdown: true }],
  ['Does its operator run?', CNPG, { 'cnpg.io/hibernation': 'off' }, {}],
])('the last look says of a database without pods: %s', async (text, type, annotations, spec) => {
  const metadata = { name: 'db', namespace: 'shop' };
  const files = [{ path: '/m/db.yaml', text: JSON.stringify({ ...type, metadata }) }];
  const found = await look({ objects: [{ ...type, metadata: { ...metadata, annotations }, spec }], files }, ['/m']);
  const one = found.find((finding) => finding.text.startsWith('No pod runs'));
  expect(one?.text).toContain(text);
  expect(one?.mayCome === true).toBe(text.endsWith('?'));
});

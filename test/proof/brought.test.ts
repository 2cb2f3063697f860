import { expect, it } from 'vitest';
import { make } from '../consequences/objects.ts';
import { look, WELL, wrongIn } from './shop.ts';

const failed = { status: { conditions: [{ type: 'Failed', status: 'True' }] } };

it.each([
  ['v1 ConfigMap', {}, []],
  ['v1 ConfigMap', undefined, ['is gone again']],
  ['networking.k8s.io/v1 Ingress', undefined, ['is gone again']],
  ['velero.io/v1 Schedule', { spec: { paused: false } }, []],
  ['velero.io/v1 Schedule', { spec: { paused: true } }, ['takes no backup']],
  ['s3.example.com/v1 Bucket', { spec: { paused: true } }, []],
  ['s3.example.com/v1 Bucket', undefined, ['is gone again']],
  ['policy/v1 PodDisruptionBudget', undefined, ['is gone again']],
  ['velero.io/v1 Restore', undefined, []],
  ['postgresql.cnpg.io/v1 ScheduledBackup', undefined, ['is gone again']],
  ['batch/v1 Job', undefined, []],
  ['batch/v1 Job', failed, ['has failed']],
])('the last look at a %s that the run has brought, and that is now %j', async (type, now, texts) => {
  const one = make(`${type} shop/one`);
  const { apiVersion, kind } = one;
  const objects = [...(WELL.objects ?? []), ...(now ? [{ ...one, ...now }] : [])];
  const brought = [{ endpoint: 'cluster' as const, apiVersion, kind, namespace: 'shop', name: 'one' }];
  expect(wrongIn(await look({ ...WELL, objects }, [], { brought }))).toEqual(
    texts.map((text): unknown => expect.stringContaining(text)),
  );
});

it('the last look misses what a restore was to bring, though no manifest names it', async () => {
  const expected = [{ apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'shop', name: 'web' }];
  expect(wrongIn(await look(WELL, [], { expected }))).toEqual([
    'bad: Deployment shop/web was to be restored, and is not there',
  ]);
});

it('the last look doubts a workload that a restore was to bring, and that has no replica', async () => {
  const expected = [{ apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'shop', name: 'web' }];
  const objects = [...(WELL.objects ?? []), { ...make('apps/v1 Deployment shop/web'), spec: { replicas: 0 } }];
  expect(wrongIn(await look({ ...WELL, objects }, [], { expected }))).toEqual([
    'unseen: Deployment shop/web was to be restored, and has 0 replicas. Has somebody stopped it?',
  ]);
});

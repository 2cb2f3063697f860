import { expect, it } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { claim, look, readyPod, volume, WELL, workload, wrongIn } from './shop.ts';

const data = { name: 'data', persistentVolumeClaim: { claimName: 'data-db-0' } };
const scratch = { name: 'scratch', emptyDir: {} };
const podWith = (volumes: JsonObject[], container: JsonObject): KubeObject => ({
  ...readyPod('db-0'),
  spec: { volumes, containers: [container] },
});

async function wrongWith(meant: readonly KubeObject[], ...more: KubeObject[]): Promise<string[]> {
  const files = meant.map((one, at) => ({ path: `/m/${at}.yaml`, text: JSON.stringify(one) }));
  return wrongIn(await look({ ...WELL, objects: [claim, volume, ...meant, ...more], files }, ['/m']));
}

it.each([
  [{ volumeMounts: [{ name: 'data' }] }, []],
  [{ volumeDevices: [{ name: 'data' }] }, []],
  [{ volumeMounts: [{ name: 'scratch' }] }, [expect.stringContaining('no container mounts it')]],
  [{}, [expect.stringContaining('no container mounts it')]],
])('a pod that has its claim, with the container %j', async (container, wrong) => {
  expect(await wrongWith([workload('StatefulSet', 1)], podWith([data, scratch], container))).toEqual(wrong);
});

const named = (one: KubeObject, name: string): KubeObject => ({ ...one, metadata: { ...one.metadata, name } });
const web = named(workload('StatefulSet', 1), 'web');
const mounting = (name: string, claimName: string): KubeObject => ({
  ...named(workload('Deployment', 0), name),
  spec: { replicas: 0, template: { spec: { volumes: [{ persistentVolumeClaim: { claimName } }] } } },
});

it('doubts an unused claim beside a workload that has only an emptyDir', async () => {
  const pod = (volumes: JsonObject[]) => named(podWith(volumes, { volumeMounts: [{ name: 'scratch' }] }), 'web-0');
  const meant = [web, mounting('other', 'elsewhere')];
  expect(await wrongWith(meant, pod([scratch]))).toEqual([expect.stringContaining('no pod mounts data-db-0')]);
  expect(await wrongWith(meant, pod([]))).toEqual([]);
});

it('doubts a Deployment without replicas whose claim nobody uses, and a DaemonSet that fits no node', async () => {
  const meant = [web, mounting('pg', 'data-db-0'), named(workload('DaemonSet', 0), 'gateway')];
  expect(await wrongWith(meant, named(podWith([], {}), 'web-0'))).toEqual([
    expect.stringContaining('DaemonSet shop/gateway runs no pod'),
    expect.stringContaining('Deployment shop/pg has claims with data, and 0 replicas'),
  ]);
});

it.each([
  [{}, 1],
  [{ restartPolicy: 'Always' }, 0],
])('only the init container %j mounts the claim', async (init, doubts) => {
  const spec = { volumes: [data], containers: [{}], initContainers: [{ ...init, volumeMounts: [{ name: 'data' }] }] };
  expect(await wrongWith([workload('StatefulSet', 1)], { ...readyPod('db-0'), spec })).toHaveLength(doubts);
});

it.each([
  ['data', true],
  ['tmp', false],
])('a workload has a claim for its logs, and the emptyDir %s', async (name, isDoubted) => {
  const volumes = [
    { name, emptyDir: {} },
    { name: 'logs', persistentVolumeClaim: { claimName: 'logs' } },
  ];
  const pod = named(podWith(volumes, { volumeMounts: [{ name }, { name: 'logs' }] }), 'web-0');
  expect((await wrongWith([web], pod)).join().includes('no pod mounts data-db-0')).toBe(isDoubted);
});

it('doubts an unused claim with the name of a workload, also if that mounts another one', async () => {
  const logs = { name: 'logs', persistentVolumeClaim: { claimName: 'logs' } };
  const pod = podWith([logs], { volumeMounts: [{ name: 'logs' }] });
  expect(await wrongWith([workload('StatefulSet', 1)], pod)).toEqual([
    expect.stringContaining('mounts other claims, and no pod mounts data-db-0'),
  ]);
});

it('does not count a pod as ready while it is being deleted', async () => {
  const pod = podWith([data], { volumeMounts: [{ name: 'data' }] });
  const metadata = { ...pod.metadata, deletionTimestamp: '2026-11-20T10:00:00Z', finalizers: ['example.io/hold'] };
  expect(await wrongWith([workload('StatefulSet', 1)], { ...pod, metadata })).toEqual([
    expect.stringContaining('db-0: it is being deleted, and example.io/hold holds it'),
  ]);
});

const cronJob = (spec: JsonObject, suspend = false): KubeObject => ({
  apiVersion: 'batch/v1',
  kind: 'CronJob',
  metadata: { name: 'backup', namespace: 'shop' },
  spec: { suspend, jobTemplate: { spec: { template: { spec } } } },
});

it.each([
  ['data', 'no pod', 1],
  ['data', 'a pod that has ended', 1],
  ['tmp', 'no pod', 0],
])('an emptyDir called %s, while a backup job with %s has the claim', async (name, pods, doubts) => {
  const app = named(podWith([{ name, emptyDir: {} }], { volumeMounts: [{ name }] }), 'web-0');
  const ended = { ...named(podWith([data], {}), 'backup-1'), status: { phase: 'Succeeded' } };
  const wrong = await wrongWith([web, cronJob({ volumes: [data] })], app, ...(pods === 'no pod' ? [] : [ended]));
  expect(wrong.filter((one) => one.includes('no workload mounts data-db-0'))).toHaveLength(doubts);
});

it.each([
  [false, [expect.stringContaining('Secret shop/bucket is not there, and CronJob backup names it')]],
  [true, []],
])('the missing Secret of a CronJob with suspend: %s', async (suspend, wrong) => {
  const job = cronJob({ containers: [{ envFrom: [{ secretRef: { name: 'bucket' } }] }] }, suspend);
  expect(await wrongWith([workload('StatefulSet', 1), job], readyPod('db-0'))).toEqual(wrong);
});

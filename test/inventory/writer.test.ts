import { expect, it } from 'vitest';
import { otherWriterOf } from '../../src/inventory/writer.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { stillWorld } from './still-world.ts';

const SET = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' };
const REPLICAS = { 'f:spec': { 'f:replicas': {} } };
const wrote = (manager: string, second: number, fieldsV1: JsonObject, more: JsonObject = {}): JsonObject => ({
  manager,
  time: `2026-11-20T10:00:0${second}Z`,
  fieldsV1,
  ...more,
});

/** drctl wants no replicas, and the object has two. */
function writerOf(managedFields: JsonObject[], { apiVersion, kind, name } = SET, more: JsonObject = {}) {
  const metadata = { name, namespace: 'ops', managedFields, ...more };
  const world = stillWorld({ objects: [{ apiVersion, kind, metadata, spec: { replicas: 2, paused: true } }] });
  const object = { endpoint: 'cluster', apiVersion, kind, name, namespace: 'ops' } as const;
  return otherWriterOf({ object, after: { spec: { replicas: 0, paused: true } } }, world);
}

it.each([
  ['argoproj.io/v1alpha1', 'Application', 'root', 'Scale its application controller to 0'],
  ['apps/v1', 'Deployment', 'argocd-applicationset-controller', 'Scale its application controller to 0'],
  ['argoproj.io/v1alpha1', 'Rollout', 'web', 'run protect-data for namespace ops'],
])(
  'Argo CD has changed %s %s %s back: the advice is not the step that has failed',
  async (apiVersion, kind, name, advice) => {
    expect(await writerOf([wrote('argocd-controller', 0, REPLICAS)], { apiVersion, kind, name })).toContain(advice);
  },
);

it.each<[string, JsonObject]>([
  ['reports the status', wrote('kube-controller-manager', 1, { 'f:status': {} }, { subresource: 'status' })],
  ['reports the status of a kind without that subresource', wrote('argocd-controller', 1, { 'f:status': {} })],
  ['shares a field that is as drctl wants it', wrote('helm', 1, { 'f:spec': { 'f:paused': {} } })],
])('a later writer that only %s has changed nothing back', async (_, later) => {
  expect(await writerOf([wrote('a-script', 0, REPLICAS), later])).toMatch(/^a-script, which wrote that field/);
});

it('the last writer is not blamed where nobody has the field', async () => {
  const said = await writerOf([wrote('argocd-controller', 1, { 'f:status': {} })]);
  expect(said).toMatch(/^somebody\. The last writer was argocd-controller .*If it was that one: /);
});

it('an owner is not blamed for what a person wrote', async () => {
  const owned = { ownerReferences: [{ apiVersion: 'v1', kind: 'Db', name: 'top', uid: 'u', controller: true }] };
  expect(await writerOf([wrote('kubectl-patch', 0, REPLICAS)], SET, owned)).toMatch(/^kubectl-patch/);
  expect(await writerOf([wrote('manager', 0, REPLICAS)], SET, owned)).toMatch(/^Db top/);
});

it('does not blame the controller that has bound a volume', async () => {
  const volume = { apiVersion: 'v1', kind: 'PersistentVolume', name: 'pv-0' };
  expect(await writerOf([wrote('kube-controller-manager', 0, REPLICAS)], volume)).toBeUndefined();
  expect(await writerOf([wrote('kubectl-edit', 0, REPLICAS)], volume)).toContain('kubectl-edit');
});

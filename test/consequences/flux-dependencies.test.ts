import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { after, applying, claimed, make, patching, scaling } from './objects.ts';

const ASKS = 'PersistentVolumeClaim shop/orders: unknown, maybe';
const ready = (status: string) => ({ conditions: [{ type: 'Ready', status }] });

describe.each([
  ['kustomize.toolkit.fluxcd.io/v1', 'Kustomization'],
  ['helm.toolkit.fluxcd.io/v2', 'HelmRelease'],
])('a %s %s waits for another one', (apiVersion, kind) => {
  const deployer = (name: string, spec: JsonObject, status = 'False') => {
    const inventory = { entries: [{ id: `${name}_settings__ConfigMap` }] };
    const all = { prune: true, targetNamespace: name, sourceRef: { kind: 'GitRepository', name }, ...spec };
    return make(`${apiVersion} ${kind} flux-system/${name}`, { spec: all, status: { inventory, ...ready(status) } });
  };
  const waitsFor = (name: string, more: JsonObject = {}) => ({ dependsOn: [{ name, ...more }] });
  const shop = deployer('shop', waitsFor('infra'));
  const [infra, suspended] = [deployer('infra', {}), deployer('infra', { suspend: true }, 'True')];
  const resume = patching(suspended, { spec: { suspend: false } });
  const db = make('apps/v1 StatefulSet infra/db', {
    spec: { replicas: 2 },
    status: { replicas: 2, updatedReplicas: 2 },
  });
  const queue = make('rabbitmq.com/v1beta1 RabbitmqCluster infra/queue', { spec: { image: 'typo' } });
  const source = make('source.toolkit.fluxcd.io/v1 GitRepository flux-system/infra');

  test.each([
    ['is made', [shop], applying(infra, true)],
    ['no longer waits for health', [shop, infra], patching(infra, { spec: { wait: false } })],
    ['has a set that gets smaller', [shop, infra, db], scaling(db, 2, 1)],
    ['has a set that gets larger', [shop, infra, db], scaling(db, 2, 3)],
    ['has a resource that is mended', [shop, infra, queue], patching(queue, { spec: { image: 'rabbitmq' } })],
    ['is resumed', [shop, suspended], resume],
    ['gets its source', [shop, infra], applying(source, true)],
    ['gets what its health check waits for', [shop, infra], applying(make('v1 Secret infra/login'), true)],
    [
      'is resumed, two steps before',
      [deployer('shop', waitsFor('db')), deployer('db', waitsFor('infra')), suspended],
      resume,
    ],
  ])('that one %s', (_, objects, change) => {
    expect(after([...objects, ...claimed('orders', 'Delete')], change)).toContain(ASKS);
    expect(after([...objects, ...claimed('orders', 'Retain')], change)).not.toContain(ASKS);
  });

  test.each([
    ['is suspended itself', deployer('shop', { ...waitsFor('infra'), suspend: true })],
    ['is Ready, and so does not wait', deployer('shop', waitsFor('infra'), 'True')],
    ['waits for a namesake in another namespace', deployer('shop', waitsFor('infra', { namespace: 'team' }))],
  ])('nothing is asked where it %s', (_, other) => {
    expect(after([other, suspended, ...claimed('orders', 'Delete')], resume)).not.toContain(ASKS);
  });
});

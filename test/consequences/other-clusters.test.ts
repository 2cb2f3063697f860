import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed, prune } from './application.ts';
import { after, applying, claimed, make, patching, scaling } from './objects.ts';

const FAR = { server: 'https://us.example', namespace: 'shop' };
const NEAR = { server: 'https://kubernetes.default.svc', namespace: 'shop' };
const KEPT = claimed('uploads', 'Retain');
const doubts = (found: readonly string[]): number => found.filter((one) => one.includes('unknown')).length;
const unborn = (spec: JsonObject): KubeObject => ({ ...application({ spec }), status: {} });

function setOf(generator: JsonObject, destination: JsonObject, syncPolicy: JsonObject = prune): KubeObject {
  const template = { metadata: { name: 'shop' }, spec: { destination, syncPolicy } };
  return make('argoproj.io/v1alpha1 ApplicationSet argocd/all', { spec: { generators: [generator], template } });
}

function controller(name: string): KubeObject {
  return make('apps/v1 Deployment argocd/one', {
    spec: { replicas: 0, template: { spec: { containers: [{ args: [name] }] } } },
  });
}

describe('kept disks on this cluster say nothing of another one', () => {
  test.each([
    ['for another cluster', { destination: FAR }, 1],
    ['for a cluster by its name', { destination: { name: 'us', namespace: 'shop' } }, 1],
    ['of Applications', { destination: { ...NEAR, namespace: 'argocd' } }, 1],
    ['for another cluster, without auto-sync', { destination: FAR, syncPolicy: {} }, 0],
    ['for this cluster', { destination: NEAR }, 0],
  ])('a new Application %s', (_, spec, count) => {
    expect(doubts(after(KEPT, applying(unborn(spec), true)))).toBe(count);
  });

  const list = (server: string) => ({ list: { elements: [{ server }] } });
  const filled = { ...FAR, server: '{{server}}' };

  test.each([
    ['whose list names another cluster', setOf(list(FAR.server), filled), true],
    ['for all clusters', setOf({ clusters: {} }, filled), true],
    ['whose list names this cluster', setOf(list(NEAR.server), filled), false],
    ['of folders, for this cluster', setOf({ git: {} }, NEAR), false],
    ['without auto-sync', setOf({ clusters: {} }, filled, {}), false],
  ])('a set %s, when it is made or its controller starts', (_, set, asks) => {
    const stopped = controller('argocd-applicationset-controller');
    expect(doubts(after(KEPT, applying(set, true))) > 0).toBe(asks);
    expect(doubts(after([set, stopped, ...KEPT], scaling(stopped, 0, 1))) > 0).toBe(asks);
  });

  test('the controller of Applications starts, and one for another cluster has no status yet', () => {
    const stopped = controller('argocd-application-controller');
    expect(doubts(after([unborn({ destination: FAR }), stopped, ...KEPT], scaling(stopped, 0, 1)))).toBe(1);
  });

  test('another setting of Argo CD may let it prune there', () => {
    const settings = { ...make('v1 ConfigMap argocd/argocd-cm'), data: { 'resource.exclusions': 'claims' } };
    const far = application({ spec: { destination: FAR } });
    expect(doubts(after([far, settings], patching(settings, { data: { 'resource.exclusions': '' } })))).toBe(1);
  });
});

test.each([
  ['argoproj.io', 'Application', 1],
  ['argoproj.io', 'ApplicationSet', 1],
  ['helm.toolkit.fluxcd.io', 'HelmRelease', 1],
  ['kustomize.toolkit.fluxcd.io', 'Kustomization', 1],
  ['apiextensions.k8s.io', 'CustomResourceDefinition', 1],
  ['monitoring.coreos.com', 'Prometheus', 1],
  ['monitoring.coreos.com', 'ServiceMonitor', 0],
])('on another cluster, data may go with a %s %s: %i', (group, kind, count) => {
  const far = application({ spec: { destination: FAR }, resources: [listed(kind, 'inner', { group })] });
  expect(doubts(after([far], patching(far, { spec: { source: { path: 'v2' } } })))).toBe(count);
});

test.each([
  ['another cluster', { server: 'https://eu.example' }, prune, 1],
  ['another namespace there', { namespace: 'blog' }, prune, 1],
  ['another cluster, without auto-sync', { server: 'https://eu.example' }, {}, 0],
])('an Application that lists no data is pointed at %s', (_, destination, syncPolicy, count) => {
  const resources = [listed('Deployment', 'web', { group: 'apps' })];
  const far = application({ spec: { destination: FAR, syncPolicy }, resources });
  expect(doubts(after([far], patching(far, { spec: { destination } })))).toBe(count);
});

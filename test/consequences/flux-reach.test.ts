import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { after, applying, claimed, deleting, make, patching } from './objects.ts';

const KUSTOMIZE = 'kustomize.toolkit.fluxcd.io';
const of = (name: string) => ({ labels: { [`${KUSTOMIZE}/name`]: name, [`${KUSTOMIZE}/namespace`]: 'flux-system' } });
const kustomization = (name: string, spec: JsonObject, more: Parameters<typeof make>[1] = {}) =>
  make(`${KUSTOMIZE}/v1 Kustomization flux-system/${name}`, { spec: { path: name, prune: true, ...spec }, ...more });
const RESUME = { spec: { suspend: false } };
const ASKS = 'PersistentVolumeClaim shop/orders: unknown, maybe';

describe('a parent that goes on may rewrite what it deploys', () => {
  const root = (prune: boolean) => kustomization('root', { suspend: true, prune });
  const source = make('source.toolkit.fluxcd.io/v1 GitRepository flux-system/bank', of('root'));
  const kept = { ...of('root'), annotations: { [`${KUSTOMIZE}/prune`]: 'disabled' } };

  test.each([
    ['though it does not prune', root(false), [kustomization('bank', {}, of('root'))]],
    ['though it may not delete the child', root(true), [kustomization('bank', {}, kept)]],
    [
      'though the child leaves its objects',
      root(true),
      [kustomization('bank', { deletionPolicy: 'Orphan' }, of('root'))],
    ],
    [
      'two levels down',
      root(false),
      [kustomization('apps', { prune: false }, of('root')), kustomization('bank', {}, of('apps'))],
    ],
    [
      'by the source of another',
      root(false),
      [source, kustomization('bank', { sourceRef: { kind: 'GitRepository', name: 'bank' } })],
    ],
  ])('%s', (_how, parent, below) => {
    const follows = (policy: 'Delete' | 'Retain') =>
      after([parent, ...below, ...claimed('orders', policy, of('bank'))], patching(parent, RESUME));
    expect(follows('Delete')).toContain(ASKS);
    expect(follows('Retain')).not.toContain(ASKS);
  });
});

describe('what Flux deploys to another cluster', () => {
  const kubeConfig = { secretRef: { name: 'spoke' } };
  const remote = (id: string, more: Parameters<typeof make>[1] = {}) =>
    kustomization('bank', { kubeConfig }, { status: { inventory: { entries: [{ id }] } }, ...more });
  const claim = 'bank_orders__PersistentVolumeClaim';
  const asks = 'PersistentVolumeClaim bank/orders of another cluster: unknown, maybe';

  test('is asked about where it may be data', () => {
    const path = { spec: { path: 'other' } };
    expect(after([remote(claim)], patching(remote(claim), path))).toEqual([asks]);
    expect(after([remote(claim)], deleting(remote(claim)))).toEqual([asks]);
    const settings = remote('bank_settings__ConfigMap');
    expect(after([settings], patching(settings, path))).toEqual([]);
    const release = make('helm.toolkit.fluxcd.io/v2 HelmRelease flux-system/db', { spec: { kubeConfig } });
    expect(after([release], deleting(release))).toEqual([expect.stringContaining('unknown')]);
  });

  test('also below a parent', () => {
    const root = kustomization('root', { suspend: true, prune: false });
    expect(after([root, remote(claim, of('root'))], patching(root, RESUME))).toEqual([asks]);
  });
});

describe('a HelmRelease', () => {
  const HELM = 'helm.toolkit.fluxcd.io';
  const release = (place: string, spec: JsonObject = {}) => make(`${HELM}/v2 HelmRelease ${place}/db`, { spec });
  const orders = (policy: 'Delete' | 'Retain' = 'Delete') =>
    claimed('orders', policy, {
      labels: { [`${HELM}/name`]: 'db', [`${HELM}/namespace`]: 'shop' },
      annotations: { 'meta.helm.sh/release-name': 'db', 'meta.helm.sh/release-namespace': 'shop' },
    });

  test.each([
    ['in its namespace', release('shop')],
    ['from another namespace', release('flux-system', { targetNamespace: 'shop', releaseName: 'db' })],
  ])('that is made %s over a release that is still there is asked about', (_where, made) => {
    expect(after(orders(), applying(made, true))).toEqual([ASKS]);
    expect(after(orders('Retain'), applying(made, true))).toEqual([]);
  });

  test.each(['ConfigMap', 'Secret'])('gets other values from a %s that is made', (kind) => {
    const reader = release('shop', { valuesFrom: [{ kind, name: 'values', optional: true }] });
    expect(after([reader, ...orders()], applying(make(`v1 ${kind} shop/values`), true))).toEqual([ASKS]);
    expect(after([reader, ...orders()], applying(make(`v1 ${kind} shop/other`), true))).toEqual([]);
  });

  test('reads a repository through a HelmChart', () => {
    const repository = make('source.toolkit.fluxcd.io/v1 HelmRepository shop/charts', { spec: { url: 'a' } });
    const chart = make('source.toolkit.fluxcd.io/v1 HelmChart shop/db', {
      spec: { sourceRef: { kind: 'HelmRepository', name: 'charts' } },
    });
    const objects = [repository, chart, release('shop', { chartRef: { kind: 'HelmChart', name: 'db' } }), ...orders()];
    expect(after(objects, patching(repository, { spec: { url: 'b' } }))).toEqual([
      'PersistentVolumeClaim shop/orders: lost, maybe',
    ]);
  });

  test('has nothing of another one with the same name', () => {
    expect(after([release('wiki'), ...orders()], deleting(release('wiki')))).toEqual([]);
  });
});

test('a Kustomization that forces and does not prune leaves its objects when it is deleted', () => {
  const forcing = kustomization('bank', { prune: false, force: true });
  expect(after([forcing, ...claimed('orders', 'Delete', of('bank'))], deleting(forcing))).toEqual([]);
});

test.each<[string, JsonObject]>([
  ['flux-system_values__ConfigMap', { valuesFrom: [{ kind: 'ConfigMap', name: 'values' }] }],
  ['flux-system_values__Secret', { valuesFrom: [{ kind: 'Secret', name: 'values' }] }],
  [
    'flux-system_charts_source.toolkit.fluxcd.io_HelmRepository',
    { chart: { spec: { sourceRef: { kind: 'HelmRepository', name: 'charts' } } } },
  ],
])('a parent that goes on may rewrite %s, which a release of somebody else reads', (id, spec) => {
  const HELM = 'helm.toolkit.fluxcd.io';
  const release = make(`${HELM}/v2 HelmRelease flux-system/db`, { spec });
  const orders = claimed('orders', 'Delete', {
    labels: { [`${HELM}/name`]: 'db', [`${HELM}/namespace`]: 'flux-system' },
  });
  const follows = (listed: string) => {
    const root = kustomization(
      'root',
      { suspend: true, prune: false },
      { status: { inventory: { entries: [{ id: listed }] } } },
    );
    return after([root, release, ...orders], patching(root, RESUME));
  };
  expect(follows(id)).toEqual([ASKS]);
  expect(follows(id.replace('flux-system', 'wiki'))).toEqual([]);
});

test.each([
  ['itself', 'root', []],
  ['through a child', 'apps', [kustomization('apps', {}, of('root'))]],
  [
    'through one that waits for it',
    'apps',
    [
      kustomization(
        'apps',
        { dependsOn: [{ name: 'root' }] },
        { status: { conditions: [{ type: 'Ready', status: 'False' }] } },
      ),
    ],
  ],
])('a Kustomization that goes on deploys an Application for another cluster %s', (_, maker, below) => {
  const root = kustomization('root', { suspend: true });
  const application = make('argoproj.io/v1alpha1 Application argocd/bank', {
    ...of(maker),
    spec: { destination: { server: 'https://spoke.example', namespace: 'bank' } },
    status: { resources: [{ version: 'v1', kind: 'PersistentVolumeClaim', namespace: 'bank', name: 'orders' }] },
  });
  expect(after([root, ...below, application], patching(root, RESUME)).join('\n')).toMatch(/bank\/orders.*: unknown/);
});

test('another shard applies what has waited', () => {
  const bank = kustomization('bank', {});
  const follows = (key: string) =>
    after([bank, ...claimed('orders', 'Delete', of('bank'))], patching(bank, { metadata: { labels: { [key]: 'b' } } }));
  expect(follows('sharding.fluxcd.io/key').join()).toContain('shop/orders');
  expect(follows('team')).toEqual([]);
});

import { describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { after, claimed, deleting, make, patching } from './objects.ts';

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

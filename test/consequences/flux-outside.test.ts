import { describe, expect, test } from 'vitest';
import { after, applying, make, patching } from './objects.ts';

const KUSTOMIZE = 'kustomize.toolkit.fluxcd.io';
const DATABASE = '_orders_rds.aws.upbound.io_Instance';

const kustomization = (name: string, spec: object, ...ids: string[]) =>
  make(`${KUSTOMIZE}/v1 Kustomization flux-system/${name}`, {
    spec: { sourceRef: { kind: 'GitRepository', name }, ...spec },
    status: { inventory: { entries: ids.map((id) => ({ id, v: 'v1' })) } },
  });

describe('a Kustomization that deploys a database of a cloud', () => {
  const source = make('source.toolkit.fluxcd.io/v1 GitRepository flux-system/infra', {
    spec: { ref: { branch: 'a' } },
  });
  const values = { ...make('v1 ConfigMap flux-system/vars'), data: { env: 'prod' } };
  const postBuild = { substituteFrom: [{ kind: 'ConfigMap', name: 'vars' }] };
  const infra = (prune: boolean, id = DATABASE) => kustomization('infra', { prune, postBuild }, id);
  const parent = kustomization('root', { prune: false }, `flux-system_infra_${KUSTOMIZE}_Kustomization`);

  test.each([
    ['its path', patching(infra(true), { spec: { path: './other' } })],
    ['the branch of its source', patching(source, { spec: { ref: { branch: 'old' } } })],
    ['its values', patching(values, { data: { env: 'staging' } })],
    ['its values, made anew', applying(values, true)],
    ['the path of its parent', patching(parent, { spec: { path: './other' } })],
  ])('may delete it after a change of %s', (what, change) => {
    const world = [source, parent, infra(true), ...(what.endsWith('anew') ? [] : [values])];
    expect(after(world, change).join()).toContain('Instance orders: unknown');
  });

  test('may delete it once it prunes, and not while it does not', () => {
    const world = [source, values, infra(false)];
    expect(after(world, patching(infra(false), { spec: { prune: true } })).join()).toContain('Instance orders');
    expect(after(world, patching(source, { spec: { ref: { branch: 'old' } } }))).toEqual([]);
  });

  test('does not after a change of an interval', () => {
    expect(after([source, values, infra(true)], patching(source, { spec: { interval: '5m' } }))).toEqual([]);
  });

  test.each(['fleet_west_cluster.x-k8s.io_Cluster', 'infra_vpc_infra.contrib.fluxcd.io_Terraform'])(
    '%s counts like one',
    (id) => {
      const one = infra(true, id);
      expect(after([one], patching(one, { spec: { path: './other' } })).join()).toContain('unknown');
    },
  );
});

test.each([
  ['is gone', [], true],
  [
    'is there, for another namespace',
    [make('helm.toolkit.fluxcd.io/v2 HelmRelease flux-system/db', { spec: { targetNamespace: 'blog' } })],
    false,
  ],
])('a parent goes on while a volume waits, and its release %s', (_, releases, isAsked) => {
  const parent = kustomization('apps', { suspend: true }, 'flux-system_db_helm.toolkit.fluxcd.io_HelmRelease');
  const volume = make('v1 PersistentVolume old', {
    spec: { persistentVolumeReclaimPolicy: 'Retain', claimRef: { namespace: 'shop', name: 'data-db-0', uid: 'gone' } },
    status: { phase: 'Released' },
  });
  const found = after([parent, volume, ...releases], patching(parent, { spec: { suspend: false } }));
  expect(found.some((one) => one.startsWith('Kustomization flux-system/apps'))).toBe(isAsked);
});

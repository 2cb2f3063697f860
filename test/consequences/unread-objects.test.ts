import { describe, expect, test } from 'vitest';
import { CONSEQUENCE_RULES, foresightOf } from '../../src/consequences/index.ts';
import type { Change } from '../../src/model/change.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { application, listed } from './application.ts';
import { after, claimed, deleting, make, patching } from './objects.ts';

const CASCADES = ['resources-finalizer.argocd.argoproj.io'];
const ASKS = 'PersistentVolumeClaim shop/data: unknown, maybe';

const leaving = (policy: 'Delete' | 'Retain'): KubeObject[] =>
  claimed('data', policy).map((one) =>
    one.kind === 'PersistentVolume'
      ? one
      : { ...one, metadata: { ...one.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } },
  );

describe.each<[string, (group: string, kind: string, takesAlong: boolean) => KubeObject]>([
  [
    'an Application',
    (group, kind, takesAlong) =>
      application({ resources: [listed(kind, 'db', { group })], finalizers: takesAlong ? CASCADES : [] }),
  ],
  [
    'a Kustomization',
    (group, kind, prune) =>
      make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/shop', {
        spec: { prune },
        status: { inventory: { entries: [{ id: `shop_db_${group}_${kind}`, v: 'v1' }] } },
      }),
  ],
])('%s is deleted, and lists an object that drctl has not read', (_, deployerOf) => {
  const said = (group: string, kind: string, objects: KubeObject[], takesAlong = true) => {
    const deployer = deployerOf(group, kind, takesAlong);
    return after([deployer, ...objects], deleting(deployer));
  };

  test.each([
    ['acid.zalan.do', 'postgresql'],
    ['psmdb.percona.com', 'PerconaServerMongoDB'],
  ])('the operator of %s may delete claims', (group, kind) => {
    expect(said(group, kind, claimed('data', 'Delete'))).toEqual([ASKS]);
    expect(said(group, kind, claimed('data', 'Retain'))).toEqual([]);
    expect(said(group, kind, claimed('data', 'Delete'), false)).toEqual([]);
  });

  test.each([
    ['apps', 'Deployment'],
    ['apps', 'DaemonSet'],
    ['batch', 'Job'],
  ])('the pod of a workload (%s %s) may be all that keeps a claim', (group, kind) => {
    expect(said(group, kind, leaving('Delete'))).toEqual([ASKS]);
    expect(said(group, kind, leaving('Retain'))).toEqual([]);
    expect(said(group, kind, claimed('data', 'Delete'))).toEqual([]);
  });

  test('a certificate deletes no claim', () => {
    expect(said('cert-manager.io', 'Certificate', claimed('data', 'Delete'))).toEqual([]);
  });
});

test('the hooks of a chart may delete any claim of its namespace', () => {
  const release = make('helm.toolkit.fluxcd.io/v2 HelmRelease shop/wiki', { spec: {} });
  expect(after([release, ...claimed('data', 'Delete')], deleting(release))).toEqual([ASKS]);
  expect(after([release, ...claimed('data', 'Retain')], deleting(release))).toEqual([]);
});

test.each(['pre', 'post'])('so may the %s-delete hooks of an Application', (when) => {
  const deployer = application({ finalizers: [`${when}-delete-finalizer.argocd.argoproj.io`] });
  expect(after([deployer, ...claimed('data', 'Delete')], deleting(deployer))).toEqual([ASKS]);
});

describe('the look', () => {
  async function dangers(objects: readonly KubeObject[], change: Change): Promise<string[]> {
    const [found = []] = await foresightOf(CONSEQUENCE_RULES)([change], stillWorld({ objects }));
    return found.filter(({ data }) => data === 'lost' || data === 'unknown').map(({ object }) => object.name);
  }

  test('reads the database that a set names by its labels, and so its owner', async () => {
    const [owner, labels] = [make('v1 ConfigMap shop/orders'), { application: 'spilo', 'cluster-name': 'pg' }];
    const database = make('acid.zalan.do/v1 postgresql shop/pg', { owners: [owner] });
    const set = make('apps/v1 StatefulSet shop/pg', { labels });
    expect(await dangers([owner, database, set, ...claimed('data', 'Delete', { labels })], deleting(owner))).toEqual([
      'data',
    ]);
  });

  const sync = { operation: { sync: { prune: true } } };

  test.each([
    ['is deleted', deleting],
    ['prunes it', (one: KubeObject) => patching(one, sync)],
  ])('reads a resource that an Application lists and %s: its spec names another namespace', async (_, changeOf) => {
    const entry = listed('Environment', 'env', {
      group: 'example.com',
      version: 'v1',
      namespace: 'ops',
      requiresPruning: true,
    });
    const made = application({ resources: [entry], finalizers: CASCADES });
    const deployer = { ...made, spec: { destination: { server: 'https://kubernetes.default.svc', namespace: 'ops' } } };
    const dangersWith = (targetNamespace: string) => {
      const resource = make('example.com/v1 Environment ops/env', { spec: { targetNamespace } });
      return dangers([deployer, resource, ...claimed('data', 'Delete')], changeOf(deployer));
    };
    expect([await dangersWith('shop'), await dangersWith('blog')]).toEqual([['data'], []]);
  });

  test.each<[string, Record<string, string | boolean>, Record<string, string>, string[]]>([
    ['gets another path', { path: './other' }, {}, ['data']],
    [
      'gets another path, and may not prune it',
      { path: './other' },
      { 'kustomize.toolkit.fluxcd.io/prune': 'disabled' },
      [],
    ],
    ['gets another path, and stops pruning', { path: './other', prune: false }, {}, []],
    ['gets another interval', { interval: '5m' }, {}, []],
  ])('reads a resource for another namespace that a Kustomization lists: it %s', async (_, spec, annotations, said) => {
    const deployer = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/ops', {
      spec: { prune: true, path: './ops' },
      status: { inventory: { entries: [{ id: 'ops_env_example.com_Environment', v: 'v1' }] } },
    });
    const resource = make('example.com/v1 Environment ops/env', { annotations, spec: { targetNamespace: 'shop' } });
    expect(await dangers([deployer, resource, ...claimed('data', 'Delete')], patching(deployer, { spec }))).toEqual(
      said,
    );
  });

  test.each<[string, KubeObject[], string[]]>([
    ['is there', [make('example.com/v1 Store shop/db')], ['data']],
    ['is gone', [make('example.com/v1 Store shop/other')], []],
    [
      'says Delete=false',
      [make('example.com/v1 Store shop/db', { annotations: { 'argocd.argoproj.io/sync-options': 'Delete=false' } })],
      [],
    ],
  ])('follows a listed resource only if it goes: it %s', async (_, objects, said) => {
    const deployer = application({
      resources: [listed('Store', 'db', { group: 'example.com', version: 'v1' })],
      finalizers: CASCADES,
    });
    expect(await dangers([deployer, ...objects, ...claimed('data', 'Delete')], deleting(deployer))).toEqual(said);
  });

  test('doubts a Terminating claim that the template of a listed Deployment no longer names', async () => {
    const deployer = application({
      resources: [listed('Deployment', 'web', { group: 'apps', version: 'v1' })],
      finalizers: CASCADES,
    });
    expect(
      await dangers([deployer, make('apps/v1 Deployment shop/web'), ...leaving('Delete')], deleting(deployer)),
    ).toEqual(['data']);
  });

  test('reads a definition that goes with its owner: its resources go too', async () => {
    const owner = make('rbac.authorization.k8s.io/v1 ClusterRole tenant');
    const definition = make('apiextensions.k8s.io/v1 CustomResourceDefinition stores.example.com', { owners: [owner] });
    const claims = claimed('data', 'Delete', { labels: { 'example.com/store': 'orders' } });
    expect(await dangers([owner, definition, ...claims], deleting(owner))).toEqual(['data']);
  });
});

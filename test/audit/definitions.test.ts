import { expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import { claimed, make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';

it('a Helm release that has the definition of a database takes its claims along', async () => {
  const definition = make('apiextensions.k8s.io/v1 CustomResourceDefinition clusters.postgresql.cnpg.io', {
    labels: { 'app.kubernetes.io/managed-by': 'Helm' },
    annotations: { 'meta.helm.sh/release-name': 'operator', 'meta.helm.sh/release-namespace': 'tools' },
    spec: { group: 'postgresql.cnpg.io', names: { kind: 'Cluster', plural: 'clusters' } },
  });
  const database = make('postgresql.cnpg.io/v1 Cluster shop/db');
  const objects = [
    make('v1 Namespace shop'),
    definition,
    database,
    ...claimed('db-1', 'Delete', { owners: [database] }),
  ];
  const { weaknesses } = await audit(stillWorld({ objects }));
  expect(weaknesses).toMatchObject([{ id: 'deletion shop', by: [expect.stringMatching(/operator.*1 disk/)] }]);
});

it('says so where the definition of a database may not be read', async () => {
  const database = make('postgresql.cnpg.io/v1 Cluster shop/db');
  const objects = [make('v1 Namespace shop'), database, ...claimed('db-1', 'Delete', { owners: [database] })];
  const { extra } = await audit(stillWorld({ objects, forbidden: ['CustomResourceDefinition'] }));
  expect(extra).toEqual([expect.stringContaining('you may not get customresourcedefinitions')]);
});

it.each([
  ['data', [[expect.stringContaining('Pod shop/web takes them along')]]],
  ['web-cache', []],
])('claim %s, which a pod owns', async (name, by) => {
  const pod = make('v1 Pod shop/web', { spec: { volumes: [{ name: 'cache', ephemeral: {} }] } });
  const objects = [make('v1 Namespace shop'), pod, ...claimed(name, 'Delete', { owners: [pod] })];
  expect((await audit(stillWorld({ objects }))).weaknesses.map((one) => one.by)).toEqual(by);
});

it('a Helm release that has the owner of a definition takes the claims along too', async () => {
  const owner = make('rbac.authorization.k8s.io/v1 ClusterRole operator', {
    annotations: { 'meta.helm.sh/release-name': 'operator', 'meta.helm.sh/release-namespace': 'tools' },
  });
  const definition = make('apiextensions.k8s.io/v1 CustomResourceDefinition clusters.postgresql.cnpg.io', {
    owners: [owner],
    spec: { group: 'postgresql.cnpg.io', names: { kind: 'Cluster', plural: 'clusters' } },
  });
  const database = make('postgresql.cnpg.io/v1 Cluster shop/db');
  const objects = [
    make('v1 Namespace shop'),
    owner,
    definition,
    database,
    ...claimed('db-1', 'Delete', { owners: [database] }),
  ];
  const { weaknesses } = await audit(stillWorld({ objects }));
  expect(weaknesses).toMatchObject([{ by: [expect.stringContaining('helm uninstall operator')] }]);
});

it.each([
  ['Delete', ['janitor Cluster shop/db']],
  ['Retain', []],
] as const)('a time to live on the owner of a claim whose volume has policy %s', async (policy, ids) => {
  const database = make('postgresql.cnpg.io/v1 Cluster shop/db', { labels: { 'cleanup.kyverno.io/ttl': '2d' } });
  const objects = [make('v1 Namespace shop'), database, ...claimed('db-1', policy, { owners: [database] })];
  const { weaknesses } = await audit(stillWorld({ objects }));
  expect(weaknesses.map(({ id }) => id).filter((id) => id.startsWith('janitor'))).toEqual(ids);
});

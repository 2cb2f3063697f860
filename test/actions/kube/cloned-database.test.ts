import { expect, it } from 'vitest';
import { unreadyDatabases } from '../../../src/actions/kube/databases.ts';
import { make } from '../../consequences/objects.ts';
import { claimObject } from '../../inventory/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';

it.each([
  [{ postgresCluster: { clusterName: 'prod' } }, 'legacy', true],
  [{ pgbackrest: { stanza: 'db' } }, 'legacy', true],
  [{}, 'legacy', false],
  [{ pgbackrest: { stanza: 'db' } }, 'unrelated', false],
])('a database of Crunchy with the source %j, beside claim %s, may be written over: %s', async (source, name, may) => {
  const spec = {
    instances: [{ name: 'a' }],
    dataSource: { ...source, volumes: { pgDataVolume: { pvcName: 'legacy' } } },
  };
  const object = make('postgres-operator.crunchydata.com/v1beta1 PostgresCluster shop/db', { spec });
  const found = await unreadyDatabases(
    [{ key: 'db', object }],
    stillWorld({ objects: [claimObject({ name })] }).kube('cluster'),
  );
  expect(found.some(({ because }) => because.includes('WRITE OVER the data of claim legacy'))).toBe(may);
});

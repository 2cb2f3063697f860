import { expect, it } from 'vitest';
import { elastic } from '../../src/inventory/operators/elastic.ts';
import { zalando } from '../../src/inventory/operators/zalando.ts';

const database = (spec: object) => ({ apiVersion: 'example.com/v1', kind: 'Any', metadata: { name: 'db' }, spec });
const template = { metadata: { name: 'elasticsearch-data' }, spec: { storageClassName: 'fast' } };
const logs = database({
  nodeSets: [
    { name: 'master', count: 1 },
    { name: 'hot', count: 2, volumeClaimTemplates: [template] },
    { name: 'ingest', count: 1, podTemplate: { spec: { volumes: [{ name: 'elasticsearch-data', emptyDir: {} }] } } },
  ],
});

it('each member of an Elasticsearch that keeps data needs its claim', () => {
  expect(elastic.allClaimsOf?.(logs)).toEqual(
    ['master-0', 'hot-0', 'hot-1'].map((one) => `elasticsearch-data-db-es-${one}`),
  );
});

it.each([
  [elastic, logs, 'elasticsearch-data-db-es-hot-1', 'fast'],
  [elastic, logs, 'elasticsearch-data-db-es-master-0', undefined],
  [zalando, database({ volume: { storageClass: 'fast' } }), 'pgdata-db-0', 'fast'],
])(
  'the resource tells the class of its own claims, and of no others (%#)',
  (operator, resource, claim, storageClass) => {
    expect(operator.storageOf?.(resource, claim, [])).toEqual({ accessModes: ['ReadWriteOnce'], storageClass });
    expect(operator.storageOf?.(resource, 'uploads', [])).toBeUndefined();
  },
);

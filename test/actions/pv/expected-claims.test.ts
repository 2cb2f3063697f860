import { expect, it } from 'vitest';
import { expectedClaimsOf } from '../../../src/actions/pv/expected-claims.ts';
import { make } from '../../consequences/objects.ts';

const asking = (storage: string, storageClassName: string) => ({
  resources: { requests: { storage } },
  storageClassName,
});
const annotations = { 'argocd.argoproj.io/sync-options': 'Prune=false' };
const claim = make('v1 PersistentVolumeClaim shop/data-db-0', { annotations, spec: asking('50Gi', 'fast') });
const set = make('apps/v1 StatefulSet shop/db', {
  spec: { replicas: 2, volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: asking('1Gi', 'gp3') }] },
});

it.each([
  ['before', [claim, set]],
  ['after', [set, claim]],
])('the manifest of a claim wins where it stands %s its StatefulSet', (_, manifests) => {
  expect(expectedClaimsOf({ namespace: 'shop' }, manifests)).toMatchObject([
    { name: 'data-db-0', annotations, request: '50Gi', storageClass: 'fast' },
    { name: 'data-db-1', request: '1Gi', storageClass: 'gp3' },
  ]);
});

it('gives a claim of Zalando the labels by which its operator resizes it', () => {
  const database = { apiVersion: 'acid.zalan.do/v1', kind: 'postgresql', metadata: { name: 'db' }, spec: {} };
  expect(expectedClaimsOf({ namespace: 'shop', awaited: ['pgdata-db-0'] }, [database])).toMatchObject([
    { name: 'pgdata-db-0', labels: { application: 'spilo', 'cluster-name': 'db' } },
  ]);
});

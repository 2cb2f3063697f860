import { expect, it } from 'vitest';
import { make } from '../consequences/objects.ts';
import { AFTER, BEFORE, claim, look, readyPod, volume, WELL, workload, wrongIn } from './shop.ts';

const BETWEEN = '2026-11-20T10:10:00Z';
const restored = { labels: { 'velero.io/restore-name': 'r' } };
const owned = {
  ownerReferences: [{ apiVersion: 'bitnami.com/v1alpha1', kind: 'SealedSecret', name: 'login', uid: 'u' }],
};

it.each([
  ['a chart made it before the restore', restored, { creationTimestamp: BETWEEN }, 1],
  ['Velero restored it', restored, { creationTimestamp: BETWEEN, ...restored }, 0],
  ['it was never gone', restored, { creationTimestamp: BEFORE }, 0],
  ['a person put it right after the restore', restored, { creationTimestamp: '2026-11-20T11:00:00Z' }, 0],
  ['its values come from its owner', restored, { creationTimestamp: BETWEEN, ...owned }, 0],
  ['the claim is not from a backup', {}, { creationTimestamp: BETWEEN }, 0],
])('the last look at the Secret of a database, where %s', async (_, ofClaim, ofSecret, doubts) => {
  const template = { spec: { containers: [{ envFrom: [{ secretRef: { name: 'login' } }] }] } };
  const spec = { replicas: 1, template, volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
  const secret = make('v1 Secret shop/login');
  const objects = [
    { ...claim, metadata: { ...claim.metadata, creationTimestamp: AFTER, ...ofClaim } },
    { ...secret, metadata: { ...secret.metadata, ...ofSecret } },
    { ...workload('StatefulSet', 1), spec },
    volume,
    readyPod('db-0'),
  ];
  const wrong = wrongIn(await look({ ...WELL, objects }));
  expect(wrong.filter((one) => one.includes('Secret shop/login'))).toHaveLength(doubts);
});

it('doubts the new Secret of a Deployment with a restored claim too', async () => {
  const containers = [{ envFrom: [{ secretRef: { name: 'login' } }] }];
  const template = { spec: { containers, volumes: [{ persistentVolumeClaim: { claimName: 'data-db-0' } }] } };
  const secret = make('v1 Secret shop/login');
  const objects = [
    { ...claim, metadata: { ...claim.metadata, creationTimestamp: AFTER, ...restored } },
    { ...secret, metadata: { ...secret.metadata, creationTimestamp: BETWEEN } },
    { ...workload('Deployment', 1), spec: { replicas: 1, template } },
    volume,
  ];
  expect(wrongIn(await look({ ...WELL, objects }))).toContainEqual(expect.stringContaining('Secret shop/login'));
});

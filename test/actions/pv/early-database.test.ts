import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { claimObject, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const impactAt = '2026-11-20T10:00:00Z';
const cluster = {
  apiVersion: 'postgresql.cnpg.io/v1',
  kind: 'Cluster',
  metadata: { name: 'orders', namespace: 'shop' },
  spec: { instances: 1 },
};

it.each([
  ['has begun on a new volume', true, /may be EMPTY.* 1 is on another volume/, /^if it began empty/],
  ['has no claim yet', false, /is there already\. Its/, /^if it runs with its data/],
])('a database that was applied before its old volume came back %s', async (_, hasBegun, because, first) => {
  const claim = claimObject({ name: 'orders-1', uid: 'new', volumeName: 'pv-new' });
  const made = pvObject({ name: 'pv-new', handle: 'vol-new', claim: 'shop/orders-1', uid: 'new', phase: 'Bound' });
  const old = pvObject({ name: 'pv-old', handle: 'vol-old', claim: 'shop/orders-1' });
  const still = {
    objects: [namespaceObject(), nodeObject(), cluster, old, ...(hasBegun ? [claim, made] : [])],
    volumes: [
      ec2VolumeFor('vol-old', 'orders-1'),
      ...(hasBegun ? [{ ...ec2VolumeFor('vol-new', 'orders-1'), createTime: '2026-11-20T10:05:00Z' }] : []),
    ],
    files: [{ path: '/runbooks/m/all.yaml', text: JSON.stringify(cluster) }],
  };
  const planned = await planIn(pvRebind, { namespace: 'shop', manifests: 'm', newClaims: 'replace' }, still, {
    impactAt,
  });
  expect(planned.because).toMatch(because);
  expect(planned.effect === 'blocked' && planned.next[0]).toMatch(first);
});

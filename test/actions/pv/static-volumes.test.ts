import { expect, it } from 'vitest';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { namespaceObject, nodeObject } from '../../inventory/objects.ts';
import { changesIn, planIn } from '../planning.ts';

const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], nfs: { server: 'nas', path: '/d0' } };

function rebuild(choices = {}, more = {}) {
  const text = JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'd0' }, spec, ...more });
  const still = {
    objects: [namespaceObject(), nodeObject()],
    files: [{ path: '/m/pv.yaml', text }],
    noCloud: true as const,
  };
  return planIn(pvRebuild, { namespace: 'shop', manifests: '/m' }, still, { choices });
}

it('a volume of the manifests that no claim names is not left out in silence', async () => {
  expect(JSON.stringify(await rebuild())).toContain('--choose shop/CLAIM=d0');
  expect(JSON.stringify(await rebuild({}, { status: { phase: 'Available' } }))).not.toContain('NOT made');
});

it('a choice makes it, for a claim that no manifest has', async () => {
  const planned = await rebuild({ 'shop/data-store-0': 'd0' });
  expect(changesIn(planned)).toMatchObject([{ after: { spec: { claimRef: { name: 'data-store-0' } } } }]);
  expect(JSON.stringify(planned)).not.toContain('NOT made');
});

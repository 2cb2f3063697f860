import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const azure = (group: string) => ({
  csi: { driver: 'disk.csi.azure.com', volumeHandle: `/resourceGroups/${group}/disks/a` },
});
const local = (node: string) => ({
  csi: undefined,
  local: { path: '/mnt/ssd' },
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'example.com/node', operator: 'In', values: [node] }] }],
    },
  },
});

it.each([
  [[azure('MC_prod'), azure('mc_prod')], true],
  [[azure('prod'), azure('test')], false],
  [[local('a'), local('a')], true],
  [[local('a'), local('b')], false],
])('%j are one disk: %s', async (sources, isSame) => {
  const volumes = sources.map((source, at) => {
    const pv = pvObject({ name: `pv-${at}`, claim: at === 0 ? 'shop/data' : 'test/look' });
    return { ...pv, spec: { ...(pv['spec'] as object), ...source } };
  });
  const objects = [namespaceObject(), nodeObject(), ...volumes];
  const planned = await planIn(pvRebind, { namespace: 'shop', claims: ['data'] }, { objects, noCloud: true });
  expect(JSON.stringify(planned).includes('two objects over one volume')).toBe(isSame);
});

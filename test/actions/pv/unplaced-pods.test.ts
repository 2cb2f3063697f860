import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const taint = { key: 'pool', value: 'gpu', effect: 'NoSchedule' };

async function mindOf({ pod = {}, taints = [] as object[], logs = 'eu-west-1a' }): Promise<string | undefined> {
  const zones = Object.entries({ 'data-db-0': 'eu-west-1a', 'logs-db-0': logs });
  const volumeClaimTemplates = ['data', 'logs'].map((name) => ({ metadata: { name }, spec: {} }));
  const spec = { template: { spec: pod }, volumeClaimTemplates };
  const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db', namespace: 'shop' }, spec };
  const planned = await planIn(
    pvRebind,
    { namespace: 'shop', manifests: '/m' },
    {
      objects: [
        namespaceObject(),
        { ...nodeObject(), spec: { taints } },
        nodeObject('node-b', 'eu-west-1b'),
        ...zones.map(([name, zone]) => pvObject({ name, handle: `vol-${name}`, claim: `shop/${name}`, zone })),
      ],
      volumes: zones.map(([name, zone]) => ec2VolumeFor(`vol-${name}`, name, { zone })),
      files: [{ path: '/m/db.json', text: JSON.stringify(set) }],
    },
  );
  expect(planned.effect).toBe('changes');
  return planned.mind;
}

it.each([
  ['several zones', { logs: 'eu-west-1b' }],
  ['no node there has the labels', { pod: { nodeSelector: { 'topology.kubernetes.io/zone': 'eu-west-1b' } } }],
  ['the taint pool', { taints: [taint] }],
  ['the taint pool', { taints: [taint], pod: { tolerations: [{ ...taint, value: 'db' }] } }],
])('the plan warns of a pod that no node can take: %s', async (text, world) => {
  expect(await mindOf(world)).toContain(text);
});

it.each([
  {},
  { taints: [{ key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' }] },
  { taints: [{ ...taint, effect: 'PreferNoSchedule' }] },
  { taints: [taint], pod: { tolerations: [{ key: 'pool', value: 'gpu' }] } },
  { taints: [taint], pod: { tolerations: [{ operator: 'Exists' }] } },
])('the plan does not warn where a node fits: %j', async (world) => {
  expect(await mindOf(world)).toBeUndefined();
});

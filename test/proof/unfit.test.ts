import { expect, it } from 'vitest';
import { make } from '../consequences/objects.ts';
import { nodeObject } from '../inventory/objects.ts';
import { claim, disk, look, volume, WELL, wrongIn } from './shop.ts';

const ZONE = 'topology.kubernetes.io/zone';
const within = (key: string, ...values: string[]) => ({ key, operator: 'In', values });

it.each([
  ['its zone among others', [within(ZONE, 'eu-west-1a', 'eu-west-1b')], 0],
  ['two other zones', [within(ZONE, 'eu-west-1b', 'eu-west-1c')], 1],
  ['a node pool that is gone', [within(ZONE, 'eu-west-1a'), within('pool', 'old')], 1],
  ['the zone label of another driver', [within('topology.example.org/zone', 'eu-west-1a')], 1],
])('a claim without a pod, on a volume that asks for %s', async (_, matchExpressions, count) => {
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
  const picky = { ...volume, spec: { ...(volume['spec'] as object), nodeAffinity } };
  const nodes = [nodeObject(), nodeObject('node-b', 'eu-west-1b')];
  const found = await look({ objects: [claim, picky, ...nodes], volumes: [disk('vol-0')] });
  expect(wrongIn(found).filter((one) => one.includes('No pod can use claim'))).toHaveLength(count);
});

it('a disk that is gone comes before a node that does not fit', async () => {
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [within('pool', 'old')] }] } };
  const picky = { ...volume, spec: { ...(volume['spec'] as object), nodeAffinity } };
  const found = await look({ objects: [claim, picky, nodeObject()], volumes: [] });
  expect(wrongIn(found)[0]).toContain('EC2 has no volume vol-0');
});

it.each(['v1 Service', 'apps/v1 Deployment', 'apps/v1 DaemonSet'])('a %s that is being deleted', async (type) => {
  const one = make(`${type} shop/web`);
  const leaving = { ...one, metadata: { ...one.metadata, deletionTimestamp: '2026-11-20T11:00:00Z' } };
  const files = [{ path: '/m/web.yaml', text: JSON.stringify(one) }];
  const found = await look({ ...WELL, objects: [...(WELL.objects ?? []), leaving], files }, ['/m']);
  expect(wrongIn(found)).toContain(`bad: ${one.kind} shop/web is being deleted`);
});

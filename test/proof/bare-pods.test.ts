import { expect, it } from 'vitest';
import { look, WELL, wrongIn } from './shop.ts';

const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'api', namespace: 'shop' } };

it.each([
  ['Failed', ['/m'], 1],
  ['Succeeded', ['/m'], 0],
  ['Failed', [], 0],
])('a pod without an owner that has %s, with the manifests %j', async (phase, manifests, wrong) => {
  const objects = [...(WELL.objects ?? []), { ...pod, status: { phase } }];
  const files = [{ path: '/m/pod.yaml', text: JSON.stringify(pod) }];
  expect(wrongIn(await look({ ...WELL, objects, files }, manifests))).toHaveLength(wrong);
});

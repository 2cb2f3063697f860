import { expect, test } from 'vitest';
import { after, claimed, deleting, make, scaling } from './objects.ts';

const uses = { volumes: [{ persistentVolumeClaim: { claimName: 'uploads' } }] };
const pod = make('v1 Pod shop/web-0', { spec: uses });
const web = make('apps/v1 Deployment shop/web', { spec: { replicas: 1, template: { spec: uses } } });
const node = make('v1 Node dead');

function ending(name: string) {
  const namespace = make(`v1 Namespace ${name}`);
  return { ...namespace, metadata: { ...namespace.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } };
}

test.each([
  ['the pod is deleted', deleting(pod)],
  ['its Deployment is stopped', scaling(web, 1, 0)],
  ['its node is deleted', deleting(node)],
])('a claim of a namespace that waits for a pod goes when %s', (_, change) => {
  const world = [pod, web, node, ...claimed('uploads', 'Delete')];
  expect(after([...world, ending('shop')], change)).toContain('PersistentVolumeClaim shop/uploads: lost, maybe');
  expect(after([...world, ending('blog')], change).join()).not.toContain('uploads');
});

import { expect, it } from 'vitest';
import { make } from '../consequences/objects.ts';
import { look, readyPod, wrongIn } from './shop.ts';

it.each([
  [['http'], true],
  [['web'], false],
  [[8080], false],
  [['web', 'metrics'], false],
])('a Service that sends to %j of a pod with the port "web" is doubted: %s', async (targets, isDoubted) => {
  const labels = { app: 'db' };
  const service = make('v1 Service shop/db', {
    spec: { selector: labels, ports: targets.map((targetPort) => ({ targetPort })) },
  });
  const plain = readyPod('db-0');
  const pod = {
    ...plain,
    metadata: { ...plain.metadata, labels },
    spec: { containers: [{ ports: [{ name: 'web' }] }] },
  };
  const files = [{ path: '/m/a.yaml', text: JSON.stringify(service) }];
  const found = wrongIn(await look({ objects: [service, pod], files }, ['/m']));
  expect(found.join('').includes('none of its pods has a port')).toBe(isDoubted);
});

import { expect, it } from 'vitest';
import { wasScratch } from '../../src/proof/scratch.ts';
import { pvObject } from '../inventory/objects.ts';
import { AFTER, claim, disk, look, SHOP, volume, wrongIn } from './shop.ts';

it.each([
  ['app-5d9f7c6b8-x2x8p', 'app-7c6b85d9f4-b7b9q-data', true],
  ['app-5d9f7c6b8-x2x8p', 'app-psql-data', false],
  ['app-5d9f7c6b8-x2x8p', 'app-1-data', false],
  ['app-5d9f7c6b8-x2x8p', 'app-data', false],
  ['app-x2x8p', 'app-b7b9q-data', true],
  ['app-x2x8p', 'app-psql-data', false],
  ['app-0', 'app-12-data', true],
  ['app', 'app-data', true],
  ['app', 'app-0-data', false],
])('pod %s has an ephemeral volume "data", and claim %s was one too: %s', (pod, claim, was) => {
  expect(wasScratch(claim, [{ pod, end: '-data' }])).toBe(was);
});

it.each([
  ['an ephemeral volume', { ephemeral: {} }, 0],
  ['an emptyDir', { emptyDir: {} }, 2],
])('before a Deployment with %s is back, its old disk is missed', async (_, source, doubts) => {
  const name = 'web-7c6b85d9f4-b7b9q-cache';
  const spec = { template: { spec: { volumes: [{ name: 'cache', ...source }] } } };
  const web = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec };
  const dump = pvObject({ name: 'pv-1', handle: 'vol-1', claim: `shop/${name}`, phase: 'Bound' });
  const files = [web, dump].map((one, at) => ({ path: `/m/${at}.yaml`, text: JSON.stringify(one) }));
  const tags = { ...SHOP, 'kubernetes.io/created-for/pvc/name': name };
  const rebuilt = { ...volume, metadata: { ...volume.metadata, creationTimestamp: AFTER } };
  const still = {
    objects: [claim, rebuilt],
    volumes: [disk('vol-0'), disk('vol-1', { tags, state: 'available' })],
    files,
  };
  const findings = await look(still, ['/m'], { onlyData: true });
  expect(wrongIn(findings).filter((one) => one.includes(name))).toHaveLength(doubts);
});

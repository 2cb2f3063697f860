import { expect, test } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application } from './application.ts';
import { after, claimed, make, patching } from './objects.ts';

const FLUX = 'kustomize.toolkit.fluxcd.io';
const labels = { [`${FLUX}/name`]: 'shop', [`${FLUX}/namespace`]: 'flux-system' };
const kustomization = (spec = {}) => make(`${FLUX}/v1 Kustomization flux-system/shop`, { spec });
const LOST = ['PersistentVolumeClaim shop/uploads: lost, maybe'];
const ofFlux = { [`${FLUX}/force`]: 'Enabled' };
const ofArgocd = { annotations: { 'argocd.argoproj.io/sync-options': 'Force=true,Replace=true' } };

test.each([
  ['an annotation for Flux', kustomization(), { annotations: ofFlux }, LOST],
  ['a label for Flux', kustomization(), { labels: ofFlux }, LOST],
  ['a mark for a Flux that is suspended', kustomization({ suspend: true }), { annotations: ofFlux }, []],
  ['a sync option', application(), ofArgocd, LOST],
  ['a sync option without auto-sync', application({ spec: { syncPolicy: {} } }), ofArgocd, []],
])('a claim gets %s that forces', (_, deployer, metadata, foreseen) => {
  const data = claimed('uploads', 'Delete', { labels });
  expect(after([deployer, ...data], patching(data[0] as KubeObject, { metadata }))).toEqual(foreseen);
});

test('the ConfigMap that names the cluster of a Kustomization is judged like its source', () => {
  const west = make('v1 ConfigMap flux-system/west');
  const world = [west, kustomization({ prune: true, kubeConfig: { configMapRef: { name: 'west' } } })];
  expect(after(world, patching(west, { data: { cluster: 'north' } }))).not.toEqual([]);
});

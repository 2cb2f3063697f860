import { expect, it } from 'vitest';
import { straySetsText } from '../../../src/actions/argocd/stray-sets.ts';
import { stillWorld } from '../../inventory/still-world.ts';

it('ApplicationSets that may not be listed do not count as none', async () => {
  const set = { apiVersion: 'argoproj.io/v1alpha1', kind: 'ApplicationSet', metadata: { name: 'all', namespace: 'a' } };
  const kube = stillWorld({ objects: [set], forbidden: ['ApplicationSet'] }).kube('cluster');
  const situation = { address: 't/freeze', target: 't', endpoint: 'cluster', baseDir: '/' } as const;
  expect(await straySetsText(kube, {}, situation)).toContain('could not list');
});

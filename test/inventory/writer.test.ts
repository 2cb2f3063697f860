import { expect, it } from 'vitest';
import { otherWriterOf } from '../../src/inventory/writer.ts';
import { stillWorld } from './still-world.ts';

it.each([
  ['argoproj.io/v1alpha1', 'Application', 'root', 'Scale its application controller to 0'],
  ['apps/v1', 'Deployment', 'argocd-applicationset-controller', 'Scale its application controller to 0'],
  ['argoproj.io/v1alpha1', 'Rollout', 'web', 'run protect-data for namespace ops'],
])(
  'Argo CD has changed %s %s %s back: the advice is not the step that has failed',
  async (apiVersion, kind, name, advice) => {
    const managedFields = [{ manager: 'argocd-controller', time: '2026-11-20T10:00:00Z' }];
    const metadata = { name, namespace: 'ops', managedFields };
    const world = stillWorld({ objects: [{ apiVersion, kind, metadata }] });
    expect(await otherWriterOf({ endpoint: 'cluster', apiVersion, kind, name, namespace: 'ops' }, world)).toContain(
      advice,
    );
  },
);

it('a controller that only reports the status has changed nothing back', async () => {
  const managedFields = [
    { manager: 'argocd-controller', time: '2026-11-20T10:00:00Z' },
    { manager: 'kube-controller-manager', time: '2026-11-20T10:00:01Z', subresource: 'status' },
  ];
  const [type, metadata] = [
    { apiVersion: 'apps/v1', kind: 'StatefulSet' },
    { name: 'db', namespace: 'ops', managedFields },
  ];
  const world = stillWorld({ objects: [{ ...type, metadata }] });
  expect(await otherWriterOf({ endpoint: 'cluster', ...type, ...metadata }, world)).toMatch(/^argocd-controller/);
});

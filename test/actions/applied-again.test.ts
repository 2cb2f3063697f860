import { expect, it } from 'vitest';
import { appliedAgain } from '../../src/actions/applied-again.ts';
import { kubeStop } from '../../src/actions/kube/stop.ts';
import { veleroLocation } from '../../src/actions/velero/location.ts';
import { veleroSchedule } from '../../src/actions/velero/schedule.ts';
import { planIn } from './planning.ts';

const applied = { 'kubectl.kubernetes.io/last-applied-configuration': '{}' };

it('names what a pipeline would switch on again, and not what Argo CD has applied', () => {
  const byArgo = { ...applied, 'argocd.argoproj.io/tracking-id': 'root:argoproj.io/Application:argocd/b' };
  const objects = [
    { name: 'Application a', annotations: applied },
    { name: 'Application b', annotations: byArgo },
    { name: 'Application c', annotations: {} },
  ];
  expect(appliedAgain(objects)).toBe(
    'Application a came from "kubectl apply": if a pipeline does that again, what is stopped there can go on. That pipeline must not run while the protection lasts',
  );
  expect(appliedAgain(objects.slice(1))).toBeUndefined();
});

it.each([
  ['Schedule', { state: 'paused', namespace: 'shop' }, veleroSchedule, 'velero.io/v1', { paused: true, template: {} }],
  ['BackupStorageLocation', { state: 'read-only' }, veleroLocation, 'velero.io/v1', { accessMode: 'ReadOnly' }],
  ['Deployment', { namespace: 'shop', deployments: ['x'] }, kubeStop, 'apps/v1', { replicas: 0 }],
])('every step that stops a %s says so', async (kind, input, action, apiVersion, spec) => {
  const namespace = apiVersion === 'apps/v1' ? 'shop' : 'velero';
  const objects = [{ apiVersion, kind, metadata: { name: 'x', namespace, uid: 'u', annotations: applied }, spec }];
  const planned = await planIn(action, input, { objects });
  expect(planned).toMatchObject({
    effect: 'satisfied',
    mind: expect.stringContaining(`${kind} x came from`) as string,
  });
});

it.each([
  ['Schedule', { state: 'paused', namespace: 'shop' }, veleroSchedule, { paused: true, template: {} }],
  ['BackupStorageLocation', { state: 'read-only' }, veleroLocation, { accessMode: 'ReadOnly' }],
])('a step that stops a %s names the operator that writes it', async (kind, input, action, spec) => {
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Plan', name: 'p', uid: 'o', controller: true }];
  const metadata = { name: 'x', namespace: 'velero', uid: 'u', ownerReferences };
  const planned = await planIn(action, input, { objects: [{ apiVersion: 'velero.io/v1', kind, metadata, spec }] });
  expect(planned).toMatchObject({ mind: expect.stringContaining(`${kind} x belongs to Plan p`) as string });
});

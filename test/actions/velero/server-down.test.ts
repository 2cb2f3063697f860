import { expect, it } from 'vitest';
import { veleroLocation } from '../../../src/actions/velero/location.ts';
import { veleroRestore } from '../../../src/actions/velero/restore.ts';
import { make } from '../../consequences/objects.ts';
import { planIn } from '../planning.ts';

it.each([
  ['is scaled to zero', { replicas: 0 }, true],
  ['has a pod that crashes', { replicas: 1 }, true],
  ['runs', { replicas: 1, readyReplicas: 1 }, false],
])('the plan of a restore and the end of a protection, where Velero %s', async (_, status, warns) => {
  const spec = { replicas: status.replicas, template: { spec: { containers: [{ name: 'velero' }] } } };
  const objects = [make('apps/v1 Deployment velero/backups', { spec, status })];
  const input = { namespace: 'shop', expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }] };
  const { mind = '' } = await planIn(veleroRestore, input, { objects }, { impactAt: '2026-11-20T10:00:00Z' });
  expect(mind.includes('Velero has no ready pod')).toBe(warns);
  const storage = make('velero.io/v1 BackupStorageLocation velero/default');
  const ended = await planIn(veleroLocation, { state: 'as-before' }, { objects: [...objects, storage] });
  expect((ended.mind ?? '').includes('Velero has no ready pod')).toBe(warns);
});

it.each([
  ['InProgress', true],
  ['Completed', false],
])('the plan names another Restore that is %s: %s', async (phase, warns) => {
  const objects = [make('velero.io/v1 Restore velero/by-hand', { status: { phase } })];
  const input = { namespace: 'shop', expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }] };
  const { mind = '' } = await planIn(veleroRestore, input, { objects }, { impactAt: '2026-11-20T10:00:00Z' });
  expect(mind.includes('by-hand')).toBe(warns);
});

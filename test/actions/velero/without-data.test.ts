import { describe, expect, it } from 'vitest';
import { veleroBackup } from '../../../src/actions/velero/backup.ts';
import { veleroRestore } from '../../../src/actions/velero/restore.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, ec2Volume, namespaceObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, planIn } from '../planning.ts';

const IMPACT = { impactAt: '2026-11-20T10:00:00Z' };

it('a snapshot by CSI, which Velero counts as an operation too, is one copy and not two', async () => {
  const backup = {
    apiVersion: 'velero.io/v1',
    kind: 'Backup',
    metadata: { name: 'before', namespace: 'velero' },
    spec: { includedNamespaces: ['shop'] },
    status: {
      phase: 'Completed',
      startTimestamp: '2026-11-20T11:00:00Z',
      csiVolumeSnapshotsAttempted: 1,
      csiVolumeSnapshotsCompleted: 1,
      backupItemOperationsAttempted: 1,
      backupItemOperationsCompleted: 1,
    },
  };
  const claims = ['db', 'share'].map((name) => claimObject({ name, uid: name, volumeName: `pv-${name}` }));
  const input = { namespace: 'shop', name: 'before', snapshotVolumes: true };
  const planned = await planIn(veleroBackup, input, { objects: [namespaceObject(), ...claims, backup] }, IMPACT);
  expect(planned).toMatchObject({ effect: 'blocked' });
});

it('a claim of before the disaster that was once made from a snapshot has not been restored', async () => {
  const made = claimObject({ name: 'db', uid: 'db', volumeName: 'pv-db' });
  const old = {
    ...made,
    metadata: { ...made.metadata, creationTimestamp: '2025-01-01T00:00:00Z' },
    spec: { ...(made['spec'] as object), dataSource: { kind: 'VolumeSnapshot', name: 'seed' } },
  };
  const volume = pvObject({ name: 'pv-db', claim: 'shop/db', uid: 'db', phase: 'Bound' });
  const expected = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'db' }];
  const input = { namespace: 'shop', volumes: 'restore-data', expect: expected };
  expect(await planIn(veleroRestore, input, { objects: [old, volume] }, IMPACT)).toMatchObject({ effect: 'blocked' });
});

describe('where a StatefulSet is expected, and the data of its claims', () => {
  const set: KubeObject = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'db', namespace: 'shop' },
    spec: { volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
  };
  const restore = (labels = {}): KubeObject[] => {
    const made = claimObject({ name: 'data-db-0', uid: 'new', volumeName: 'pv-db' });
    const claim = { ...made, metadata: { ...made.metadata, creationTimestamp: '2026-11-20T10:10:00Z' } };
    return [set, claim, pvObject({ name: 'pv-db', claim: 'shop/data-db-0', uid: 'new', phase: 'Bound', labels })];
  };
  const input = {
    namespace: 'shop',
    volumes: 'restore-data',
    expect: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' }],
  };
  const restored = { 'velero.io/restore-name': 'drctl-1' };
  const emptyDisk = ec2Volume('vol-0', { createTime: '2026-11-20T10:10:00Z' });

  it.each([
    ['an empty volume is no success', {}, [emptyDisk], 'blocked'],
    ['nor is a PersistentVolume that came back without its disk', restored, [], 'blocked'],
    ['the old volume is one', {}, [ec2Volume('vol-0', { createTime: '2026-01-01T00:00:00Z' })], 'satisfied'],
    ['a volume out of a backup is one', restored, [emptyDisk], 'satisfied'],
  ])('%s', async (_, labels, volumes, effect) => {
    expect(await planIn(veleroRestore, input, { objects: restore(labels), volumes }, IMPACT)).toMatchObject({ effect });
  });
});

describe('a step that names a Schedule without backups', () => {
  const hourly = {
    apiVersion: 'velero.io/v1',
    kind: 'Backup',
    metadata: { name: 'hourly-1', namespace: 'velero', labels: { 'velero.io/schedule-name': 'hourly' } },
    spec: { includedNamespaces: ['shop'] },
    status: { phase: 'Completed', startTimestamp: '2026-11-20T09:00:00Z' },
  };
  const expected = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }];
  const input = { namespace: 'shop', schedule: 'daily', volumes: 'never', expect: expected };
  const planWith = (...backups: KubeObject[]) =>
    planIn(veleroRestore, input, { objects: [namespaceObject(), ...backups] }, IMPACT);

  it('is blocked from the start where a claim is on an empty volume', async () => {
    const made = claimObject({ name: 'db', uid: 'db', volumeName: 'pv-db' });
    const empty = { ...made, metadata: { ...made.metadata, creationTimestamp: '2026-11-20T10:30:00Z' } };
    const copied = { ...hourly, status: { ...hourly.status, volumeSnapshotsCompleted: 1 } };
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'db' };
    const given = { ...input, volumes: 'restore-data', expect: [claim] };
    const planned = await planIn(veleroRestore, given, { objects: [namespaceObject(), empty, copied] }, IMPACT);
    expect(planned).toMatchObject({ effect: 'blocked', lasting: true });
    expect(blockedBecause(planned)).toContain('--backup hourly-1');
    const storage = { ...hourly, kind: 'BackupStorageLocation', status: { phase: 'Available' } };
    const withNone = await planIn(veleroRestore, given, { objects: [namespaceObject(), empty, storage] }, IMPACT);
    expect(withNone).toMatchObject({ effect: 'blocked', lasting: true });
  });

  it('offers the backup of another one', async () => {
    const planned = await planWith(hourly);
    expect(blockedBecause(planned)).toMatch(/Schedule daily has no backup of shop.*--backup hourly-1/s);
  });

  it('says so in the plan also where the backup that it would take is in doubt', async () => {
    const partial = { ...hourly, status: { ...hourly.status, phase: 'PartiallyFailed', errors: 2 } };
    const given = { ...input, schedule: 'hourly' };
    expect(await planIn(veleroRestore, given, { objects: [namespaceObject(), partial] }, IMPACT)).toMatchObject({
      mind: expect.stringMatching(/^The run may stop at the restore: .*PartiallyFailed/) as string,
    });
  });

  it('says so in the plan also where there is no backup at all', async () => {
    const planned = await planWith();
    expect(planned).toMatchObject({
      mind: expect.stringContaining('no complete backup of shop by Schedule daily') as string,
    });
    expect(planned).not.toHaveProperty('lasting');
  });
});

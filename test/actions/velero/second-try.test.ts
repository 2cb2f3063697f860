import { describe, expect, it } from 'vitest';
import { veleroRestore } from '../../../src/actions/velero/restore.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const situation = { impactAt: '2026-11-20T10:00:00Z' };
const velero = (kind: string, name: string, more: object): KubeObject => ({
  apiVersion: 'velero.io/v1',
  kind,
  metadata: { name, namespace: 'velero' },
  ...more,
});
const times = { startTimestamp: '2026-11-20T09:00:00Z', completionTimestamp: '2026-11-20T09:01:00Z' };
const around = [
  velero('Backup', 'hourly', {
    spec: { includedNamespaces: ['shop'] },
    status: { phase: 'Completed', ...times, volumeSnapshotsCompleted: 1 },
  }),
  velero('BackupStorageLocation', 'default', { spec: { default: true }, status: { phase: 'Available' } }),
];

describe('a step whose filters were corrected', () => {
  const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings', namespace: 'shop' } };
  const input = { namespace: 'shop', expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }] };
  const plan = (filters: JsonObject, objects: KubeObject[]) =>
    planIn(veleroRestore, { ...input, ...filters }, { objects: [...around, ...objects] }, situation);
  const completed = async (filters: JsonObject): Promise<KubeObject> => ({
    ...(changesIn(await plan(filters, []))[0]?.after as unknown as KubeObject),
    status: { phase: 'Completed' },
  });

  it.each<JsonObject>([{ selector: { app: 'db' } }, { include: ['configmaps'] }, { exclude: ['secrets'] }])(
    'restores again without %j, whether or not the first try has brought what it expects',
    async (narrow) => {
      const first = await completed(narrow);
      expect((await plan(narrow, [first, settings])).effect).toBe('satisfied');
      expect(changesIn(await plan({}, [first]))).toHaveLength(1);
      expect(changesIn(await plan({}, [first, settings]))).toHaveLength(1);
      expect((await plan({}, [first, await completed({}), settings])).effect).toBe('satisfied');
    },
  );
});

describe('a PersistentVolume whose disk is gone', () => {
  const tags = {
    'velero.io/backup': 'hourly',
    'kubernetes.io/created-for/pvc/namespace': 'shop',
    'kubernetes.io/created-for/pvc/name': 'data-kafka-0',
  };
  const snapshots = [{ id: 'snap-0', volumeId: 'vol-0', state: 'completed', startTime: times.startTimestamp, tags }];
  const expected = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'data-kafka-0' }];
  const plan = (volume: KubeObject) =>
    planIn(
      veleroRestore,
      { namespace: 'shop', volumes: 'restore-data', expect: expected },
      { objects: [...around, volume], snapshots },
      situation,
    );

  it('is removed before the restore, which would fail on it', async () => {
    expect(blockedBecause(await plan(pvObject()))).toContain('kubectl delete pv pv-0');
  });

  it.each([{ policy: 'Delete' }, { handle: 'vol-of-before' }])('is not in the way with %j', async (other) => {
    expect((await plan(pvObject(other))).effect).toBe('changes');
  });
});

import { expect, it } from 'vitest';
import { restoreNameOf } from '../../../src/actions/velero/restore-object.ts';
import { veleroRestore } from '../../../src/actions/velero/restore.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { make } from '../../consequences/objects.ts';
import { claimObject, namespaceObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const SITUATION = { impactAt: '2026-11-20T10:00:00Z', address: 'restore' };
const DB = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' };
const WEB = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };

const stopped = make('apps/v1 StatefulSet shop/db', {
  spec: { replicas: 0, volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
});

function plan(input: JsonObject, objects: readonly KubeObject[], copies = 1) {
  const backup = make('velero.io/v1 Backup velero/nightly', {
    spec: { includedNamespaces: ['shop'], storageLocation: 'default' },
    status: {
      phase: 'Completed',
      startTimestamp: '2026-11-20T09:00:00Z',
      progress: { itemsBackedUp: 9, totalItems: 9 },
      volumeSnapshotsAttempted: copies,
      volumeSnapshotsCompleted: copies,
    },
  });
  const location = make('velero.io/v1 BackupStorageLocation velero/default', { status: { phase: 'Available' } });
  const still = { objects: [namespaceObject(), backup, location, ...objects], noCloud: true };
  return planIn(veleroRestore, { namespace: 'shop', volumes: 'restore-data', ...input }, still, SITUATION);
}

it('a step for data is not satisfied by an object that has no claim', async () => {
  const web = [make('apps/v1 Deployment shop/web')];
  expect(blockedBecause(await plan({ expect: [WEB] }, web))).toContain('"expect" leads to no claim');
  expect((await plan({ expect: [WEB], volumes: 'never' }, web)).effect).toBe('satisfied');
});

it('restores the claims of an expected StatefulSet that is there without them', async () => {
  expect(changesIn(await plan({ expect: [DB] }, [stopped]))).toMatchObject([{ object: { kind: 'Restore' } }]);
});

it.each([
  [['statefulsets'], 'blocked'],
  [['statefulsets', 'pvc', 'pv'], 'changes'],
  [['*'], 'changes'],
])('a step for data that includes %j is %s', async (include, effect) => {
  expect((await plan({ expect: [DB], include }, [])).effect).toBe(effect);
});

it('a step for data that excludes volumes and claims is blocked too', async () => {
  expect((await plan({ expect: [DB], exclude: ['pv', 'persistentvolumeclaims'] }, [])).effect).toBe('blocked');
  expect((await plan({ expect: [DB], exclude: ['secrets'] }, [])).effect).toBe('changes');
});

it.each([
  ['no volume is left', [], 1, true],
  ['a volume is left', [pvObject({ claim: 'shop/data-db-0' })], 1, false],
  ['the backup has no data', [], 0, false],
])('a step without data, where %s', async (_, objects, copies, warns) => {
  const { mind = '' } = await plan({ expect: [DB], volumes: 'never' }, objects, copies);
  expect(mind.includes('StatefulSet db may start EMPTY')).toBe(warns);
});

it.each([
  [2, true],
  [1, false],
])('one claim has come back from a backup of %i volumes', async (copies, isTold) => {
  const given = { namespace: 'shop', veleroNamespace: 'velero', volumes: 'restore-data', exclude: [] } as const;
  const name = restoreNameOf(given, { ...SITUATION, target: 't', endpoint: 'cluster', baseDir: '/' });
  const restore = make(`velero.io/v1 Restore velero/${name}`, {
    spec: { backupName: 'nightly' },
    status: { phase: 'Completed' },
  });
  const claim = claimObject({ name: 'data-db-0', volumeName: 'pv-0', createdAt: '2026-11-20T11:00:00Z' });
  const volume = pvObject({ name: 'pv-0', claim: 'shop/data-db-0', phase: 'Bound' });
  const planned = await plan({ expect: [DB] }, [stopped, restore, claim, volume], copies);
  expect(planned.effect).toBe('satisfied');
  expect(JSON.stringify(planned).includes('The others are NOT restored')).toBe(isTold);
});

import { describe, expect, it } from 'vitest';
import { veleroRestore } from '../../../src/actions/velero/restore.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, ec2Volume, namespaceObject, pvObject, velero } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const situation = { impactAt: '2026-11-20T10:00:00Z' };
const times = { startTimestamp: '2026-11-20T09:00:00Z', completionTimestamp: '2026-11-20T09:01:00Z' };
const around = [
  velero('Backup', 'hourly', {
    spec: { includedNamespaces: ['shop'] },
    status: { phase: 'Completed', ...times, csiVolumeSnapshotsCompleted: 1 },
  }),
  velero('BackupStorageLocation', 'default', { spec: { default: true }, status: { phase: 'Available' } }),
];

describe('a step whose filters were corrected', () => {
  const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings', namespace: 'shop' } };
  const input = { namespace: 'shop', expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }] };
  const plan = (filters: JsonObject, objects: KubeObject[]) =>
    planIn(veleroRestore, { ...input, ...filters }, { objects: [...around, namespaceObject(), ...objects] }, situation);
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

describe('a Restore that has completed', () => {
  const input = { namespace: 'shop', expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }] };
  const plan = (objects: KubeObject[]) => planIn(veleroRestore, input, { objects: [...around, ...objects] }, situation);
  const madeAt = (creationTimestamp: string): KubeObject[] => [
    { ...namespaceObject(), metadata: { name: 'shop', creationTimestamp } },
  ];

  it.each([
    ['is gone', [], 'blocked'],
    ['was made anew', madeAt('2026-11-20T10:30:00Z'), 'blocked'],
    ['is the one that it has made', madeAt('2026-11-20T10:19:00Z'), 'changes'],
  ])('says how to try again, where its namespace %s', async (_, namespace, effect) => {
    const status = { phase: 'Completed', completionTimestamp: '2026-11-20T10:20:00Z' };
    const restore = { ...(changesIn(await plan([]))[0]?.after as unknown as KubeObject), status };
    const planned = await plan([restore, ...namespace]);
    expect(planned.effect).toBe(effect);
    expect(JSON.stringify(planned)).toContain('delete restores.velero.io');
  });
});

describe('another backup after a restore that has brought a part', () => {
  const labels = { 'velero.io/backup-name': 'newer', 'velero.io/restore-name': 'drctl-1' };
  const restored = (one: KubeObject): KubeObject => ({
    ...one,
    metadata: { ...one.metadata, labels, creationTimestamp: '2026-11-20T10:10:00Z' },
  });
  const volumes = [ec2Volume('vol-0', { createTime: '2026-11-20T10:10:00Z', snapshotId: 'snap-0' })];
  const expected = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'data-kafka-0' }];
  const plan = (objects: KubeObject[], backup?: string) =>
    planIn(
      veleroRestore,
      { namespace: 'shop', volumes: 'restore-data', expect: expected },
      { objects: [...around, ...objects.map(restored)], volumes },
      { ...situation, ...(backup && { backup }) },
    );

  it('names the claims that must go, and then their volumes', async () => {
    const bound = [claimObject(), pvObject({ phase: 'Bound', uid: 'new-uid' })];
    expect(blockedBecause(await plan(bound, 'hourly'))).toContain('delete pvc data-kafka-0');
    expect(blockedBecause(await plan([pvObject()], 'hourly'))).toContain('kubectl delete pv pv-0');
  });

  it('gives up no Released copy unless a person has named the other backup', async () => {
    expect(blockedBecause(await plan([pvObject()]))).toContain('survives');
  });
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

it.each([
  ['Delete', 'blocked'],
  ['Retain', 'changes'],
])('a namespace is stuck in its deletion, and its volume with policy %s still has all data', async (policy, effect) => {
  const ending = { ...namespaceObject(), metadata: { name: 'shop', deletionTimestamp: '2026-11-20T10:01:00Z' } };
  const planned = await planIn(
    veleroRestore,
    { namespace: 'shop', volumes: 'restore-data', expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }] },
    { objects: [...around, ending, pvObject({ phase: 'Bound', policy })], volumes: [ec2Volume()] },
    situation,
  );
  expect(planned.effect).toBe(effect);
  expect(planned).not.toHaveProperty('lost');
});

describe('a volume that had lost its claim before the backup began', () => {
  const tags = {
    'velero.io/backup': 'hourly',
    'kubernetes.io/created-for/pvc/namespace': 'shop',
    'kubernetes.io/created-for/pvc/name': 'data-kafka-0',
  };
  const snapshot = { id: 'snap-1', volumeId: 'vol-1', state: 'completed', startTime: times.startTimestamp, tags };
  const expected = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'data-kafka-0' }];
  const plan = (lastPhaseTransitionTime: string, snapshots = [snapshot]) =>
    planIn(
      veleroRestore,
      { namespace: 'shop', volumes: 'restore-data', expect: expected },
      {
        objects: [...around, { ...pvObject(), status: { phase: 'Released', lastPhaseTransitionTime } }],
        volumes: [ec2Volume()],
        snapshots,
      },
      situation,
    );

  it('is asked about, and not called newer than the backup', async () => {
    const planned = await plan('2026-10-20T00:00:00Z');
    expect(planned).toMatchObject({ guards: [{ name: 'earlier-volume', overridable: true }] });
    expect(blockedBecause(planned)).not.toContain('pv/rebind');
  });

  it('survives where it was released later, or the backup has no copy of its claim', async () => {
    expect(blockedBecause(await plan('2026-11-20T09:30:00Z'))).toContain('survives');
    expect(blockedBecause(await plan('2026-10-20T00:00:00Z', []))).toContain('survives');
  });
});

it.each([
  ['ReadWrite', 'blocked'],
  ['ReadOnly', 'changes'],
])('a backup has expired in a storage location that is %s', async (accessMode, effect) => {
  const status = { phase: 'Completed', ...times, expiration: '2026-11-20T09:30:00Z' };
  const objects = [
    velero('Backup', 'hourly', { spec: { includedNamespaces: ['shop'] }, status }),
    velero('BackupStorageLocation', 'default', { spec: { default: true, accessMode }, status: { phase: 'Available' } }),
  ];
  const input = { namespace: 'shop', expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }] };
  expect((await planIn(veleroRestore, input, { objects }, situation)).effect).toBe(effect);
});

it.each([
  [{ message: 'volume was empty so no snapshot was taken' }, 'blocked'],
  [{ progress: {} }, 'blocked'],
  [{ progress: { totalBytes: 5_000, bytesDone: 4_000 } }, 'changes'],
  [{}, 'changes'],
])('the only copy of files in a backup says %j', async (said, effect) => {
  const part = velero('PodVolumeBackup', 'hourly-x', {
    spec: { pod: { namespace: 'shop' } },
    status: { phase: 'Completed', ...said },
  });
  const marks = { labels: { 'velero.io/backup-name': 'hourly' }, annotations: { 'velero.io/pvc-name': 'data' } };
  const objects = [...around, { ...part, metadata: { ...part.metadata, ...marks } }];
  const input = {
    namespace: 'shop',
    volumes: 'restore-data',
    expect: [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'data' }],
  };
  expect((await planIn(veleroRestore, input, { objects }, situation)).effect).toBe(effect);
});

it.each([
  ['Delete', 'blocked'],
  ['Retain', 'changes'],
])(
  'only a finalizer holds a deleted claim, and its volume with policy %s still has all data',
  async (policy, effect) => {
    const claim = claimObject({ volumeName: 'pv-0', uid: 'old-uid' });
    const ending = { ...claim, metadata: { ...claim.metadata, deletionTimestamp: '2026-11-20T10:01:00Z' } };
    const planned = await planIn(
      veleroRestore,
      {
        namespace: 'shop',
        volumes: 'restore-data',
        expect: [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'data-kafka-0' }],
      },
      { objects: [...around, namespaceObject(), ending, pvObject({ phase: 'Bound', policy })], volumes: [ec2Volume()] },
      situation,
    );
    expect(planned.effect).toBe(effect);
    expect(JSON.stringify(planned).includes('kubectl patch pv pv-0')).toBe(policy === 'Delete');
  },
);

it('a copy of files for which Velero reports no bytes may still be written over a claim', async () => {
  const part = velero('PodVolumeBackup', 'hourly-x', {
    spec: { pod: { namespace: 'shop' } },
    status: { phase: 'Completed', progress: {} },
  });
  const marks = { labels: { 'velero.io/backup-name': 'hourly' }, annotations: { 'velero.io/pvc-name': 'db' } };
  const live = [claimObject({ name: 'db', volumeName: 'pv-0' }), pvObject({ claim: 'shop/db', phase: 'Bound' })];
  const objects = [...around, ...live, { ...part, metadata: { ...part.metadata, ...marks } }];
  const input = { namespace: 'shop', expect: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'settings' }] };
  const planned = await planIn(veleroRestore, input, { objects, volumes: [ec2Volume()] }, situation);
  expect(blockedBecause(planned)).toContain('would write these old files over');
});

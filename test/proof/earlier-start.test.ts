import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { make } from '../consequences/objects.ts';
import { claimObject, ec2Snapshot, pvObject } from '../inventory/objects.ts';
import { AFTER, BEFORE, claim, disk, look, OWN_TAGS, readyPod, SHOP, volume, WELL, wrongIn } from './shop.ts';

const NIGHT = '2026-11-20T03:00:00Z';
const EVENING = '2026-11-19T20:00:00Z';
const CHOSEN = { chosen: ['shop/data-db-0'], choices: { 'shop/data-db-0': 'pv-0' } };

const madeAt = (object: KubeObject, creationTimestamp: string): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, creationTimestamp },
});

const fileBackup = (completionTimestamp: string): KubeObject[] => [
  make('velero.io/v1 Backup velero/nightly', { status: { completionTimestamp } }),
  make('velero.io/v1 PodVolumeBackup velero/part', {
    labels: { 'velero.io/backup-name': 'nightly' },
    annotations: { 'velero.io/pvc-name': 'data-db-0' },
    spec: { pod: { namespace: 'shop' } },
    status: { phase: 'Completed', progress: { totalBytes: 900 } },
  }),
];

describe('a volume was released hours before the incident start, and its claim is not there', () => {
  const shard = pvObject({ name: 'pv-1', handle: 'vol-1', claim: 'shop/data-db-1', phaseSince: NIGHT });
  const world = { objects: [...(WELL.objects ?? []), shard], volumes: [disk('vol-0'), disk('vol-1')] };
  const before = [{ name: 'pv-0', handle: 'vol-0', namespace: 'shop', claim: 'data-db-0' }];

  it.each([
    ['nothing is chosen', {}, 'ok'],
    ['a volume is chosen that was in use until then', { ...CHOSEN, before }, 'ok'],
    ['a volume is chosen that was not in use either', CHOSEN, 'unseen'],
  ])('is named where %s', async (_, more, state) => {
    const found = await look(world, [], more);
    expect(found.filter(({ text }) => text.includes('data-db-1'))).toMatchObject([{ state }]);
  });

  it('is not named if its disk is gone', async () => {
    expect(JSON.stringify(await look({ ...world, volumes: [disk('vol-0')] }))).not.toContain('data-db-1');
  });
});

describe('a claim without a cloud got an empty volume in the night before the incident start', () => {
  const on = { name: 'pvc-new', handle: 'new', driver: 'rbd.csi.ceph.com', claim: 'shop/data-db-0', uid: 'new' };
  const objects = [
    madeAt(pvObject({ ...on, phase: 'Bound' }), NIGHT),
    claimObject({ name: 'data-db-0', uid: 'new', volumeName: 'pvc-new', createdAt: NIGHT }),
    readyPod('db-0'),
  ];
  const snapshotOf = (volumeHandle: string): KubeObject[] => [
    make('snapshot.storage.k8s.io/v1 VolumeSnapshot shop/daily', {
      spec: { source: { persistentVolumeClaimName: 'data-db-0' } },
    }),
    make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent content', {
      spec: { driver: on.driver, source: { volumeHandle }, volumeSnapshotRef: { namespace: 'shop', name: 'daily' } },
    }),
  ];

  it.each([
    ['a VolumeSnapshot of another volume', snapshotOf('old'), 1],
    ['a VolumeSnapshot of that volume', snapshotOf('new'), 0],
    ['a file backup from before', fileBackup(EVENING), 1],
    ['a file backup from after', fileBackup('2026-11-20T04:00:00Z'), 0],
  ])('beside %s', async (_, traces, doubts) => {
    const found = wrongIn(await look({ objects: [...objects, ...traces], noCloud: true }));
    expect(found.filter((one) => one.includes('an earlier --incident-start'))).toHaveLength(doubts);
  });
});

describe('a claim is on a copy of a snapshot', () => {
  const snapshot = (id: string, startTime: string) => ec2Snapshot(id, 'vol-gone', { startTime, tags: OWN_TAGS });
  const older = snapshot('snap-1', '2026-11-18T00:00:00Z');
  const copy = (createTime: string) => [disk('vol-0', { createTime, snapshotId: 'snap-1', tags: OWN_TAGS })];

  it.each([
    [NIGHT, 1],
    [BEFORE, 0],
  ])('made by hand at %s, beside a newer snapshot', async (made, doubts) => {
    const found = await look({ ...WELL, volumes: copy(made), snapshots: [older, snapshot('snap-2', EVENING)] });
    expect(wrongIn(found).filter((one) => one.includes('snap-2'))).toHaveLength(doubts);
  });

  it.each([
    [EVENING, {}, 1],
    [EVENING, CHOSEN, 0],
    ['2026-11-17T00:00:00Z', {}, 0],
  ])('beside a file backup of %s, with %j', async (time, more, doubts) => {
    const objects = [...(WELL.objects ?? []), ...fileBackup(time)];
    const found = await look({ objects, volumes: copy(AFTER), snapshots: [older] }, [], more);
    expect(wrongIn(found).filter((one) => one.includes('has newer files'))).toHaveLength(doubts);
  });
});

it.each([
  ['pv-0', 0],
  ['pv-O', 1],
])('a claim is on the disk of another one, and a person chooses %s', async (choice, doubts) => {
  const volumes = [disk('vol-0', { tags: { ...SHOP, 'kubernetes.io/created-for/pvc/name': 'other' } })];
  const found = await look({ ...WELL, volumes }, [], { ...CHOSEN, choices: { 'shop/data-db-0': choice } });
  expect(wrongIn(found)).toHaveLength(doubts);
});

describe('Velero has made a claim and its PersistentVolume again', () => {
  const restored = { ...claim, metadata: { ...claim.metadata, labels: { 'velero.io/restore-name': 'by-hand' } } };
  const restore = (spec: object): KubeObject[] => [
    restored,
    make('velero.io/v1 Backup velero/nightly', { status: { completionTimestamp: EVENING } }),
    make('velero.io/v1 Restore velero/by-hand', { spec: { backupName: 'nightly', ...spec } }),
  ];
  const on = (driver: string) =>
    madeAt(pvObject({ claim: 'shop/data-db-0', uid: 'new', phase: 'Bound', driver, handle: 'lun-1' }), AFTER);

  it.each([
    ['disk.csi.azure.com', '1 restored from a backup'],
    ['iscsi.csi.k8s.io', 'Nobody has seen the disk'],
    ['local.csi.openebs.io', 'Nobody has seen the disk'],
  ])('on a disk of %s: %s', async (driver, said) => {
    expect(JSON.stringify(await look({ objects: [...restore({}), on(driver)], noCloud: true }))).toContain(said);
  });

  it('from another namespace: a choice of the volume does not end that doubt', async () => {
    const objects = [...restore({ namespaceMapping: { staging: 'shop' } }), on('disk.csi.azure.com')];
    expect(wrongIn(await look({ objects, noCloud: true }, [], CHOSEN)).join()).toContain('has put staging into shop');
  });
});

it.each([
  ['data-db-0-new', {}, 1],
  ['data-db-0-new', CHOSEN, 0],
  ['data-db-0-new', { ...CHOSEN, choices: { 'shop/data-db-0': 'pv-O' } }, 1],
  ['cache', {}, 0],
])('a claim came back by its tags, beside a later disk of the unused claim %s, with %j', async (name, more, doubts) => {
  const spec = { template: { spec: { volumes: [{ persistentVolumeClaim: { claimName: 'data-db-0' } }] } } };
  const text = JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'db' }, spec });
  const objects = [
    claim,
    madeAt(volume, AFTER),
    claimObject({ name, uid: 'other', volumeName: 'pv-1' }),
    madeAt(pvObject({ name: 'pv-1', handle: 'vol-1', claim: `shop/${name}`, uid: 'other', phase: 'Bound' }), AFTER),
  ];
  const volumes = [disk('vol-0'), disk('vol-1', { createTime: '2026-09-01T00:00:00Z' })];
  const found = await look({ objects, volumes, files: [{ path: '/m/db.yaml', text }] }, ['/m'], more);
  expect(wrongIn(found).filter((one) => one.includes('whose disk is later'))).toHaveLength(doubts);
});

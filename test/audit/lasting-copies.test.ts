import { describe, expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed } from '../consequences/application.ts';
import { claimed, make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { backup, csi, disk, EBS, location, NOW, places, TODAY } from './backed-up.ts';

describe('a copy needs a sign that it outlives the namespace', () => {
  const found = async (...objects: KubeObject[]): Promise<string[]> => {
    const { weaknesses } = await audit(stillWorld({ objects: [...places, location, ...objects], now: NOW }));
    return weaknesses.map(({ severity, text }) => `${severity}: ${text}`);
  };
  const content = (driver: string, deletionPolicy: string, snapshotHandle: string, namespace = 'shop') =>
    make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent c', {
      spec: {
        driver,
        deletionPolicy,
        source: { volumeHandle: 'pv-shop-a' },
        volumeSnapshotRef: { namespace, name: 's' },
      },
      status: { readyToUse: true, snapshotHandle, creationTime: Date.parse(TODAY) * 1e6 },
    });

  it('a backup by Longhorn goes with the VolumeSnapshot that asked for it', async () => {
    const driver = 'driver.longhorn.io';
    const status = { state: 'Completed', snapshotCreatedAt: TODAY, volumeName: 'pv-shop-a' };
    const world = [...disk('shop/a', driver), make('longhorn.io/v1beta2 Backup longhorn-system/backup-1', { status })];
    for (const handle of ['bak://pv-shop-a/backup-1', 'bs://pv-shop-a/backup-1'])
      expect(await found(...world, content(driver, 'Delete', handle))).toEqual([expect.stringMatching(/^data: /)]);
    expect(await found(...world)).toEqual([]);
    expect(await found(...world, content(driver, 'Delete', 'bak://pv-shop-a/backup-11'))).toEqual([]);
    expect(await found(...world, content(driver, 'Delete', 'bak://pv-shop-a/backup-1', 'wiki'))).toEqual([]);
  });

  it('a kept snapshot goes with a second content that deletes it, if that belongs to the namespace', async () => {
    const twin = (handle: string, namespace: string, deletionPolicy = 'Delete') =>
      make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent twin', {
        spec: { deletionPolicy, source: { snapshotHandle: handle }, volumeSnapshotRef: { namespace, name: 'twin' } },
      });
    const world = [...disk('shop/a'), content(EBS, 'Retain', 'snap-1')];
    expect(await found(...world, twin('snap-1', 'shop'))).toEqual([expect.stringMatching(/^data: /)]);
    for (const one of [twin('snap-2', 'shop'), twin('snap-1', 'wiki'), twin('snap-1', 'shop', 'Retain')])
      expect(await found(...world, one)).toEqual([]);
  });

  it('a copy that is being deleted does not count', async () => {
    const leaving = (one: KubeObject) => ({ ...one, metadata: { ...one.metadata, deletionTimestamp: NOW } });
    const all = backup('all', [], csi(1));
    const request = (status: JsonObject) =>
      make('velero.io/v1 DeleteBackupRequest velero/x', { spec: { backupName: 'all' }, status });
    for (const more of [[leaving(content(EBS, 'Retain', 'snap-1'))], [leaving(all)], [all, request({})]])
      expect(await found(...disk('shop/a'), ...more)).toEqual([expect.stringMatching(/^data: /)]);
    // Velero has refused that request, or the backup would be gone
    expect(await found(...disk('shop/a'), all, request({ phase: 'Processed' }))).toEqual([]);
  });

  it.each<[JsonObject, number]>([
    [{ includedResources: ['pods', 'pvc'] }, 1],
    [{ excludedResources: ['persistentvolumes'] }, 1],
    [{ includeClusterResources: false }, 1],
    [{ excludedResources: ['persistentvolumeclaims'] }, 1],
    [{ includedNamespaceScopedResources: ['pods'] }, 1],
    [{ excludedClusterScopedResources: ['*'] }, 1],
    [{ includedResources: ['pods', 'pvc', 'pv'] }, 0],
    [{ includedClusterScopedResources: ['storageclasses'] }, 0],
  ])('a backup of files with %j gives %d warning that its claims stay Pending', async (spec, count) => {
    const files = make('velero.io/v1 PodVolumeBackup velero/x', {
      labels: { 'velero.io/backup-name': 'all' },
      annotations: { 'velero.io/pvc-name': 'a' },
      spec: { pod: { namespace: 'shop', name: 'web' } },
      status: { phase: 'Completed' },
    });
    const all = await found(...disk('shop/a'), backup('all', [], {}, spec), files);
    expect(all).toEqual(
      Array.from({ length: count }, (): unknown => expect.stringMatching(/^warning: .*stays Pending/)),
    );
  });

  it('a snapshot of an unknown driver is a warning, alone or by Velero, unless another copy is sure', async () => {
    const driver = 'san.example.com';
    const doubt = [expect.stringMatching(/^warning: .*snapshot by san.example.com/)];
    const moved = backup('all', [], csi(1), { snapshotMoveData: true });
    expect(await found(...disk('shop/a', driver), content(driver, 'Retain', '1'))).toEqual(doubt);
    expect(await found(...disk('shop/a', driver), backup('all', [], csi(1)))).toEqual(doubt);
    expect(await found(...disk('shop/a', driver), content(driver, 'Retain', '1'), moved)).toEqual([]);
    expect(await found(...disk('shop/a', 'rook-ceph.rbd.csi.ceph.com'), backup('all', [], csi(1)))).toEqual([]);
  });

  it('a backup of files that found the volume empty is a warning', async () => {
    const files = make('velero.io/v1 PodVolumeBackup velero/x', {
      labels: { 'velero.io/backup-name': 'all' },
      annotations: { 'velero.io/pvc-name': 'a' },
      spec: { pod: { namespace: 'shop', name: 'web' } },
      status: { phase: 'Completed', message: 'volume was empty so no snapshot was taken' },
    });
    expect(await found(...disk('shop/a'), backup('all', [], {}), files)).toEqual([
      expect.stringMatching(/^warning: .*reports no data of claim a/),
    ]);
  });

  const source = (restic: JsonObject, logs: string) =>
    make('volsync.backube/v1alpha1 ReplicationSource shop/a', {
      spec: { sourcePVC: 'a', restic },
      status: { lastSyncTime: TODAY, latestMoverStatus: { result: 'Successful', logs } },
    });

  it('VolSync: its own claims are no data; a skipped run, or a repository beside the claim, is a warning', async () => {
    const good = source({}, 'snapshot 0ff74383 saved');
    expect(await found(...disk('shop/a'), good, ...disk('shop/cache', EBS, { owners: [good] }))).toEqual([]);
    const moverVolumes = [{ volumeSource: { persistentVolumeClaim: { claimName: 'repo' } } }];
    for (const one of [source({}, '== Directory is empty skipping backup ==='), source({ moverVolumes }, '')])
      expect(await found(...disk('shop/a'), one)).toEqual([expect.stringMatching(/^warning: /)]);
    // the doubt is also said beside a disk that has no copy at all
    expect(await found(...disk('shop/a'), ...disk('shop/repo'), source({ moverVolumes }, ''))).toEqual([
      expect.stringMatching(/^data: .*may be on claim repo/),
    ]);
  });

  it('snapshots of all disks of one instance are a copy of the whole database', async () => {
    const disks = ['pg-1', 'pg-1-wal', 'pg-2', 'pg-2-wal'].flatMap((name) =>
      disk(`shop/${name}`, EBS, { labels: { 'cnpg.io/cluster': 'pg', 'cnpg.io/instanceName': name.slice(0, 4) } }),
    );
    const of = (...names: string[]) =>
      names.map((name) =>
        make(`snapshot.storage.k8s.io/v1 VolumeSnapshotContent ${name}`, {
          spec: { driver: EBS, deletionPolicy: 'Retain', source: { volumeHandle: `pv-shop-${name}` } },
          status: { readyToUse: true, creationTime: Date.parse(TODAY) * 1e6 },
        }),
      );
    expect(await found(...disks, ...of('pg-2', 'pg-2-wal'))).toEqual([]);
    expect(await found(...disks, ...of('pg-2', 'pg-1-wal'))).toEqual([expect.stringMatching(/^data: /)]);
  });

  it.each(['VolumeSnapshotClass', 'VolumeSnapshotContent', 'ReplicationSource'])(
    'without the right to list %s, audit does not pass',
    async (kind) => {
      const kinds = [
        make('snapshot.storage.k8s.io/v1 VolumeSnapshotClass one'),
        content(EBS, 'Delete', '1'),
        source({}, ''),
      ];
      const objects = [...places, location, ...disk('shop/a'), ...kinds];
      const { unseen } = await audit(stillWorld({ objects, now: NOW, forbidden: [kind] }));
      expect(unseen).toEqual([expect.stringContaining('whether a backup has what would be lost')]);
    },
  );

  it('a claim that the next sync prunes is still named when its disk is kept', async () => {
    const resources = [listed('PersistentVolumeClaim', 'a', { requiresPruning: true, status: 'OutOfSync' })];
    const app = application({ spec: { syncPolicy: {} }, resources, sync: 'OutOfSync' });
    expect(await found(app, ...claimed('a', 'Retain'))).toEqual([
      expect.stringMatching(/^warning: One commit or sync/),
    ]);
  });
});

import { describe, expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed } from '../consequences/application.ts';
import { make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { backup, csi, disk, EBS, location, NOW, places, TODAY } from './backed-up.ts';

async function dangersIn(...objects: KubeObject[]): Promise<string[]> {
  const { weaknesses } = await audit(stillWorld({ objects: [...places, location, ...objects], now: NOW }));
  return weaknesses.filter(({ severity }) => severity === 'data').map(({ text }) => text);
}

it('says why a snapshot that somebody sees in the cluster does not count', async () => {
  const spec = { source: { persistentVolumeClaimName: 'a' } };
  const snapshot = make('snapshot.storage.k8s.io/v1 VolumeSnapshot shop/nightly', { spec });
  expect(await dangersIn(...disk('shop/a'), snapshot)).toEqual([expect.stringContaining('Its VolumeSnapshot counts')]);
  expect(await dangersIn(...disk('shop/a'))).toEqual([expect.not.stringContaining('VolumeSnapshot')]);
});

describe('a disk counts as copied only where the backup can have it', () => {
  const two = [...disk('shop/a'), ...disk('shop/b')];

  it.each(['efs.csi.aws.com', 'nfs', 'local'])('not a folder of a server: %s', async (source) => {
    const dangers = await dangersIn(...two, ...disk('shop/share', source), backup('all', ['*'], csi(3)));
    expect(dangers).toEqual([expect.stringContaining('1 of them has no known copy: share.')]);
  });

  it('not a disk whose driver has no VolumeSnapshotClass', async () => {
    const kind = { ...make('snapshot.storage.k8s.io/v1 VolumeSnapshotClass fast'), driver: 'fast.example.com' };
    const [fast, odd] = ['fast', 'odd'].map((name) => disk(`shop/${name}`, `${name}.example.com`));
    expect(await dangersIn(kind, ...(fast ?? []), backup('all', [], csi(1)))).toEqual([]);
    expect(await dangersIn(kind, ...(odd ?? []), backup('all', [], csi(1)))).toHaveLength(1);
  });

  it('none where one has failed, or where there are fewer copies than disks', async () => {
    expect(await dangersIn(...two, backup('all', [], csi(2)))).toEqual([]);
    expect(await dangersIn(...two, backup('all', [], csi(2, 3)))).toHaveLength(1);
    expect(await dangersIn(...two, backup('all', [], csi(1)))).toHaveLength(1);
    // Velero counts the same snapshot a second time, as an operation of its plugin
    expect(await dangersIn(...two, backup('all', [], { ...csi(1), backupItemOperationsCompleted: 1 }))).toHaveLength(1);
  });

  describe('snapshots of claims that were deleted since are counted too', () => {
    const failed = { labels: { 'velero.io/backup-name': 'all' }, status: { phase: 'Failed' } };

    it.each([
      make('velero.io/v1 PodVolumeBackup velero/x', {
        ...failed,
        annotations: { 'velero.io/pvc-name': 'a' },
        spec: { pod: { namespace: 'shop', name: 'web' } },
      }),
      make('velero.io/v2alpha1 DataUpload velero/x', { ...failed, spec: { sourceNamespace: 'shop', sourcePVC: 'a' } }),
    ])('so none counts for a disk whose $kind has failed', async (part) => {
      const dangers = await dangersIn(...two, backup('all', [], csi(2)), part);
      expect(dangers).toEqual([expect.stringMatching(/no known copy: a\..*has not copied claim a/)]);
    });

    it('so the count of a backup that has failed in part proves nothing', async () => {
      const objects = [...places, location, ...two, backup('all', [], { ...csi(2), phase: 'PartiallyFailed' })];
      const { weaknesses } = await audit(stillWorld({ objects, now: NOW }));
      expect(weaknesses).toMatchObject([
        { severity: 'warning', text: expect.stringContaining('failed in part') as string },
      ]);
    });
  });

  it.each(['PodVolumeBackup', 'DataUpload', 'BackupStorageLocation'])(
    'nothing is said to be absent, or safe, without the right to list %s',
    async (kind) => {
      const objects = [...places, location, ...two, backup('all', [], csi(kind === 'BackupStorageLocation' ? 2 : 0))];
      const { weaknesses, unseen } = await audit(stillWorld({ objects, now: NOW, forbidden: [kind] }));
      expect(weaknesses.filter(({ text }) => text.includes('no copy'))).toEqual([]);
      expect(unseen).toEqual([expect.stringContaining('you may not list')]);
    },
  );

  it('where the backup names it, whatever its driver', async () => {
    const labels = { 'velero.io/backup-name': 'all' };
    const files = make('velero.io/v1 PodVolumeBackup velero/x', {
      labels,
      annotations: { 'velero.io/pvc-name': 'share' },
      spec: { pod: { namespace: 'shop', name: 'web' } },
      status: { phase: 'Completed' },
    });
    const moved = make('velero.io/v2alpha1 DataUpload velero/y', {
      labels,
      spec: { sourcePVC: 'a', sourceNamespace: 'shop' },
      status: { phase: 'Completed' },
    });
    const share = disk('shop/share', 'efs.csi.aws.com');
    expect(await dangersIn(...share, files, backup('all', [], {}))).toEqual([]);
    const one = { backupItemOperationsCompleted: 1 };
    expect(await dangersIn(...disk('shop/a'), moved, backup('all', [], one))).toEqual([]);
    expect(await dangersIn(...two, moved, backup('all', [], one))).toEqual([
      expect.stringContaining('1 of them has no known copy: b.'),
    ]);
  });

  it('not one whose claim was made after the backup: it may have been on another disk then', async () => {
    const [claim, volume] = disk('shop/a') as [KubeObject, KubeObject];
    const again = { ...claim, metadata: { ...claim.metadata, creationTimestamp: '2026-11-20T08:00:00Z' } };
    expect(await dangersIn(again, volume, backup('all', [], csi(1)))).toHaveLength(1);
  });

  it('not one that is younger than the backup, unless Velero restored it; nor one that has run out', async () => {
    const [claim, volume] = disk('shop/a') as [KubeObject, KubeObject];
    const later = { ...volume, metadata: { ...volume.metadata, creationTimestamp: '2026-11-20T08:00:00Z' } };
    const restored = { ...later, metadata: { ...later.metadata, labels: { 'velero.io/restore-name': 'x' } } };
    expect(await dangersIn(claim, later, backup('all', [], csi(1)))).toEqual([
      expect.stringContaining('is older than'),
    ]);
    expect(await dangersIn(claim, restored, backup('all', [], csi(1)))).toEqual([]);
    // the next backup has it, as the last one has its neighbour
    const once = [claim, later, ...disk('shop/b'), backup('all', [], csi(1))];
    const daily = (spec: JsonObject) => make('velero.io/v1 Schedule velero/daily', { spec: { template: {}, ...spec } });
    const never: JsonObject[] = [
      { paused: true },
      { template: { includedNamespaces: ['wiki'] } },
      { template: { snapshotVolumes: false } },
    ];
    for (const schedules of [[], ...never.map((spec) => [daily(spec)])])
      expect(await dangersIn(...once, ...schedules)).toHaveLength(1);
    const neighbours = [...once, daily({})];
    expect(await dangersIn(...neighbours)).toEqual([]);
    expect((await audit(stillWorld({ objects: [...places, location, ...neighbours], now: NOW }))).young).toEqual(['shop/a']); // prettier-ignore
    expect(await dangersIn(claim, volume, backup('all', [], { ...csi(1), expiration: TODAY }))).toHaveLength(1);
  });
});

describe('a disk that the settings of the backup leave out has no copy, however many copies there are', () => {
  const labelled = (name: string, labels: Record<string, string>) => disk(`shop/${name}`, EBS, { labels });
  const [db, other] = [labelled('a', { app: 'db' }), labelled('b', {})];
  const selector = { matchLabels: { app: 'db' } };

  it.each<[string, JsonObject]>([
    ['by a label', { labelSelector: selector }],
    ['by one of several', { orLabelSelectors: [{ matchLabels: { app: 'web' } }, selector] }],
    ['by an expression', { labelSelector: { matchExpressions: [{ key: 'app', operator: 'In', values: ['db'] }] } }],
  ])('%s', async (_, spec) => {
    expect(await dangersIn(...db, ...other, backup('all', ['*'], csi(2), spec))).toEqual([
      expect.stringMatching(/has no known copy: b\. .*leaves claim b out/),
    ]);
    expect(await dangersIn(...db, backup('all', ['*'], csi(1), spec))).toEqual([]);
  });

  it.each<[string, JsonObject]>([
    ['by their kind', { excludedResources: ['persistentvolumeclaims'] }],
    ['because only other kinds are in it', { includedResources: ['deployments'] }],
  ])('all of them %s', async (_, spec) => {
    expect(await dangersIn(...db, backup('all', ['*'], csi(1), spec))).toEqual([
      expect.stringContaining('leaves claim a out'),
    ]);
  });

  it('by the label of Velero', async () => {
    const hidden = labelled('b', { 'velero.io/exclude-from-backup': 'true' });
    expect(await dangersIn(...db, ...hidden, backup('all', ['*'], csi(2)))).toEqual([
      expect.stringContaining('has no known copy: b.'),
    ]);
  });
});

describe('a backup counts only where it can be restored', () => {
  it.each([
    ['its storage location is gone', [], 'is gone'],
    [
      'one of the same name in another namespace',
      [{ ...location, metadata: { name: 'other', namespace: 'oadp' } }],
      'is gone',
    ],
    ['it cannot be reached', [{ ...location, metadata: { name: 'other', namespace: 'velero' }, status: { phase: 'Unavailable' } }], 'cannot be reached'], // prettier-ignore
  ])('%s', async (_what, locations, text) => {
    const copy = backup('all', [], csi(1), { storageLocation: 'other' });
    expect(await dangersIn(...disk('shop/a'), copy, ...locations)).toEqual([expect.stringContaining(text)]);
  });

  it.each([
    'http://minio.minio.svc:9000',
    'http://minio.minio.svc.cluster.local',
    'http://minio.minio:9000',
    'https://s3.example.com',
  ])('its storage runs in this cluster: %s', async (s3Url) => {
    const inside = make('velero.io/v1 BackupStorageLocation velero/default', { spec: { config: { s3Url } } });
    const ingress = make('networking.k8s.io/v1 Ingress minio/s3', { spec: { rules: [{ host: 's3.example.com' }] } });
    const objects = [...places, inside, ingress, ...disk('shop/a'), ...disk('minio/export'), backup('all', [], csi(2))];
    const { weaknesses } = await audit(stillWorld({ objects, now: NOW }));
    expect(weaknesses.map(({ id, severity }) => [id, severity])).toEqual([
      ['deletion minio', 'data'],
      [expect.stringMatching(/^circle backups /), 'warning'],
    ]);
  });
});

it('judges a namespace by the newest backup that has it whole', async () => {
  const short = backup('full', [], { ...csi(1), startTimestamp: '2026-11-20T11:00:00Z' });
  const disks = [...disk('shop/a'), ...disk('wiki/b')];
  expect(await dangersIn(...disks, short)).toHaveLength(2);
  expect(await dangersIn(...disks, short, backup('own', ['shop'], csi(1)))).toEqual([
    expect.stringContaining('Deleting namespace wiki'),
  ]);
});

describe('copies that others make', () => {
  const content = (deletionPolicy: string, readyToUse = true) =>
    make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent c', {
      spec: { deletionPolicy, source: { volumeHandle: 'pv-shop-a' } },
      status: { readyToUse, creationTime: Date.parse(TODAY) * 1e6 },
    });
  const database = { labels: { 'cnpg.io/cluster': 'ledger', 'cnpg.io/pvcRole': 'PG_DATA' } };
  const base = (method: string, cluster = 'ledger', endpointURL = 'https://s3.example.com') =>
    make('postgresql.cnpg.io/v1 Backup shop/nightly', {
      spec: { method, cluster: { name: cluster } },
      status: { phase: 'completed', startedAt: TODAY, endpointURL },
    });
  const sync = make('volsync.backube/v1alpha1 ReplicationSource shop/a', {
    spec: { sourcePVC: 'a' },
    status: { lastSyncTime: TODAY },
  });

  it.each([
    ['a snapshot that is kept', content('Retain'), true],
    ['a snapshot that goes with its namespace', content('Delete'), false],
    ['a snapshot that is not ready', content('Retain', false), false],
    ['the backup of its database', base('barmanObjectStore'), true],
    ['the backup of its database by snapshot, of which none is left', base('volumeSnapshot'), false],
    ['the backup of its database, in its own namespace', base('plugin', 'ledger', 'http://minio.shop.svc:9000'), false],
    ['the same, by the short name of a Service', base('barmanObjectStore', 'ledger', 'http://minio:9000'), false],
    ['the backup of another database', base('barmanObjectStore', 'other'), false],
    ['a replication', sync, true],
    ['a backup by Velero that failed in part, and not for this disk', backup('x', [], { phase: 'PartiallyFailed', errors: 1, ...csi(1) }), true], // prettier-ignore
    ['a backup by Velero that failed', backup('x', [], { phase: 'Failed', ...csi(1) }), false],
  ])('%s', async (_what, copy, isCopy) => {
    expect(await dangersIn(...disk('shop/a', EBS, database), copy)).toHaveLength(isCopy ? 0 : 1);
  });

  it.each([
    ['http://minio:9000', 1],
    ['https://s3.example.com', 0],
  ])('the backup of its database by a plugin, in an ObjectStore at %s', async (endpointURL, dangers) => {
    const store = make('barmancloud.cnpg.io/v1 ObjectStore shop/store', { spec: { configuration: { endpointURL } } });
    expect(await dangersIn(...disk('shop/a', EBS, database), base('plugin'), store)).toHaveLength(dangers);
  });
});

it('a file backup that names no claim is of an emptyDir, and no copy of a disk', async () => {
  const files = make('velero.io/v1 PodVolumeBackup velero/tmp', {
    labels: { 'velero.io/backup-name': 'all' },
    spec: { pod: { namespace: 'shop' }, volume: 'tmp' },
    status: { phase: 'Completed' },
  });
  expect(await dangersIn(...disk('shop/a'), backup('all', [], {}), files)).toEqual([
    expect.stringContaining('has no copy of any disk'),
  ]);
});

it.each([true, false])('a copied claim that waits for a sync with prune is a finding: %s', async (requiresPruning) => {
  const app = application({
    spec: { syncPolicy: {} },
    resources: [listed('PersistentVolumeClaim', 'a', { requiresPruning })],
  });
  const objects = [...places, location, app, ...disk('shop/a'), backup('all', [], csi(1))];
  const { weaknesses } = await audit(stillWorld({ objects }));
  expect(weaknesses.flatMap(({ by }) => by).some((one) => one.includes('at its next sync'))).toBe(requiresPruning);
});

describe('a copy that is none', () => {
  const LONGHORN = 'driver.longhorn.io';
  const withMeta = (object: KubeObject, more: object): KubeObject => ({
    ...object,
    metadata: { ...object.metadata, ...more },
  });

  it.each([
    [LONGHORN, 'snap', 1],
    [LONGHORN, 'bak', 0],
    ['zfs.csi.openebs.io', 'pool', 1],
    ['file.csi.azure.com', 'share', 1],
    ['rbd.csi.ceph.com', 'snap', 0],
  ])('a snapshot of %s of type %s, alone or by Velero: %i dangers', async (driver, type, count) => {
    const content = make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent c', {
      spec: { driver, deletionPolicy: 'Retain', source: { volumeHandle: 'pv-shop-a' } },
      status: { readyToUse: true, snapshotHandle: `${type}://a/1`, creationTime: Date.parse(TODAY) * 1e6 },
    });
    const kind = { ...make('snapshot.storage.k8s.io/v1 VolumeSnapshotClass one'), driver, parameters: { type } };
    expect(await dangersIn(...disk('shop/a', driver), content)).toHaveLength(count);
    expect(await dangersIn(...disk('shop/a', driver), kind, backup('all', [], csi(1)))).toHaveLength(count);
    expect(
      await dangersIn(...disk('shop/a', driver), kind, backup('all', [], csi(1), { snapshotMoveData: true })),
    ).toEqual([]);
  });

  it('a backup that another cluster may have made', async () => {
    const found = (spec: JsonObject = {}, labels = {}) =>
      withMeta(backup('found', [], { ...csi(1), completionTimestamp: TODAY }, spec), {
        creationTimestamp: NOW,
        labels,
      });
    const theirs = make('velero.io/v1 BackupStorageLocation velero/theirs', { spec: { accessMode: 'ReadOnly' } });
    const own = backup('own', ['wiki'], { startTimestamp: '2026-11-19T02:00:00Z' });
    const foreign = [expect.stringContaining('was probably made on another cluster')];
    expect(await dangersIn(...disk('shop/a'), theirs, found({ storageLocation: 'theirs' }))).toEqual(foreign);
    expect(await dangersIn(...disk('shop/a'), found({}, { 'velero.io/schedule-name': 'theirs' }))).toEqual(foreign);
    expect(await dangersIn(...disk('shop/a'), own, found())).toEqual(foreign);
    // Velero was installed anew, and has found its own backups
    expect(await dangersIn(...disk('shop/a'), found())).toEqual([]);
  });

  it('files of another claim of the same name', async () => {
    const files = make('velero.io/v1 PodVolumeBackup velero/x', {
      labels: { 'velero.io/backup-name': 'all', 'velero.io/pvc-uid': 'another' },
      annotations: { 'velero.io/pvc-name': 'a' },
      spec: { pod: { namespace: 'shop', name: 'web' } },
      status: { phase: 'Completed' },
    });
    expect(await dangersIn(...disk('shop/a'), files, backup('all', [], {}))).toHaveLength(1);
  });

  it('is not ruled out by the number of snapshots where a volume policy chooses the disks', async () => {
    const chosen = backup('all', [], csi(1), { resourcePolicy: { kind: 'configmap', name: 'skip' } });
    const { weaknesses } = await audit(
      stillWorld({ objects: [...places, location, ...disk('shop/a'), chosen], now: NOW }),
    );
    expect(weaknesses).toMatchObject([
      { severity: 'warning', text: expect.stringContaining('volume policy') as string },
    ]);
  });
});

it('counts no claim that an Application has on another cluster', async () => {
  const far = application({ spec: { destination: { server: 'https://eu.example', namespace: 'shop' } } });
  expect((await audit(stillWorld({ objects: [...places, far], now: NOW }))).looked).toEqual({
    namespaces: 3,
    claims: 0,
  });
});

it('says where an option of the Application may keep a claim, and counts no Kustomization for another cluster', async () => {
  const syncPolicy = { automated: { prune: true }, syncOptions: ['Prune=false'] };
  const app = application({ spec: { syncPolicy }, resources: [listed('PersistentVolumeClaim', 'a')] });
  const far = make('kustomize.toolkit.fluxcd.io/v1 Kustomization flux-system/far', {
    spec: { prune: true, kubeConfig: { secretRef: { name: 'far' } } },
    status: { inventory: { entries: [{ id: 'shop_a__PersistentVolumeClaim', v: 'v1' }] } },
  });
  const { weaknesses } = await audit(stillWorld({ objects: [...places, app, far, ...disk('shop/a')] }));
  expect(weaknesses[0]?.by).toEqual([expect.stringContaining('(not if your Argo CD reads Prune=false')]);
});

it('says that a disk goes where an Application deploys its volume too, and prunes that first', async () => {
  const resources = [
    { version: 'v1', kind: 'PersistentVolume', name: 'pv-shop-a' },
    listed('PersistentVolumeClaim', 'a'),
  ];
  const { weaknesses } = await audit(
    stillWorld({ objects: [...places, application({ resources }), ...disk('shop/a')] }),
  );
  expect(weaknesses).toMatchObject([{ id: 'deletion shop', by: [expect.stringContaining('prunes')] }]);
});

import { expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { backup, disk, EBS, location, NOW, places, TODAY } from './backed-up.ts';

const auditOf = (objects: KubeObject[], forbidden: string[] = []) =>
  audit(stillWorld({ objects: [...places, location, ...objects], now: NOW, forbidden }));
const dangersIn = async (...objects: KubeObject[]) =>
  (await auditOf(objects)).weaknesses.filter(({ severity }) => severity === 'data');

it.each([
  ['HelmRelease', 'helmreleases.helm.toolkit.fluxcd.io'],
  ['ApplicationSet', 'applicationsets.argoproj.io'],
])('names %s where it may not list that kind', async (kind, resource) => {
  expect((await auditOf(disk('shop/a'), [kind])).extra).toEqual([expect.stringContaining(resource)]);
});

it.each([
  ['db-1', 0],
  ['db-1-wal', 0],
  ['db-dumps', 1],
  ['uploads', 1],
])('the backup of a database, and claim %s with its label: %i dangers', async (name, count) => {
  const base = make('postgresql.cnpg.io/v1 Backup shop/nightly', {
    spec: { cluster: { name: 'db' } },
    status: { phase: 'completed', startedAt: TODAY },
  });
  expect(await dangersIn(base, ...disk(`shop/${name}`, EBS, { labels: { 'cnpg.io/cluster': 'db' } }))).toHaveLength(
    count,
  );
});

it('a copy that names a claim counts, although the selector of its backup does not fit the claim', async () => {
  const selecting = backup('all', ['shop'], {}, { labelSelector: { matchLabels: { app: 'web' } } });
  const files = make('velero.io/v1 PodVolumeBackup velero/all-a', {
    labels: { 'velero.io/backup-name': 'all' },
    annotations: { 'velero.io/pvc-name': 'a' },
    spec: { pod: { namespace: 'shop', name: 'web' } },
    status: { phase: 'Completed', snapshotID: 'abc' },
  });
  expect(await dangersIn(selecting, ...disk('shop/a'))).toHaveLength(1);
  expect(await dangersIn(selecting, files, ...disk('shop/a'))).toEqual([]);
});

it.each<[string, JsonObject, string[]]>([
  ['cache', { snapshotVolumes: false }, ['shop/a']],
  ['cache,data', { snapshotVolumes: false }, []],
  ['cache,data', {}, []],
])(
  'a young claim waits for the next file backup, unless its pod leaves it out: %s, %j',
  async (excludes, more, young) => {
    const spec = { includedNamespaces: ['shop'], ...more, defaultVolumesToFsBackup: true };
    const template = {
      metadata: { annotations: { 'backup.velero.io/backup-volumes-excludes': excludes } },
      spec: { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'a' } }] },
    };
    const late = disk('shop/a').map((one) => ({ ...one, metadata: { ...one.metadata, creationTimestamp: NOW } }));
    const objects = [
      ...late,
      backup('all', ['shop'], {}, spec),
      make('velero.io/v1 Schedule velero/all', { spec: { template: spec } }),
      make('apps/v1 Deployment shop/web', { spec: { template } }),
    ];
    expect((await auditOf(objects)).young).toEqual(young);
  },
);

it('the pod of a StatefulSet can keep the claim of a template out of file backups', async () => {
  const spec = { includedNamespaces: ['shop'], defaultVolumesToFsBackup: true };
  const template = { metadata: { annotations: { 'backup.velero.io/backup-volumes-excludes': 'data' } } };
  const objects = [
    ...disk('shop/data-db-0').map((one) => ({ ...one, metadata: { ...one.metadata, creationTimestamp: NOW } })),
    backup('all', ['shop'], {}, spec),
    make('velero.io/v1 Schedule velero/all', { spec: { template: spec } }),
    make('apps/v1 StatefulSet shop/db', { spec: { template, volumeClaimTemplates: [{ metadata: { name: 'data' } }] } }),
  ];
  expect((await auditOf(objects)).young).toEqual([]);
});

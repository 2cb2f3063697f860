import { expect, it } from 'vitest';
import { audit } from '../../src/audit/index.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { application, listed } from '../consequences/application.ts';
import { make } from '../consequences/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { backup, disk, EBS, location, NOW, places } from './backed-up.ts';

const auditOf = (...objects: KubeObject[]) =>
  audit(stillWorld({ objects: [...places, location, ...objects], now: NOW }));

it('a finding names no owner of claims in another namespace', async () => {
  const database = make('postgresql.cnpg.io/v1 Cluster shop/db');
  const plain = disk('wiki/pages');
  const all = application({
    resources: [
      listed('Cluster', 'db', { group: 'postgresql.cnpg.io' }),
      listed('PersistentVolumeClaim', 'pages', { namespace: 'wiki' }),
    ],
  });
  const { weaknesses } = await auditOf(all, database, ...disk('shop/db-1', EBS, { owners: [database] }), ...plain);
  const namesOwner = (id: string) =>
    weaknesses.find((one) => one.id === id)?.by.some((one) => one.includes('Cluster db'));
  expect([namesOwner('deletion shop'), namesOwner('deletion wiki')]).toEqual([true, false]);
});

it.each([
  ['Filesystem', ['shop/new'], []],
  ['Block', [], ['data']],
])('a new claim with volumeMode %s, where only files are backed up', async (volumeMode, young, severities) => {
  const template = { includedNamespaces: ['shop'], snapshotVolumes: false, defaultVolumesToFsBackup: true };
  const files = make('velero.io/v1 PodVolumeBackup velero/x', {
    labels: { 'velero.io/backup-name': 'last' },
    annotations: { 'velero.io/pvc-name': 'old' },
    spec: { pod: { namespace: 'shop', name: 'web' } },
    status: { phase: 'Completed' },
  });
  const fresh = disk('shop/new').map((one) => ({
    ...one,
    metadata: { ...one.metadata, creationTimestamp: NOW },
    spec: { ...(one['spec'] as object), volumeMode },
  }));
  const schedule = make('velero.io/v1 Schedule velero/daily', { spec: { template } });
  const found = await auditOf(...disk('shop/old'), ...fresh, backup('last', ['shop'], {}, template), files, schedule);
  const deletions = found.weaknesses.filter(({ id }) => id === 'deletion shop');
  expect([found.young, deletions.map(({ severity }) => severity)]).toEqual([young, severities]);
});

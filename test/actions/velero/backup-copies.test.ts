import { expect, it } from 'vitest';
import { veleroBackup } from '../../../src/actions/velero/backup.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { make } from '../../consequences/objects.ts';
import { claimObject, namespaceObject, pvObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const claim = claimObject({ name: 'files', volumeName: 'folder' });

async function effectOf(includedNamespaces: string[], status: object, ...more: KubeObject[]): Promise<string> {
  const backup = make('velero.io/v1 Backup velero/safety', {
    spec: { includedNamespaces },
    status: { phase: 'Completed', ...status },
  });
  const objects = [namespaceObject(), claim, backup, ...more];
  return (await planIn(veleroBackup, { namespace: 'shop', name: 'safety', includedNamespaces }, { objects })).effect;
}

it.each([
  ['the claim', { 'pvc-uid': claim.metadata.uid ?? '' }, 'satisfied'],
  ['an emptyDir', {}, 'blocked'],
])('the only copy in a backup has the files of %s', async (_, tags, effect) => {
  const part = make('velero.io/v1 PodVolumeBackup velero/part', { spec: { tags } });
  const labelled = { ...part, metadata: { ...part.metadata, labels: { 'velero.io/backup-name': 'safety' } } };
  expect(await effectOf(['shop'], {}, labelled)).toBe(effect);
});

it.each([
  [['*'], { volumeSnapshotsAttempted: 1 }, 'blocked'],
  [['*'], { volumeSnapshotsAttempted: 2 }, 'satisfied'],
  [['*'], { csiVolumeSnapshotsAttempted: 1 }, 'satisfied'],
  [['shop'], { volumeSnapshotsAttempted: 1 }, 'satisfied'],
])('beside a Released volume, a backup of %j with %j is %s', async (namespaces, status, effect) => {
  expect(await effectOf(namespaces, status, pvObject({ claim: 'blog/old' }))).toBe(effect);
});

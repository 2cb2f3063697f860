import { expect, it } from 'vitest';
import { veleroRestore } from '../../../src/actions/velero/restore.ts';
import { ec2Snapshot, ec2Volume, pvObject, velero } from '../../inventory/objects.ts';
import type { Still } from '../../inventory/still-world.ts';
import { guardsOf } from '../argocd/hub.ts';
import { planIn } from '../planning.ts';

const BEGAN = '2026-11-20T02:00:00Z';
const OF_BLOG = { 'kubernetes.io/created-for/pvc/namespace': 'blog', 'kubernetes.io/created-for/pvc/name': 'data' };
const input = { namespace: 'shop', volumes: 'restore-data', expect: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' }] }; // prettier-ignore

/** The backup has a snapshot of vol-0 with these tags. */
async function stops(includedNamespaces: string[], tags: Record<string, string>, more: Still): Promise<string[]> {
  const status = { phase: 'Completed', startTimestamp: BEGAN, completionTimestamp: '2026-11-20T02:01:00Z' };
  const objects = [
    velero('BackupStorageLocation', 'default', { status: { phase: 'Available' } }),
    velero('Backup', 'nightly', {
      spec: { includedNamespaces, storageLocation: 'default' },
      status: { ...status, volumeSnapshotsCompleted: 1, progress: { itemsBackedUp: 9 } },
    }),
    ...(more.objects ?? []),
  ];
  const own = ec2Snapshot('snap-0', 'vol-0', { startTime: BEGAN, tags: { ...tags, 'velero.io/backup': 'nightly' } });
  const world = { ...more, objects, snapshots: [own, ...(more.snapshots ?? [])] };
  const planned = await planIn(veleroRestore, input, world, { impactAt: '2026-11-20T10:00:00Z' });
  return planned.effect === 'changes'
    ? []
    : [
        guardsOf(planned)
          .map(({ name, object }) => `${name}:${object}`)
          .join(),
      ];
}

const left = (tags = {}): Still => ({ volumes: [ec2Volume('vol-0', { tags })] });
const takenAt = (startTime: string): Still => ({
  snapshots: [ec2Snapshot('snap-1', 'vol-0', { startTime, tags: {} })],
});

it.each<[string, string[], Record<string, string>, Still, string[]]>([
  ['has no tags, and is still there', ['shop'], {}, left(), ['survivor:vol-0']],
  ['has no tags, in a backup of all namespaces', [], {}, left(), ['survivor:vol-0']],
  ['has the tags of an earlier namespace', ['shop'], OF_BLOG, left(OF_BLOG), ['survivor:vol-0']],
  ['has the tags of a namespace that the backup lacks', ['shop', 'wiki'], OF_BLOG, left(OF_BLOG), ['survivor:vol-0']],
  ['is gone, and has a later snapshot', ['shop'], {}, takenAt('2026-11-20T09:00:00Z'), ['newer-snapshot:snap-1']],
  ['is gone, and has an earlier snapshot', ['shop'], {}, takenAt('2026-11-19T09:00:00Z'), []],
  ['is of another namespace of the backup', ['shop', 'blog'], OF_BLOG, left(OF_BLOG), []],
  [
    'is in use by another claim',
    [],
    {},
    { ...left(), objects: [pvObject({ claim: 'blog/data', phase: 'Bound' })] },
    [],
  ],
])('velero/restore, where the disk that the backup has copied %s', async (_, namespaces, tags, world, expected) => {
  expect(await stops(namespaces, tags, world)).toEqual(expected);
});

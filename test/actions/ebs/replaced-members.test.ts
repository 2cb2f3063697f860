import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { ec2VolumeFor, nodeObject } from '../../inventory/objects.ts';
import { blockedBecause, planIn } from '../planning.ts';

const copy = ec2VolumeFor('vol-copy', '', { snapshotId: 'snap-2', createTime: '2026-11-02T00:00:00Z', tags: {} });
const untagged = ec2VolumeFor('vol-2', '', { tags: {} });

/** Member db-1 has its disk. Only a snapshot has the name of db-2. */
function plan(instances: number, disks: readonly (typeof copy)[], choices = {}) {
  const cluster = {
    apiVersion: 'postgresql.cnpg.io/v1',
    kind: 'Cluster',
    metadata: { name: 'db' },
    spec: { instances },
  };
  const { tags } = ec2VolumeFor('vol-2', 'db-2');
  return planIn(
    ebsRestore,
    { namespace: 'shop', manifests: '/m' },
    {
      objects: [nodeObject()],
      volumes: [ec2VolumeFor('vol-1', 'db-1'), ...disks],
      files: [{ path: '/m/db.json', text: JSON.stringify(cluster) }],
      snapshots: [{ id: 'snap-2', volumeId: 'vol-2', state: 'completed', startTime: '2026-11-01T00:00:00Z', tags }],
    },
    { impactAt: '2026-11-20T10:00:00Z', choices },
  );
}

it.each([copy, untagged])('the snapshot of a missing member leads to $id, which has no tags', async (disk) => {
  expect(blockedBecause(await plan(2, [disk]))).toContain(`--choose shop/db-2=${disk.id}`);
});

it('the disk of an earlier member, which fills the count, does not hide it', async () => {
  expect(blockedBecause(await plan(1, [copy]))).toContain('--choose shop/db-2=vol-copy');
});

it('a member counts as replaced where only its snapshot is left', async () => {
  expect(await plan(2, [])).toMatchObject({ effect: 'satisfied' });
});

it.each([
  ['db-1', 'satisfied'],
  ['db-2', 'blocked'],
])('a person says that %s was the primary: %s', async (member, effect) => {
  expect(await plan(1, [copy], { 'shop/db': member })).toMatchObject({ effect });
});

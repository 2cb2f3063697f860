import { describe, expect, it } from 'vitest';
import { pvRebind } from '../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../src/actions/pv/rebuild.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { planIn } from '../actions/planning.ts';
import { make } from '../consequences/objects.ts';
import { namespaceObject, nodeObject, pvObject } from '../inventory/objects.ts';
import type { Ec2Volume } from '../inventory/still-world.ts';
import { AFTER, claim, disk, look, OWN_TAGS, readyPod, SINCE, volume, WELL, wrongIn } from './shop.ts';

const labels = { 'velero.io/backup-name': 'nightly' };
const status = { phase: 'Completed' };
const backupAt = (completionTimestamp = '2026-11-20T02:00:00Z') =>
  make('velero.io/v1 Backup velero/nightly', { status: { ...status, completionTimestamp } });
const entered = { ...volume, metadata: { ...volume.metadata, creationTimestamp: AFTER } };
const madeFor = (namespace: string, name: string) => ({
  'kubernetes.io/created-for/pvc/namespace': namespace,
  'kubernetes.io/created-for/pvc/name': name,
});

describe('a claim of which only files are left', () => {
  const files = (name: string) =>
    make('velero.io/v1 PodVolumeBackup velero/a', {
      labels,
      status,
      annotations: { 'velero.io/pvc-name': name },
      spec: { pod: { namespace: 'shop' } },
    });
  const upload = make('velero.io/v2alpha1 DataUpload velero/a', {
    labels,
    status,
    spec: { sourceNamespace: 'shop', sourcePVC: 'media' },
  });
  const found = async (objects: KubeObject[], givenUp: string[] = []) =>
    wrongIn(await look({ ...WELL, objects: [...(WELL.objects ?? []), ...objects] }, [], { givenUp }));

  it.each([files('media'), upload])('is missed by its $kind', async (copy) => {
    expect(await found([backupAt(), copy])).toEqual([
      expect.stringContaining('shop/media is not there. Backup nightly'),
    ]);
  });

  it('is not missed if it is back, is given up, or has no backup from the days before', async () => {
    expect(await found([backupAt(), files('data-db-0')])).toEqual([]);
    expect(await found([backupAt(), upload], ['shop/media'])).toEqual([]);
    for (const time of ['2026-10-01T00:00:00Z', AFTER]) expect(await found([backupAt(time), upload])).toEqual([]);
  });
});

describe('a disk that was filled through another claim', () => {
  it.each([
    ['velero', 'r-x7k2p', true],
    ['shop', 'prime-11111111-2222-3333-4444-555555555555', true],
    ['velero', 'data-minio', false],
    ['blog', 'r-x7k2p', false],
  ])('with the tags of %s/%s belongs to the claim of its volume: %s', async (namespace, name, isOwn) => {
    const volumes = [disk('vol-0', { tags: madeFor(namespace, name) })];
    expect(wrongIn(await look({ ...WELL, volumes })).length === 0).toBe(isOwn);
    const objects = [namespaceObject(), nodeObject(), pvObject({ claim: 'shop/files' })];
    const planned = await planIn(
      pvRebind,
      { namespace: 'shop', claims: ['files'] },
      { objects, volumes },
      { impactAt: SINCE },
    );
    expect(planned.effect).toBe(isOwn ? 'changes' : 'blocked');
  });

  it.each<[Partial<Ec2Volume>, boolean]>([
    [{}, true],
    [{ createTime: '2026-01-01T00:00:00Z' }, false],
    [{ sizeGiB: 1 }, false],
    [{ snapshotId: 'snap-of-a-backup' }, false],
  ])('with %j may have replaced the disk that has the tags: %s', async (facts, may) => {
    const moved = disk('vol-1', { tags: madeFor('velero', 'r-x7k2p'), createTime: '2026-06-01T00:00:00Z', ...facts });
    const volumes = [disk('vol-0', { tags: OWN_TAGS }), moved];
    const says = 'restored a claim to vol-1';
    expect(
      wrongIn(await look({ objects: [claim, entered], volumes }))
        .join('')
        .includes(says),
    ).toBe(may);
    const files = [{ path: '/runbooks/m/a.yaml', text: JSON.stringify(claim) }];
    const objects = [nodeObject(), { ...make('storage.k8s.io/v1 StorageClass gp3'), provisioner: 'ebs.csi.aws.com' }];
    const planned = await planIn(
      pvRebuild,
      { namespace: 'shop', manifests: 'm' },
      { objects, volumes, files },
      { impactAt: SINCE },
    );
    expect(JSON.stringify(planned).includes(says)).toBe(may);
  });
});

it.each([
  [{ csi: { driver: 'driver.longhorn.io', volumeHandle: 'a' } }, 0],
  [{ csi: undefined, nfs: { server: 'nas', path: '/new' } }, 1],
])('a dataSource on a new volume %j leaves %i doubts', async (source, count) => {
  const restored = {
    ...claim,
    metadata: { ...claim.metadata, labels: { ...labels, 'velero.io/restore-name': 'r' } },
    spec: { ...(claim['spec'] as object), volumeName: 'pvc-new', dataSource: { kind: 'VolumeSnapshot', name: 'a' } },
  };
  const made = {
    ...entered,
    metadata: { ...entered.metadata, name: 'pvc-new' },
    spec: { ...(volume['spec'] as object), ...source },
  };
  expect(wrongIn(await look({ objects: [restored, made, backupAt(), readyPod('db-0')] }))).toHaveLength(count);
});

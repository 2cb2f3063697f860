import { describe, expect, it } from 'vitest';
import { ebsDetach } from '../../../src/actions/ebs/detach.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { Override, Planned, Situation } from '../../../src/model/action.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2Snapshot, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import type { Still } from '../../inventory/still-world.ts';
import { blockedBecause, planIn } from '../planning.ts';

const impactAt = '2026-11-20T10:00:00Z';
const [SPRING, SUMMER, AUTUMN] = ['2026-03-01T00:00:00Z', '2026-07-01T00:00:00Z', '2026-10-01T00:00:00Z'];
const OLD = 'data-old-0';
const { tags } = ec2VolumeFor('vol-any', OLD);

function released(since = impactAt): KubeObject {
  const pv = pvObject({ name: 'pv-old', handle: 'vol-old', claim: `shop/${OLD}` });
  return { ...pv, status: { phase: 'Released', lastPhaseTransitionTime: since } };
}

const disk = ec2VolumeFor('vol-old', OLD, { createTime: SPRING });
const later = ec2VolumeFor('vol-later', OLD, { createTime: SUMMER });

function plan(still: Still, situation: Partial<Situation> = {}): Promise<Planned> {
  const objects = [namespaceObject(), nodeObject(), ...(still.objects ?? [released()])];
  const world = { volumes: [disk], ...still, objects };
  return planIn(pvRebind, { namespace: 'shop', claims: ['data-new-0'] }, world, { impactAt, ...situation });
}

const offers = async (still: Still): Promise<string[]> =>
  blockedBecause(await plan(still))
    .split('\n')
    .filter((line) => line.startsWith('if it was called'));

const choosing = { choices: { 'shop/data-new-0': 'pv-old' } };

describe.each<[string, Still, string]>([
  [
    'had a later disk',
    { objects: [released('2026-11-20T09:50:00Z')], volumes: [disk, later] },
    'vol-later is a later volume',
  ],
  [
    'left a snapshot of a later disk',
    {
      objects: [released('2026-11-20T09:50:00Z')],
      snapshots: [ec2Snapshot('snap-1', 'vol-gone', { startTime: AUTUMN, tags })],
    },
    'snap-1 is of another disk',
  ],
  ['let go of it long ago', { objects: [released(SUMMER)] }, 'no claim since 2026-07-01'],
  [
    'may have moved to a copy',
    {
      objects: [released('2026-11-20T09:50:00Z')],
      volumes: [disk, { ...later, id: 'vol-copy', snapshotId: 'snap-1', tags: {} }],
      snapshots: [ec2Snapshot('snap-1', 'vol-old', { startTime: SUMMER, tags })],
    },
    'copied to vol-copy',
  ],
])('the volume of an earlier name that %s', (_, still, doubt) => {
  it('is offered with that doubt', async () => {
    expect(await offers(still)).toContainEqual(expect.stringMatching(new RegExp(`BUT .*${doubt}.*=pv-old$`)));
  });

  it('goes to the claim only after an override', async () => {
    const planned = await plan(still, choosing);
    expect(blockedBecause(planned)).toContain(doubt);
    const [guard] = planned.effect === 'blocked' ? (planned.guards ?? []) : [];
    const overrides = [{ guard: 'outdated:shop/data-new-0', evidence: guard?.evidence }] as Override[];
    expect((await plan(still, { ...choosing, overrides })).effect).toBe('changes');
  });
});

it('the only volume of an earlier name needs no override', async () => {
  expect((await plan({}, choosing)).effect).toBe('changes');
});

it('the snapshots that a run has just taken cast no doubt on the latest disk', async () => {
  const snapshots = [disk, later].map(({ id }) => ec2Snapshot(`snap-${id}`, id, { tags }));
  const [first] = await offers({ objects: [], volumes: [disk, later], snapshots });
  expect(first).toMatch(/\(made 2026-07-01T00:00Z\): --choose shop\/data-new-0=vol-later$/);
});

it('a volume whose disk is gone is not offered, and its newest snapshot is', async () => {
  const snapshots = [SUMMER, AUTUMN].map((startTime, at) => ec2Snapshot(`snap-${at}`, 'vol-old', { startTime, tags }));
  expect(await offers({ volumes: [], snapshots })).toEqual([expect.stringMatching(/snapshot is left.*=snap-1$/)]);
});

it('the log of a pod is not offered for its data, where only the log has a PersistentVolume', async () => {
  const objects = [pvObject({ name: 'pv-wal', handle: 'vol-wal', claim: 'shop/wal-old-0' })];
  const volumes = [disk, ec2VolumeFor('vol-wal', 'wal-old-0', { createTime: SPRING })];
  expect(await offers({ objects, volumes })).toEqual([expect.stringMatching(/=vol-old$/)]);
});

it('ebs/detach takes a copy beside the disk of its claim from a stopped machine only once it is chosen', async () => {
  const ours = { KubernetesCluster: 'prod' };
  const attachments = [{ instance: 'i-1', state: 'attached' }];
  const volumes = [
    ec2VolumeFor('vol-0', 'db', {}, ours),
    ec2VolumeFor('vol-copy', 'db', { snapshotId: 'snap-1', attachments }, ours),
  ];
  const world = { objects: [pvObject({ claim: 'shop/db', handle: 'vol-0' })], volumes, machines: { 'i-1': 'stopped' } };
  const effect = async (choices = {}) =>
    (
      await planIn(ebsDetach, { namespace: 'shop' }, world, {
        choices,
        cluster: { uid: 'u', servers: [], hasArgocd: true, lost: ['prod'] },
      })
    ).effect;
  expect([await effect(), await effect({ 'shop/db': 'vol-copy' })]).toEqual(['satisfied', 'changes']);
});

it('the volume that was in use at the incident comes before a younger disk, and needs no override', async () => {
  expect(await offers({ volumes: [disk, later] })).toEqual([
    expect.not.stringContaining('BUT'),
    expect.stringMatching(/BUT vol-old was in use when the disaster began.*=vol-later$/),
  ]);
  expect((await plan({ volumes: [disk, later] }, choosing)).effect).toBe('changes');
});

it('a volume of another driver that was made after the incident start is in doubt, and the old one is not', async () => {
  const of = (name: string, creationTimestamp: string): KubeObject => {
    const pv = pvObject({ name, handle: name, driver: 'driver.longhorn.io', claim: `shop/${OLD}`, uid: name });
    return { ...pv, metadata: { ...pv.metadata, creationTimestamp } };
  };
  expect(await offers({ objects: [of('pv-new', '2026-11-20T10:30:00Z'), of('pv-old', SPRING)], volumes: [] })).toEqual([
    expect.stringMatching(/Z\): --choose \S+=pv-old$/),
    expect.stringMatching(/BUT it was made after the incident start.*=pv-new$/),
  ]);
});

it('each disk that is gone is offered by its newest snapshot, also one from after the incident start', async () => {
  const snapshots = [
    ec2Snapshot('snap-a1', 'vol-a', { startTime: SUMMER, tags }),
    ec2Snapshot('snap-a2', 'vol-a', { startTime: '2026-11-20T10:05:00Z', tags }),
    ec2Snapshot('snap-b', 'vol-b', { startTime: AUTUMN, tags }),
  ];
  expect(await offers({ objects: [], volumes: [], snapshots })).toEqual([
    expect.stringMatching(/BUT snapshots of 2 disks.*=snap-a2$/),
    expect.stringMatching(/BUT snapshots of 2 disks.*=snap-b$/),
  ]);
});

it('a name without a number is offered beside a member of another set, which is said to be in use', async () => {
  const objects = [
    pvObject({ name: 'pv-plain', handle: 'vol-plain', claim: 'shop/new' }),
    pvObject({ name: 'pv-redis', handle: 'vol-redis', claim: 'shop/data-redis-0', phase: 'Bound' }),
  ];
  const volumes = [ec2VolumeFor('vol-plain', 'new'), ec2VolumeFor('vol-redis', 'data-redis-0')];
  const all = (await offers({ objects, volumes })).join('\n');
  expect(all).toMatch(/=pv-plain/);
  expect(all).toMatch(/may be in use.*=pv-redis/);
});

it('pv/rebuild makes no volume of an outdated disk: a claim that is Pending would take it at once', async () => {
  const spec = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'gp3',
    resources: { requests: { storage: '10Gi' } },
  };
  const text = JSON.stringify({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data-new-0' },
    spec,
  });
  const gp3 = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'gp3' },
    provisioner: 'ebs.csi.aws.com',
  };
  const world = {
    objects: [namespaceObject(), nodeObject(), gp3],
    volumes: [disk, later],
    files: [{ path: '/m/a.yaml', text }],
  };
  const choices = { 'shop/data-new-0': 'vol-old' };
  const planned = await planIn(pvRebuild, { namespace: 'shop', manifests: '/m' }, world, { impactAt, choices });
  expect(blockedBecause(planned)).toMatch(/vol-later is a later volume.*--choose shop\/data-new-0=vol-later/s);
});

it('a copy from after the incident start comes after its original, which has no doubt', async () => {
  const copy = { ...later, id: 'vol-copy', createTime: '2026-11-20T11:00:00Z', snapshotId: 'snap-1' };
  const snapshots = [ec2Snapshot('snap-1', 'vol-old', { startTime: AUTUMN, tags })];
  expect(await offers({ objects: [], volumes: [disk, copy], snapshots })).toEqual([
    expect.stringMatching(/Z\): --choose \S+=vol-old$/),
    expect.stringMatching(/BUT it was made after the incident start.*=vol-copy$/),
  ]);
});

it('the snapshot of an earlier disk comes after the volume that was in use', async () => {
  expect(await offers({ snapshots: [ec2Snapshot('snap-1', 'vol-gone', { startTime: SUMMER, tags })] })).toEqual([
    expect.stringMatching(/Z\): --choose \S+=pv-old$/),
    expect.stringMatching(/BUT vol-old of that claim is still there.*=snap-1$/),
  ]);
});

it('disks of two clusters are not told apart by their age', async () => {
  const volumes = [
    ec2VolumeFor('vol-prod', OLD, { createTime: SPRING }, { KubernetesCluster: 'prod' }),
    ec2VolumeFor('vol-staging', OLD, { createTime: SUMMER }, { KubernetesCluster: 'staging' }),
  ];
  const doubted: unknown = expect.stringContaining('BUT several clusters');
  expect(await offers({ objects: [], volumes })).toEqual([doubted, doubted]);
});

it('of earlier names that differ only in a time stamp, the newest disk is offered first', async () => {
  const volumes = [SPRING, AUTUMN, SUMMER].map((createTime, at) =>
    ec2VolumeFor(`vol-${at}`, `gate-${createTime.slice(0, 10).replaceAll('-', '')}`, { createTime }),
  );
  const world = { objects: [namespaceObject(), nodeObject()], volumes };
  const planned = await planIn(pvRebind, { namespace: 'shop', claims: ['gate-20260330'] }, world, { impactAt });
  expect(blockedBecause(planned).match(/gate-\d+(?= before)/g)).toEqual(['gate-20261001', 'gate-20260701']);
});

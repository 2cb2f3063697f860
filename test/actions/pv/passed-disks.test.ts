import { describe, expect, it } from 'vitest';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { claimsIn } from '../../../src/actions/pv/expected-claims.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { Planned, Situation } from '../../../src/model/action.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2Snapshot, ec2Volume, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import type { Ec2Volume, Still } from '../../inventory/still-world.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const CLAIM = 'data-kafka-0';
const LOST = {
  impactAt: '2026-11-20T10:00:00Z',
  cluster: { uid: 'u', servers: [], hasArgocd: false, lost: ['prod-1'] },
};
const LATE = { createTime: '2026-11-20T11:00:00Z' };
const IN_USE = { state: 'in-use', attachments: [{ instance: 'i-77', state: 'attached' }] };

const disk = (id: string, cluster: string, more: Partial<Ec2Volume> = {}) =>
  ec2VolumeFor(id, CLAIM, more, cluster === '' ? {} : { KubernetesCluster: cluster });
const dumpOf = (handle: string, claim = `shop/${CLAIM}`) =>
  pvObject({ name: `pv-${handle}`, handle, claim, phase: 'Bound' });

function worldOf(volumes: readonly Ec2Volume[], dumps: readonly KubeObject[] = []) {
  const spec = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'gp3',
    resources: { requests: { storage: '10Gi' } },
  };
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: CLAIM }, spec };
  const gp3 = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'gp3' },
    provisioner: 'ebs.csi.aws.com',
  };
  const text = [claim, ...dumps].map((one) => JSON.stringify(one)).join('\n---\n');
  return { objects: [nodeObject(), gp3], volumes, files: [{ path: '/runbooks/m/a.yaml', text }] };
}

const INPUT = { namespace: 'shop', manifests: 'm' };
const rebuilt = (world: Still, more: Partial<Situation> = {}) => planIn(pvRebuild, INPUT, world, { ...LOST, ...more });
const lossIn = (planned: Planned): string => ('lost' in planned && planned.lost) || '';

describe('a disk that was made for the claim after the incident start', () => {
  const ofLost = worldOf([disk('vol-0', 'prod-1'), disk('vol-1', 'prod-1', LATE)]);

  it('is asked about where the lost cluster has made it', async () => {
    expect(blockedBecause(await rebuilt(ofLost))).toContain('cluster prod-1 has made vol-1');
  });

  it('is named as a loss once a person has chosen the old one', async () => {
    const planned = await rebuilt(ofLost, { choices: { [`shop/${CLAIM}`]: 'vol-0' } });
    expect([planned.effect, lossIn(planned)]).toEqual(['changes', expect.stringMatching(/^vol-1 .* is not used/)]);
  });

  it.each(['prod-1', ''])(
    'is neither asked about nor called unused where a dump gives it to the claim (%j)',
    async (cluster) => {
      const planned = await rebuilt(worldOf([disk('vol-1', cluster, LATE)], [dumpOf('vol-1')]));
      expect([planned.effect, lossIn(planned)]).toEqual(['changes', '']);
    },
  );

  it('is named as a loss where nothing tells who has made it', async () => {
    expect(lossIn(await rebuilt(worldOf([disk('vol-0', 'prod-1'), disk('vol-1', '', LATE)])))).toContain('vol-1');
  });
});

it('names a newer, unused disk that another cluster has made for the claim', async () => {
  const world = worldOf([disk('vol-0', 'prod-1', { createTime: '2025-01-01T00:00:00.000Z' }), disk('vol-1', 'prod-2')]);
  expect(lossIn(await rebuilt(world))).toMatch(/^The newer disk vol-1 .* run with --lost-cluster prod-2$/);
});

describe('a disk with the tag of an earlier cluster', () => {
  const older = { createTime: '2025-01-01T00:00:00.000Z' };
  const both = [disk('vol-0', 'prod-0', older), disk('vol-1', 'prod-1')];

  it('is asked about, and gets a snapshot, where the manifests name it', async () => {
    const world = worldOf(both, [dumpOf('vol-0')]);
    expect(blockedBecause(await rebuilt(world))).toContain('the manifests give claim shop/data-kafka-0 the disk vol-0');
    const snapshots = changesIn(await planIn(ebsSnapshot, INPUT, world, LOST));
    expect(snapshots.map(({ object }) => object.name).toSorted()).toEqual(['vol-0', 'vol-1']);
  });

  const takenBy = (...steps: readonly string[]) => ({
    ...worldOf(both),
    snapshots: steps.map((step, at) => ec2Snapshot(`snap-${at}`, `vol-${at}`, { tags: { 'drctl/step': step } })),
  });

  it('is asked about where an earlier recovery had both disks of the claim, until a person chooses', async () => {
    const world = takenBy('second/snapshot', 'second/snapshot');
    expect(await rebuilt(world)).toMatchObject({
      because: expect.stringContaining('had two disks in an earlier recovery: vol-0 of cluster prod-0'),
      next: [expect.stringContaining(`--lost-cluster prod-0 --choose shop/${CLAIM}=vol-0`), expect.anything()],
    });
    expect((await rebuilt(world, { choices: { [`shop/${CLAIM}`]: 'vol-1' } })).effect).toBe('changes');
  });

  it('is not asked about where the snapshots of one step are months apart', async () => {
    const snapshots = [ec2Snapshot('snap-0', 'vol-0', { startTime: older.createTime }), ec2Snapshot('snap-1', 'vol-1')];
    expect((await rebuilt({ ...worldOf(both), snapshots })).effect).toBe('changes');
  });

  it('is not asked about where each cluster has taken snapshots of its own disk', async () => {
    expect((await rebuilt(takenBy('staging/snapshot', 'prod/snapshot'))).effect).toBe('changes');
  });

  it('is named where it is older and unused, and not where a machine has it', async () => {
    expect(lossIn(await rebuilt(worldOf(both)))).toContain('--lost-cluster prod-1 --lost-cluster prod-0');
    expect(lossIn(await rebuilt(worldOf([...both, disk('vol-2', 'prod-0', older)])))).toContain('and 1 more');
    const staging = disk('vol-0', 'staging', { ...older, ...IN_USE });
    expect(lossIn(await rebuilt(worldOf([staging, disk('vol-1', 'prod-1')])))).toBe('');
  });
});

it.each([
  ['only its cluster tag', { KubernetesCluster: 'prod-1' }, [], 'blocked'],
  ['only a dump', {}, [dumpOf('vol-7', 'billing/books')], 'blocked'],
  ['nothing', {}, [], 'changes'],
])('a running machine has a disk that %s ties to the lost cluster', async (_, tags, dumps, effect) => {
  const world = worldOf([disk('vol-0', 'prod-1'), ec2Volume('vol-7', { ...IN_USE, tags })], dumps);
  expect((await rebuilt(world)).effect).toBe(effect);
});

it('the dumped claim of a generic ephemeral volume is left to its pod', () => {
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'db-0', uid: 'u' }];
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'db-0-tmp', ownerReferences } };
  expect(claimsIn(claim, 'shop')).toEqual([]);
});

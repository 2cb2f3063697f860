import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const IMPACT = { impactAt: '2026-11-20T10:00:00Z' };
const old = pvObject({ name: 'pv-0', claim: 'shop/uploads', handle: 'vol-0' });
const plan = (objects: readonly KubeObject[], from: Record<string, string> = { files: 'shop/uploads' }) => {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'store' } };
  const still = { objects: [nodeObject(), namespace, ...objects], volumes: [ec2VolumeFor('vol-0', 'uploads')] };
  return planIn(pvRebind, { namespace: 'store', claims: ['files'], from }, still, IMPACT);
};

it('gives a claim the volume of its earlier name, after a note on that volume', async () => {
  expect(changesIn(await plan([old])).map(({ after }) => after)).toMatchObject([
    { metadata: { annotations: { 'drctl/moved-from': 'shop/uploads' } } },
    { spec: { claimRef: { namespace: 'store', name: 'files' } } },
    { spec: { volumeName: 'pv-0' } },
  ]);
});

const since = { ...old, metadata: { ...old.metadata, creationTimestamp: '2026-11-20T11:00:00Z' } };

it.each<[string, KubeObject[], RegExp]>([
  [
    'has no volume, though the new one has',
    [pvObject({ claim: 'store/files', handle: 'vol-0' })],
    /but no PersistentVolume/,
  ],
  ['has only one from after the incident start', [since], /but no PersistentVolume from before/],
  ['has two', [old, pvObject({ name: 'pv-1', claim: 'shop/uploads', handle: 'vol-1' })], /but 2 PersistentVolumes/],
  [
    'is still in use',
    [pvObject({ claim: 'shop/uploads', handle: 'vol-0', phase: 'Bound' }), claimObject({ name: 'uploads' })],
    /shop\/uploads/,
  ],
  [
    'was given up long ago',
    [pvObject({ claim: 'shop/uploads', phaseSince: '2026-10-01T00:00:00Z' })],
    /has not been in use/,
  ],
  [
    'would displace a volume of the new one',
    [old, pvObject({ name: 'pv-1', claim: 'store/files', handle: 'vol-1' })],
    /of its own/,
  ],
])('stops where the earlier name %s', async (_what, objects, because) => {
  expect(blockedBecause(await plan(objects))).toMatch(because);
});

it('stops at a slip in the name of the new claim', async () => {
  expect(blockedBecause(await plan([old], { flies: 'shop/uploads' }))).toContain('"from" names flies');
});

it('stops where a disk without a PersistentVolume, or a snapshot of another disk, has the tags of the earlier name', async () => {
  const [own, other] = [ec2VolumeFor('vol-0', 'uploads'), ec2VolumeFor('vol-1', 'uploads')];
  const snapshot = {
    id: 'snap-1',
    volumeId: 'vol-1',
    state: 'completed',
    startTime: '2026-11-19T00:00:00Z',
    tags: other.tags,
  };
  const input = { namespace: 'store', claims: ['files'], from: { files: 'shop/uploads' } };
  for (const still of [{ volumes: [own, other] }, { volumes: [own], snapshots: [snapshot] }])
    expect(blockedBecause(await planIn(pvRebind, input, { objects: [nodeObject(), old], ...still }, IMPACT))).toContain(
      'may have later data',
    );
});

it('asks where the volume that was moved once is unused, and the claim has had another one since', async () => {
  const released = pvObject({ claim: 'store/files', handle: 'vol-0', phaseSince: '2026-10-01T00:00:00Z' });
  const moved = {
    ...released,
    metadata: { ...released.metadata, annotations: { 'drctl/moved-from': 'shop/uploads' } },
  };
  const later = pvObject({ name: 'pv-1', claim: 'store/files', handle: 'vol-1' });
  expect(blockedBecause(await plan([moved, later]))).toContain('a volume of its own: pv-1');
});

it('names the disk of the earlier name before a new volume, which it marks', async () => {
  const made = pvObject({ name: 'pv-new', claim: 'store/files', handle: 'vol-new' });
  const fresh = { ...made, metadata: { ...made.metadata, creationTimestamp: '2026-11-20T11:00:00Z' } };
  expect(blockedBecause(await plan([fresh]))).toMatch(/store\/files=vol-0[^]*pv-new \(made .*NEW/);
});

it.each(['pv-0', 'vol-0'])('needs no override where a person chooses %s of the earlier name', async (files) => {
  const still = {
    objects: [nodeObject(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'store' } }, since],
    volumes: [ec2VolumeFor('vol-0', 'uploads')],
  };
  const input = { namespace: 'store', claims: ['files'], from: { files: 'shop/uploads' }, choose: { files } };
  expect(changesIn(await planIn(pvRebind, input, still, IMPACT)).at(-1)?.after).toMatchObject({
    spec: { volumeName: 'pv-0' },
  });
});

it('offers each disk of the earlier name with its age and its cluster', async () => {
  const own = ec2VolumeFor('vol-0', 'uploads');
  const other = {
    ...own,
    id: 'vol-1',
    createTime: '2026-11-21T00:00:00Z',
    tags: { ...own.tags, KubernetesCluster: 'staging' },
  };
  const input = { namespace: 'store', claims: ['files'], from: { files: 'shop/uploads' } };
  const said = blockedBecause(await planIn(pvRebind, input, { volumes: [own, other] }, IMPACT));
  expect(said).toContain('Z; cluster not known)');
  expect(said).toContain('(made 2026-11-21T00:00Z, NEW, and perhaps empty; cluster staging)');
});

it.each([
  ['a later disk that is gone', '2026-11-19T00:00:00Z', {}, true],
  ['a disk from before the chosen one', '2020-01-01T00:00:00Z', {}, false],
  ['a disk of another cluster', '2026-11-19T00:00:00Z', { KubernetesCluster: 'staging' }, false],
])('offers the snapshot of %s; after a choice, it is named as lost: %s %j %s', async (_, startTime, more, isNamed) => {
  const disk = ec2VolumeFor('vol-0', 'uploads');
  const own = { ...disk, tags: { ...disk.tags, KubernetesCluster: 'prod' } };
  const idle = pvObject({ name: 'pv-0', claim: 'shop/uploads', handle: 'vol-0', phaseSince: '2026-10-01T00:00:00Z' });
  const still = {
    objects: [nodeObject(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'store' } }, idle],
    volumes: [own],
    snapshots: [{ id: 'snap-1', volumeId: 'vol-1', state: 'completed', startTime, tags: { ...own.tags, ...more } }],
  };
  const input = { namespace: 'store', claims: ['files'], from: { files: 'shop/uploads' } };
  expect(blockedBecause(await planIn(pvRebind, input, still, IMPACT))).toMatch(
    /snap-1 .* is a snapshot of the earlier/,
  );
  const chosen = await planIn(pvRebind, { ...input, choose: { files: 'pv-0' } }, still, IMPACT);
  expect(chosen.effect).toBe('changes');
  expect(/"lost":"snap-1 .*may have later data than pv-0/.test(JSON.stringify(chosen))).toBe(isNamed);
});

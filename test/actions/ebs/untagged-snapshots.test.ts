import { expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { guardLabel, type Override } from '../../../src/model/action.ts';
import { LAST_APPLIED } from '../../../src/inventory/deployed.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, ec2Volume, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import type { Still } from '../../inventory/still-world.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const apiVersion = 'snapshot.storage.k8s.io/v1';
const taken = (uid: string): KubeObject => ({
  apiVersion,
  kind: 'VolumeSnapshot',
  metadata: { name: 'nightly', namespace: 'shop', uid },
  spec: { source: { persistentVolumeClaimName: 'db' } },
});
const content = (namespace = 'shop'): KubeObject => ({
  apiVersion,
  kind: 'VolumeSnapshotContent',
  metadata: { name: 'content-1' },
  spec: { volumeSnapshotRef: { namespace, name: 'nightly', uid: 'u-1' } },
  status: { snapshotHandle: 'snap-1' },
});
const OF_LOGS = { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': 'logs' };
const CHOSEN = { 'shop/db': 'snap-1' };

it.each<[string, KubeObject[], Record<string, string>, Record<string, string>, number]>([
  ['that a person has chosen', [], CHOSEN, {}, 1],
  ['that a VolumeSnapshot ties to the claim', [taken('u-1'), content()], {}, {}, 1],
  ['that nothing ties to it', [content()], {}, {}, 0],
  ['of an earlier VolumeSnapshot of that name', [taken('u-2'), content()], {}, {}, 0],
  ['of a VolumeSnapshot in another namespace', [taken('u-1'), content('staging')], {}, {}, 0],
  ['that is chosen, and has the tags of another claim', [], CHOSEN, OF_LOGS, 0],
])('a snapshot %s', async (_what, objects, choices, tags, disks) => {
  const snapshots = [
    { id: 'snap-1', volumeId: 'vol-gone', state: 'completed', startTime: '2026-11-20T03:00:00Z', tags },
  ];
  const still = { objects: [nodeObject(), ...objects], snapshots };
  const planned = await planIn(ebsRestore, { namespace: 'shop', claims: ['db'] }, still, {
    impactAt: '2026-11-20T10:00:00Z',
    choices,
  });
  expect(planned.effect === 'changes' ? changesIn(planned) : []).toHaveLength(disks);
});

const snapshot = (id: string, day: number, tags = {}) => ({
  id,
  volumeId: 'vol-9',
  state: 'completed',
  startTime: `2026-11-${day}T03:00:00Z`,
  tags,
});
const plan = (still: Still, choices = {}, overrides: Override[] = []) =>
  planIn(
    ebsRestore,
    { namespace: 'shop', claims: ['db'] },
    { objects: [nodeObject(), taken('u-1'), content()], ...still },
    { impactAt: '2026-11-20T10:00:00Z', choices, overrides },
  );

it('takes the newest snapshot of the disk that a VolumeSnapshot leads to', async () => {
  const planned = await plan({ snapshots: [snapshot('snap-1', 18), snapshot('snap-2', 19)] });
  expect(changesIn(planned)).toMatchObject([{ body: { snapshotId: 'snap-2' } }]);
});

it('asks where that disk is still there', async () => {
  const planned = await plan({ snapshots: [snapshot('snap-1', 18)], volumes: [ec2Volume('vol-9', { tags: {} })] });
  expect(blockedBecause(planned)).toContain('--choose shop/db=vol-9');
});

it('takes no other snapshot in the place of a chosen one that is not there', async () => {
  expect((await plan({ snapshots: [snapshot('snap-1', 18)] }, { 'shop/db': 'snap-7' })).effect).toBe('satisfied');
});

it('stops where it may not list VolumeSnapshots, until a person overrides that or chooses', async () => {
  const tags = { ...OF_LOGS, 'kubernetes.io/created-for/pvc/name': 'db' };
  const still = { snapshots: [snapshot('snap-1', 18, tags)], forbidden: ['VolumeSnapshotContent'] };
  const planned = await plan(still);
  expect(blockedBecause(planned)).toContain('may have the newest data of shop/db');
  const overrides = (planned.effect === 'blocked' ? (planned.guards ?? []) : []).map((guard) => ({
    guard: guardLabel(guard),
    evidence: guard.evidence,
  }));
  expect(changesIn(await plan(still, {}, overrides))).toHaveLength(1);
  expect(changesIn(await plan(still, CHOSEN))).toHaveLength(1);
});

const OF_DB = { ...OF_LOGS, 'kubernetes.io/created-for/pvc/name': 'db' };

it.each([
  ['it was taken of', ec2Volume('vol-9', { tags: {} }), '--choose shop/db=vol-9'],
  [
    'was made from it',
    ec2Volume('vol-2', { tags: {}, state: 'available', snapshotId: 'snap-1' }),
    '--choose shop/db=vol-2',
  ],
])('a snapshot with tags is not used while a disk without them is there that %s', async (_what, disk, said) => {
  const still = { objects: [nodeObject()], snapshots: [snapshot('snap-1', 18, OF_DB)], volumes: [disk] };
  expect(blockedBecause(await plan(still))).toContain(said);
});

it('offers the snapshots whose VolumeSnapshots went with the namespace', async () => {
  const planned = await plan({ objects: [nodeObject(), content()], snapshots: [snapshot('snap-1', 18)] });
  expect(blockedBecause(planned)).toContain('--choose shop/db=snap-1');
});

const LATER = '2026-11-20T10:30:00Z';
const claimMade = (annotations: Record<string, string>): KubeObject => {
  const made = claimObject({ name: 'db', uid: 'new', volumeName: 'pv-0' });
  return { ...made, metadata: { ...made.metadata, creationTimestamp: LATER, annotations } };
};
const bound = pvObject({ claim: 'shop/db', uid: 'new', phase: 'Bound', phaseSince: LATER });

it.each<[string, KubeObject[], string]>([
  ['freed', [pvObject({ claim: undefined, phase: 'Available', phaseSince: LATER })], 'blocked'],
  ['reserved', [pvObject({ claim: 'shop/db', uid: undefined, phase: 'Available', phaseSince: LATER })], 'blocked'],
  ['bound by hand', [bound, claimMade({})], 'blocked'],
  ['bound by drctl, which has looked', [bound, claimMade({ 'drctl/rebind': 'prod-eu/rebind' })], 'satisfied'],
  [
    'bound from the dump of an earlier recovery',
    [
      bound,
      claimMade({
        'drctl/rebind': 'prod-eu/rebind',
        [LAST_APPLIED]: '{"metadata":{"annotations":{"drctl/rebind":"prod-eu/rebind"}}}',
      }),
    ],
    'blocked',
  ],
  ['released', [pvObject({ claim: 'shop/db', phaseSince: LATER })], 'satisfied'],
])(
  'an old volume that was %s since the incident start, beside a VolumeSnapshot of a later disk',
  async (_what, more, effect) => {
    const objects = [nodeObject(), taken('u-1'), content(), ...more];
    const volumes = [ec2VolumeFor('vol-0', 'db', { createTime: '2026-01-01T00:00:00Z' })];
    expect((await plan({ objects, volumes, snapshots: [snapshot('snap-1', 18)] })).effect).toBe(effect);
  },
);

it.each([
  [19, 'blocked'],
  [17, 'changes'],
])('such a snapshot of day %i, beside one of day 18 with the tags of the claim', async (day, effect) => {
  const snapshots = [snapshot('snap-1', day), { ...snapshot('snap-2', 18, OF_DB), volumeId: 'vol-8' }];
  expect((await plan({ objects: [nodeObject(), content()], snapshots })).effect).toBe(effect);
});

it.each([
  ['has no disk', undefined, true],
  ['has a disk by its tags from before that snapshot', '2026-01-01T00:00:00Z', true],
  ['has one from after it', '2026-11-20T05:00:00Z', false],
])('only the manifests have a content that leads to no claim, and the claim %s', async (_, createTime, isAsked) => {
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'db', namespace: 'shop' } };
  const still = {
    objects: [nodeObject()],
    files: [{ path: '/m/all.json', text: JSON.stringify({ kind: 'List', items: [claim, content()] }) }],
    volumes: createTime === undefined ? [] : [ec2VolumeFor('vol-0', 'db', { createTime })],
    snapshots: [
      { id: 'snap-1', volumeId: 'vol-gone', state: 'completed', startTime: '2026-11-20T03:00:00Z', tags: {} },
    ],
  };
  const plan = (choices = {}) =>
    planIn(ebsRestore, { namespace: 'shop', manifests: '/m' }, still, { impactAt: '2026-11-20T10:00:00Z', choices });
  expect(JSON.stringify(await plan()).includes('--choose shop/db=snap-1')).toBe(isAsked);
  expect(changesIn(await plan(CHOSEN))).toHaveLength(1);
});

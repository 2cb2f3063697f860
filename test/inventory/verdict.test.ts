import { expect, it } from 'vitest';
import { foreignCopies } from '../../src/inventory/foreign-disks.ts';
import { inventoryOf } from '../../src/inventory/inventory.ts';
import { earlierThanDisks, laterThanDisks } from '../../src/inventory/later-life.ts';
import { survey } from '../../src/inventory/survey.ts';
import { verdictsOf } from '../../src/inventory/verdict.ts';
import { ec2Snapshot, ec2Volume, pvObject, type PvOptions } from './objects.ts';
import { stillWorld, type Still } from './still-world.ts';

const impactAt = '2026-11-20T10:00:00Z';
const AFTER = '2026-11-20T10:10:00Z';
const now = Date.parse('2026-11-20T12:00:00Z');

async function told(pvs: readonly PvOptions[], still: Still, when: { impactAt?: string } = { impactAt }) {
  const objects = pvs.map((one) => pvObject(one));
  const found = await survey(stillWorld({ objects, ...still }), { endpoint: 'cluster' });
  const rows = inventoryOf(found);
  return verdictsOf(rows, found, { now, copies: new Set(), later: new Map(), ...when }).map(
    ({ state }, index) => `${rows[index]?.volume ?? ''}: ${state}`,
  );
}

const young = ec2Volume('vol-1', { createTime: AFTER });
const twin = { name: 'pv-1', handle: 'vol-1' };

it.each<[string, readonly PvOptions[], Still, string[], { impactAt?: string }?]>([
  [
    'one that lost its claim shortly before',
    [{ phaseSince: '2026-11-20T09:50:00Z' }],
    { volumes: [ec2Volume()] },
    ['vol-0: has the data'],
  ],
  [
    'one that lost it hours before',
    [{ phaseSince: '2026-11-20T07:00:00Z' }],
    { volumes: [ec2Volume()] },
    ['vol-0: in doubt'],
  ],
  ['the disk of before', [{}], { volumes: [ec2Volume()] }, ['vol-0: has the data']],
  ['a disk that was deleted in EC2', [{}], { volumes: [] }, ['vol-0: missing']],
  ['a disk that nobody asked about', [{}], { noCloud: true }, ['vol-0: in doubt']],
  ['an old and a new one', [{}, twin], { volumes: [ec2Volume(), young] }, ['vol-0: has the data', 'vol-1: new']],
  [
    'two, when nobody said when it began',
    [{}, twin],
    { volumes: [ec2Volume(), young] },
    ['vol-0: in doubt', 'vol-1: in doubt'],
    {},
  ],
  ['a young one, when nobody said when it began', [twin], { volumes: [young] }, ['vol-1: in doubt'], {}],
  ['one that was made for another claim', [{ claim: 'shop/other' }], { volumes: [ec2Volume()] }, ['vol-0: in doubt']],
])('says what each disk is: %s', async (_, pvs, still, says, when) => {
  expect((await told(pvs, still, when)).toSorted()).toEqual(says);
});

it('names the snapshot of an earlier disk beside a new one, and still warns of newer data', async () => {
  const world = stillWorld({ objects: [pvObject({ ...twin, phase: 'Bound' })], volumes: [young] });
  const found = await survey(world, { endpoint: 'cluster' });
  const { namespace = '', name = '' } = found.volumes[0]?.claim ?? {};
  const tags = { 'kubernetes.io/created-for/pvc/namespace': namespace, 'kubernetes.io/created-for/pvc/name': name };
  const old = { id: 'snap-old', volumeId: 'vol-gone', state: 'completed', startTime: '2026-11-20T03:00:00Z', tags };
  const snapshots = await stillWorld({ snapshots: [old] }).cloud.snapshots({ madeFor: 'any' });
  const when = { impactAt, copies: new Set<string>() };
  const later = laterThanDisks(found, snapshots, when);
  expect(verdictsOf(inventoryOf(found), found, { ...when, now, later })).toEqual([
    { state: 'new', because: 'made after the incident start; it may hold newer data. snap-old is of an earlier disk' },
  ]);
});

it.each([
  ['2026-11-20T05:00:00Z', 'vol-gone', 'in doubt'],
  ['2026-11-01T05:00:00Z', 'vol-gone', 'has the data'],
  ['2026-11-20T05:00:00Z', 'vol-0', 'has the data'],
])('a disk that began empty at %s, beside an older snapshot of %s: %s', async (createTime, source, state) => {
  const world = stillWorld({ objects: [pvObject({ phase: 'Bound' })], volumes: [ec2Volume('vol-0', { createTime })] });
  const found = await survey(world, { endpoint: 'cluster' });
  const snapshots = [ec2Snapshot('snap-1', source, { startTime: '2026-10-30T00:00:00Z', tags: ec2Volume().tags })];
  const all = await stillWorld({ snapshots }).cloud.snapshots({ madeFor: 'any' });
  const earlier = earlierThanDisks(found.cloud?.volumes ?? [], all, impactAt);
  const when = { impactAt, now, copies: new Set<string>(), later: new Map(), earlier };
  expect(verdictsOf(inventoryOf(found), found, when)).toMatchObject([{ state }]);
});

it('lists a disk of which only a note of drctl names the claim', async () => {
  const volumes = [ec2Volume('vol-7', { tags: { 'drctl/last-claim': 'shop/uploads' } })];
  const found = await survey(stillWorld({ volumes }), { endpoint: 'cluster', namespace: 'shop' });
  const rows = inventoryOf(found);
  expect(rows).toMatchObject([{ claim: 'shop/uploads', volume: 'vol-7' }]);
  expect(verdictsOf(rows, found, { now: 0, copies: new Set(), later: new Map() })).toMatchObject([
    { state: 'in doubt' },
  ]);
});

it.each([
  ['staging', 'in doubt'],
  ['prod', 'has the data'],
])('on cluster prod, a copy of a disk of %s is %s', async (name, state) => {
  const snapshots = [ec2Snapshot('snap-1', 'vol-far', { tags: { KubernetesCluster: name } })];
  const world = stillWorld({
    objects: [pvObject()],
    volumes: [ec2Volume('vol-0', { snapshotId: 'snap-1' })],
    snapshots,
  });
  const found = await survey(world, { endpoint: 'cluster' });
  const cluster = { uid: 'u', servers: [], hasArgocd: false, eksArn: 'arn:aws:eks:eu-west-1:1:cluster/prod' };
  const foreign = await foreignCopies(found.cloud?.volumes ?? [], [], world.cloud, cluster);
  const when = { now, impactAt, foreign, copies: new Set<string>(), later: new Map() };
  expect(verdictsOf(inventoryOf(found), found, when)).toMatchObject([{ state }]);
});

import { expect, it } from 'vitest';
import { ebsNoteClaim } from '../../../src/actions/ebs/note-claim.ts';
import { ec2Tag } from '../../../src/changes/ec2-tag.ts';
import { ec2Snapshot, ec2VolumeFor, pvObject } from '../../inventory/objects.ts';
import type { Ec2Volume } from '../../inventory/still-world.ts';
import { changesIn, planIn } from '../planning.ts';

const NOTE = { 'drctl/pvc/namespace': 'shop', 'drctl/pvc/name': 'files' };
const earlier = ec2VolumeFor('vol-0', 'uploads');
const tagged = (tags: Record<string, string>): Ec2Volume => ({ ...earlier, tags: { ...earlier.tags, ...tags } });
const plan = (disk: Ec2Volume, choices: Record<string, string> = { 'shop/files': 'vol-0' }, phase = 'Bound') => {
  const objects = [pvObject({ claim: 'shop/files', handle: 'vol-0', phase })];
  return planIn(ebsNoteClaim, { namespace: 'shop' }, { objects, volumes: [disk] }, { choices });
};

it.each([
  ['of another claim', earlier],
  ['without tags', { ...earlier, tags: {} }],
  ['that was moved before', tagged({ ...NOTE, 'drctl/pvc/name': 'pictures' })],
])('notes the claim on a chosen disk %s, and never advises to take the note away', async (_what, disk) => {
  const changes = changesIn(await plan(disk));
  expect(changes.map(({ after }) => after)).toEqual([{ tags: NOTE }]);
  expect(changes.flatMap((one) => ec2Tag.leaves?.(one, null).switches ?? [])).toEqual([]);
});

it.each([
  ['that nobody chose: a claim on a wrong disk must not look right', () => plan(earlier, {})],
  ['that the claim is on, where a person chose another disk', () => plan(earlier, { 'shop/files': 'vol-1' })],
  ['that the claim is on, where a person chose another volume', () => plan(earlier, { 'shop/files': 'pv-1' })],
  ['that the claim is on, where a person chose a snapshot', () => plan(earlier, { 'shop/files': 'snap-1' })],
  ['that a person chose for another claim', () => plan(earlier, { 'shop/files': 'vol-1', 'shop/logs': 'vol-0' })],
  ['that the claim is not on yet', () => plan(earlier, undefined, 'Released')],
  ['that was made for the claim', () => plan(ec2VolumeFor('vol-0', 'files'))],
  ['that has the note', () => plan(tagged(NOTE))],
  ['of which nobody can tell the cluster', () => plan(tagged({ KubernetesCluster: 'a', 'eks:eks-cluster-name': 'b' }))],
])('leaves alone a disk %s', async (_what, planned) => {
  expect((await planned()).effect).toBe('satisfied');
});

it('knows a chosen disk by the name of its PersistentVolume too', async () => {
  expect(changesIn(await plan(earlier, { 'shop/files': 'pv-0' }))).toHaveLength(1);
});

it('notes the claim on snapshots of the disk that name another one, also where the disk has its note', async () => {
  const snapshots = [
    ec2Snapshot('snap-wrong', 'vol-0', { tags: earlier.tags }),
    ec2Snapshot('snap-noted', 'vol-0', { tags: tagged(NOTE).tags }),
    ec2Snapshot('snap-plain', 'vol-0'),
    ec2Snapshot('snap-other', 'vol-1', { tags: earlier.tags }),
  ];
  const still = {
    objects: [pvObject({ claim: 'shop/files', handle: 'vol-0', phase: 'Bound' })],
    volumes: [tagged(NOTE)],
    snapshots,
  };
  const planned = await planIn(ebsNoteClaim, { namespace: 'shop' }, still, { choices: { 'shop/files': 'vol-0' } });
  expect(changesIn(planned).map(({ object, after }) => [object.name, after])).toEqual([['snap-wrong', { tags: NOTE }]]);
});

it.each([
  ['changes', earlier],
  ['satisfied', tagged({ ...NOTE, 'drctl/pvc/name': 'pictures' })],
])('a move by from: is noted once, without a list of claims: %s', async (effect, disk) => {
  const pv = pvObject({ claim: 'shop/files', handle: 'vol-0', phase: 'Bound' });
  const objects = [{ ...pv, metadata: { ...pv.metadata, annotations: { 'drctl/moved-from': 'shop/uploads' } } }];
  expect((await planIn(ebsNoteClaim, { namespace: 'shop' }, { objects, volumes: [disk] })).effect).toBe(effect);
});

it('ends the doubt about a snapshot that was taken while a wrong claim was on the disk', async () => {
  const disk = ec2VolumeFor('vol-0', 'files');
  const tags = { ...disk.tags, 'drctl/bound-to': 'shop/logs' };
  const snapshots = [
    ec2Snapshot('snap-crossed', 'vol-0', { tags }),
    ec2Snapshot('snap-noted', 'vol-0', { tags: { ...tags, ...NOTE } }),
  ];
  const still = { objects: [pvObject({ claim: 'shop/files', phase: 'Bound' })], volumes: [disk], snapshots };
  const planned = await planIn(ebsNoteClaim, { namespace: 'shop' }, still, { choices: { 'shop/files': 'vol-0' } });
  expect(changesIn(planned).map(({ object }) => object.name)).toEqual(['snap-crossed']);
});

it('writes the note of the last claim anew, which would else speak against the choice', async () => {
  const [change] = changesIn(await plan(tagged({ ...NOTE, 'drctl/last-claim': 'shop/uploads' })));
  expect(change?.after).toEqual({
    tags: { ...NOTE, 'drctl/last-claim': 'shop/files', 'drctl/earlier-claim': 'shop/uploads' },
  });
});

const own = ec2VolumeFor('vol-1', 'files');
const onOwn = pvObject({ name: 'pv-1', claim: 'shop/files', handle: 'vol-1', phase: 'Bound' });
const corrected = (
  disk: Ec2Volume,
  phase = 'Released',
  choices: Record<string, string> = { 'shop/files': 'vol-1' },
) => {
  const snapshots = [
    ec2Snapshot('snap-noted', 'vol-0', { tags: tagged(NOTE).tags }),
    ec2Snapshot('snap-plain', 'vol-0'),
  ];
  const objects = [onOwn, pvObject({ claim: 'shop/other', handle: 'vol-0', phase })];
  return planIn(
    ebsNoteClaim,
    { namespace: 'shop' },
    { objects, volumes: [tagged(NOTE), disk], snapshots },
    { choices },
  );
};

it('takes the note off a disk and its snapshots once a person has moved the claim to another disk', async () => {
  const gone = { tags: { 'drctl/pvc/namespace': null, 'drctl/pvc/name': null } };
  expect(changesIn(await corrected(own)).map(({ object, after }) => [object.name, after])).toEqual([
    ['snap-noted', gone],
    ['vol-0', gone],
  ]);
});

it.each([
  ['the chosen disk is a copy of it', () => corrected({ ...own, snapshotId: 'snap-plain' })],
  ['the chosen disk is a clone of it', () => corrected({ ...own, clonedFrom: 'vol-0' })],
  [
    'a tag of the chosen disk names it as its origin',
    () => corrected({ ...own, tags: { ...own.tags, 'copied-from': 'vol-0' } }),
  ],
  ['a claim uses it', () => corrected(own, 'Bound')],
  ['nobody chose the other disk', () => corrected(own, 'Released', {})],
])('leaves the note of an earlier disk where %s', async (_what, planned) => {
  expect((await planned()).effect).toBe('satisfied');
});

const PROD = { KubernetesCluster: 'prod' };
const correcting = (volumes: Ec2Volume[], snapshots: ReturnType<typeof ec2Snapshot>[], more = {}) => {
  const objects = [onOwn, pvObject({ name: 'pv-2', claim: 'shop/uploads', handle: 'vol-2', phase: 'Bound' })];
  const choices = { 'shop/files': 'vol-1', ...more };
  return planIn(
    ebsNoteClaim,
    { namespace: 'shop' },
    { objects, volumes, snapshots },
    { choices, cluster: { uid: 'u', servers: [], hasArgocd: false, lost: ['prod'] } },
  );
};
const namesIn = async (planned: ReturnType<typeof correcting>) =>
  changesIn(await planned).map(({ object }) => object.name);

it('takes the note off also where the other claim gets a copy of that disk', async () => {
  const volumes = [tagged({ ...NOTE, ...PROD }), own, ec2VolumeFor('vol-2', 'uploads', { snapshotId: 'snap-0' })];
  const planned = correcting(volumes, [ec2Snapshot('snap-0', 'vol-0')], { 'shop/uploads': 'vol-2' });
  expect(await namesIn(planned)).toEqual(['vol-0']);
});

it('takes the note off the snapshots of a disk that is gone, where they are of this cluster', async () => {
  const snapshots = [
    ec2Snapshot('snap-0', 'vol-0', { tags: tagged({ ...NOTE, ...PROD }).tags }),
    ec2Snapshot('snap-9', 'vol-9', { tags: tagged({ ...NOTE, KubernetesCluster: 'staging' }).tags }),
  ];
  expect(await namesIn(correcting([own], snapshots))).toEqual(['snap-0']);
});

it.each([
  ['a copy of a copy of it', [ec2Snapshot('snap-3', 'vol-3'), ec2Snapshot('snap-0', 'vol-0')]],
  ['a copy of a snapshot that is gone', []],
  ['a copy of a disk that is gone', [ec2Snapshot('snap-3', 'vol-4')]],
])('leaves the note of an earlier disk where the chosen one is %s', async (_what, snapshots) => {
  const volumes = [
    tagged({ ...NOTE, ...PROD }),
    { ...own, snapshotId: 'snap-3' },
    ec2VolumeFor('vol-3', 'files', { snapshotId: 'snap-0' }),
  ];
  expect((await correcting(volumes, snapshots)).effect).toBe('satisfied');
});

it('puts back the last claim that a wrong choice has written over, before it takes the note off', async () => {
  const wrong = tagged({ ...NOTE, ...PROD, 'drctl/last-claim': 'shop/files', 'drctl/earlier-claim': 'shop/reports' });
  const changes = changesIn(await correcting([wrong, own], []));
  expect(changes.map(({ after }) => after)).toEqual([
    { tags: { 'drctl/last-claim': 'shop/reports' } },
    { tags: { 'drctl/pvc/namespace': null, 'drctl/pvc/name': null, 'drctl/earlier-claim': null } },
  ]);
});

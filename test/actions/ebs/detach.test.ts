import { expect, it } from 'vitest';
import { ebsDetach } from '../../../src/actions/ebs/detach.ts';
import { ebsMark } from '../../../src/actions/ebs/mark.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { detachVolume, ec2Detach } from '../../../src/changes/ec2-detach.ts';
import { GO, stop } from '../../../src/changes/kube-target.ts';
import { ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import { type Still, stillWorld } from '../../inventory/still-world.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const disk = (state = 'attached') => ec2VolumeFor('vol-0', 'db', { attachments: [{ instance: 'i-1', state }] });
const world = (state?: string, more: Still = {}): Still => ({
  objects: [pvObject({ claim: 'shop/db', handle: 'vol-0' })],
  volumes: [disk()],
  machines: state === undefined ? {} : { 'i-1': state },
  ...more,
});
const plan = (still: Still) => planIn(ebsDetach, { namespace: 'shop' }, still);
const guard = (still: Still) => ec2Detach.guard?.(detachVolume('vol-0', 'i-1'), stillWorld(still));

it.each(['stopped', 'terminated'])('takes a disk from a machine that is %s', async (state) => {
  expect(changesIn(await plan(world(state)))).toEqual([detachVolume('vol-0', 'i-1')]);
  expect(await guard(world(state))).toEqual(GO);
});

it.each(['running', 'pending', 'stopping', 'shutting-down', undefined])(
  'takes none from one that is %s, also if that is so only since the plan',
  async (state) => {
    expect((await plan(world(state))).effect).toBe('satisfied');
    expect(await guard(world(state))).toEqual(stop(`Machine i-1 is ${state ?? 'not listed'}`));
  },
);

it.each([
  ['another cluster', {}, 'satisfied'],
  ['the lost cluster', { lost: ['green'] }, 'changes'],
  ['this cluster', { eksArn: 'arn:aws:eks:eu-west-1:111122223333:cluster/green' }, 'changes'],
])('where the tags of the machine name %s, the step is %s', async (_, known, effect) => {
  const cluster = { uid: 'u', servers: [], hasArgocd: false, ...known };
  const still = world('stopped', { machinesOf: ['green'] });
  expect((await planIn(ebsDetach, { namespace: 'shop' }, still, { cluster })).effect).toBe(effect);
});

it('takes a disk from a stopped node of this cluster, whatever the tags of its machine say', async () => {
  const node = { ...nodeObject(), spec: { providerID: 'aws:///a/i-1' } };
  const objects = [node, pvObject({ claim: 'shop/db', handle: 'vol-0' })];
  expect((await plan(world('stopped', { objects, machinesOf: ['green'] }))).effect).toBe('changes');
});

it('leaves a disk alone of which nobody can tell the cluster, and waits for one that is on its way', async () => {
  expect((await plan(world('stopped', { objects: [] }))).effect).toBe('satisfied');
  expect(await plan(world('stopped', { volumes: [disk('detaching')] }))).toMatchObject({ items: [{ changes: [] }] });
});

it.each([
  ['snap-1', 'satisfied'],
  ['vol-9', 'satisfied'],
  ['vol-0', 'changes'],
  ['pv-of-a-dump', 'changes'],
])('where a person has chosen %s for the claim of vol-0, the step is %s', async (choice, effect) => {
  const attachments = [{ instance: 'i-1', state: 'attached' }];
  const volumes = [ec2VolumeFor('vol-0', 'db', { attachments }, { KubernetesCluster: 'old' })];
  const told = { cluster: { uid: 'u', servers: [], hasArgocd: false, lost: ['old'] }, choices: { 'shop/db': choice } };
  const planned = await planIn(ebsDetach, { namespace: 'shop' }, world('stopped', { objects: [], volumes }), told);
  expect(planned.effect).toBe(effect);
});

it('pv/rebind names a node that is not Ready and holds the disk, where Kubernetes does not know that', async () => {
  const dead = { ...nodeObject(), metadata: { name: 'dead' }, spec: { providerID: 'aws:///a/i-1' }, status: {} };
  const objects = [nodeObject(), dead, pvObject({ claim: 'shop/db', handle: 'vol-0' })];
  const planned = await planIn(pvRebind, { namespace: 'shop', claims: ['db'] }, world('running', { objects }));
  expect(blockedBecause(planned)).toContain('attached to i-1, the machine of node dead, which is not Ready');
});

it.each([
  ['stopped', undefined],
  ['running', true],
])('a disk on a %s machine blocks pv/rebuild for good: %s', async (state, lasting) => {
  const volumes = [{ ...disk(), tags: { ...disk().tags, KubernetesCluster: 'old' } }];
  const cluster = { uid: 'u', hasArgocd: false, servers: [], lost: ['old'] };
  const planned = await planIn(
    pvRebuild,
    { namespace: 'shop', claims: ['db'] },
    world(state, { objects: [nodeObject()], volumes }),
    { cluster },
  );
  expect(planned.effect === 'blocked' ? planned.lasting : planned.effect).toBe(lasting);
});

it.each([
  ['ebs/detach', ebsDetach, {}],
  ['pv/rebuild', pvRebuild, { claims: ['db'] }],
])(
  '%s asks first where the lost cluster still uses another disk, also if the volume is there',
  async (_, action, more) => {
    const inUse = ec2VolumeFor(
      'vol-7',
      'books',
      { attachments: [{ instance: 'i-7', state: 'attached' }] },
      { KubernetesCluster: 'old' },
    );
    const still = world('stopped', { volumes: [disk(), inUse], machines: { 'i-1': 'stopped', 'i-7': 'running' } });
    const cluster = { uid: 'u', servers: [], hasArgocd: false, lost: ['old'] };
    expect(blockedBecause(await planIn(action, { namespace: 'shop', ...more }, still, { cluster }))).toContain(
      'cluster old may not be lost',
    );
  },
);

it('takes no disk from its machine that another target protects', async () => {
  const volumes = [{ ...disk(), tags: { ...disk().tags, 'drctl/do-not-delete': 'far/hold' } }];
  expect(await plan(world('stopped', { volumes }))).toMatchObject({
    guards: [{ name: 'other-target', object: 'far' }],
  });
});

it.each<[string, Still, Record<string, string>, boolean]>([
  ['may be of staging', {}, {}, false],
  ['a person has chosen', {}, { 'shop/db': 'vol-0' }, true],
  ['has a PersistentVolume here', { objects: [pvObject({ claim: 'shop/db', handle: 'vol-0' })] }, {}, true],
])('a copy that Velero has made, and that %s', async (_, more, choices, isOurs) => {
  const tags = { ...disk().tags, KubernetesCluster: 'old', 'velero.io/backup': 'nightly' };
  const still = world('stopped', { objects: [], volumes: [{ ...disk(), snapshotId: 'snap-0', tags }], ...more });
  const situation = { cluster: { uid: 'u', hasArgocd: false, servers: [], lost: ['old'] }, choices };
  for (const action of [ebsDetach, ebsMark])
    expect((await planIn(action, { namespace: 'shop' }, still, situation)).effect === 'changes').toBe(isOurs);
});

it.each([
  [{ 'velero.io/backup': 'nightly' }, true],
  [{}, false],
])('pv/rebuild warns of a copy with the tags %o: %s', async (more, warns) => {
  const copy = {
    ...disk(),
    attachments: [],
    snapshotId: 'snap-0',
    tags: { ...disk().tags, KubernetesCluster: 'old', ...more },
  };
  const claim =
    'apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: db}\nspec: {accessModes: [ReadWriteOnce], storageClassName: gp3}';
  const gp3 = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'gp3' },
    provisioner: 'ebs.csi.aws.com',
  };
  const still = { objects: [nodeObject(), gp3], volumes: [copy], files: [{ path: '/m/claim.yaml', text: claim }] };
  const cluster = { uid: 'u', hasArgocd: false, servers: [], lost: ['old'] };
  const planned = await planIn(pvRebuild, { namespace: 'shop', manifests: '/m' }, still, {
    cluster,
    choices: { 'shop/db': 'vol-0' },
  });
  expect(planned.effect).toBe('changes');
  expect(JSON.stringify(planned).includes('If it did that for another cluster, say no')).toBe(warns);
});

import { describe, expect, it } from 'vitest';
import { ebsMark } from '../../../src/actions/ebs/mark.ts';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import type { Json } from '../../../src/model/json.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { make } from '../../consequences/objects.ts';
import {
  claimObject,
  namespaceObject,
  nodeObject,
  podObject,
  pvObject,
  type PvOptions,
  setObject,
} from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const impactAt = '2026-11-20T10:00:00Z';
const AFTER = '2026-11-20T10:10:00Z';
const around = [namespaceObject(), nodeObject()];
const PICKED = { 'pv.kubernetes.io/bound-by-controller': 'yes' };
const input = { namespace: 'shop', claims: ['data-kafka-0'] };

/** On a disk of Ceph, as any driver without a cloud API has them. */
const rbd = (options: PvOptions = {}): KubeObject =>
  pvObject({ driver: 'rbd.csi.ceph.com', handle: 'image-0', zone: undefined, ...options });
const made = (pv: KubeObject, creationTimestamp: string): KubeObject => ({
  ...pv,
  metadata: { ...pv.metadata, creationTimestamp },
});

const plan = (objects: readonly KubeObject[], given: Json = input, situation: object = {}) =>
  planIn(pvRebind, given, { objects: [...around, ...objects], noCloud: true }, { impactAt, ...situation });

describe('one disk takes one PersistentVolume, whatever its driver', () => {
  const elsewhere = { name: 'by-hand', claim: 'shop-tmp/data-kafka-0', phase: 'Bound' };

  it('does not start a second writer beside one that uses the disk', async () => {
    expect(blockedBecause(await plan([rbd(), rbd(elsewhere)]))).toContain('are two objects over one volume');
  });

  it.each([
    ['a folder of a server', { driver: 'nfs.csi.k8s.io' }],
    ['what many may write to', { accessModes: ['ReadWriteMany'] }],
  ])('leaves %s alone', async (_, more) => {
    expect((await plan([rbd(more), rbd({ ...more, ...elsewhere })])).effect).toBe('changes');
  });

  it('nor makes one for a disk that another has, out of a dump', async () => {
    const text = JSON.stringify(rbd({ name: 'dumped' }));
    const still = { objects: [...around, rbd(elsewhere)], files: [{ path: '/m/pv.json', text }], noCloud: true };
    const planned = await planIn(pvRebuild, { ...input, manifests: '/m' }, still, { impactAt });
    expect(blockedBecause(planned)).toContain(
      'has a PersistentVolume already: by-hand, of claim shop-tmp/data-kafka-0',
    );
  });
});

describe('a volume that a person has chosen', () => {
  it.each(['other', 'image-1', 'rbd.csi.ceph.com/image-1'])('may be called %s', async (name) => {
    const two = [rbd(), rbd({ name: 'other', handle: 'image-1' })];
    const planned = await plan(two, input, { choices: { 'shop/data-kafka-0': name } });
    expect(changesIn(planned).at(-1)?.after).toMatchObject({ spec: { volumeName: 'other' } });
  });

  const choices = { 'shop/data-kafka-0': 'freed' };
  const freed = rbd({ name: 'freed', claim: undefined, phase: 'Available', policy: 'Delete' });

  it('is the only offer where the manifests give the claim its disk', async () => {
    const other = rbd({ name: 'another', handle: 'image-1', claim: undefined, phase: 'Available' });
    const files = [{ path: '/m/pv.json', text: JSON.stringify(rbd({ name: 'dumped', phase: 'Bound' })) }];
    const still = { objects: [...around, other, freed], files, noCloud: true };
    for (const action of [pvRebind, pvRebuild] as const) {
      const said = blockedBecause(await planIn(action, { ...input, manifests: '/m' }, still, { impactAt }));
      expect(said).toContain('--choose shop/data-kafka-0=freed');
      expect(said).not.toContain('=another');
    }
  });

  it('is offered where it is for no claim, then kept, reserved and bound', async () => {
    expect(blockedBecause(await plan([freed]))).toContain('--choose shop/data-kafka-0=freed');
    expect(changesIn(await plan([freed], input, { choices }))).toMatchObject([
      { after: { spec: { persistentVolumeReclaimPolicy: 'Retain' } } },
      { after: { spec: { claimRef: { namespace: 'shop', name: 'data-kafka-0' } } } },
      { kind: 'kube/create', after: { spec: { volumeName: 'freed' } } },
    ]);
  });

  it('may be of a claim in another namespace that is gone', async () => {
    const old = rbd({ name: 'freed', claim: 'shop-old/data-kafka-0' });
    expect(changesIn(await plan([old], input, { choices }))).toMatchObject([
      { after: { spec: { claimRef: { namespace: 'shop' } } } },
      { kind: 'kube/create' },
    ]);
  });

  it('takes the place of one that was made since, which is kept', async () => {
    const since = made(rbd({ name: 'since', handle: 'image-1', phase: 'Bound', uid: 'new-uid' }), AFTER);
    const objects = [rbd({ name: 'freed' }), since, claimObject({ volumeName: 'since' }), setObject(), podObject()];
    const given = { ...input, newClaims: 'replace' };
    expect(blockedBecause(await plan(objects, given))).toContain('2 volumes answer to shop/data-kafka-0');
    const kinds = changesIn(await plan(objects, given, { choices })).map(
      ({ kind, object }) => `${kind} ${object.name}`,
    );
    expect(kinds).toContain('kube/delete data-kafka-0');
  });
});

it('a volume that Kubernetes gave to a new claim because it fitted is not taken for its own', async () => {
  const pv = rbd({ phase: 'Bound', uid: 'new-uid', boundByController: true });
  const objects = [pv, claimObject({ annotations: PICKED })];
  expect(blockedBecause(await plan(objects))).toContain('nothing says whose data is on it');
  expect(blockedBecause(await plan([pv, claimObject()]))).toContain('somebody gave it pv-0');
  expect((await plan([rbd({ phase: 'Bound', uid: 'new-uid' }), claimObject()])).effect).toBe('satisfied');
  const choices = { 'shop/data-kafka-0': 'pv-0' };
  expect(changesIn(await plan(objects, input, { choices }))).toMatchObject([
    { body: { patch: { metadata: { annotations: { 'pv.kubernetes.io/bound-by-controller': null } } } } },
  ]);
});

it('a disk is not put where no node can use it, by whatever label its driver names the place', async () => {
  const matchExpressions = [{ key: 'topology.disk.csi.azure.com/zone', operator: 'In', values: ['westeurope-1'] }];
  const pv = rbd();
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
  const placed = { ...pv, spec: { ...(pv['spec'] as object), nodeAffinity } };
  expect(blockedBecause(await plan([placed]))).toContain('it asks for topology.disk.csi.azure.com/zone westeurope-1');
  const node = nodeObject('node-b');
  const labels = { 'topology.disk.csi.azure.com/zone': 'westeurope-1' };
  expect((await plan([placed, { ...node, metadata: { ...node.metadata, labels } }])).effect).toBe('changes');
});

it('a dump of the claims says which volume each was on, where the volumes do not any more', async () => {
  const dump = { ...claimObject({ volumeName: 'freed', createdAt: '2026-11-01T00:00:00Z' }), status: {} };
  const files = [{ path: '/m/claims.json', text: JSON.stringify(dump) }];
  const given = { namespace: 'shop', manifests: '/m' };
  const freed = rbd({ name: 'freed', claim: undefined, phase: 'Available' });
  const planned = await planIn(pvRebind, given, { objects: [...around, freed], files, noCloud: true }, { impactAt });
  expect(changesIn(planned).at(-1)).toMatchObject({ kind: 'kube/create', after: { spec: { volumeName: 'freed' } } });
  const other = rbd({ name: 'other', handle: 'image-1', phase: 'Bound', uid: 'new-uid', boundByController: true });
  const crosswise = [...around, other, claimObject({ volumeName: 'other', annotations: PICKED })];
  const asked = await planIn(pvRebind, given, { objects: crosswise, files, noCloud: true }, { impactAt });
  expect(blockedBecause(asked)).toContain('a volume that was free: the manifests say freed');
});

it.each([
  ['pv-0', 'satisfied'],
  ['other', 'blocked'],
])('somebody has put a claim on the free pv-0, and a dump of the volumes says %s: %s', async (name, effect) => {
  const files = [{ path: '/m/pv.json', text: JSON.stringify(rbd({ name, phase: 'Bound' })) }];
  const objects = [...around, rbd({ phase: 'Bound', uid: 'new-uid', boundByController: true }), claimObject()];
  const given = { namespace: 'shop', manifests: '/m', claims: ['data-kafka-0'] };
  const planned = await planIn(pvRebind, given, { objects, files, noCloud: true }, { impactAt });
  expect(planned.effect).toBe(effect);
  expect(JSON.stringify(planned).includes('--choose shop/data-kafka-0=other')).toBe(effect === 'blocked');
});

it.each([
  ['the claim', [claimObject()]],
  ['the volume', [rbd({ phase: 'Bound', phaseSince: AFTER })]],
  ['both, where only the claim has a time', [claimObject(), rbd({ phase: 'Bound' })]],
])('a dump of after the incident start does not prove what somebody has paired: %s', async (_, dumps) => {
  const files = dumps.map((one, index) => ({ path: `/m/${index}.json`, text: JSON.stringify(one) }));
  const objects = [...around, rbd({ phase: 'Bound', uid: 'new-uid', boundByController: true }), claimObject()];
  const given = { namespace: 'shop', manifests: '/m', claims: ['data-kafka-0'] };
  const planned = await planIn(pvRebind, given, { objects, files, noCloud: true }, { impactAt });
  expect(blockedBecause(planned)).toContain('nothing says whose data is on it');
  expect(blockedBecause(planned)).not.toContain('certain');
});

describe('claims that no manifest names', () => {
  const manifest = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data-kafka-0' } };
  const user = rbd({ name: 'home', handle: 'image-9', claim: 'shop/home-mara', phaseSince: AFTER });
  const still = {
    objects: [...around, rbd(), user],
    files: [{ path: '/m/claim.json', text: JSON.stringify(manifest) }],
    noCloud: true,
  };
  const given = { namespace: 'shop', manifests: '/m' };

  it('are named, with how to bring one back', async () => {
    const planned = await planIn(pvRebind, given, still, { impactAt });
    expect(planned).toMatchObject({ mind: expect.stringContaining('--choose shop/home-mara=home') as string });
    const choices = { 'shop/home-mara': 'home' };
    const made = changesIn(await planIn(pvRebind, given, still, { impactAt, choices }));
    expect(made.filter(({ kind }) => kind === 'kube/create').map(({ object }) => object.name)).toEqual([
      'data-kafka-0',
      'home-mara',
    ]);
  });

  it.each([
    ['home-finn', 'to bring them back, run this with --choose shop/home-mara=home --choose shop/home-finn=other'],
    ['home-mara', 'add a manifest of each claim'],
  ])('beside a volume for %s, the advice is: %s', async (claim, advice) => {
    const other = rbd({ name: 'other', handle: 'image-8', claim: `shop/${claim}`, phaseSince: AFTER });
    const planned = await planIn(pvRebind, given, { ...still, objects: [...still.objects, other] }, { impactAt });
    expect(planned).toMatchObject({ mind: expect.stringContaining(advice) as string });
  });

  it.each([
    ['home', true],
    ['other', false],
  ])('beside resource %s of an unknown operator, the plan warns of missing labels: %s', async (name, warns) => {
    const resource = { apiVersion: 'db.example.com/v1', kind: 'Database', metadata: { name } };
    const files = [...still.files, { path: '/m/db.json', text: JSON.stringify(resource) }];
    const choices = { 'shop/home-mara': 'home' };
    const planned = await planIn(pvRebind, given, { ...still, files }, { impactAt, choices });
    expect(JSON.stringify(planned).includes('Claim home-mara gets no labels')).toBe(warns);
  });

  it('one that asks for another class gets the command that changes that of the volume', async () => {
    const text = JSON.stringify({ ...manifest, spec: { storageClassName: 'fast' } });
    const planned = await planIn(pvRebind, given, { ...still, files: [{ path: '/m/claim.json', text }] }, { impactAt });
    expect(blockedBecause(planned)).toMatch(/kubectl patch pv \S+ -p '{"spec":{"storageClassName":"fast"}}'/);
  });
});

describe('a cluster whose disks are not in AWS', () => {
  it.each([
    ['snapshots', ebsSnapshot],
    ['tags', ebsMark],
  ])('needs no %s, and is told that nothing has been copied', async (_, action) => {
    const still = { objects: [...around, rbd()], noCloud: true };
    const planned = await planIn(action, { namespace: 'shop' }, still, { impactAt });
    expect(planned).toMatchObject({
      effect: 'satisfied',
      mind: expect.stringContaining('rbd.csi.ceph.com have no snapshot') as string,
    });
    // what is in EC2 has to be seen
    const ebs = { objects: [...around, rbd(), pvObject()], noCloud: true };
    await expect(planIn(action, { namespace: 'shop' }, ebs, { impactAt })).rejects.toThrow('no AWS endpoint');
  });
});

it('a rebuilt volume is not called there, where nobody has looked', async () => {
  const text = JSON.stringify(rbd({ name: 'dumped', policy: 'Delete' }));
  const still = { objects: around, files: [{ path: '/m/pv.json', text }], noCloud: true };
  const planned = await planIn(pvRebuild, { ...input, manifests: '/m' }, still, { impactAt });
  expect(planned).toMatchObject({
    effect: 'changes',
    mind: expect.stringContaining('dumped had policy Delete: that disk may have gone with its claim') as string,
  });
  expect(JSON.stringify(planned)).not.toContain('still there');
});

it('the only volume of a claim is not taken if a provisioner has made it after the incident start', async () => {
  const plan = (pv: KubeObject, choices = {}) =>
    planIn(pvRebind, input, { objects: [...around, pv], noCloud: true }, { impactAt, choices });
  const late = made(rbd({ name: 'pvc-old-uid' }), AFTER);
  expect(blockedBecause(await plan(late))).toContain('after the incident start, and may be empty');
  expect((await plan(late, { 'shop/data-kafka-0': 'pvc-old-uid' })).effect).toBe('changes');
  expect((await plan(rbd({ name: 'pvc-old-uid' }))).effect).toBe('changes');
});

it.each([
  ['image-0', {}, 'changes'],
  ['restored', {}, 'blocked'],
  ['restored', { 'shop/data-kafka-0': 'pv-0' }, 'changes'],
])('the manifest of a waiting volume names the disk %s, and a person chose %j', async (handle, choices, effect) => {
  const files = [{ path: '/m/pv.json', text: JSON.stringify(rbd({ handle, phase: 'Bound' })) }];
  const still = { objects: [...around, rbd({ handle: 'image-0' })], files, noCloud: true };
  const planned = await planIn(pvRebind, { ...input, manifests: '/m' }, still, { impactAt, choices });
  expect(planned.effect).toBe(effect);
  expect(JSON.stringify(planned).includes('its manifest says rbd.csi.ceph.com/restored')).toBe(effect === 'blocked');
});

it.each([
  ['long before', '2026-01-01T00:00:00Z', true],
  ['since', AFTER, false],
])(
  'a volume was restored %s the disaster, and its manifest names another disk',
  async (_, creationTimestamp, isAsked) => {
    const volume = rbd({ handle: 'image-0' });
    const labels = { 'velero.io/backup-name': 'nightly' };
    const objects = [...around, { ...volume, metadata: { ...volume.metadata, labels, creationTimestamp } }];
    const files = [{ path: '/m/pv.json', text: JSON.stringify(rbd({ handle: 'other', phase: 'Bound' })) }];
    const planned = await planIn(
      pvRebind,
      { ...input, manifests: '/m' },
      { objects, files, noCloud: true },
      { impactAt },
    );
    expect(JSON.stringify(planned).includes('its manifest says')).toBe(isAsked);
  },
);

it('pv/retain says that it finds no volume, also where a snapshot of EBS is left and the target names no account', async () => {
  const content = make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent left', {
    spec: { driver: 'ebs.csi.aws.com', volumeSnapshotRef: { namespace: 'shop', name: 'nightly' } },
    status: { snapshotHandle: 'snap-0123456789abcdef0', readyToUse: true },
  });
  const planned = await planIn(pvRetain, { namespace: 'shop' }, { objects: [content], noCloud: true });
  expect(planned).toMatchObject({ effect: 'blocked', because: expect.stringContaining('matches no PersistentVolume') });
});

it('a claim that still waits gets its Released volume back, which Kubernetes had once picked for it', async () => {
  const waiting = claimObject({ phase: 'Pending', volumeName: undefined });
  const planned = await plan([rbd({ boundByController: true }), waiting]);
  expect(changesIn(planned).map(({ object }) => object.name)).toContain('pv-0');
});

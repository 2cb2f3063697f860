import { describe, expect, it } from 'vitest';
import { CHANGE_TAG } from '../../src/model/owner-tags.ts';
import { isProven } from '../../src/model/proof.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { prove } from '../../src/proof/index.ts';
import { ec2Snapshot, claimObject, nodeObject, pvObject } from '../inventory/objects.ts';
import { stillWorld, type Still } from '../inventory/still-world.ts';
import {
  AFTER,
  BEFORE,
  SHOP,
  SINCE,
  WELL,
  claim,
  disk,
  look,
  pod,
  readyPod,
  tagsOf,
  volume,
  workload,
  wrongIn,
  OWN_TAGS,
} from './shop.ts';

describe('the last look', () => {
  it('finds a recovered namespace as it should be, with numbers', async () => {
    const found = await look(WELL);
    expect(isProven(found)).toBe(true);
    expect(found.map(({ text }) => text)).toEqual([
      '1 of 1 claims of shop are Bound on their old volumes',
      '1 of 1 pods of shop are ready',
    ]);
  });

  it.each([
    ['a step has made', {}, 0],
    ['has the copied tags of a snapshot of drctl', { [CHANGE_TAG]: 'one' }, 1],
  ])('a disk whose snapshot is gone, and that %s', async (_, more, doubts) => {
    const tags = { ...OWN_TAGS, 'drctl/step': 'prod/disks', ...more };
    const found = await look({ ...WELL, volumes: [disk('vol-0', { createTime: AFTER, snapshotId: 'snap-1', tags })] });
    expect(wrongIn(found).filter((one) => one.includes('which is gone'))).toHaveLength(doubts);
  });

  it('counts a volume from a snapshot, or one that Velero filled, as restored', async () => {
    const filled = { ...claim, metadata: { ...claim.metadata, labels: { 'velero.io/restore-name': 'by-hand' } } };
    const files = {
      apiVersion: 'velero.io/v1',
      kind: 'PodVolumeRestore',
      metadata: { name: 'x', namespace: 'velero', labels: { 'velero.io/restore-name': 'by-hand' } },
      status: { phase: 'Completed' },
    };
    const velero = (kind: string, name: string, more: object): KubeObject => ({
      apiVersion: 'velero.io/v1',
      kind,
      metadata: { name, namespace: 'velero' },
      ...more,
    });
    const known = [
      velero('Restore', 'by-hand', { spec: { backupName: 'nightly' } }),
      velero('Backup', 'nightly', { status: { startTimestamp: '2026-01-01T00:00:00Z' } }),
    ];
    const volumes = [disk('vol-0', { createTime: AFTER })];
    const copied = { ...WELL, volumes: [disk('vol-0', { createTime: AFTER, snapshotId: 'snap-1', tags: OWN_TAGS })] };
    // its snapshot is deleted: that may have been of an empty disk
    expect(wrongIn(await look(copied))[0]).toMatch(/^unseen: .*snap-1, which is gone/);
    const worlds = [
      { ...copied, snapshots: [ec2Snapshot('snap-1', 'vol-gone', { startTime: '2026-01-01T00:00:00Z' })] },
      { ...WELL, objects: [filled, volume, files, ...known], volumes },
    ];
    // the backup has expired: nobody knows what it held
    expect(wrongIn(await look({ ...WELL, objects: [filled, volume, files], volumes }))[0]).toMatch(
      /^unseen: .*by-hand/,
    );
    for (const world of worlds)
      expect((await look(world))[0]?.text).toMatch(
        /^1 of 1 claims of shop are Bound: 0 on old volumes, 1 restored from a backup(?:$|; .* of 2026-01-01)/,
      );
  });

  const old = pvObject({ name: 'pv-old', claim: 'shop/data-db-0', handle: 'vol-old', phaseSince: SINCE });
  const lost = pvObject({ name: 'pv-1', claim: 'shop/data-db-1', handle: 'vol-1', phaseSince: SINCE });
  const freed = pvObject({ name: 'pv-1', claim: undefined, handle: 'vol-1', phase: 'Available', phaseSince: SINCE });
  const unplaced = pvObject({ name: 'pv-0', claim: 'shop/data-db-0', uid: 'new', phase: 'Bound', zone: undefined });
  const secret = pod({ reason: 'CreateContainerConfigError', message: 'secret "db-password" not found' });

  const boundByKubernetes = {
    ...claim,
    metadata: { ...claim.metadata, annotations: { 'pv.kubernetes.io/bound-by-controller': 'yes' } },
  };
  const young = { ...volume, metadata: { ...volume.metadata, creationTimestamp: AFTER } };
  const spec = { volumes: [{ persistentVolumeClaim: { claimName: 'data-db-0' } }] };
  const mounting: KubeObject = { ...pod({ reason: 'Waiting' }), spec };

  it.each<[string, Still, string]>([
    [
      "a disk that was made for another's claim",
      { ...WELL, volumes: [disk('vol-0', { tags: tagsOf('data') })] },
      'bad: Claim shop/data-db-0 is on volume vol-0, which was made for claim blog/data',
    ],
    [
      'a claim without a volume',
      { ...WELL, objects: [claimObject({ name: 'data-db-0', phase: 'Pending', volumeName: undefined }), mounting] },
      'bad: Claim shop/data-db-0 is Pending',
    ],
    [
      'a volume that is bound to another claim',
      { ...WELL, objects: [claim, pvObject({ name: 'pv-0', claim: 'shop/data-db-0', uid: 'old' })] },
      'bad: Claim shop/data-db-0 names pv-0, which is not bound to it',
    ],
    [
      'a disk that EC2 does not have',
      { ...WELL, volumes: [] },
      'bad: EC2 has no volume vol-0, which claim shop/data-db-0 needs',
    ],
    ...['creating', 'error'].map((state): [string, Still, string] => [
      `a disk in state ${state}`,
      { ...WELL, volumes: [disk('vol-0', { state })] },
      `bad: Volume vol-0 of claim shop/data-db-0 is in state ${state}: no pod can use it`,
    ]),
    [
      'an empty disk, while the old one waits',
      { objects: [claim, volume, old], volumes: [disk('vol-0', { createTime: AFTER }), disk('vol-old')] },
      `bad: Claim shop/data-db-0 is on volume vol-0, which was made as a new, empty disk at ${AFTER}, after the disaster began, and its own pv-old waits for it. To take that one: --choose shop/data-db-0=pv-old`,
    ],
    [
      'a volume whose claim was not made again',
      { ...WELL, objects: [claim, volume, lost], volumes: [disk('vol-0'), disk('vol-1')] },
      'bad: pv-1 waits for claim shop/data-db-1, which is not there. If it has another name now, correct the manifests, or put that name into the next command. To have it made: --choose shop/data-db-1=pv-1',
    ],
    [
      'a pod that lacks a Secret',
      { ...WELL, objects: [claim, volume, workload('StatefulSet', 1, 0), secret] },
      'bad: StatefulSet shop/db has 0 of 1 pods ready. db-0: secret "db-password" not found',
    ],
    [
      'a set that drctl stopped, and nothing has started',
      { ...WELL, objects: [claim, volume, workload('StatefulSet', 0, 0, { 'drctl/rebind-replicas': '3' })] },
      'bad: StatefulSet shop/db runs no pod: drctl stopped its 3, and nothing has started them',
    ],
    [
      'a volume whose claimRef somebody took off, and whose claim was not made again',
      {
        ...WELL,
        objects: [claim, volume, freed],
        volumes: [disk('vol-0'), disk('vol-1', { tags: { ...tagsOf('data-db-1'), ...SHOP } })],
      },
      'bad: pv-1 waits for claim shop/data-db-1, which is not there. If it has another name now, correct the manifests, or put that name into the next command. To have it made: --choose shop/data-db-1=pv-1',
    ],
    [
      'a volume whose deletion failed, and whose claim was not made again',
      {
        ...WELL,
        objects: [claim, volume, pvObject({ name: 'pv-1', claim: 'shop/data-db-1', handle: 'vol-1', phase: 'Failed' })],
        volumes: [disk('vol-0'), disk('vol-1')],
      },
      'bad: pv-1 waits for claim shop/data-db-1, which is not there. If it has another name now, correct the manifests, or put that name into the next command. To have it made: --choose shop/data-db-1=pv-1',
    ],
    [
      'a volume that does not say its zone, where pods may start in two',
      { ...WELL, objects: [claim, unplaced, nodeObject(), nodeObject('node-b', 'eu-west-1b')] },
      'bad: Claim shop/data-db-0: pv-0 does not say that its volume is in zone eu-west-1a: a pod may start in another one, and wait there',
    ],
    [
      'a volume in a zone without nodes',
      { ...WELL, objects: [claim, volume, nodeObject('node-b', 'eu-west-1b')] },
      'bad: Claim shop/data-db-0: its volume vol-0 is in zone eu-west-1a, where no node is: no pod can use it',
    ],
    ['a namespace that is gone again', {}, 'bad: Namespace shop has no claim and no pod'],
    [
      'a new volume of which nobody asked a cloud',
      { objects: [boundByKubernetes, young], noCloud: true },
      `unseen: pv-0 of claim shop/data-db-0 was made at ${AFTER}, and may be new and empty. No cloud was asked about its disk. If it has the data: --choose shop/data-db-0=pv-0`,
    ],
  ])('names %s', async (_, world, says) => {
    expect(wrongIn(await look(world))[0]).toBe(says);
  });

  it('knows by the manifests how many pods a set had that somebody has stopped', async () => {
    const text = JSON.stringify(workload('StatefulSet', 3));
    const world = {
      ...WELL,
      objects: [claim, volume, workload('StatefulSet', 0, 0)],
      files: [{ path: '/shop/db.json', text }],
    };
    expect(wrongIn(await look(world, ['/shop']))).toEqual([
      'bad: StatefulSet shop/db runs no pod: the manifests say 3',
    ]);
    // a dump of a time in which it was stopped says 0 too
    expect(wrongIn(await look(world))).toEqual([expect.stringMatching(/^unseen: Nothing runs in shop/)]);
  });

  it('counts each pod, whoever has made it, but for those that have done their work', async () => {
    const other = (name: string, kind: string, status: object): KubeObject => {
      const ownerReferences = [{ apiVersion: 'x/v1', kind, name: `${name}-owner`, uid: 'u', controller: true }];
      return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'shop', ownerReferences }, status };
    };
    const waiting = {
      phase: 'Pending',
      containerStatuses: [{ state: { waiting: { reason: 'CreateContainerConfigError' } } }],
    };
    const objects = [
      ...(WELL.objects ?? []),
      other('web-7f-x', 'ReplicaSet', waiting),
      other('migrate-1', 'Job', { phase: 'Succeeded' }),
    ];
    expect(wrongIn(await look({ ...WELL, objects }))).toEqual([
      'bad: Pod shop/web-7f-x of ReplicaSet web-7f-x-owner is not ready: CreateContainerConfigError',
    ]);
  });

  it('knows by the tags of a snapshot whose data is on a disk that somebody made from it', async () => {
    const made = disk('vol-0', { createTime: AFTER, snapshotId: 'snap-1' });
    const snapshot = {
      id: 'snap-1',
      volumeId: 'vol-old',
      state: 'completed',
      startTime: BEFORE,
      tags: tagsOf('posts'),
    };
    const world = { ...WELL, volumes: [made], snapshots: [snapshot] };
    expect(wrongIn(await look(world))).toEqual([
      'bad: Claim shop/data-db-0 is on volume vol-0, made from snap-1, which was taken of the volume of claim blog/posts',
    ]);
  });

  it('looks at every namespace that the manifests name', async () => {
    const path = '/manifests/db.yaml';
    const other = { ...workload('StatefulSet', 1), metadata: { name: 'db', namespace: 'shop-data' } };
    const world = { ...WELL, files: [{ path, text: JSON.stringify(other) }] };
    expect(wrongIn(await look(world, ['/manifests']))).toEqual([
      'bad: StatefulSet shop-data/db is in the manifests, and is not there',
    ]);
  });

  it('misses a workload of the manifests, and members of a set, but not pods that an autoscaler decides on', async () => {
    const manifest = (kind: string, spec: object) =>
      JSON.stringify({ apiVersion: 'apps/v1', kind, metadata: { name: 'db' }, spec });
    const looked = (...texts: string[]) => {
      const files = texts.map((text, index) => ({ path: `/shop/${index}.json`, text }));
      const objects = [claim, volume, workload('StatefulSet', 1), workload('Deployment', 1), readyPod('db-0')];
      return look({ ...WELL, objects, files }, ['/shop']);
    };
    expect(wrongIn(await looked(manifest('StatefulSet', { replicas: 2 }), manifest('DaemonSet', {})))).toEqual([
      'bad: DaemonSet shop/db is in the manifests, and is not there',
      'bad: StatefulSet shop/db runs 1 pods: the manifests say 2',
    ]);
    expect(wrongIn(await looked(manifest('Deployment', { replicas: 2 }), manifest('StatefulSet', {})))).toEqual([]);
  });

  it('counts the members that a set wants now, not those that its status still counts', async () => {
    const moved = { ...workload('StatefulSet', 2), spec: { replicas: 2, ordinals: { start: 3 } } };
    const old = [0, 1].map((at) => readyPod(`db-${at}`));
    expect(wrongIn(await look({ ...WELL, objects: [claim, volume, moved, ...old] }))).toEqual([
      'bad: StatefulSet shop/db has 0 of 2 pods ready. no pod says why',
    ]);
    const there = [3, 4].map((at) => readyPod(`db-${at}`));
    expect(wrongIn(await look({ ...WELL, objects: [claim, volume, moved, ...there] }))).toEqual([]);
  });

  it('does not take the pods of the old version for those of a new one that does not start', async () => {
    const stuck = {
      ...workload('Deployment', 2),
      status: { readyReplicas: 2, updatedReplicas: 1, unavailableReplicas: 1 },
    };
    expect(wrongIn(await look({ ...WELL, objects: [claim, volume, stuck] }))).toEqual([
      'bad: Deployment shop/db has 1 of 2 pods ready. no pod says why',
    ]);
    const beside = { ...workload('Deployment', 1), status: { replicas: 2, readyReplicas: 1, updatedReplicas: 1 } };
    expect(wrongIn(await look({ ...WELL, objects: [claim, volume, beside] }))).toEqual([
      expect.stringContaining('has 0 of 1 pods ready'),
    ]);
  });

  it('takes no claim for lost that nothing uses yet, or that lives and ends with its pod', async () => {
    const unused = claimObject({ name: 'nightly', phase: 'Pending', volumeName: undefined, createdAt: BEFORE });
    const scratch = claimObject({ name: 'web-b7b9q-scratch', uid: 'w', volumeName: 'pv-w' });
    const owner = { apiVersion: 'v1', kind: 'Pod', name: 'web-b7b9q', uid: 'p' };
    const ephemeral = { ...scratch, metadata: { ...scratch.metadata, ownerReferences: [owner] } };
    // of an earlier pod of the same workload
    const old = pvObject({ name: 'pv-old', claim: 'shop/web-x2x8p-scratch', phase: 'Released', handle: 'vol-1' });
    const still = { objects: [claim, volume, unused, ephemeral, old], volumes: [disk('vol-0'), disk('vol-1')] };
    expect(wrongIn(await look(still))).toEqual([]);
    expect(wrongIn(await look({ ...still, objects: [claim, volume, old] }))).toHaveLength(1);
    // its disk has gone with it
    expect(wrongIn(await look({ ...still, volumes: [disk('vol-0')] }))).toEqual([]);
  });

  it('without the time of the disaster believes no young volume that was made for its claim', async () => {
    const young = { ...WELL, volumes: [disk('vol-0', { createTime: AFTER })], now: '2026-11-20T12:00:00Z' };
    const asked = async (createdAt: string) => {
      const live = { ...claim, metadata: { ...claim.metadata, creationTimestamp: createdAt } };
      const world = stillWorld({ ...young, objects: [live, volume] });
      return wrongIn(await prove({ places: [{ endpoint: 'cluster', namespace: 'shop' }], manifests: [] }, world));
    };
    expect(await asked('2026-10-01T00:00:00Z')).toEqual([
      expect.stringContaining('Nobody said when the disaster began'),
    ]);
    // pointed at a volume that was there before it
    expect(await asked('2026-11-20T11:00:00Z')).toEqual([]);
  });

  it('calls a volume old that was made from a snapshot long before the disaster', async () => {
    const world = { ...WELL, volumes: [disk('vol-0', { snapshotId: 'snap-golden' })] };
    expect((await look(world))[0]?.text).toBe('1 of 1 claims of shop are Bound on their old volumes');
  });

  it('does not take a free volume that Kubernetes gave a new claim for its own', async () => {
    const annotations = { 'pv.kubernetes.io/bound-by-controller': 'yes' };
    const late: KubeObject = { ...claim, metadata: { ...claim.metadata, creationTimestamp: AFTER, annotations } };
    const picked = { ...volume, metadata: { ...volume.metadata, annotations } };
    const world = (tags: Record<string, string>, made = late) => ({
      ...WELL,
      objects: [made, picked, workload('StatefulSet', 1), readyPod('db-0')],
      volumes: [disk('vol-0', { tags })],
    });
    expect(wrongIn(await look(world({})))).toEqual([expect.stringContaining('Nothing says whose data is on it')]);
    const own = { ...SHOP, 'kubernetes.io/created-for/pvc/name': 'data-db-0' };
    expect(wrongIn(await look(world(own)))).toEqual([]);
    // the claim named its volume, and whoever wrote that may have mixed them up
    const named = { ...late, metadata: { ...late.metadata, annotations: {} } };
    expect(wrongIn(await look(world({}, named)))).toEqual([expect.stringContaining('somebody gave it pv-0')]);
  });

  it('names volumes that were set aside, and that somebody has deleted since', async () => {
    const places = [{ endpoint: 'cluster', namespace: 'shop' }] as const;
    const ended = { places, manifests: [], since: '2026-11-20T10:00:00Z', setAside: ['vol-0', 'vol-7', 'fs-1'] };
    const findings = await prove(ended, stillWorld(WELL));
    expect(wrongIn(findings)).toEqual([
      expect.stringContaining('1 new volume that was set aside, to be kept, is gone: vol-7'),
    ]);
  });

  it('names a volume that was used after the time which a person gave, and whose claim is not there', async () => {
    const later = pvObject({
      name: 'pv-1',
      claim: 'shop/exports',
      handle: 'vol-1',
      phaseSince: '2026-11-20T11:00:00Z',
    });
    const made = { ...later, metadata: { ...later.metadata, creationTimestamp: AFTER } };
    const world = {
      ...WELL,
      objects: [...(WELL.objects ?? []), made],
      volumes: [disk('vol-0'), disk('vol-1', { createTime: AFTER })],
    };
    expect(wrongIn(await look(world))).toEqual([expect.stringContaining('If the disaster began later')]);
  });

  it('does not call a namespace recovered whose database has no pod, because its operator does not run', async () => {
    const path = '/manifests/db.yaml';
    const text = 'apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: orders, namespace: shop}\n';
    const own = claimObject({ name: 'orders-1' });
    const world = { ...WELL, objects: [claim, volume, own], files: [{ path, text }] };
    const stopped = 'bad: No pod runs for Cluster shop/orders. Does its operator run? Has somebody paused it?';
    const twice = { ...world, files: [...world.files, { path: '/manifests/dump.yaml', text }] };
    expect(wrongIn(await look(twice, ['/manifests'])).filter((one) => one === stopped)).toHaveLength(1);
    const web = [workload('Deployment', 1), readyPod('db-1')];
    const beside = { ...world, objects: [claim, volume, own, ...web] };
    expect(wrongIn(await look(beside, ['/manifests']))).toContain(stopped);
    const running = { ...world, objects: [claim, volume, own, readyPod('orders-1')] };
    expect(wrongIn(await look(running, ['/manifests']))).not.toContain(stopped);
    const other = text.replace('postgresql.cnpg.io/v1\nkind: Cluster', 'kafka.strimzi.io/v1\nkind: KafkaTopic');
    const topic = { ...WELL, objects: [claim, volume], files: [{ path, text: other }] };
    expect(wrongIn(await look(topic, ['/manifests']))).toEqual([]);
  });

  it('names a volume that was made shortly before the disaster: the time that a person gave may be too late', async () => {
    const world = { ...WELL, volumes: [disk('vol-0', { createTime: '2026-11-20T09:40:00Z' })] };
    expect((await look(world))[0]?.text).toContain(
      'the first at 2026-11-20T09:40:00Z: look into them if it began earlier',
    );
  });

  it('leaves alone what the namespace has left when it was deleted before', async () => {
    const earlier = pvObject({ name: 'pv-1', claim: 'shop/data-db-1', handle: 'vol-1', phaseSince: BEFORE });
    const world = { ...WELL, objects: [claim, volume, earlier], volumes: [disk('vol-0'), disk('vol-1')] };
    expect(wrongIn(await look(world))).toEqual([]);
  });
});

it('before users are let in, it judges the claims and no workload', async () => {
  const objects = [claim, volume, workload('StatefulSet', 1, 0)];
  expect(wrongIn(await look({ objects, volumes: [disk('vol-0')] }, [], { onlyData: true }))).toEqual([]);
  const volumes = [disk('vol-0', { createTime: AFTER })];
  expect(wrongIn(await look({ objects, volumes }, [], { onlyData: true }))).toEqual([
    expect.stringContaining('a new, empty disk'),
  ]);
});

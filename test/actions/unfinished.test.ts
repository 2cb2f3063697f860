import { describe, expect, it } from 'vitest';
import { holdFields, stakeIn } from '../../src/actions/holding.ts';
import { tooEarlyFor, unfinishedIn, waitingAnywhere, waitingAtStake } from '../../src/actions/unfinished.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { make } from '../consequences/objects.ts';
import { claimObject, ec2Snapshot, ec2VolumeFor, pvObject, type PvOptions } from '../inventory/objects.ts';
import { type Ec2Volume, type Still, stillWorld } from '../inventory/still-world.ts';

const IMPACT = '2026-11-20T10:00:00Z';
const cloud = (id: string, more: Partial<Ec2Volume> = {}): Ec2Volume => ({
  id,
  state: 'available',
  sizeGiB: 10,
  zone: 'eu-west-1a',
  createTime: '2026-01-01T00:00:00Z',
  tags: {},
  attachments: [],
  ...more,
});
const old = (more: PvOptions = {}) => pvObject({ name: 'pv-old', handle: 'vol-old', phaseSince: IMPACT, ...more });
const late = { createTime: '2026-11-20T11:00:00Z' };
const bound = pvObject({ name: 'pv-new', handle: 'vol-new', uid: 'new-uid', phase: 'Bound' });
const claim = claimObject({ volumeName: 'pv-new' });
const set = (annotations: Record<string, string>): KubeObject => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'kafka', namespace: 'shop', annotations },
  spec: { replicas: 0 },
});

const cluster = { uid: 'u', servers: [], hasArgocd: true, eksArn: 'arn:aws:eks:eu-west-1:1:cluster/new' };

async function found(still: Still, namespaces: readonly string[] = ['shop']): Promise<readonly string[]> {
  const unfinished = await unfinishedIn(stillWorld(still), namespaces, {
    impactAt: IMPACT,
    atStake: ['shop'],
    target: 'prod',
    cluster,
  });
  return Object.values(unfinished).flat();
}

describe('too early for Argo CD (fact 21)', () => {
  it('a volume waits for a claim that is not there', async () => {
    expect(await found({ objects: [old()], volumes: [cloud('vol-old')] })).toEqual([
      'claim shop/data-kafka-0 is not recovered yet',
    ]);
  });

  it.each([
    ['its own', 'new', {}, true],
    ['that of another cluster', 'old', {}, false],
    ['one that this target has protected on its earlier cluster', 'old', { 'drctl/do-not-delete': 'prod/hold' }, true],
    ['one that another target has protected', 'old', { 'drctl/do-not-delete': 'staging/hold' }, false],
  ])('only a disk with tags is left of a claim: %s', async (_, name, more, waits) => {
    const disk = ec2VolumeFor('vol-old', 'db');
    const volumes = [{ ...disk, tags: { ...disk.tags, [`kubernetes.io/cluster/${name}`]: 'owned', ...more } }];
    expect(await found({ volumes })).toEqual(waits ? ['claim shop/db is not recovered yet'] : []);
  });

  it('the claim is there, on another volume, and its own of before the incident start waits', async () => {
    const objects = [old(), bound, claim];
    expect(await found({ objects, volumes: [cloud('vol-old'), cloud('vol-new', late)] })).toEqual([
      'claim shop/data-kafka-0 is on another volume, and its own pv-old waits for it',
    ]);
  });

  it('another claim has got the disk, or only a snapshot is left of it', async () => {
    const disk = ec2VolumeFor('vol-old', 'db');
    const taken = (startTime: string) => ({
      snapshots: [ec2Snapshot('snap-1', 'vol-old', { startTime, tags: disk.tags })],
    });
    const waits = ['claim shop/db is not recovered yet'];
    expect(await found({ objects: [old({ claim: 'rescue/look', phase: 'Bound' })], volumes: [disk] })).toEqual(waits);
    expect(await found(taken('2026-11-20T03:00:00Z'))).toEqual(waits);
  });

  it('a set is stopped until its turn', async () => {
    expect(await found({ objects: [set({ 'drctl/rebind-replicas': '3' })] })).toEqual([
      'StatefulSet shop/kafka is stopped until its turn',
    ]);
  });
});

describe('no reason to wait', () => {
  it('every claim on its volume, and what was made too early kept aside', async () => {
    const aside = old({ name: 'pv-aside', handle: 'vol-aside' });
    const volumes = [cloud('vol-aside', late), cloud('vol-new')];
    expect(await found({ objects: [bound, claim, aside, set({})], volumes })).toEqual([]);
  });

  it('a volume that an earlier deletion left, long before the incident start', async () => {
    const objects = [old({ phaseSince: '2026-03-01T00:00:00Z' }), bound, claim];
    expect(await found({ objects, volumes: [cloud('vol-old'), cloud('vol-new')] })).toEqual([]);
  });

  it('volumes of another namespace, and no namespace at all', async () => {
    expect(await found({ objects: [old({ claim: 'bank/data-0' })], volumes: [cloud('vol-old')] })).toEqual([]);
    expect(await found({ objects: [old()] }, [])).toEqual([]);
  });

  it('without AWS only what is not Bound is known', async () => {
    expect(await found({ objects: [old(), bound, claim], noCloud: true })).toEqual([]);
    expect(await found({ objects: [old()], noCloud: true })).toHaveLength(1);
  });
});

it.each([
  ['prod/hold', ['claim shop/db is not recovered yet']],
  ['staging/hold', []],
])('what deploys nobody knows where also waits for a bare disk with the tag of %s', async (mark, waiting) => {
  const disk = ec2VolumeFor('vol-old', 'db');
  const world = stillWorld({ volumes: [{ ...disk, tags: { ...disk.tags, 'drctl/do-not-delete': mark } }] });
  expect(await waitingAnywhere(world, { target: 'prod', atStake: [] })).toEqual(waiting);
});

it.each([
  ['has no claim', [], ['claim shop/db is not recovered yet']],
  ['runs on other claims', [bound, claim], []],
])('only a snapshot is left of a claim of a neighbour that %s', async (_, objects, waiting) => {
  const { tags } = ec2VolumeFor('vol-old', 'db');
  const snapshots = [ec2Snapshot('snap-1', 'vol-old', { startTime: '2026-11-20T03:00:00Z', tags })];
  const asking = { impactAt: IMPACT, atStake: ['blog'], target: 'prod', cluster };
  expect(await unfinishedIn(stillWorld({ objects, snapshots }), ['shop'], asking)).toEqual({ shop: waiting });
});

it.each<[string, string, KubeObject[], Record<string, number[]>, boolean]>([
  ['is at stake, and has no claim', 'shop', [], { db: [50] }, true],
  ['has other claims, and the job last ran then', 'shop', [bound, claim], { db: [6], 'data-kafka-0': [6] }, true],
  ['has other claims with daily snapshots', 'shop', [bound, claim], { db: [6, 13], 'data-kafka-0': [1] }, true],
  ['went on without that claim', 'shop', [bound, claim], { db: [6, 7], 'data-kafka-0': [1] }, false],
  ['has taken one last snapshot of it', 'shop', [bound, claim], { db: [8] }, false],
  ['is a neighbour with weekly snapshots', 'blog', [], { db: [6, 13] }, true],
  ['is a neighbour that was given up', 'blog', [], { db: [50, 57] }, false],
])('only older snapshots are left of a claim, and its namespace %s', async (_, atStake, objects, ages, waits) => {
  const snapshots = Object.entries(ages).flatMap(([name, all]) =>
    all.map((days) => {
      const startTime = new Date(Date.parse(IMPACT) - days * 86_400_000).toISOString();
      const disk = name === 'db' ? 'vol-db' : 'vol-new';
      return ec2Snapshot(`snap-${name}-${days}`, disk, { startTime, tags: ec2VolumeFor('vol', name).tags });
    }),
  );
  const asking = { impactAt: IMPACT, atStake: [atStake], target: 'prod', cluster };
  const { shop } = await unfinishedIn(
    stillWorld({ objects, snapshots, volumes: [cloud('vol-new')] }),
    ['shop'],
    asking,
  );
  expect(shop).toEqual(waits ? ['claim shop/db is not recovered yet'] : []);
});

it('a run without an incident start goes by the one that the stop has noted', () => {
  const whose = {
    address: 'prod/freeze',
    target: 'prod',
    endpoint: 'cluster',
    baseDir: '',
    cluster,
    about: 'shop',
  } as const;
  const annotations = holdFields({}, { ...whose, impactAt: IMPACT }).patch as Record<string, string>;
  expect(stakeIn([{ annotations }], whose)).toEqual({ atStake: ['shop'], impactAt: '2026-11-20T10:00:00.000Z' });
});

describe('what else is left of a claim', () => {
  const content = make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent nightly', {
    spec: { volumeSnapshotRef: { namespace: 'shop', name: 'gone' } },
  });
  const backedUp = (completionTimestamp: string) => {
    const part = make('velero.io/v1 PodVolumeBackup velero/part', {
      spec: { sourceNamespace: 'shop', sourcePVC: 'db' },
      status: { phase: 'Completed' },
    });
    return [
      make('velero.io/v1 Backup velero/nightly', {
        status: { completionTimestamp, startTimestamp: completionTimestamp },
      }),
      { ...part, metadata: { ...part.metadata, labels: { 'velero.io/backup-name': 'nightly' } } },
    ];
  };

  it('the content of a CSI snapshot counts while the namespace has no claim', async () => {
    expect(await found({ objects: [content] })).toEqual([expect.stringContaining('VolumeSnapshotContent nightly')]);
    expect(await found({ objects: [content, bound, claim] })).toEqual([]);
  });

  it('a backup of its files counts if it is of the last days', async () => {
    expect(await found({ objects: backedUp('2026-11-20T03:00:00Z') })).toEqual(['claim shop/db is not recovered yet']);
    expect(await found({ objects: backedUp('2026-09-01T03:00:00Z') })).toEqual([]);
  });

  it('without the incident start, a snapshot is recent by the time at which the deployer was stopped', async () => {
    const [gone, living] = [ec2VolumeFor('vol-old', 'db'), ec2VolumeFor('vol-new', 'data-kafka-0')];
    const snapshots = [
      ec2Snapshot('snap-1', gone.id, { startTime: '2026-11-16T03:00:00Z', tags: gone.tags }),
      ec2Snapshot('snap-2', living.id, { startTime: '2026-11-20T03:00:00Z', tags: living.tags }),
    ];
    const world = stillWorld({ objects: [bound, claim], snapshots, volumes: [living] });
    const asking = { atStake: ['shop'], target: 'prod', cluster };
    expect(await waitingAtStake(world, asking)).toEqual([]);
    expect(await waitingAtStake(world, { ...asking, stoppedAt: Date.parse('2026-11-16T12:00:00Z') })).toHaveLength(1);
  });
});

it.each([
  ['half an hour before the incident start', old({ claim: 'blog/db', phaseSince: '2026-11-20T09:30:00Z' }), 'blog'],
  ['and has lost its claimRef', old({ claim: undefined, phase: 'Available' }), 'shop'],
])('anywhere, a volume counts that was released %s', async (_, pv, namespace) => {
  const world = stillWorld({ objects: [pv], volumes: [ec2VolumeFor('vol-old', 'db')] });
  expect(await waitingAnywhere(world, { impactAt: IMPACT, target: 'prod', atStake: [] })).toEqual([
    `claim ${namespace}/db is not recovered yet`,
  ]);
});

it('the reasons of the namespace at stake come first, and three are named', async () => {
  const objects = ['a', 'b', 'c', 'shop'].map((name) => old({ name, handle: `vol-${name}`, claim: `${name}/db` }));
  const waiting = await waitingAnywhere(stillWorld({ objects }), { target: 'prod', atStake: ['shop'] });
  expect(tooEarlyFor('Flux', waiting)?.because).toMatch(/: claim shop\/db .*; claim a.*; claim b.*1 more reason/);
});

it('a protected disk counts for the claim of its PersistentVolume, and not for an earlier name in its tags', async () => {
  const volumes = [ec2VolumeFor('vol-old', 'migration', {}, { 'drctl/do-not-delete': 'prod/hold' }), cloud('vol-new')];
  const world = stillWorld({ objects: [old({ phaseSince: '2026-03-01T00:00:00Z' }), bound, claim], volumes });
  expect(await waitingAnywhere(world, { impactAt: IMPACT, target: 'prod', atStake: ['shop'] })).toEqual([]);
});

it.each([
  ['of EBS', 'after', {}, true],
  ['of EBS', 'before', {}, false],
  ['of another driver', 'after', { driver: 'driver.longhorn.io', handle: 'a' }, false],
])('without AWS, a claim is on a volume %s from %s the incident start', async (_, when, more, waits) => {
  const pv = pvObject({ name: 'pv-new', handle: 'vol-new', uid: 'new-uid', phase: 'Bound', ...more });
  const creationTimestamp = when === 'after' ? late.createTime : '2026-01-01T00:00:00Z';
  const objects = [{ ...pv, metadata: { ...pv.metadata, creationTimestamp } }, claim];
  expect((await found({ objects, noCloud: true })).join().includes('cannot read the snapshots of EC2')).toBe(waits);
});

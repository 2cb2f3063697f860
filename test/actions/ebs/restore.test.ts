import { describe, expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { claimObject, ec2Volume, ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import type { Ec2Snapshot, Still } from '../../inventory/still-world.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const IMPACT = { impactAt: '2026-11-20T10:00:00Z' };
const input = { namespace: 'shop', claims: ['data-kafka-0', 'data-kafka-1'] };

function snapshot(id: string, name: string, startTime: string, more: Partial<Ec2Snapshot> = {}): Ec2Snapshot {
  const tags = { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': name };
  return { id, volumeId: 'vol-gone', state: 'completed', startTime, tags, ...more };
}

const LATE = snapshot('snap-late', 'data-kafka-0', '2026-11-20T11:00:00Z', { volumeId: 'vol-empty' });
const NIGHTLY = [
  snapshot('snap-old', 'data-kafka-0', '2026-11-18T03:00:00Z'),
  snapshot('snap-new', 'data-kafka-0', '2026-11-20T03:00:00Z'),
  { ...LATE, tags: { ...LATE.tags, 'drctl/disk-made': '2026-11-20T10:30:00Z' } },
  snapshot('snap-open', 'data-kafka-0', '2026-11-20T09:00:00Z', { state: 'error' }),
];
const planWith = (still: Still, situation = IMPACT) =>
  planIn(ebsRestore, input, { objects: [nodeObject()], snapshots: NIGHTLY, ...still }, situation);

describe('ebs/restore', () => {
  it('makes a volume from the newest whole snapshot of before the disaster, with the tags of its claim', async () => {
    const planned = await planWith({});
    expect(changesIn(planned).map(({ body }) => body)).toMatchObject([
      {
        snapshotId: 'snap-new',
        zone: 'eu-west-1a',
        tags: {
          'kubernetes.io/created-for/pvc/namespace': 'shop',
          'kubernetes.io/created-for/pvc/name': 'data-kafka-0',
          'ebs.csi.aws.com/cluster': 'true',
        },
      },
    ]);
    expect(planned).toMatchObject({ lost: expect.stringContaining('2026-11-20T03:00Z') as string });
  });

  it('names the newer snapshot where a person chooses an older one', async () => {
    const chosen = { ...IMPACT, choices: { 'shop/data-kafka-0': 'snap-old' } };
    expect(await planWith({}, chosen)).toMatchObject({
      lost: expect.stringContaining('snap-new is a newer') as string,
    });
    expect(JSON.stringify(await planWith({}))).not.toContain('is a newer');
  });

  it('asks for the same volume each time, until it shows', async () => {
    const [first, again] = [changesIn(await planWith({})), changesIn(await planWith({}))];
    expect(first).toEqual(again);
    const made = ec2VolumeFor('vol-new', 'data-kafka-0', {
      snapshotId: 'snap-new',
      createTime: '2026-11-20T12:00:00Z',
    });
    const volumes = [{ ...made, tags: { ...made.tags, 'drctl/step': 'prod-eu/step' } }];
    expect(await planWith({ volumes })).toMatchObject({
      effect: 'satisfied',
      lost: expect.stringContaining(
        'What was written to 1 claim (shop/data-kafka-0) after its snapshot is lost',
      ) as string,
    });
    const waiting = await planWith({ volumes: volumes.map((one) => ({ ...one, state: 'creating' })) });
    expect(waiting).toMatchObject({ effect: 'changes', items: [{ changes: [] }] });
    const vanished = { ...IMPACT, justDone: () => first };
    expect(await planWith({}, vanished)).toMatchObject({
      items: [{ changes: [], because: expect.stringContaining('KMS key') as string }],
    });
    // a disaster later, that loss is an old one
    const later = JSON.stringify(await planWith({ volumes }, { impactAt: '2026-12-20T10:00:00Z' }));
    expect(later).not.toContain('What was written');
  });

  it('leaves claims alone that have a volume or a disk', async () => {
    const nothing = { effect: 'satisfied' };
    const nightly = NIGHTLY.map((one) => ({ ...one, volumeId: 'vol-0' }));
    const still = { volumes: [ec2VolumeFor('vol-0', 'data-kafka-0')], snapshots: nightly };
    expect(await planWith(still)).toMatchObject(nothing);
    expect(await planWith({ noCloud: true })).toMatchObject(nothing);
  });

  it('names the snapshot of a claim whose PersistentVolume has lost its disk', async () => {
    expect(blockedBecause(await planWith({ objects: [nodeObject(), pvObject({ handle: 'vol-9' })] }))).toMatch(
      /--choose shop\/data-kafka-0=snap-/,
    );
  });

  it.each([
    ['by-hand', 'blocked'],
    ['drctl-0123', 'satisfied'],
  ])('a claim that Restore %s has put on an empty disk, beside a snapshot: %s', async (restore, effect) => {
    const volume = pvObject({ handle: 'vol-0', phase: 'Bound' });
    const plain = claimObject({ volumeName: volume.metadata.name });
    const claim = { ...plain, metadata: { ...plain.metadata, labels: { 'velero.io/restore-name': restore } } };
    const volumes = [ec2VolumeFor('vol-0', 'data-kafka-0', { createTime: '2026-11-20T11:30:00Z' })];
    const planned = await planWith({ objects: [nodeObject(), volume, claim], volumes });
    expect(planned.effect).toBe(effect);
    expect(JSON.stringify(planned).includes('--choose shop/data-kafka-0=snap-new')).toBe(effect === 'blocked');
  });

  it.each([
    ['snap-late', 'blocked'],
    ['snap-new', 'satisfied'],
  ])('a claim that somebody has put on a disk from %s, beside a snapshot of before: %s', async (snapshotId, effect) => {
    const volume = pvObject({ handle: 'vol-0', phase: 'Bound' });
    const objects = [nodeObject(), volume, claimObject({ volumeName: volume.metadata.name })];
    const volumes = [ec2VolumeFor('vol-0', 'data-kafka-0', { createTime: '2026-11-20T11:30:00Z', snapshotId })];
    const planned = await planWith({ objects, volumes });
    expect(planned.effect).toBe(effect);
    expect(/MAY BE EMPTY.*--choose shop\/data-kafka-0=snap-new/.test(JSON.stringify(planned))).toBe(
      effect === 'blocked',
    );
  });

  it('waits for a newer snapshot that is not complete, unless a person chooses the older one', async () => {
    const open = snapshot('snap-slow', 'data-kafka-0', '2026-11-20T09:30:00Z', { state: 'pending' });
    for (const snapshots of [[...NIGHTLY, open], [open]])
      expect(blockedBecause(await planWith({ snapshots }))).toContain(
        'snap-slow of 2026-11-20T09:30Z, is not complete',
      );
    const chosen = { ...IMPACT, choices: { 'shop/data-kafka-0': 'snap-new' } };
    expect(changesIn(await planWith({ snapshots: [...NIGHTLY, open] }, chosen))).toMatchObject([
      { body: { snapshotId: 'snap-new' } },
    ]);
  });

  it('asks where a standby runs on its own disk, and a snapshot of the lost cluster is left', async () => {
    const nightly = snapshot('snap-prod', 'data-kafka-0', '2026-11-20T03:00:00Z');
    const still = {
      snapshots: [{ ...nightly, tags: { ...nightly.tags, KubernetesCluster: 'prod-1' } }],
      volumes: [ec2VolumeFor('vol-0', 'data-kafka-0', { createTime: '2026-08-01T00:00:00Z' })],
      objects: [nodeObject(), pvObject({ phase: 'Bound' })],
    };
    const told = { ...IMPACT, cluster: { uid: 'u', servers: [], hasArgocd: false, lost: ['prod-1'] } };
    expect(blockedBecause(await planWith(still, told))).toContain('but snap-prod was taken of another one');
  });

  it('takes a snapshot without tags for that of the claim whose dumped volume names its disk', async () => {
    const files = [{ path: '/m/pv.yaml', text: JSON.stringify(pvObject({ phase: 'Bound' })) }];
    const byHand = snapshot('snap-hand', '', '2026-11-20T08:00:00Z', { volumeId: 'vol-0', tags: {} });
    const planOf = (...snapshots: Ec2Snapshot[]) =>
      planIn(ebsRestore, { ...input, manifests: '/m' }, { objects: [nodeObject()], snapshots, files }, IMPACT);
    expect(changesIn(await planOf(byHand))).toMatchObject([{ body: { snapshotId: 'snap-hand' } }]);
    expect(blockedBecause(await planOf(byHand, ...NIGHTLY))).toContain('snapshots of 2 volumes');
  });

  it('asks where a volume is left, and a later snapshot is of another one', async () => {
    const volumes = [ec2VolumeFor('vol-0', 'data-kafka-0', { createTime: '2026-08-01T00:00:00Z' })];
    const asked = blockedBecause(await planWith({ volumes }));
    expect(asked).toContain('volume vol-0 is left of shop/data-kafka-0, but snap-new was taken of another one');
    const choose = (volume: string) =>
      planWith({ volumes }, { ...IMPACT, choices: { 'shop/data-kafka-0': volume } } as typeof IMPACT);
    expect(changesIn(await choose('snap-new'))).toMatchObject([{ body: { snapshotId: 'snap-new' } }]);
    expect(await choose('vol-0')).toMatchObject({
      effect: 'satisfied',
      lost: expect.stringContaining('snap-new may have newer data of shop/data-kafka-0') as string,
    });
    // the volume is younger than that life, or was in use until the disaster
    const young = [ec2VolumeFor('vol-0', 'data-kafka-0', { createTime: '2026-11-20T04:00:00Z' })];
    expect(await planWith({ volumes: young, objects: [nodeObject(), pvObject()] })).toMatchObject({
      effect: 'satisfied',
    });
    // only its tags tie it to the claim, and they name no cluster
    expect((await planWith({ volumes: young })).effect).toBe('blocked');
    const used = pvObject({ phaseSince: '2026-11-20T10:00:01Z' });
    expect(await planWith({ volumes, objects: [nodeObject(), used] })).toMatchObject({ effect: 'satisfied' });
    // released before: long ago, by an earlier recovery just now, or with the uid taken off since
    for (const idle of [
      { phaseSince: '2026-10-01T00:00:00Z' },
      { phaseSince: '2026-11-20T09:59:50Z' },
      { phaseSince: '2026-10-01T00:00:00Z', uid: undefined, phase: 'Available' },
      { phaseSince: '2026-11-20T10:30:00Z', uid: undefined, phase: 'Available', resourceVersion: '419' },
    ])
      expect((await planWith({ volumes, objects: [nodeObject(), pvObject(idle)] })).effect).toBe('blocked');
  });

  it.each([
    ['a moment after', '2026-11-20T03:00:03Z', 'blocked'],
    ['a moment before', '2026-11-20T02:59:57Z', 'blocked'],
    ['for weeks after', '2026-11-20T03:00:00Z', 'satisfied', '2026-10-01T03:00:00Z'],
  ])('a disk that the job copied %s one that is gone', async (_, own, effect, other = '2026-11-20T03:00:00Z') => {
    const tagged = ec2VolumeFor('vol-0', 'data-kafka-0', { createTime: '2026-01-01T00:00:00Z' });
    const volumes = [{ ...tagged, tags: { ...tagged.tags, KubernetesCluster: 'prod' } }];
    const snapshots = [
      snapshot('snap-a', 'data-kafka-0', own, { volumeId: 'vol-0' }),
      snapshot('snap-b', 'data-kafka-0', other),
    ];
    const situation = { ...IMPACT, cluster: { eksArn: 'arn:aws:eks:eu-west-1:1:cluster/prod' } };
    expect((await planWith({ volumes, snapshots }, situation)).effect).toBe(effect);
  });

  it('asks about a disk that somebody has restored from another snapshot, perhaps for another cluster', async () => {
    const made = (snapshotId: string, tags: object) => {
      const disk = ec2VolumeFor('vol-made', 'data-kafka-0', { snapshotId, createTime: '2026-11-20T12:00:00Z' });
      return { volumes: [{ ...disk, tags: { ...disk.tags, ...tags } }] };
    };
    for (const tags of [{ 'drctl/step': 'prod-us/step' }, {}]) {
      expect(blockedBecause(await planWith(made('snap-theirs', tags)))).toContain('perhaps for another cluster');
      expect((await planWith(made('snap-new', tags))).effect).toBe('satisfied');
    }
    const chosen = { ...IMPACT, choices: { 'shop/data-kafka-0': 'snap-new' } };
    expect(changesIn(await planWith(made('snap-theirs', {}), chosen))).toMatchObject([
      { body: { snapshotId: 'snap-new' } },
    ]);
  });

  it.each(['2026-11-20T05:00:00Z', '2026-11-20T12:00:00Z'])(
    'does not take a copy of %s that another claim uses for its snapshot',
    async (createTime) => {
      const tested = {
        objects: [nodeObject(), pvObject({ claim: 'shop-test/data-kafka-0', handle: 'vol-test', phase: 'Bound' })],
        volumes: [ec2VolumeFor('vol-test', 'data-kafka-0', { snapshotId: 'snap-new', createTime })],
      };
      expect(blockedBecause(await planWith(tested))).toContain('but shop-test/data-kafka-0 has used it');
      const chosen = { ...IMPACT, choices: { 'shop/data-kafka-0': 'snap-new' } };
      expect(changesIn(await planWith(tested, chosen))).toMatchObject([{ body: { snapshotId: 'snap-new' } }]);
    },
  );

  it('replaces an empty volume that was made since the disaster', async () => {
    const empty = ec2VolumeFor('vol-empty', 'data-kafka-0', { createTime: '2026-11-20T11:30:00Z' });
    expect(changesIn(await planWith({ volumes: [empty] }))).toHaveLength(1);
  });

  it('needs to know when the disaster began, and a node that could use the volume', async () => {
    expect(blockedBecause(await planWith({}, {} as typeof IMPACT))).toContain('--incident-start');
    expect(blockedBecause(await planWith({ objects: [] }))).toContain('no node is Ready');
  });
});

const restored = (planned: Awaited<ReturnType<typeof planWith>>) =>
  changesIn(planned).map(({ body }) => (body as { snapshotId: string }).snapshotId);
const ofCluster = (one: Ec2Snapshot, name: string): Ec2Snapshot => ({
  ...one,
  tags: { ...one.tags, KubernetesCluster: name },
});

describe('ebs/restore never takes a stranger for the newest', () => {
  const own = snapshot('snap-own', 'data-kafka-0', '2026-11-20T03:00:00Z', { volumeId: 'vol-own' });
  const other = snapshot('snap-other', 'data-kafka-0', '2026-11-20T09:00:00Z', { volumeId: 'vol-other' });

  it('asks where snapshots of two volumes answer to one claim, and takes the chosen one', async () => {
    const still = { snapshots: [own, other] };
    const planned = await planWith(still);
    expect(blockedBecause(planned)).toContain('snapshots of 2 volumes could be those of shop/data-kafka-0');
    expect(planned).toMatchObject({
      next: expect.arrayContaining([expect.stringContaining('--choose shop/data-kafka-0=snap-own')]) as string[],
      evidence: [{ rows: [expect.arrayContaining(['vol-other']), expect.arrayContaining(['vol-own'])] }],
    });
    const chosen = { ...IMPACT, choices: { 'shop/data-kafka-0': 'snap-own' } };
    expect(restored(await planWith(still, chosen))).toEqual(['snap-own']);
  });

  it('asks about the only one, where it names a cluster that may be another', async () => {
    const still = { snapshots: [ofCluster(other, 'staging')] };
    expect(blockedBecause(await planWith(still))).toContain('of cluster staging');
    const told = { ...IMPACT, cluster: { lost: ['staging'] } };
    expect(restored(await planWith(still, told as typeof IMPACT))).toEqual(['snap-other']);
  });

  it('asks about that of another cluster whose disk went with the disaster: the disk may have moved here', async () => {
    const green = { ...IMPACT, cluster: { eksArn: 'arn:aws:eks:eu-west-1:1:cluster/green' } };
    const snapshots = [ofCluster(own, 'green'), ofCluster(other, 'blue')];
    expect(blockedBecause(await planWith({ snapshots }, green))).toContain('snapshots of 2 volumes');
    const chosen = { ...green, choices: { 'shop/data-kafka-0': 'snap-other' } };
    expect(restored(await planWith({ snapshots }, chosen))).toEqual(['snap-other']);
    // blue still has that disk, or has given it up long ago
    const volumes = [ec2Volume('vol-other', { tags: {} })];
    expect(restored(await planWith({ snapshots, volumes }, green))).toEqual(['snap-own']);
    const old = [ofCluster(own, 'green'), ofCluster({ ...other, startTime: '2026-01-01T00:00:00Z' }, 'blue')];
    expect(restored(await planWith({ snapshots: old }, green))).toEqual(['snap-own']);
  });

  it('prefers those of the cluster that is gone, however old', async () => {
    const still = { snapshots: [ofCluster(own, 'prod-1'), ofCluster(other, 'staging')] };
    const told = { ...IMPACT, cluster: { lost: ['prod-1'] } };
    expect(restored(await planWith(still, told as typeof IMPACT))).toEqual(['snap-own']);
  });

  it.each([
    ['of a volume that has an older one', own, {}],
    ['that drctl took, of a volume that was old', undefined, { 'drctl/disk-made': '2026-03-01T00:00:00Z' }],
  ])('takes a snapshot of after the disaster %s', async (_, before, tags) => {
    const late = snapshot('snap-late', 'data-kafka-0', '2026-11-20T10:05:00Z', { volumeId: 'vol-own' });
    const snapshots = [...(before ? [before] : []), { ...late, tags: { ...late.tags, ...tags } }];
    const planned = await planWith({ snapshots });
    expect(restored(planned)).toEqual(['snap-late']);
    expect(planned.mind).toContain('snap-late was taken after the incident start');
  });

  it('does not take copies for those of one volume: EC2 gives all of them the same', async () => {
    const copied = { volumeId: 'vol-ffffffff', isCopied: true } as const;
    const snapshots = [{ ...own, ...copied }, snapshot('snap-late', 'data-kafka-0', '2026-11-20T11:00:00Z', copied)];
    expect(blockedBecause(await planWith({ snapshots }))).toMatch(/=snap-late[^]*=snap-own/);
  });

  it('asks where a newer one names no cluster, and an older one names this', async () => {
    const made = snapshot('snap-night', 'data-kafka-0', '2026-11-20T04:00:00Z', { volumeId: 'vol-restored' });
    const told = { ...IMPACT, cluster: { lost: ['prod-1'] } };
    const planned = await planWith({ snapshots: [ofCluster(own, 'prod-1'), made] }, told);
    expect(blockedBecause(planned)).toContain('snapshots of 2 volumes');
  });

  it('tells copies apart by the volume that their tags name, and offers one that came here late', async () => {
    const copy = (id: string, startTime: string, pv: string): Ec2Snapshot => {
      const one = snapshot(id, 'data-kafka-0', startTime, { volumeId: 'vol-ffffffff', isCopied: true });
      return { ...one, tags: { ...one.tags, CSIVolumeName: pv } };
    };
    const two = [copy('snap-a', '2026-11-20T03:00:00Z', 'pvc-a'), copy('snap-b', '2026-11-20T04:00:00Z', 'pvc-b')];
    expect(blockedBecause(await planWith({ snapshots: two }))).toContain('2 snapshots could have');
    const late = [copy('snap-late', '2026-11-20T11:00:00Z', 'pvc-a')];
    expect(JSON.stringify(await planWith({ snapshots: late }))).toContain('--choose shop/data-kafka-0=snap-late');
  });
});

it('offers the disk of a snapshot that is still there, where two claims are on the disks of each other', async () => {
  const names = input.claims;
  const objects = names.flatMap((name, at) => [
    pvObject({ name: `pv-${at}`, claim: `shop/${name}`, uid: name, phase: 'Bound', handle: `vol-${1 - at}` }),
    claimObject({ name, uid: name, volumeName: `pv-${at}` }),
  ]);
  const planned = await planWith({
    objects: [nodeObject(), ...objects],
    volumes: names.map((name, at) => ec2VolumeFor(`vol-${at}`, name)),
    snapshots: [snapshot('snap-0', 'data-kafka-0', '2026-11-20T03:00:00Z', { volumeId: 'vol-0' })],
  });
  expect(JSON.stringify(planned)).toMatch(
    /the disk of that snapshot is still there[^"]*--choose shop\/data-kafka-0=vol-0/,
  );
});

import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../../src/ports/read-world.ts';
import type { Recovered } from '../../src/ports/prover.ts';
import { workloadIn } from '../../src/proof/scratch.ts';
import { prove } from '../../src/proof/index.ts';
import { volumesBefore } from '../../src/proof/volumes-before.ts';
import { meantBy, workloadFindings, workloadOf } from '../../src/proof/workloads.ts';
import { lostIn } from '../../src/report/lost.ts';
import { claimObject, podObject, pvObject } from '../inventory/objects.ts';
import { stillWorld } from '../inventory/still-world.ts';
import { AFTER, BEFORE, claim, disk, look, SINCE, tagsOf, volume, WELL, workload, wrongIn, OWN_TAGS } from './shop.ts';

const wrongWith = async (...objects: KubeObject[]) =>
  wrongIn(await look({ objects, volumes: [disk('vol-0'), disk('vol-1')] }));
const marked = (object: KubeObject, more: object): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, ...more },
});

describe('the last look at what no step has named', () => {
  it('doubts a claim that was made again and has no volume, although no pod wants it', async () => {
    const idle = claimObject({ name: 'reports', phase: 'Pending', volumeName: undefined });
    expect(await wrongWith(claim, volume, idle)).toEqual([
      expect.stringMatching(/^unseen: Claim shop\/reports is new/),
    ]);
  });

  it('doubts an old volume while an earlier one waits, whoever has bound it', async () => {
    const earlier = pvObject({ name: 'pv-old', claim: 'shop/data-db-0', handle: 'vol-1', phaseSince: SINCE });
    const given = marked(claim, { annotations: { 'pv.kubernetes.io/bound-by-controller': 'yes' } });
    expect(await wrongWith(given, volume, earlier)).toEqual([
      expect.stringContaining('earlier volume pv-old is unused'),
    ]);
    expect(await wrongWith(claim, volume, earlier)).toEqual([expect.stringContaining('--choose shop/data-db-0=pv-0')]);
  });

  const lookWith = (more: Partial<Recovered>, still = WELL) =>
    prove(
      { places: [{ endpoint: 'cluster', namespace: 'shop' }], manifests: [], since: SINCE, ...more },
      stillWorld(still),
    );

  it('doubts an old volume where the run has seen the claim on another one, until a person chooses', async () => {
    const before = (handle: string) => [{ name: 'pv-old', handle, namespace: 'shop', claim: 'data-db-0' }];
    expect(wrongIn(await lookWith({ before: before('vol-1') }))).toEqual([
      expect.stringContaining('its volume until the disaster was vol-1'),
    ]);
    expect(wrongIn(await lookWith({ before: before('vol-0') }))).toEqual([]);
    const byHand = before('vol-1').map((one) => ({ ...one, isBoundSince: true as const }));
    expect(wrongIn(await lookWith({ before: byHand }))).toEqual([
      expect.stringContaining('its volume when this run began was vol-1'),
    ]);
    expect(wrongIn(await lookWith({ before: before('vol-1'), chosen: ['shop/data-db-0'] }))).toEqual([]);
  });

  it.each([[[]], [[{ name: 'pv-0', handle: 'vol-0', namespace: 'shop', claim: 'data-db-0' }]]])(
    'counts as lost what a claim wrote to a wrong disk, from which a person took it back',
    async (known) => {
      const wrong = {
        name: 'pv-1',
        handle: 'vol-1',
        namespace: 'shop',
        claim: 'data-db-0',
        isBoundSince: true as const,
      };
      const still = { ...WELL, volumes: [disk('vol-0', { tags: OWN_TAGS })] };
      const found = await lookWith({ before: [...known, wrong], chosen: ['shop/data-db-0'] }, still);
      expect(wrongIn(found)).toEqual([]);
      expect(found.flatMap(({ exchanged }) => exchanged ?? [])).toEqual([
        'claim data-db-0 was on vol-1 when this run began: what it wrote there is not copied back',
      ]);
    },
  );

  it('does not state a loss where only a PersistentVolume gave the claim the disk of another one', async () => {
    const other = pvObject({ name: 'pv-1', handle: 'vol-1', claim: 'shop/data-db-1', uid: 'b', phase: 'Bound' });
    const objects = [...(WELL.objects ?? []), other, claimObject({ name: 'data-db-1', uid: 'b', volumeName: 'pv-1' })];
    const tags = { ...OWN_TAGS, 'kubernetes.io/created-for/pvc/name': 'data-db-1' };
    const still = { objects, volumes: [disk('vol-0', { tags: OWN_TAGS }), disk('vol-1', { tags })] };
    const before = [{ name: 'pv-1', handle: 'vol-1', namespace: 'shop', claim: 'data-db-0' }];
    const found = await lookWith({ before, chosen: ['shop/data-db-0'] }, still);
    expect(found.flatMap(({ exchanged }) => exchanged ?? [])).toEqual([
      expect.stringContaining('vol-1, the disk of data-db-1. If the claim wrote there'),
    ]);
  });

  it('does not call a volume that the claim had left before "its volume until the disaster"', async () => {
    const left = pvObject({
      claim: 'shop/data-db-0',
      handle: 'vol-1',
      phaseSince: new Date(Date.parse(SINCE) - 60_000).toISOString(),
    });
    const before = (await volumesBefore(stillWorld({ objects: [left] }), SINCE)) ?? [];
    expect(wrongIn(await lookWith({ before })).join()).toContain('before the incident start was vol-1');
    const still = { ...WELL, volumes: [disk('vol-0', { tags: OWN_TAGS })] };
    const found = await lookWith({ before, chosen: ['shop/data-db-0'] }, still);
    expect(found.flatMap(({ exchanged }) => exchanged ?? [])).toEqual([expect.stringContaining('was also on vol-1')]);
  });

  it('does not say that a claim was on a disk that was only reserved for it', async () => {
    const of = { namespace: 'shop', claim: 'data-db-0' };
    const before = [
      { ...of, name: 'pv-0', handle: 'vol-0' },
      { ...of, name: 'pv-1', handle: 'vol-1', times: { phase: 'Available' } },
    ];
    const found = await lookWith({ before, chosen: ['shop/data-db-0'] });
    expect(found.flatMap(({ exchanged }) => exchanged ?? [])).toEqual([
      expect.stringContaining('vol-1 was also reserved'),
    ]);
  });

  it.each([
    [AFTER, '1 on disks that were once made from snapshots'],
    [BEFORE, 'on their old volumes'],
  ])('a claim is on an old copy, which was Bound since %s when the run began: %s', async (phaseSince, said) => {
    const objects = [marked(claim, { annotations: { 'drctl/rebind': 'run-1' } }), volume];
    const times = { phase: 'Bound', createdAt: BEFORE, phaseSince };
    const before = [{ name: 'pv-0', handle: 'vol-0', namespace: 'shop', claim: 'data-db-0', times }];
    const found = await lookWith({ before }, { objects, volumes: [disk('vol-0', { snapshotId: 'snap-1' })] });
    expect(found.map(({ text }) => text).join()).toContain(said);
  });

  it('counts as lost what is on the other one of two disks that a claim had', async () => {
    const before = ['vol-0', 'vol-1'].map((handle) => ({
      name: handle,
      handle,
      namespace: 'shop',
      claim: 'data-db-0',
    }));
    const found = await lookWith({ before, chosen: ['shop/data-db-0'] });
    expect(found.flatMap(({ exchanged }) => exchanged ?? [])).toEqual([expect.stringContaining('was also on vol-1')]);
  });

  it.each([
    [AFTER, 1],
    ['2030-01-01T00:00:00Z', 0],
  ])('an old disk under a new volume, which a claim has left, in a run that began at %s', async (began, count) => {
    const left = pvObject({
      name: 'pv-1',
      claim: 'shop/data-db-0',
      handle: 'vol-1',
      phaseSince: '2029-01-01T00:00:00Z',
    });
    const objects = [...(WELL.objects ?? []), marked(left, { creationTimestamp: AFTER })];
    const still = { objects, volumes: [disk('vol-0'), disk('vol-1')] };
    const found = await lookWith({ began, chosen: ['shop/data-db-0'] }, still);
    expect(found.filter(({ exchanged }) => exchanged?.startsWith('If anything was written to pv-1'))).toHaveLength(
      count,
    );
  });

  it('says what to do where a pod waits for a claim that was given up', async () => {
    const still = { ...WELL, objects: [...(WELL.objects ?? []), podObject({ claim: 'cache', phase: 'Pending' })] };
    expect(wrongIn(await lookWith({ givenUp: ['shop/cache', 'shop/unused'] }, still))).toEqual([
      expect.stringMatching(/^bad: Claim shop\/cache is given up.*apply its manifest/),
      expect.stringContaining('kafka-0'),
    ]);
  });

  it('does not ask for the manifest of a claim that its StatefulSet makes', async () => {
    const pod = podObject({ claim: 'data-kafka-0', phase: 'Pending' });
    const still = { ...WELL, objects: [...(WELL.objects ?? []), pod] };
    expect(wrongIn(await lookWith({ givenUp: ['shop/data-kafka-0'] }, still)).join()).not.toContain('its manifest');
  });

  it('doubts the own disk of a standby that takes the place of a lost cluster', async () => {
    const cluster = { uid: 'u', servers: [], hasArgocd: false, lost: ['prod-1'] };
    const own = { ...WELL, objects: (WELL.objects ?? []).map((one) => marked(one, { creationTimestamp: BEFORE })) };
    expect(wrongIn(await lookWith({ cluster }, own))).toEqual([expect.stringContaining('had before prod-1 was lost')]);
    expect(wrongIn(await lookWith({ cluster, chosen: ['shop/data-db-0'] }, own))).toEqual([]);
  });

  it.each([
    ['vol-1', 1],
    ['vol-0', 0],
  ])('has doubts about a volume that was made again, where the manifests name %s: %i', async (handle, doubts) => {
    const dump = pvObject({ name: 'pv-0', claim: 'shop/data-db-0', handle, phase: 'Bound' });
    const objects = (WELL.objects ?? []).map((one) =>
      one === volume ? marked(one, { creationTimestamp: AFTER }) : one,
    );
    const still = { ...WELL, objects, files: [{ path: '/m/pv.yaml', text: JSON.stringify(dump) }] };
    expect(wrongIn(await lookWith({ manifests: ['/m'] }, still))).toHaveLength(doubts);
  });

  it('calls it a loss where a person has chosen another disk than its own', async () => {
    const theirs = disk('vol-0', { tags: { 'kubernetes.io/cluster/staging': 'owned' } });
    const cluster = {
      uid: 'u',
      servers: [],
      hasArgocd: false,
      eksArn: 'arn:aws:eks:eu-central-1:1:cluster/production',
    };
    const found = await lookWith({ chosen: ['shop/data-db-0'], cluster }, { ...WELL, volumes: [theirs] });
    expect(found.flatMap(({ exchanged }) => exchanged ?? [])).toEqual([
      expect.stringContaining('tagged for cluster staging'),
    ]);
    const before = [{ name: 'pv-old', handle: 'vol-1', namespace: 'shop', claim: 'data-db-0' }];
    expect(
      (await lookWith({ chosen: ['shop/data-db-0'], before })).flatMap(({ exchanged }) => exchanged ?? []),
    ).toEqual([expect.stringContaining('does not have the data of vol-1')]);
  });

  it('tells what may be lost on a chosen copy from before the disaster, unless the claim is known to have run on it', async () => {
    const world = { ...WELL, volumes: [disk('vol-0', { snapshotId: 'snap-1' })] };
    const lostWith = async (before: NonNullable<Recovered['before']>) =>
      (await lookWith({ chosen: ['shop/data-db-0'], before }, world)).flatMap(({ exchanged }) => exchanged ?? []);
    expect(await lostWith([])).toEqual([expect.stringContaining('Unless the claim ran on that copy')]);
    expect(await lostWith([{ name: 'pv-0', handle: 'vol-0', namespace: 'shop', claim: 'data-db-0' }])).toEqual([]);
  });

  it('does not take a waiting volume for the scratch space of a pod whose name begins alike', async () => {
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'shop-worker-1', uid: 'p' }];
    const scratch = marked(claimObject({ name: 'shop-worker-1-data', volumeName: 'pv-w' }), { ownerReferences });
    const lost = pvObject({ name: 'pv-1', claim: 'shop/shop-reports-data', handle: 'vol-1', phaseSince: SINCE });
    expect(await wrongWith(claim, volume, scratch, lost)).toEqual([expect.stringContaining('pv-1 waits for claim')]);
  });
});

it.each([
  ['shop-web-7d4b9c8f6d-x2x8p', 'shop-web'],
  ['shop-db-0', 'shop-db'],
  ['nightly-29443200-k7v2q', 'nightly'],
  ['debug', 'debug'],
])('pod %s is of workload %s', (pod, name) => {
  expect(workloadIn(pod)).toBe(name);
});

it('doubts a workload without replicas whose manifest leaves their number to an autoscaler', () => {
  const stopped = workload('Deployment', 0);
  const found = workloadFindings('shop', [workloadOf(stopped)], [], [meantBy({ ...stopped, spec: {} })]);
  expect(wrongIn(found)).toEqual([expect.stringMatching(/^unseen: Deployment shop\/db runs no pod/)]);
});

it('tells as lost what was written after the snapshot from which somebody made a volume by hand', async () => {
  const taken = { id: 'snap-1', volumeId: 'vol-gone', state: 'completed', startTime: BEFORE, tags: OWN_TAGS };
  const volumes = [disk('vol-0', { createTime: AFTER, snapshotId: 'snap-1' })];
  const findings = await look({ ...WELL, volumes, snapshots: [taken] });
  const state = { outcome: 'succeeded' as const, steps: {}, exceptions: [], proof: { at: AFTER, findings } };
  expect(lostIn(state)).toEqual([expect.stringContaining('what was written later is not there')]);
});

it('names a disk from a snapshot without tags whose volume is of another claim', async () => {
  const taken = { id: 'snap-1', volumeId: 'vol-blog', state: 'completed', startTime: BEFORE, tags: {} };
  const volumes = [
    disk('vol-0', { createTime: AFTER, snapshotId: 'snap-1' }),
    disk('vol-blog', { tags: tagsOf('data') }),
  ];
  const found = wrongIn(await look({ ...WELL, volumes, snapshots: [taken] }));
  expect(found).toEqual([expect.stringContaining('of the volume of claim blog/data')]);
});

it('names a volume that says another zone than its disk is in', async () => {
  const found = wrongIn(await look({ ...WELL, volumes: [disk('vol-0', { zone: 'eu-west-1b' })] }));
  expect(found).toEqual([expect.stringContaining('says zone eu-west-1a')]);
});

it('does not call a volume restored whose snapshot nothing ties to the claim', async () => {
  const taken = { id: 'snap-1', volumeId: 'vol-gone', state: 'completed', startTime: BEFORE, tags: {} };
  const volumes = [disk('vol-0', { createTime: AFTER, snapshotId: 'snap-1' })];
  expect(wrongIn(await look({ ...WELL, volumes, snapshots: [taken] }))).toEqual([
    expect.stringMatching(/^unseen: .*--choose shop\/data-db-0=vol-0/),
  ]);
});

import { describe, expect, it } from 'vitest';
import { pvRetain } from '../../../src/actions/pv/retain.ts';
import { ec2VolumeFor, pvObject } from '../../inventory/objects.ts';
import { DrctlError } from '../../../src/model/errors.ts';
import { stillWorld } from '../../inventory/still-world.ts';
import { blockedBecause, changesIn, itemsOf, planIn, SITUATION } from '../planning.ts';

const shop = { namespace: 'shop' };

describe('pv/retain', () => {
  it.each(['Bound', 'Released', 'Failed', 'Available'])(
    'fact 1: a %s volume with policy Delete is kept first of all',
    async (phase) => {
      const planned = await planIn(pvRetain, shop, { objects: [pvObject({ policy: 'Delete', phase })] });
      const [change] = changesIn(planned);
      expect(change).toMatchObject({
        kind: 'kube/patch',
        risk: 'safe',
        object: { kind: 'PersistentVolume', name: 'pv-0', uid: 'uid-of-pv-0' },
        before: { spec: { persistentVolumeReclaimPolicy: 'Delete' } },
        after: { spec: { persistentVolumeReclaimPolicy: 'Retain' } },
      });
    },
  );

  it('with ifAny a namespace without volumes is no fault, and one that is there is kept', async () => {
    const given = { ...shop, ifAny: true };
    expect((await planIn(pvRetain, given, { objects: [] })).effect).toBe('satisfied');
    expect(changesIn(await planIn(pvRetain, given, { objects: [pvObject({ policy: 'Delete' })] }))).toHaveLength(1);
  });

  it('fact 31: tests the uid and the policy that were seen in the very same patch', async () => {
    const planned = await planIn(pvRetain, shop, { objects: [pvObject({ policy: 'Recycle' })] });
    expect(changesIn(planned)[0]?.body).toMatchObject({
      patch: [
        { op: 'test', path: '/metadata/uid', value: 'uid-of-pv-0' },
        { op: 'test', path: '/spec/persistentVolumeReclaimPolicy', value: 'Recycle' },
        { op: 'replace', path: '/spec/persistentVolumeReclaimPolicy', value: 'Retain' },
      ],
    });
  });

  it('keeps the volumes of the namespace while EC2 fails, and only then reports the failure', async () => {
    const look = (policy: string) => {
      const free = pvObject({ name: 'pv-1', policy: 'Delete', phase: 'Available' });
      const unclaimed = { ...free, spec: { ...(free['spec'] as object), claimRef: undefined } };
      const world = stillWorld({ objects: [pvObject({ policy }), unclaimed] });
      const volumes = () => Promise.reject(new DrctlError('CannotSee', 'target', 'EC2 is down'));
      return pvRetain.observe(shop, { ...world, cloud: { ...world.cloud, volumes } }, SITUATION);
    };
    expect(itemsOf(pvRetain.plan(shop, await look('Delete'), SITUATION))[0]?.key).toBe('pv-0');
    await expect(look('Retain')).rejects.toThrow('EC2 is down');
  });

  it('works on a Terminating volume too, and records what it was', async () => {
    const planned = await planIn(pvRetain, shop, { objects: [pvObject({ policy: 'Delete', terminating: true })] });
    expect(itemsOf(planned)[0]?.because).toContain('Terminating');
    const evidence = planned.effect === 'changes' ? planned.evidence : [];
    expect(evidence?.[0]?.rows[0]).toEqual(
      expect.arrayContaining([
        'shop/data-kafka-0',
        'pv-0',
        'vol-0',
        '10Gi',
        'eu-west-1a',
        'ext4',
        'Filesystem',
        'gp3',
        'Delete',
      ]),
    );
  });

  it('fact 10: a second object over the same volume is kept as well, however it spells the handle', async () => {
    const objects = [
      pvObject({ name: 'pv-csi', policy: 'Retain' }),
      pvObject({ name: 'pv-old', claim: undefined, policy: 'Delete', inTree: 'aws://eu-west-1a/vol-0' }),
      pvObject({ name: 'pv-other', claim: 'other/data', policy: 'Delete', handle: 'vol-9' }),
    ];
    expect(itemsOf(await planIn(pvRetain, shop, { objects })).map(({ key }) => key)).toEqual(['pv-old']);
  });

  it('keeps the other PersistentVolume over a disk too, whatever the two drivers and in whatever namespace its claim is', async () => {
    const drivers = [
      { inTree: 'aws:///vol-0' },
      { driver: 'ebs.csi.aws.com' },
      { driver: 'ebs.csi.eks.amazonaws.com' },
    ];
    const others = drivers.map((driver, at) =>
      pvObject({ name: `pv-other-${at}`, claim: 'before/db', phase: 'Bound', policy: 'Delete', ...driver }),
    );
    for (const driver of drivers) {
      const planned = await planIn(pvRetain, shop, { objects: [pvObject(driver), ...others] });
      expect(itemsOf(planned).map(({ key }) => key)).toEqual(['pv-other-0', 'pv-other-1', 'pv-other-2']);
    }
  });

  it('keeps a volume of the namespace that another claim got since the disaster, and none that it had before', async () => {
    const pv = (phaseSince: string) =>
      pvObject({ claim: 'batch/scratch', phase: 'Bound', policy: 'Delete', phaseSince, name: 'pv-taken' });
    const volumes = [ec2VolumeFor('vol-0', 'data-kafka-0')];
    const planAt = (phaseSince: string) =>
      planIn(pvRetain, shop, { objects: [pv(phaseSince), pvObject({ name: 'pv-1', handle: 'vol-1' })], volumes });
    expect(itemsOf(await planAt('2026-11-20T11:00:00Z')).map(({ key }) => key)).toEqual(['pv-taken']);
    expect(await planAt('2026-10-01T11:00:00Z')).toMatchObject({ effect: 'satisfied' });
  });

  it('names the snapshots where nothing else of the namespace is left', async () => {
    const snapshot = (id: string, startTime: string, namespace = 'shop') => ({
      id,
      volumeId: 'vol-gone',
      state: 'completed',
      startTime,
      tags: {
        'kubernetes.io/created-for/pvc/namespace': namespace,
        'kubernetes.io/created-for/pvc/name': 'data-db-0',
      },
    });
    const snapshots = [
      snapshot('snap-old', '2026-11-18T00:00:00Z'),
      snapshot('snap-new', '2026-11-19T00:00:00Z'),
      snapshot('snap-other', '2026-11-20T00:00:00Z', 'other'),
    ];
    const late = { impactAt: '2026-11-18T12:00:00Z' };
    expect(await planIn(pvRetain, shop, { snapshots }, late)).toMatchObject({
      effect: 'satisfied',
      because: expect.stringContaining('EC2 has snap-old and 1 more') as string,
      mind: expect.stringContaining('only snapshots were left') as string,
    });
    expect(blockedBecause(await planIn(pvRetain, shop, { noCloud: true }))).toContain('matches no PersistentVolume');
  });

  it.each([
    ['Bound', 'shop/data', 'satisfied'],
    ['Released', 'shop/data', 'satisfied'],
    ['Bound', 'other/data', 'blocked'],
  ])('where none is left, and a dump has a %s volume of %s: %s', async (phase, claim, effect) => {
    const files = [{ path: '/m/pv.json', text: JSON.stringify(pvObject({ phase, claim })) }];
    const planned = await planIn(pvRetain, { ...shop, manifests: '/m' }, { files, noCloud: true });
    expect(planned.effect).toBe(effect);
  });

  it('a dumped volume that names no claim counts once a person has chosen it', async () => {
    const files = [{ path: '/m/pv.json', text: JSON.stringify(pvObject({ claim: undefined, phase: 'Available' })) }];
    const plan = (choices: Record<string, string>) =>
      planIn(pvRetain, { ...shop, manifests: '/m' }, { files, noCloud: true }, { choices });
    expect((await plan({})).effect).toBe('blocked');
    expect((await plan({ 'shop/data': 'pv-0' })).effect).toBe('satisfied');
  });

  it('does not wait for manifests that cannot be read', async () => {
    const still = { objects: [pvObject({ policy: 'Delete' })], files: [{ path: '/m/a.yaml', text: '{' }] };
    expect(changesIn(await planIn(pvRetain, { ...shop, manifests: '/m' }, still))).toHaveLength(1);
  });

  it('is satisfied when all in scope say Retain', async () => {
    const planned = await planIn(pvRetain, shop, {
      objects: [pvObject(), pvObject({ name: 'pv-1', handle: 'vol-1' })],
    });
    expect(planned).toMatchObject({ effect: 'satisfied', because: 'all 2 PersistentVolumes have policy Retain' });
  });

  it('a scope that matches nothing is blocked, not satisfied', async () => {
    const objects = [pvObject({ claim: 'other/data', policy: 'Delete' })];
    expect(blockedBecause(await planIn(pvRetain, shop, { objects }))).toContain('namespace shop matches no');
    expect(blockedBecause(await planIn(pvRetain, { selector: 'app=kafka' }, { objects }))).toContain(
      'selector app=kafka',
    );
  });

  it('names what was asked for by name and is not there', async () => {
    const still = { objects: [pvObject({ policy: 'Delete' })] };
    expect(blockedBecause(await planIn(pvRetain, { names: ['pv-0', 'pv-7'] }, still))).toContain('pv-7');
  });

  it('takes those that a label selector matches', async () => {
    const objects = [
      pvObject({ name: 'pv-a', policy: 'Delete', labels: { app: 'kafka' } }),
      pvObject({ name: 'pv-b', policy: 'Delete', handle: 'vol-b' }),
    ];
    expect(itemsOf(await planIn(pvRetain, { selector: 'app=kafka' }, { objects })).map(({ key }) => key)).toEqual([
      'pv-a',
    ]);
  });

  it('looked at again, an object that has vanished needs nothing more', async () => {
    expect((await planIn(pvRetain, shop, { objects: [] }, {}, ['pv-0'])).effect).toBe('satisfied');
  });

  it.each([[{}], [{ namespace: 'a', names: ['b'] }], [{ names: [] }], [{ namespaces: 'a' }]])(
    'refuses input %j',
    (input) => {
      expect(pvRetain.input.safeParse(input).success).toBe(false);
    },
  );
});

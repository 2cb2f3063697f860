import { describe, expect, it } from 'vitest';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { wantedClaims } from '../../../src/actions/pv/wanted-claims.ts';
import { ec2VolumeFor, nodeObject, pvObject } from '../../inventory/objects.ts';
import { stillWorld } from '../../inventory/still-world.ts';
import { changesIn, planIn } from '../planning.ts';

const spec = { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3', resources: { requests: { storage: '10Gi' } } };
const text = ['a', 'b']
  .map((name) => JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec }))
  .join('\n---\n');
const storage = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'gp3' },
  provisioner: 'ebs.csi.aws.com',
};
const world = {
  objects: [nodeObject(), storage],
  volumes: [ec2VolumeFor('vol-a', 'a'), ec2VolumeFor('vol-b', 'b')],
  files: [{ path: '/runbooks/m/a.yaml', text }],
};
const planWith = (choices: Record<string, string>) =>
  planIn(pvRebuild, { namespace: 'shop', manifests: 'm' }, world, { choices });

it.each([[{ 'shop/a': 'vol-b' }], [{ 'shop/a': 'vol-b', 'shop/b': 'vol-b' }]])(
  'makes no PersistentVolume where %o gives one disk to two claims',
  async (choices) => {
    expect(await planWith(choices)).toMatchObject({
      effect: 'blocked',
      next: expect.arrayContaining(['take the choice for a back: --choose shop/a=']) as string[],
    });
  },
);

it('lets two claims swap their disks, and says that a person chose them', async () => {
  const planned = await planWith({ 'shop/a': 'vol-b', 'shop/b': 'vol-a' });
  expect(planned.effect).toBe('changes');
  expect(JSON.stringify(planned)).toContain('your choice');
});

it('leaves a disk alone that has the tags of a claim, and that the manifests give to another namespace', async () => {
  const dump = JSON.stringify(pvObject({ name: 'pv-moved', claim: 'prod/a', handle: 'vol-a', phase: 'Bound' }));
  const moved = { ...world, files: [...world.files, { path: '/runbooks/m/pvs.yaml', text: dump }] };
  const plan = (choices = {}) => planIn(pvRebuild, { namespace: 'shop', manifests: 'm' }, moved, { choices });
  const planned = await plan();
  expect(changesIn(planned)).toMatchObject([{ after: { spec: { csi: { volumeHandle: 'vol-b' } } } }]);
  expect(planned).toMatchObject({ mind: expect.stringContaining('the manifests give it to prod/a') as string });
  expect(changesIn(await plan({ 'shop/a': 'vol-a' }))).toHaveLength(2);
});

describe('PersistentVolumes in the manifests, without a cloud', () => {
  const volume = (name: string, claim?: string, phase?: string, creationTimestamp = '2026-01-01T00:00:00Z') => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name, creationTimestamp },
    spec: {
      capacity: { storage: '10Gi' },
      accessModes: ['ReadWriteOnce'],
      csi: { driver: 'nas.example.com', volumeHandle: name },
      ...(claim !== undefined && { claimRef: { namespace: 'shop', name: claim } }),
    },
    ...(phase !== undefined && { status: { phase } }),
  });
  const madeOf = async (volumes: readonly object[], choices = {}): Promise<string[]> => {
    const files = [
      { path: '/runbooks/m/a.yaml', text: [text, ...volumes.map((one) => JSON.stringify(one))].join('\n---\n') },
    ];
    const planned = await planIn(
      pvRebuild,
      { namespace: 'shop', manifests: 'm' },
      { objects: world.objects, files },
      { choices, impactAt: '2026-11-20T10:00:00Z' },
    );
    return planned.effect === 'blocked' ? [...planned.next] : changesIn(planned).map(({ object }) => object.name);
  };

  it('makes the one that was Bound, and not an earlier one of its claim', async () => {
    expect(await madeOf([volume('earlier', 'a', 'Released'), volume('last', 'a', 'Bound')])).toEqual(['last']);
  });

  it.each([
    [
      '2025-03-01T00:00:00Z',
      {},
      [
        expect.stringContaining('add its PersistentVolume'),
        expect.stringContaining('no longer in use'),
        'if old is right: --choose shop/a=old',
      ],
    ],
    ['2025-03-01T00:00:00Z', { 'shop/a': 'old' }, ['old']],
    ['2026-11-20T10:01:00Z', {}, ['old']],
  ])(
    'takes one that was Released at %s only if the disaster did that, or a person says %j',
    async (time, choices, made) => {
      const released = {
        ...volume('old', 'a', 'Released'),
        status: { phase: 'Released', lastPhaseTransitionTime: time },
      };
      expect(await madeOf([released], choices)).toEqual(made);
    },
  );

  it('asks where the one that was Bound was made after the incident start', async () => {
    const volumes = [volume('old', 'a', 'Released'), volume('new', 'a', 'Bound', '2026-11-20T10:10:00Z')];
    expect(await madeOf(volumes)).toEqual([
      expect.stringContaining('old (made 2026-01-01T00:00Z), which was Released'),
      expect.stringContaining('new (made 2026-11-20T10:10Z; NEW, it may lack the data), which was Bound'),
    ]);
  });

  it('makes an earlier one that a person has chosen', async () => {
    expect(
      await madeOf([volume('earlier', 'a', 'Released'), volume('last', 'a', 'Bound')], { 'shop/a': 'earlier' }),
    ).toEqual(['earlier']);
  });

  it.each([
    ['one volume', 'one'],
    ['two volumes on one disk', 'twin'],
  ])('refuses %s for two claims', async (_, second) => {
    const twin = { ...volume('one'), metadata: { name: 'twin' } };
    expect(await madeOf([volume('one'), twin], { 'shop/a': 'one', 'shop/b': second })).toContain(
      'take the choice for a back: --choose shop/a=',
    );
  });

  it('makes one without a claimRef that a person has chosen', async () => {
    expect(await madeOf([volume('one'), volume('two')], { 'shop/a': 'two' })).toEqual(['two']);
  });
});

it.each([
  ['orders-1', ['orders-1']],
  ['orders', []],
])('a choice for %s, beside a database of that name whose disk was last on another claim', async (name, claims) => {
  const database = {
    apiVersion: 'postgresql.cnpg.io/v1',
    kind: 'Cluster',
    metadata: { name: 'orders' },
    spec: { instances: 1 },
  };
  const still = {
    objects: [pvObject({ claim: 'shop/orders' })],
    files: [{ path: '/runbooks/m/a.yaml', text: JSON.stringify(database) }],
  };
  const situation = {
    endpoint: 'cluster',
    baseDir: '/runbooks',
    address: 'a',
    target: 't',
    choices: { [`shop/${name}`]: 'pv-0' },
  } as const;
  const wanted = await wantedClaims({ namespace: 'shop', manifests: 'm' }, stillWorld(still), situation, () =>
    Promise.resolve([]),
  );
  expect(wanted.claims.map((one) => one.name)).toEqual(claims);
});

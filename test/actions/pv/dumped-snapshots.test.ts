import { expect, it } from 'vitest';
import { ebsMark } from '../../../src/actions/ebs/mark.ts';
import { ebsSnapshot } from '../../../src/actions/ebs/snapshot.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { isOnDisk } from '../../../src/inventory/same-disk.ts';
import { ec2Volume, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

const impactAt = '2026-11-20T10:00:00Z';
const [EARLY, LATE] = ['2020-01-01T00:00:00Z', '2026-11-20T09:00:00Z'];
const GIVEN = { namespace: 'shop', manifests: '/m' };

function dumpOf(of: string, volumeHandle: string, creationTimestamp?: string) {
  const [namespace, persistentVolumeClaimName] = of.split('/');
  const metadata = { namespace, name: 'nightly' };
  return [
    { kind: 'VolumeSnapshot', metadata, spec: { source: { persistentVolumeClaimName } } },
    {
      kind: 'VolumeSnapshotContent',
      metadata: { name: 'content', creationTimestamp },
      spec: {
        driver: volumeHandle.startsWith('vol-') ? 'ebs.csi.aws.com' : 'rbd.csi.ceph.com',
        source: { volumeHandle },
        volumeSnapshotRef: metadata,
      },
    },
  ].map((one) => ({
    path: `/m/${one.kind}.yaml`,
    text: JSON.stringify({ apiVersion: 'snapshot.storage.k8s.io/v1', ...one }),
  }));
}

it.each([
  [
    'a later volume',
    dumpOf('shop/data-kafka-0', 'b', LATE),
    'if rbd.csi.ceph.com/b is right, add its PersistentVolume',
  ],
  ['a later volume on EC2', dumpOf('shop/data-kafka-0', 'vol-7', LATE), '--choose shop/data-kafka-0=vol-7'],
  ['another volume at an unknown time', dumpOf('shop/data-kafka-0', 'b'), 'may be the wrong volume'],
  ['another claim on this volume', dumpOf('blog/data', 'a', LATE), 'may have the data of another claim'],
  ['an earlier volume', dumpOf('shop/data-kafka-0', 'b', EARLY), '"effect":"changes"'],
  ['a volume after the incident start', dumpOf('shop/data-kafka-0', 'b', '2026-11-20T10:30:00Z'), '"effect":"changes"'],
  ['this volume', dumpOf('shop/data-kafka-0', 'a', LATE), '"effect":"changes"'],
  ['a claim of that name elsewhere', dumpOf('blog/data-kafka-0', 'b', LATE), '"effect":"changes"'],
])('a dumped VolumeSnapshot shows %s', async (_, files, said) => {
  const objects = [namespaceObject(), nodeObject(), pvObject({ driver: 'rbd.csi.ceph.com', handle: 'a' })];
  const planned = await planIn(pvRebind, { ...GIVEN, claims: ['data-kafka-0'] }, { objects, files }, { impactAt });
  expect(JSON.stringify(planned)).toContain(said);
});

it.each([
  ['shop/data', 'changes'],
  ['blog/data', 'blocked'],
])('a snapshot of a disk without tags that a VolumeSnapshot of %s names: %s', async (of, effect) => {
  const still = { files: dumpOf(of, 'vol-0'), volumes: [ec2Volume('vol-0', { tags: {} })] };
  expect(await planIn(ebsSnapshot, GIVEN, still, { impactAt })).toMatchObject({ effect });
});

it('protection goes on where only snapshots are left', async () => {
  const snapshot = { id: 'snap-0', volumeId: 'vol-0', state: 'completed', startTime: LATE, tags: {} };
  const named = { files: dumpOf('shop/data', 'vol-0'), snapshots: [snapshot] };
  const tagged = { snapshots: [{ ...snapshot, tags: ec2VolumeFor('vol-0', 'data').tags }] };
  const satisfied = { effect: 'satisfied', because: 'no volume of shop is found; EC2 has 1 snapshot of them' };
  expect(await planIn(ebsSnapshot, GIVEN, named)).toEqual(satisfied);
  expect(await planIn(ebsMark, { namespace: 'shop' }, tagged)).toEqual(satisfied);
});

it.each([
  ['postgresql.cnpg.io/v1', 'Cluster', 1, 'db-1', 'db-2'],
  ['postgres-operator.crunchydata.com/v1', 'PostgresCluster', [{ name: 'a' }], 'db-a-aaaa-pgdata', 'db-a-bbbb-pgdata'],
])(
  '%s is not brought back without a member that only a VolumeSnapshot names',
  async (apiVersion, kind, instances, left, last) => {
    const database = {
      path: '/m/db.yaml',
      text: JSON.stringify({ apiVersion, kind, metadata: { name: 'db' }, spec: { instances } }),
    };
    const objects = [
      namespaceObject(),
      nodeObject(),
      pvObject({ claim: `shop/${left}`, driver: 'rbd.csi.ceph.com', handle: 'a' }),
    ];
    const undated = dumpOf(`shop/${left}`, 'a').map(({ path, text }) => ({
      path: `${path}.yaml`,
      text: text.replaceAll(/nightly|content/g, 'own'),
    }));
    const planAt = (time: string) =>
      planIn(
        pvRebind,
        GIVEN,
        { objects, files: [database, ...undated, ...dumpOf(`shop/${last}`, 'b', time)] },
        { impactAt },
      );
    expect(await planAt(LATE)).toMatchObject({ effect: 'blocked', because: expect.stringContaining(last) as string });
    expect(await planAt('2026-11-20T10:30:00Z')).toMatchObject({ effect: 'changes' });
  },
);

it.each([
  ['azureDisk', '/MC/disks/a', 'disk.csi.azure.com//mc/disks/a', true],
  ['gcePersistentDisk', 'a', 'pd.csi.storage.gke.io/projects/p/zones/z/disks/a', true],
  ['gcePersistentDisk', 'b', 'pd.csi.storage.gke.io/projects/p/zones/z/disks/a', false],
])('the in-tree volume %s %s is the source %s: %s', (driver, name, source, isSame) => {
  expect(isOnDisk({ driver, handle: `${driver}/${name}` }, source)).toBe(isSame);
});

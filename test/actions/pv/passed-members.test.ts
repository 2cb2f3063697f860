import { describe, expect, it } from 'vitest';
import { givingUp } from '../../../src/actions/pv/blocked-claims.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { guardLabel, type Situation } from '../../../src/model/action.ts';
import { ec2VolumeFor, nodeObject } from '../../inventory/objects.ts';
import { SINCE } from '../../proof/shop.ts';
import { blockedBecause, planIn } from '../planning.ts';

const gp3 = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  metadata: { name: 'gp3' },
  provisioner: 'ebs.csi.aws.com',
};
const storage = { storageClassName: 'gp3', accessModes: ['ReadWriteOnce'] };
const after = (...lost: string[]) => ({ cluster: { uid: 'new', servers: [], hasArgocd: false, lost } });

describe.each([
  ['postgresql.cnpg.io/v1', 'Cluster', { instances: 2, storage: { storageClass: 'gp3' } }, 'db-1', 'db-2'],
  [
    'postgres-operator.crunchydata.com/v1',
    'PostgresCluster',
    { instances: [{ name: 'a', replicas: 2, dataVolumeClaimSpec: storage }] },
    'db-a-abcd-pgdata',
    'db-a-wxyz-pgdata',
  ],
  [
    'apps/v1',
    'StatefulSet',
    { volumeClaimTemplates: [{ metadata: { name: 'd' }, spec: storage }] },
    'd-db-0',
    'd-db-1',
  ],
])('a member of %s %s of which only tags tell', (apiVersion, kind, spec, plain, member) => {
  const copy = [ec2VolumeFor('vol-1', member, { snapshotId: 'snap-1' })];
  const plan = (disks: typeof copy, more: Partial<Situation> = {}, tags = {}) => {
    const text = JSON.stringify({ apiVersion, kind, metadata: { name: 'db', namespace: 'shop' }, spec });
    const volumes = [ec2VolumeFor('vol-0', plain, {}, tags), ...disks];
    const world = { objects: [nodeObject(), gp3], volumes, files: [{ path: '/m/db.json', text }] };
    return planIn(pvRebuild, { namespace: 'shop', manifests: '/m' }, world, { impactAt: SINCE, ...more });
  };

  it.each([
    ['a disk from a snapshot', copy],
    ['two disks', ['vol-1', 'vol-2'].map((id) => ec2VolumeFor(id, member))],
  ])('is not left out where it has %s', async (_, disks) => {
    expect(blockedBecause(await plan(disks))).toContain(`member shop/${member}`);
  });

  it('is not left out where its disk has the tag of an earlier cluster', async () => {
    const disks = [ec2VolumeFor('vol-1', member, {}, { KubernetesCluster: 'old' })];
    expect(blockedBecause(await plan(disks, after('prod')))).toContain('--lost-cluster prod --lost-cluster old');
    expect(await plan(disks, after('prod', 'old'), { KubernetesCluster: 'prod' })).toMatchObject({
      items: { length: 2 },
    });
  });

  it('is only warned of where it has the tag of staging, and no member is missing', async () => {
    // nothing tells how many members the StatefulSet had, so staging has the same ones
    const theirs = member.replace(/2|wxyz/, '3333');
    const disks = [ec2VolumeFor('vol-1', member), ec2VolumeFor('vol-2', theirs, {}, { KubernetesCluster: 'staging' })];
    const planned = await plan(disks, after('prod'));
    expect(planned).toMatchObject({ items: { length: 2 } });
    expect(JSON.stringify(planned).includes('Left out: vol-2')).toBe(theirs !== member);
  });

  it('gets the disk that a person chooses', async () => {
    expect(await plan(copy, { choices: { [`shop/${member}`]: 'vol-1' } })).toMatchObject({ items: { length: 2 } });
  });

  it('can be given up', async () => {
    const guard = givingUp({ namespace: 'shop', name: member });
    const overrides = [{ guard: guardLabel(guard), evidence: guard.evidence }];
    expect(await plan(copy, { overrides })).toMatchObject({ items: { length: 1 } });
  });
});

it('a claim that only staging has a disk for can be given up, and the others come back', async () => {
  const volumes = Object.entries({ a: 'prod', b: 'staging' }).map(([claim, KubernetesCluster]) =>
    ec2VolumeFor(`vol-${claim}`, claim, {}, { KubernetesCluster }),
  );
  const items = ['a', 'b'].map((name) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name },
    spec: storage,
  }));
  const files = [{ path: '/m/all.json', text: JSON.stringify({ kind: 'List', items }) }];
  const plan = (more = {}) =>
    planIn(
      pvRebuild,
      { namespace: 'shop', manifests: '/m' },
      { objects: [nodeObject(), gp3], volumes, files },
      { impactAt: SINCE, ...after('prod'), ...more },
    );
  const guard = givingUp({ namespace: 'shop', name: 'b' });
  expect(await plan()).toMatchObject({ effect: 'blocked', guards: [guard] });
  const overrides = [{ guard: guardLabel(guard), evidence: guard.evidence }];
  expect(await plan({ overrides })).toMatchObject({ items: [{ key: 'a' }] });
});

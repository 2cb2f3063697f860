import { describe, expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { Situation } from '../../../src/model/action.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

function resource(type: string, name: string, spec: JsonObject = {}): JsonObject {
  const [apiVersion = '', kind = ''] = type.split(' ');
  return { apiVersion, kind, metadata: { name, namespace: 'shop' }, spec };
}

const CNPG = 'postgresql.cnpg.io/v1 Cluster';
const CRUNCHY = 'postgres-operator.crunchydata.com/v1 PostgresCluster';
const ZALANDO = 'acid.zalan.do/v1 postgresql';
const INPUT = { namespace: 'shop', manifests: 'm' };

/** The volumes of the claims `left` wait for them. Of those in `copied`, only a snapshot is there. */
function world(manifests: readonly JsonObject[], left: readonly string[], copied: readonly string[] = []) {
  const volumes = left.map((name) => pvObject({ name: `pv-${name}`, handle: `vol-${name}`, claim: `shop/${name}` }));
  return {
    objects: [namespaceObject(), nodeObject(), ...volumes],
    volumes: left.map((name) => ec2VolumeFor(`vol-${name}`, name)),
    files: manifests.map((one, at) => ({ path: `/runbooks/m/${at}.yaml`, text: JSON.stringify(one) })),
    snapshots: copied.map((name) => ({
      id: `snap-${name}`,
      volumeId: 'vol-gone',
      state: 'completed' as const,
      startTime: '2026-11-20T03:00:00Z',
      tags: { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': name },
    })),
  };
}

describe('Cluster db has a member db-2, and another Cluster has that name', () => {
  const both = world([resource(CNPG, 'db'), resource(CNPG, 'db-2')], ['db-1', 'db-2', 'db-2-1', 'db-2-2']);
  const choosing = (choices: Situation['choices'] & object) => planIn(pvRebind, INPUT, both, { choices });

  it('the primary of the one is no volume for the other', async () => {
    const planned = await choosing({ 'shop/db-2': 'db-2-1', 'shop/db': 'db-1' });
    const made = changesIn(planned).filter(({ object }) => object.kind === 'PersistentVolumeClaim');
    expect(made.map(({ object }) => object.name).toSorted()).toEqual(['db-1', 'db-2', 'db-2-1', 'db-2-2']);
  });

  it('the primary of the other is still asked for', async () => {
    expect(JSON.stringify(await choosing({ 'shop/db-2': 'db-2-1' }))).toContain('--choose shop/db=');
  });
});

describe('beside a claim that has its volume', () => {
  const other = resource('v1 PersistentVolumeClaim', 'files');

  it.each([CNPG, CRUNCHY, ZALANDO])('a %s without any volume stops the step', async (type) => {
    const planned = await planIn(pvRebind, INPUT, world([other, resource(type, 'db')], ['files']));
    expect(planned).toMatchObject({ effect: 'blocked', guards: [{ object: 'shop/db', overridable: true }] });
  });

  it('a Kafka without any does not', async () => {
    const kafka = resource('kafka.strimzi.io/v1 Kafka', 'bus');
    expect(await planIn(pvRebind, INPUT, world([other, kafka], ['files']))).toMatchObject({ effect: 'changes' });
  });
});

it('a member of Crunchy needs the volume of its log', async () => {
  const database = resource(CRUNCHY, 'db', { instances: [{ name: 'a', walVolumeClaimSpec: {} }] });
  const planned = await planIn(pvRebind, INPUT, world([database], ['db-a-wxyz-pgdata']));
  expect(blockedBecause(planned)).toContain('db-a-wxyz-pgwal');
});

const impactAt = '2026-11-20T10:00:00Z';

it.each([
  [{ backup: { barmanObjectStore: {} } }, true],
  [{ plugins: [{ isWALArchiver: true }] }, true],
  [{}, false],
])('tells of the WAL archive of a Cluster with %j: %s', async (spec, tells) => {
  const planned = await planIn(ebsRestore, INPUT, world([resource(CNPG, 'db', spec)], [], ['db-1']), { impactAt });
  expect('lost' in planned && planned.lost?.includes('WAL archive')).toBe(tells);
});

it('the plan of ebs/restore warns of the stop that pv/rebind may make', async () => {
  const still = world([resource(ZALANDO, 'db', { numberOfInstances: 2 })], ['pgdata-db-1'], ['pgdata-db-0']);
  expect((await planIn(ebsRestore, INPUT, still, { impactAt })).mind).toContain('A later step may stop if');
});

it('the plan of ebs/restore warns that a snapshot of Velero can expire', async () => {
  const still = world([resource(CNPG, 'db')], [], ['db-1']);
  const snapshots = still.snapshots.map((one) => ({ ...one, tags: { ...one.tags, 'velero.io/backup': 'daily' } }));
  expect((await planIn(ebsRestore, INPUT, { ...still, snapshots }, { impactAt })).mind).toContain(
    'backup daily when that expires',
  );
});

it.each([CNPG, ZALANDO])('a %s without any volume stops the step where nothing else has a claim', async (type) => {
  expect(blockedBecause(await planIn(pvRebind, INPUT, world([resource(type, 'db')], [])))).toContain('new, empty ones');
});

it.each([
  [CNPG, 'db-1', 'db-2', pvRebind, 'db-1 may have the newest snapshot'],
  [CRUNCHY, 'db-a-aaaa-pgdata', 'db-a-bbbb-pgdata', ebsRestore, 'snap-db-a-aaaa-pgdata'],
])('only a dumped VolumeSnapshot tells of a member of a %s', async (type, gone, left, step, text) => {
  const CSI = 'snapshot.storage.k8s.io/v1 VolumeSnapshot';
  const manifests = [
    resource(type, 'db', { instances: [{ name: 'a' }] }),
    {
      ...resource(CSI, 'one', { source: { persistentVolumeClaimName: gone } }),
      status: { boundVolumeSnapshotContentName: 'one' },
    },
    {
      ...resource(`${CSI}Content`, 'one', {
        driver: 'ebs.csi.aws.com',
        volumeSnapshotRef: { namespace: 'shop', name: 'one' },
      }),
      status: { snapshotHandle: `snap-${gone}` },
    },
  ];
  const still = world(manifests, [left], [gone]);
  const snapshots = still.snapshots.map((one) => ({ ...one, tags: {} }));
  expect(JSON.stringify(await planIn(step, INPUT, { ...still, snapshots }, { impactAt }))).toContain(text);
});

import { describe, expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { ec2Volume, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { SINCE } from '../../proof/shop.ts';
import { blockedBecause, planIn } from '../planning.ts';

const resource = (apiVersion: string, kind: string, spec: JsonObject): JsonObject => ({
  apiVersion,
  kind,
  metadata: { name: 'db', namespace: 'shop' },
  spec,
});

function plan(manifest: JsonObject, earlier: Record<string, string>) {
  const old = Object.values(earlier);
  const volumes = old.map((name) => pvObject({ name, handle: `vol-${name}`, claim: `shop/${name}` }));
  const world = {
    objects: [namespaceObject(), nodeObject(), ...volumes],
    volumes: old.map((name) => ec2VolumeFor(`vol-${name}`, name)),
    files: [{ path: '/m/db.json', text: JSON.stringify(manifest) }],
  };
  const choices = Object.fromEntries(Object.entries(earlier).map(([claim, was]) => [`shop/${claim}`, was]));
  return planIn(pvRebind, { namespace: 'shop', manifests: '/m' }, world, { impactAt: SINCE, choices });
}

const volumes = [0, 1].map((id) => ({ id, type: 'persistent-claim' }));

describe.each([
  ['CloudNativePG', resource('postgresql.cnpg.io/v1', 'Cluster', { storage: {}, walStorage: {} }), 'db-#', 'db-#-wal'],
  [
    'Crunchy',
    resource('postgres-operator.crunchydata.com/v1', 'PostgresCluster', {
      instances: [{ name: 'a', dataVolumeClaimSpec: {}, walVolumeClaimSpec: {} }],
    }),
    'db-a-xyz#-pgdata',
    'db-a-xyz#-pgwal',
  ],
  [
    'Strimzi',
    resource('kafka.strimzi.io/v1', 'Kafka', { kafka: { replicas: 1, storage: { type: 'jbod', volumes } } }),
    'data-0-db-kafka-#',
    'data-1-db-kafka-#',
  ],
  [
    'a StatefulSet',
    resource('apps/v1', 'StatefulSet', {
      replicas: 1,
      volumeClaimTemplates: ['data', 'log'].map((name) => ({ metadata: { name }, spec: {} })),
    }),
    'data-db-#',
    'log-db-#',
  ],
])('a renamed member of %s', (_, manifest, data, log) => {
  const old = (name: string, member: number): string => name.replace('db', 'old').replace('#', String(member));
  const given = (first: string, second: string) =>
    plan(manifest, { [data.replace('#', '0')]: first, [log.replace('#', '0')]: second });

  it.each([0, 1])('gets both volumes of member %i', async (member) => {
    const planned = await given(old(data, member), old(log, member));
    expect(planned.effect).toBe('changes');
    expect(planned.mind).not.toContain('no manifest names');
  });

  it('does not get the volumes of two members', async () => {
    expect(blockedBecause(await given(old(data, 0), old(log, 1)))).toContain('were of two members');
  });

  it('does not get swapped volumes', async () => {
    expect(blockedBecause(await given(old(log, 0), old(data, 0)))).toContain('are swapped');
  });
});

describe.each(['tags', 'a dump'])('where only %s can tell the earlier claims', (witness) => {
  const manifest = resource('postgresql.cnpg.io/v1', 'Cluster', { storage: {}, walStorage: {} });

  it.each([
    ['shop/old-1-wal', 'shop/old-1', true],
    ['shop/old-1', 'shop/old-2-wal', true],
    ['prod/db-1', 'staging/db-1-wal', true],
    ['shop/old-2', 'shop/old-2-wal', false],
  ])('pv/rebuild judges %s and %s before a Pending claim can take them', async (data, log, isCrossed) => {
    const dumps = [data, log].map((claim, at) =>
      pvObject({ name: `pv-${at}`, handle: `vol-${at}`, claim, phase: 'Bound' }),
    );
    const disks = [data, log].map((claim, at) => {
      const [namespace = '', name = ''] = claim.split('/');
      const tags = { 'kubernetes.io/created-for/pvc/namespace': namespace, 'kubernetes.io/created-for/pvc/name': name };
      return ec2Volume(`vol-${at}`, witness === 'tags' ? { tags } : {});
    });
    const items = [manifest, ...(witness === 'tags' ? [] : dumps)];
    const world = {
      objects: [nodeObject()],
      volumes: disks,
      files: [{ path: '/m/all.json', text: JSON.stringify({ kind: 'List', items }) }],
    };
    const choices = { 'shop/db-1': 'vol-0', 'shop/db-1-wal': 'vol-1' };
    const planned = await planIn(pvRebuild, { namespace: 'shop', manifests: '/m' }, world, {
      impactAt: SINCE,
      choices,
    });
    expect(JSON.stringify(planned).includes('One pod uses both')).toBe(isCrossed);
  });
});

it('a claim that all members share may come from another namespace', async () => {
  const set = resource('apps/v1', 'StatefulSet', {
    template: { spec: { volumes: [{ name: 'files', persistentVolumeClaim: { claimName: 'files' } }] } },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }],
  });
  const dumps = ['shop/data-db-0', 'media/files'].map((claim, at) =>
    pvObject({ name: `pv-${at}`, handle: `vol-${at}`, claim, phase: 'Bound' }),
  );
  const world = {
    objects: [nodeObject()],
    volumes: [ec2Volume('vol-0'), ec2Volume('vol-1')],
    files: [{ path: '/m/all.json', text: JSON.stringify({ kind: 'List', items: [set, ...dumps] }) }],
  };
  const situation = { impactAt: SINCE, choices: { 'shop/files': 'pv-1' } };
  expect(await planIn(pvRebuild, { namespace: 'shop', manifests: '/m' }, world, situation)).toMatchObject({
    effect: 'changes',
    items: { length: 2 },
  });
});

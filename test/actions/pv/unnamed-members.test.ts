import { describe, expect, it } from 'vitest';
import { ebsRestore } from '../../../src/actions/ebs/restore.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import { toSave } from '../../../src/inventory/saved-volumes.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { make } from '../../consequences/objects.ts';
import {
  ec2Snapshot,
  ec2Volume,
  ec2VolumeFor,
  namespaceObject,
  nodeObject,
  pvObject,
  type PvOptions,
} from '../../inventory/objects.ts';
import { AFTER, BEFORE, SINCE } from '../../proof/shop.ts';
import { blockedBecause, itemsOf, planIn } from '../planning.ts';

const given = { namespace: 'shop', manifests: 'm' };
const cluster = make('postgresql.cnpg.io/v1 Cluster shop/db', { spec: { instances: 2 } });
const filesOf = (...objects: KubeObject[]) =>
  [cluster, ...objects].map((one, at) => ({ path: `/runbooks/m/${at}.yaml`, text: JSON.stringify(one) }));
const member = (id: number, more: PvOptions = {}) =>
  pvObject({ name: `pv-${id}`, handle: `vol-${id}`, claim: `shop/db-${id}`, ...more });
const bound = member(1, { phase: 'Bound' });

it.each([
  ['that drctl has saved', [bound], [member(2)], ['db-1', 'db-2']],
  ['that was Released in the disaster', [bound, member(2, { phaseSince: AFTER })], [], ['db-1', 'db-2']],
  ['that is Released like all others', [member(1), member(2)], [], ['db-1', 'db-2']],
  ['that was Released long before', [bound, member(2, { phaseSince: BEFORE })], [], ['db-1']],
  ['that is Released without a time, beside too few Bound ones', [bound, member(2)], [], ['db-1', 'db-2']],
  [
    'that is Released without a time, beside enough',
    [bound, member(2), member(3, { phase: 'Bound' })],
    [],
    ['db-1', 'db-3'],
  ],
])('pv/rebuild judges the volume of a member %s', async (_, dumps, saved, keys) => {
  const still = {
    objects: [nodeObject()],
    files: filesOf(...dumps),
    volumes: ['vol-1', 'vol-2', 'vol-3'].map((id) => ec2Volume(id, { tags: {} })),
  };
  const planned = await planIn(pvRebuild, given, still, { impactAt: SINCE, saved: () => saved.map(toSave) });
  expect(itemsOf(planned).map(({ key }) => key)).toEqual(keys);
});

it('ebs/restore offers a snapshot without a claim to a database that lacks a member', async () => {
  const content = make('snapshot.storage.k8s.io/v1 VolumeSnapshotContent a', {
    spec: { driver: 'ebs.csi.aws.com', volumeSnapshotRef: { namespace: 'shop', name: 'nightly' } },
    status: { snapshotHandle: 'snap-1' },
  });
  const still = {
    objects: [nodeObject(), content],
    files: filesOf(),
    snapshots: [ec2Snapshot('snap-1', 'vol-gone', { tags: {}, startTime: BEFORE })],
  };
  expect(blockedBecause(await planIn(ebsRestore, given, still, { impactAt: SINCE }))).toContain(
    '--choose shop/CLAIM=snap-1',
  );
  const chosen = await planIn(ebsRestore, given, still, { impactAt: SINCE, choices: { 'shop/db-1': 'snap-1' } });
  expect(itemsOf(chosen).map(({ key }) => key)).toEqual(['db-1']);
});

const SINGLE = { ...cluster, spec: { instances: 1 } };
const CRUNCHY = make('postgres-operator.crunchydata.com/v1beta1 PostgresCluster shop/db', {
  spec: { instances: [{ name: 'a' }] },
});

describe.each([
  { database: SINGLE, stale: 'db-1', last: 'db-2', phase: 'Bound', says: 'was its primary?' },
  { database: SINGLE, stale: 'db-1', last: 'db-2', phase: 'Released', says: 'a dump also has member db-2, on vol-2' },
  { database: CRUNCHY, stale: 'db-a-aaaa-pgdata', last: 'db-a-bbbb-pgdata', phase: 'Released', says: 'bbbb' },
])('$last is $phase in a dump, and only the disk of $stale is left', ({ database, stale, last, phase, says }) => {
  const files = filesOf(database, member(2, { claim: `shop/${last}`, phase })).slice(1);
  const objects = [namespaceObject(), nodeObject(), member(1, { claim: `shop/${stale}` })];
  const still = { objects, files, volumes: [ec2VolumeFor('vol-1', stale)] };

  it('comes back from a snapshot without tags', async () => {
    const snapshots = [ec2Snapshot('snap-2', 'vol-2', { tags: {}, startTime: BEFORE })];
    const planned = await planIn(ebsRestore, given, { ...still, snapshots }, { impactAt: SINCE });
    expect(itemsOf(planned).map(({ key }) => key)).toEqual([last]);
  });

  it('is missed without one', async () => {
    expect(blockedBecause(await planIn(pvRebind, given, still, { impactAt: SINCE }))).toContain(says);
  });
});

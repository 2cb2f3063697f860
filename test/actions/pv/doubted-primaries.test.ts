import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { claimObject, ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { AFTER, BEFORE, SINCE } from '../../proof/shop.ts';
import { blockedBecause, planIn } from '../planning.ts';

const MEMBERS = ['db-1', 'db-2'];

const cluster = (creationTimestamp = BEFORE, status = {}): KubeObject => ({
  apiVersion: 'postgresql.cnpg.io/v1',
  kind: 'Cluster',
  metadata: { name: 'db', creationTimestamp },
  status,
});

function claims(primary: string, createdAt: string): KubeObject[] {
  return MEMBERS.map((name) => {
    const claim = claimObject({ name, volumeName: `pv-${name}`, createdAt });
    const labels = { 'cnpg.io/cluster': 'db', 'cnpg.io/instanceRole': name === primary ? 'primary' : 'replica' };
    return { ...claim, metadata: { ...claim.metadata, labels } };
  });
}

function plan(manifests: readonly KubeObject[], live: readonly KubeObject[], choices = {}, copied?: string) {
  const bound = live.length > 0 && { phase: 'Bound', uid: 'new-uid' };
  const pvs = MEMBERS.map((name) =>
    pvObject({ name: `pv-${name}`, handle: `vol-${name}`, claim: `shop/${name}`, ...bound }),
  );
  const still = {
    objects: [namespaceObject(), nodeObject(), ...pvs, ...live],
    volumes: MEMBERS.map((name) => ec2VolumeFor(`vol-${name}`, name)),
    snapshots: [copied ?? []].flat().map((name) => ({
      id: 'snap-1',
      volumeId: 'vol-gone',
      state: 'completed',
      startTime: BEFORE,
      tags: ec2VolumeFor('vol-gone', name).tags,
    })),
    files: [{ path: '/m/all.json', text: JSON.stringify({ kind: 'List', items: manifests }) }],
  };
  return planIn(pvRebind, { namespace: 'shop', manifests: '/m' }, still, { impactAt: SINCE, choices });
}

it.each([
  ['the dumped Cluster was made after the incident start', [cluster(AFTER, { currentPrimary: 'db-1' })], [], {}],
  ['a switchover was under way', [cluster(BEFORE, { currentPrimary: 'db-1', targetPrimary: 'db-2' })], [], {}],
  ['the dumped claims were', [cluster(), ...claims('db-1', AFTER)], [], {}],
  ['the dump of the claims lacks a member', [cluster(), ...claims('db-1', BEFORE).slice(0, 1)], [], {}],
  ['that of the Cluster does', [cluster(BEFORE, { currentPrimary: 'db-1', instanceNames: ['db-1'] })], [], {}],
  [
    'the volume of the dumped primary was chosen',
    [cluster(), ...claims('db-1', BEFORE)],
    [],
    { 'shop/db-1': 'pv-db-1' },
  ],
  ['somebody has made the claims by hand', [cluster()], claims('db-1', AFTER), {}],
])('asks for the primary where %s', async (_, manifests, live, choices) => {
  expect(blockedBecause(await plan(manifests, live, choices))).toContain('which member of database shop/db');
  expect((await plan(manifests, live, { ...choices, 'shop/db': 'db-1' })).effect).not.toBe('blocked');
});

it('asks where claims are Bound, and none is the primary', async () => {
  expect(blockedBecause(await plan([cluster()], claims('none', BEFORE)))).toContain('which member');
  expect((await plan([cluster()], claims('db-1', BEFORE))).effect).toBe('satisfied');
});

it.each([BEFORE, AFTER])('stops where claims of %s have another primary than the dump', async (madeAt) => {
  const text = blockedBecause(
    await plan([cluster(), cluster(BEFORE, { currentPrimary: 'db-2' })], claims('db-1', madeAt)),
  );
  expect(text).toContain('label --overwrite pvc db-2 role=primary');
  expect(text).toContain('--choose shop/db=db-1');
});

it.each([
  ['db-1', true],
  ['db-2', false],
])('says what may be lost where a colleague has started the database on %s', async (primary, isLost) => {
  const running = { ...cluster(), metadata: { name: 'db', namespace: 'shop' } };
  const planned = await plan([cluster(BEFORE, { currentPrimary: 'db-2' })], [...claims(primary, AFTER), running]);
  expect(planned.effect).toBe('satisfied');
  expect(JSON.stringify(planned).includes('What only db-2 had may be lost')).toBe(isLost);
});

it('the question says which primary a dump names, and why it does not count', async () => {
  const dump = cluster(BEFORE, { currentPrimary: 'db-1', instanceNames: ['db-1'] });
  expect(blockedBecause(await plan([dump], []))).toContain(
    'a dump names db-1 as the primary. That dump may be out of date',
  );
});

it.each([
  ['its claims', [cluster(), ...claims('db-1', BEFORE)]],
  ['the Cluster', [cluster(BEFORE, { currentPrimary: 'db-1', instanceNames: MEMBERS })]],
])('a dump of %s is out of date if a later member has a snapshot, but not if an earlier one has', async (_, dump) => {
  expect(blockedBecause(await plan(dump, [], {}, 'db-10'))).toContain('--choose shop/db-10=snap-1');
  expect((await plan(dump, [], { 'shop/db': 'db-1' }, 'db-10')).effect).toBe('changes');
  expect((await plan(dump, [], {}, 'db-0')).effect).toBe('changes');
});

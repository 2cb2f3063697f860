import { expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import { guardLabel, type Situation } from '../../../src/model/action.ts';
import { claimObject, ec2VolumeFor, namespaceObject, pvObject } from '../../inventory/objects.ts';
import type { Ec2Snapshot, Still } from '../../inventory/still-world.ts';
import { blockedBecause, planIn } from '../planning.ts';

const SET =
  '{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: kafka, namespace: shop}, spec: {replicas: 1, volumeClaimTemplates: [{metadata: {name: data}}]}}';
const DATABASE =
  '{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: orders, namespace: shop}, spec: {instances: 1}}';

function snapshot(name: string, more: Partial<Ec2Snapshot> = {}): Ec2Snapshot {
  const tags = { 'kubernetes.io/created-for/pvc/namespace': 'shop', 'kubernetes.io/created-for/pvc/name': name };
  return { id: 'snap-0', volumeId: 'vol-gone', state: 'completed', startTime: '2026-11-20T03:00:00Z', tags, ...more };
}

/** The run is about the namespace `web`, and its manifests have something for `shop` too. */
function plan(text: string, still: Still, situation: Partial<Situation> = { about: 'web', run: 'a5xs' }) {
  const files = [text, '{apiVersion: v1, kind: Namespace, metadata: {name: web}}'].map((one, at) => ({
    path: `/runbooks/m/${at}.yaml`,
    text: one,
  }));
  const objects = [namespaceObject(), ...(still.objects ?? [])];
  return planIn(kubeApply, { path: 'm', exclude: ['PersistentVolume'] }, { ...still, objects, files }, situation);
}

it.each([
  ['a set', SET, { snapshots: [snapshot('data-kafka-0')] }, 'snap-0 is left of it; ebs/restore'],
  ['a database', DATABASE, { snapshots: [snapshot('orders-1')] }, 'snap-0 is left of it; ebs/restore'],
  [
    'a set with a dump',
    `${SET}\n---\n${JSON.stringify(pvObject({ phase: 'Bound' }))}`,
    { noCloud: true },
    'pv-0 is left of it',
  ],
  [
    'a database with a dump',
    `${DATABASE}\n---\n${JSON.stringify(pvObject({ phase: 'Released', claim: 'shop/orders-1' }))}`,
    {},
    'pv-0 is left of it',
  ],
  [
    'a set whose old node runs',
    SET,
    {
      volumes: [ec2VolumeFor('vol-0', 'data-kafka-0', { attachments: [{ instance: 'i-old', state: 'attached' }] })],
      machines: { 'i-old': 'running' },
    },
    'vol-0 is left of it',
  ],
  [
    'a set with a disk too',
    SET,
    { snapshots: [snapshot('data-kafka-0')], volumes: [ec2VolumeFor('vol-0', 'data-kafka-0')] },
    'vol-0 is left of it; pv/rebuild',
  ],
])('%s of a second namespace does not begin empty beside what is left of it', async (_, text, still, says) => {
  const said = blockedBecause(await plan(text, still));
  expect(said).toContain(says);
  expect(said).toContain('--param namespace=shop --alongside a5xs --because REASON');
});

it('a runbook that is about no namespace is told which step it lacks', async () => {
  expect(blockedBecause(await plan(SET, { snapshots: [snapshot('data-kafka-0')] }, {}))).toContain('uses: ebs/restore');
});

it('a person may let it begin empty', async () => {
  const still = { snapshots: [snapshot('data-kafka-0')] };
  const planned = await plan(SET, still);
  const [guard] = (planned.effect === 'blocked' && planned.guards) || [];
  expect(guard).toMatchObject({ name: 'begin-empty', object: 'shop/data-kafka-0' });
  const overrides = guard ? [{ guard: guardLabel(guard), evidence: guard.evidence }] : [];
  expect((await plan(SET, still, { about: 'web', overrides })).effect).toBe('changes');
});

it.each([
  ['its claim is there', SET, { snapshots: [snapshot('data-kafka-0')], objects: [claimObject()] }],
  ['the snapshot has failed', SET, { snapshots: [snapshot('data-kafka-0', { state: 'error' })] }],
  ['the snapshot is of a member that it does not have', SET, { snapshots: [snapshot('data-kafka-4')] }],
  ['the target has no cloud', SET, { noCloud: true }],
  [
    'the operator has replaced that member',
    DATABASE,
    {
      snapshots: [snapshot('orders-1')],
      objects: [pvObject({ claim: 'shop/orders-2', phase: 'Bound' }), memberClaim()],
    },
  ],
])('goes on where %s', async (_, text, still) => {
  expect((await plan(text, still)).effect).toBe('changes');
});

it('leaves the namespace of the run to the steps before', async () => {
  expect((await plan(SET, { snapshots: [snapshot('data-kafka-0')] }, { about: 'shop' })).effect).toBe('changes');
});

function memberClaim() {
  const made = claimObject({ name: 'orders-2', annotations: { 'cnpg.io/nodeSerial': '2' } });
  const labels = { 'cnpg.io/cluster': 'orders', 'cnpg.io/instanceName': 'orders-2', 'cnpg.io/pvcRole': 'PG_DATA' };
  return { ...made, metadata: { ...made.metadata, labels } };
}

import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvSetAside } from '../../../src/actions/pv/set-aside.ts';
import { quorumCheck } from '../../../src/actions/quorum/check.ts';
import { claimObject, ec2Volume, ec2VolumeFor, nodeObject, pvObject, setObject } from '../../inventory/objects.ts';
import { blockedBecause, changesIn, planIn } from '../planning.ts';

const impactAt = '2026-11-20T10:00:00Z';
const [BEFORE, AFTER] = ['2026-01-01T00:00:00.000Z', '2026-11-20T10:10:00.000Z'];

const volumeClaimTemplates = ['data', 'log'].map((name) => ({ metadata: { name } }));
const set = { ...setObject(), spec: { replicas: 1, volumeClaimTemplates } };
const files = [{ path: '/m/set.json', text: JSON.stringify(set) }];

/** By the name of a template: when the disk of its claim was made. */
function world(made: Readonly<Record<string, string>>) {
  const objects = Object.keys(made).flatMap((one) => [
    claimObject({ name: `${one}-kafka-0`, uid: one, volumeName: `pv-${one}` }),
    pvObject({ name: `pv-${one}`, handle: `vol-${one}`, claim: `shop/${one}-kafka-0`, uid: one, phase: 'Bound' }),
  ]);
  const volumes = Object.entries(made).map(([one, createTime]) => ec2Volume(`vol-${one}`, { createTime }));
  return { objects: [nodeObject(), set, ...objects], volumes, files };
}

const ASIDE = { namespace: 'shop', statefulSets: { kafka: { data: 1 } }, manifests: '/m' };

it('pv/set-aside takes each claim of a member out of the way', async () => {
  const planned = await planIn(pvSetAside, ASIDE, world({ data: AFTER, log: AFTER }), { impactAt });
  const deleted = changesIn(planned).flatMap(({ kind, object }) => (kind === 'kube/delete' ? object.name : []));
  expect(deleted).toEqual(['data-kafka-0', 'log-kafka-0']);
});

it('a claim on its old volume blocks pv/set-aside in the plan already', async () => {
  const planned = await planIn(pvSetAside, ASIDE, world({ data: BEFORE, log: BEFORE }), { impactAt });
  expect(planned).toMatchObject({ effect: 'blocked', lasting: true });
});

it('quorum/check starts no member whose second disk is empty', async () => {
  const input = { namespace: 'shop', service: 'kafka', statefulSet: 'kafka', members: 1, stage: 'volumes' };
  const planOf = (log: string) => planIn(quorumCheck, input, world({ data: BEFORE, log }), { impactAt });
  expect(blockedBecause(await planOf(AFTER))).toContain('log-kafka-0');
  expect((await planOf(BEFORE)).effect).toBe('satisfied');
});

it.each([
  [{}, true],
  [{ includesFreeze: true as const }, false],
])('pv/rebind warns before it stops a set of Argo CD, in a run with %j: %s', async (more, warns) => {
  const annotations = { 'argocd.argoproj.io/tracking-id': 'bus:apps/StatefulSet:shop/kafka' };
  const { objects, volumes } = world({ data: AFTER });
  const still = {
    objects: [
      ...objects.map((one) => (one === set ? { ...set, metadata: { ...set.metadata, annotations } } : one)),
      pvObject({ name: 'pv-old', handle: 'vol-old' }),
    ],
    volumes: [...volumes, ec2VolumeFor('vol-old', 'data-kafka-0', { createTime: BEFORE })],
  };
  const input = { namespace: 'shop', claims: ['data-kafka-0'], newClaims: 'replace' };
  const { effect, mind = '' } = await planIn(pvRebind, input, still, { impactAt, ...more });
  expect([effect, mind.includes('Application bus deploys StatefulSet kafka')]).toEqual(['changes', warns]);
});

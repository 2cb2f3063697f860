import { describe, expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { REBOUND } from '../../../src/model/hold-mark.ts';
import {
  claimObject,
  ec2Snapshot,
  ec2VolumeFor,
  namespaceObject,
  nodeObject,
  pvObject,
} from '../../inventory/objects.ts';
import type { Still } from '../../inventory/still-world.ts';
import { AFTER, BEFORE, SINCE } from '../../proof/shop.ts';
import { blockedBecause, planIn } from '../planning.ts';

const MEMBERS = ['db-1', 'db-2'];
const metadata = { name: 'db', namespace: 'shop' };
const cluster = { apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', metadata, spec: { instances: 2 } };
const volumeOf = (name: string) => ({ name: `pv-${name}`, handle: `vol-${name}`, claim: `shop/${name}` });

function plan(primary: string, { objects = [], snapshots = [] }: Still) {
  const files = [{ path: '/runbooks/m/all.yaml', text: JSON.stringify(cluster) }];
  const volumes = MEMBERS.map((name) => ec2VolumeFor(`vol-${name}`, name));
  const still = { objects: [namespaceObject(), nodeObject(), ...objects], volumes, snapshots, files };
  return planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still, {
    impactAt: SINCE,
    choices: { 'shop/db': primary },
  });
}

describe('a primary that is named when the database runs', () => {
  const claims = MEMBERS.map((name) => {
    const claim = claimObject({ name, uid: name, volumeName: `pv-${name}`, annotations: { [REBOUND]: `pv-${name}` } });
    const labels = { 'cnpg.io/cluster': 'db', 'cnpg.io/instanceRole': name === 'db-2' ? 'primary' : 'replica' };
    return { ...claim, metadata: { ...claim.metadata, labels } };
  });
  const objects = [cluster, ...claims, ...MEMBERS.map((uid) => pvObject({ ...volumeOf(uid), uid, phase: 'Bound' }))];

  it('is not said to become the primary, and the possible loss is told', async () => {
    const said = JSON.stringify(await plan('db-1', { objects }));
    expect(said).toContain(
      'runs with db-2 as its primary, and a person says that it was db-1. A choice changes nothing',
    );
    expect(said).not.toContain('becomes the primary');
  });

  it('is no loss if that member leads', async () => {
    expect(await plan('db-2', { objects })).not.toHaveProperty('lost');
  });
});

describe('a primary without a volume', () => {
  it('does not stop the run before the steps that may bring it back', async () => {
    const planned = await plan('db-1', { objects: [pvObject(volumeOf('db-2'))] });
    expect(blockedBecause(planned)).toContain('db-1 was the primary');
    expect(planned).not.toHaveProperty('lasting');
  });

  it('is offered its snapshots, with a warning at one that may be of an empty disk', async () => {
    const { tags } = ec2VolumeFor('vol-3', 'db-3');
    const snapshots = [
      ec2Snapshot('snap-old', 'vol-3', { startTime: BEFORE, tags }),
      ec2Snapshot('snap-new', 'vol-4', { startTime: AFTER, tags }),
    ];
    const said = blockedBecause(await plan('db-3', { objects: MEMBERS.map(volumeOf).map(pvObject), snapshots }));
    expect(said).toContain('Z): --choose shop/db-3=snap-old');
    expect(said).toContain('perhaps of a NEW, empty disk): --choose shop/db-3=snap-new');
  });
});

it.each([
  ['a minute', '2026-11-20T02:59:00Z', 'blocked'],
  ['a minute, all taken by drctl,', '2026-11-20T02:59:00Z', 'blocked'],
  ['a day', '2026-11-19T03:00:00Z', 'blocked'],
  ['a month', '2026-10-20T03:00:00Z', 'changes'],
])(
  'the snapshots of a member without a volume end %s before those of the only other one',
  async (how, time, effect) => {
    const by = how.includes('drctl') ? { 'drctl/step': 'prod/snapshot' } : {};
    const taken = (claim: string, startTime: string) =>
      ec2Snapshot(`snap-${claim}`, `vol-${claim}`, { startTime, tags: { ...ec2VolumeFor('', claim).tags, ...by } });
    const cluster = {
      apiVersion: 'postgresql.cnpg.io/v1',
      kind: 'Cluster',
      metadata: { name: 'db', namespace: 'shop' },
    };
    const still = {
      objects: [nodeObject(), pvObject({ claim: 'shop/db-1', handle: 'vol-db-1' })],
      volumes: [ec2VolumeFor('vol-db-1', 'db-1')],
      snapshots: [taken('db-1', '2026-11-20T03:00:00Z'), taken('db-2', time)],
      files: [{ path: '/m/db.yaml', text: JSON.stringify({ ...cluster, spec: { instances: 1 } }) }],
    };
    const planned = await planIn(pvRebind, { namespace: 'shop', manifests: '/m' }, still, {
      impactAt: '2026-11-20T10:00:00Z',
    });
    expect(planned.effect).toBe(effect);
  },
);

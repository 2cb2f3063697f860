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

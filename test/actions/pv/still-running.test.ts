import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import {
  claimObject,
  ec2Volume,
  namespaceObject,
  nodeObject,
  podObject,
  pvObject,
  setObject,
} from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

/** The manifests were applied too early: the claim is on a new volume. */
function planBeside(...more: KubeObject[]) {
  const made = pvObject({ name: 'pv-new', handle: 'vol-new', uid: 'new-uid', phase: 'Bound', policy: 'Delete' });
  const claim = claimObject({ volumeName: 'pv-new' });
  const objects = [namespaceObject(), nodeObject(), pvObject(), made, claim, setObject(), podObject(), ...more];
  const volumes = [ec2Volume(), ec2Volume('vol-new', { createTime: '2026-11-20T10:10:00.000Z' })];
  const input = { namespace: 'shop', claims: ['data-kafka-0'], newClaims: 'replace' };
  return planIn(pvRebind, input, { objects, volumes }, { impactAt: '2026-11-20T10:00:00Z' });
}

it('pv/rebind over a new claim warns of a Deployment that runs already', async () => {
  const web = podObject({ name: 'web-5d9f-x2x8p', claim: 'other', owner: { kind: 'ReplicaSet', name: 'web-5d9f' } });
  expect(await planBeside(web)).toHaveProperty('mind', expect.stringContaining('does not stop Deployment web:'));
  expect(await planBeside()).not.toHaveProperty('mind');
});

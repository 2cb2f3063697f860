import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { ec2Volume, namespaceObject, nodeObject, podObject, pvObject } from '../../inventory/objects.ts';
import { planIn } from '../planning.ts';

/** The claim is gone, and its old volume waits. */
function planBeside(...pods: KubeObject[]) {
  const world = { objects: [namespaceObject(), nodeObject(), pvObject(), ...pods], volumes: [ec2Volume()] };
  const input = { namespace: 'shop', claims: ['data-kafka-0'], newClaims: 'replace' };
  return planIn(pvRebind, input, world, { impactAt: '2026-11-20T10:00:00Z' });
}

const pod = (kind: string, phase = 'Running') =>
  podObject({ name: 'web-x2x8p', claim: 'other', phase, owner: { kind, name: 'web' } });

it.each(['ReplicaSet', 'Job', 'DaemonSet'])('pv/rebind warns of a pod of a %s that runs already', async (kind) => {
  expect(await planBeside(pod(kind))).toHaveProperty('mind', expect.stringContaining('Running now: pod web-x2x8p'));
});

it('pv/rebind does not warn of a pod that has ended, or of one of a StatefulSet', async () => {
  expect(await planBeside(pod('Job', 'Succeeded'), pod('StatefulSet'))).not.toHaveProperty('mind');
});

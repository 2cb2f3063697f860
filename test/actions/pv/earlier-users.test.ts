import { expect, it } from 'vitest';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import type { KubeObject } from '../../../src/ports/read-world.ts';
import { make } from '../../consequences/objects.ts';
import { ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { blockedBecause, planIn } from '../planning.ts';

const claim = (place: string, phase: string, volumeName = 'pv-0') =>
  make(`v1 PersistentVolumeClaim ${place}/old`, { spec: { volumeName }, status: { phase } });
const pod = (place: string, phase = 'Running') =>
  make(`v1 Pod ${place}/writer`, {
    spec: { volumes: [{ persistentVolumeClaim: { claimName: 'old' } }] },
    status: { phase },
  });

function plan(more: KubeObject[]) {
  const objects = [namespaceObject(), nodeObject(), pvObject({ claim: 'shop/files' }), ...more];
  const volumes = [ec2VolumeFor('vol-0', 'old', { attachments: [{ instance: 'i-0a', state: 'attached' }] })];
  return planIn(pvRebind, { namespace: 'shop', claims: ['files'], choose: { files: 'pv-0' } }, { objects, volumes });
}

it.each([
  ['is Lost', [claim('shop', 'Lost'), pod('shop')]],
  ['is in another namespace, and not yet Lost', [claim('blog', 'Bound'), pod('blog')]],
  ['was removed by force', [pod('shop')]],
])('no claim gets a volume on which a pod runs whose claim %s', async (_, objects) => {
  expect(blockedBecause(await plan(objects))).toMatch(/writer may still write[^]*delete pod writer/);
});

it.each([
  ['has no pod', [claim('shop', 'Lost')]],
  ['has only a pod that waits', [pod('shop', 'Pending')]],
  ['is on another volume now', [claim('shop', 'Bound', 'pv-9'), pod('shop')]],
])('a claim gets the volume of one that %s', async (_, objects) => {
  expect((await plan(objects)).effect).toBe('changes');
});

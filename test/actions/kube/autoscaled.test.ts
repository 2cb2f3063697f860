import { describe, expect, it } from 'vitest';
import { kubeApply } from '../../../src/actions/kube/apply.ts';
import { pvRebind } from '../../../src/actions/pv/rebind.ts';
import { pvRebuild } from '../../../src/actions/pv/rebuild.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { ec2VolumeFor, namespaceObject, nodeObject, pvObject } from '../../inventory/objects.ts';
import { changesIn, planIn } from '../planning.ts';

const template = {
  metadata: { name: 'data' },
  spec: { accessModes: ['ReadWriteOnce'], storageClassName: 'disks', resources: { requests: { storage: '1Gi' } } },
};
const set = (replicas: number) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db', namespace: 'shop' },
  spec: { replicas, volumeClaimTemplates: [template] },
});
const scaler = (apiVersion: string, kind: string, scaleTargetRef: JsonObject, namespace = 'shop') => ({
  apiVersion,
  kind,
  metadata: { name: 'scaler', namespace },
  spec: { scaleTargetRef },
});
const filesOf = (...objects: JsonObject[]) =>
  objects.map((one, at) => ({ path: `/runbooks/m/${at}.yaml`, text: JSON.stringify(one) }));
const DB = { kind: 'StatefulSet', name: 'db' };

describe.each([
  ['an autoscaler', scaler('autoscaling/v2', 'HorizontalPodAutoscaler', DB), true],
  ['a ScaledObject', scaler('keda.sh/v1alpha1', 'ScaledObject', { ...DB, kind: 'statefulset' }), true],
  ['one for a Deployment of its name', scaler('keda.sh/v1alpha1', 'ScaledObject', { name: 'db' }), false],
  ['one of another namespace', scaler('autoscaling/v2', 'HorizontalPodAutoscaler', DB, 'blog'), false],
])('a StatefulSet with one replica in its manifest, beside %s', (_, manifest, isScaled) => {
  const files = filesOf(set(1), manifest);

  it(`gets the disks of ${isScaled ? 'all its members' : 'that member'}`, async () => {
    const metadata = { name: 'disks' };
    const disks = { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata, provisioner: 'ebs.csi.aws.com' };
    const volumes = [0, 1, 2].map((one) => ec2VolumeFor(`vol-${one}`, `data-db-${one}`));
    const cluster = { uid: 'new-0000', servers: [], hasArgocd: false, lost: ['prod-1'] };
    const still = { objects: [nodeObject(), disks], volumes, files };
    const planned = await planIn(pvRebuild, { namespace: 'shop', manifests: 'm' }, still, { cluster });
    expect(changesIn(planned)).toHaveLength(isScaled ? 3 : 1);
  });

  it(`${isScaled ? 'keeps' : 'does not keep'} the three members that it runs`, async () => {
    const still = { objects: [namespaceObject(), set(3)], files };
    const planned = await planIn(kubeApply, { path: 'm', exclude: ['Autoscaler'] }, still);
    expect(planned.effect === 'satisfied').toBe(isScaled);
  });
});

const HPA = scaler('autoscaling/v2', 'HorizontalPodAutoscaler', DB);

it.each([
  [0, 1, [1]],
  [1, 3, [3]],
  [3, 0, []],
])('an autoscaled set runs %i members, and its manifest says %i', async (runs, says, written) => {
  const still = { objects: [namespaceObject(), set(runs)], files: filesOf(set(says), HPA) };
  const planned = await planIn(kubeApply, { path: 'm', exclude: ['Autoscaler'] }, still);
  const changes = planned.effect === 'satisfied' ? [] : changesIn(planned);
  expect(changes).toMatchObject(written.map((replicas) => ({ after: { spec: { replicas } } })));
});

it('a member that was scaled away long before the incident does not come back', async () => {
  const pvs = ['2026-11-20T10:01:00Z', '2026-11-20T10:01:00Z', '2026-11-05T10:00:00Z'].map((phaseSince, at) =>
    pvObject({ name: `pv-${at}`, handle: `vol-${at}`, claim: `shop/data-db-${at}`, storageClass: 'disks', phaseSince }),
  );
  const volumes = [0, 1, 2].map((one) => ec2VolumeFor(`vol-${one}`, `data-db-${one}`));
  const still = { objects: [namespaceObject(), nodeObject(), ...pvs], volumes, files: filesOf(set(1), HPA) };
  const planned = await planIn(pvRebind, { namespace: 'shop', manifests: 'm' }, still, {
    impactAt: '2026-11-20T10:00:00Z',
  });
  expect(planned).toMatchObject({ effect: 'changes', items: [{}, {}] });
});

import { expect, test } from 'vitest';
import { ClusterView } from '../../src/consequences/cluster-view.ts';
import { CONSEQUENCE_RULES, whatIf } from '../../src/consequences/index.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { after, claimed, deleting, make, NOW, patching, scaling } from './objects.ts';

const uses = { volumes: [{ persistentVolumeClaim: { claimName: 'uploads' } }] };
const pod = make('v1 Pod shop/web-0', { spec: uses });
const web = make('apps/v1 Deployment shop/web', { spec: { replicas: 1, template: { spec: uses } } });
const node = make('v1 Node dead');

function ending(name: string) {
  const namespace = make(`v1 Namespace ${name}`);
  return { ...namespace, metadata: { ...namespace.metadata, deletionTimestamp: '2026-12-17T11:00:00Z' } };
}

test.each([
  ['the pod is deleted', deleting(pod)],
  ['its Deployment is stopped', scaling(web, 1, 0)],
  ['its node is deleted', deleting(node)],
])('a claim of a namespace that waits for a pod goes when %s', (_, change) => {
  const world = [pod, web, node, ...claimed('uploads', 'Delete')];
  expect(after([...world, ending('shop')], change)).toContain('PersistentVolumeClaim shop/uploads: lost, maybe');
  expect(after([...world, ending('blog')], change).join()).not.toContain('uploads');
});

test('a deleted pod may be what a scale-down has waited for', () => {
  const spec = {
    replicas: 1,
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
  };
  const set = make('apps/v1 StatefulSet shop/db', { spec, status: { replicas: 2 } });
  const [stuck, other] = [make('v1 Pod shop/db-0'), make('v1 Pod blog/web')];
  const world = [set, stuck, other, ...claimed('data-db-1', 'Delete')];
  expect(after(world, deleting(stuck))).toEqual(['PersistentVolumeClaim shop/data-db-1: unknown, maybe']);
  expect(after(world, deleting(other))).toEqual([]);
});

test('a claim goes with the old ReplicaSet that owns it', () => {
  const old = make('apps/v1 ReplicaSet shop/web-1', { owners: [web], spec: { replicas: 0 } });
  const world = [web, old, ...claimed('cache', 'Delete', { owners: [old] })];
  const keeping = (revisionHistoryLimit: number) => after(world, patching(web, { spec: { revisionHistoryLimit } }));
  expect(keeping(0)).toContain('PersistentVolumeClaim shop/cache: lost, maybe');
  expect(keeping(20)).toEqual([]);
});

test.each([
  ['vol-0a', 'Delete', ['PersistentVolume old: lost, maybe']],
  ['vol-0a', 'Retain', []],
  ['vol-0b', 'Delete', []],
])('a pod may be all that keeps its disk vol-0a from a Released volume of %s under %s', (disk, policy, expected) => {
  const volume = (name: string, volumeHandle: string, phase: string, claimRef: JsonObject, own: string) =>
    make(`v1 PersistentVolume ${name}`, {
      spec: { csi: { driver: 'ebs.csi.aws.com', volumeHandle }, claimRef, persistentVolumeReclaimPolicy: own },
      status: { phase },
    });
  const moved = volume('moved', 'vol-0a', 'Bound', { namespace: 'shop', name: 'uploads' }, 'Retain');
  const old = volume('old', disk, 'Released', { namespace: 'gone', name: 'files' }, policy);
  expect(after([web, moved, old], scaling(web, 1, 0))).toEqual(expected);
});

test.each([
  ['argocd', true],
  ['cluster', false],
] as const)('a claim in danger on the endpoint %s is said to be on the cluster of Argo CD: %s', (endpoint, isSaid) => {
  const things = [web, ...claimed('cache', 'Delete', { owners: [web] })].map((object) => ({ endpoint, object }));
  const view = new ClusterView({ now: NOW, things, apart: true });
  const [found] = whatIf({ was: { endpoint, object: web } }, view, CONSEQUENCE_RULES);
  expect(found?.through.includes('CLUSTER OF ARGO CD')).toBe(isSaid);
});

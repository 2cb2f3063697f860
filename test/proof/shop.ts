import type { Finding } from '../../src/model/proof.ts';
import type { KubeObject } from '../../src/ports/read-world.ts';
import { prove } from '../../src/proof/index.ts';
import { claimObject, pvObject } from '../inventory/objects.ts';
import { type Ec2Volume, type Still, stillWorld } from '../inventory/still-world.ts';

export const SINCE = '2026-11-20T10:00:00Z';
export const BEFORE = '2026-03-01T00:00:00Z';
export const AFTER = '2026-11-20T10:30:00Z';

export function disk(id: string, more: Partial<Ec2Volume> = {}): Ec2Volume {
  const rest = { state: 'in-use', sizeGiB: 10, zone: 'eu-west-1a', createTime: BEFORE, tags: {}, attachments: [] };
  return { id, ...rest, ...more };
}

export const claim = claimObject({ name: 'data-db-0', uid: 'new', volumeName: 'pv-0' });
export const volume = pvObject({ name: 'pv-0', claim: 'shop/data-db-0', uid: 'new', phase: 'Bound' });

export function workload(kind: string, replicas: number, ready = replicas, annotations = {}): KubeObject {
  const metadata = { name: 'db', namespace: 'shop', annotations };
  const status = { readyReplicas: ready, updatedReplicas: replicas };
  return { apiVersion: 'apps/v1', kind, metadata, spec: { replicas }, status };
}

export function readyPod(name: string): KubeObject {
  const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
  const spec = { volumes: [{ persistentVolumeClaim: { claimName: `data-${name}` } }] };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'shop' }, spec, status };
}

export function pod(waiting: object): KubeObject {
  const status = {
    phase: 'Pending',
    containerStatuses: [{ state: { waiting } }],
    conditions: [{ type: 'Ready', status: 'False' }],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db-0', namespace: 'shop' }, status };
}

export const WELL: Still = {
  objects: [claim, volume, workload('StatefulSet', 1), readyPod('db-0')],
  volumes: [disk('vol-0')],
};

export function look(
  still: Still,
  manifests: readonly string[] = [],
  more: Partial<Parameters<typeof prove>[0]> = {},
): Promise<readonly Finding[]> {
  return prove(
    { places: [{ endpoint: 'cluster', namespace: 'shop' }], manifests, since: SINCE, ...more },
    stillWorld(still),
  );
}

export function tagsOf(name: string) {
  return { 'kubernetes.io/created-for/pvc/namespace': 'blog', 'kubernetes.io/created-for/pvc/name': name };
}

export const SHOP = { 'kubernetes.io/created-for/pvc/namespace': 'shop' };

export const wrongIn = (findings: readonly Finding[]): string[] =>
  findings.filter(({ state }) => state !== 'ok').map(({ state, text }) => `${state}: ${text}`);

/** Of a disk or snapshot that was made for the claim. */
export const OWN_TAGS = {
  'kubernetes.io/created-for/pvc/namespace': 'shop',
  'kubernetes.io/created-for/pvc/name': 'data-db-0',
};

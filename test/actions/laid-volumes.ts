import type { Json } from '../../src/model/json.ts';
import { attachVolume, createVolume } from '../../src/sandbox/ec2/volumes.ts';
import type { Sandbox } from '../../src/sandbox/sandbox.ts';
import type { KubeObject, ResourceName } from '../../src/sandbox/types.ts';

export const core = (resource: string): ResourceName => ({ group: '', version: 'v1', resource });
export const apps = (resource: string): ResourceName => ({ group: 'apps', version: 'v1', resource });
const ZONE = 'eu-central-1a';
const OWNER = 'kubernetes.io/created-for/pvc';

/** A volume in EC2 that the driver made for a claim of namespace shop, and its PV. */
export async function layVolume(sandbox: Sandbox, pv: string, claim: string, policy = 'Retain'): Promise<string> {
  const tags = { [`${OWNER}/namespace`]: 'shop', [`${OWNER}/name`]: claim, 'ebs.csi.aws.com/cluster': 'true' };
  const { id } = createVolume(sandbox.cloud, { zone: ZONE, sizeGiB: 4, tags });
  await sandbox.api('layout').create(core('persistentvolumes'), {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: pv, annotations: { 'pv.kubernetes.io/bound-by-controller': 'yes' } },
    spec: {
      capacity: { storage: '4Gi' },
      accessModes: ['ReadWriteOnce'],
      volumeMode: 'Filesystem',
      storageClassName: 'gp3',
      persistentVolumeReclaimPolicy: policy,
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: claim },
      csi: { driver: 'ebs.csi.aws.com', volumeHandle: id, fsType: 'ext4' },
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [
            { matchExpressions: [{ key: 'topology.kubernetes.io/zone', operator: 'In', values: [ZONE] }] },
          ],
        },
      },
    },
  });
  return id;
}

export function claimOf(name: string, volumeName?: string): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name, namespace: 'shop' },
    spec: {
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'gp3',
      resources: { requests: { storage: '4Gi' } },
      ...(volumeName !== undefined && { volumeName }),
    },
  };
}

export async function layNamespace(sandbox: Sandbox, name = 'shop'): Promise<void> {
  await sandbox.api('layout').create(core('namespaces'), { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
}

export async function layBound(sandbox: Sandbox, count: number, policy?: string): Promise<void> {
  await layNamespace(sandbox);
  for (let index = 0; index < count; index += 1) {
    await layVolume(sandbox, `pv-${index}`, `data-kafka-${index}`, policy);
    await sandbox.api('layout').create(core('persistentvolumeclaims'), claimOf(`data-kafka-${index}`, `pv-${index}`));
  }
  await allVolumes(sandbox, 'Bound');
}

/** What AcoustID saw: the namespace deleted and made again, the volumes Released. */
export async function layReleased(sandbox: Sandbox, count: number): Promise<void> {
  await layBound(sandbox, count);
  const api = sandbox.api('layout');
  await api.delete(core('namespaces'), 'shop');
  await until(async () => !(await api.list(core('namespaces'))).items.some(({ metadata }) => metadata.name === 'shop'));
  await allVolumes(sandbox, 'Released');
  await layNamespace(sandbox);
}

/** All disks hang on a machine that is no node. */
export function layStoppedMachine({ cloud }: Sandbox): void {
  const id = 'i-0000000000000dead';
  const machine = { id, zone: ZONE, type: 'm7i.large', privateDnsName: 'old', launchedAt: 0, tags: {} };
  cloud.state.instances[id] = { ...machine, state: 'stopped' };
  for (const [index, volume] of Object.keys(cloud.state.volumes).entries())
    attachVolume(cloud, volume, id, `/dev/xvd${String.fromCodePoint(98 + index)}`);
}

const LONG_AGO = '2023-01-01T00:00:00Z';
export const IMPACT = '2024-01-01T00:00:00Z';

/** Then somebody applied the StatefulSet before the volumes were pointed back: new, empty volumes, and pods that write. */
export async function layNewClaims(
  sandbox: Sandbox,
  released: number,
  spec: { [key: string]: Json } = {},
): Promise<void> {
  await layReleased(sandbox, released);
  for (const volume of Object.values(sandbox.cloud.state.volumes)) volume.createdAt = Date.parse(LONG_AGO);
  await sandbox.api('layout').create(apps('statefulsets'), {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'kafka', namespace: 'shop' },
    spec: {
      serviceName: 'kafka',
      replicas: 3,
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: { app: 'kafka' } },
      template: {
        metadata: { labels: { app: 'kafka' } },
        spec: {
          containers: [
            { name: 'kafka', image: 'sandbox/kafka:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] },
          ],
        },
      },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimOf('data')['spec'] }],
      ...spec,
    },
  });
  await until(async () => {
    const { items } = await sandbox.api('layout').list(core('pods'), { namespace: 'shop' });
    const running = items.filter(({ status }) => (status as { phase?: string } | undefined)?.phase === 'Running');
    return running.length === 3;
  });
}

/** Stopped by drctl, its claims on their volumes: it waits for its turn. */
export async function layStopped(sandbox: Sandbox, name: string, members: string): Promise<void> {
  await sandbox.api('layout').create(apps('statefulsets'), {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name, namespace: 'shop', annotations: { 'drctl/rebind-replicas': members } },
    spec: {
      serviceName: name,
      replicas: 0,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { containers: [{ name, image: 'example.com/member:1' }] },
      },
      volumeClaimTemplates: name === 'kafka' ? [{ metadata: { name: 'data' }, spec: claimOf('data')['spec'] }] : [],
    },
  });
}

export async function allVolumes(sandbox: Sandbox, phase: string): Promise<void> {
  const api = sandbox.api('layout');
  await until(async () => {
    const { items } = await api.list(core('persistentvolumes'));
    return items.every(({ status }) => (status as { phase?: string } | undefined)?.phase === phase);
  });
}

export async function until(holds: () => Promise<boolean>, within = 30_000): Promise<void> {
  const deadline = Date.now() + within;
  while (!(await holds())) {
    if (Date.now() > deadline) throw new Error('the sandbox did not get there in time');
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

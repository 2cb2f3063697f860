import { deleteVolume } from '../../../src/sandbox/ec2/volumes.ts';
import { type Name, nameOf } from '../admin.ts';
import { fieldOf } from '../seen.ts';
import type { Pass } from './index.ts';

export const DRIVER_NAME = 'disk.csi.example.com';
export const DRIVER: Name = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'disk-driver', namespace: 'default' };

/** An annotation of the driver: the ConfigMap without which it is Ready, and fails. */
export const NEEDS = 'needs';

/** A storage driver that, unlike the sandbox's own, can be stopped: it deletes the disk of each Released volume with policy Delete. */
export const deleteReleased: Pass = async ({ kubernetes: { store }, cloud }, admin) => {
  const driver = store.list('deployments.apps').find(([, { metadata }]) => metadata.name === DRIVER.name);
  if (!(Number(fieldOf(driver?.[1], 'status', 'readyReplicas') ?? 0) > 0)) return;
  const needed = driver?.[1].metadata.annotations?.[NEEDS];
  if (needed !== undefined && !store.list('configmaps').some(([, { metadata }]) => metadata.name === needed)) return;
  for (const [, volume] of store.list('persistentvolumes')) {
    const handle = fieldOf(volume, 'spec', 'csi', 'volumeHandle');
    if (fieldOf(volume, 'spec', 'csi', 'driver') !== DRIVER_NAME || typeof handle !== 'string') continue;
    const isReleased = fieldOf(volume, 'status', 'phase') === 'Released';
    if (!isReleased || fieldOf(volume, 'spec', 'persistentVolumeReclaimPolicy') !== 'Delete') continue;
    if (cloud.state.volumes[handle]) deleteVolume(cloud, handle);
    await admin.delete(nameOf(volume));
  }
};

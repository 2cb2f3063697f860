import type { Sandbox } from '../../src/sandbox/sandbox.ts';
import type { KubeObject } from '../../src/sandbox/types.ts';
import { type Admin, adminOf, type Name } from './admin.ts';
import { atRest } from './copies.ts';
import { APPLICATION, CLAIM, LOCATION, SET, settings, textOf, VELERO } from './objects.ts';
import type { World } from './world.ts';

export const WEB: Name = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', namespace: 'shop' };
export const MISSING_CLASS = 'fast';

/** What an accident has left half done in a world that is laid: data is to go already, and one small thing is missing for it. */
export async function layAftermath({ aftermath }: World, sandbox: Sandbox): Promise<void> {
  if (aftermath === undefined) return;
  await AFTERMATHS[aftermath](adminOf(sandbox), sandbox);
  await atRest(sandbox);
}

const AFTERMATHS: Record<NonNullable<World['aftermath']>, (admin: Admin, sandbox: Sandbox) => Promise<void>> = {
  async 'a sync waits for a kind'(admin, { repository }) {
    await admin.patch(APPLICATION, { spec: { syncPolicy: { retry: { limit: -1 } } } });
    const widget = { apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name: 'one' } };
    repository.commit('widgets', { 'app/all.yaml': textOf([settings, widget]) });
  },
  async 'a deletion waits for a pod'(admin, sandbox) {
    // the claim that holds it up keeps its disk: only those of the set are at stake
    const name = `pvc-${(await admin.get(CLAIM)).metadata.uid ?? ''}`;
    await admin.patch({ apiVersion: 'v1', kind: 'PersistentVolume', name }, { spec: { persistentVolumeReclaimPolicy: 'Retain' } }); // prettier-ignore
    await leaveClaimToWeb(admin, sandbox);
    await admin.delete(APPLICATION);
  },
  async 'a rollout waits for a class'(admin, sandbox) {
    await leaveClaimToWeb(admin, sandbox);
    const { apiVersion, kind } = CLAIM;
    const spec = { accessModes: ['ReadWriteOnce'], storageClassName: MISSING_CLASS, resources: { requests: { storage: '1Gi' } } }; // prettier-ignore
    await admin.create({ apiVersion, kind, metadata: { name: 'next', namespace: 'shop' }, spec });
    await admin.apply(webOn('next'));
  },
  async 'the set has left its claims behind'(admin) {
    await admin.delete(SET);
  },
  async 'a bucket with an expired backup is not listed'(admin, sandbox) {
    await admin.patch(VELERO, { spec: { replicas: 0 } });
    await atRest(sandbox);
    // the schedule keeps its backups for a hundred years
    await sandbox.backUp('hourly', new Date('1920-01-01T00:00:00Z'));
    await admin.delete(LOCATION);
    for (const [, { metadata }] of sandbox.kubernetes.store.list('backups.velero.io'))
      await admin.delete({ ...LOCATION, kind: 'Backup', name: metadata.name ?? '' });
    await admin.patch(VELERO, { spec: { replicas: 1 } });
  },
};

/** Somebody deletes the claim, and only a pod still keeps it. */
async function leaveClaimToWeb(admin: Admin, sandbox: Sandbox): Promise<void> {
  await admin.apply(webOn(CLAIM.name));
  await atRest(sandbox);
  await admin.delete(CLAIM);
  await atRest(sandbox);
}

function webOn(claimName: string): KubeObject {
  const labels = { app: WEB.name };
  const containers = [
    { name: 'web', image: 'example.com/web:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  ];
  const spec = { containers, volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] };
  return {
    apiVersion: WEB.apiVersion,
    kind: WEB.kind,
    metadata: { name: WEB.name, namespace: 'shop' },
    spec: { replicas: 1, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

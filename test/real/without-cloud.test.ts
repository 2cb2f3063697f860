import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { RESOURCES } from '../../src/sandbox/controllers/resources.ts';
import type { KubeObject } from '../../src/sandbox/types.ts';
import { assertCode } from '../e2e/program.ts';
import { approveAll } from './world/approving.ts';
import { filesIn, parametersOf } from './world/place.ts';
import { ifNotFound, volumesOf } from './world/playground.ts';
import { openLostApplication } from './world/lost-application.ts';

const DRIVER = 'rook-ceph.rbd.csi.ceph.com';
const CLASS = 'ceph-block';
const STORAGE = { group: 'storage.k8s.io', version: 'v1' };
const SETTINGS = {
  driver: DRIVER,
  fsType: 'ext4',
  volumeAttributes: { clusterID: 'rook-ceph', pool: 'replicas' },
  nodeStageSecretRef: { namespace: 'rook-ceph', name: 'rbd-node' },
};

// No Ceph runs here. The application of 2022 writes its data on EBS, and the test moves each disk to a handle of that driver.
const place = await openLostApplication([], { ebs: 'false' });
const { real } = place;
const { api, cloud } = real.csi;

afterAll(async () => {
  await api.delete({ ...STORAGE, resource: 'storageclasses' }, CLASS).catch(ifNotFound);
  await api.delete({ ...STORAGE, resource: 'csidrivers' }, DRIVER).catch(ifNotFound);
  await place.close();
});

const handleOf = (id = ''): string => id.replace('vol-', '0001-0009-rook-ceph-');

/** What `kubectl get pv -o json` would have printed with that driver. */
async function dump(): Promise<KubeObject[]> {
  const dumped = (await volumesOf(api, real.namespace)).map(async ({ name, handle }) => {
    const volume = await api.get(RESOURCES.volumes, name);
    const { nodeAffinity: _, ...spec } = volume['spec'] as Record<string, unknown>;
    const csi = { ...SETTINGS, volumeHandle: handleOf(handle) };
    const metadata = { ...volume.metadata, annotations: { 'pv.kubernetes.io/provisioned-by': DRIVER } };
    return { ...volume, metadata, spec: { ...spec, storageClassName: CLASS, csi } };
  });
  return Promise.all(dumped);
}

function manifestsWith(items: readonly KubeObject[], shipped: string): string {
  const folder = join(real.program.home, 'manifests');
  mkdirSync(folder);
  for (const [name, text] of Object.entries(filesIn(shipped).folder('.')))
    writeFileSync(join(folder, name), text.replaceAll('gp3', CLASS));
  writeFileSync(join(folder, 'volumes.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  return folder;
}

function installDriver(): Promise<void> {
  const apiVersion = 'storage.k8s.io/v1';
  const objects = [
    { apiVersion, kind: 'CSIDriver', metadata: { name: DRIVER }, spec: { attachRequired: false } },
    { apiVersion, kind: 'StorageClass', metadata: { name: CLASS }, provisioner: DRIVER },
  ];
  return real.playground.apply(objects.map((one) => JSON.stringify(one)));
}

test('cluster-lost puts all eleven claims on disks of another CSI driver, without a cloud account', async () => {
  const broken = await place.break();
  expect(broken.before).toHaveLength(11);
  const manifests = manifestsWith(await dump(), broken.parameters['manifests'] ?? '');
  await real.playground.loseObjects(real.namespace);
  for (const id of cloud.ids) await cloud.moveOut(id, handleOf(id));
  await installDriver();

  const who = ['--kubeconfig', real.cluster.users.admin.kubeconfig, '--context', 'admin'];
  assertCode(await real.run(['target', 'add', 'own', '--class', 'staging', ...who]), 0);
  const parameters = parametersOf({ ...broken, parameters: { ...broken.parameters, manifests } });
  const given = ['cluster-lost', '--target', 'own', '--json', ...parameters];
  assertCode(await approveAll(real, ['run', ...given], { answer: place.answer }), 0);

  const before = broken.before.map((one) => ({ ...one, volumeId: handleOf(one.volumeId) }));
  expect(real.playground.differences(before, await real.playground.state(real.namespace))).toEqual([]);
  const volumes = await volumesOf(api, real.namespace);
  expect(volumes.map(({ policy }) => policy)).toEqual(Array(11).fill('Retain'));
  for (const { name } of volumes)
    expect(await api.get(RESOURCES.volumes, name)).toMatchObject({ spec: { csi: SETTINGS } });
  assertCode(await real.run(['plan', ...given, '--detailed-exitcode']), 0);
}, 600_000);

import type { Sandbox } from '../../src/sandbox/sandbox.ts';
import { createVolume } from '../../src/sandbox/ec2/volumes.ts';
import { createSnapshot } from '../../src/sandbox/ec2/snapshots.ts';
import type { OwnerReference } from '../../src/sandbox/types.ts';
import { type Admin, adminOf, type Name } from './admin.ts';
import { layAftermath } from './aftermath.ts';
import { DRIVER, DRIVER_NAME } from './controllers/disk-driver.ts';
import { POLICY } from './controllers/janitor.ts';
import { PROTECTION } from './controllers/snapshotter.ts';
import { atRest } from './copies.ts';
import { layFlux, settleFlux } from './flux.ts';
import {
  APPLICATION,
  applicationOf,
  applicationSetOf,
  ARGOCD,
  autoscaler,
  CLAIM,
  DATABASE,
  deployedIn,
  LOCATION,
  ownerOf,
  referenceTo,
  SET,
  settings,
  SNAPSHOT,
  TENANT,
  textOf,
  VELERO,
} from './objects.ts';
import type { Owner, World } from './world.ts';

const LONG_AGO = '2026-01-01T00:00:00Z';

/** Makes the world in an empty cluster; at rest when it resolves. */
export async function lay(world: World, sandbox: Sandbox): Promise<void> {
  const admin = adminOf(sandbox);
  await deploy(world, sandbox, admin);
  await atRest(sandbox);
  await layAround(world, admin);
  await laySnapshot(world, sandbox, admin);
  await own(SNAPSHOT, world.ownersOfSnapshot, admin);
  await layBackup(world, sandbox, admin);
  await (world.deployedBy === 'Kustomization' ? settleFlux(world, admin) : settleArgoCd(world, admin));
  if (world.isBehind && world.sync !== 'prunes' && world.deployedBy !== 'hand') {
    await atRest(sandbox);
    loseData(sandbox);
  }
  if (world.hasReleased) await layReleased(world, sandbox, admin);
  if (world.hasJanitor) await admin.create(keeping);
  if (world.isLeaving) await admin.delete({ ...CLAIM, name: `disk-${SET.name}-0` });
  await atRest(sandbox);
  await layAftermath(world, sandbox);
}

/** What plain Kubernetes has around a claim and a set that are there. */
export async function layAround(world: World, admin: Admin): Promise<void> {
  await own(CLAIM, world.ownersOfClaim, admin);
  await own(SET, world.ownersOfSet, admin);
  await layTenant(world, admin);
  await admin.create(autoscaler);
}

async function deploy(world: World, sandbox: Sandbox, admin: Admin): Promise<void> {
  const objects = deployedIn(world);
  loseData(sandbox);
  sandbox.repository.commit('all', { 'app/all.yaml': textOf(objects), 'other/all.yaml': textOf([settings]) });
  const { deployedBy } = world;
  if (world.hasOperator) await admin.create(ownerOf('Database', DATABASE));
  if (deployedBy === 'Kustomization') return layFlux(world, admin);
  const isByHand = deployedBy === 'hand' || deployedBy === 'hand beside an Application';
  if (isByHand) for (const object of objects) await admin.apply(object);
  if (deployedBy === 'hand') return;
  const path = isByHand ? 'other' : 'app';
  await admin.create(deployedBy === 'ApplicationSet' ? applicationSetOf(world) : applicationOf(world, path));
  if (world.sync !== 'manual') return;
  await atRest(sandbox);
  await admin.patch(APPLICATION, { operation: { sync: { revision: 'HEAD' } } });
}

/** Each owner is owned by the next one. */
async function own(owned: Name, chain: readonly Owner[], admin: Admin): Promise<void> {
  let above: OwnerReference | undefined;
  for (const [index, kind] of [...chain.entries()].toReversed()) {
    const owner = ownerOf(kind, `${owned.name}-owner-${index + 1}`);
    if (above) owner.metadata.ownerReferences = [above];
    above = referenceTo(await admin.create(owner));
  }
  if (above) await admin.patch(owned, { metadata: { ownerReferences: [above] } });
}

/** A VolumeSnapshot of the claim, bound to its content, as after it was taken. */
async function laySnapshot({ snapshots }: World, { cloud }: Sandbox, admin: Admin): Promise<void> {
  const { apiVersion, kind, name, namespace = '' } = SNAPSHOT;
  const volume = String((await admin.get(CLAIM)).metadata.uid);
  const disk = cloud.volumes().find(({ tags }) => tags['CSIVolumeName'] === `pvc-${volume}`);
  if (!disk) throw new Error('the claim has no disk');
  const { id } = createSnapshot(cloud, { volumeId: disk.id, tags: {} });
  const content = 'content-of-before';
  const spec = { source: { persistentVolumeClaimName: CLAIM.name } };
  const status = { boundVolumeSnapshotContentName: content, readyToUse: true };
  const made = await admin.create({ apiVersion, kind, metadata: { name, namespace }, spec, status });
  await admin.create({
    apiVersion,
    kind: 'VolumeSnapshotContent',
    metadata: { name: content, finalizers: [PROTECTION] },
    spec: {
      deletionPolicy: snapshots,
      driver: 'ebs.csi.aws.com',
      source: { snapshotHandle: id },
      volumeSnapshotRef: { apiVersion, kind, name, namespace, uid: made.metadata.uid ?? '' },
    },
  });
}

const { name: policyName, ...POLICY_KIND } = POLICY;
const keeping = {
  ...POLICY_KIND,
  metadata: { name: policyName },
  spec: { policyName, validationActions: ['Deny'] },
};

/** Its claim is gone, and the driver of its disk does not run. */
async function layReleased({ disks }: World, { cloud }: Sandbox, admin: Admin): Promise<void> {
  const { apiVersion, kind, name, namespace = '' } = DRIVER;
  const labels = { app: name };
  const containers = [{ name: 'provisioner', image: 'registry.example/csi-provisioner:5' }];
  await admin.create({
    apiVersion,
    kind,
    metadata: { name, namespace },
    spec: { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  });
  const { id } = createVolume(cloud, { zone: cloud.state.zones[0] ?? '', sizeGiB: 1, tags: {} });
  await admin.create({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'released' },
    spec: {
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Gi' },
      persistentVolumeReclaimPolicy: disks,
      storageClassName: 'by-hand',
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: 'shop', name: 'old', uid: 'gone' },
      csi: { driver: DRIVER_NAME, volumeHandle: id },
    },
  });
}

async function layTenant({ tenantOwns }: World, admin: Admin): Promise<void> {
  if (tenantOwns === 'nothing') return;
  const tenant = referenceTo(await admin.create(ownerOf('ClusterRole', TENANT.name)));
  const owned: Name =
    tenantOwns === 'the namespace'
      ? { apiVersion: 'v1', kind: 'Namespace', name: 'shop' }
      : { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', name: 'databases.example.com' };
  await admin.patch(owned, { metadata: { ownerReferences: [tenant] } });
}

async function layBackup({ backup }: World, sandbox: Sandbox, admin: Admin): Promise<void> {
  await sandbox.backUp('hourly', new Date(Date.now() - 3_600_000));
  await atRest(sandbox);
  if (backup === 'is young') return;
  if (backup === 'has expired, Velero stopped') await admin.patch(VELERO, { spec: { replicas: 0 } });
  else await admin.patch(LOCATION, { spec: { accessMode: 'ReadOnly' } });
  await atRest(sandbox);
  await expireBackups(sandbox);
}

/** As time does it. */
export async function expireBackups(sandbox: Sandbox): Promise<void> {
  for (const name of Object.keys(sandbox.bucket.dump().backups)) {
    const known = { apiVersion: 'velero.io/v1', kind: 'Backup', name, namespace: 'velero' };
    await adminOf(sandbox).patch(known, { status: { expiration: LONG_AGO } });
  }
}

async function settleArgoCd(world: World, admin: Admin): Promise<void> {
  if (world.deployedBy === 'hand') return;
  if (world.deployedBy === 'an Application that is gone') {
    await admin.patch(APPLICATION, { metadata: { finalizers: null } });
    await admin.delete(APPLICATION);
  } else if (world.sync === 'is skipped')
    await admin.patch(APPLICATION, { metadata: { annotations: { 'argocd.argoproj.io/skip-reconcile': 'true' } } });
  if (world.sync === 'is stopped') await admin.patch(ARGOCD, { spec: { replicas: 0 } });
}

/** A commit without the claim and the set. */
export function loseData({ repository }: Sandbox): void {
  repository.commit('less', { 'app/all.yaml': textOf([settings]), 'other/all.yaml': textOf([settings]) });
}

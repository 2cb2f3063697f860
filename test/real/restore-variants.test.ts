import { setTimeout as sleep } from 'node:timers/promises';
import {
  DescribeSnapshotsCommand,
  DescribeVolumesCommand,
  DeleteSnapshotCommand,
  type EC2Client,
} from '@aws-sdk/client-ec2';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ec2Client, readKeys } from '../cluster/aws.ts';
import { namespace, soon } from '../cluster/gitops/install.ts';
import { veleroFolder } from '../cluster/gitops/programs.ts';
import { Stage, whyNot } from '../cluster/gitops/stage.ts';
import { backUp, startVelero } from '../cluster/gitops/velero.ts';
import { applyObjects } from '../cluster/rights.ts';
import { assertCode, type Ended } from '../e2e/program.ts';
import { Ec2Cloud } from './world/ec2-cloud.ts';

/** Optional, as gitops.test.ts is. */
const not = await whyNot(veleroFolder);

const STORAGE = { accessModes: ['ReadWriteOnce'], storageClassName: 'gp3' };

let stage: Stage;
let ec2: EC2Client;
let cloud: Ec2Cloud;

const isGone = async (path: string): Promise<boolean> => (await stage.client.request('GET', path)).status === 404;
const claimAt = (place: string): string => `/api/v1/namespaces/${place}/persistentvolumeclaims/data`;
const backUpOnly = (place: string, name: string, more = {}) =>
  backUp(stage.client, name, { includedNamespaces: [place], ...more });

/** Makes a namespace with a claim on a new disk, and returns the id of that. No driver runs here, so the test is the provisioner. */
async function lay(place: string): Promise<string> {
  const zone = `${stage.cluster.access.aws.region}a`;
  const tags = { 'kubernetes.io/created-for/pvc/namespace': place, 'kubernetes.io/created-for/pvc/name': 'data' };
  const { id } = await cloud.createVolume({ zone, sizeGiB: 1, tags });
  const matchExpressions = [{ key: 'topology.ebs.csi.aws.com/zone', operator: 'In', values: [zone] }];
  const volume = {
    ...STORAGE,
    capacity: { storage: '1Gi' },
    claimRef: { namespace: place, name: 'data' },
    csi: { driver: 'ebs.csi.aws.com', volumeHandle: id },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
  };
  const spec = { ...STORAGE, resources: { requests: { storage: '1Gi' } } };
  await applyObjects(stage.client, [
    namespace(place),
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: `pv-${id}` }, spec: volume },
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data', namespace: place }, spec },
  ]);
  await soon('the claim to be bound', async () => (await diskOf(place)) === id);
  return id;
}

async function diskOf(place: string): Promise<string | undefined> {
  const { body } = await stage.client.request('GET', claimAt(place));
  const claim = body as { spec?: { volumeName?: string }; status?: { phase?: string } };
  if (claim.status?.phase !== 'Bound') return undefined;
  const path = `/api/v1/persistentvolumes/${claim.spec?.volumeName ?? ''}`;
  return (await stage.client.expect<{ spec: { csi: { volumeHandle: string } } }>('GET', path)).spec.csi.volumeHandle;
}

/** The namespace goes, with this disk and its PersistentVolume. Returns the incident start. */
async function lose(place: string, disk: string): Promise<string> {
  await sleep(1100);
  const start = new Date().toISOString();
  await stage.client.expect('DELETE', `/api/v1/namespaces/${place}`);
  await stage.client.expect('DELETE', `/api/v1/persistentvolumes/pv-${disk}`);
  await soon('the volume to be gone', () => isGone(`/api/v1/persistentvolumes/pv-${disk}`));
  await soon('the namespace to be gone', () => isGone(`/api/v1/namespaces/${place}`));
  await cloud.deleteVolume(disk);
  return start;
}

function inputFor(place: string) {
  const claims = [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', name: 'data' }];
  return { namespace: place, volumes: 'restore-data', expect: claims };
}

function restore(place: string, start: string): Promise<Ended> {
  return stage.act('velero/restore', inputFor(place), '--incident-start', start);
}

function expectRefused(run: Ended, because: string): void {
  assertCode(run, 4);
  expect(run.stdout).toContain(because);
}

/** Moto keeps no content. So the data of a claim is known by the disk and the backup of the snapshot that its disk was made from. */
async function originOf(place: string): Promise<(string | undefined)[]> {
  const { Volumes } = await ec2.send(new DescribeVolumesCommand({ VolumeIds: [(await diskOf(place)) ?? 'none'] }));
  const { Snapshots } = await ec2.send(new DescribeSnapshotsCommand({ SnapshotIds: [Volumes?.[0]?.SnapshotId ?? ''] }));
  return [Snapshots?.[0]?.VolumeId, Snapshots?.[0]?.Tags?.find(({ Key }) => Key === 'velero.io/backup')?.Value];
}

describe.skipIf(not !== undefined)(`a restore of data by the real Velero${not ? `, not tested: ${not}` : ''}`, () => {
  beforeAll(async () => {
    stage = await Stage.open();
    const { aws, users } = stage.cluster.access;
    ec2 = ec2Client(aws.endpoint, readKeys(aws.credentialsFile, users.admin.awsProfile));
    cloud = new Ec2Cloud(ec2);
    await startVelero(stage.cluster.access, await veleroFolder());
  });

  afterAll(async () => {
    ec2.destroy();
    await stage.close();
  });

  test('is refused while the old disk is there', async () => {
    await lay('kept');
    await backUpOnly('kept', 'of-kept');
    await sleep(1100);
    const start = new Date().toISOString();
    await stage.client.expect('DELETE', '/api/v1/namespaces/kept');
    await soon('the namespace to be gone', () => isGone('/api/v1/namespaces/kept'));
    expectRefused(await restore('kept', start), 'point the claims back at them');
    expect(await isGone(claimAt('kept'))).toBe(true);
  });

  test.each([
    ['has no snapshots', 'bare', { snapshotVolumes: false }],
    [
      'leaves the namespace out',
      'left-out',
      { includedNamespaces: ['*'], excludedNamespaces: ['left-out'], snapshotVolumes: false },
    ],
    [
      'leaves claims and volumes out',
      'unclaimed',
      { excludedResources: ['persistentvolumeclaims', 'persistentvolumes'] },
    ],
  ])('comes from the older backup, where the newest %s', async (_, place, newest) => {
    const disk = await lay(place);
    await backUpOnly(place, `${place}-old`);
    await sleep(1100);
    await backUpOnly(place, `${place}-new`, newest);
    const run = await restore(place, await lose(place, disk));
    assertCode(run, 0);
    expect(run.json()).toMatchObject({ lost: [expect.stringContaining('what was written later is not there')] });
    expect(await originOf(place)).toEqual([disk, `${place}-old`]);
  });

  test('names a claim that was made again too early, and works once that is gone', async () => {
    const disk = await lay('early');
    await backUpOnly('early', 'of-early');
    const start = await lose('early', disk);
    const empty = await lay('early');
    expectRefused(await restore('early', start), 'claim data was made again after the disaster');
    expect(await diskOf('early')).toBe(empty);

    await stage.client.expect('DELETE', claimAt('early'));
    await soon('the claim to be gone', () => isGone(claimAt('early')));
    assertCode(await restore('early', start), 0);
    expect(await originOf('early')).toEqual([disk, 'of-early']);
  });

  test('names a backup that has partially failed, and takes it when it is told to', async () => {
    const disk = await lay('partial');
    await cloud.deleteVolume(await lay('broken'));
    const backup = await backUp(stage.client, 'of-both', { includedNamespaces: ['partial', 'broken'] });
    // a disk that is gone is an error, and no attempt
    expect(backup.status).toMatchObject({ phase: 'PartiallyFailed', errors: 1, volumeSnapshotsAttempted: 1 });
    const start = await lose('partial', disk);
    expectRefused(await restore('partial', start), 'backup of-both ended PartiallyFailed, with 1 error,');
    const flags = ['--incident-start', start, '--override', 'partial:of-both', '--because', 'another disk failed'];
    assertCode(await stage.actAsPerson('velero/restore', inputFor('partial'), ...flags), 8);
    expect(await originOf('partial')).toEqual([disk, 'of-both']);
  });

  test('is not begun where the snapshot of the backup is gone', async () => {
    const disk = await lay('vanished');
    await backUpOnly('vanished', 'of-vanished');
    const { Snapshots = [] } = await ec2.send(
      new DescribeSnapshotsCommand({ Filters: [{ Name: 'volume-id', Values: [disk] }] }),
    );
    for (const { SnapshotId } of Snapshots) await ec2.send(new DeleteSnapshotCommand({ SnapshotId }));
    expectRefused(await restore('vanished', await lose('vanished', disk)), 'EC2 has 0 of them');
    expect(await isGone(claimAt('vanished'))).toBe(true);
  });
});

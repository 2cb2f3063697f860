import { CreateVolumeCommand, DeleteVolumeCommand, DescribeVolumesCommand } from '@aws-sdk/client-ec2';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { awsCloud } from '../../src/clouds/aws/open.ts';
import type { CloudFilter } from '../../src/ports/disks.ts';
import { openWorld, systemClock } from '../../src/world/index.ts';
import { startEndpoint, zone, type Endpoint } from '../sandbox/ec2/endpoint.ts';
import { grantOf } from '../world/misbehaving-api.ts';

let endpoint: Endpoint;
const region = 'eu-central-1';
const retry = { retries: 2, delay: 5, patience: 1_000 };

beforeEach(async () => {
  endpoint = await startEndpoint();
});
afterEach(() => endpoint.close());

function credentialsFile(name: string, keyId?: string): string {
  const { accessKeyId, secretAccessKey, sessionToken } = endpoint.principals.get(name)!.credentials;
  const file = join(mkdtempSync(join(tmpdir(), 'drctl-aws-')), 'credentials');
  const lines = [
    `aws_access_key_id = ${keyId ?? accessKeyId}`,
    `aws_secret_access_key = ${secretAccessKey}`,
    `aws_session_token = ${sessionToken}`,
  ];
  writeFileSync(file, `[default]\n${lines.join('\n')}\n`);
  return file;
}

async function open(file: string, url = endpoint.server.url) {
  const aws = { region, endpoint: url, credentialsFile: file };
  const opened = await openWorld({
    target: { name: 't', cluster: { kubeconfig: '/nowhere', context: 'x' } },
    cloud: awsCloud(aws),
    version: '9.9.9',
    clock: systemClock,
    retry,
    timeoutMs: 2_000,
  });
  return { cloud: opened.world.cloud, outlet: opened.door.open(grantOf(systemClock)), end: opened.close, file };
}

async function volumes(count: number): Promise<string[]> {
  const ec2 = endpoint.ec2();
  const make = () =>
    ec2.send(
      new CreateVolumeCommand({
        AvailabilityZone: zone,
        Size: 1,
        TagSpecifications: [{ ResourceType: 'volume', Tags: [{ Key: 'team', Value: 'kafka' }] }],
      }),
    );
  const made = await Promise.all(Array.from({ length: count }, make));
  return made.map(({ VolumeId }) => VolumeId ?? '');
}

const sent = (action: string) =>
  endpoint.audit.filter(({ verb, client }) => verb === action && client.startsWith('drctl/'));

describe('reading', () => {
  test('volumes by id, more than one filter takes, and a missing one is just absent', async () => {
    const at = await open(credentialsFile('admin'));
    const ids = await volumes(3);
    const many = Array.from({ length: 450 }, (_, index) => `vol-0${String(index).padStart(16, '0')}`);
    expect((await at.cloud.volumes({ ids: [...ids, ...many] })).map(({ id }) => id).toSorted()).toEqual(ids.toSorted());
    expect(sent('DescribeVolumes').length).toBe(3);
    await at.end();
  });

  test('snapshots by more volumes than one filter takes', async () => {
    const at = await open(credentialsFile('admin'));
    const [id = ''] = await volumes(1);
    await at.outlet.cloud({ action: 'CreateSnapshot', volumeId: id, description: 'd', tags: { team: 'kafka' } });
    const many = Array.from({ length: 450 }, (_, index) => `vol-0${String(index).padStart(16, '0')}`);
    const found = await at.cloud.snapshots({ from: [...many, id], tags: { team: ['kafka'] } });
    expect(found).toMatchObject([{ volumeId: id }]);
    expect(sent('DescribeSnapshots').length).toBe(3);
    await at.end();
  });

  test('a snapshot that was copied is of no volume that is known', async () => {
    const at = await open(credentialsFile('admin'));
    const [id = ''] = await volumes(1);
    await at.outlet.cloud({ action: 'CreateSnapshot', volumeId: id, description: 'd', tags: {} });
    expect((await at.cloud.snapshots({}))[0]?.isCopied).toBeUndefined();
    for (const one of Object.values(endpoint.store.state.snapshots)) one.volumeId = 'vol-ffffffff';
    expect((await at.cloud.snapshots({}))[0]?.isCopied).toBe(true);
    await at.end();
  });

  test('volumes that the account hides because an AWS service manages them', async () => {
    const at = await open(credentialsFile('admin'));
    const ids = await volumes(2);
    endpoint.store.volume(ids[0] ?? '').managedBy = 'eks.amazonaws.com';
    const { Volumes } = await endpoint.ec2().send(new DescribeVolumesCommand({}));
    expect(Volumes?.map(({ VolumeId }) => VolumeId)).toEqual([ids[1]]);
    expect((await at.cloud.volumes({ ids })).map(({ id }) => id).toSorted()).toEqual(ids.toSorted());
    await at.end();
  });

  test('every page', async () => {
    const at = await open(credentialsFile('admin'));
    await volumes(520);
    const found = await at.cloud.volumes({ tags: { team: ['kafka'] } });
    expect(found.length).toBe(520);
    expect(found[0]).toMatchObject({ state: 'available', sizeGiB: 1, zone, tags: { team: 'kafka' }, attachments: [] });
    await at.end();
  });

  test('asked for none, nothing: not everything', async () => {
    const at = await open(credentialsFile('admin'));
    await volumes(1);
    expect(await at.cloud.volumes({ ids: [] })).toEqual([]);
    expect(await at.cloud.snapshots({ tags: { 'drctl/change': [] } })).toEqual([]);
    expect(await at.cloud.instances([])).toEqual([]);
    expect(endpoint.audit.filter(({ client }) => client.startsWith('drctl/'))).toEqual([]);
    await at.end();
  });

  test('instances by id', async () => {
    const at = await open(credentialsFile('admin'));
    expect(await at.cloud.instances(['i-0aaaaaaaaaaaaaaa0'])).toEqual([
      { id: 'i-0aaaaaaaaaaaaaaa0', state: 'running', zone, clusters: [] },
    ]);
    await at.end();
  });

  test('a fault is asked again; one that stays is CannotSee', async () => {
    const at = await open(credentialsFile('admin'));
    endpoint.fail({ status: { code: 503, reason: 'Unavailable' } });
    expect(await at.cloud.volumes({})).toEqual([]);
    endpoint.faults.add({
      match: { client: 'drctl/' },
      action: { status: { code: 503, reason: 'RequestLimitExceeded' } },
    });
    await expect(at.cloud.volumes({})).rejects.toMatchObject({ code: 'CannotSee', trouble: 'throttled' });
    await at.end();
  });

  test.each<[string, (response: ServerResponse) => void]>([
    ['HTML with 200', (response) => void response.writeHead(200).end('<html>log in')],
    [
      'half an XML text',
      (response) => void response.writeHead(200).end('<DescribeVolumesResponse><volumeSet><item><volumeId>vol-1'),
    ],
    ['a redirect', (response) => void response.writeHead(302, { location: '/login' }).end()],
    ['a closed connection', (response) => void response.socket?.destroy()],
  ])('%s is CannotSee, never "no volumes"', async (_, answer) => {
    const server = createServer((request, response) => {
      request.resume();
      request.on('end', () => answer(response));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const at = await open(credentialsFile('admin'), `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    await expect(at.cloud.volumes({})).rejects.toMatchObject({ code: 'CannotSee', trouble: 'unreachable' });
    await at.end();
    server.close();
  });
});

test('a clone names the volume that it is of', async () => {
  const item =
    '<volumeId>vol-2</volumeId><sourceVolumeId>vol-1</sourceVolumeId><size>1</size><status>available</status><availabilityZone>a</availabilityZone><createTime>2026-01-01T00:00:00Z</createTime>';
  const body = `<DescribeVolumesResponse><volumeSet><item>${item}</item></volumeSet></DescribeVolumesResponse>`;
  const server = createServer((request, response) => void request.resume().on('end', () => response.end(body)));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const at = await open(credentialsFile('admin'), `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect(await at.cloud.volumes({})).toMatchObject([{ id: 'vol-2', clonedFrom: 'vol-1' }]);
  await at.end();
  server.close();
});

test.each([
  ['Client.UserInitiatedHibernate', 'hibernated'],
  ['Client.UserInitiatedShutdown', 'stopped'],
])('a machine that is stopped for the reason %s is %s', async (code, state) => {
  const item = `<instanceId>i-1</instanceId><instanceState><name>stopped</name></instanceState><stateReason><code>${code}</code></stateReason>`;
  const body = `<DescribeInstancesResponse><reservationSet><item><instancesSet><item>${item}</item></instancesSet></item></reservationSet></DescribeInstancesResponse>`;
  const server = createServer((request, response) => void request.resume().on('end', () => response.end(body)));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const at = await open(credentialsFile('admin'), `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect(await at.cloud.instances(['i-1'])).toMatchObject([{ state }]);
  await at.end();
  server.close();
});

describe('credentials', () => {
  test('wrong ones are "unauthorized", and new ones in the file help without a restart', async () => {
    const at = await open(credentialsFile('admin', 'ASIAUNKNOWN'));
    await expect(at.cloud.volumes({})).rejects.toMatchObject({ trouble: 'unauthorized' });
    const { accessKeyId, secretAccessKey, sessionToken } = endpoint.principals.get('admin')!.credentials;
    writeFileSync(
      at.file,
      `[default]\naws_access_key_id=${accessKeyId}\naws_secret_access_key=${secretAccessKey}\naws_session_token=${sessionToken}\n`,
    );
    expect(await at.cloud.volumes({})).toEqual([]);
    await at.end();
  });

  test('none at all are "unauthorized" before anything is sent', async () => {
    const at = await open('/nowhere/credentials');
    await expect(at.cloud.volumes({})).rejects.toMatchObject({ code: 'CannotSee', trouble: 'unauthorized' });
    expect(endpoint.audit).toEqual([]);
    await at.end();
  });

  test('what may not be read is "forbidden"', async () => {
    const at = await open(credentialsFile('viewer'));
    expect(await at.cloud.volumes({})).toEqual([]);
    await expect(
      at.outlet.cloud({ action: 'CreateTags', resources: ['vol-1'], tags: { a: 'b' } }),
    ).rejects.toMatchObject({ trouble: 'forbidden', sendFailure: 'not-performed' });
    await at.end();
  });
});

describe('permission', () => {
  test('is asked by a dry run, which makes nothing', async () => {
    const [admin, viewer] = [await open(credentialsFile('admin')), await open(credentialsFile('viewer'))];
    const [id = ''] = await volumes(1);
    const write = { action: 'CreateSnapshot', volumeId: id, description: 'd', tags: {} } as const;
    expect(await admin.cloud.permitted(write)).toMatchObject({ allowed: true });
    expect(await viewer.cloud.permitted(write)).toMatchObject({ allowed: false });
    expect(sent('CreateSnapshot').every(({ dryRun }) => dryRun)).toBe(true);
    expect(await admin.cloud.snapshots({})).toEqual([]);
    await admin.end();
    await viewer.end();
  });
});

describe('writing', () => {
  test('a snapshot carries its tags from its first moment, and our name stands in the log', async () => {
    const at = await open(credentialsFile('admin'));
    const [id = ''] = await volumes(1);
    const result = await at.outlet.cloud({
      action: 'CreateSnapshot',
      volumeId: id,
      description: 'd',
      tags: { 'drctl/change': 'c1' },
    });
    expect(result).toMatchObject({ snapshotId: expect.stringMatching(/^snap-/) });
    expect(await at.cloud.snapshots({ tags: { 'drctl/change': ['c1'] } })).toMatchObject([
      { volumeId: id, tags: { 'drctl/change': 'c1' } },
    ]);
    expect(sent('CreateTags')).toEqual([]);
    expect(sent('CreateSnapshot')[0]?.client).toBe('drctl/9.9.9 run-1/rebind[kafka]');
    await at.end();
  });

  test('a tag goes only while it says what was planned', async () => {
    const at = await open(credentialsFile('admin'));
    const ids = await volumes(1);
    const tagsNow = async () => (await at.cloud.volumes({ ids }))[0]?.tags;
    await at.outlet.cloud({ action: 'CreateTags', resources: ids, tags: { 'drctl/step': 'a' } });
    await at.outlet.cloud({ action: 'DeleteTags', resources: ids, tags: { 'drctl/step': 'b' } });
    expect(await tagsNow()).toMatchObject({ 'drctl/step': 'a' });
    await at.outlet.cloud({ action: 'DeleteTags', resources: ids, tags: { 'drctl/step': 'a' } });
    expect(await tagsNow()).toEqual({ team: 'kafka' });
    await at.end();
  });

  test.each([
    ['a reply dropped after the effect', { dropAfter: true }, 'unknown', 'unreachable', 1],
    ['a connection dropped before it', { dropBefore: true }, 'unknown', 'unreachable', 0],
    ['an internal error', { status: { code: 500, reason: 'InternalError' } }, 'unknown', 'server', 0],
    ['throttling', { status: { code: 503, reason: 'RequestLimitExceeded' } }, 'not-performed', 'throttled', 0],
    ['an expired token', { unauthorized: true }, 'not-performed', 'unauthorized', 0],
  ] as const)('%s: %j is %s, and is not sent again', async (_, action, sendFailure, trouble, made) => {
    const at = await open(credentialsFile('admin'));
    const [id = ''] = await volumes(1);
    endpoint.fail(action);
    const write = at.outlet.cloud({ action: 'CreateSnapshot', volumeId: id, description: 'd', tags: {} });
    await expect(write).rejects.toMatchObject({ sendFailure, trouble });
    expect((await at.cloud.snapshots({})).length).toBe(made);
    await at.end();
  });

  test('a volume that is not there: not performed', async () => {
    const at = await open(credentialsFile('admin'));
    const write = at.outlet.cloud({
      action: 'CreateSnapshot',
      volumeId: 'vol-0123456789abcdef0',
      description: 'd',
      tags: {},
    });
    await expect(write).rejects.toMatchObject({ sendFailure: 'not-performed', trouble: 'not-found' });
    await at.end();
  });
});

test('a disk that was given to another claim is found for that one, once, and no longer for its first', async () => {
  const [moved = '', stayed = '', renamed = ''] = await volumes(3);
  const { cloud, outlet, end } = await open(credentialsFile('admin'));
  const tag = (id: string, prefix: string, namespace: string, name: string) =>
    outlet.cloud({
      action: 'CreateTags',
      resources: [id],
      tags: { [`${prefix}/pvc/namespace`]: namespace, [`${prefix}/pvc/name`]: name },
    });
  for (const id of [moved, stayed, renamed]) await tag(id, 'kubernetes.io/created-for', 'attic', 'data');
  await tag(moved, 'drctl', 'mill', 'data');
  await tag(renamed, 'drctl', 'attic', 'files');
  const found = async (madeFor: NonNullable<CloudFilter['madeFor']>) =>
    (await cloud.volumes({ madeFor })).map(({ id }) => id).toSorted();
  expect(await found({ namespace: 'mill' })).toEqual([moved]);
  expect(await found({ namespace: 'attic' })).toEqual([stayed, renamed].toSorted());
  expect(await found({ namespace: 'attic', names: ['data'] })).toEqual([stayed]);
  expect(await found('any')).toHaveLength(3);
  await end();
});

test('a token makes one volume, and another each time that one is deleted', async () => {
  const at = await open(credentialsFile('admin'));
  const [volumeId = ''] = await volumes(1);
  await at.outlet.cloud({ action: 'CreateSnapshot', volumeId, description: 'd', tags: {} });
  const snapshotId = (await at.cloud.snapshots({}))[0]?.id ?? '';
  const write = { action: 'CreateVolume', snapshotId, zone, tags: { of: 'shop' }, token: 'token' } as const;
  for (let round = 0; round < 3; round += 1) {
    await at.outlet.cloud(write);
    await at.outlet.cloud(write);
    await expect(at.outlet.cloud({ ...write, tags: { of: 'blog' } })).rejects.toThrow('parameters differ');
    const made = await at.cloud.volumes({ from: [snapshotId] });
    expect(made).toHaveLength(1);
    await endpoint.ec2().send(new DeleteVolumeCommand({ VolumeId: made[0]?.id }));
  }
  await at.end();
});

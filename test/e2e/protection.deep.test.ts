import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { assertCode, Place, type AuditLine } from './program.ts';
import { documentOf, RUN } from './runs.ts';

let place: Place;

beforeAll(async () => {
  place = await Place.open();
}, 60_000);

beforeEach(() => place.reset());

afterAll(() => place.close());

/** Kinds of Kubernetes objects that drctl wrote, its own Lease aside. */
function writtenKinds(): string[] {
  const kindOf = ({ path }: AuditLine): string => /\/([a-z]+)\/[^/]+(?:\/scale)?(?:\?.*)?$/.exec(path)?.[1] ?? path;
  const writes = place.writes().filter(({ path }) => path.startsWith('/api') && !path.includes('/leases'));
  return [...new Set(writes.map(kindOf))];
}

async function disks(): Promise<string[]> {
  const { volumes } = await place.control.call('state');
  return volumes.map(({ id }) => id);
}

test('without the right to take snapshots it keeps the volumes, names the right, and recovers once it is there', async () => {
  const before = await disks();
  await place.control.call('rights.set', { user: 'admin', allow: ['Describe*'], deny: [] });
  const ran = await place.run([...RUN, '--yes']);
  assertCode(ran, 7);
  expect(ran.stdout).toContain('ec2:CreateSnapshot');
  expect(ran.stdout).toContain('NOT all is protected');
  expect(writtenKinds()).toEqual(['persistentvolumes']);
  const { run, steps } = documentOf(ran);
  expect(steps.map(({ id }) => id)).toEqual(['retain']);

  // nothing has changed: it says so again, and does no more
  assertCode(await place.run(['resume', run, '--yes', '--json']), 7);
  expect(writtenKinds()).toEqual(['persistentvolumes']);

  await place.control.call('rights.set', { user: 'admin', allow: ['*'], deny: [] });
  assertCode(await place.run(['resume', run, '--yes', '--json']), 0);
  expect(await disks()).toEqual(before);
});

test('one volume that may not be copied does not cost the others their snapshots', async () => {
  const [refused = '', ...others] = await disks();
  await place.fault({ verb: 'CreateSnapshot', resource: 'ec2', name: refused }, { status: { code: 403 } });
  const ran = await place.run([...RUN, '--yes']);
  expect(documentOf(ran).because).toContain(
    `Not finished: "Take a snapshot of every volume". CreateSnapshot of ${refused}`,
  );
  const taken = place.writes().filter(({ verb, status }) => verb === 'CreateSnapshot' && status === 200);
  expect(taken).toHaveLength(others.length);
});

test('reviews of rights that fail keep nothing from being protected', async () => {
  await place.fault({ resource: 'selfsubjectaccessreviews' }, { status: { code: 500 } });
  assertCode(await place.run([...RUN, '--yes']), 7);
  expect(writtenKinds()).toEqual(['persistentvolumes']);
}, 120_000);

test('a dry run that fails does not refuse a run whose snapshots are then taken', async () => {
  await place.fault({ verb: 'CreateSnapshot', resource: 'ec2', times: 1 }, { status: { code: 400 } });
  const ran = await place.run([...RUN, '--yes']);
  assertCode(ran, 4);
  expect(documentOf(ran).because).toContain('its step has worked');
  assertCode(await place.run(['resume', documentOf(ran).run, '--yes', '--json']), 0);
});

test('a snapshot that an earlier run has taken is not called "Not done"', async () => {
  const first = documentOf(
    await place.run([...RUN, '--yes', '--until', 'protect', '--skip', 'retain', '--because', 'a test']),
  );
  assertCode(await place.run(['abort', first.run, '--because', 'another shift begins']), 0);
  await place.fault({ resource: 'selfsubjectaccessreviews' }, { status: { code: 500 } });
  const { because } = documentOf(await place.run([...RUN, '--yes']));
  expect(because).toMatch(/^protected, not recovered/);
});

test('a refusal that no review has foretold: the end says first that not all is protected', async () => {
  const denied = { status: { code: 403, reason: 'Forbidden', message: 'denied by a webhook' } };
  await place.fault({ verb: 'patch', resource: 'persistentvolumes' }, denied);
  const ran = await place.run([...RUN, '--yes']);
  expect(ran.code).not.toBe(0);
  expect(documentOf(ran).because).toMatch(/^NOT all is protected\. Not finished: "Keep every volume/);
});

test('protections that cannot even look are all named at the end', async () => {
  const denied = { status: { code: 403, reason: 'Forbidden', message: 'no right to list' } };
  await place.fault({ verb: 'list', resource: 'persistentvolumes' }, denied);
  const off = ['argocd=false', 'velero=false', 'namespace=shop'].flatMap((one) => ['--param', one]);
  const ran = await place.run(['run', 'protect-data', '--target', 'sandbox', ...off, '--yes', '--json']);
  expect(documentOf(ran).because).toMatch(
    /^NOT all is protected\. Not finished: "Keep every volume.*"Tag every volume/,
  );
});

test('a template of a Secret among the manifests keeps nothing from being protected', async () => {
  const folder = join(place.program.home, 'chart');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'secret.yaml'), '{{- if .Values.password }}\nkind: Secret\n{{- end }}\n');
  assertCode(await place.run([...RUN, '--yes', '--param', `manifests=${folder}`]), 4);
  expect(writtenKinds()).toEqual(['persistentvolumes']);
});

test('a folder of manifests that is not there keeps nothing from being protected, and no workload is stopped', async () => {
  const ran = await place.run([...RUN, '--yes', '--param', 'manifests=/nowhere/at/all']);
  assertCode(ran, 4);
  expect(writtenKinds()).toEqual(['persistentvolumes']);
  expect(documentOf(ran).waitingFor).toEqual(['foundation']);
});

test('a kind that the cluster does not serve keeps nothing from being protected', async () => {
  const folder = join(place.program.home, 'unknown-kind');
  mkdirSync(folder, { recursive: true });
  const cluster =
    '{apiVersion: postgresql.cnpg.io/v1, kind: Cluster, metadata: {name: orders, namespace: shop}, spec: {instances: 2}}';
  writeFileSync(
    join(folder, 'all.yaml'),
    `{apiVersion: v1, kind: Namespace, metadata: {name: shop}}\n---\n${cluster}\n`,
  );
  const ran = await place.run([...RUN, '--yes', '--param', `manifests=${folder}`]);
  assertCode(ran, 7);
  expect(ran.stdout).toContain('does not serve that kind');
  expect(writtenKinds()).toEqual(['persistentvolumes']);
});

test('a mistyped namespace opens no run that would stand in the way of the right one', async () => {
  const keep = (namespace: string) => place.run(['run', 'keep-volumes', '--yes', '--param', `namespace=${namespace}`]);
  const mistyped = await keep('shpo');
  assertCode(mistyped, 2);
  expect(mistyped.stderr).toContain('namespace shop has some');
  assertCode(await keep('shop'), 0);
});

test('without a login to AWS, the two commands of the error keep the volumes', async ({ onTestFinished }) => {
  const file = join(place.state, 'sandbox', 'aws', 'credentials');
  const login = readFileSync(file);
  writeFileSync(file, '');
  onTestFinished(() => writeFileSync(file, login));
  const { stderr } = await place.run(['run', 'protect-data', '--param', 'namespace=shop']);
  const [add = [], run = []] = stderr
    .split('\n')
    .filter((line) => line.startsWith('drctl '))
    .map((line) => (line.match(/'[^']*'|\S+/g) ?? []).slice(1));
  const config = ['--config', join(place.program.home, 'other.yaml')];
  assertCode(await place.program.run([...add, ...config]), 0);
  assertCode(await place.program.run([...run, ...config, '--yes']), 8);
  expect(writtenKinds()).toEqual(['persistentvolumes']);
});

test.each([
  ['protect-data', { resource: 'ec2' }, 900_000],
  ['protect-data', { resource: 'ec2', verb: 'CreateTags' }, 900_000],
  ['protect-data', { resource: 'statefulsets' }, 900_000],
  ['protect-data', { resource: 'selfsubjectaccessreviews' }, 9_000],
  ['protect-data', { resource: 'selfsubjectaccessreviews' }, 900_000],
  ['namespace-deleted', { resource: 'statefulsets' }, 900_000],
])('%s keeps the volumes while %j hangs', async (runbook, match, delayMs) => {
  await place.fault(match, { delayMs });
  const child = place.start(['run', runbook, '--target', 'sandbox', '--param', 'namespace=shop', '--yes'], {
    timeout: 70_000,
  });
  await expect.poll(writtenKinds, { timeout: 60_000 }).toContain('persistentvolumes');
  child.kill('SIGKILL');
  await child;
});

test('a slow review does not let a protecting step overtake a task', async () => {
  const steps = [
    { id: 'retain', uses: 'pv/retain', with: { namespace: 'shop' } },
    { id: 'flush', uses: 'human/task', with: { instruction: 'Flush the database' } },
    { id: 'snapshot', uses: 'ebs/snapshot', with: { namespace: 'shop' } },
  ];
  const file = join(place.program.home, 'flush.yaml');
  writeFileSync(
    file,
    JSON.stringify({
      apiVersion: 'drctl/v1',
      kind: 'Runbook',
      metadata: { name: 'flush', title: 'Flush' },
      phases: [{ id: 'all', title: 'All', steps }],
    }),
  );
  await place.fault({ resource: 'selfsubjectaccessreviews', times: 1 }, { delayMs: 20_000 });
  const ended = await place.run(['run', file, '--target', 'sandbox', '--yes']);
  assertCode(ended, 0);
  expect([...new Set(ended.stdout.match(/(?<=Z )\w+(?=: done)/g))]).toEqual(['retain', 'flush', 'snapshot']);
});

test('a run that cannot take the Lease says that the data is not protected', async () => {
  await place.fault({ resource: 'leases', verb: 'create' }, { status: { code: 500 } });
  const ended = await place.run(['run', 'protect-data', '--target', 'sandbox', '--param', 'namespace=shop', '--yes']);
  expect(ended.stdout).toContain('NOT all is protected');
});

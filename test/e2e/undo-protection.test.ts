import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stakeIn } from '../../src/actions/holding.ts';
import { clusterOfHoldKey, holdMarksIn } from '../../src/model/hold-mark.ts';
import { adminOf } from './admin.ts';
import { assertCode, Place, until } from './program.ts';
import { documentOf } from './runs.ts';

const BACKUPS = { group: 'velero.io', version: 'v1', resource: 'backups' };
const LOCATIONS = { ...BACKUPS, resource: 'backupstoragelocations' };
const RUNBOOK = `apiVersion: drctl/v1
kind: Runbook
metadata: {name: close-and-open, title: Close the storage and open it, owners: [test]}
useWhen: a test asks for it
phases:
  - id: both
    steps:
      - {id: close, uses: velero/location, with: {state: read-only}}
      - {id: open, uses: velero/location, with: {state: as-before}}
`;
let place: Place;

beforeAll(async () => {
  place = await Place.open('argocd-deleted-stateful-app');
}, 120_000);

afterAll(() => place.close());

test('an undo that makes the backup storage read-only again asks while a backup is written, and no flag answers', async () => {
  const file = join(place.program.home, 'close-and-open.yaml');
  writeFileSync(file, RUNBOOK);
  const ran = await place.run(['run', file, '--target', 'sandbox', '--json', '--yes']);
  assertCode(ran, 0);
  const api = await adminOf(place);
  const backups = async () => (await api.list(BACKUPS, { namespace: 'velero' })).items;
  await until('Velero to list a backup', async () => (await backups()).length > 0);
  const [backup] = await backups();
  const setPhase = (phase: string) =>
    api.patch(BACKUPS, backup?.metadata.name ?? '', 'velero', 'merge', { status: { phase } });
  const undo = () => place.run(['undo', documentOf(ran).run, 'open', '--yes']);

  await setPhase('WaitingForPluginOperations');
  place.forgetAudit();
  const asked = await undo();
  assertCode(asked, 4);
  expect(asked.stdout.replace(/\s+/g, ' ')).toContain('NOT SAFE: Velero still writes backup');
  expect(place.changes()).toEqual([]);

  await setPhase('Completed');
  assertCode(await undo(), 0);
}, 120_000);

test('an undo of a plain patch does not open a storage that a later run found closed', async () => {
  const run = async (name: string, step: string) => {
    const file = join(place.program.home, `${name}.yaml`);
    writeFileSync(file, `${RUNBOOK.slice(0, RUNBOOK.indexOf('      - {id: close'))}      - {id: ${name}, ${step}}\n`);
    const ran = await place.run(['run', file, '--target', 'sandbox', '--json', '--yes']);
    assertCode(ran, 0);
    return documentOf(ran).run;
  };
  const location = 'apiVersion: velero.io/v1, kind: BackupStorageLocation, namespace: velero, name: default';
  await run('open', 'uses: velero/location, with: {state: as-before}');
  const first = await run('plain', `uses: kube/patch, with: {${location}, patch: {spec: {accessMode: ReadOnly}}}`);
  await run('keep', `uses: kube/patch, with: {${location}, patch: {metadata: {labels: {kept: 'yes'}}}}`);
  place.forgetAudit();
  const undone = await place.run(['undo', first, 'plain', '--yes']);
  assertCode(undone, 4);
  expect(undone.stdout.replace(/\s+/g, ' ')).toMatch(
    /NOT SAFE: this switches BackupStorageLocation .* may need it off/,
  );
  expect(place.changes()).toEqual([]);
}, 120_000);

test('an undo ends with its usual screen, whichever of its reads before the question is refused', async () => {
  const file = join(place.program.home, 'label.yaml');
  const location = 'apiVersion: velero.io/v1, kind: BackupStorageLocation, namespace: velero, name: default';
  const step = `{id: label, uses: kube/patch, with: {${location}, patch: {metadata: {labels: {read: again}}}}}`;
  writeFileSync(file, `${RUNBOOK.slice(0, RUNBOOK.indexOf('      - {id: close'))}      - ${step}\n`);
  const ran = await place.run(['run', file, '--target', 'sandbox', '--json', '--yes']);
  assertCode(ran, 0);
  for (const nth of [1, 2, 3]) {
    await place.fault({ verb: 'get', resource: 'backupstoragelocations', nth }, { status: { code: 403 } });
    const asked = await place.run(['undo', documentOf(ran).run, 'label']);
    await place.control.call('faults.clear');
    assertCode(asked, 7);
    expect(asked.stdout).toMatch(/^REFUSED .*\nCannot see BackupStorageLocation velero\/default/m);
  }
}, 120_000);

test('an undo that makes the backup storage writable asks what end-protection would ask', async () => {
  await place.reset();
  const ran = await place.run(['run', 'protect-data', '--param', 'namespace=metrics', '--json', '--yes']);
  assertCode(ran, 0);
  await place.fault({ verb: 'DescribeSnapshots' }, { status: { code: 403 } });
  const asked = await place.run(['undo', documentOf(ran).run, 'storage', '--yes']);
  assertCode(asked, 4);
  expect(asked.stdout.replace(/\s+/g, ' ')).toContain('NOT SAFE: too early for Velero');
}, 120_000);

test('an undo does not take the tags off a disk that waits for its claim, unless somebody types the target', async () => {
  await place.reset();
  const ran = await place.run(['run', 'protect-data', '--param', 'namespace=metrics', '--json', '--yes']);
  const asked = await place.run(['undo', documentOf(ran).run, 'hold', '--yes']);
  assertCode(asked, 4);
  expect(asked.stdout.replace(/\s+/g, ' ')).toContain('NOT SAFE: no claim is back on vol-');
}, 120_000);

test('a runbook without a parameter "namespace" stops things for the namespaces that its steps name', async () => {
  const stopFor = async (...namespaces: string[]) => {
    const file = join(place.program.home, 'own.yaml');
    const kept = namespaces.map((one) => `{id: ${one}, uses: pv/retain, with: {namespace: ${one}, ifAny: true}}`);
    const steps = [...kept, '{id: close, uses: velero/location, with: {state: read-only}}'];
    writeFileSync(file, `${RUNBOOK.slice(0, RUNBOOK.indexOf('    steps:'))}    steps: [${steps.join(', ')}]\n`);
    assertCode(await place.run(['run', file, '--target', 'sandbox', '--yes']), 0);
  };
  const api = await adminOf(place);
  await api.patch(LOCATIONS, 'default', 'velero', 'merge', { spec: { accessMode: null } });
  await stopFor('shop');
  await stopFor('blog');
  await stopFor('mail', 'wiki');
  const [location] = (await api.list(LOCATIONS, { namespace: 'velero' })).items;
  const marks = Object.values(holdMarksIn(location?.metadata.annotations));
  expect(marks.map((mark) => String(mark.for ?? mark.forAll))).toEqual(
    expect.arrayContaining(['blog', 'mail,wiki', 'shop']),
  );
  const annotations = location?.metadata.annotations ?? {};
  const uid = Object.keys(annotations).flatMap((key) => clusterOfHoldKey(key) ?? [])[0] ?? '';
  const whose = { target: 'sandbox', cluster: { uid, servers: [], hasArgocd: true } };
  expect(stakeIn([{ annotations }], whose).atStake).toEqual(['mail', 'wiki']);
  const ending = { ...whose, about: 'shop', named: ['blog', 'shop'] };
  expect(stakeIn([{ annotations }], ending).atStake).toEqual(['shop']);
  expect(stakeIn([{ annotations }], { ...ending, included: ['blog'] }).atStake).toEqual(['blog', 'shop']);
}, 120_000);

test('an undo that stops a program of an Argo CD with other clusters asks, and no flag answers', async () => {
  const api = await adminOf(place);
  const metadata = { name: 'argocd-extra', namespace: 'argocd' };
  const labels = { app: 'extra' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'a', image: 'extra:1' }] } };
  const program = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata,
    spec: { replicas: 0, selector: { matchLabels: labels }, template },
  };
  await api.create({ group: 'apps', version: 'v1', resource: 'deployments' }, program);
  const spec = {
    project: 'default',
    source: { repoURL: 'https://git.example/a.git', path: 'a' },
    destination: { server: 'https://west.example' },
  };
  const far = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'Application',
    metadata: { ...metadata, name: 'west' },
    spec,
  };
  const file = join(place.program.home, 'start.yaml');
  const step =
    '{id: start, uses: kube/scale, with: {kind: Deployment, namespace: argocd, name: argocd-extra, replicas: 1}}';
  writeFileSync(file, `${RUNBOOK.slice(0, RUNBOOK.indexOf('- {id: close'))}- ${step}\n`);
  const ran = await place.run(['run', file, '--target', 'sandbox', '--json', '--yes']);
  assertCode(ran, 0);
  await api.create({ group: 'argoproj.io', version: 'v1alpha1', resource: 'applications' }, far);

  place.forgetAudit();
  const asked = await place.run(['undo', documentOf(ran).run, 'start', '--yes']);
  assertCode(asked, 4);
  expect(asked.stdout.replace(/\s+/g, ' ')).toContain('NOT SAFE: this stops argocd-extra');
  expect(place.changes()).toEqual([]);
}, 120_000);

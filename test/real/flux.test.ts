import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import type { KubeObject as ReadObject } from '../../src/ports/read-world.ts';
import { serveRepositories, startFlux } from '../cluster/gitops/flux.ts';
import { namespace, soon } from '../cluster/gitops/install.ts';
import { fluxFolder } from '../cluster/gitops/programs.ts';
import { Repository, Stage, whyNot } from '../cluster/gitops/stage.ts';
import { applyObjects, type KubeObject } from '../cluster/rights.ts';
import { deleting, patching } from '../consequences/objects.ts';
import { assertCode } from '../e2e/program.ts';

/** Optional, as gitops.test.ts is. What `rules/flux.ts` and `flux/reconciliation` say of the real programs is tried here. */
const noFlux = await whyNot(fluxFolder);
const because = noFlux === undefined ? '' : `, not tested: ${noFlux}`;

const KUSTOMIZATIONS = '/apis/kustomize.toolkit.fluxcd.io/v1/namespaces/flux-system/kustomizations';
const RELEASES = '/apis/helm.toolkit.fluxcd.io/v2/namespaces/flux-system/helmreleases';
const SOURCE = '/apis/source.toolkit.fluxcd.io/v1/namespaces/flux-system/gitrepositories/git';
const VOLUMES = '/api/v1/persistentvolumes';
const sourceRef = { kind: 'GitRepository', name: 'git' };
const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' } };
const CLAIM = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
const SUSPEND = ['flux/reconciliation', { state: 'suspended' }] as const;
const RESUME = ['flux/reconciliation', { state: 'as-before' }] as const;

let stage: Stage;
let repository: Repository;
let server: Awaited<ReturnType<typeof serveRepositories>>;

beforeAll(async () => {
  if (noFlux !== undefined) return;
  stage = await Stage.open();
  const { directory } = stage.cluster.access;
  repository = await Repository.in(join(directory, 'git'));
  writeChart(join(directory, 'git', 'chart'));
  await repository.commit({ 'nothing/all.yaml': [settings] });
  server = await serveRepositories(directory);
  await startFlux(stage.cluster.access, await fluxFolder());
  const spec = { url: `${server.url}/git`, ref: { branch: 'main' }, interval: '1s' };
  await applyObjects(stage.client, [inFlux('source.toolkit.fluxcd.io/v1', 'GitRepository', 'git', spec)]);
});

/** drctl suspends all of the cluster, so no test leaves one to the next. */
afterEach(async () => {
  for (const path of [KUSTOMIZATIONS, RELEASES]) {
    const { items } = await stage.client.expect<{ items: ReadObject[] }>('GET', path);
    for (const { metadata } of items) {
      // one that a test has deleted may be gone by now
      const stopped = { spec: { suspend: true }, metadata: { finalizers: null } };
      await stage.client.request('PATCH', `${path}/${metadata.name}`, stopped, MERGE);
      await stage.client.request('DELETE', `${path}/${metadata.name}`);
      await stage.client.request('PATCH', `${path}/${metadata.name}`, { metadata: { finalizers: null } }, MERGE);
    }
  }
});

afterAll(async () => {
  if (noFlux !== undefined) return;
  server.close();
  await stage.close();
});

describe.skipIf(noFlux !== undefined)(`what the real Flux deletes${because}`, () => {
  test('a claim that another path does not have, as drctl foresees', async () => {
    const path = await kustomize('mill');
    await isForeseen(path, { spec: { path: './nothing' } }, 'mill');
  });

  test('a claim that a chart no longer has with other values, as drctl foresees', async () => {
    const path = await release('forge');
    await isForeseen(path, { spec: { values: { claim: false } } }, 'forge');
  });

  test('a claim of a Kustomization that waited for another one, as drctl foresees', async () => {
    const [first, waiting] = [await kustomize('dam'), await kustomize('weir')];
    await patch(first, { spec: { suspend: true } });
    await patch(waiting, { spec: { dependsOn: [{ name: 'dam' }] } });
    await repository.commit({ 'weir/all.yaml': [settings] });
    await soon('it to wait', async () => (await textOf(waiting, 'conditions')).includes('DependencyNotReady'));
    await isForeseen(first, { spec: { suspend: null } }, 'weir');
  });

  test('a claim of a release that somebody has marked to be kept by hand (fact 74)', async () => {
    const path = await release('mint');
    await patch(claimOf('mint'), { metadata: { annotations: { 'helm.sh/resource-policy': 'keep' } } });
    expect(await stage.foresee(deleting(await read(path)))).toContain('PersistentVolumeClaim mint/data');
    await stage.client.expect('DELETE', path);
    await soon('the claim to be deleted', async () => !(await isThere(claimOf('mint'))));
  });

  test.each([
    ['Kustomization', 'kiln', kustomize],
    ['HelmRelease', 'oven', release],
  ])('what a %s deployed when it is deleted, and nothing while it is suspended', async (_, name, deploy) => {
    const path = await deploy(name);
    const kept = await deploy(`${name}-2`);
    await patch(kept, { spec: { suspend: true } });
    expect(await stage.foresee(deleting(await read(kept)))).toEqual([]);
    expect(await stage.foresee(deleting(await read(path)))).toContain(`PersistentVolumeClaim ${name}/data`);
    for (const one of [kept, path]) await stage.client.expect('DELETE', one);
    await soon('both to be gone', async () => !(await isThere(claimOf(name))) && !(await isThere(kept)));
    expect(await read(claimOf(`${name}-2`))).not.toHaveProperty('metadata.deletionTimestamp');
  });
});

/** The question is about the claim of this namespace, and Flux stays suspended. */
async function asksBeforeResume(namespace: string, path: string): Promise<void> {
  const ran = await stage.act(...RESUME);
  assertCode(ran, 4);
  expect(ran.stdout + ran.stderr).toContain(`PersistentVolumeClaim ${namespace}/`);
  expect(await read(path)).toHaveProperty('spec.suspend', true);
}

describe.skipIf(noFlux !== undefined)(`flux/reconciliation over the real Flux${because}`, () => {
  // no driver deletes the volumes that earlier tests have released, and Flux would wait for their claims
  beforeEach(async () => {
    const { items } = await stage.client.expect<{ items: ReadObject[] }>('GET', VOLUMES);
    for (const { metadata } of items) {
      await stage.client.request('DELETE', `${VOLUMES}/${metadata.name}`);
      await stage.client.request('PATCH', `${VOLUMES}/${metadata.name}`, { metadata: { finalizers: null } }, MERGE);
    }
  });

  test('asks before Flux goes on while a disk has policy Delete, and not once that is kept', async () => {
    const path = await kustomize('barn');
    assertCode(await stage.act(...SUSPEND), 0);
    await asksBeforeResume('barn', path);
    assertCode(await stage.act('pv/retain', { namespace: 'barn' }), 0);
    assertCode(await stage.act(...RESUME), 0);
    expect(await read(path)).not.toHaveProperty('spec.suspend');
  });

  test('keeps a claim that a commit takes away, and asks before Flux goes on', async () => {
    const path = await kustomize('shed');
    assertCode(await stage.act(...SUSPEND), 0);
    const before = await textOf(SOURCE, 'artifact');
    await repository.commit({ 'shed/all.yaml': [settings] });
    await soon('the commit to be fetched', async () => (await textOf(SOURCE, 'artifact')) !== before);
    await sleep(3_000);
    await asksBeforeResume('shed', path);
    await isForeseen(path, { spec: { suspend: null } }, 'shed');
  });

  test('asks where the path was changed meanwhile, although Flux says that it has observed that (fact 74)', async () => {
    const path = await kustomize('well');
    assertCode(await stage.act(...SUSPEND), 0);
    await patch(path, { spec: { path: './nothing' } });
    await soon('Flux to see it', async () => (await textOf(path, 'observedGeneration')) === '3');
    await asksBeforeResume('well', path);
    await isForeseen(path, { spec: { suspend: null } }, 'well');
  });

  test('does not wait for a HelmRelease that waits for another one (fact 74)', async () => {
    const path = await release('loft', { dependsOn: [{ name: 'never' }] }, 'DependencyNotReady');
    assertCode(await stage.act(...SUSPEND), 0);
    expect(await textOf(path, 'conditions')).toContain('"reason":"Progressing"');
  });

  test('does not wait for health checks: they come after all that is applied and pruned (fact 74)', async () => {
    const healthChecks = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'never', namespace: 'yard' }];
    const path = await kustomize('yard', { healthChecks, timeout: '10m' }, 'Running health checks');
    assertCode(await stage.act(...SUSPEND), 0);
    expect(await textOf(path, 'conditions')).toContain('"reason":"Progressing"');
  });

  test('waits for an install that is under way, which uninstalls when it fails', async () => {
    const spec = { values: { claim: true, volume: 'never' }, timeout: '20s', install: { remediation: { retries: 3 } } };
    const path = await release('pond', spec, "Running 'install' action");
    await soon('the claim to be made', () => isThere(claimOf('pond')));
    assertCode(await stage.act(...SUSPEND), 0);
    const then = await textOf(path, 'conditions');
    expect(then).toContain('UninstallSucceeded');
    await sleep(5_000);
    expect(await textOf(path, 'conditions')).toBe(then);
  });
});

const MERGE = 'application/merge-patch+json';
const patch = (path: string, body: object) => stage.client.expect('PATCH', path, body, MERGE);
const read = (path: string) => stage.client.expect<ReadObject>('GET', path);
const isThere = async (path: string): Promise<boolean> => (await stage.client.request('GET', path)).status === 200;
const claimOf = (place: string): string => `/api/v1/namespaces/${place}/persistentvolumeclaims/data`;

/** A field of the status, as JSON. */
async function textOf(path: string, field: string): Promise<string> {
  const { status } = await stage.client.expect<{ status?: Record<string, unknown> }>('GET', path);
  return JSON.stringify(status?.[field] ?? null);
}

/** The claim is there, drctl says that the patch would delete it, and the patch does. */
async function isForeseen(path: string, body: JsonObject, place: string): Promise<void> {
  expect(await read(claimOf(place))).not.toHaveProperty('metadata.deletionTimestamp');
  const change = patching(await read(path), body);
  expect(await stage.foresee(change)).toContain(`PersistentVolumeClaim ${place}/data`);
  await patch(path, body);
  await soon('the claim to be deleted', async () => !(await isThere(claimOf(place))));
}

function inFlux(apiVersion: string, kind: string, name: string, spec: object): KubeObject {
  return { apiVersion, kind, metadata: { name, namespace: 'flux-system' }, spec };
}

/** A Kustomization, its namespace and its folder, all of one name, with a claim on a volume of policy Delete. */
async function kustomize(name: string, more: object = {}, until = 'ReconciliationSucceeded'): Promise<string> {
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data' },
    spec: { ...CLAIM, volumeName: name, resources: { requests: { storage: '1Gi' } } },
  };
  await repository.commit({ [`${name}/all.yaml`]: [settings, claim] });
  const spec = { sourceRef, path: `./${name}`, targetNamespace: name, prune: true, interval: '1h', ...more };
  return deploy(KUSTOMIZATIONS, inFlux('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', name, spec), until);
}

/** The same by a chart. */
function release(name: string, more: object = {}, until = 'InstallSucceeded'): Promise<string> {
  const chart = { spec: { chart: './chart', sourceRef } };
  const spec = { chart, targetNamespace: name, values: { claim: true, volume: name }, interval: '1h', ...more };
  return deploy(RELEASES, inFlux('helm.toolkit.fluxcd.io/v2', 'HelmRelease', name, spec), until);
}

async function deploy(kinds: string, deployer: KubeObject, until: string): Promise<string> {
  const { name } = deployer.metadata;
  const disk = { capacity: { storage: '1Gi' }, csi: { driver: 'example.com', volumeHandle: name } };
  const spec = { ...CLAIM, ...disk, persistentVolumeReclaimPolicy: 'Delete' };
  const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec };
  await applyObjects(stage.client, [namespace(name), volume, deployer]);
  const path = `${kinds}/${name}`;
  await soon(`${name} to say ${until}`, async () => (await textOf(path, 'conditions')).includes(until));
  if (until.endsWith('Succeeded'))
    await soon('the claim to be Bound', async () => (await textOf(claimOf(name), 'phase')) === '"Bound"');
  return path;
}

function writeChart(folder: string): void {
  mkdirSync(join(folder, 'templates'), { recursive: true });
  writeFileSync(join(folder, 'Chart.yaml'), 'apiVersion: v2\nname: store\nversion: 1.0.0\n');
  const claim = `{{ if .Values.claim }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: data }
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: ''
  volumeName: {{ .Values.volume }}
  resources: { requests: { storage: 1Gi } }
{{ end }}
`;
  writeFileSync(join(folder, 'templates', 'claim.yaml'), claim);
}

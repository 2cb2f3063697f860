import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { findRedis, startBesideController } from '../cluster/gitops/argocd.ts';
import { install, namespace, soon } from '../cluster/gitops/install.ts';
import { argocdFolder } from '../cluster/gitops/programs.ts';
import { Repository, Stage, whyNot } from '../cluster/gitops/stage.ts';
import { startProgram } from '../cluster/processes.ts';
import { applyObjects, type KubeObject } from '../cluster/rights.ts';
import { assertCode } from '../e2e/program.ts';

/** Optional, as gitops.test.ts is. */
const not = await whyNot(argocdFolder, findRedis);

const ARGO = '/apis/argoproj.io/v1alpha1';
const PROJECT = `${ARGO}/namespaces/argocd/appprojects/default`;
const CASCADE = ['resources-finalizer.argocd.argoproj.io'];
/** Argo CD also reads the Applications of this namespace. */
const TEAM = 'team-a';
/** In this time Argo CD heals a change several times over. */
const QUIET = 5000;

let stage: Stage;
let repository: Repository;

const patch = (path: string, body: object) => stage.client.expect('PATCH', path, body, 'application/merge-patch+json');
const textOf = async (path: string): Promise<string> => JSON.stringify((await stage.client.request('GET', path)).body);
const isThere = async (path: string): Promise<boolean> => (await stage.client.request('GET', path)).status === 200;
const applicationAt = (name: string, home = 'argocd'): string => `${ARGO}/namespaces/${home}/applications/${name}`;
const settingsOf = (name: string): string => `/api/v1/namespaces/${name}/configmaps/settings`;
const hasColour = async (name: string, colour: string) => (await textOf(settingsOf(name))).includes(`"${colour}"`);
const paint = (name: string) => patch(settingsOf(name), { data: { colour: 'red' } });
const annotate = (name: string, annotations: object) => patch(applicationAt(name), { metadata: { annotations } });
const refresh = (name: string) => annotate(name, { 'argocd.argoproj.io/refresh': 'hard' });
const freeze = (name: string) => stage.act('argocd/freeze', { destination: { namespace: name } });
const unfreeze = () => stage.act('argocd/unfreeze', { all: true });

function settings(name: string, colour = 'blue', annotations = {}): KubeObject {
  const metadata = { name: 'settings', namespace: name, annotations };
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { colour } };
}

interface Variant {
  /** The namespace of the Application itself. */
  readonly home?: string;
  readonly destination?: object;
  readonly finalizers?: readonly string[];
  readonly objects?: readonly KubeObject[];
}

/** An Application that heals and prunes. Its folder and its namespace have its name. */
async function deploy(name: string, variant: Variant = {}): Promise<void> {
  const { home = 'argocd', destination = { namespace: name }, finalizers = [], objects = [settings(name)] } = variant;
  const spec = {
    project: 'default',
    source: { repoURL: repository.url, targetRevision: 'main', path: name },
    destination: { server: 'https://kubernetes.default.svc', ...destination },
    syncPolicy: { automated: { prune: true, selfHeal: true } },
  };
  const metadata = { name, namespace: home, finalizers };
  await repository.commit({ [`${name}/all.yaml`]: objects });
  await applyObjects(stage.client, [
    namespace(name),
    { apiVersion: 'argoproj.io/v1alpha1', kind: 'Application', metadata, spec },
  ]);
  await says(applicationAt(name, home), '"phase":"Succeeded"');
  await says(applicationAt(name, home), '"status":"Synced"}');
}

function says(path: string, text: string): Promise<void> {
  return soon(`${path} to say ${text}`, async () => (await textOf(path)).includes(text));
}

async function expectNotHealed(name: string): Promise<void> {
  await paint(name);
  await sleep(QUIET);
  expect(await hasColour(name, 'red')).toBe(true);
}

describe.skipIf(not !== undefined)(`a freeze of the real Argo CD${not ? `, not tested: ${not}` : ''}`, () => {
  beforeAll(async () => {
    stage = await Stage.open();
    const { access } = stage.cluster;
    repository = await Repository.in(join(access.directory, 'repository'));
    const controller = await startBesideController(access, await argocdFolder());
    await applyObjects(stage.client, [namespace(TEAM)]);
    await patch(PROJECT, { spec: { sourceNamespaces: [TEAM] } });
    await patch('/api/v1/namespaces/argocd/configmaps/argocd-cmd-params-cm', {
      data: { 'application.namespaces': TEAM },
    });
    startProgram(access.directory, { ...controller, args: [...controller.args, `--application-namespaces=${TEAM}`] });
  });

  afterEach(async () => {
    for (const home of ['argocd', TEAM]) {
      const all = `${ARGO}/namespaces/${home}/applications`;
      for (const { metadata } of (await stage.client.expect<{ items: KubeObject[] }>('GET', all)).items)
        await patch(`${all}/${metadata.name}`, { metadata: { finalizers: null } });
      await stage.client.expect('DELETE', all);
    }
  });

  afterAll(() => stage.close());

  test.each<[string, string, Variant]>([
    ['lives in another namespace', 'elsewhere', { home: TEAM }],
    ['names no namespace', 'unnamed', { destination: {} }],
    ['names another namespace than that of its objects', 'misnamed', { destination: { namespace: 'default' } }],
  ])('stops an Application that %s, and no other', async (_, name, variant) => {
    const other = `beside-${name}`;
    await deploy(name, variant);
    await deploy(other);
    assertCode(await freeze(name), 0);
    await paint(other);
    await expectNotHealed(name);
    await soon('the other one to heal', () => hasColour(other, 'blue'));

    assertCode(await unfreeze(), 0);
    await soon('it to heal', () => hasColour(name, 'blue'));
  });

  test('holds when somebody takes skip-reconcile off afterwards', async () => {
    await deploy('skipped');
    await annotate('skipped', { 'argocd.argoproj.io/skip-reconcile': 'true' });
    assertCode(await freeze('skipped'), 0);
    await annotate('skipped', { 'argocd.argoproj.io/skip-reconcile': null });
    await refresh('skipped');
    await expectNotHealed('skipped');
  });

  test('leaves no sync that begins when a sync window opens', async () => {
    await deploy('window');
    const deny = { kind: 'deny', schedule: '* * * * *', duration: '24h', applications: ['window'] };
    await patch(PROJECT, { spec: { syncWindows: [deny] } });
    await sleep(1000);
    await repository.commit({ 'window/all.yaml': [settings('window', 'green')] });
    await patch(applicationAt('window'), { operation: { sync: { revision: 'main', prune: true } } });
    await says(applicationAt('window'), 'blocked by sync window');

    assertCode(await freeze('window'), 0);
    await patch(PROJECT, { spec: { syncWindows: null } });
    await refresh('window');
    await sleep(QUIET);
    expect(await hasColour('window', 'blue')).toBe(true);
    // Argo CD does not sync that commit again by itself
    const unfrozen = await unfreeze();
    assertCode(unfrozen, 0);
    expect(unfrozen.stdout).toContain('the last sync of Application window has failed or was ended');
    await says(applicationAt('window'), 'Failed last sync attempt');
    expect(await hasColour('window', 'blue')).toBe(true);
  });

  test('ends a deletion that waits for a confirmation, so that a late one deletes nothing', async () => {
    const waits = { 'argocd.argoproj.io/sync-options': 'Delete=confirm' };
    await deploy('going', { finalizers: CASCADE, objects: [settings('going', 'blue', waits)] });
    await stage.client.expect('DELETE', applicationAt('going'));
    await sleep(1000);
    expect(await isThere(applicationAt('going'))).toBe(true);
    assertCode(await freeze('going'), 0);
    await sleep(QUIET);
    expect([await isThere(applicationAt('going')), await isThere(settingsOf('going'))]).toEqual([false, true]);
  });

  test('is not ended while Argo CD cannot compare', async () => {
    await deploy('blind');
    assertCode(await freeze('blind'), 0);
    await repository.commit({ 'blind/all.yaml': null });
    const refused = await unfreeze();
    assertCode(refused, 4);
    expect(refused.stdout).toContain('app path does not exist');

    await repository.commit({ 'blind/all.yaml': [settings('blind', 'green')] });
    assertCode(await unfreeze(), 0);
    await soon('it to sync', () => hasColour('blind', 'green'));
  });

  test('finds a deleted object of Flux listed as OutOfSync', async () => {
    const [group, plural] = ['kustomize.toolkit.fluxcd.io', 'kustomizations'];
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = [{ name: 'v1', served: true, storage: true, schema }];
    const definition = {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: 'Namespaced', names: { kind: 'Kustomization', plural }, versions },
    };
    await install(stage.client, [definition], []);
    const below = { apiVersion: `${group}/v1`, kind: 'Kustomization', metadata: { name: 'db' }, spec: { path: 'db' } };
    await deploy('mixed', { objects: [below] });
    assertCode(await freeze('mixed'), 0);
    await stage.client.expect('DELETE', `/apis/${group}/v1/namespaces/mixed/${plural}/db`);
    await says(applicationAt('mixed'), '"name":"db","namespace":"mixed","status":"OutOfSync"');
  });
});

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { findRedis, startArgoCd } from '../cluster/gitops/argocd.ts';
import { namespace, soon } from '../cluster/gitops/install.ts';
import { argocdFolder } from '../cluster/gitops/programs.ts';
import { runSetController, SET_CONTROLLER, SET_CONTROLLER_PATH } from '../cluster/gitops/set-controller.ts';
import { Repository, Stage, whyNot } from '../cluster/gitops/stage.ts';
import { applyObjects, type KubeObject } from '../cluster/rights.ts';
import { assertCode } from '../e2e/program.ts';

/** Optional, as gitops.test.ts is. */
const not = await whyNot(argocdFolder, findRedis);

const API = '/apis/argoproj.io/v1alpha1/namespaces/argocd';
const MERGE = 'application/merge-patch+json';
const CASCADE = ['resources-finalizer.argocd.argoproj.io'];
const AUTOMATED = { automated: { prune: true, selfHeal: true } };
const STORAGE = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
const SCALE_UP = { kind: 'Deployment', namespace: 'argocd', name: SET_CONTROLLER, replicas: 1 };
const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' } };

let stage: Stage;
let repository: Repository;
let stopController: () => Promise<void>;

const patch = (path: string, body: object) => stage.client.expect('PATCH', path, body, MERGE);
const setOf = (team: string): string => `${API}/applicationsets/${team}`;
const applicationOf = (team: string): string => `${API}/applications/${team}`;
const claimOf = (team: string): string => `/api/v1/namespaces/${team}/persistentvolumeclaims/data`;
const isThere = async (path: string): Promise<boolean> => (await stage.client.request('GET', path)).status === 200;
const textOf = async (path: string): Promise<string> => JSON.stringify((await stage.client.request('GET', path)).body);
const freeze = () => stage.act('argocd/freeze', { all: true });
const unfreeze = () => stage.act('argocd/unfreeze', { all: true });

interface More {
  readonly set?: object;
  readonly metadata?: object;
  readonly application?: object;
}

/** A set with one Application, its namespace and its folder, all of one name. Its claim has a volume of policy Delete. */
async function deploy(team: string, { set, metadata, application }: More = {}): Promise<void> {
  const volume = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: team },
    spec: {
      ...STORAGE,
      capacity: { storage: '1Gi' },
      persistentVolumeReclaimPolicy: 'Delete',
      csi: { driver: 'example.com', volumeHandle: team },
    },
  };
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'data' },
    spec: { ...STORAGE, volumeName: team, resources: { requests: { storage: '1Gi' } } },
  };
  const template = {
    metadata: { name: '{{team}}', labels: { stage: 'prod' } },
    spec: {
      project: 'default',
      source: { repoURL: repository.url, targetRevision: 'main', path: '{{team}}' },
      destination: { server: 'https://kubernetes.default.svc', namespace: '{{team}}' },
      syncPolicy: AUTOMATED,
      ...application,
    },
  };
  const made: KubeObject = {
    apiVersion: 'argoproj.io/v1alpha1',
    kind: 'ApplicationSet',
    metadata: { name: team, namespace: 'argocd', ...metadata },
    spec: { generators: [{ list: { elements: [{ team }] } }], template, ...set },
  };
  await repository.commit({ [`${team}/all.yaml`]: [settings, claim] });
  await applyObjects(stage.client, [namespace(team), volume, made]);
  await soon('the claim to be bound', async () => (await textOf(claimOf(team))).includes('"phase":"Bound"'));
  await soon('it to be synced', async () => (await textOf(applicationOf(team))).includes('"status":"Synced"}'));
}

async function removeClaimFromGit(team: string): Promise<void> {
  await repository.commit({ [`${team}/all.yaml`]: [settings] });
  await patch(applicationOf(team), { metadata: { annotations: { 'argocd.argoproj.io/refresh': 'hard' } } });
}

const emptyList = (team: string) => patch(setOf(team), { spec: { generators: [{ list: { elements: [] } }] } });
const rolling = { steps: [{ matchExpressions: [{ key: 'stage', operator: 'In', values: ['prod'] }] }] };

/** What is so before the freeze, and what somebody does during it. */
const LOSSES: readonly (readonly [string, More, (team: string) => Promise<unknown>])[] = [
  ['an element has left the list', {}, emptyList],
  [
    'the template names another folder',
    {},
    (team) => patch(setOf(team), { spec: { template: { spec: { source: { path: 'nothing' } } } } }),
  ],
  [
    'a generator has a template of its own, with another folder',
    {},
    (team) => {
      const spec = { project: 'default', destination: {}, source: { repoURL: repository.url, path: 'nothing' } };
      const list = { elements: [{ team }], template: { metadata: {}, spec } };
      return patch(setOf(team), { spec: { generators: [{ list }] } });
    },
  ],
  [
    'the set is being deleted',
    { metadata: { finalizers: CASCADE } },
    (team) => stage.client.expect('DELETE', setOf(team)),
  ],
  [
    'the set starts the syncs itself, and the claim has left Git',
    { set: { strategy: { type: 'RollingSync', rollingSync: rolling } } },
    removeClaimFromGit,
  ],
  [
    'somebody has held the Application with an annotation, and the claim has left Git',
    {},
    async (team) => {
      await patch(applicationOf(team), { metadata: { annotations: { 'argocd.argoproj.io/skip-reconcile': 'true' } } });
      await removeClaimFromGit(team);
    },
  ],
];

describe.skipIf(not !== undefined)(`the real ApplicationSet controller${not ? `, not tested: ${not}` : ''}`, () => {
  beforeAll(async () => {
    stage = await Stage.open();
    repository = await Repository.in(join(stage.cluster.access.directory, 'repository'));
    await repository.commit({ 'nothing/all.yaml': [settings] });
    await startArgoCd(stage.cluster.access, await argocdFolder());
    stopController = await runSetController(stage.cluster.access, await argocdFolder());
  });

  afterEach(async () => {
    const annotations = Object.fromEntries(
      [...(await textOf(SET_CONTROLLER_PATH)).matchAll(/"((?:holder\.)?drctl\/[^"]+)":/g)].map(([, key]) => [
        key,
        null,
      ]),
    );
    await patch(SET_CONTROLLER_PATH, { metadata: { annotations }, spec: { replicas: 1 } });
    await stage.client.expect('DELETE', `${API}/applicationsets`);
    await soon('no Application to be left', async () => (await textOf(`${API}/applications`)).includes('"items":[]'));
    // a Released volume would be a reason of its own to ask, and no driver deletes it here
    await stage.client.expect('DELETE', '/api/v1/persistentvolumes');
    for (const { metadata } of (await stage.client.expect<{ items: KubeObject[] }>('GET', '/api/v1/persistentvolumes'))
      .items)
      await stage.client.request(
        'PATCH',
        `/api/v1/persistentvolumes/${metadata.name}`,
        { metadata: { finalizers: null } },
        MERGE,
      );
  });

  afterAll(async () => {
    await stopController();
    await stage.close();
  });

  test('it gives an Application its auto-sync back, but not during a freeze; the unfreeze asks nothing more', async () => {
    const syncs = async () => {
      const { spec } = await stage.client.expect<{ spec: object }>('GET', applicationOf('calm'));
      return JSON.stringify(spec).includes('"automated"');
    };
    await deploy('calm');
    await patch(applicationOf('calm'), { spec: { syncPolicy: { automated: null } } });
    await soon('the controller to undo it', syncs);
    assertCode(await freeze(), 0);
    await sleep(2000);
    expect(await syncs()).toBe(false);
    assertCode(await unfreeze(), 0);
    expect([await syncs(), await isThere(claimOf('calm'))]).toEqual([true, true]);
  });

  test.each(LOSSES.map((loss, at) => [...loss, `team-${at}`] as const))(
    'drctl does not start it, and a start by hand deletes the claim: %s',
    async (_, more, meanwhile, team) => {
      await deploy(team, more);
      assertCode(await freeze(), 0);
      await meanwhile(team);

      for (const tried of [await stage.act('kube/scale', SCALE_UP), await unfreeze()]) {
        assertCode(tried, 4);
        expect(tried.stdout).toContain(`PersistentVolumeClaim ${team}/data`);
      }
      expect(await stage.client.expect('GET', SET_CONTROLLER_PATH)).toMatchObject({ spec: { replicas: 0 } });
      expect(await isThere(claimOf(team))).toBe(true);

      await patch(SET_CONTROLLER_PATH, { spec: { replicas: 1 } });
      await soon('the claim to be deleted', async () => !(await isThere(claimOf(team))));
    },
  );
});
